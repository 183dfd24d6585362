#ifndef CORE_MIRROR_TOMBSTONES_H_
#define CORE_MIRROR_TOMBSTONES_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/base/time.h"
#include "core/ots/requests.h"
#include "core/ots/retrying_call.h"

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
  explicit TombstoneSweep(Duration late_landing_bound);

  // Begins a page of a data table. REQUIRES: `checkpoint` is the fence's. Later tombstones stay,
  // because a new leader may apply the journal after the checkpoint again, from its beginning.
  ots::Request Start(std::string table, uint64_t checkpoint);
  // Returns the next call, or nothing if the page is done.
  std::optional<ots::Request> Ended(const ots::Outcome& outcome);

  // These describe the last page: why a call failed, or an empty text; and how many tombstones were
  // removed.
  const std::string& problem() const { return problem_; }
  uint64_t removed() const { return removed_; }
  // Returns whether the last page has ended a round.
  bool round_done() const { return !cursor_.has_value(); }

 private:
  enum class Stage : uint8_t { kReadFence, kScan, kRemove };

  std::optional<ots::Request> Scan(const std::string& body);
  std::optional<ots::Request> Scanned(const std::string& body);
  std::optional<ots::Request> RemoveNext();
  std::optional<ots::Request> Fail(std::string problem);

  const int64_t bound_millis_;
  Stage stage_ = Stage::kReadFence;
  std::string table_;
  uint64_t checkpoint_ = 0;
  int64_t fence_millis_ = 0;
  std::optional<ots::PrimaryKey> cursor_;
  std::vector<ots::RowChange> removals_;
  uint64_t removed_ = 0;
  std::string problem_;
};

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_TOMBSTONES_H_
