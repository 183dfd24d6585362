#include "cli/fs/text/acl_spec.h"

#include <vector>

#include "core/base/concat.h"

namespace jfs::cli {
namespace {

client::AclEntry Implied(client::AclEntry::AclEntryTypeProto type, uint32_t bits) {
  client::AclEntry out;
  out.set_type(type);
  out.set_scope(client::AclEntry::ACCESS);
  out.set_permissions(static_cast<client::AclEntry::FsActionProto>(bits & 7));
  return out;
}

}  // namespace

std::string FormatAcl(std::string_view shown, const client::FileStatus& status,
                      const client::AclStatus* acl) {
  const uint32_t mode = status.permission().perm();
  std::string out =
      Concat("# file: ", shown, "\n# owner: ", status.owner(), "\n# group: ", status.group(), "\n");
  if ((mode & 01000) != 0) out += Concat("# flags: --", (mode & 1) != 0 ? "t" : "T", "\n");

  // The server stores only the entries that the mode does not show. Owner, mask and others come
  // from the mode.
  std::vector<client::AclEntry> access = {Implied(client::AclEntry::USER, mode >> 6)};
  std::vector<client::AclEntry> defaults;
  if (acl != nullptr) {
    for (const client::AclEntry& entry : acl->entries()) {
      (entry.scope() == client::AclEntry::DEFAULT ? defaults : access).push_back(entry);
    }
  }
  access.push_back(
      Implied(access.size() > 1 ? client::AclEntry::MASK : client::AclEntry::GROUP, mode >> 3));
  access.push_back(Implied(client::AclEntry::OTHER, mode));

  const uint32_t group_bits =
      (acl != nullptr && acl->has_permission() ? acl->permission().perm() : mode) >> 3 & 7;
  const auto print = [&](const std::vector<client::AclEntry>& entries, uint32_t mask) {
    for (const client::AclEntry& entry : entries) {
      out += FormatAclEntry(entry);
      const bool masked = entry.has_name() || entry.type() == client::AclEntry::GROUP;
      const uint32_t permissions = static_cast<uint32_t>(entry.permissions());
      const uint32_t effective = permissions & mask;
      // With three entries there is no mask. They are the bits of the mode.
      if (entries.size() > 3 && masked && effective != permissions) {
        out += Concat("\t#effective:", client::FormatAction(effective));
      }
      out += '\n';
    }
  };
  print(access, group_bits);
  if (!defaults.empty()) {
    // The mask is the last but one entry. Without a mask, that is the group.
    const size_t mask = defaults.size() >= 2 ? defaults.size() - 2 : 0;
    print(defaults, defaults[mask].permissions());
  }
  return out + "\n";
}

}  // namespace jfs::cli
