#ifndef OS_VERSION_H_
#define OS_VERSION_H_

#include <string>

#include "core/base/version.h"

namespace jfs::os {

// Generated: "+g" and the commit in a release build from a Git work tree, and else empty.
extern const char kCommitSuffix[];

inline std::string FullVersion() { return std::string(kVersion) + kCommitSuffix; }

}  // namespace jfs::os

#endif  // OS_VERSION_H_
