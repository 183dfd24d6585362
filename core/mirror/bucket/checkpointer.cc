#include "core/mirror/bucket/checkpointer.h"

#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"

#include "core/base/concat.h"
#include "core/mirror/bucket/layout.h"

namespace jfs::mirror {
namespace {

constexpr size_t kUnmarkedSlotsAtOnce = 8, kMostUnstored = 2;
constexpr uint64_t kRowsForAChange = 8;
// While clients write, a checkpoint is slower by this factor, because they share the CPUs.
constexpr uint64_t kYieldToClients = 4;

}  // namespace

Checkpointer::Checkpointer(const UploadLimits& limits, UploadIo* io)
    : limits_(limits),
      io_(io),
      backoff_(limits.retry_first, limits.retry_longest),
      rebuilds_(io->status().corrupt_since.has_value()),
      next_checkpoint_(io->now() + limits.bucket.checkpoint_pause) {}

void Checkpointer::Advance(const Fence& fence) {
  if (!dirty_.has_value() || unmarked_.has_value()) CatchUp(fence);
  if (!dirty_.has_value() || unmarked_.has_value()) return;
  if (!checkpoint_.has_value()) {
    // Reads of an abandoned catch-up may still be in flight.
    if (io_->InFlight(CallPurpose::kCheckpoint) > 0 || !IsDue(fence)) return;
    repairs_ = std::exchange(rebuilds_, false);
    if (repairs_) dirty_.emplace(Manifest());
    std::vector<bool> dirty = dirty_->Take();
    checkpoint_.emplace(limits_.bucket, fence, dirty_->manifest(), std::move(dirty), &numbers_);
    credit_ = 0;
  }
  ReadState();
  Store();
}

void Checkpointer::CatchUp(const Fence& fence) {
  if (!dirty_.has_value() && fence.manifest.writer == 0) dirty_.emplace(Manifest());
  if (!dirty_.has_value()) {
    if (io_->InFlight(CallPurpose::kCheckpoint) > 0 || !io_->Due(backoff_.until())) return;
    return io_->Send(CallPurpose::kCheckpoint, ReadObject(ManifestName(fence.manifest)));
  }
  if (!unmarked_.has_value()) return;
  const absl::StatusOr<std::optional<SlotReader::Run>> run = unmarked_->Take();
  if (!run.ok()) return Rebuild(MessageOf(run.status()));
  if (run->has_value()) {
    for (const std::string& bytes : (*run)->rows) {
      outbox::OutboxRow row;
      if (!outbox::DecodeOutboxRow(bytes, &row))
        return Rebuild(SlotName((*run)->revision) + " is corrupt");
      dirty_->Mark(row);
    }
    // One run in a step.
    io_->WakeAt(io_->now() + 1);
  }
  if (unmarked_->finished()) return unmarked_.reset();
  if (!io_->Due(backoff_.until())) return;
  while (std::optional<ChunkReader::Read> read = unmarked_->NextRead()) {
    io_->Send(CallPurpose::kCheckpoint, std::move(read->request), read->tag);
  }
}

void Checkpointer::Rebuild(std::string_view why) {
  io_->Log(Event::Severity::kError, Concat("the mirror is corrupt: ", why,
                                           ". A new checkpoint repairs it, "
                                           "but not the earlier moments that need this object"));
  if (!dirty_.has_value()) dirty_.emplace(Manifest());
  unmarked_.reset();
  rebuilds_ = true;
  UploadStatus& status = io_->status();
  status.corrupt_since = status.corrupt_since.value_or(status.mirrored);
  io_->WakeAt(io_->now() + 1);
}

bool Checkpointer::IsDue(const Fence& fence) {
  if (rebuilds_ || fence.filling.has_value()) return true;
  if (fence.spans.empty()) return false;
  if (fence.revision - fence.spans.front().begin >= limits_.bucket.checkpoint_slots) return true;
  return dirty_->changes() * kRowsForAChange >= dirty_->dirty_rows() && io_->Due(next_checkpoint_);
}

// Reads one block at most, because reading blocks the thread that serves clients.
void Checkpointer::ReadState() {
  if (checkpoint_->id().has_value() || unstored_.size() >= kMostUnstored || !io_->Due(next_read_))
    return;
  const absl::StatusOr<size_t> rows = checkpoint_->ReadBlock(&io_->state(), io_->outbox_end().last);
  if (!io_->CheckState(rows.status())) return;
  const uint64_t free = std::min<uint64_t>(credit_, *rows);
  credit_ -= free;
  const bool clients_write = io_->now() < appended_at_ + 2 * limits_.append_interval;
  const Duration pause = (clients_write ? kYieldToClients : 1) * (*rows - free) * kSecond /
                         limits_.backfill_rows_per_second;
  next_read_ = io_->now() + std::max<Duration>(pause, 1);
  io_->WakeAt(next_read_);
  while (std::optional<ObjectRequest> object = checkpoint_->TakeObject()) {
    unstored_[++last_object_] = {*std::move(object)};
  }
}

void Checkpointer::Store() {
  for (auto& [number, object] : unstored_) {
    if (object.sent || !io_->Due(backoff_.until())) continue;
    object.sent = true;
    io_->Send(CallPurpose::kCheckpoint, object.request, number);
  }
}

void Checkpointer::OnResponse(const Fence& fence, const PendingCall& call,
                              const ObjectOutcome& outcome) {
  using Answer = ObjectOutcome::Kind;
  const bool failed = outcome.kind == Answer::kFailed || outcome.kind == Answer::kUnsupported;
  if (failed) {
    backoff_.Failed(io_->now());
    io_->Failed("cannot make a checkpoint", outcome.problem);
  } else {
    backoff_.Succeeded();
    io_->Succeeded();
  }
  if (const auto object = unstored_.find(call.batch); object != unstored_.end()) {
    object->second.sent = false;
    if (!failed) unstored_.erase(call.batch);
  } else if (unmarked_.has_value()) {
    unmarked_->Add(call.batch, outcome).IgnoreError();
  } else if (!dirty_.has_value() && !failed) {
    absl::StatusOr<Manifest> manifest = ManifestOf(fence.manifest, outcome);
    if (!manifest.ok()) return Rebuild(MessageOf(manifest.status()));
    dirty_.emplace(*std::move(manifest));
    unmarked_.emplace(fence.slot.mirror, fence.spans, 0, kUnmarkedSlotsAtOnce);
  }
}

void Checkpointer::OnCommitted(const Fence& fence, const std::optional<JournalRun>& run) {
  if (checkpoint_.has_value() && checkpoint_->id() == fence.manifest) {
    dirty_->Replace(checkpoint_->manifest());
    ++io_->status().checkpoints;
    io_->Log(Event::Severity::kInfo,
             Concat("checkpoint at sequence ", fence.checkpoint, ": ", checkpoint_->rows(),
                    " rows written, tables: ", checkpoint_->manifest().tables.size()));
    checkpoint_.reset();
    if (repairs_ && !rebuilds_) io_->status().corrupt_since.reset();
    next_checkpoint_ = io_->now() + limits_.bucket.checkpoint_pause;
  }
  if (!run.has_value() || !dirty_.has_value()) return;
  appended_at_ = io_->now();
  for (const outbox::OutboxRow& row : run->rows) {
    dirty_->Mark(row);
    credit_ += row.changes.size();
  }
}

bool Checkpointer::IsUsable(const Fence& fence) const {
  if (!checkpoint_.has_value() || !checkpoint_->id().has_value()) return false;
  return unstored_.empty() && fence.last >= checkpoint_->read_at();
}

bool Checkpointer::HasNews(const Fence& fence) const {
  return IsUsable(fence) || (fence.filling.has_value() && checkpoint_.has_value() &&
                             checkpoint_->rows() != fence.filling->rows);
}

void Checkpointer::Record(const Fence& fence, Fence* next) const {
  if (checkpoint_.has_value() && next->filling.has_value())
    next->filling->rows = checkpoint_->rows();
  if (!IsUsable(fence)) return;
  checkpoint_->Record(next);
}

}  // namespace jfs::mirror
