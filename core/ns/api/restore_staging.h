#ifndef CORE_NS_API_RESTORE_STAGING_H_
#define CORE_NS_API_RESTORE_STAGING_H_

#include <string_view>

namespace jfs::ns {

// These begin the names under which a restore builds a tree, and keeps what the tree has replaced.
inline constexpr std::string_view kRestoringPrefix = "/.restoring-",
                                  kReplacedPrefix = "/.replaced-";

// Quotas and the limits on paths, directory items, blocks and extended attributes do not apply to a
// superuser's call with such a path, since an old tree may exceed them.
inline bool IsRestoringPath(std::string_view path) {
  return path.find(kRestoringPrefix) != std::string_view::npos ||
         path.find(kReplacedPrefix) != std::string_view::npos;
}

}  // namespace jfs::ns

#endif  // CORE_NS_API_RESTORE_STAGING_H_
