#ifndef CORE_NS_API_RESTORE_STAGING_H_
#define CORE_NS_API_RESTORE_STAGING_H_

#include <string_view>

namespace jfs::ns {

// Begins the names under which a restore builds a tree. The limits on paths, directory items,
// blocks and extended attributes do not apply to a superuser's path with such a component, since an
// old tree may exceed them.
inline constexpr std::string_view kRestoringPrefix = "/.restoring-";

}  // namespace jfs::ns

#endif  // CORE_NS_API_RESTORE_STAGING_H_
