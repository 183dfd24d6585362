#include "core/blocks/replica_map.h"

#include <algorithm>

#include "core/base/concat.h"
#include "core/base/status_macros.h"

namespace jfs::blocks {
namespace {

// An owner can be busy with the block store. After this time its client has given up, too.
constexpr Duration kReleaseTimeout = 60 * kSecond;
constexpr size_t kMostFinalLengths = 100'000;

}  // namespace

ReplicaMap::ReplicaMap(Env* env, std::vector<Disk*> disks, uint64_t reserve_bytes, PlantedBugs bugs)
    : env_(env),
      disks_(std::move(disks)),
      reserve_bytes_(reserve_bytes),
      bugs_(bugs),
      spares_(env),
      monitor_(env->NewMonitor()) {}

absl::StatusOr<std::unique_ptr<ReplicaMap>> ReplicaMap::Open(Env* env, std::vector<Disk*> disks,
                                                             uint64_t reserve_bytes,
                                                             PlantedBugs bugs) {
  std::unique_ptr<ReplicaMap> map(new ReplicaMap(env, std::move(disks), reserve_bytes, bugs));
  for (Disk* const disk : map->disks_) JFS_RETURN_IF_ERROR(map->Scan(disk));
  return map;
}

absl::Status ReplicaMap::Scan(Disk* disk) {
  JFS_ASSIGN_OR_RETURN(const std::vector<ns::BlockId> ids, ReplicaFiles::List(disk));
  for (const ns::BlockId id : ids) {
    JFS_ASSIGN_OR_RETURN(const ReplicaFiles files, ReplicaFiles::Open(disk, id));
    const absl::StatusOr<OpenBlock> header = files.ReadHeader();
    if (absl::IsNotFound(header.status())) {
      JFS_RETURN_IF_ERROR(ReplicaFiles::Remove(disk, id));
      continue;
    }
    if (absl::IsDataLoss(header.status())) {
      env_->Log(Env::Severity::kError, MessageOf(header.status()));
      JFS_ASSIGN_OR_RETURN(const std::string path, ReplicaFiles::Quarantine(disk, {.id = id}));
      ReportQuarantine(id, path);
      continue;
    }
    JFS_RETURN_IF_ERROR(header.status());
    JFS_RETURN_IF_ERROR(
        AddFound({.disk = disk, .block = *header, .restarted = true, .used = env_->Now()}));
  }
  return absl::OkStatus();
}

absl::Status ReplicaMap::AddFound(Entry found) {
  const ns::BlockId id = found.block.id;
  std::shared_ptr<Entry>& entry = entries_[id];
  if (entry == nullptr) {
    entry = std::make_shared<Entry>(std::move(found));
    return absl::OkStatus();
  }
  // A power cut has undone the removal of a replica on another disk.
  const auto rank = [&](const Entry& one) -> absl::StatusOr<std::pair<uint64_t, uint64_t>> {
    JFS_ASSIGN_OR_RETURN(const ReplicaFiles files, ReplicaFiles::Open(one.disk, id));
    JFS_ASSIGN_OR_RETURN(const OpenBlock block, files.Check());
    return std::pair(block.generation_stamp, block.bytes);
  };
  JFS_ASSIGN_OR_RETURN(const auto found_rank, rank(found));
  JFS_ASSIGN_OR_RETURN(const auto known_rank, rank(*entry));
  if (found_rank > known_rank) std::swap(found, *entry);
  return ReplicaFiles::Remove(found.disk, id);
}

void ReplicaMap::ReportQuarantine(ns::BlockId id, const std::string& path) {
  env_->Count(Event::kReplicaQuarantined, 1);
  env_->Log(Env::Severity::kError,
            Concat("the replica of block ", id, " may have acknowledged bytes that its file ",
                   "lacks. It is kept as ", path,
                   "; see 'lost+found' in docs/operating/data-servers.md"));
}

// REQUIRES: the monitor is held. It is released while the files are read.
absl::Status ReplicaMap::Load(ns::BlockId id, Entry* entry) {
  while (entry->loading) monitor_->WaitUntil(kNever);
  if (entry->disk == nullptr || entry->files != nullptr) return absl::OkStatus();
  entry->loading = true;
  monitor_->Unlock();
  absl::StatusOr<ReplicaFiles> files = ReplicaFiles::Open(entry->disk, id);
  const absl::StatusOr<OpenBlock> block = files.ok() ? files->Check(bugs_) : files.status();
  monitor_->Lock();
  entry->loading = false;
  monitor_->NotifyAll();
  JFS_RETURN_IF_ERROR(block.status());
  entry->block = *block;
  entry->files = std::make_shared<ReplicaFiles>(*std::move(files));
  // The process before this one may have seen a sync fail.
  entry->files->Distrust();
  return absl::OkStatus();
}

absl::StatusOr<std::optional<Replica>> ReplicaMap::Look(ns::BlockId id) {
  const MonitorLock lock(*monitor_);
  const auto at = entries_.find(id);
  if (at == entries_.end()) return std::nullopt;
  const std::shared_ptr<Entry> entry = at->second;
  JFS_RETURN_IF_ERROR(Load(id, entry.get()));
  if (entry->files == nullptr) return std::nullopt;
  if (entry->hidden) return std::nullopt;
  entry->looked_at = true;
  return Replica{entry->block, entry->visible, entry->restarted, entry->files};
}

absl::StatusOr<ReplicaMap::Claim> ReplicaMap::Take(ns::BlockId id,
                                                   std::function<void()> interrupt) {
  const Micros deadline = env_->Now() + kReleaseTimeout;
  const MonitorLock lock(*monitor_);
  while (true) {
    std::shared_ptr<Entry>& entry = entries_[id];
    if (entry == nullptr) entry = std::make_shared<Entry>();
    if (!entry->taken) {
      entry->taken = true;
      entry->interrupt = std::move(interrupt);
      return Claim(this, id, entry);
    }
    if (entry->interrupt) {
      env_->Count(Event::kWriterReplaced, 1);
      std::exchange(entry->interrupt, nullptr)();
    }
    if (!monitor_->WaitUntil(deadline)) {
      return absl::DeadlineExceededError(
          Concat("block ", id, " is in use: its last writer still waits for the block store"));
    }
  }
}

std::optional<ReplicaMap::Claim> ReplicaMap::TakeIdle(const OpenBlock& listed) {
  const MonitorLock lock(*monitor_);
  const auto at = entries_.find(listed.id);
  if (at == entries_.end() || at->second->taken ||
      at->second->block.generation_stamp != listed.generation_stamp) {
    return std::nullopt;
  }
  at->second->taken = true;
  return Claim(this, listed.id, at->second);
}

std::vector<OpenBlock> ReplicaMap::ListIdle(Duration idle) {
  const MonitorLock lock(*monitor_);
  const Micros now = env_->Now();
  std::vector<OpenBlock> blocks;
  for (const auto& [id, entry] : entries_) {
    if (!entry->taken && now - entry->used >= idle) blocks.push_back(entry->block);
  }
  return blocks;
}

void ReplicaMap::BeginAt(uint64_t stamp) {
  const MonitorLock lock(*monitor_);
  known_from_ = stamp;
  // They may be those of another cluster.
  final_lengths_.clear();
  final_order_.clear();
  fenced_through_ = 0;
  final_lengths_.clear();
  final_order_.clear();
}

bool ReplicaMap::KnowsHistory(uint64_t generation_stamp) {
  const MonitorLock lock(*monitor_);
  return generation_stamp >= known_from_;
}

std::optional<uint64_t> ReplicaMap::FindFinalLength(ns::BlockId id, uint64_t generation_stamp,
                                                    uint64_t* final_stamp) {
  const MonitorLock lock(*monitor_);
  const auto at = final_lengths_.find(id);
  if (at == final_lengths_.end() || at->second.generation_stamp < generation_stamp) {
    return std::nullopt;
  }
  if (final_stamp != nullptr) *final_stamp = at->second.generation_stamp;
  return at->second.bytes;
}

// REQUIRES: the monitor is held.
void ReplicaMap::Remember(ns::BlockId id, FinalLength length) {
  if (final_lengths_.insert_or_assign(id, length).second) final_order_.push_back(id);
  if (final_order_.size() <= kMostFinalLengths) return;
  const FinalLength oldest = final_lengths_.extract(final_order_.front()).mapped();
  final_order_.pop_front();
  known_from_ = std::max(known_from_, oldest.generation_stamp + 1);
}

void ReplicaMap::Fence(uint64_t generation_stamp) {
  const MonitorLock lock(*monitor_);
  fenced_through_ = std::max(fenced_through_, generation_stamp);
}

bool ReplicaMap::MayHaveEnded(ns::BlockId id, uint64_t generation_stamp) {
  const MonitorLock lock(*monitor_);
  return generation_stamp < known_from_ || generation_stamp <= fenced_through_ ||
         final_lengths_.contains(id);
}

absl::StatusOr<Disk*> ReplicaMap::ChooseDisk(uint64_t bytes) {
  size_t first = 0;
  {
    const MonitorLock lock(*monitor_);
    first = next_disk_++;
  }
  uint64_t most = 0;
  absl::Status failure;
  for (size_t i = 0; i < disks_.size(); ++i) {
    Disk* const disk = disks_[(first + i) % disks_.size()];
    const absl::StatusOr<Disk::Space> space = disk->GetSpace();
    failure.Update(space.status());
    if (!space.ok()) continue;
    if (space->free >= reserve_bytes_ + bytes) return disk;
    most = std::max(most, space->free);
  }
  JFS_RETURN_IF_ERROR(failure);
  return absl::ResourceExhaustedError(
      Concat("there is no room for a block of ", bytes,
             " bytes: the emptiest disk of storage.temp-data-dirs has ", most,
             " bytes free, and storage.disk.reserve-bytes keeps ", reserve_bytes_));
}

ReplicaMap::Totals ReplicaMap::GetTotals() {
  Totals totals;
  for (Disk* const disk : disks_) {
    const Disk::Space space = disk->GetSpace().value_or(Disk::Space());
    totals.capacity += space.capacity;
    totals.free += space.free - std::min(space.free, reserve_bytes_);
    // Counted each time, because an operator removes these files by hand.
    totals.quarantined += ReplicaFiles::CountQuarantined(disk).value_or(0);
  }
  const MonitorLock lock(*monitor_);
  for (const auto& [id, entry] : entries_) {
    ++totals.replicas;
    totals.written += entry->taken ? 1 : 0;
    totals.bytes += entry->block.bytes;
  }
  return totals;
}

// ---- Claims ----

ReplicaMap::Claim::~Claim() {
  if (entry_ == nullptr) return;
  if (entry_->hidden) Remove(std::nullopt);
  const MonitorLock lock(*map_->monitor_);
  entry_->taken = false;
  entry_->interrupt = nullptr;
  entry_->used = map_->env_->Now();
  if (entry_->disk == nullptr) map_->entries_.erase(id_);
  map_->monitor_->NotifyAll();
}

absl::StatusOr<std::optional<Replica>> ReplicaMap::Claim::Look() { return map_->Look(id_); }

std::optional<OpenBlock> ReplicaMap::Claim::header() const {
  const MonitorLock lock(*map_->monitor_);
  if (entry_->disk == nullptr) return std::nullopt;
  return entry_->block;
}

absl::Status ReplicaMap::Claim::Create(const OpenBlock& block, uint64_t bytes, bool hidden) {
  JFS_ASSIGN_OR_RETURN(Disk* const disk, map_->ChooseDisk(bytes));
  Remove(std::nullopt);
  JFS_ASSIGN_OR_RETURN(
      ReplicaFiles files,
      ReplicaFiles::Create(disk, id_, hidden ? OpenBlock() : block, &map_->spares_));
  const MonitorLock lock(*map_->monitor_);
  entry_->disk = disk;
  entry_->files = std::make_shared<ReplicaFiles>(std::move(files));
  entry_->block = block;
  entry_->hidden = hidden;
  return absl::OkStatus();
}

absl::Status ReplicaMap::Claim::Reveal(OpenBlock* block, uint64_t visible) {
  // Otherwise a server that starts after a crash could take an incomplete copy for the replica.
  JFS_RETURN_IF_ERROR(files().Sync(block));
  JFS_RETURN_IF_ERROR(files().WriteHeader(*block));
  const MonitorLock lock(*map_->monitor_);
  entry_->block = *block;
  entry_->visible = visible;
  entry_->hidden = false;
  return absl::OkStatus();
}

absl::Status ReplicaMap::Claim::Continue(const OpenBlock& block) {
  JFS_ASSIGN_OR_RETURN(ReplicaFiles continued, files().Continue(block));
  const MonitorLock lock(*map_->monitor_);
  entry_->files = std::make_shared<ReplicaFiles>(std::move(continued));
  entry_->block = block;
  return absl::OkStatus();
}

bool ReplicaMap::Claim::HasSpareRoom() const {
  const absl::StatusOr<Disk::Space> space = entry_->disk->GetSpace();
  return space.ok() && space->free >= map_->reserve_bytes_ + space->capacity / 10;
}

void ReplicaMap::Claim::Confirm(uint64_t acknowledged) {
  const MonitorLock lock(*map_->monitor_);
  entry_->restarted = false;
  entry_->visible = std::clamp(entry_->visible, acknowledged, entry_->block.bytes);
}

void ReplicaMap::Claim::Publish(const OpenBlock& block) {
  const MonitorLock lock(*map_->monitor_);
  entry_->block = block;
}

void ReplicaMap::Claim::MakeVisible(uint64_t bytes) {
  const MonitorLock lock(*map_->monitor_);
  entry_->visible = std::max(entry_->visible, bytes);
}

void ReplicaMap::Claim::EndInterrupts() {
  const MonitorLock lock(*map_->monitor_);
  entry_->interrupt = nullptr;
}

void ReplicaMap::Claim::Recheck() {
  files().Distrust();
  const absl::StatusOr<OpenBlock> checked = files().Check(map_->bugs_);
  // Other errors can pass.
  if (!checked.ok() && !absl::IsDataLoss(checked.status())) return;
  OpenBlock intact = checked.value_or(OpenBlock());
  const MonitorLock lock(*map_->monitor_);
  const OpenBlock& known = entry_->block;
  if (intact.bytes >= known.bytes) return;
  intact.file_id = known.file_id;
  intact.id = known.id;
  intact.generation_stamp = known.generation_stamp;
  intact.volume = known.volume;
  intact.corrupt = true;
  entry_->block = intact;
}

ReplicaMap::Entry ReplicaMap::Claim::Clear(std::optional<uint64_t> final_bytes) {
  const MonitorLock lock(*map_->monitor_);
  while (entry_->loading) map_->monitor_->WaitUntil(kNever);
  if (final_bytes.has_value()) map_->Remember(id_, {entry_->block.generation_stamp, *final_bytes});
  return std::exchange(*entry_, Entry{.taken = true, .interrupt = entry_->interrupt});
}

void ReplicaMap::Claim::Remove(std::optional<uint64_t> final_bytes) {
  const Entry old = Clear(final_bytes);
  // What cannot be removed now is found after the next start, and cleaned then.
  if (old.files != nullptr && !old.looked_at) {
    (void)old.files->Retire(&map_->spares_);
  } else if (old.disk != nullptr) {
    (void)ReplicaFiles::Remove(old.disk, id_);
  }
}

absl::Status ReplicaMap::Claim::Quarantine(uint64_t final_bytes) {
  JFS_ASSIGN_OR_RETURN(const std::string path, ReplicaFiles::Quarantine(entry_->disk, *header()));
  Clear(final_bytes);
  map_->ReportQuarantine(id_, path);
  return absl::OkStatus();
}

absl::Status ReplicaMap::Claim::QuarantineCopy() {
  JFS_ASSIGN_OR_RETURN(const std::string path, files().QuarantineCopy(entry_->block));
  map_->ReportQuarantine(id_, path);
  return absl::OkStatus();
}

}  // namespace jfs::blocks
