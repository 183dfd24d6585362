#ifndef CORE_NS_TREE_ACL_H_
#define CORE_NS_TREE_ACL_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "core/ns/api/acl_entry.h"
#include "core/ns/api/reply.h"

// HDFS's rules for access control lists (docs/reference/hdfs-semantics.md, "Access control lists").
// They say how a call changes an inode's list, and what a new inode inherits. The functions here
// work on values only.
//
// An inode keeps only some entries of its access ACL: the named ones and the owning group's. The
// mode has the entries of the owner and of others. It also has the mask, in place of the group's
// bits. An inode without kept entries has a minimal ACL, which is its mode. A default ACL is kept
// in full. Only directories have one.
namespace jfs::ns {

// How many entries of one scope (access or default) an inode may have.
inline constexpr size_t kMaxAclEntries = 32;

// HDFS has no such limit, but shares equal lists between inodes. Here each row has its own copy,
// and the bounds on the work of a step count rows.
inline constexpr size_t kMaxAclNameBytes = 2048;  // of all entries of one scope

// What an inode keeps: its mode with the sticky bit, and the entries in order.
struct KeptAcl {
  uint16_t mode = 0;
  std::vector<AclEntry> entries;
  friend bool operator==(const KeptAcl&, const KeptAcl&) = default;
};

// The list to change, and the inode's path for refusals.
struct AclSubject {
  KeptAcl acl;
  bool directory = false;
  std::string path;
};

// The new list, or a refusal (Code::kAcl...).
using AclOutcome = std::variant<KeptAcl, Reply>;

// modifyAclEntries: replaces the entries that have the same scope, type and name, and adds the
// others.
AclOutcome ModifyAcl(const AclSubject& inode, std::vector<AclEntry> entries);
// removeAclEntries: removes the entries with the same scope, type and name. Ignores those that are
// not there.
AclOutcome RemoveFromAcl(const AclSubject& inode, std::vector<AclEntry> entries);
// setAcl: replaces each scope that occurs in `entries`, and keeps the other one. Without entries it
// does the same as WithoutAcl.
AclOutcome ReplaceAcl(const AclSubject& inode, std::vector<AclEntry> entries);
// removeDefaultAcl: removes the default entries.
KeptAcl WithoutDefaultAcl(KeptAcl acl);
// removeAcl: removes all entries. In the mode, the group's own bits replace the mask.
KeptAcl WithoutAcl(KeptAcl acl);

// Returns what a new inode gets in a directory that keeps `parent`. `mode` is the requested mode
// after the client's umask, `unmasked` the one before it, if the client sent that. A default ACL is
// used instead of the umask.
KeptAcl InheritedAcl(const std::vector<AclEntry>& parent, uint16_t mode,
                     std::optional<uint16_t> unmasked, bool directory);

// Refuses a change that makes the names of a scope grow beyond kMaxAclNameBytes.
std::optional<Reply> CheckAclGrowth(const AclSubject& inode, const KeptAcl& after);
// Refuses a call that would copy too much of the ACL of `path` into so many new directories.
std::optional<Reply> CheckAclCopies(const std::vector<AclEntry>& parent, size_t directories,
                                    std::string_view path);

// Returns the whole list, as getfacl shows it, with the entries that are in the mode.
std::vector<AclEntry> FullAcl(const KeptAcl& acl);

}  // namespace jfs::ns

#endif  // CORE_NS_TREE_ACL_H_
