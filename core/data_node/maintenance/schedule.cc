#include "core/data_node/maintenance/schedule.h"

#include <algorithm>

#include "absl/strings/escaping.h"

#include "core/base/codec.h"
#include "core/base/concat.h"
#include "core/base/crc32c.h"
#include "core/base/status_macros.h"

namespace jfs::blocks {

std::string Schedule::Prefix(const Owner& cluster) const {
  return Concat(absl::BytesToHexString(volume_->id()), "/schedule/", cluster.branch, "x",
                cluster.lineage, "x", duty_, "x");
}

absl::Status Schedule::Load(const Owner& cluster) {
  constexpr uint64_t kMostRecordBytes = 64 << 10;
  std::map<std::string, uint64_t> listed;
  JFS_RETURN_IF_ERROR(volume_->store().List(
      Prefix(cluster), [&](const std::string& name, uint64_t bytes) { listed[name] = bytes; }));
  names_.clear();
  revision_ = 0;
  progress_.clear();
  const uint64_t now = context_.env->WallNow().value;
  began_ =
      WallMillis(now - std::min(now, (period_ - std::min(period_, first_delay_)) / kMillisecond));
  for (const auto& [name, size] : listed) {
    names_.push_back(name);
    if (size == 0 || size > kMostRecordBytes) continue;
    std::string bytes(size, '\0');
    JFS_RETURN_IF_ERROR(volume_->store().Read(name, 0, size, bytes.data()));
    Decoder in(bytes);
    const uint32_t crc32c = in.U32();
    if (crc32c != Crc32c(in.rest())) continue;
    const uint64_t revision = in.U64(), began = in.U64();
    if (!in.ok() || revision < revision_) continue;
    revision_ = revision;
    began_ = WallMillis(began);
    progress_ = in.rest();
  }
  loaded_for_ = cluster;
  if (revision_ == 0) Save();
  return absl::OkStatus();
}

absl::StatusOr<bool> Schedule::IsDue() {
  if (const Owner self = context_.volumes->self(); loaded_for_ != self)
    JFS_RETURN_IF_ERROR(Load(self));
  const uint64_t now = context_.env->WallNow().value;
  // A start that lies far ahead comes from a wrong clock.
  return std::max(now, began_.value) - std::min(now, began_.value) >= period_ / kMillisecond;
}

void Schedule::Begin() { began_ = context_.env->WallNow(); }

void Schedule::Save() {
  if (!volume_->status().writable) return;
  std::string body, bytes;
  Encoder out(&body);
  out.U64(++revision_);
  out.U64(began_.value);
  out.Raw(progress_);
  Encoder(&bytes).U32(Crc32c(body));
  const std::string name = Concat(Prefix(*loaded_for_), revision_, "x", Crc32c(body));
  if (volume_->store().Put(name, bytes + body).ok() && !names_.empty()) {
    (void)volume_->store().Delete(names_);
    names_.clear();
  }
  names_.push_back(name);
}

absl::Status Schedules::ForEach(const std::vector<uint32_t>& maintained, Work work) {
  // Another server may get on with those.
  std::erase_if(schedules_,
                [&](const auto& one) { return std::ranges::count(maintained, one.first) == 0; });
  if (!context_.volumes->ready().ok()) return absl::OkStatus();
  absl::Status problem;
  for (const uint32_t number : maintained) {
    const absl::StatusOr<Volume*> volume = context_.volumes->Numbered(number);
    if (!volume.ok() || !(*volume)->status().readable) continue;
    const auto at =
        schedules_.try_emplace(number, context_, *volume, duty_, period_, first_delay_).first;
    problem.Update(work(*volume, &at->second));
  }
  return problem;
}

absl::Status Schedules::RunIfDue(const std::vector<uint32_t>& maintained, Work work) {
  return ForEach(maintained, [&](Volume* volume, Schedule* schedule) -> absl::Status {
    JFS_ASSIGN_OR_RETURN(const bool due, schedule->IsDue());
    if (!due) return absl::OkStatus();
    absl::Status done = work(volume, schedule);
    if (context_.tasks->stopped()) return done;
    schedule->Begin();
    schedule->Save();
    return done;
  });
}

}  // namespace jfs::blocks
