#ifndef CORE_BASE_VARIANT_H_
#define CORE_BASE_VARIANT_H_

#include <cstddef>
#include <variant>

namespace jfs {

// Makes *variant hold a new value of the alternative with this index. Returns false if there is
// none.
template <typename... Types>
bool EmplaceAlternative(size_t index, std::variant<Types...>* variant) {
  size_t at = 0;
  return ((at++ == index && (variant->template emplace<Types>(), true)) || ...);
}

}  // namespace jfs

#endif  // CORE_BASE_VARIANT_H_
