#include "core/mirror/bucket/sweeper.h"

#include <tuple>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"

#include "core/base/concat.h"
#include "core/base/knobs.h"
#include "core/mirror/bucket/layout.h"
#include "core/mirror/bucket/slot.h"

namespace jfs::mirror {

Sweeper::Sweeper(const UploadLimits& limits, UploadIo* io)
    : retention_(limits.bucket.retention),
      check_interval_(limits.bucket.check_interval),
      io_(io),
      backoff_(limits.retry_first, limits.retry_longest),
      next_check_(io->now() + check_interval_) {
  // Leaders may change more often than that.
  backoff_.Rest(io->now(), std::min(interval(), limits.bucket.checkpoint_pause));
}

Duration Sweeper::interval() const {
  return std::clamp(std::max(retention_, io_->least_retention()) / 4, kSecond, 3600 * kSecond);
}

void Sweeper::Send(Stage stage, ObjectRequest request) {
  stage_ = stage;
  io_->Send(CallPurpose::kSweep, std::move(request));
}

void Sweeper::Advance(const Fence& fence, const Manifest* manifest) {
  if (unchecked_ == 0) unchecked_ = fence.revision;
  if (io_->InFlight(CallPurpose::kSweep) > 0) return;
  if (io_->Due(next_check_)) {
    next_check_ = io_->now() + check_interval_;
    if (std::exchange(checks_all_, false) && !fence.spans.empty() && !io_->status().corrupt_since)
      unchecked_ = std::min(unchecked_, fence.spans.front().begin);
    unchecked_ = std::max({unchecked_, fence.slot.floor.keep_from, fence.slot.swept, swept_});
    expected_ = checking_to_ = fence.revision;
    if (expected_ >= unchecked_) return CheckSlots(SlotName(expected_ + 1));
  }
  if (!io_->Due(backoff_.until())) return;
  checks_all_ = true;
  begun_ = fence.slot;
  swept_ = std::max({swept_, begun_.swept, uint64_t{1}});
  unseen_.clear();
  if (manifest != nullptr && fence.manifest.writer != 0) {
    unseen_.insert(ManifestName(fence.manifest));
    for (const TableRef& table : manifest->tables) unseen_.insert(TableName(table.id));
  }
  first_slots_ = {begun_.first};
  Send(Stage::kReadFirstSlot, ReadSlotHeader(begun_.first));
}

std::string Sweeper::OnResponse(const ObjectOutcome& outcome) {
  if (outcome.kind == ObjectOutcome::Kind::kFailed) {
    const bool checks = stage_ == Stage::kCheckSlots;
    if (!checks) backoff_.Failed(io_->now());
    io_->Failed(checks ? "cannot list the mirror's slots" : "cannot collect the mirror's garbage",
                outcome.problem);
    return "";
  }
  io_->Succeeded();
  switch (stage_) {
    case Stage::kCheckSlots:
      OnSlotsListed(outcome);
      break;
    case Stage::kReadFirstSlot:
      OnFirstSlot(outcome);
      break;
    case Stage::kDeleteSlots:
      swept_ = deleting_to_;
      DeleteSlots();
      break;
    case Stage::kReadManifest:
      OnManifest(outcome);
      break;
    case Stage::kList:
      OnListed(outcome);
      break;
    case Stage::kDeleteListed:
      List();
      break;
  }
  return std::exchange(loss_, "");
}

void Sweeper::CheckSlots(std::string after) {
  const uint64_t limit = std::min<uint64_t>(expected_ - unchecked_ + 1, LimitOf(Knob::kSweptNames));
  Send(Stage::kCheckSlots, ListObjects(kSlotFolder, std::move(after), limit));
}

void Sweeper::OnSlotsListed(const ObjectOutcome& outcome) {
  bool gap = !outcome.more;
  for (const ListedObject& object : outcome.listed) {
    const std::optional<uint64_t> revision = ParseSlotName(object.name);
    if (revision == expected_)
      --expected_;
    else if (revision.has_value())
      gap = true;
  }
  if (expected_ >= unchecked_) {
    if (!gap) return CheckSlots(outcome.listed.back().name);
    loss_ = SlotName(expected_) + " is missing";
  }
  // A restore that removes older slots also removes the newest, which is therefore checked again.
  unchecked_ = checking_to_ + (loss_.empty() ? 0 : 1);
}

// Follows the first slots back to those of the last sweep.
void Sweeper::OnFirstSlot(const ObjectOutcome& outcome) {
  const uint64_t revision = *first_slots_.begin();
  const absl::StatusOr<Fence> slot = HeaderOfSlot(revision, begun_.mirror, outcome);
  if (!slot.ok()) {
    // Then anything may be gone. The slots before it stay, because they may be first ones.
    if (revision >= swept_) loss_ = MessageOf(slot.status());
    swept_ = std::max(swept_, revision + 1);
  } else if (const uint64_t previous = slot->slot.previous_first; previous >= swept_) {
    first_slots_.insert(previous);
    return Send(Stage::kReadFirstSlot, ReadSlotHeader(previous));
  }
  DeleteSlots();
}

void Sweeper::DeleteSlots() {
  std::vector<std::string> names;
  for (deleting_to_ = swept_;
       deleting_to_ < begun_.floor.keep_from && !Reaches(Knob::kSweptNames, names.size());
       ++deleting_to_) {
    if (first_slots_.contains(deleting_to_)) continue;
    names.push_back(SlotName(deleting_to_));
  }
  if (!names.empty()) return Send(Stage::kDeleteSlots, DeleteObjects(std::move(names)));
  swept_ = deleting_to_;
  kept_.reset();
  listed_to_ = "";
  if (begun_.floor.manifest.writer == 0) return List();
  Send(Stage::kReadManifest, ReadObject(ManifestName(begun_.floor.manifest)));
}

// If the manifest is lost, tables stay until the floor has passed it.
void Sweeper::OnManifest(const ObjectOutcome& outcome) {
  if (const absl::StatusOr<Manifest> manifest = ManifestOf(begun_.floor.manifest, outcome);
      manifest.ok()) {
    kept_.emplace();
    for (const TableRef& table : manifest->tables) {
      kept_->insert(TableName(table.id));
    }
  }
  List();
}

void Sweeper::List() {
  if (listed_to_.has_value())
    return Send(Stage::kList,
                ListObjects(kCheckpointFolder, *listed_to_, LimitOf(Knob::kSweptNames)));
  if (!unseen_.empty()) loss_ = *unseen_.begin() + " is missing";
  backoff_.Succeeded();
  backoff_.Rest(io_->now(), interval());
}

void Sweeper::OnListed(const ObjectOutcome& outcome) {
  const CheckpointId& oldest = begun_.floor.manifest;
  std::vector<std::string> names;
  for (const ListedObject& object : outcome.listed) {
    unseen_.erase(object.name);
    const std::optional<CheckpointId> id = ParseCheckpointName(object.name);
    if (id.has_value() &&
        std::tie(id->writer, id->number) < std::tie(oldest.writer, oldest.number) &&
        kept_.has_value() && !kept_->contains(object.name)) {
      names.push_back(object.name);
    }
  }
  listed_to_ = outcome.more ? std::optional(outcome.listed.back().name) : std::nullopt;
  if (names.empty()) return List();
  Send(Stage::kDeleteListed, DeleteObjects(std::move(names)));
}

}  // namespace jfs::mirror
