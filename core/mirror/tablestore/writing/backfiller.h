#ifndef CORE_MIRROR_TABLESTORE_WRITING_BACKFILLER_H_
#define CORE_MIRROR_TABLESTORE_WRITING_BACKFILLER_H_

#include <cstdint>
#include <optional>

#include "core/mirror/backoff.h"
#include "core/mirror/tablestore/rows/backfill.h"
#include "core/mirror/upload_io.h"

namespace jfs::mirror {

// Copies the state of a running cluster into the data table, at a limited rate. It is idle unless
// the fence has a backfill in progress. `fence` is always the one that this writer last wrote.
class Backfiller {
 public:
  Backfiller(const UploadLimits& limits, uint64_t lineage, UploadIo* io);

  // Resumes where a fence that was just acquired says. Calls from before must have been abandoned.
  void Start(const Fence& fence);
  // REQUIRES: JournalWriter::Confirmed.
  void Advance(const Fence& fence);
  void OnWritten(const PendingCall& call, const ots::Outcome& outcome);
  // Returns Fence::filling for the next change of the fence: nothing once the copy is complete.
  std::optional<Filling> NextFilling(const Fence& fence) const;
  // If this change of the fence has completed the backfill, returns the sequence at its last read.
  std::optional<uint64_t> OnFenceChanged(const Fence& fence);

 private:
  void ReadState();

  const UploadLimits limits_;
  const uint64_t lineage_;
  UploadIo* const io_;

  std::optional<Backfill> backfill_;  // while it is not complete
  Micros next_read_;
  uint64_t read_at_ = 0;  // the sequence at the last read
  Backoff backoff_;
};

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_TABLESTORE_WRITING_BACKFILLER_H_
