#ifndef CORE_NS_API_QUERY_H_
#define CORE_NS_API_QUERY_H_

#include <cstdint>
#include <string>
#include <variant>
#include <vector>

#include "core/ns/api/call_info.h"
#include "core/ns/api/large_variant.h"
#include "core/ns/api/snapshot.h"
#include "core/ns/api/token.h"
#include "core/ns/api/xattr.h"

// The calls that only read. request.h has those that change something.
namespace jfs::ns {

using InodeId = uint64_t;
using BlockId = uint64_t;

struct GetFileInfo {
  // If the path is missing, kAnything answers Absent. kFile and kInode refuse the call. The same
  // holds for superusers if a name on the way is a file. kFile also refuses directories.
  enum class Wanted : uint8_t { kAnything, kInode, kFile };
  std::string path;
  Wanted wanted = Wanted::kAnything;

  static constexpr auto kInfo = QueryInfo(Scope::kNamespace, AnsweredBy::kAnyMaster, Audit::kLine);
  AuditText AuditAs() const { return {"getfileinfo", path}; }
};
struct GetListing {
  std::string path;
  std::string start_after;
  uint32_t limit = 1000;
  // Adds each file's blocks. A page then also ends when its blocks, times their replication, reach
  // `limit`.
  bool need_locations = false;

  static constexpr auto kInfo = QueryInfo(Scope::kNamespace, AnsweredBy::kAnyMaster, Audit::kLine);
  AuditText AuditAs() const { return {"listStatus", path}; }
};
struct GetContentSummary {
  std::string path;

  static constexpr auto kInfo = QueryInfo(Scope::kNamespace, AnsweredBy::kAnyMaster, Audit::kLine);
  AuditText AuditAs() const { return {"contentSummary", path}; }
};
struct GetBlockLocations {
  std::string path;
  uint64_t offset = 0;
  uint64_t length = UINT64_MAX;

  static constexpr auto kInfo = QueryInfo(Scope::kNamespace, AnsweredBy::kAnyMaster, Audit::kLine);
  AuditText AuditAs() const { return {"open", path}; }
};

// The same as GetFileInfo, with the file's blocks.
struct GetLocatedFileInfo {
  std::string path;

  static constexpr auto kInfo = QueryInfo(Scope::kNamespace, AnsweredBy::kAnyMaster, Audit::kLine);
  AuditText AuditAs() const { return {"getfileinfo", path}; }
};
struct GetQuotaUsage {
  std::string path;

  // Hadoop's clients expect the answer from the active NameNode.
  static constexpr auto kInfo = QueryInfo(Scope::kNamespace, AnsweredBy::kLeader, Audit::kLine);
  AuditText AuditAs() const { return {"quotaUsage", path}; }
};
struct IsFileClosed {
  std::string path;

  static constexpr auto kInfo = QueryInfo(Scope::kNamespace, AnsweredBy::kAnyMaster, Audit::kLine);
  AuditText AuditAs() const { return {"isFileClosed", path}; }
};
// Asks whether the caller has these rights: 4 read, 2 write, 1 execute.
struct CheckAccess {
  std::string path;
  uint8_t access = 0;

  static constexpr auto kInfo = QueryInfo(Scope::kNamespace, AnsweredBy::kAnyMaster, Audit::kLine);
  AuditText AuditAs() const { return {"checkAccess", path}; }
};
struct GetAclStatus {
  std::string path;

  static constexpr auto kInfo = QueryInfo(Scope::kNamespace, AnsweredBy::kAnyMaster, Audit::kLine);
  AuditText AuditAs() const { return {"getAclStatus", path}; }
};
struct GetXAttrs {
  std::string path;
  std::vector<XAttrName> names;  // empty: all that the caller may see

  static constexpr auto kInfo = QueryInfo(Scope::kNamespace, AnsweredBy::kAnyMaster, Audit::kLine);
  AuditText AuditAs() const { return {"getXAttrs", path}; }
};
// Asks for all attributes that the caller may see. As in HDFS, the answer has their values too,
// although clients show only the names.
struct ListXAttrs {
  std::string path;

  static constexpr auto kInfo = QueryInfo(Scope::kNamespace, AnsweredBy::kAnyMaster, Audit::kLine);
  AuditText AuditAs() const { return {"listXAttrs", path}; }
};
// Lists the files that are being written, in the order of their ids. Superuser only.
struct ListOpenFiles {
  InodeId start_after = 0;
  std::string below = "/";
  uint32_t limit = 1000;

  static constexpr auto kInfo = QueryInfo(Scope::kNamespace, AnsweredBy::kAnyMaster, Audit::kLine);
  AuditText AuditAs() const { return {"listOpenFiles"}; }
};
struct GetSafeMode {
  // Safe mode changes without a new position, so a follower cannot tell whether it is current.
  static constexpr auto kInfo = QueryInfo(Scope::kNamespace, AnsweredBy::kLeader, Audit::kNone);
};

// Identifies an object that no block needs any more.
struct DeadObjectId {
  uint64_t died = 0;  // the position of the mutation that took it from its block
  BlockId block = 0;
  uint64_t stamp = 0;

  static void Fields(auto& a, auto& self) { a(self.died, self.block, self.stamp); }
  friend auto operator<=>(const DeadObjectId&, const DeadObjectId&) = default;
};

// A pending object is one that a block has before the store does. Until it is uploaded, its
// contents are a row of the state (docs/internals/decisions/0035-pending-objects.md).
struct PendingObjectId {
  BlockId block = 0;
  uint64_t stamp = 0;

  static void Fields(auto& a, auto& self) { a(self.block, self.stamp); }
  friend auto operator<=>(const PendingObjectId&, const PendingObjectId&) = default;
};
// 64 KiB of a block, with checksums and footer.
inline constexpr uint64_t kMaxPendingObjectBytes = (64 << 10) + 512 + 64;

// Lists objects that this cluster no longer needs, the oldest first. Lists none in safe mode.
// Superuser only.
//
// An object is listed once no recovery from the mirror can need it, and no hold covers it. It must
// also have been dead for some log time, because clients may still read with old locations.
struct ListDeadObjects {
  uint32_t limit = 1000;  // rows to look at, above 0
  uint64_t dead_for_millis = 10 * 60 * 1000;
  DeadObjectId after = {};  // DeadObjects::last of the page before

  static constexpr auto kInfo = QueryInfo(Scope::kCluster, AnsweredBy::kLeader, Audit::kNone);
};
// Lists the objects that files need, and those that wait to be deleted, page by page. Superuser
// only.
//
// It serves to find objects that nothing needs. List the objects in the store first, and ask for
// all pages after that. The tree may change meanwhile. An object that is in no page is useless,
// unless blocks have moved from one file to another since the first page (UsedObjects::moved).
struct ListUsedObjects {
  std::string from;       // UsedObjects::next of the page before; empty: the first page
  uint32_t limit = 1000;  // rows to look at, above 0

  static constexpr auto kInfo = QueryInfo(Scope::kCluster, AnsweredBy::kLeader, Audit::kNone);
};
// Lists the blocks that wait for a recovery, in the order of their files' ids. Superuser only.
struct ListBlockRecoveries {
  InodeId after = 0;      // BlockRecoveries::next of the page before
  uint32_t limit = 1000;  // files to look at, above 0

  static constexpr auto kInfo = QueryInfo(Scope::kCluster, AnsweredBy::kLeader, Audit::kNone);
};
// Lists all volumes, and the names of all namespaces. Superuser only.
struct ListVolumes {
  static constexpr auto kInfo = QueryInfo(Scope::kCluster, AnsweredBy::kLeader, Audit::kNone);
};
// Finds a block of a file, in any namespace. Superuser only.
struct FindBlock {
  InodeId file_id = 0;  // 0: the open file that ends with this block
  BlockId block = 0;

  static constexpr auto kInfo = QueryInfo(Scope::kCluster, AnsweredBy::kLeader, Audit::kNone);
};
// Lists the blocks with a BlockFault, of all namespaces, in the order of their ids. Superuser only.
struct ListBlockFaults {
  BlockId after = 0;      // BlockFaults::next of the page before
  uint32_t limit = 1000;  // blocks to look at, above 0

  static constexpr auto kInfo = QueryInfo(Scope::kCluster, AnsweredBy::kLeader, Audit::kNone);
};

// Lists the snapshots of a directory. With an empty path, it lists the snapshottable directories
// of the caller instead; for a superuser, all.
struct ListSnapshots {
  std::string path;

  static constexpr auto kInfo = QueryInfo(Scope::kNamespace, AnsweredBy::kLeader, Audit::kLine);
  AuditText AuditAs() const {
    return {path.empty() ? "listSnapshottableDirectory" : "ListSnapshot", path};
  }
};

// Compares two snapshots at or below a snapshottable directory. An empty name is the live tree.
struct DiffSnapshots {
  std::string path, from, to;
  std::string cursor = {};  // SnapshotDiff::cursor of the page before
  uint32_t limit = 1000;    // rows to look at, above 0
  // All pages make one answer: see ContinueRead, which collects them here.
  bool whole = false;
  std::vector<SnapshotChange> found = {};
  uint64_t found_bytes = 0;

  static constexpr auto kInfo = QueryInfo(Scope::kNamespace, AnsweredBy::kLeader, Audit::kLine);
  AuditText AuditAs() const;
};

// Lists the events of the request's namespace. Superuser only.
struct ListEvents {
  static constexpr uint64_t kEnd = UINT64_MAX;  // asks only for EventPage::newest
  uint64_t from = 0;      // a packed Position, plus CountersRecord::event_offset
  uint32_t limit = 1000;  // events to look at; a page never splits those of one mutation

  static constexpr auto kInfo = QueryInfo(Scope::kNamespace, AnsweredBy::kLeader, Audit::kNone);
};

// Lists the captures that are not stored yet, by block. Superuser only.
struct ListCaptures {
  std::string from = {};  // Captures::next of the page before
  uint32_t limit = 1000;

  static constexpr auto kInfo = QueryInfo(Scope::kCluster, AnsweredBy::kLeader, Audit::kNone);
};

// Finds one capture, stored or not. Superuser only.
struct FindCapture {
  BlockId block = 0;
  SnapshotId snapshot = 0;  // 0: the newest whose capture is stored

  static constexpr auto kInfo = QueryInfo(Scope::kCluster, AnsweredBy::kLeader, Audit::kNone);
};

// Like FindBlock. But if only snapshots need this extent, the answer has it as the block's object.
struct FindExtent {
  InodeId file_id = 0;
  BlockId block = 0;
  uint64_t stamp = 0;  // 0, as in a client's report: the first, unless a live file has the block

  static constexpr auto kInfo = QueryInfo(Scope::kCluster, AnsweredBy::kLeader, Audit::kNone);
};

// Lists the closed files of one stored block among the `limit` entries that follow a file in its
// directory. The answer is empty unless that file has one block, too. Superuser only.
struct ListNextFiles {
  InodeId file_id = 0;
  uint32_t limit = 0;

  static constexpr auto kInfo = QueryInfo(Scope::kCluster, AnsweredBy::kLeader, Audit::kNone);
};

// Returns a PendingObject, without contents if the object is not pending. Superuser only.
struct ReadPendingObject {
  PendingObjectId id;

  static constexpr auto kInfo = QueryInfo(Scope::kCluster, AnsweredBy::kLeader, Audit::kNone);
};

// Finds the nearest encryption zone at or above a path, which need not exist.
struct GetZone {
  std::string path;

  static constexpr auto kInfo = QueryInfo(Scope::kNamespace, AnsweredBy::kAnyMaster, Audit::kLine);
  AuditText AuditAs() const { return {"getEZForPath", path}; }
};

// Lists the encryption zones of the live tree, by id. Superuser only.
struct ListZones {
  enum class Which : uint8_t { kAll, kEverReencrypted, kReencrypting };
  InodeId after = 0;
  uint32_t limit = 100;
  Which which = Which::kAll;

  static constexpr auto kInfo = QueryInfo(Scope::kNamespace, AnsweredBy::kLeader, Audit::kNone);
};

// Lists the next files for the re-encryption of a zone, from its cursor on. Superuser only.
struct ListOldEdeks {
  InodeId zone = 0;
  uint32_t limit = 256;

  static constexpr auto kInfo = QueryInfo(Scope::kNamespace, AnsweredBy::kLeader, Audit::kNone);
};

// Describes the migration from HDFS, with a page of its backlog. Superuser only.
struct GetMigration {
  InodeId after = 0;   // MigrationPage::next of the page before
  uint32_t limit = 0;  // files and blocks to look at; a page never splits a file

  static constexpr auto kInfo = QueryInfo(Scope::kNamespace, AnsweredBy::kLeader, Audit::kNone);
};

// Lists the inodes that a migration has brought, by id. The answer is an InodePage. Superuser only.
struct ListMigrated {
  InodeId after = 0;  // InodePage::next of the page before

  static constexpr auto kInfo = QueryInfo(Scope::kNamespace, AnsweredBy::kLeader, Audit::kNone);
};

using QueryVariant =
    std::variant<GetFileInfo, GetListing, GetContentSummary, GetBlockLocations, GetLocatedFileInfo,
                 GetQuotaUsage, IsFileClosed, CheckAccess, GetAclStatus, GetXAttrs, ListXAttrs,
                 ListOpenFiles, GetSafeMode, ListDeadObjects, ListBlockRecoveries, ListUsedObjects,
                 FindToken, ListVolumes, FindBlock, ListBlockFaults, ListSnapshots, DiffSnapshots,
                 ListEvents, ListCaptures, FindCapture, FindExtent, GetZone, ListZones,
                 ListOldEdeks, GetMigration, ListNextFiles, ReadPendingObject, ListMigrated>;
using Query = LargeVariant<QueryVariant>;

const QueryInfo& InfoOf(const Query& query);

}  // namespace jfs::ns

#endif  // CORE_NS_API_QUERY_H_
