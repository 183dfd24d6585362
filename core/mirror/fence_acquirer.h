#ifndef CORE_MIRROR_FENCE_ACQUIRER_H_
#define CORE_MIRROR_FENCE_ACQUIRER_H_

#include <cstdint>
#include <optional>
#include <string>

#include "core/mirror/backoff.h"
#include "core/mirror/keeper.h"
#include "core/mirror/take_over.h"
#include "core/mirror/upload_io.h"

namespace jfs::mirror {

struct AcquiredFence {
  Fence fence;
  Micros confirmed_at;  // when the call was sent that showed the fence to be this writer's
  Micros renewed_at;    // no attempt to write it is older
};

// Acquires the fence for a writer: reads it, decides whether the writer may have it, prepares the
// store, and replaces the fence by compare-and-set. Stops the uploader if the writer is refused,
// or only had to look at the mirror or claim it.
class FenceAcquirer {
 public:
  // `backoff` paces all calls about the fence, also those of the JournalWriter.
  FenceAcquirer(const Terms& terms, Writer writer, PlantedBugs bugs, Keeper* keeper,
                Backoff* backoff, UploadIo* io);

  // Reads the fence unless a call is in flight. REQUIRES: the writer does not hold the fence.
  void Advance();
  // These take responses, and return the fence once the writer holds it and may append. `fence` is
  // unset if there is no such row.
  std::optional<AcquiredFence> OnRead(const std::optional<Fence>& fence, Micros sent_at);
  std::optional<AcquiredFence> OnWritten(const Ledger::Result& result, Micros sent_at);

  // Returns kPreparing or kTakingOver.
  UploadPhase phase() const { return phase_; }
  // Returns whether the store must still claim the mirror that it was recovered from.
  bool StillClaims() const { return writer_.claim.has_value() && !admitted_; }

 private:
  // Returns the fence to write now, or nothing if the uploader has stopped or prepares first.
  std::optional<TakeOver> Decide(const std::optional<Fence>& fence);
  // Sets `rival_lineage` and `found_ahead` of the status after a refusal.
  void NoteRival(const Fence& fence, bool diverged);
  // Returns whether another master may have a lease on this fence.
  bool IsLeased(const std::optional<Fence>& fence) const;
  OwnHistory ReadOwnHistory(uint64_t sequence);
  // Returns whether the backfill would replace changes that this cluster has lost.
  bool WouldReplaceLostChanges(const Fence& fence, const OwnHistory& own) const;
  void OnPrepared(const Keeper::Prepared& prepared);
  std::optional<AcquiredFence> Acquired(Micros confirmed_at);

  const Terms& terms_;
  const Writer writer_;
  const PlantedBugs bugs_;
  Keeper* const keeper_;
  Backoff* const backoff_;
  UploadIo* const io_;

  UploadPhase phase_ = UploadPhase::kPreparing;
  bool admitted_ = false;              // the writer has held the fence
  Fence decided_;                      // the last result of Decide, which is not stamped
  std::optional<FenceChange> taking_;  // as it was sent
  Micros taking_since_;                // no attempt with it is older

  bool preparing_ = false;
  uint64_t prepared_copy_ = 0;  // the store is fit for it. 0: none
  // Why that copy cannot be written. It counts only if the fence still says the same.
  std::optional<std::string> unfit_;
};

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_FENCE_ACQUIRER_H_
