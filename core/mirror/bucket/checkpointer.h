#ifndef CORE_MIRROR_BUCKET_CHECKPOINTER_H_
#define CORE_MIRROR_BUCKET_CHECKPOINTER_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string_view>

#include "core/base/time.h"
#include "core/mirror/backoff.h"
#include "core/mirror/bucket/checkpoint.h"
#include "core/mirror/bucket/dirty_tables.h"
#include "core/mirror/bucket/slot_reader.h"
#include "core/mirror/journal.h"
#include "core/mirror/upload_io.h"

namespace jfs::mirror {

// Decides when a checkpoint begins, paces it, and stores its objects. A backfill is a checkpoint in
// which everything is dirty. A checkpoint of an earlier leader is never resumed.
//
// It is for one acquisition of the fence. `fence` is always the one that this writer last wrote.
class Checkpointer {
 public:
  Checkpointer(const UploadLimits& limits, UploadIo* io);

  void Advance(const Fence& fence);
  void OnResponse(const Fence& fence, const PendingCall& call, const ObjectOutcome& outcome);
  void OnCommitted(const Fence& fence, const std::optional<JournalRun>& run);
  // These two are as in Keeper.
  bool HasNews(const Fence& fence) const;
  void Record(const Fence& fence, Fence* next) const;

  // Returns the manifest that the fence names, or null if that is not known or not sound.
  const Manifest* manifest() const {
    return dirty_.has_value() && !rebuilds_ ? &dirty_->manifest() : nullptr;
  }
  // An object that the fence needs is lost. So the next checkpoint begins at once, and has all
  // rows.
  void Rebuild(std::string_view why);

 private:
  // A new leader learns from the manifest and the journal which tables are dirty.
  void CatchUp(const Fence& fence);
  bool IsDue(const Fence& fence);
  void ReadState();
  void Store();
  bool IsUsable(const Fence& fence) const;

  const UploadLimits limits_;
  UploadIo* const io_;
  Backoff backoff_;

  std::optional<DirtyTables> dirty_;
  std::optional<SlotReader> unmarked_;  // the journal of earlier leaders
  bool rebuilds_ = false;               // the next checkpoint has all rows
  bool repairs_ = false;                // so has the current one
  Micros next_checkpoint_;

  std::optional<Checkpoint> checkpoint_;
  uint64_t numbers_ = 0;
  struct Unstored {
    ObjectRequest request;
    bool sent = false;
  };
  std::map<uint64_t, Unstored> unstored_;
  uint64_t last_object_ = 0;
  Micros next_read_, appended_at_;
  // Rows that may be read without a pause, so that a checkpoint outruns any load.
  uint64_t credit_ = 0;
};

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_BUCKET_CHECKPOINTER_H_
