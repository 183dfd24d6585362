#ifndef CORE_NS_ROWS_SNAPSHOT_ROWS_H_
#define CORE_NS_ROWS_SNAPSHOT_ROWS_H_

#include <cstdint>
#include <string>
#include <string_view>

#include "core/ns/api/reply.h"
#include "core/ns/api/snapshot.h"
#include "core/ns/rows/keys.h"

namespace jfs::ns {

// The keys and values of the rows of snapshots (docs/internals/formats/state.md, "Snapshots").
// Decode and Parse return false for bytes that Encode does not make.

// At SnapshotKey(0, 0). It stays when the last snapshot has gone.
struct SnapshotHeader {
  SnapshotId next = 1;
  uint64_t index_rows = 0;
  uint64_t captures = 0, stored_captures = 0;  // rows of these two kinds
  uint64_t table_rows = 0;                     // the other rows with this prefix

  static void Fields(auto& a, auto& self) {
    a(self.next, self.index_rows, self.captures, self.stored_captures, self.table_rows);
  }
  friend bool operator==(const SnapshotHeader&, const SnapshotHeader&) = default;
};

// At SnapshotKey(root, 0): the directory is snapshottable.
struct SnapshotRootRecord {
  SnapshotSchedule schedule;
  WallMillis due = {};    // of the next scheduled snapshot
  WallMillis taken = {};  // of the last one, or when the schedule was set
  // About the size of the kept rows of its snapshots. Those from before kVersion050 do not count.
  uint64_t kept_row_bytes = 0;

  uint64_t interval_millis() const { return uint64_t{schedule.every_seconds} * 1000; }
  // A snapshot is also due if the clock has been set back by more than an interval.
  bool IsDue(WallMillis now) const {
    return interval_millis() != 0 && (now >= due || now + 2 * interval_millis() < due);
  }

  static void Fields(auto& a, auto& self) {
    a(self.schedule, self.due, self.taken);
    if (!a.Tail(self.kept_row_bytes != 0)) return;
    a(self.kept_row_bytes);
    a.Require(self.kept_row_bytes != 0);
  }
};

struct SnapshotRecord {
  FileStatus status;       // of its root, with the snapshot's name and only its own policy
  InodeId next_inode = 0;  // it contains only inodes with lower ids
  bool scheduled = false;
  uint64_t unstored = 0;  // captures that wait, and files that were beyond the limit on them
  uint64_t sequence = 0;  // of the last mutation that has added something to it
  // A deleted snapshot stays until its index rows are examined. `cursor` is the next one.
  bool deleted = false;
  std::string cursor = {};

  static void Fields(auto& a, auto& self) {
    a.Assign(self.status.type, FileType::kDirectory);
    FileStatus::AttributeFields(a, self.status);
    a.Choice(self.status.policy, StoragePolicy::kLast);
    a(self.next_inode, self.scheduled, self.unstored, self.sequence, self.deleted, self.cursor);
  }
};

// A row that exists as long as one of its snapshots does. Each range has an index row.
struct KeptRow {
  SnapshotSet snapshot_set;  // at most one range for each root; none: there is no row
  SnapshotUsage usage = {};  // counts towards each of these roots
  // For a saved row its earlier value, or empty if it did not exist. Otherwise an encoded Capture
  // or KeptExtent, or empty.
  std::string value = {};

  static void Fields(auto& a, auto& self) {
    a(self.snapshot_set, self.usage, self.value);
    a.Require(!self.snapshot_set.empty());
  }
};

struct KeptExtent {
  InodeId file_id = 0;
  Object object;  // without `base`

  static void Fields(auto& a, auto& self) { a(self.file_id, self.object); }
};

std::string SnapshotKey(InodeId root, SnapshotId id);
bool ParseSnapshotKey(std::string_view key, InodeId* root, SnapshotId* id);

// These sort like the original keys, and then by descending first snapshot.
std::string SavedRowKey(std::string_view original, SnapshotId first);
bool ParseSavedRowKey(std::string_view key, std::string* original, SnapshotId* first);
// Ids that bound the saved rows of one key from below and above.
inline constexpr SnapshotId kNewestSaved = UINT64_MAX, kAfterOldestSaved = 0;

std::string KeptExtentKey(BlockId block, uint64_t stamp);
// The captures of a block sort by descending snapshot.
std::string CaptureKey(bool stored, BlockId block, SnapshotId snapshot);
// Returns the block in a key of these two kinds.
BlockId BlockOfKeptKey(std::string_view key);
std::string KeptNamesKey(const SnapshotSet& snapshot_set);

// These sort by root, last snapshot, first snapshot. Their first kKeptIndexHeadBytes end with a
// hash of the kept key, so they can serve as a cursor that reveals no name.
inline constexpr size_t kKeptIndexHeadBytes = 43;
std::string KeptIndexKey(const SnapshotRange& range, std::string_view kept_key = {});
bool ParseKeptIndexKey(std::string_view key, SnapshotRange* range, std::string_view* kept_key);
// The value of each index row: a version byte.
inline constexpr std::string_view kKeptIndexValue = "\1";

std::string EncodeRecord(const SnapshotHeader& record);
std::string EncodeRecord(const SnapshotRootRecord& record);
std::string EncodeRecord(const SnapshotRecord& record);
std::string EncodeRecord(const KeptRow& record);
std::string EncodeRecord(const KeptExtent& record);
std::string EncodeRecord(const Capture& record);

bool DecodeRecord(std::string_view bytes, SnapshotHeader* record);
bool DecodeRecord(std::string_view bytes, SnapshotRootRecord* record);
bool DecodeRecord(std::string_view bytes, SnapshotRecord* record);
bool DecodeRecord(std::string_view bytes, KeptRow* record);
bool DecodeRecord(std::string_view bytes, KeptExtent* record);
bool DecodeRecord(std::string_view bytes, Capture* record);

// Decodes a kept row and the record in it.
template <typename Record>
bool DecodeKept(std::string_view bytes, KeptRow* row, Record* record) {
  return DecodeRecord(bytes, row) && DecodeRecord(row->value, record);
}

}  // namespace jfs::ns

#endif  // CORE_NS_ROWS_SNAPSHOT_ROWS_H_
