#ifndef CORE_NS_RECOVERY_RECOUNT_H_
#define CORE_NS_RECOVERY_RECOUNT_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"

#include "core/kv/view.h"
#include "core/ns/api/request.h"
#include "core/ns/recovery/snapshot_audit.h"
#include "core/ns/rows/keys.h"
#include "core/ns/rows/records.h"
#include "core/ns/rows/recovery_record.h"

namespace jfs::ns {

// Counts a tree again from its rows alone, and compares the result with the counts in the rows of
// the directories. Works in slices, so that the caller can do other things in between. Keeps
// nothing of a file, and about a hundred bytes of a directory. fsck checks more, and needs more
// memory.
class Recount {
 public:
  // Reads about `max_rows` rows at most. Returns true when all is done. A status is a read error,
  // or DataLoss for a row that cannot be decoded. REQUIRES: it is not done yet, and `view` shows
  // the same tree every time.
  absl::StatusOr<bool> Step(const kv::View& view, uint64_t max_rows);

  // After the end: a sentence about the first difference that was found, or nothing if the tree is
  // sound.
  const std::string& problem() const { return problem_; }
  // After the end, if there is no problem: the totals of all namespaces together.
  const TreeTotals& totals() const { return totals_; }
  uint64_t rows() const { return rows_; }  // how many were read so far

 private:
  enum class Stage : uint8_t {
    kNamespaces,
    kPendingDeletes,
    kDirectories,
    kReachability,
    kEntries,
    kPlaces,
    kBlocks,
    kOpenFiles,
    kXAttrs,
    kSnapshots,
    kDone,
  };
  enum class Reached : uint8_t {
    kUnknown,
    kOnTheWay,  // while a chain of parents is being followed
    kFromRoot,
    kFromUnlinked,
  };
  struct Directory {
    InodeId id = 0;
    InodeId parent = 0;
    uint64_t name_hash = 0;
    DirectCounts counts;  // as its row says
    Reached reached = Reached::kUnknown;
    bool has_entry = false;
  };

  // Reads rows of one kind, from where the last slice ended.
  absl::Status Scan(const kv::View& view, Prefix prefix, Stage next, uint64_t* left);
  absl::Status Row(std::string_view key, std::string_view value);
  absl::Status OnNamespace(std::string_view key, std::string_view value);
  absl::Status OnPendingDelete(std::string_view key, std::string_view value);
  absl::Status OnDirectory(std::string_view key, std::string_view value);
  absl::Status OnEntry(std::string_view key, std::string_view value);
  void OnSubdirectory(InodeId id, InodeId parent, std::string_view name);
  void Follow(uint64_t* left);
  void FollowFrom(size_t directory);
  // Compares the counts of all directories before this one. Their entries have all been read.
  void CloseDirectoriesBefore(size_t directory);
  void CheckDirectory(const Directory& directory, const DirectCounts& counted);
  void CheckPlaces();
  absl::Status AuditSnapshots(const kv::View& view, uint64_t* left);
  // Counts the rows of one kind that belong to inodes, and compares them with `due` at the end.
  absl::Status CountParts(const kv::View& view, Prefix prefix, Stage next, uint64_t due,
                          const char* what, uint64_t* left);
  size_t IndexOf(InodeId id) const;  // directories_.size() if there is none
  void Problem(std::string problem);

  Stage stage_ = Stage::kNamespaces;
  std::string resume_;  // the next key to look at in this stage; empty: from its beginning
  uint64_t rows_ = 0;
  std::set<InodeId> roots_;
  std::vector<InodeId> unlinked_;       // in order
  std::vector<Directory> directories_;  // by id
  size_t next_ = 0;                     // the next one to follow; kEntries: the one being counted
  DirectCounts counted_;                // of the entries of directories_[next_] so far
  uint64_t files_anywhere_ = 0;         // in deleted directories too
  uint64_t places_ = 0;
  // Rows that the reachable inodes say they have, and those counted in this stage.
  uint64_t blocks_due_ = 0, open_files_due_ = 0, xattrs_due_ = 0, parts_ = 0;
  SnapshotAudit snapshots_;
  std::string_view snapshot_prefixes_ = SnapshotAudit::kPrefixes;  // that are left
  TreeTotals totals_;
  std::string problem_;
};

}  // namespace jfs::ns

#endif  // CORE_NS_RECOVERY_RECOUNT_H_
