#ifndef CORE_NS_API_ACL_ENTRY_H_
#define CORE_NS_API_ACL_ENTRY_H_

#include <compare>
#include <cstdint>
#include <string>

namespace jfs::ns {

// The numbers of AclEntryProto. Entries are kept in the order of these numbers.
enum class AclScope : uint8_t { kAccess = 0, kDefault = 1 };
enum class AclType : uint8_t { kUser = 0, kGroup = 1, kMask = 2, kOther = 3 };

// One entry of an access control list, as clients send and receive it.
struct AclEntry {
  AclScope scope = AclScope::kAccess;
  AclType type = AclType::kUser;
  std::string name;        // empty: for the owner, the owning group, the mask, or others
  uint8_t permission = 0;  // the bits of one class of a mode

  static void Fields(auto& a, auto& self) {
    a.Choice(self.scope, AclScope::kDefault);
    a.Choice(self.type, AclType::kOther);
    a(self.name);
    a.Choice(self.permission, uint8_t{7});
  }
  friend auto operator<=>(const AclEntry&, const AclEntry&) = default;
};

}  // namespace jfs::ns

#endif  // CORE_NS_API_ACL_ENTRY_H_
