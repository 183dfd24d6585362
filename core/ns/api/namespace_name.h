#ifndef CORE_NS_API_NAMESPACE_NAME_H_
#define CORE_NS_API_NAMESPACE_NAME_H_

#include <string_view>

namespace jfs::ns {

// What IsNamespaceName accepts, for messages.
inline constexpr char kNamespaceNameRule[] = "up to 63 letters, digits, '-' and '_'";

// Returns whether a namespace can have this name. It is a part of configuration keys and of
// addresses.
bool IsNamespaceName(std::string_view name);

}  // namespace jfs::ns

#endif  // CORE_NS_API_NAMESPACE_NAME_H_
