#ifndef CORE_MIRROR_BUCKET_RETENTION_H_
#define CORE_MIRROR_BUCKET_RETENTION_H_

#include <algorithm>
#include <cstdint>
#include <optional>

#include "core/base/planted_bug.h"
#include "core/base/time.h"
#include "core/mirror/backoff.h"
#include "core/mirror/upload_io.h"

namespace jfs::mirror {

// Raises the floor to the newest slot that is older than the retention, by a binary search over the
// headers. A slot must be that old by the leader's clock and by the store's, so one wrong clock
// deletes nothing. The ages are in the slots, so a change of the leader does not reset them.
//
// A pause of the expiry is followed by a grace period of the same length, up to the retention. So
// what safe mode has kept can still be undeleted or recovered after it.
//
// It is for one acquisition of the fence. `fence` is always the one that this writer last wrote.
class Retention {
 public:
  Retention(const UploadLimits& limits, PlantedBugs bugs, UploadIo* io);

  void Advance(const Fence& fence);
  void OnResponse(const Fence& fence, const ObjectOutcome& outcome);
  // Puts the floor that was found, the retention and the grace period into the next slot.
  void Record(Fence* next) const;

 private:
  Duration retention() const { return std::max(limits_.retention, io_->least_retention()); }
  void WatchClock();
  void CountGrace(const SlotInfo& slot);
  bool FollowsGap(const Fence& slot, WallMillis modified) const;
  bool IsExpired(const Fence& slot, WallMillis modified) const;
  void Read(uint64_t revision);

  const BucketLimits limits_;
  const PlantedBugs bugs_;
  UploadIo* const io_;
  std::optional<Micros> searched_at_;
  std::optional<Micros> counted_at_;  // `grace_` is as of then
  Duration grace_ = 0;
  std::optional<int64_t> clock_offset_;  // wall clock less monotonic clock, in milliseconds
  Micros stepped_at_, distrusted_until_;

  uint64_t probe_ = 0;                   // the revision being read
  std::optional<WallMillis> store_now_;  // when the newest slot was stored
  uint64_t low_ = 0, high_ = 0;          // expired, and not expired
  bool gap_ = false;                     // before `high_`
  Floor candidate_, found_;
};

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_BUCKET_RETENTION_H_
