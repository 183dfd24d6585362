// Takes the fence, and makes all changes of it: appending, moving the checkpoint, touching.
//
// Every change is a PutRow of the whole row that expects the previous revision. An attempt that
// arrives late, or a second time, finds another revision and does nothing. An attempt that is lost
// does no harm, because nothing depends on it yet. A journal row is written atomically with the
// fence.

#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/mirror/journal.h"
#include "core/mirror/uploader_impl.h"
#include "core/ots/error.h"

namespace jfs::mirror {
namespace {

using Kind = ots::Outcome::Kind;

// How long the checkpoint may be out of date while no append can carry it.
constexpr Duration kCheckpointPause = kSecond;
// A writer folds only for this many touch intervals after it last saw that it has the fence. If it
// was stopped for hours, it must read the fence first. The tombstones that would stop its old rows
// may be gone by then.
constexpr uint64_t kConfirmedIntervals = 6;

}  // namespace

// ---- Taking over ----

void Uploader::Impl::TakeOverFence() {
  if (fence_busy_) return;
  if (!fence_backoff_.Ready(now_)) return WakeAt(fence_backoff_.until());
  ReadFence();
}

void Uploader::Impl::ReadFence() {
  fence_busy_ = true;
  Send(Purpose::kReadFence, ots::GetRow(kJournalTable, FenceKey()), /*repeatable=*/true);
}

void Uploader::Impl::FenceRead(const ots::Outcome& outcome, Micros since) {
  fence_busy_ = false;
  std::optional<Fence> fence;
  const absl::StatusOr<std::optional<ots::Row>> row = FenceRowOf(outcome);
  if (!row.ok()) {
    fence_backoff_.Failed(now_);
    return Failed("cannot read the mirror's fence", ToStd(row.status().message()));
  }
  if (row->has_value()) {
    absl::StatusOr<Fence> decoded = DecodeFence(**row);
    if (!decoded.ok()) {
      return Refuse(Concat("It is not known which cluster has the mirror: ",
                           ToStd(decoded.status().message()), ". ", WaysOut(StillClaims())),
                    Event::Severity::kError);
    }
    fence = *std::move(decoded);
  }
  Succeeded();
  if (phase_ == UploadPhase::kRunning) {
    CHECK(change_.has_value());
    if (fence == change_->after) return ChangeHappened(since);
    if (bugs_.Has(PlantedBug::kJ16RivalFenceCountsAsOwn) && fence.has_value() &&
        fence->revision == change_->after.revision) {
      return ChangeHappened(since);
    }
    if (fence == fence_) {
      // The change has not happened yet, and perhaps never will. Another attempt does no harm: one
      // of the two will be refused.
      confirmed_at_ = since;
      change_->look_first = false;
      // The service answers, so the long pauses of an outage are not needed. And a recovery would
      // treat a writer that is silent for long as dead.
      fence_backoff_.Succeeded();
      return fence_backoff_.Failed(now_);
    }
    AddNote(Event::Severity::kWarning,
            Concat("another writer has changed the fence: ",
                   fence.has_value() ? FormatFence(*fence) : "it is gone"));
    phase_ = UploadPhase::kTakingOver;
    taking_.reset();
  } else if (taking_.has_value() && fence == *taking_) {
    return FenceTaken(since);
  }
  Decide(fence);
}

bool Uploader::Impl::IsLeased(const std::optional<Fence>& fence) const {
  if (!writer_.lease.has_value() || !fence.has_value()) return false;
  if (admitted_) return true;
  if (writer_.claim.has_value()) return fence->state == FenceState::kOpen;
  return fence->revision != writer_.lease->revision &&
         !bugs_.Has(PlantedBug::kJ05RenewedFenceTaken);
}

void Uploader::Impl::Decide(const std::optional<Fence>& fence) {
  if (IsLeased(fence)) {
    return Refuse(Concat("another master has the fence: ", FormatFence(*fence)),
                  Event::Severity::kInfo);
  }
  std::optional<uint64_t> own_chain;
  if (fence.has_value() && !writer_.claim_only) {
    // A recovery continues the copy from before a back-fill.
    const Fence read = StillClaims() ? ReadableCopy(*fence).value_or(*fence) : *fence;
    own_chain = OwnChain(read.last);
  }
  if (!out_.fatal.ok()) return;
  const TakeOver take = JudgeFence(writer_, fence, end_, own_chain, StillClaims());
  switch (take.kind) {
    case TakeOver::Kind::kRefused:
      return Refuse(take.problem, Event::Severity::kError);
    case TakeOver::Kind::kSuperseded:
      return Refuse(take.problem, Event::Severity::kInfo);
    case TakeOver::Kind::kClaimed:
      fence_ = *fence;
      phase_ = UploadPhase::kDone;
      out_.admitted = true;
      return;
    case TakeOver::Kind::kCreate:
    case TakeOver::Kind::kChange:
      break;
  }
  if (writer_.look_only) {
    phase_ = UploadPhase::kDone;
    out_.admitted = true;
    return;
  }
  if (writer_.backfill.has_value() && take.begins_copy) {
    const bool whole = OwnChain(writer_.backfill->begins - 1).has_value();
    if (!out_.fatal.ok()) return;
    if (!whole) {
      return Refuse(
          Concat("The back-fill that began at sequence ", writer_.backfill->begins,
                 " is gone from Tablestore, and cannot go on. Begin another one with 'jindo jfs "
                 "-metaBackfill'."),
          Event::Severity::kError);
    }
  }
  // Claiming a mirror changes only the fence, so the instance needs no preparation.
  if (!writer_.claim_only && prepared_copy_ != take.after.copy) {
    return Prepare(take.after.copy, take.begins_copy);
  }
  if (unfit_.has_value()) return Refuse(*unfit_, Event::Severity::kError);
  if (taking_ != take.after) taking_since_ = now_;
  taking_ = take.after;
  if (bugs_.Has(PlantedBug::kJ03FenceNotTaken) && fence.has_value() && IsLog(*fence)) {
    --taking_->revision;
    return FenceTaken(now_);
  }
  fence_busy_ = true;
  const ots::RowChange change =
      take.kind == TakeOver::Kind::kCreate ? CreateFence(take.after) : ChangeFence(take.after);
  Send(Purpose::kTakeFence, ots::WriteRow(kJournalTable, change), /*repeatable=*/true);
}

std::optional<uint64_t> Uploader::Impl::OwnChain(uint64_t sequence) {
  if (sequence > end_.last) return std::nullopt;
  if (sequence == end_.last) return end_.chain;
  std::vector<std::string> rows;
  out_.fatal = state_->ReadOutbox(sequence + 1, 1, &rows);
  outbox::OutboxRow row;
  if (!out_.fatal.ok() || rows.empty() || !outbox::DecodeOutboxRow(rows.front(), &row) ||
      row.first != sequence + 1) {
    return std::nullopt;
  }
  return row.previous_chain;
}

void Uploader::Impl::TakeFenceEnded(const ots::Outcome& outcome, Micros since) {
  fence_busy_ = false;
  if (outcome.kind == Kind::kDone) {
    Succeeded();
    return FenceTaken(since);
  }
  // The next read of the fence shows what has happened.
  if (ots::Is(outcome.error, ots::ErrorCode::kConditionCheckFail)) return;
  fence_backoff_.Failed(now_);
  Failed("cannot take the mirror's fence", outcome.problem);
}

void Uploader::Impl::FenceTaken(Micros since) {
  fence_ = *std::exchange(taking_, std::nullopt);
  fence_backoff_.Succeeded();
  out_.admitted = !admitted_;
  admitted_ = true;
  AddNote(Event::Severity::kInfo,
          Concat("this leader has taken the mirror: ", FormatFence(fence_)));
  if (writer_.claim_only) {
    phase_ = UploadPhase::kDone;
    return;
  }
  phase_ = UploadPhase::kRunning;
  changed_at_ = now_;
  confirmed_at_ = since;
  renewed_at_ = taking_since_;
  change_.reset();
  guarded_.reset();
  run_.reset();
  // Requests from an earlier time with the fence may still arrive. They do no harm: their changes
  // are in the journal, and the data table does not replace a row by an older one.
  under_way_.clear();
  // During a back-fill, any row may have been copied that the journal creates and deletes later.
  const bool filling =
      fence_.filling.has_value() && !bugs_.Has(PlantedBug::kA13NoTombstoneInBackfill);
  fold_.emplace(RunEnd{fence_.checkpoint, fence_.checkpoint_chain},
                filling ? UINT64_MAX : fence_.last, bugs_);
  if (filling && bugs_.Has(PlantedBug::kA23ResumeSkipsJournal)) {
    fold_.emplace(RunEnd{fence_.last, fence_.chain}, UINT64_MAX, bugs_);
  }
  fold_calls_ = 0;
  reader_.reset();
  damage_.reset();
  reading_ = trimming_ = deleting_ = sweeping_ = checking_old_copies_ = false;
  backfill_.reset();
  if (fence_.filling.has_value()) {
    backfill_.emplace(writer_.lineage, fence_.filling->through, fence_.filling->rows);
  }
  old_copies_backoff_.Succeeded();
  deletion_.reset();
  trimmed_to_ = 0;
  sweep_backoff_.Rest(now_, limits_.tombstone_interval);
}

bool Uploader::Impl::Confirmed() const {
  return now_ < confirmed_at_ + kConfirmedIntervals * limits_.touch_interval;
}

// ---- Changing it ----

void Uploader::Impl::AdvanceFence() {
  if (fence_busy_ || deletion_.has_value() || deleting_) return;
  if (!change_.has_value()) change_ = NextChange();
  if (!change_.has_value()) return;
  if (!fence_backoff_.Ready(now_)) return WakeAt(fence_backoff_.until());
  if (change_->look_first) {
    ReadFence();
  } else {
    WriteChange();
  }
}

// Returns a change that only moves the checkpoint. The caller may add more to it.
Uploader::Impl::Change Uploader::Impl::BeginChange() const {
  Change change;
  change.after = fence_;
  ++change.after.revision;
  const RunEnd folded = fold_->applied();
  CHECK_GE(folded.last, fence_.checkpoint);
  DescribeBackfill(&change.after);
  change.after.checkpoint = folded.last;
  change.after.checkpoint_chain = folded.chain;
  if (writer_.lease.has_value()) {
    change.after.kept_after = std::max(fence_.kept_after, std::min(expired_, folded.last));
  }
  change.begun = now_;
  return change;
}

Uploader::Impl::Change Uploader::Impl::Touch() const {
  Change touch = BeginChange();
  ++touch.after.touches;
  return touch;
}

std::optional<Uploader::Impl::Change> Uploader::Impl::NextChange() {
  if (damage_.has_value() && !run_.has_value()) return Touch();
  if (!run_.has_value() && end_.last > fence_.last) {
    const Micros due = run_begun_ + limits_.append_interval;
    if (!more_waits_ && now_ < due) {
      WakeAt(due);
      return std::nullopt;
    }
    if (!LoadRun()) return std::nullopt;
  }
  if (run_.has_value()) return NextPart();
  if (gives_up_) {
    Change change = BeginChange();
    change.after.vacant = true;
    return change;
  }
  if (fold_->applied().last > fence_.checkpoint || BackfillHasNews()) {
    const Micros due = changed_at_ + kCheckpointPause;
    if (now_ >= due) return BeginChange();
    WakeAt(due);
    return std::nullopt;
  }
  const Micros due = changed_at_ + limits_.touch_interval;
  if (now_ < due) {
    WakeAt(due);
    return std::nullopt;
  }
  return Touch();
}

// Sets `run_` to the outbox rows after the fence's last sequence. Returns false if there are none.
bool Uploader::Impl::LoadRun() {
  std::vector<std::string> rows;
  out_.fatal = state_->ReadOutbox(fence_.last + 1, limits_.run_bytes, &rows);
  if (!out_.fatal.ok()) return false;
  if (rows.empty()) {
    // The store has given up its outbox, or is about to report an error.
    status_.problem = Concat("the outbox has no row of sequence ", fence_.last + 1);
    WakeAt(now_ + limits_.retry_first);
    return false;
  }
  if (limits_.whims.Draw(Whim::kShortRun, fence_.revision)) rows.resize(1);
  Run run;
  run.first = fence_.last + 1;
  run.end.chain = fence_.chain;
  absl::Status status = DecodeRun(rows, run.first, &run.end.chain, &run.rows);
  if (!status.ok()) {
    out_.fatal = absl::DataLossError(
        Concat("the outbox of this store is damaged: ", ToStd(status.message())));
    return false;
  }
  run.end.last = run.rows.back().last;
  for (const std::string& row : rows) run.bytes += row.size();
  run_begun_ = now_;
  more_waits_ = run.bytes >= limits_.run_bytes / 2;
  run_ = std::move(run);
  run_->packed = PackRun(rows);
  // The parts are views of `packed`, so it must be in its final place.
  run_->parts = CutIntoParts(run_->packed, limits_.part_bytes);
  return true;
}

Uploader::Impl::Change Uploader::Impl::NextPart() {
  Change change = BeginChange();
  const uint64_t part = fence_.parts;
  const uint64_t parts = run_->parts.size();
  CHECK_LT(part, parts);
  change.journal.emplace();
  // The row has no condition of its own, so it may replace a part of an unfinished run. The fence's
  // condition ensures that this writer may write here.
  change.journal->row = EncodeJournalRow({.first = run_->first,
                                          .last = run_->end.last,
                                          .part = part,
                                          .parts = parts,
                                          .lineage = writer_.lineage,
                                          .copy = fence_.copy,
                                          .bytes = std::string(run_->parts[part])});
  if (part + 1 < parts) {
    change.after.parts = part + 1;
    return change;
  }
  change.after.parts = 0;
  change.after.last = run_->end.last;
  change.after.chain = run_->end.chain;
  change.after.carried = run_->rows.back();
  return change;
}

void Uploader::Impl::WriteChange() {
  fence_busy_ = true;
  if (!change_->journal.has_value()) {
    return Send(Purpose::kWriteFence, ots::WriteRow(kJournalTable, ChangeFence(change_->after)),
                /*repeatable=*/true);
  }
  guarded_.emplace(how_,
                   std::vector<ots::RowChange>{ChangeFence(change_->after), *change_->journal},
                   limits_.call_deadline);
  ots::Request first = *guarded_->Start();
  Send(Purpose::kWriteFence, std::move(first), guarded_->options());
}

void Uploader::Impl::WriteEnded(const ots::Outcome& outcome, Micros since) {
  using Result = GuardedWrite::Result;
  Result result = Result::kFailed;
  std::string problem = outcome.problem;
  if (guarded_.has_value()) {
    if (std::optional<ots::Request> next = guarded_->Ended(outcome)) {
      Send(Purpose::kWriteFence, *std::move(next), guarded_->options());
      return;
    }
    result = *guarded_->result();
    problem = guarded_->problem();
    const bool torn = guarded_->torn();
    guarded_.reset();
    if (torn && !stopped()) {
      return Refuse(
          Concat("Tablestore has written only some rows of an atomic batch. So this instance "
                 "cannot hold a mirror, and the mirror in it may be damaged: ",
                 problem, ". Use another instance."),
          Event::Severity::kError);
    }
  } else if (outcome.kind == Kind::kDone) {
    result = Result::kDone;
  } else if (outcome.kind == Kind::kUnknown) {
    result = Result::kUnknown;
  } else if (ots::Is(outcome.error, ots::ErrorCode::kConditionCheckFail)) {
    result = Result::kRefused;
  }
  fence_busy_ = false;
  if (stopped()) return;
  if (result == Result::kUnknown && bugs_.Has(PlantedBug::kA02UnknownAppendCounts)) {
    result = Result::kDone;
  }
  switch (result) {
    case Result::kDone:
      Succeeded();
      return ChangeHappened(since);
    case Result::kRefused:
      // An earlier attempt of this change, or another writer, has changed the fence.
      change_->look_first = true;
      return;
    case Result::kUnknown:
      change_->look_first = true;
      return Failed("no certain answer to a write of the mirror's journal", problem);
    case Result::kFailed:
      fence_backoff_.Failed(now_);
      return Failed("cannot write the mirror's journal", problem);
  }
}

void Uploader::Impl::ChangeHappened(Micros since) {
  CHECK_EQ(change_->after.revision, fence_.revision + 1);
  CHECK_GE(change_->after.last, fence_.last);
  const bool run_ended = change_->after.last > fence_.last;
  if (run_ended || change_->after.parts > fence_.parts) ++status_.appended_parts;
  // Once a second is often enough.
  if (run_ended && limits_.keep_runs != 0 &&
      (kept_.empty() || kept_.back().first + kSecond <= now_)) {
    kept_.emplace_back(now_, fence_.last);
  }
  const bool completed = fence_.filling.has_value() && !change_->after.filling.has_value();
  fence_ = change_->after;
  renewed_at_ = bugs_.Has(PlantedBug::kJ13LeaseFromAnswer) ? now_ : change_->begun;
  change_.reset();
  if (fence_.vacant) {
    phase_ = UploadPhase::kDone;
    return;
  }
  changed_at_ = now_;
  confirmed_at_ = since;
  fence_backoff_.Succeeded();
  if (completed) BackfillCompleted();
  if (run_ended) RunAppended();
  // This writer still had the fence after it read the journal, so the damage is real.
  if (damage_.has_value() && since >= damaged_at_) Refuse(*damage_, Event::Severity::kError);
}

void Uploader::Impl::RunAppended() {
  ++status_.appends;
  status_.appended_rows += run_->rows.size();
  status_.appended_bytes += run_->packed.size();
  // If memory is full, the run is read back from the journal later.
  if (fold_->added().last + 1 == run_->first && fold_->bytes() < limits_.memory_bytes &&
      !limits_.whims.Draw(Whim::kReadBack, fence_.revision)) {
    fold_->Add(writer_.lineage, run_->rows, run_->end, now_ + limits_.fold_delay);
  }
  run_.reset();
}

}  // namespace jfs::mirror
