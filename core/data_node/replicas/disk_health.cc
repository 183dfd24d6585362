#include "core/data_node/replicas/disk_health.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/data_node/replicas/replica_files.h"

namespace jfs::blocks {
namespace {

// A writer of larger blocks cannot make a disk count as full for all others.
constexpr uint64_t kUsualBlockBytes = 256 << 20;

}  // namespace

Staging DiskHealth::Status::staging() const {
  if (!scanned || !failure.ok() || full) return Staging::kNone;
  return slow ? Staging::kSlow : Staging::kGood;
}

std::string DiskHealth::Status::problem() const {
  if (!failure.ok()) return Concat("failed disk ", disk->path(), ": ", failure.message());
  if (!unreadable.ok())
    return Concat("unreadable replica on disk ", disk->path(), ": ", unreadable.message());
  return full || slow ? Concat(full ? "full" : "slow", " disk ", disk->path()) : "";
}

DiskHealth::DiskHealth(Env* env, const std::vector<Disk*>& disks, uint64_t reserve_bytes)
    : env_(env), reserve_bytes_(reserve_bytes), monitor_(env->NewMonitor()) {
  for (Disk* const disk : disks) entries_.push_back({.status = {.disk = disk}});
}

DiskHealth::Entry& DiskHealth::EntryOf(const Disk* disk) {
  return *std::ranges::find(entries_, disk, [](const Entry& one) { return one.status.disk; });
}

DiskHealth::Status DiskHealth::Describe(const Entry& entry) const {
  Status status = entry.status;
  status.full = status.free == 0 || status.free < entry.wanted_bytes;
  status.slow = status.slow || entry.writes.slow(env_->Now()) || env_->Now() > entry.slow_from;
  return status;
}

DiskHealth::Status DiskHealth::StatusOf(const Disk* disk) {
  const MonitorLock lock(*monitor_);
  return Describe(EntryOf(disk));
}

std::vector<DiskHealth::Status> DiskHealth::all() {
  const MonitorLock lock(*monitor_);
  std::vector<Status> out;
  out.reserve(entries_.size());
  for (const Entry& entry : entries_) out.push_back(Describe(entry));
  return out;
}

void DiskHealth::SetScanned(const Disk* disk, bool scanned) {
  const MonitorLock lock(*monitor_);
  EntryOf(disk).status.scanned = scanned;
}

void DiskHealth::SetUnreadable(const Disk* disk, absl::Status why) {
  const MonitorLock lock(*monitor_);
  Status& status = EntryOf(disk).status;
  const bool is_news = status.unreadable.ok() && !why.ok();
  status.unreadable = std::move(why);
  if (is_news) env_->Log(Env::Severity::kError, status.problem());
}

void DiskHealth::Count(Entry* entry, Duration latency, Duration allowed) {
  const Micros now = env_->Now();
  if (!entry->writes.Count(now, latency, allowed)) return;
  const std::string& path = entry->status.disk->path();
  if (!entry->writes.slow(now))
    return env_->Log(Env::Severity::kInfo, Concat("disk ", path, " is fast again"));
  env_->Log(Env::Severity::kWarning, Concat("slow disk ", path, ": writes or syncs keep taking ",
                                            latency / kMillisecond, " ms, so new blocks avoid it"));
}

void DiskHealth::NoteSync(const Disk* disk, uint64_t bytes, Duration latency) {
  const MonitorLock lock(*monitor_);
  Count(&EntryOf(disk), latency, SlowWatch::kDiskOrPeer.For(bytes));
}

void DiskHealth::NoteWrite(const Disk* disk, uint64_t bytes, Duration latency) {
  if (latency > SlowWatch::kDiskOrPeer.For(bytes)) NoteSync(disk, bytes, latency);
}

void DiskHealth::NoteResult(Disk* disk, const absl::Status& result) {
  const MonitorLock lock(*monitor_);
  Status& status = EntryOf(disk).status;
  const bool failed_before = !status.failure.ok();
  const bool only_full = absl::IsResourceExhausted(result) && status.scanned && status.free == 0;
  status.failure = only_full ? absl::OkStatus() : result;
  if (status.failure.ok() != failed_before) return;
  env_->Log(failed_before ? Env::Severity::kInfo : Env::Severity::kError,
            failed_before ? Concat("disk ", disk->path(), " works again") : status.problem());
}

absl::StatusOr<uint64_t> DiskHealth::Measure(Disk* disk) {
  JFS_ASSIGN_OR_RETURN(const Disk::Space space, disk->GetSpace());
  const MonitorLock lock(*monitor_);
  Status& status = EntryOf(disk).status;
  status.capacity = space.capacity;
  status.free = space.free - std::min(space.free, reserve_bytes_);
  return space.free;
}

absl::Status DiskHealth::Check(Disk* disk, absl::FunctionRef<absl::Status()> probe) {
  {
    const MonitorLock lock(*monitor_);
    EntryOf(disk).slow_from = env_->Now() + kSlowCheck;
  }
  const Micros began = env_->Now();
  absl::Status result = probe();
  const Duration latency = env_->Now() - began;
  result.Update(Measure(disk).status());
  NoteResult(disk, result);
  // Counted each time, because an operator removes these files by hand.
  const absl::StatusOr<uint32_t> quarantined = ReplicaFiles::CountQuarantined(disk);
  const MonitorLock lock(*monitor_);
  Entry& entry = EntryOf(disk);
  entry.status.quarantined = quarantined.value_or(entry.status.quarantined);
  entry.status.slow = env_->Now() > std::exchange(entry.slow_from, kNever);
  // A slow disk gets no writers, so only the probe can show that it has recovered. It syncs twice.
  if (entry.writes.slow(env_->Now()) && result.ok())
    Count(&entry, latency, SlowWatch::kDiskOrPeer.latency);
  return result;
}

absl::StatusOr<Disk*> DiskHealth::Choose(uint64_t bytes,
                                         absl::FunctionRef<absl::Status(Disk*)> use) {
  std::vector<Status> disks = all();
  {
    const MonitorLock lock(*monitor_);
    std::rotate(disks.begin(), disks.begin() + static_cast<ptrdiff_t>(turn_++ % disks.size()),
                disks.end());
  }
  std::ranges::stable_sort(disks, {}, &Status::staging);
  absl::Status failure;
  std::optional<uint64_t> most;  // free bytes of the disks without room
  for (const Status& one : disks) {
    if (!one.scanned) continue;
    const absl::StatusOr<uint64_t> free = Measure(one.disk);
    if (free.ok() && *free < reserve_bytes_ + bytes) {
      most = std::max(most.value_or(0), *free);
      const MonitorLock lock(*monitor_);
      EntryOf(one.disk).wanted_bytes = std::min(bytes, kUsualBlockBytes);
      continue;
    }
    failure = free.ok() ? use(one.disk) : free.status();
    if (failure.ok()) {
      // So the disk counts as full before it has to refuse such a block.
      const MonitorLock lock(*monitor_);
      uint64_t& wanted = EntryOf(one.disk).wanted_bytes;
      wanted = std::max(wanted, std::min(bytes, kUsualBlockBytes));
      return one.disk;
    }
    NoteResult(one.disk, failure);
  }
  if (!most.has_value()) return failure.ok() ? absl::UnavailableError("no disk works") : failure;
  return absl::ResourceExhaustedError(
      Concat("there is no room for a block of ", bytes,
             " bytes: the emptiest disk of storage.temp-data-dirs has ", *most,
             " bytes free, and storage.disk.reserve-bytes keeps ", reserve_bytes_));
}

}  // namespace jfs::blocks
