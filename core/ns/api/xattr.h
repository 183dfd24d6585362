#ifndef CORE_NS_API_XATTR_H_
#define CORE_NS_API_XATTR_H_

#include <compare>
#include <cstdint>
#include <string>

namespace jfs::ns {

// The numbers of XAttrProto.
enum class XAttrNamespace : uint8_t {
  kUser = 0,
  kTrusted = 1,   // only for superusers
  kSecurity = 2,  // of HDFS, partly visible to users
  kSystem = 3,    // of HDFS, never visible
  kRaw = 4,       // only for paths below /.reserved/raw
};

// A name without the prefix that shells show: "user.a" is {kUser, "a"}.
struct XAttrName {
  XAttrNamespace space = XAttrNamespace::kUser;
  std::string name;

  static void Fields(auto& a, auto& self) {
    a.Choice(self.space, XAttrNamespace::kRaw);
    a(self.name);
  }
  friend auto operator<=>(const XAttrName&, const XAttrName&) = default;
};

struct XAttr {
  XAttrName name;
  std::string value;

  static void Fields(auto& a, auto& self) { a(self.name, self.value); }
  friend auto operator<=>(const XAttr&, const XAttr&) = default;
};

}  // namespace jfs::ns

#endif  // CORE_NS_API_XATTR_H_
