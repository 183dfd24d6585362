#ifndef CORE_NS_API_LARGE_VARIANT_H_
#define CORE_NS_API_LARGE_VARIANT_H_

#include <cstddef>
#include <variant>

namespace jfs::ns {

// A std::variant whose copy, move and destructor are compiled only once. With dozens of
// alternatives, they would otherwise cost each unit that uses them more than its own code.
//
// large_variants.cc has the definitions, and lists the instances.
template <typename Variant>
class LargeVariant : public Variant {
 public:
  using Variant::Variant;
  LargeVariant();
  LargeVariant(const LargeVariant& other);
  LargeVariant(LargeVariant&& other) noexcept;
  LargeVariant& operator=(const LargeVariant& other);
  LargeVariant& operator=(LargeVariant&& other) noexcept;
  ~LargeVariant();
};

}  // namespace jfs::ns

template <typename Variant>
struct std::variant_size<jfs::ns::LargeVariant<Variant>> : variant_size<Variant> {};
template <size_t kIndex, typename Variant>
struct std::variant_alternative<kIndex, jfs::ns::LargeVariant<Variant>>
    : variant_alternative<kIndex, Variant> {};

#endif  // CORE_NS_API_LARGE_VARIANT_H_
