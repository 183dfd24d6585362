// Writes the data table, and deletes rows of both tables that are no longer needed.

#include <algorithm>
#include <span>
#include <utility>

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/mirror/journal.h"
#include "core/mirror/uploader_impl.h"
#include "core/ots/error.h"

namespace jfs::mirror {
namespace {

using Kind = ots::Outcome::Kind;

// The pause after a batch in which only some rows were throttled. It is short, because the others
// were written.
constexpr Duration kThrottledPause = 50 * kMillisecond;
// The pause between searches for journal rows to delete. The journal is short anyway.
constexpr Duration kTrimPause = 5 * kSecond;
// The longest time that a deletion may delay an append.
constexpr Duration kDeletionDeadline = 2 * kSecond;
// The pause between pages of a search for tombstones, which is not urgent.
constexpr Duration kSweepPagePause = kSecond;

}  // namespace

// ---- Folding ----

// Sends rows to the data table. A row that arrives late or twice is refused, because the table has
// the same or a later position. A row that does not arrive is sent again, and the checkpoint waits
// for it.
void Uploader::Impl::AdvanceFold() {
  // If more than half of the memory is used, rows do not wait for later changes of their keys.
  const bool full = fold_->bytes() > limits_.memory_bytes / 2;
  const Micros due = full ? now_ : fold_->due();
  if (due == kNever) return;
  if (due > now_) return WakeAt(due);
  // The next touch will show whether this writer still has the fence.
  if (!Confirmed()) return;
  if (!fold_backoff_.Ready(now_)) return WakeAt(fold_backoff_.until());
  while (fold_calls_ < fold_window_) {
    std::optional<ApplyBuffer::Batch> batch =
        fold_->Take(full ? kNever : now_, limits_.fold_rows, limits_.fold_bytes);
    if (!batch.has_value()) break;
    SendRows(Purpose::kFold, batch->number, std::move(batch->changes));
    ++fold_calls_;
  }
  if (fold_->due() > now_ && fold_->due() != kNever) WakeAt(fold_->due());
}

void Uploader::Impl::SendRows(Purpose purpose, uint64_t batch, std::vector<ots::RowChange> rows) {
  const size_t count = rows.size();
  const ots::TableChanges changes{.table = DataTableOf(fence_.copy), .rows = std::move(rows)};
  ots::CallOptions options;
  options.repeatable = true;
  options.deadline = limits_.call_deadline;
  UnderWay& call = Send(purpose, ots::BatchWriteRow(std::span(&changes, 1)), options);
  call.batch = batch;
  call.rows = count;
}

void Uploader::Impl::FoldEnded(const UnderWay& call, const ots::Outcome& outcome) {
  --fold_calls_;
  ++status_.fold_calls;
  std::string problem;
  const std::vector<bool> done = RowsDone(outcome, call.rows, &problem);
  const auto folded = static_cast<uint64_t>(std::count(done.begin(), done.end(), true));
  const bool again = limits_.whims.Draw(Whim::kFoldTwice, call.batch).has_value();
  fold_->Ended(call.batch, again ? std::vector<bool>(call.rows, false) : done);
  status_.folded_rows += folded;
  if (folded == call.rows) {
    fold_window_ = std::min(fold_window_ + 1, limits_.fold_calls);
    fold_backoff_.Succeeded();
    return Succeeded();
  }
  // Send fewer batches at once while the service refuses rows.
  fold_window_ = std::max(fold_window_ / 2, 1u);
  if (folded > 0) {
    fold_backoff_.Succeeded();
    fold_backoff_.Rest(now_, kThrottledPause);
  } else {
    fold_backoff_.Failed(now_);
  }
  Failed("cannot write all rows of the mirror's data table", problem);
}

std::vector<bool> Uploader::Impl::RowsDone(const ots::Outcome& outcome, size_t rows,
                                           std::string* problem) const {
  std::vector<bool> done(rows, false);
  *problem = outcome.problem;
  if (outcome.kind != Kind::kDone) return done;
  const absl::StatusOr<std::vector<std::vector<ots::RowResult>>> tables =
      ots::ReadBatchWriteRow(outcome.body);
  if (!tables.ok()) {
    *problem = MessageOf(tables.status());
    return done;
  }
  if (tables->size() != 1 || tables->front().size() != rows) {
    *problem = "BatchWriteRow: the answer is not about the rows that were sent";
    return done;
  }
  for (size_t i = 0; i < rows; ++i) {
    const ots::RowResult& row = tables->front()[i];
    // If the condition failed, the table has the same or a later position: the row is done.
    done[i] = !row.has_value() || ots::Is(*row, ots::ErrorCode::kConditionCheckFail) ||
              bugs_.Has(PlantedBug::kA04PartialBatchIgnored);
    if (!done[i]) *problem = FormatError(*row);
  }
  return done;
}

// ---- Reading the journal back ----

void Uploader::Impl::AdvanceReading() {
  const RunEnd added = fold_->added();
  if (reading_ || damage_.has_value() || added.last >= fence_.last) return;
  // Wait until there is room for many rows.
  if (fold_->bytes() > limits_.memory_bytes / 2) return;
  if (!read_backoff_.Ready(now_)) return WakeAt(read_backoff_.until());
  if (!reader_.has_value() || reader_->after() != added.last) {
    reader_.emplace(fence_.copy, added.last, added.chain, kMaxRunBytes);
  }
  const uint64_t room = limits_.memory_bytes - fold_->bytes();
  const auto rows = static_cast<uint32_t>(std::clamp<uint64_t>(room / limits_.run_bytes, 1, 1000));
  reading_ = true;
  Send(Purpose::kReadJournal, reader_->NextPage(fence_.last, rows), /*repeatable=*/true);
}

void Uploader::Impl::JournalRead(const ots::Outcome& outcome) {
  reading_ = false;
  if (outcome.kind != Kind::kDone) {
    read_backoff_.Failed(now_);
    return Failed("cannot read the mirror's journal", outcome.problem);
  }
  std::vector<JournalRun> runs;
  const absl::Status status = reader_->Take(outcome.body, &runs);
  if (status.code() == absl::StatusCode::kUnavailable) {
    read_backoff_.Failed(now_);
    return Failed("cannot read the mirror's journal", ToStd(status.message()));
  }
  if (!status.ok()) return Damaged(ToStd(status.message()));
  read_backoff_.Succeeded();
  Succeeded();
  for (const JournalRun& run : runs) {
    fold_->Add(run.lineage, run.rows, {.last = run.last, .chain = run.chain}, now_);
  }
  const RunEnd added = fold_->added();
  if (added.last == fence_.last && added.chain != fence_.chain) {
    Damaged(Concat("up to sequence ", fence_.last, " its chain is not the fence's"));
  }
}

// Remembers that the journal seems damaged. Perhaps a newer leader has the fence, and has folded
// and deleted the missing rows. The next change of the fence will show it.
void Uploader::Impl::Damaged(std::string_view problem) {
  damage_ = Concat("The mirror's journal is damaged, so the mirror cannot be completed: ", problem,
                   ". The fence: ", FormatFence(fence_), ". ", WaysOut(StillClaims()));
  damaged_at_ = now_;
}

// ---- What is not needed any more ----

uint64_t Uploader::Impl::TrimLimit() {
  if (limits_.keep_runs == 0) return fence_.checkpoint;
  while (!kept_.empty() && kept_.front().first + limits_.keep_runs <= now_) {
    expired_ = kept_.front().second;
    kept_.pop_front();
  }
  // Without a lease, the runs are only kept for people who ask about the past.
  if (!writer_.lease.has_value()) return std::min(expired_, fence_.checkpoint);
  // The fence says first which runs go. A deletion may leave gaps, and no master must begin there.
  return std::min(fence_.kept_after, fence_.checkpoint);
}

void Uploader::Impl::AdvanceTrim() {
  if (deletion_.has_value() && !fence_busy_) {
    ots::CallOptions options;
    options.repeatable = true;
    options.deadline = std::min(limits_.call_deadline, kDeletionDeadline);
    Send(Purpose::kTrim, *std::exchange(deletion_, std::nullopt), options);
    deleting_ = true;
  }
  const uint64_t limit = TrimLimit();
  if (trimming_ || trimmed_to_ >= limit) return;
  if (!trim_backoff_.Ready(now_)) return WakeAt(trim_backoff_.until());
  trimming_ = true;
  trimming_to_ = limit;
  if (bugs_.Has(PlantedBug::kA16TrimOneTooMany)) ++trimming_to_;
  // A checkpoint is the end of a run. This range also has parts of runs that a writer did not
  // finish because it lost the fence.
  Send(Purpose::kTrim,
       trim_.Start(JournalKey(fence_.copy, 0, 0), JournalKey(fence_.copy, trimming_to_ + 1, 0)),
       /*repeatable=*/true);
}

void Uploader::Impl::TrimEnded(const ots::Outcome& outcome) {
  if (std::optional<ots::Request> next = trim_.Ended(outcome)) {
    // Under load, appends hold the partition's lock almost all the time. So deletions take turns
    // with them.
    if (how_ == AtomicWrites::kTransaction) {
      deletion_ = std::move(next);
      return;
    }
    return Send(Purpose::kTrim, *std::move(next), /*repeatable=*/true);
  }
  trimming_ = deleting_ = false;
  if (!trim_.problem().empty()) {
    trim_backoff_.Failed(now_);
    return Failed("cannot delete old rows of the mirror's journal", trim_.problem());
  }
  Succeeded();
  trim_backoff_.Succeeded();
  if (trim_.more()) return;
  trimmed_to_ = trimming_to_;
  trim_backoff_.Rest(now_, kTrimPause);
}

void Uploader::Impl::AdvanceTombstones() {
  // A row that a back-fill has copied may be sent again at any time. Only a tombstone stops it.
  const bool filling = backfill_.has_value() && !bugs_.Has(PlantedBug::kA17SweepInBackfill);
  if (sweeping_ || filling || !Confirmed()) return;
  if (!sweep_backoff_.Ready(now_)) return WakeAt(sweep_backoff_.until());
  sweeping_ = true;
  Send(Purpose::kTombstones, tombstones_.Start(DataTableOf(fence_.copy), fence_.checkpoint),
       /*repeatable=*/true);
}

void Uploader::Impl::TombstonesEnded(const ots::Outcome& outcome) {
  if (std::optional<ots::Request> next = tombstones_.Ended(outcome)) {
    return Send(Purpose::kTombstones, *std::move(next), /*repeatable=*/true);
  }
  sweeping_ = false;
  status_.tombstones_removed += tombstones_.removed();
  if (!tombstones_.problem().empty()) {
    sweep_backoff_.Failed(now_);
    return Failed("cannot delete old tombstones of the mirror", tombstones_.problem());
  }
  Succeeded();
  sweep_backoff_.Succeeded();
  sweep_backoff_.Rest(now_,
                      tombstones_.round_done() ? limits_.tombstone_interval : kSweepPagePause);
}

}  // namespace jfs::mirror
