#ifndef CORE_MIRROR_UPLOADER_IMPL_H_
#define CORE_MIRROR_UPLOADER_IMPL_H_

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/mirror/apply_buffer.h"
#include "core/mirror/backfill.h"
#include "core/mirror/backoff.h"
#include "core/mirror/guarded_write.h"
#include "core/mirror/journal_trim.h"
#include "core/mirror/old_copies.h"
#include "core/mirror/preparation.h"
#include "core/mirror/run_reader.h"
#include "core/mirror/take_over.h"
#include "core/mirror/tombstones.h"
#include "core/mirror/uploader.h"

// The implementation of the uploader. Only its own sources include this file.
namespace jfs::mirror {

class Uploader::Impl {
 public:
  Impl(const UploadLimits& limits, Writer writer, PlantedBugs bugs);
  UploadOutput Step(Micros now, OutboxEnd end, StateReader* state,
                    std::span<const CallEnded> ended);
  UploadStatus status() const;
  void GiveUp() { gives_up_ = true; }

 private:
  enum class Purpose : uint8_t {
    kPrepare,
    kReadFence,
    kTakeFence,
    kWriteFence,
    kFold,
    kReadJournal,
    kTrim,
    kTombstones,
    kBackfill,
    kOldCopies,
  };
  struct UnderWay {
    Purpose purpose = Purpose::kPrepare;
    Micros since;
    uint64_t batch = 0;  // kFold, kBackfill
    size_t rows = 0;     // likewise
  };

  // The next change of the fence. It is tried without modification until it has happened, or
  // another writer has the fence. So a fence with the next revision is either exactly this one, or
  // another writer's. It does not matter which attempt has arrived.
  struct Change {
    Fence after;
    Micros begun;                           // no attempt is older
    std::optional<ots::RowChange> journal;  // written together with the fence
    // The outcome of the last attempt is not known: read the fence first.
    bool look_first = false;
  };
  // The outbox rows that are being appended.
  struct Run {
    uint64_t first = 0;
    RunEnd end;
    std::vector<outbox::OutboxRow> rows;
    uint64_t bytes = 0;  // of the rows, encoded
    std::string packed;
    std::vector<std::string_view> parts;  // of `packed`
  };

  // uploader.cc
  void Ended(const CallEnded& ended);
  void Advance();
  void ReportProgress();
  void Prepare(uint64_t copy, bool may_create);
  void PreparationEnded(const ots::Outcome& outcome);
  void Send(Purpose purpose, ots::Request request, bool repeatable);
  UnderWay& Send(Purpose purpose, ots::Request request, const ots::CallOptions& options);
  void WakeAt(Micros at);
  void Succeeded();
  void Failed(std::string_view doing, std::string_view problem);
  void Refuse(const std::string& problem, Event::Severity severity);
  void AddNote(Event::Severity severity, std::string text);
  bool stopped() const { return phase_ == UploadPhase::kRefused || phase_ == UploadPhase::kDone; }

  // Returns whether the store must still claim the mirror that it was recovered from. For messages.
  bool StillClaims() const { return writer_.claim.has_value() && !admitted_; }

  // uploader_fence.cc: taking the fence, and all changes of it.
  void TakeOverFence();
  void ReadFence();
  void FenceRead(const ots::Outcome& outcome, Micros since);
  void Decide(const std::optional<Fence>& fence);
  // Returns whether another master may have a lease on this fence.
  bool IsLeased(const std::optional<Fence>& fence) const;
  void FenceTaken(Micros since);
  void TakeFenceEnded(const ots::Outcome& outcome, Micros since);
  // Returns the chain of the own outbox at `sequence`, if it is known.
  std::optional<uint64_t> OwnChain(uint64_t sequence);
  void AdvanceFence();
  std::optional<Change> NextChange();
  Change BeginChange() const;
  Change Touch() const;
  bool LoadRun();
  Change NextPart();
  void WriteChange();
  void WriteEnded(const ots::Outcome& outcome, Micros since);
  void ChangeHappened(Micros since);
  void RunAppended();
  // Returns whether this writer had the fence a short time ago.
  bool Confirmed() const;

  // uploader_fold.cc: writing the data table, and deleting what is no longer needed.
  void AdvanceFold();
  void FoldEnded(const UnderWay& call, const ots::Outcome& outcome);
  void AdvanceReading();
  void JournalRead(const ots::Outcome& outcome);
  void Damaged(std::string_view problem);
  // Returns up to which sequence runs may be deleted.
  uint64_t TrimLimit();
  void AdvanceTrim();
  void TrimEnded(const ots::Outcome& outcome);
  void AdvanceTombstones();
  void TombstonesEnded(const ots::Outcome& outcome);

  // uploader_backfill.cc: copying the state, and deleting what the copy replaces.
  void AdvanceBackfill();
  void ReadState();
  void BackfillEnded(const UnderWay& call, const ots::Outcome& outcome);
  // Returns whether the fence must say more about the back-fill than it does.
  bool BackfillHasNews() const;
  void DescribeBackfill(Fence* after) const;
  // The fence says that the copy is complete.
  void BackfillCompleted();
  void AdvanceOldCopies();
  void OldCopiesEnded(const ots::Outcome& outcome);

  // Writes a batch of rows to the data table.
  void SendRows(Purpose purpose, uint64_t batch, std::vector<ots::RowChange> rows);
  // Returns which rows of a batch are in the data table: written now, or replaced by newer ones
  // before. `*problem` says why the others are not.
  std::vector<bool> RowsDone(const ots::Outcome& outcome, size_t rows, std::string* problem) const;

  const UploadLimits limits_;
  const Writer writer_;
  const PlantedBugs bugs_;

  // Valid during a step.
  Micros now_;
  OutboxEnd end_;
  StateReader* state_ = nullptr;
  UploadOutput out_;

  UploadPhase phase_ = UploadPhase::kPreparing;
  UploadStatus status_;
  uint64_t next_token_ = 1;
  std::map<uint64_t, UnderWay> under_way_;
  std::optional<Micros> last_warning_;
  bool admitted_ = false;
  bool gives_up_ = false;
  uint64_t progress_ = 0;  // reported last
  Micros progress_at_;

  std::optional<Preparation> preparation_;
  uint64_t preparations_ = 0;
  AtomicWrites how_ = AtomicWrites::kBatch;
  uint64_t prepared_copy_ = 0;  // its tables are there. 0: none
  // Why that copy cannot be written. It counts only if the fence still says the same.
  std::optional<std::string> unfit_;

  // While taking the fence: the last fence that was sent.
  std::optional<Fence> taking_;
  Micros taking_since_;  // no attempt with it is older
  Backoff fence_backoff_;
  bool fence_busy_ = false;  // a call about the fence is under way: one at a time

  // ---- While running ----
  Fence fence_;  // as it was known last
  Micros changed_at_;
  Micros confirmed_at_;
  Micros renewed_at_;  // see UploadStatus
  std::optional<Change> change_;
  std::optional<GuardedWrite> guarded_;
  std::optional<Run> run_;
  Micros run_begun_;        // the latest one
  bool more_waits_ = true;  // the latest run was at least half full, or there was none

  std::optional<ApplyBuffer> fold_;
  uint32_t fold_calls_ = 0;
  uint32_t fold_window_;
  Backoff fold_backoff_;
  std::optional<RunReader> reader_;
  bool reading_ = false;
  // What is wrong with the journal. It counts only if no other writer has the fence.
  std::optional<std::string> damage_;
  Micros damaged_at_;
  Backoff read_backoff_;

  JournalTrim trim_;
  bool trimming_ = false;
  // With transactions, a deletion waits here for the partition, and then is `deleting_`.
  std::optional<ots::Request> deletion_;
  bool deleting_ = false;
  uint64_t trimming_to_ = 0, trimmed_to_ = 0;
  // With keep_runs: at these times, the journal had a newer run than those up to the sequence.
  std::deque<std::pair<Micros, uint64_t>> kept_;
  uint64_t expired_ = 0;  // runs up to this sequence are old enough
  Backoff trim_backoff_;
  TombstoneSweep tombstones_;
  bool sweeping_ = false;
  Backoff sweep_backoff_;

  std::optional<Backfill> backfill_;  // while it is not complete
  Micros next_read_;                  // of the state
  uint64_t read_at_ = 0;              // the sequence at the last read
  Backoff backfill_backoff_;
  OldCopies old_copies_;
  bool checking_old_copies_ = false;
  bool check_again_ = false;  // a back-fill was completed during the check
  Backoff old_copies_backoff_;
};

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_UPLOADER_IMPL_H_
