#include "core/mirror/tablestore/writing/backfiller.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "core/base/concat.h"
#include "core/mirror/tablestore/rows/row_batch.h"

namespace jfs::mirror {
namespace {

// While clients write, a backfill is slower by this factor, because they share the CPUs.
constexpr uint64_t kSlowerUnderLoad = 4;

}  // namespace

Backfiller::Backfiller(const UploadLimits& limits, uint64_t lineage, UploadIo* io)
    : limits_(limits),
      lineage_(lineage),
      io_(io),
      backoff_(limits.retry_first, limits.retry_longest) {}

void Backfiller::Start(const Fence& fence) {
  backfill_.reset();
  if (fence.filling.has_value()) {
    backfill_.emplace(lineage_, fence.filling->through, fence.filling->rows);
  }
}

void Backfiller::Advance(const Fence& fence) {
  if (!backfill_.has_value()) return;
  ReadState();
  if (!io_->state_ok() || !io_->Due(backoff_.until())) return;
  while (std::optional<Backfill::Batch> batch = backfill_->Take()) {
    SendRows(io_, CallPurpose::kBackfill, fence.copy, batch->number, std::move(batch->changes));
  }
}

// Reads one piece at most, because reading blocks the thread that serves clients.
void Backfiller::ReadState() {
  if (!backfill_->reading() || backfill_->pending() >= limits_.backfill_calls) return;
  if (!io_->Due(next_read_)) return;
  std::vector<StateRow> rows;
  bool end = false;
  if (!io_->CheckState(io_->state().ReadRows(backfill_->read_through(), limits_.apply_rows,
                                             limits_.apply_bytes, &rows, &end))) {
    return;
  }
  const uint64_t sequence = io_->outbox_end().last;
  const bool clients_write = sequence != std::exchange(read_at_, sequence);
  const uint64_t slower = clients_write ? kSlowerUnderLoad : 1;
  const Duration pause = slower * rows.size() * kSecond / limits_.backfill_rows_per_second;
  next_read_ = io_->now() + std::max<Duration>(pause, 1);
  backfill_->Add(std::move(rows), sequence, end);
  // After the last piece, this is for the fence, which may say now that the copy is complete.
  io_->WakeAt(next_read_);
}

void Backfiller::OnWritten(const PendingCall& call, const ots::Outcome& outcome) {
  std::string problem;
  const std::vector<bool> done = RowsWritten(outcome, call.rows, &problem);
  backfill_->Ended(call.batch, done);
  if (std::find(done.begin(), done.end(), false) == done.end()) {
    backoff_.Succeeded();
    return io_->Succeeded();
  }
  backoff_.Failed(io_->now());
  io_->Failed("cannot copy all rows of the state to the mirror", problem);
}

std::optional<Filling> Backfiller::NextFilling(const Fence& fence) const {
  if (!backfill_.has_value()) return std::nullopt;
  // Rows were read at different moments. From the last of these on, the copy is consistent.
  const bool reached = fence.last >= backfill_->sequence();
  if (backfill_->complete() && reached) return std::nullopt;
  return Filling{
      .through = backfill_->through(), .rows = backfill_->rows(), .before = fence.filling->before};
}

std::optional<uint64_t> Backfiller::OnFenceChanged(const Fence& fence) {
  if (!backfill_.has_value() || fence.filling.has_value()) return std::nullopt;
  io_->Log(Event::Severity::kInfo, Concat("the backfill is complete, with ", backfill_->rows(),
                                          " rows: ", FormatFence(fence)));
  const uint64_t sequence = backfill_->sequence();
  backfill_.reset();
  return sequence;
}

}  // namespace jfs::mirror
