#ifndef CORE_MIRROR_TABLESTORE_WRITING_TOMBSTONES_H_
#define CORE_MIRROR_TABLESTORE_WRITING_TOMBSTONES_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/mirror/backoff.h"
#include "core/mirror/upload_io.h"

namespace jfs::mirror {

// Removes tombstones that are no longer needed. It works in rounds over the data table, one page at
// a time and one call at a time.
//
// A request to put a row may arrive after the row was deleted. The tombstone prevents it from
// bringing the row back. Only a writer that has the fence, or had it a moment ago, sends such
// requests. A later leader may apply the same changes again. But then it also puts the tombstone
// again, which makes it new. So once a tombstone is older than the longest time that a request can
// be on its way, no such request is left.
//
// The age is measured by the service's own clock. It is the difference between the times of the
// tombstone and of the fence, which changes every few seconds. A removal that arrives late removes
// the row only if it still is the same tombstone with the same position.
class TombstoneSweep {
 public:
  TombstoneSweep(const UploadLimits& limits, PlantedBugs bugs, UploadIo* io);

  // Schedules the first page after the fence was acquired.
  void Start() { backoff_.Rest(io_->now(), interval_); }
  // Begins a page if one is due. `fence` is the one that this writer last wrote. REQUIRES:
  // JournalWriter::Confirmed.
  void Advance(const Fence& fence);
  void OnResponse(const ots::Outcome& outcome);

 private:
  enum class Stage : uint8_t { kReadFence, kScan, kRemove };

  // These return the next call, or nothing if the page is done.
  std::optional<ots::Request> Continue(const ots::Outcome& outcome);
  std::optional<ots::Request> Scan(const std::string& body);
  std::optional<ots::Request> Scanned(const std::string& body);
  std::optional<ots::Request> RemoveNext();
  std::optional<ots::Request> Fail(std::string problem);

  const int64_t bound_millis_;
  const Duration interval_;
  const PlantedBugs bugs_;
  UploadIo* const io_;
  Backoff backoff_;
  Stage stage_ = Stage::kReadFence;
  std::string table_;
  // Later tombstones stay, because a new leader may apply the journal again from here.
  uint64_t checkpoint_ = 0;
  int64_t fence_millis_ = 0;
  std::optional<ots::PrimaryKey> cursor_;  // unset between rounds
  std::vector<ots::RowChange> removals_;
  uint64_t removed_ = 0;
  std::string problem_;  // why a call of this page failed
};

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_TABLESTORE_WRITING_TOMBSTONES_H_
