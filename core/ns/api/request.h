#ifndef CORE_NS_API_REQUEST_H_
#define CORE_NS_API_REQUEST_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <type_traits>
#include <variant>
#include <vector>

#include "core/base/time.h"
#include "core/ns/api/acl_entry.h"
#include "core/ns/api/call_info.h"
#include "core/ns/api/cluster_version.h"
#include "core/ns/api/encryption.h"
#include "core/ns/api/large_variant.h"
#include "core/ns/api/object.h"
#include "core/ns/api/query.h"
#include "core/ns/api/storage_policy.h"
#include "core/ns/api/token.h"
#include "core/ns/api/xattr.h"
#include "core/outbox/carried.h"

// What a caller can ask of a namespace. The fields mean the same as in HDFS's ClientProtocol. Paths
// are as the client sent them. The namespace checks them.
//
// A command is declared by its struct: `kInfo` (call_info.h) has its number and says how it is
// treated, and `Fields` (core/base/archive.h) is its encoding in the log.
namespace jfs::ns {

// The number of one of the cluster's namespaces. CreateNamespace gives out numbers in order, from
// 1.
using NamespaceId = uint32_t;
// The id of a lease. It is never used again: a holder that closes its last file and opens another
// one gets a new id. 0 means no lease.
using LeaseId = uint64_t;

struct PolicyContext;

// Who makes the call. The leader looks all of this up before it replicates the command, because
// applying a command must not look up anything.
struct Caller {
  std::string user;
  std::vector<std::string> groups;  // the primary group comes first
  bool superuser = false;
  std::string address;  // the client's, for messages
  // The namespace sets this for one call if permissions are disabled. It is not encoded.
  bool unchecked = false;
  // The master is configured for Ranger, so modes alone must not admit this call. Not encoded.
  bool needs_policies = false;
  // The namespace sets this for one call if policies are enforced (permission.h). Not encoded.
  const PolicyContext* policies = nullptr;

  bool bypasses_permissions() const { return superuser || unchecked; }
};

// Identifies one call of one client; a retry has the same id. If the client id is empty or the call
// id is negative, the answer is not remembered.
struct CallId {
  std::string client;  // 16 bytes or empty
  int32_t call = -1;
  bool remembered() const { return !client.empty() && call >= 0; }

  static void Fields(auto& a, auto& self) {
    a(self.client);
    a.Choice(self.call, INT32_MAX);
    a.Require(self.remembered());
  }
  friend auto operator<=>(const CallId&, const CallId&) = default;
};

// A block of the HDFS that is migrated. Whatever changes its bytes also gives it a new stamp.
struct SourceBlock {
  uint64_t id = 0, generation_stamp = 0;

  static void Fields(auto& a, auto& self) { a(self.id, self.generation_stamp); }
  friend bool operator==(const SourceBlock&, const SourceBlock&) = default;
};

struct Block {
  BlockId id = 0;
  uint64_t generation_stamp = 0;
  uint64_t bytes = 0;  // may be fewer than its object has, after a truncation
  // Part of the state and of the answers to reads. Commands and remembered answers do not have it.
  Object object = {};
  SourceBlock origin = {};  // likewise. It has a meaning only during a migration

  static void Fields(auto& a, auto& self) { a(self.id, self.generation_stamp, self.bytes); }
  friend bool operator==(const Block&, const Block&) = default;
};

// As HDFS names it: "blk_1073741825_1001".
std::string BlockText(const Block& block);

// ---- Mutating calls of ClientProtocol ----

struct Mkdirs {
  std::string path;
  uint16_t mode = 0755;  // after the client's umask
  bool create_parent = true;
  // The mode before the client's umask. If the parent has a default ACL, that ACL is used instead
  // of the umask.
  std::optional<uint16_t> unmasked = std::nullopt;

  static constexpr auto kInfo = CommandInfo(1, kVersion040, Scope::kNamespace, Allowed::kNormally,
                                            Needs::kNothing, Weight::kUsual, Audit::kLineWithOwner);
  static void Fields(auto& a, auto& self) {
    a(self.path, self.mode, self.create_parent, self.unmasked);
  }
  std::string SafeModeText() const { return "create directory " + path; }
  AuditText AuditAs() const { return {"mkdirs", path}; }
};

// An EDEK that no other command has.
struct NewEdek {
  std::string key_name;
  Edek edek;
  uint64_t after = 0;  // the KMS was asked after the mutation at this packed position

  static void Fields(auto& a, auto& self) { a(self.key_name, self.edek, self.after); }
};

struct Create {
  static constexpr uint32_t kCreate = 1, kOverwrite = 2, kAppend = 4;
  std::string path;
  uint16_t mode = 0644;
  std::string client_name;  // the lease holder
  uint32_t flags = kCreate;
  bool create_parent = true;
  uint32_t replication = 3;
  uint64_t block_size = 128 << 20;
  std::optional<uint16_t> unmasked = std::nullopt;  // as for Mkdirs
  // The leader sets this, not the client: the id of the lease on the file at `path`, if it is past
  // its soft limit. Applying the command uses it only if the file still has this lease.
  LeaseId expired_lease = 0;
  StoragePolicy policy = StoragePolicy::kNone;
  // The leader sets this. In an encryption zone, the answer is kKeyNeeded unless it fits.
  std::optional<NewEdek> key = std::nullopt;

  static constexpr auto kInfo =
      CommandInfo(2, kVersion040, Scope::kNamespace, Allowed::kOnStagingPath, Needs::kNothing,
                  Weight::kUsual, Audit::kLineWithOwner);
  static void Fields(auto& a, auto& self) {
    a(self.path, self.mode, self.client_name, self.flags, self.create_parent, self.replication,
      self.block_size, self.unmasked, self.expired_lease);
    if (a.Since(2, self.policy != StoragePolicy::kNone))
      a.Choice(self.policy, StoragePolicy::kLast);
    if (a.Since(3, self.key.has_value())) a(self.key);
  }
  std::string SafeModeText() const { return "create file" + path; }
  AuditText AuditAs() const { return {"create", path}; }
};

// Opens an existing file for writing at its end.
struct Append {
  std::string path;
  std::string client_name;
  bool new_block = false;  // start a new block even if the last one is not full
  LeaseId expired_lease = 0;
  // The leader sets this: the data servers that will write the last block, separated by ','. The
  // first one stores it, and the others have a copy until then. Empty if there is none.
  std::string server = {};

  static constexpr auto kInfo = CommandInfo(16, kVersion040, Scope::kNamespace, Allowed::kNormally,
                                            Needs::kDataServers, Weight::kUsual, Audit::kLine);
  static void Fields(auto& a, auto& self) {
    a(self.path, self.client_name, self.new_block, self.expired_lease);
    if (a.Since(2, !self.server.empty())) a(self.server);
  }
  std::string SafeModeText() const { return "append to file" + path; }
  AuditText AuditAs() const { return {"append", path}; }
};

struct AddBlock {
  std::string path;
  std::string client_name;
  InodeId file_id = 0;             // 0: the file is found by its path
  std::optional<Block> previous;   // the file's last block with its final length
  uint32_t live_data_servers = 0;  // the number that the leader knows; 0 is refused, as in HDFS
  std::string server = {};         // as for Append

  static constexpr auto kInfo =
      CommandInfo(3, kVersion040, Scope::kNamespace, Allowed::kOnOpenStagingFile,
                  Needs::kDataServers, Weight::kUsual, Audit::kNone);
  static void Fields(auto& a, auto& self) {
    a(self.path, self.client_name, self.file_id, self.previous, self.live_data_servers);
    if (a.Since(2, !self.server.empty())) a(self.server);
  }
  std::string SafeModeText() const { return "add block to " + path; }
};

struct Complete {
  std::string path;
  std::string client_name;
  InodeId file_id = 0;
  std::optional<Block> last;

  static constexpr auto kInfo =
      CommandInfo(4, kVersion040, Scope::kNamespace, Allowed::kOnOpenStagingFile, Needs::kNothing,
                  Weight::kUsual, Audit::kNone);
  static void Fields(auto& a, auto& self) {
    a(self.path, self.client_name, self.file_id, self.last);
  }
  std::string SafeModeText() const { return "complete file " + path; }
};

// Removes the last block, if it is `block`.
struct AbandonBlock {
  Block block;
  std::string path;
  std::string client_name;
  InodeId file_id = 0;

  static constexpr auto kInfo =
      CommandInfo(17, kVersion040, Scope::kNamespace, Allowed::kOnOpenStagingFile,
                  Needs::kDataServers, Weight::kUsual, Audit::kNone);
  static void Fields(auto& a, auto& self) {
    a(self.block, self.path, self.client_name, self.file_id);
  }
  std::string SafeModeText() const;
};

// Records how many bytes of the block that is being written are safe.
struct Fsync {
  std::string path;
  std::string client_name;
  InodeId file_id = 0;
  std::optional<uint64_t> last_block_length;

  static constexpr auto kInfo =
      CommandInfo(18, kVersion040, Scope::kNamespace, Allowed::kOnOpenStagingFile, Needs::kNothing,
                  Weight::kUsual, Audit::kNone);
  static void Fields(auto& a, auto& self) {
    a(self.path, self.client_name, self.file_id, self.last_block_length);
  }
  std::string SafeModeText() const { return "fsync file " + path; }
};

// For a writer whose pipeline lost a data server: the block continues with a new generation stamp.
struct UpdateBlockForPipeline {
  Block block;
  std::string client_name;

  static constexpr auto kInfo =
      CommandInfo(19, kVersion040, Scope::kNamespace, Allowed::kOnOpenStagingFile,
                  Needs::kDataServers, Weight::kUsual, Audit::kNone);
  static void Fields(auto& a, auto& self) { a(self.block, self.client_name); }
  std::string SafeModeText() const {
    return "get a new generation stamp and an access token for block";
  }
};
struct UpdatePipeline {
  std::string client_name;
  Block old_block, new_block;
  std::string server = {};  // those that write the block from now on, as for Append

  static constexpr auto kInfo =
      CommandInfo(20, kVersion040, Scope::kNamespace, Allowed::kOnOpenStagingFile,
                  Needs::kDataServers, Weight::kUsual, Audit::kNone);
  static void Fields(auto& a, auto& self) {
    a(self.client_name, self.old_block, self.new_block);
    if (a.Since(2, !self.server.empty())) a(self.server);
  }
  std::string SafeModeText() const { return "Pipeline not updated"; }
};

// Takes the file away from its writer and closes it. If that is not possible yet, starts what is
// needed.
struct RecoverLease {
  std::string path;
  std::string client_name;

  static constexpr auto kInfo = CommandInfo(21, kVersion040, Scope::kNamespace, Allowed::kNormally,
                                            Needs::kNothing, Weight::kUsual, Audit::kLine);
  static void Fields(auto& a, auto& self) { a(self.path, self.client_name); }
  std::string SafeModeText() const { return "recover the lease of " + path; }
  AuditText AuditAs() const { return {"recoverLease", path}; }
};

struct Truncate {
  std::string path;
  uint64_t new_length = 0;
  std::string client_name;
  LeaseId expired_lease = 0;

  static constexpr auto kInfo = CommandInfo(22, kVersion040, Scope::kNamespace, Allowed::kNormally,
                                            Needs::kNothing, Weight::kUsual, Audit::kLineWithOwner);
  static void Fields(auto& a, auto& self) {
    a(self.path, self.new_length, self.client_name, self.expired_lease);
  }
  std::string SafeModeText() const { return "truncate for " + path; }
  AuditText AuditAs() const { return {"truncate", path}; }
};

struct Concat {
  std::string target;
  std::vector<std::string> sources;

  // It moves the rows of up to 10,000 blocks, and can be repeated at no cost.
  static constexpr auto kInfo =
      CommandInfo(23, kVersion040, Scope::kNamespace, Allowed::kNormally, Needs::kNothing,
                  Weight::kWholeShare, Audit::kLineWithOwner);
  static void Fields(auto& a, auto& self) { a(self.target, self.sources); }
  std::string SafeModeText() const { return "concat " + target; }
  AuditText AuditAs() const;
};

struct SetReplication {
  std::string path;
  uint32_t replication = 1;

  static constexpr auto kInfo = CommandInfo(24, kVersion040, Scope::kNamespace, Allowed::kNormally,
                                            Needs::kNothing, Weight::kUsual, Audit::kLine);
  static void Fields(auto& a, auto& self) { a(self.path, self.replication); }
  std::string SafeModeText() const { return "set replication for " + path; }
  AuditText AuditAs() const { return {"setReplication", path}; }
};

// kNone removes the inode's own policy.
struct SetStoragePolicy {
  std::string path;
  StoragePolicy policy = StoragePolicy::kNone;

  static constexpr auto kInfo = CommandInfo(59, kVersion040, Scope::kNamespace, Allowed::kNormally,
                                            Needs::kNothing, Weight::kUsual, Audit::kLineWithOwner);
  static void Fields(auto& a, auto& self) {
    a(self.path);
    a.Choice(self.policy, StoragePolicy::kLast);
  }
  std::string SafeModeText() const;
  AuditText AuditAs() const;
};

// Quotas of single storage types, in bytes. The key is the number of the type in Hadoop's protocol.
// They limit nothing, because no file is on a storage type.
using TypeQuotas = std::map<uint8_t, int64_t>;
inline constexpr uint8_t kLastStorageType = 6;

struct SetQuota {
  static constexpr int64_t kUnchanged = INT64_MAX, kReset = -1;
  std::string path;
  int64_t names = kUnchanged;  // files and directories, the directory itself included
  int64_t space = kUnchanged;  // bytes times replication
  uint8_t storage_type = 0;    // not 0: `space` is the quota of this type, see TypeQuotas

  static constexpr auto kInfo = CommandInfo(25, kVersion040, Scope::kNamespace, Allowed::kNormally,
                                            Needs::kNothing, Weight::kUsual, Audit::kLine);
  static void Fields(auto& a, auto& self) {
    a(self.path, self.names, self.space);
    if (a.Since(2, self.storage_type != 0)) a.Choice(self.storage_type, kLastStorageType);
  }
  std::string SafeModeText() const { return "set quota on " + path; }
  AuditText AuditAs() const;
};

struct ModifyAclEntries {
  std::string path;
  std::vector<AclEntry> entries;

  static constexpr auto kInfo =
      CommandInfo(26, kVersion040, Scope::kNamespace, Allowed::kNormally, Needs::kPermissionCheck,
                  Weight::kUsual, Audit::kLineWithOwner);
  static void Fields(auto& a, auto& self) { a(self.path, self.entries); }
  std::string SafeModeText() const { return "modify ACL entries on " + path; }
  AuditText AuditAs() const { return {"modifyAclEntries", path}; }
};
struct RemoveAclEntries {
  std::string path;
  std::vector<AclEntry> entries;  // their permissions are ignored

  static constexpr auto kInfo =
      CommandInfo(27, kVersion040, Scope::kNamespace, Allowed::kNormally, Needs::kPermissionCheck,
                  Weight::kUsual, Audit::kLineWithOwner);
  static void Fields(auto& a, auto& self) { a(self.path, self.entries); }
  std::string SafeModeText() const { return "remove ACL entries on " + path; }
  AuditText AuditAs() const { return {"removeAclEntries", path}; }
};
struct RemoveDefaultAcl {
  std::string path;

  static constexpr auto kInfo =
      CommandInfo(28, kVersion040, Scope::kNamespace, Allowed::kNormally, Needs::kPermissionCheck,
                  Weight::kUsual, Audit::kLineWithOwner);
  static void Fields(auto& a, auto& self) { a(self.path); }
  std::string SafeModeText() const { return "remove default ACL entries on " + path; }
  AuditText AuditAs() const { return {"removeDefaultAcl", path}; }
};
struct RemoveAcl {
  std::string path;

  static constexpr auto kInfo =
      CommandInfo(29, kVersion040, Scope::kNamespace, Allowed::kNormally, Needs::kPermissionCheck,
                  Weight::kUsual, Audit::kLineWithOwner);
  static void Fields(auto& a, auto& self) { a(self.path); }
  std::string SafeModeText() const { return "remove ACL on " + path; }
  AuditText AuditAs() const { return {"removeAcl", path}; }
};
struct SetAcl {
  std::string path;
  std::vector<AclEntry> entries;

  static constexpr auto kInfo =
      CommandInfo(30, kVersion040, Scope::kNamespace, Allowed::kNormally, Needs::kPermissionCheck,
                  Weight::kUsual, Audit::kLineWithOwner);
  static void Fields(auto& a, auto& self) { a(self.path, self.entries); }
  std::string SafeModeText() const { return "set ACL on " + path; }
  AuditText AuditAs() const { return {"setAcl", path}; }
};

struct SetXAttr {
  static constexpr uint32_t kCreate = 1, kReplace = 2;
  std::string path;
  XAttr xattr;
  uint32_t flags = kCreate | kReplace;

  static constexpr auto kInfo =
      CommandInfo(31, kVersion040, Scope::kNamespace, Allowed::kNormally, Needs::kNothing,
                  Weight::kByFields, Audit::kLineWithOwner);
  static void Fields(auto& a, auto& self) { a(self.path, self.xattr, self.flags); }
  std::string SafeModeText() const { return "set XAttr on " + path; }
  AuditText AuditAs() const { return {"setXAttr", path}; }
  Work EstimateWork() const { return {.bytes = xattr.name.name.size() + xattr.value.size()}; }
};
struct RemoveXAttr {
  std::string path;
  XAttrName name;

  static constexpr auto kInfo = CommandInfo(32, kVersion040, Scope::kNamespace, Allowed::kNormally,
                                            Needs::kNothing, Weight::kUsual, Audit::kLineWithOwner);
  static void Fields(auto& a, auto& self) { a(self.path, self.name); }
  std::string SafeModeText() const { return "remove XAttr entry on " + path; }
  AuditText AuditAs() const { return {"removeXAttr", path}; }
};

// Switches safe mode on or off. In safe mode all changes of the tree are refused. Superuser only.
struct SetSafeMode {
  bool on = false;

  static constexpr auto kInfo = CommandInfo(33, kVersion040, Scope::kCluster, Allowed::kNormally,
                                            Needs::kNothing, Weight::kUsual, Audit::kLine);
  static void Fields(auto& a, auto& self) { a(self.on); }
  AuditText AuditAs() const { return {on ? "safemode_enter" : "safemode_leave"}; }
};

// The outcome of a recursive permission check (subtree_check.h). Only the leader puts one into a
// request, and only if nothing changes the tree between the check and that request.
struct SubtreeVerdict {
  InodeId top = 0;          // the directory where the check began; 0: there is no verdict
  InodeId denied = 0;       // the first directory that denies access; 0: none
  std::string entry = {};   // if its sticky bit denies it: the entry of another user
  SnapshotId snapshot = 0;  // in which `top` was checked; only for reads
  // With policies, the verdict holds only while these are the same.
  struct Basis {
    uint64_t set = 0, epoch = 0;  // PolicyStatus::hash, and policy::Evaluator::EpochAt
    std::string path = {};        // of `top`; empty without policies

    static void Fields(auto& a, auto& self) { a(self.set, self.epoch, self.path); }
    friend bool operator==(const Basis&, const Basis&) = default;
  };
  Basis basis = {};
  bool falls_back = false;  // the policies have left the subtree to its modes

  static void Fields(auto& a, auto& self) { a(self.top, self.denied, self.entry); }
  // The last fields of a command that has a verdict.
  static void VersionedFields(auto& a, auto& self) {
    if (a.Since(2, self.top != 0)) a(self);
    if (a.Since(3, !self.basis.path.empty())) a(self.basis, self.falls_back);
  }
  friend bool operator==(const SubtreeVerdict&, const SubtreeVerdict&) = default;
};

struct Delete {
  std::string path;
  bool recursive = false;
  SubtreeVerdict subtree = {};

  static constexpr auto kInfo =
      CommandInfo(5, kVersion040, Scope::kNamespace, Allowed::kOnFullDisk | Allowed::kOnStagingPath,
                  Needs::kNothing, Weight::kUsual, Audit::kLine);
  static void Fields(auto& a, auto& self) {
    a(self.path, self.recursive);
    SubtreeVerdict::VersionedFields(a, self.subtree);
  }
  std::string SafeModeText() const { return "delete " + path; }
  AuditText AuditAs() const { return {"delete", path}; }
};

// The old call. It answers false where rename2 throws an exception.
struct Rename {
  std::string source;
  std::string target;

  static constexpr auto kInfo =
      CommandInfo(6, kVersion040, Scope::kNamespace, Allowed::kNormally, Needs::kNothing,
                  Weight::kByFields, Audit::kLineWithOwner);
  static void Fields(auto& a, auto& self) { a(self.source, self.target); }
  std::string SafeModeText() const { return "rename " + source; }
  AuditText AuditAs() const { return {"rename", source, target}; }
  Work EstimateWork() const { return {.bytes = source.size() + target.size()}; }
};

struct Rename2 {
  std::string source;
  std::string target;
  bool overwrite = false;
  bool to_trash = false;
  SubtreeVerdict subtree = {};

  static constexpr auto kInfo =
      CommandInfo(7, kVersion040, Scope::kNamespace, Allowed::kNormally, Needs::kNothing,
                  Weight::kByFields, Audit::kLineWithOwner);
  static void Fields(auto& a, auto& self) {
    a(self.source, self.target, self.overwrite, self.to_trash);
    SubtreeVerdict::VersionedFields(a, self.subtree);
  }
  std::string SafeModeText() const { return "rename " + source; }
  AuditText AuditAs() const;
  Work EstimateWork() const { return {.bytes = source.size() + target.size()}; }
};

struct SetTimes {
  std::string path;
  std::optional<WallMillis> mtime;  // unset: unchanged
  std::optional<WallMillis> atime;

  static constexpr auto kInfo = CommandInfo(8, kVersion040, Scope::kNamespace, Allowed::kNormally,
                                            Needs::kNothing, Weight::kUsual, Audit::kLineWithOwner);
  static void Fields(auto& a, auto& self) { a(self.path, self.mtime, self.atime); }
  std::string SafeModeText() const { return "set times " + path; }
  AuditText AuditAs() const { return {"setTimes", path}; }
};

struct SetPermission {
  std::string path;
  uint16_t mode = 0;

  static constexpr auto kInfo =
      CommandInfo(9, kVersion040, Scope::kNamespace, Allowed::kNormally, Needs::kPermissionCheck,
                  Weight::kUsual, Audit::kLineWithOwner);
  static void Fields(auto& a, auto& self) { a(self.path, self.mode); }
  std::string SafeModeText() const { return "set permission for " + path; }
  AuditText AuditAs() const { return {"setPermission", path}; }
};

struct SetOwner {
  std::string path;
  std::optional<std::string> user;  // unset: unchanged
  std::optional<std::string> group;

  static constexpr auto kInfo =
      CommandInfo(10, kVersion040, Scope::kNamespace, Allowed::kNormally, Needs::kPermissionCheck,
                  Weight::kUsual, Audit::kLineWithOwner);
  static void Fields(auto& a, auto& self) { a(self.path, self.user, self.group); }
  std::string SafeModeText() const { return "set owner for " + path; }
  AuditText AuditAs() const { return {"setOwner", path}; }
};

// ---- Mutating calls of the jindo protocol ----

// Creates a closed file with all its attributes, and missing directories above it. For imports and
// tests. Refuses an existing path. Only a superuser may name another owner, or a group that the
// caller is not in.
struct ImportFile {
  std::string path;
  uint16_t mode = 0644;
  std::string user, group;  // empty: as for Create
  WallMillis mtime, atime;
  uint32_t replication = 1;
  uint64_t block_size = 128 << 20;
  uint64_t length = 0;  // it is split into blocks of block_size

  static constexpr auto kInfo =
      CommandInfo(11, kVersion040, Scope::kNamespace, Allowed::kNormally, Needs::kNothing,
                  Weight::kByFields, Audit::kLineWithOwner);
  static void Fields(auto& a, auto& self) {
    a(self.path, self.mode, self.user, self.group, self.mtime, self.atime, self.replication,
      self.block_size, self.length);
  }
  std::string SafeModeText() const { return "create file" + path; }
  AuditText AuditAs() const { return {"create", path}; }
  Work EstimateWork() const { return {.rows = length / (block_size == 0 ? 1 : block_size)}; }
};

// Creates a namespace, if none has or had this name, and returns its id. The leader proposes it
// from its configuration.
struct CreateNamespace {
  std::string name;

  static constexpr auto kInfo = CommandInfo(12, kVersion040, Scope::kCluster, Allowed::kNormally,
                                            Needs::kNothing, Weight::kUsual, Audit::kNone);
  static void Fields(auto& a, auto& self) { a(self.name); }
};

// ---- Calls of data servers, only for superusers ----

// Returns the volume of a namespace. If the namespace has none yet, it is bound to the volume with
// this id, which is created at `uri` if it does not exist.
//
// Earlier builds wrote this command without `ns`. It then finds or creates a volume by its URI.
struct OpenVolume {
  std::string uri;
  std::string id;  // 16 random bytes
  NamespaceId ns = 0;

  static constexpr auto kInfo = CommandInfo(43, kVersion040, Scope::kStorage, Allowed::kNormally,
                                            Needs::kNothing, Weight::kUsual, Audit::kNone);
  static void Fields(auto& a, auto& self) {
    a(self.uri, self.id);
    if (a.Since(2, self.ns != 0)) a(self.ns);
  }
};

// Hands out stamps for new objects.
struct ReserveStamps {
  // Only a new leader takes so many, and the state remembers that as a StampGap.
  static constexpr uint32_t kLeastGap = 1 << 12;
  // With this count, a data server reports that the block store's marker agrees with the gaps. The
  // state then forgets all but the last kKeptGaps.
  static constexpr uint32_t kConfirmGaps = 0, kKeptGaps = 32;
  uint32_t count = 1;

  static constexpr auto kInfo = CommandInfo(44, kVersion040, Scope::kStorage, Allowed::kNormally,
                                            Needs::kNothing, Weight::kUsual, Audit::kNone);
  static void Fields(auto& a, auto& self) { a(self.count); }
};

// Reports that a data server is about to begin the first replica for an appender. Until then,
// readers and block recovery rely on the stored bytes. Refused if the block is under recovery, or
// has been given a later generation stamp.
struct BeginAppend {
  InodeId file_id = 0;
  BlockId block = 0;
  uint64_t stamp = 0;

  static constexpr auto kInfo = CommandInfo(79, kVersion050, Scope::kStorage, Allowed::kNormally,
                                            Needs::kNothing, Weight::kUsual, Audit::kNone);
  static void Fields(auto& a, auto& self) { a(self.file_id, self.block, self.stamp); }
};

// Reports that all bytes of the block at the end of an open file are in the store. Without an
// object the block is empty. Refused if the writer has lost the file, or if its block has a newer
// generation stamp, or if the object begins after the stored bytes. The object of a refused call
// becomes garbage.
struct StoreBlock {
  InodeId file_id = 0;
  BlockId block = 0;
  uint64_t generation_stamp = 0;
  Object object;
  // If set, the store does not have the object yet, and it becomes pending. Needs kVersion050.
  std::string contents = {};

  static constexpr auto kInfo = CommandInfo(45, kVersion040, Scope::kStorage, Allowed::kNormally,
                                            Needs::kNothing, Weight::kByFields, Audit::kNone);
  static void Fields(auto& a, auto& self) {
    a(self.file_id, self.block, self.generation_stamp, self.object);
    if (a.Since(2, !self.contents.empty())) a(self.contents);
    a.Require(self.contents.size() <= kMaxPendingObjectBytes);
  }
  Work EstimateWork() const { return {.bytes = contents.size()}; }
};

// Reports that pending objects are in the store, which removes their rows. Does nothing in another
// cluster than the one that the server has uploaded them for, since that may have another store.
struct ConfirmUploads {
  static constexpr size_t kMaxObjects = 16;  // the outbox gets their contents once more
  uint64_t branch = 0;
  uint16_t lineage = 0;
  std::vector<PendingObjectId> objects = {};

  static constexpr auto kInfo = CommandInfo(76, kVersion050, Scope::kStorage, Allowed::kOnFullDisk,
                                            Needs::kNothing, Weight::kByFields, Audit::kNone);
  static void Fields(auto& a, auto& self) {
    a(self.branch, self.lineage, self.objects);
    a.Require(self.objects.size() <= kMaxObjects);
  }
  Work EstimateWork() const { return {.bytes = objects.size() * kMaxPendingObjectBytes / 4}; }
};

// Ends the recovery of a file's last block, and closes the file. The object has the replica that
// the recovery chose. Without one, no replica has more than is stored already. Refused if the block
// has a newer generation stamp: then the call is about an earlier recovery. The object of a refused
// call becomes garbage.
struct EndBlockRecovery {
  InodeId file_id = 0;
  BlockId block = 0;
  Object object;
  // Only in the logs of earlier builds: a server without an object. If the block has other writers,
  // it stays in recovery, and the answer is false.
  std::string server = {};
  uint64_t generation_stamp = 0;  // with which the block was listed; 0 is not checked
  // The replicas that may have more acknowledged bytes are unreachable or corrupt. The namespace
  // records that as BlockFault::kIncomplete.
  bool forced = false;

  static constexpr auto kInfo = CommandInfo(46, kVersion040, Scope::kStorage, Allowed::kNormally,
                                            Needs::kNothing, Weight::kUsual, Audit::kNone);
  static void Fields(auto& a, auto& self) {
    a(self.file_id, self.block, self.object);
    if (a.Since(2, !self.server.empty())) a(self.server);
    if (a.Since(3, self.generation_stamp != 0)) a(self.generation_stamp);
    if (a.Since(4, self.forced)) a(self.forced);
  }
};

// What is known to be wrong with a block. The numbers are stored.
enum class BlockFault : uint8_t {
  kNone = 0,
  kMissing = 1,     // the store does not have its object
  kCorrupt = 2,     // its object does not match its checksums
  kIncomplete = 3,  // see EndBlockRecovery::forced
};

// Reports what a check has found of a block's object. kNone withdraws an earlier report. Does
// nothing if the file no longer has this object. `fault` is not kIncomplete.
struct MarkBlock {
  InodeId file_id = 0;
  BlockId block = 0;
  uint64_t stamp = 0;  // of the object
  BlockFault fault = BlockFault::kNone;

  static constexpr auto kInfo = CommandInfo(55, kVersion040, Scope::kStorage, Allowed::kNormally,
                                            Needs::kNothing, Weight::kUsual, Audit::kNone);
  static void Fields(auto& a, auto& self) {
    a(self.file_id, self.block, self.stamp);
    a.Choice(self.fault, BlockFault::kIncomplete);
  }
};

// Reports that these objects are deleted from the store.
struct ForgetObjects {
  std::vector<DeadObjectId> objects;

  static constexpr auto kInfo = CommandInfo(47, kVersion040, Scope::kStorage, Allowed::kOnFullDisk,
                                            Needs::kNothing, Weight::kUsual, Audit::kNone);
  static void Fields(auto& a, auto& self) { a(self.objects); }
};

// ---- Commands that the leader proposes by itself ----

// Only carries log time forward. The leader sends it while something can expire.
struct Advance {
  static constexpr auto kInfo = CommandInfo(13, kVersion040, Scope::kCluster,
                                            Allowed::kOnFullDisk | Allowed::kAsNoOpInRecovery,
                                            Needs::kNothing, Weight::kUsual, Audit::kNone);
  static void Fields(auto&, auto&) {}
};

// Removes the next rows of deleted subtrees and snapshots, at most `max_rows`.
struct FinishDeletes {
  uint32_t max_rows = 1000;

  static constexpr auto kInfo = CommandInfo(14, kVersion040, Scope::kCluster,
                                            Allowed::kOnFullDisk | Allowed::kAsNoOpInRecovery,
                                            Needs::kNothing, Weight::kUsual, Audit::kNone);
  static void Fields(auto& a, auto& self) { a(self.max_rows); }
};

// Ends a lease that the leader found past its hard limit. The files that the holder has open are
// closed, or wait for the recovery of their last block. Does nothing if the holder has another
// lease by now.
struct ReleaseLease {
  std::string holder;
  LeaseId lease = 0;
  uint64_t max_files = 0;  // only so many, those with the lowest ids; 0: all

  static constexpr auto kInfo =
      CommandInfo(34, kVersion040, Scope::kCluster, Allowed::kAsNoOpInRecovery, Needs::kNothing,
                  Weight::kUsual, Audit::kNone);
  static void Fields(auto& a, auto& self) {
    a(self.holder, self.lease);
    if (a.Since(2, self.max_files != 0)) a(self.max_files);
  }
};

// Sets the access time of a file that was read. Does nothing if `path` no longer leads to that
// file.
struct SetAccessTime {
  std::string path;
  InodeId file_id = 0;

  static constexpr auto kInfo =
      CommandInfo(35, kVersion040, Scope::kNamespace, Allowed::kAsNoOpInRecovery, Needs::kNothing,
                  Weight::kUsual, Audit::kNone);
  static void Fields(auto& a, auto& self) { a(self.path, self.file_id); }
  std::string SafeModeText() const { return "set times " + path; }
};

// Raises the cluster version, after which no older master can join. Superuser only; also in safe
// mode.
struct FinalizeUpgrade {
  uint64_t version = kNewestVersion;

  static constexpr auto kInfo = CommandInfo(58, kVersion040, Scope::kCluster, Allowed::kNormally,
                                            Needs::kNothing, Weight::kUsual, Audit::kLine);
  static void Fields(auto& a, auto& self) {
    // The version byte is the only field. Up to 5 it is one less than the cluster version.
    for (uint8_t byte = 2; byte <= 5; ++byte) a.Since(byte, self.version > byte);
    a.Since(6, self.version == kVersion050);
    a.Assign(self.version, a.version() == 6 ? kVersion050 : a.version() + 1u);
  }
  AuditText AuditAs() const { return {"finalizeUpgrade"}; }
};

// What a site may change. The defaults are those of HDFS.
struct SitePolicy {
  uint32_t max_xattrs = 32;          // of one inode, in the namespaces user and trusted
  uint32_t max_xattr_bytes = 16384;  // name without its prefix, and value
  uint64_t max_objects = 0;          // a directory counts as one, a file as two; 0: no limit
  bool checks_permissions = true;
  bool owners_set_quotas = false;  // of the subdirectories of their directories
  // Normalized paths in ascending order. Unless they are empty, they cannot be deleted or renamed.
  std::vector<std::string> protected_directories = {};
  bool protects_subdirectories = false;

  static void Fields(auto& a, auto& self) {
    a(self.max_xattrs, self.max_xattr_bytes, self.max_objects, self.checks_permissions,
      self.owners_set_quotas, self.protected_directories, self.protects_subdirectories);
    const auto& paths = self.protected_directories;
    for (size_t i = 1; i < paths.size(); ++i) a.Require(paths[i - 1] <= paths[i]);
  }
  friend bool operator==(const SitePolicy&, const SitePolicy&) = default;
};

// Replicated limits and settings. They hold for every command after this one.
struct SetLimits {
  uint64_t retry_cache_bytes = uint64_t{256} << 20;
  uint64_t retry_cache_millis = 10 * 60 * 1000;
  uint32_t max_name_bytes = 255;
  uint32_t max_path_characters = 8000;
  uint32_t max_path_depth = 1000;
  uint64_t max_directory_items = 1048576;
  uint64_t max_blocks_per_file = 10000;
  uint64_t min_block_size = 1 << 20;
  uint32_t min_replication = 1, max_replication = 512;
  uint64_t access_time_precision_millis = 3600000;
  uint64_t version = kNewestVersion;  // of the cluster; it is never lowered
  SitePolicy site = {};
  uint32_t max_snapshots = 65536;              // of one directory
  uint64_t event_bytes = uint64_t{256} << 20;  // of the event log

  static constexpr auto kInfo = CommandInfo(15, kVersion040, Scope::kCluster, Allowed::kInRecovery,
                                            Needs::kNothing, Weight::kUsual, Audit::kNone);
  static void Fields(auto& a, auto& self) {
    FirstFields(a, self);
    a.Assign(self.version, 0u);
    if (a.Since(2, self.version != 0)) a(self.version);
    a.Require(self.version <= kNewestVersion);
    // Each cluster version has a mark, which keeps older masters from misreading the number.
    a.Since(3, self.version > 1);
    a.Since(4, self.version > 2);
    if (a.Since(5, self.site != SitePolicy())) a(self.site);
    a.Since(6, self.version > 3);
    if (a.Since(7, self.version > 4)) a(self.max_snapshots, self.event_bytes);
    a.Since(8, self.version >= kVersion040);
    a.Since(9, self.version > kVersion040);
  }
  // The row of the limits begins with these, too.
  static void FirstFields(auto& a, auto& self) {
    a(self.retry_cache_bytes, self.retry_cache_millis, self.max_name_bytes,
      self.max_path_characters, self.max_path_depth, self.max_directory_items,
      self.max_blocks_per_file, self.min_block_size, self.min_replication, self.max_replication,
      self.access_time_precision_millis);
  }
  friend bool operator==(const SetLimits&, const SetLimits&) = default;
};

// The first of these decides whether the store has a mirror. It comes before any change. Later ones
// can only change the limit of the outbox.
struct SetMirror {
  bool on = false;
  uint64_t outbox_bytes = uint64_t{1} << 30;
  // The journal of the mirror is to be the log of this cluster (MirrorRecord::whole).
  bool whole = false;

  static constexpr auto kInfo = CommandInfo(36, kVersion040, Scope::kCluster, Allowed::kNormally,
                                            Needs::kNothing, Weight::kUsual, Audit::kNone);
  static void Fields(auto& a, auto& self) {
    a(self.on, self.outbox_bytes);
    if (a.Since(2, self.whole)) a(self.whole);
  }
};

// Reports that the mirror has all mutations up to this one.
struct MirrorProgress {
  uint64_t sequence = 0;
  std::optional<uint64_t> floor = {};  // see MirrorRecord

  static constexpr auto kInfo = CommandInfo(37, kVersion040, Scope::kCluster,
                                            Allowed::kOnFullDisk | Allowed::kAsNoOpInRecovery,
                                            Needs::kNothing, Weight::kUsual, Audit::kNone);
  static void Fields(auto& a, auto& self) {
    a(self.sequence);
    if (a.Since(2, self.floor.has_value())) a(self.floor);
  }
};

// Reports that the backfill that began with this mutation is complete: the mirror has everything.
struct FinishBackfill {
  uint64_t begins = 0;

  static constexpr auto kInfo =
      CommandInfo(50, kVersion040, Scope::kCluster, Allowed::kAsNoOpInRecovery, Needs::kNothing,
                  Weight::kUsual, Audit::kNone);
  static void Fields(auto& a, auto& self) { a(self.begins); }
};

// ---- Recovery from a mirror, proposed by the leader (docs/internals/formats/state.md, "Recovery")
// ----

// Starts to load the state of a sealed mirror into this store. Nothing may have happened in the
// store yet. The same command again changes nothing. The tree is read-only from here until
// ClaimRecovered.
struct BeginRecovery : outbox::Carried {
  std::string cluster;  // that wrote the mirror; only for messages
  // The position at which the mirror is sealed, and the chain over all outbox rows up to there.
  uint16_t lineage = 0;
  uint64_t last = 0;
  uint64_t chain = 0;
  // Up to here the mirror's data table is complete. The rest is read from its journal.
  uint64_t checkpoint = 0;
  uint64_t checkpoint_chain = 0;
  // Only from a bucket: where the mirror has this state. Only the loader knows what the bytes mean.
  std::string slot = {};

  static constexpr auto kInfo = CommandInfo(39, kVersion040, Scope::kRecovery, Allowed::kInRecovery,
                                            Needs::kNothing, Weight::kUsual, Audit::kNone);
  static void Fields(auto& a, auto& self) {
    a(self.cluster, self.lineage, self.last, self.chain, self.checkpoint, self.checkpoint_chain);
    Carried::Fields(a, self);
    if (a.Since(2, !self.slot.empty())) a(self.slot);
  }
  friend bool operator==(const BeginRecovery&, const BeginRecovery&) = default;
};

// Puts and removes mirrored rows, in this order. Applies only if the recovery's cursor is `from`,
// and then moves it to `to`. So a repeated or late command does nothing. If a row cannot belong to
// a tree, the recovery fails, and nothing of this chunk is loaded.
struct LoadRows {
  struct Row {
    std::string key;
    std::optional<std::string> value;  // unset: the row is removed

    static void Fields(auto& a, auto& self) { a(self.key, self.value); }
    friend bool operator==(const Row&, const Row&) = default;
  };
  std::string from, to;
  std::vector<Row> rows;

  static constexpr auto kInfo = CommandInfo(40, kVersion040, Scope::kRecovery, Allowed::kInRecovery,
                                            Needs::kNothing, Weight::kUsual, Audit::kNone);
  static void Fields(auto& a, auto& self) { a(self.from, self.to, self.rows); }
};

// Ends the loading. With `ok`, the leader has loaded and recounted everything. The tree is then
// served, if its totals are those of BeginRecovery. Does nothing if rows are missing.
//
// Without `ok`, the recovery has failed for good, for the given reason.
struct FinishRecovery {
  bool ok = false;
  std::string reason;

  static constexpr auto kInfo = CommandInfo(41, kVersion040, Scope::kRecovery, Allowed::kInRecovery,
                                            Needs::kNothing, Weight::kUsual, Audit::kNone);
  static void Fields(auto& a, auto& self) { a(self.ok, self.reason); }
};

// Proves that a cluster has held the fence of a mirror. Of two tokens for the same `place`, the one
// with the higher revision has fenced out the other.
struct FencingToken {
  uint64_t place = 0;     // differs between a mirror and its copy; 0: no token
  uint64_t revision = 0;  // of the fence

  static void Fields(auto& a, auto& self) { a(self.place, self.revision); }
  friend bool operator==(const FencingToken&, const FencingToken&) = default;
};

// Reports that the mirror belongs to this cluster now. The store continues with the next lineage,
// with or without a mirror of its own.
struct ClaimRecovered {
  uint16_t lineage = 0;  // the loaded one, plus one; from a bucket, any higher one
  bool mirror_on = false;
  uint64_t outbox_bytes = uint64_t{1} << 30;
  bool whole = false;  // as in SetMirror
  uint64_t skip = 0;   // as in BeginLineage
  FencingToken fencing_token = {};

  static constexpr auto kInfo = CommandInfo(42, kVersion040, Scope::kRecovery, Allowed::kInRecovery,
                                            Needs::kNothing, Weight::kUsual, Audit::kNone);
  static void Fields(auto& a, auto& self) {
    a(self.lineage, self.mirror_on, self.outbox_bytes);
    if (a.Since(2, self.whole)) a(self.whole);
    if (a.Since(3, self.skip != 0)) a(self.skip, self.fencing_token);
  }
};

// ---- A new cluster with the state of an earlier one ----

// The first command of a cluster that begins with the state of an earlier one: with a backup, or
// with the disk that was left. It begins the next lineage.
//
// The earlier cluster may have given out ids that this state does not know, and its objects may
// still be in the block store. Several clusters may begin with the same state. So the new ids start
// at a random number.
//
// The mirror belongs to the earlier cluster. It stays as it is, and becomes stale.
struct BeginLineage {
  uint64_t skip = 0;  // how many ids to leave out, at most kMostSkipped

  static constexpr auto kInfo = CommandInfo(48, kVersion040, Scope::kRecovery, Allowed::kInRecovery,
                                            Needs::kNothing, Weight::kUsual, Audit::kNone);
  static void Fields(auto& a, auto& self) { a(self.skip); }
};
inline constexpr uint64_t kMostSkipped = uint64_t{1} << 46;

// ---- Administration ----

// Ends the use of the mirror. The mirror keeps what it has. Superuser only.
struct DisableMirror {
  static constexpr auto kInfo =
      CommandInfo(38, kVersion040, Scope::kCluster, Allowed::kOnFullDisk | Allowed::kWithoutMirror,
                  Needs::kNothing, Weight::kUsual, Audit::kLine);
  static void Fields(auto&, auto&) {}
  AuditText AuditAs() const { return {"disableMirror"}; }
};

// Gives a namespace another name. Everything in it stays as it is. The old name goes on leading to
// it, and no other namespace can get that name. Answers false if this was done before. Superuser
// only.
struct RenameNamespace {
  std::string from, to;

  static constexpr auto kInfo =
      CommandInfo(51, kVersion040, Scope::kNamespace, Allowed::kInMigration, Needs::kNothing,
                  Weight::kUsual, Audit::kLine);
  static void Fields(auto& a, auto& self) { a(self.from, self.to); }
  std::string SafeModeText() const { return "rename namespace " + from; }
  AuditText AuditAs() const { return {"renameNamespace", from, to}; }
};

// Begins to build the mirror anew, from the state as it is now and all changes from here on. This
// command is the first of these changes. Superuser only.
struct BeginBackfill {
  uint64_t outbox_bytes = uint64_t{1} << 30;  // limit of the outbox
  // The id of another cluster whose mirror may be replaced. Empty: only a mirror of this cluster.
  std::string replaces;
  // The leader begins by itself, which it may do only if the mirror is stale.
  bool only_if_stale = false;

  static constexpr auto kInfo =
      CommandInfo(49, kVersion040, Scope::kCluster, Allowed::kWithoutMirror, Needs::kNothing,
                  Weight::kUsual, Audit::kLine);
  static void Fields(auto& a, auto& self) {
    a(self.outbox_bytes, self.replaces, self.only_if_stale);
  }
  AuditText AuditAs() const { return {"backfillMirror"}; }
};

// Reports that an operator has copied all objects of a volume to another place. Superuser only.
struct MoveVolume {
  uint32_t number = 0;
  std::string uri;

  static constexpr auto kInfo =
      CommandInfo(56, kVersion040, Scope::kStorage, Allowed::kWhenSuperseded, Needs::kNothing,
                  Weight::kUsual, Audit::kLine);
  static void Fields(auto& a, auto& self) { a(self.number, self.uri); }
  AuditText AuditAs() const;
};

// Keeps garbage collection from deleting objects that a backup or an undelete needs: those that
// exist now, and that become garbage after the position `since`. Replaces the hold with this id.
// Superuser only; also in safe mode.
struct HoldObjects {
  uint64_t id = 0;      // random
  uint64_t since = 0;   // a packed Position; 0 also holds what is garbage already
  uint64_t millis = 0;  // from now on; 0 releases the hold

  static constexpr auto kInfo =
      CommandInfo(57, kVersion040, Scope::kStorage, Allowed::kWhenSuperseded, Needs::kNothing,
                  Weight::kUsual, Audit::kLine);
  static void Fields(auto& a, auto& self) { a(self.id, self.since, self.millis); }
  AuditText AuditAs() const { return {millis == 0 ? "releaseObjects" : "holdObjects"}; }
};
// The hold with which a cluster keeps the promises of its predecessors. It also covers objects that
// the cluster has never known. Only a release shortens it.
inline constexpr uint64_t kInheritedHold = UINT64_MAX - 1;
// To release this id releases every hold.
inline constexpr uint64_t kAllHolds = UINT64_MAX;

// ---- Authority (authority_record.h), only for superusers ----

// Reports that the leader has taken the mirror at a new place.
struct SetFencingToken {
  FencingToken fencing_token;

  static constexpr auto kInfo = CommandInfo(60, kVersion040, Scope::kStorage, Allowed::kNormally,
                                            Needs::kNothing, Weight::kUsual, Audit::kNone);
  static void Fields(auto& a, auto& self) { a(self.fencing_token); }
};

// Reports that another cluster has taken the block store or the mirror. It is ignored if an
// operator has chosen this cluster since the reporter learned `epoch`.
struct Supersede {
  uint64_t epoch = 0;
  bool mirror_lost = false;

  static constexpr auto kInfo = CommandInfo(61, kVersion040, Scope::kStorage,
                                            Allowed::kWithoutMirror | Allowed::kWhenSuperseded,
                                            Needs::kNothing, Weight::kUsual, Audit::kLine);
  static void Fields(auto& a, auto& self) { a(self.epoch, self.mirror_lost); }
  AuditText AuditAs() const { return {"supersede"}; }
};

// An operator chooses a superseded cluster, which owns its block store again. If it has lost its
// mirror, that becomes stale.
struct Reinstate {
  static constexpr auto kInfo = CommandInfo(62, kVersion040, Scope::kStorage,
                                            Allowed::kWithoutMirror | Allowed::kWhenSuperseded,
                                            Needs::kNothing, Weight::kUsual, Audit::kLine);
  static void Fields(auto&, auto&) {}
  AuditText AuditAs() const { return {"claimStore"}; }
};

// The replicated settings of a cluster, by name (core/node/raft/settings_agreement.h).
using Settings = std::map<std::string, uint64_t, std::less<>>;
// Durations that protect data, in milliseconds.
inline constexpr char kRetentionSetting[] = "namespace.mirror.retention-minutes";
inline constexpr char kHistorySetting[] = "namespace.ots.history-minutes";
inline constexpr char kGcDelaySetting[] = "namespace.gc.delay-seconds";
inline constexpr char kGoneSetting[] = "namespace.data-server.gone-seconds";
// In minutes.
inline constexpr char kTrashSetting[] = "fs.trash.interval";
// 1 or 0.
inline constexpr char kSecuredSetting[] = "hadoop.security.authentication";
inline constexpr char kWaitSetting[] = "whether responses wait for the mirror";
// Identifies the masters whose files gave these values. Other masters have inherited them.
inline constexpr char kAuthorSetting[] = "author";
struct SetSettings {
  Settings settings;

  static constexpr auto kInfo = CommandInfo(63, kVersion040, Scope::kStorage, Allowed::kNormally,
                                            Needs::kNothing, Weight::kUsual, Audit::kNone);
  static void Fields(auto& a, auto& self) { a(self.settings); }
};

// Reports an object that no file has, but an earlier moment may need. It becomes garbage.
struct DiscardObject {
  BlockId block = 0;
  Object object;

  static constexpr auto kInfo = CommandInfo(64, kVersion040, Scope::kStorage, Allowed::kNormally,
                                            Needs::kNothing, Weight::kUsual, Audit::kNone);
  static void Fields(auto& a, auto& self) { a(self.block, self.object); }
};

// ---- Snapshots ----

// Makes a directory snapshottable, or ends that. Superuser only.
struct AllowSnapshots {
  std::string path;
  bool allow = true;

  static constexpr auto kInfo = CommandInfo(65, kVersion040, Scope::kNamespace, Allowed::kNormally,
                                            Needs::kNothing, Weight::kUsual, Audit::kLine);
  static void Fields(auto& a, auto& self) { a(self.path, self.allow); }
  std::string SafeModeText() const;
  AuditText AuditAs() const { return {allow ? "allowSnapshot" : "disallowSnapshot", path}; }
};

struct CreateSnapshot {
  std::string path;
  std::string name;  // empty: one is made of the time

  // It looks at all open files with synced bytes.
  static constexpr auto kInfo = CommandInfo(66, kVersion040, Scope::kNamespace, Allowed::kNormally,
                                            Needs::kNothing, Weight::kWholeShare, Audit::kLine);
  static void Fields(auto& a, auto& self) { a(self.path, self.name); }
  std::string SafeModeText() const { return "create snapshot for " + path; }
  AuditText AuditAs() const { return {"createSnapshot", path}; }
};

struct DeleteSnapshot {
  std::string path, name;

  static constexpr auto kInfo =
      CommandInfo(67, kVersion040, Scope::kNamespace, Allowed::kOnFullDisk, Needs::kNothing,
                  Weight::kUsual, Audit::kLine);
  static void Fields(auto& a, auto& self) { a(self.path, self.name); }
  std::string SafeModeText() const { return "delete snapshot for " + path; }
  AuditText AuditAs() const;
};

// A renamed snapshot no longer belongs to the schedule that has taken it.
struct RenameSnapshot {
  std::string path, name, new_name;

  static constexpr auto kInfo = CommandInfo(68, kVersion040, Scope::kNamespace, Allowed::kNormally,
                                            Needs::kNothing, Weight::kUsual, Audit::kLine);
  static void Fields(auto& a, auto& self) { a(self.path, self.name, self.new_name); }
  std::string SafeModeText() const { return "rename snapshot for " + path; }
  AuditText AuditAs() const;
};

// Replaces the schedule of a snapshottable directory. For its owner.
struct ScheduleSnapshots {
  std::string path;
  SnapshotSchedule schedule;

  static constexpr auto kInfo = CommandInfo(69, kVersion040, Scope::kNamespace, Allowed::kNormally,
                                            Needs::kNothing, Weight::kUsual, Audit::kLine);
  static void Fields(auto& a, auto& self) { a(self.path, self.schedule); }
  std::string SafeModeText() const { return "schedule snapshots for " + path; }
  AuditText AuditAs() const { return {"scheduleSnapshots", path}; }
};

// Takes a scheduled snapshot if it is due, and then deletes the oldest. The leader proposes it.
struct RunSchedule {
  InodeId root = 0;

  static constexpr auto kInfo = CommandInfo(70, kVersion040, Scope::kNamespace, Allowed::kNormally,
                                            Needs::kNothing, Weight::kUsual, Audit::kNone);
  static void Fields(auto& a, auto& self) { a(self.root); }
  std::string SafeModeText() const { return "take a scheduled snapshot"; }
};

// Reports that a data server has stored the bytes of a Capture. An object that comes too late
// becomes garbage.
struct StoreCapture {
  BlockId block = 0;
  SnapshotId snapshot = 0;
  uint64_t last_stamp = 0;  // as the server knew it when it chose the bytes
  Object object;

  static constexpr auto kInfo = CommandInfo(71, kVersion040, Scope::kStorage, Allowed::kNormally,
                                            Needs::kNothing, Weight::kUsual, Audit::kNone);
  static void Fields(auto& a, auto& self) {
    a(self.block, self.snapshot, self.last_stamp, self.object);
  }
};

// ---- Encryption zones, only for superusers ----

// Makes a zone of an empty directory. The answer is kKeyNeeded until the leader adds the suite.
struct CreateZone {
  std::string path;
  ZoneKey key;

  static constexpr auto kInfo = CommandInfo(72, kVersion040, Scope::kNamespace, Allowed::kNormally,
                                            Needs::kNothing, Weight::kUsual, Audit::kLine);
  static void Fields(auto& a, auto& self) { a(self.path, self.key); }
  std::string SafeModeText() const { return "create encryption zone on " + path; }
  AuditText AuditAs() const { return {"createEncryptionZone", path}; }
};

// Starts or cancels the re-encryption of the zone at `path`. The answer to a start is kKeyNeeded
// until the leader adds the zone's key and its newest version.
struct ReencryptZone {
  std::string path;
  bool start = true;
  std::string key_name = {}, version = {};

  static constexpr auto kInfo = CommandInfo(73, kVersion040, Scope::kNamespace, Allowed::kNormally,
                                            Needs::kNothing, Weight::kUsual, Audit::kLine);
  static void Fields(auto& a, auto& self) { a(self.path, self.start, self.key_name, self.version); }
  std::string SafeModeText() const { return "re-encrypt " + path; }
  AuditText AuditAs() const { return {"reencryptEncryptionZone", path}; }
};

// Records one page of a re-encryption, unless that has ended or its cursor is no longer `from`.
// Leaves out files that are gone or have another EDEK by now. The leader proposes it.
struct ReplaceEdeks {
  struct One {
    InodeId file_id = 0;
    Edek before, after;

    static void Fields(auto& a, auto& self) { a(self.file_id, self.before, self.after); }
  };
  InodeId zone = 0;
  uint64_t began = 0;    // as in Reencryption
  std::string from, to;  // an empty `to` completes it
  std::vector<One> files = {};
  uint64_t failures = 0;

  static constexpr auto kInfo = CommandInfo(74, kVersion040, Scope::kNamespace, Allowed::kNormally,
                                            Needs::kNothing, Weight::kUsual, Audit::kNone);
  static void Fields(auto& a, auto& self) {
    a(self.zone, self.began, self.from, self.to, self.files, self.failures);
  }
  std::string SafeModeText() const { return "re-encrypt"; }
};

// One step of a migration from HDFS (migration.h). Superuser only. Each step may be repeated.
struct Migrate {
  enum class Step : uint8_t { kBegin, kReplay, kAdopt, kRecopy, kCutover, kFinish, kAbort };
  Step step = Step::kBegin;
  uint64_t id = 0;             // Migration::id; ignored by kBegin
  std::string arguments = {};  // as the tool has encoded them

  static constexpr auto kInfo = CommandInfo(75, kVersion040, Scope::kNamespace, Allowed::kByFields,
                                            Needs::kNothing, Weight::kUsual, Audit::kLine);
  static void Fields(auto& a, auto& self) {
    a.Choice(self.step, Step::kAbort);
    a(self.id, self.arguments);
  }
  Allowed AllowedFlags() const;
  std::string SafeModeText() const { return "migrate"; }
  AuditText AuditAs() const;
};

// ---- Ranger's policies, only for superusers (core/ns/tables/policy_table.h) ----

inline constexpr Allowed kAllowedForPolicies =
    Allowed::kWithoutMirror | Allowed::kWhenSuperseded | Allowed::kWhenRecovered;

// One chunk of an encoded policy::PolicySet. The last one activates the set. Refused unless the
// namespace still has `generation`, and the chunk is the first or the next one of its set.
struct PutPolicies {
  static constexpr size_t kChunkBytes = 64 << 10;
  NamespaceId ns = 0;
  uint64_t generation = 0;
  uint64_t hash = 0;  // Hash64 of all chunks
  uint32_t index = 0;
  bool last = false;
  std::string bytes = {};

  static constexpr auto kInfo = CommandInfo(77, kVersion050, Scope::kStorage, kAllowedForPolicies,
                                            Needs::kNothing, Weight::kByFields, Audit::kNone);
  static void Fields(auto& a, auto& self) {
    a(self.ns, self.generation, self.hash, self.index, self.last, self.bytes);
    a.Require(self.bytes.size() <= kChunkBytes);
  }
  Work EstimateWork() const { return {.bytes = bytes.size()}; }
};

// An operator accepts the set that a recovery has brought back, or ends the enforcement.
struct SettlePolicies {
  NamespaceId ns = 0;
  bool accept = true;

  static constexpr auto kInfo = CommandInfo(78, kVersion050, Scope::kStorage, kAllowedForPolicies,
                                            Needs::kNothing, Weight::kUsual, Audit::kLine);
  static void Fields(auto& a, auto& self) { a(self.ns, self.accept); }
  AuditText AuditAs() const { return {accept ? "acceptPolicies" : "disablePolicies"}; }
};

// In any order: the log has the numbers from `kInfo`.
using OperationVariant = std::variant<
    Mkdirs, Create, AddBlock, Complete, Delete, Rename, Rename2, SetTimes, SetPermission, SetOwner,
    ImportFile, CreateNamespace, Advance, FinishDeletes, SetLimits, Append, AbandonBlock, Fsync,
    UpdateBlockForPipeline, UpdatePipeline, RecoverLease, Truncate, Concat, SetReplication,
    SetQuota, ModifyAclEntries, RemoveAclEntries, RemoveDefaultAcl, RemoveAcl, SetAcl, SetXAttr,
    RemoveXAttr, SetSafeMode, ReleaseLease, SetAccessTime, SetMirror, MirrorProgress, DisableMirror,
    BeginRecovery, LoadRows, FinishRecovery, ClaimRecovered, OpenVolume, ReserveStamps, StoreBlock,
    EndBlockRecovery, ForgetObjects, BeginLineage, BeginBackfill, FinishBackfill, RenameNamespace,
    IssueToken, RenewToken, CancelToken, MarkBlock, MoveVolume, HoldObjects, FinalizeUpgrade,
    SetStoragePolicy, SetFencingToken, Supersede, Reinstate, SetSettings, DiscardObject,
    AllowSnapshots, CreateSnapshot, DeleteSnapshot, RenameSnapshot, ScheduleSnapshots, RunSchedule,
    StoreCapture, CreateZone, ReencryptZone, ReplaceEdeks, Migrate, ConfirmUploads, PutPolicies,
    SettlePolicies, BeginAppend>;
using Operation = LargeVariant<OperationVariant>;

const CommandInfo& InfoOf(const Operation& operation);
// Returns whether the command has this flag, in its `kInfo` or by its fields.
bool IsAllowed(const Operation& operation, Allowed flag);

template <typename Op, typename... Ops>
inline constexpr bool kIsOneOf = (std::is_same_v<Op, Ops> || ...);

// One mutating call, as it is replicated.
struct Command {
  NamespaceId ns = 1;
  Caller caller;
  CallId call;
  Operation operation;
};

// The payload of one kCommand entry: commands in order, with one timestamp from the leader.
struct CommandBatch {
  // The leader's wall clock. Apply never lets time go back.
  WallMillis wall;
  // Monotonic milliseconds since the leader's previous batch in this term; 0 for the first one.
  // Apply adds it to log time, but never more than 10 s. So log time is never faster than real
  // time.
  uint64_t elapsed_millis = 0;
  std::vector<Command> commands;
};

struct ReadRequest {
  NamespaceId ns = 1;
  Caller caller;
  Query query;
  SubtreeVerdict subtree = {};
  WallMillis wall = {};  // when the read has arrived, for policies with a validity period
};

}  // namespace jfs::ns

#endif  // CORE_NS_API_REQUEST_H_
