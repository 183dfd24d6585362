#ifndef CORE_MIRROR_JOURNAL_WRITER_H_
#define CORE_MIRROR_JOURNAL_WRITER_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/mirror/backoff.h"
#include "core/mirror/fence_acquirer.h"
#include "core/mirror/keeper.h"
#include "core/mirror/upload_io.h"

namespace jfs::mirror {

// Makes all changes of a fence that the writer holds: appends the outbox to the journal, moves the
// checkpoint, and sends heartbeats (Fence::touches).
//
// An attempt that arrives late or twice does nothing (FenceChange). A lost attempt does no harm,
// because nothing depends on it yet.
class JournalWriter {
 public:
  // `backoff`: see FenceAcquirer.
  JournalWriter(const UploadLimits& limits, const Writer& writer, PlantedBugs bugs, Keeper* keeper,
                Backoff* backoff, UploadIo* io);

  // Begins, or begins again after the fence was lost. REQUIRES: no call about it is in flight.
  void Start(AcquiredFence acquired);
  // Begins or retries a change if one is due. This and the next three REQUIRE holds_fence().
  void Advance();
  // Reports the end of the journal (UploadOutput::progress), at a limited rate.
  void ReportProgress();
  std::optional<Commit> OnWritten(const Ledger::Result& result, Micros sent_at);
  // Takes the fence as it was read after a write with an uncertain outcome. If another writer has
  // changed it, holds_fence() becomes false.
  std::optional<Commit> OnRead(const std::optional<Fence>& fence, Micros sent_at);
  // See Uploader::GiveUp.
  void GiveUp() { gives_up_ = true; }

  bool holds_fence() const { return holds_fence_; }
  // Returns the fence as this writer last wrote it.
  const Fence& fence() const { return fence_; }
  // Returns whether the writer held the fence recently enough to write to the data table.
  bool Confirmed() const;
  // See UploadStatus::renewed_at.
  Micros renewed_at() const;

 private:
  // The next change of the fence. It is retried unmodified until it has taken effect or another
  // writer has the fence. A fence with the next revision is therefore either exactly this one or
  // another writer's, whichever attempt has arrived.
  struct Change : FenceChange {
    Micros begun;             // no attempt is older
    bool read_first = false;  // the outcome of the last attempt is unknown
  };
  // The run that is being appended.
  struct PackedRun {
    JournalRun run;
    std::string packed;
    std::vector<std::string_view> parts;  // of `packed`
  };

  std::optional<Change> NextChange(const Keeper::Wishes& wishes);
  Change Checkpoint() const;
  Change Heartbeat() const;
  bool LoadRun();
  Change NextPart() const;
  std::optional<Commit> Committed(Micros sent_at);

  const UploadLimits limits_;
  const uint64_t lineage_;
  const PlantedBugs bugs_;
  Keeper* const keeper_;
  Backoff* const backoff_;
  UploadIo* const io_;

  bool holds_fence_ = false;
  bool gives_up_ = false;
  Fence fence_;
  Micros changed_at_;
  Micros confirmed_at_;
  Micros renewed_at_;
  std::optional<Change> change_;
  std::optional<PackedRun> appending_;
  Micros next_run_at_;     // see UploadLimits::append_interval
  uint64_t reported_ = 0;  // the last progress
  Micros reported_at_;
};

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_JOURNAL_WRITER_H_
