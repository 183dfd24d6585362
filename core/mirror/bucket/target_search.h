#ifndef CORE_MIRROR_BUCKET_TARGET_SEARCH_H_
#define CORE_MIRROR_BUCKET_TARGET_SEARCH_H_

#include <cstdint>
#include <optional>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/base/time.h"
#include "core/mirror/fence.h"
#include "core/mirror/object_io.h"

namespace jfs::mirror {

// Finds the state that a mirror had at a time or a position, by a binary search over the headers of
// the retained slots. Both grow with the revision, also where a cluster has gone back. One read at
// a time.
class TargetSearch {
 public:
  // REQUIRES: `target` is set, and `newest` has a floor.
  TargetSearch(const Fence& newest, const RecoveryTarget& target);

  ObjectRequest Next() const;
  // Returns the state once it is found, rounded down to the end of an outbox row. Unavailable: the
  // read has failed. Other errors are final, and say what can be recovered.
  absl::StatusOr<std::optional<CopyEnd>> Take(const ObjectOutcome& outcome);

 private:
  bool IsAfterTarget(uint64_t position, WallMillis time) const;
  absl::Status Narrow(absl::StatusOr<Fence> slot, WallMillis stored);
  // Fails if a wrong clock may have led the search to `low_`. `next` is the slot after it.
  absl::Status CheckClocks(const Fence& next, WallMillis stored) const;
  absl::StatusOr<CopyEnd> CutNextRun(const ObjectOutcome& outcome) const;
  // Returns the state of `low_`, if it is that of the target.
  absl::StatusOr<CopyEnd> StateOfLow(bool next_is_later) const;

  const Fence newest_;
  const RecoveryTarget target_;

  std::optional<Fence> low_;  // not after the target
  WallMillis low_stored_;     // by the store's clock
  uint64_t high_;             // after it, or beyond the newest, or `broken_`
  absl::Status broken_;       // what is wrong with the slot `high_`
  uint64_t probe_;            // being read
  // The slots from here up to `probe_` cannot be read, for this reason.
  std::optional<std::pair<uint64_t, absl::Status>> skipped_;
  bool reads_run_ = false;  // of the slot `high_`
};

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_BUCKET_TARGET_SEARCH_H_
