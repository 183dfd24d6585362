#ifndef CORE_BASE_VERSION_H_
#define CORE_BASE_VERSION_H_

namespace jfs {

inline constexpr char kProject[] = "NameRaft";
// Of the newest release in CHANGELOG.md; tests/rules/docs holds the two together.
inline constexpr char kVersion[] = "0.5.0";

}  // namespace jfs

#endif  // CORE_BASE_VERSION_H_
