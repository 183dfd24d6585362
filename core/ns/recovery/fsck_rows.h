#ifndef CORE_NS_RECOVERY_FSCK_ROWS_H_
#define CORE_NS_RECOVERY_FSCK_ROWS_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"

#include "core/kv/view.h"
#include "core/ns/api/migration.h"
#include "core/ns/api/reply.h"
#include "core/ns/api/request.h"
#include "core/ns/recovery/snapshot_audit.h"
#include "core/ns/rows/index_rows.h"
#include "core/ns/rows/mirror_record.h"
#include "core/ns/rows/records.h"
#include "core/ns/rows/recovery_record.h"

// The first half of fsck: reads every row once, checks it, and keeps what the second half (fsck.cc)
// compares.
namespace jfs::ns::fsck {

// Collects findings, one line each. Ignores all after the first 1000.
class Findings {
 public:
  // Ignores contradictions between rows from here on. An incomplete tree may have them.
  void AllowContradictions() { contradictions_allowed_ = true; }

  // Adds a contradiction between rows. The parts are texts and numbers.
  template <typename... Parts>
  void Add(const Parts&... parts) {
    if (!contradictions_allowed_) AddAnyway(parts...);
  }
  // Adds what is wrong in an incomplete tree as well.
  template <typename... Parts>
  void AddAnyway(const Parts&... parts) {
    if (lines_.size() < kMaxFindings) lines_.push_back(absl::StrCat(parts...));
  }

  bool empty() const { return lines_.empty(); }
  std::vector<std::string> Take() { return std::move(lines_); }

 private:
  static constexpr size_t kMaxFindings = 1000;

  std::vector<std::string> lines_;
  bool contradictions_allowed_ = false;
};

// What the row of a directory says, and what the rows of entries say about it.
struct DirectoryFacts {
  DirectoryRecord record;
  DirectCounts counted;
  uint64_t referrers = 0;          // how many entries lead to it
  InodeId referrer_directory = 0;  // where the last of them is
  std::string referrer_name;
  bool live = false;  // a root leads to it; set by the second half
};

// What is kept of a file's entry, and of its blocks. `due`: as many as the entry says.
struct FileFacts {
  InodeId directory = 0;
  std::string name;
  bool open = false;
  std::string holder;
  uint64_t block_rows_due = 0, block_rows = 0;
  uint64_t length = 0, bytes_in_blocks = 0;
  uint64_t xattrs_due = 0;
};

// The rows of one file's blocks.
struct BlockRows {
  uint64_t count = 0, bytes = 0;
  bool referred = false;        // the file has an entry
  std::optional<uint32_t> gap;  // the first index that does not follow the one before
};

// What is kept of all rows.
struct Rows {
  std::map<InodeId, BlockRows> block_rows;
  std::map<BlockId, InodeId> block_owners;
  std::set<uint64_t> object_stamps;   // of objects that blocks need
  std::set<uint32_t> object_volumes;  // of these, and of dead objects
  std::map<uint32_t, VolumeRecord> volumes;
  uint64_t holds = 0;
  SnapshotAudit snapshots;
  std::set<uint64_t> kept_stamps;               // of objects that only snapshots need
  std::map<InodeId, SnapshotUsage> kept_usage;  // by root
  std::map<InodeId, uint64_t> xattr_rows;
  std::map<InodeId, DirectoryFacts> directories;
  std::map<InodeId, FileFacts> files;
  std::map<InodeId, PendingDeleteRecord> pending;
  std::map<InodeId, FilePlaceRecord> places;
  std::map<InodeId, OpenFileRecord> open_files;
  std::map<NamespaceId, NamespaceRecord> namespaces;
  std::set<CallId> remembered;
  std::optional<IndexSummary> summary;
  // The index rows without the summary, and those that the retry cache should have.
  std::map<std::string, std::string> index_rows, call_rows_due;
  uint64_t first_retry_index = UINT64_MAX;
  std::optional<SchemaRecord> schema;
  std::optional<CountersRecord> counters;
  SetLimits limits;
  MirrorRecord mirror;
  Migration migration;
  Backlog backlog;  // of the rows
  RecoveryRecord recovery;
  bool incomplete = false;  // rows of the tree are still being loaded
  std::optional<uint64_t> outbox_begin, outbox_end;
  uint64_t outbox_chain = 0;
  uint64_t hash = 0, stored_hash = 0;
  uint64_t highest_block = 0, highest_stamp = 0;
  uint64_t retry_bytes = 0, last_retry_time = 0;
  Position newest_remembered;
};

// Reads all rows of `view`, and adds what is wrong with single rows. A status is a read error.
absl::StatusOr<Rows> ReadRows(const kv::View& view, Findings* findings);

// Checks the access control list that an inode keeps (docs/internals/formats/state.md). `what` is
// "file" or "directory".
void CheckAcl(const std::string& what, InodeId id, const std::vector<AclEntry>& acl,
              Findings* findings);

}  // namespace jfs::ns::fsck

#endif  // CORE_NS_RECOVERY_FSCK_ROWS_H_
