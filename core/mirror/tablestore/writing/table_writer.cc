#include "core/mirror/tablestore/writing/table_writer.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "core/base/concat.h"
#include "core/mirror/journal.h"
#include "core/mirror/tablestore/rows/row_batch.h"
#include "core/mirror/tablestore/rows/terms.h"
#include "core/mirror/take_over.h"

namespace jfs::mirror {
namespace {

// The pause after a batch in which only some rows were throttled. It is short, because the others
// were written.
constexpr Duration kThrottledPause = 50 * kMillisecond;

}  // namespace

TableWriter::TableWriter(const UploadLimits& limits, PlantedBugs bugs, UploadIo* io)
    : limits_(limits),
      bugs_(bugs),
      io_(io),
      window_(limits.apply_calls),
      write_backoff_(limits.retry_first, limits.retry_longest),
      read_backoff_(limits.retry_first, limits.retry_longest) {}

void TableWriter::Start(const Fence& fence) {
  // During a backfill, any row may have been copied that the journal creates and deletes later.
  const bool filling =
      fence.filling.has_value() && !bugs_.Has(PlantedBug::kA13NoTombstoneInBackfill);
  buffer_.emplace(RunEnd{fence.checkpoint, fence.checkpoint_chain},
                  filling ? UINT64_MAX : fence.last, bugs_);
  reader_.reset();
  corruption_.reset();
}

void TableWriter::OnAppended(const Fence& fence, const JournalRun& run) {
  // If memory is full, the run is read back from the journal later.
  if (buffer_->added().last + 1 == run.first && buffer_->bytes() < limits_.memory_bytes &&
      !limits_.buggify.Draw(BuggifyPoint::kReadBack, fence.revision)) {
    buffer_->Add(run.lineage, run.rows, {.last = run.last, .chain = run.chain},
                 io_->now() + limits_.apply_delay);
  }
}

void TableWriter::Advance(const Fence& fence, bool confirmed) {
  // With more than half of the memory in use, no more is read, and rows do not wait for later
  // changes of their keys.
  const bool full = buffer_->bytes() > limits_.memory_bytes / 2;
  if (!full) ReadJournal(fence);
  if (!full && !io_->Due(buffer_->due())) return;
  if (!confirmed || !io_->Due(write_backoff_.until())) return;
  while (io_->InFlight(CallPurpose::kApply) < window_) {
    std::optional<ApplyBuffer::Batch> batch =
        buffer_->Take(full ? kNever : io_->now(), limits_.apply_rows, limits_.apply_bytes);
    if (!batch.has_value()) break;
    SendRows(io_, CallPurpose::kApply, fence.copy, batch->number, std::move(batch->changes));
  }
  if (buffer_->due() > io_->now()) io_->WakeAt(buffer_->due());
}

void TableWriter::OnWritten(const PendingCall& call, const ots::Outcome& outcome) {
  std::string problem;
  const std::vector<bool> done = RowsWritten(outcome, call.rows, &problem);
  const auto written = static_cast<uint64_t>(std::count(done.begin(), done.end(), true));
  const bool again = limits_.buggify.Draw(BuggifyPoint::kApplyTwice, call.batch).has_value();
  buffer_->Ended(call.batch, again ? std::vector<bool>(call.rows, false) : done);
  ++io_->status().apply_calls;
  io_->status().applied_rows += written;
  if (written == call.rows) {
    window_ = std::min(window_ + 1, limits_.apply_calls);
    write_backoff_.Succeeded();
    return io_->Succeeded();
  }
  // Send fewer batches at once while the service refuses rows.
  window_ = std::max(window_ / 2, 1u);
  if (written > 0) {
    write_backoff_.Succeeded();
    write_backoff_.Rest(io_->now(), kThrottledPause);
  } else {
    write_backoff_.Failed(io_->now());
  }
  io_->Failed("cannot write all rows of the mirror's data table", problem);
}

void TableWriter::ReadJournal(const Fence& fence) {
  const RunEnd added = buffer_->added();
  if (added.last >= fence.last || corruption_.has_value()) return;
  if (io_->InFlight(CallPurpose::kReadJournal) > 0 || !io_->Due(read_backoff_.until())) return;
  if (!reader_.has_value() || reader_->after() != added.last) {
    reader_.emplace(fence.copy, added.last, added.chain, kMaxRunBytes);
  }
  const uint64_t room = limits_.memory_bytes - buffer_->bytes();
  const auto rows = static_cast<uint32_t>(std::clamp<uint64_t>(room / limits_.run_bytes, 1, 1000));
  io_->Send(CallPurpose::kReadJournal, reader_->NextPage(fence.last, rows));
}

void TableWriter::OnJournalRead(const Fence& fence, const ots::Outcome& outcome) {
  std::vector<JournalRun> runs;
  const absl::Status status = outcome.kind == ots::Outcome::Kind::kDone
                                  ? reader_->Take(outcome.body, &runs)
                                  : absl::UnavailableError(outcome.problem);
  if (status.code() == absl::StatusCode::kUnavailable) {
    read_backoff_.Failed(io_->now());
    return io_->Failed("cannot read the mirror's journal", ToStd(status.message()));
  }
  if (!status.ok()) return SuspectCorruption(fence, ToStd(status.message()));
  read_backoff_.Succeeded();
  io_->Succeeded();
  for (const JournalRun& run : runs) {
    buffer_->Add(run.lineage, run.rows, {.last = run.last, .chain = run.chain}, io_->now());
  }
  const RunEnd added = buffer_->added();
  if (added.last == fence.last && added.chain != fence.chain) {
    SuspectCorruption(fence,
                      Concat("up to sequence ", fence.last, " its chain is not the fence's"));
  }
}

void TableWriter::SuspectCorruption(const Fence& fence, std::string_view problem) {
  corruption_ = Concat(
      "The mirror's journal is corrupt, so the mirror cannot be completed: ", problem,
      ". The fence: ", FormatFence(fence), ". ", WaysOut(kTablestoreTerms, /*still_claims=*/false));
  suspected_at_ = io_->now();
}

void TableWriter::OnFenceConfirmed(Micros at) {
  if (corruption_.has_value() && at >= suspected_at_) {
    io_->Refuse(*corruption_, Event::Severity::kError);
  }
}

}  // namespace jfs::mirror
