#include "core/data_node/replicas/replica_map.h"

#include <algorithm>

#include "core/base/concat.h"
#include "core/base/knobs.h"
#include "core/base/status_macros.h"

namespace jfs::blocks {
namespace {

// An owner can be busy with the block store. After this time its client has given up, too.
constexpr Duration kReleaseTimeout = 60 * kSecond;

}  // namespace

ReplicaMap::ReplicaMap(Env* env, const std::vector<Disk*>& disks, uint64_t reserve_bytes,
                       PlantedBugs bugs)
    : env_(env),
      disks_(env, disks, reserve_bytes),
      reserve_bytes_(reserve_bytes),
      bugs_(bugs),
      spares_(env),
      monitor_(env->NewMonitor()) {}

absl::StatusOr<std::unique_ptr<ReplicaMap>> ReplicaMap::Open(Env* env,
                                                             const std::vector<Disk*>& disks,
                                                             uint64_t reserve_bytes,
                                                             PlantedBugs bugs) {
  std::unique_ptr<ReplicaMap> map(new ReplicaMap(env, disks, reserve_bytes, bugs));
  absl::Status any = absl::InvalidArgumentError("there is no disk");
  for (Disk* const disk : disks) {
    const absl::Status scanned = map->disks_.Check(disk, [&] { return map->Scan(disk); });
    if (!any.ok()) any = scanned;
  }
  JFS_RETURN_IF_ERROR(any);
  return map;
}

absl::Status ReplicaMap::Scan(Disk* disk) {
  std::vector<ns::BlockId> ids;
  // Listing removes temporary files, which a disk in use has for good reasons.
  if (disks_.StatusOf(disk).scanned) {
    ids = ListSkipped(disk);
  } else {
    JFS_ASSIGN_OR_RETURN(ids, ReplicaFiles::List(disk));
    const MonitorLock lock(*monitor_);
    std::erase_if(skipped_[disk->path()],
                  [&](const auto& one) { return !std::ranges::binary_search(ids, one.first); });
  }
  for (const ns::BlockId id : ids) {
    const absl::StatusOr<std::optional<OpenBlock>> header = Examine(disk, id);
    absl::Status added = header.status();
    if (header.ok() && header->has_value()) {
      added = AddFound({.disk = disk, .block = **header, .restarted = true, .used = env_->Now()});
      // If it were skipped, nobody could take the block from its writer.
      if (absl::IsAborted(added)) return added;
    }
    const MonitorLock lock(*monitor_);
    if (added.ok()) {
      skipped_[disk->path()].erase(id);
    } else {
      skipped_[disk->path()][id] = added;
    }
  }
  absl::Status unreadable;
  {
    const MonitorLock lock(*monitor_);
    for (const auto& [id, why] : skipped_[disk->path()]) unreadable.Update(why);
  }
  disks_.SetUnreadable(disk, std::move(unreadable));
  disks_.SetScanned(disk, true);
  return absl::OkStatus();
}

absl::StatusOr<std::optional<OpenBlock>> ReplicaMap::Examine(Disk* disk, ns::BlockId id) {
  const absl::StatusOr<ReplicaFiles> files = ReplicaFiles::Open(disk, id);
  // An operator has removed it, or an earlier attempt has quarantined its bytes.
  if (absl::IsNotFound(files.status())) return std::nullopt;
  JFS_RETURN_IF_ERROR(files.status());
  const absl::StatusOr<OpenBlock> header = files->ReadHeader();
  if (header.ok()) return *header;
  if (absl::IsNotFound(header.status())) {
    (void)ReplicaFiles::Remove(disk, id);
    Forget(disk, id);
    return std::nullopt;
  }
  if (!absl::IsDataLoss(header.status())) return header.status();
  // Also if the move fails halfway: the block is then skipped until its files are gone.
  Forget(disk, id);
  JFS_ASSIGN_OR_RETURN(const std::string path, ReplicaFiles::Quarantine(disk, {.id = id}));
  env_->Log(Env::Severity::kError, MessageOf(header.status()));
  ReportQuarantine(id, path);
  return std::nullopt;
}

void ReplicaMap::Forget(const Disk* disk, ns::BlockId id) {
  const MonitorLock lock(*monitor_);
  const auto at = entries_.find(id);
  if (at == entries_.end() || at->second->disk != disk || at->second->files != nullptr) return;
  at->second->gone = true;
  if (!at->second->taken) entries_.erase(at);
}

std::vector<ns::BlockId> ReplicaMap::ListSkipped(const Disk* disk) {
  const MonitorLock lock(*monitor_);
  std::vector<ns::BlockId> ids;
  for (const auto& [id, why] : skipped_[disk->path()]) {
    const auto known = entries_.find(id);
    if (known == entries_.end() || !known->second->taken) ids.push_back(id);
  }
  return ids;
}

absl::Status ReplicaMap::AddFound(Entry found) {
  const ns::BlockId id = found.block.id;
  Entry known;
  {
    const MonitorLock lock(*monitor_);
    const auto [at, is_new] = entries_.try_emplace(id, std::make_shared<Entry>(found));
    if (is_new || at->second->disk == found.disk) return absl::OkStatus();
    known = *at->second;
  }
  // A power cut has undone the removal of a replica, or a failed disk has prevented it.
  if (known.hidden || known.block.generation_stamp <= found.block.generation_stamp) {
    std::optional<Claim> claim = known.disk == nullptr ? std::nullopt : TakeIdle(known.block);
    if (!claim.has_value()) return absl::AbortedError(Concat("block ", id, " is in use"));
    // Repeated attempts must not keep the cleaner away.
    claim->is_use_ = false;
    using Rank = std::optional<std::pair<uint64_t, uint64_t>>;
    const auto rank = [&](const Entry& one) -> absl::StatusOr<Rank> {
      // A replica that is gone or has a corrupt header loses, as it would at a start.
      JFS_ASSIGN_OR_RETURN(const std::optional<OpenBlock> header, Examine(one.disk, id));
      if (!header.has_value()) return Rank();
      JFS_ASSIGN_OR_RETURN(ReplicaFiles files, ReplicaFiles::Open(one.disk, id));
      JFS_ASSIGN_OR_RETURN(const OpenBlock block, files.Recover());
      return Rank({block.generation_stamp, block.bytes});
    };
    JFS_ASSIGN_OR_RETURN(const Rank found_rank, rank(found));
    JFS_ASSIGN_OR_RETURN(const Rank known_rank, rank(known));
    if (found_rank > known_rank) {
      const MonitorLock lock(*monitor_);
      lock.Await([&] { return !claim->entry_->loading; });
      found.taken = true;
      std::swap(found, *claim->entry_);
    }
    // The claim keeps a writer from creating these files again meanwhile.
    (void)ReplicaFiles::Remove(found.disk, id);
    return absl::OkStatus();
  }
  (void)ReplicaFiles::Remove(found.disk, id);
  return absl::OkStatus();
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
  const absl::StatusOr<OpenBlock> block = files.ok() ? files->Recover(bugs_) : files.status();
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

absl::StatusOr<std::optional<Replica>> ReplicaMap::Look(ns::BlockId id, uint64_t stale_before) {
  const MonitorLock lock(*monitor_);
  const auto at = entries_.find(id);
  if (at == entries_.end()) return std::nullopt;
  const std::shared_ptr<Entry> entry = at->second;
  const absl::Status loaded = Load(id, entry.get());
  if (entry->block.generation_stamp >= stale_before) JFS_RETURN_IF_ERROR(loaded);
  if (entry->files == nullptr) return std::nullopt;
  if (entry->hidden) return std::nullopt;
  entry->looked_at = true;
  return Replica{entry->block, entry->visible, entry->restarted, entry->files};
}

absl::StatusOr<ReplicaMap::Claim> ReplicaMap::Take(ns::BlockId id, std::optional<Writer> writer) {
  const Micros deadline = env_->Now() + kReleaseTimeout;
  const MonitorLock lock(*monitor_);
  while (true) {
    // A writer would replace its files, and a block recovery would not count its bytes.
    for (const auto& [path, skipped] : skipped_) {
      const auto at = skipped.find(id);
      if (at == skipped.end()) continue;
      return absl::UnavailableError(Concat("its replica cannot be read: ", at->second.message()));
    }
    std::shared_ptr<Entry>& entry = entries_[id];
    if (entry == nullptr) entry = std::make_shared<Entry>();
    if (!entry->taken) {
      entry->taken = true;
      entry->writer = std::move(writer);
      return Claim(this, id, entry);
    }
    if (entry->writer.has_value()) {
      env_->Count(Event::kWriterReplaced, 1);
      std::exchange(entry->writer, std::nullopt)->interrupt();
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

bool ReplicaMap::HasHadReplica() {
  const MonitorLock lock(*monitor_);
  return !entries_.empty() || !final_lengths_.empty() ||
         std::ranges::any_of(skipped_, [](const auto& disk) { return !disk.second.empty(); });
}

void ReplicaMap::BeginAt(uint64_t stamp) {
  const MonitorLock lock(*monitor_);
  known_from_ = stamp;
  // They may be those of another cluster.
  final_lengths_.clear();
  final_order_.clear();
  fenced_through_ = 0;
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
  if (!Exceeds(Knob::kFinalLengths, final_order_.size())) return;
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

std::vector<ReplicaMap::Listed> ReplicaMap::List() {
  const MonitorLock lock(*monitor_);
  std::vector<Listed> all;
  for (const auto& [id, entry] : entries_) {
    all.push_back({entry->block, entry->taken, std::nullopt, entry->disk});
    all.back().block.id = id;
    if (entry->writer.has_value()) all.back().writer = entry->writer->granted;
  }
  return all;
}

bool ReplicaMap::IsPipelineBroken(ns::BlockId id) {
  const MonitorLock lock(*monitor_);
  const auto at = entries_.find(id);
  return at != entries_.end() && at->second->pipeline_broken;
}

void ReplicaMap::Evict(ns::BlockId id, Eviction how, std::optional<uint64_t> stamp) {
  const MonitorLock lock(*monitor_);
  const auto at = entries_.find(id);
  if (at == entries_.end() || !at->second->writer.has_value()) return;
  if (stamp.has_value() && stamp != at->second->writer->granted.generation_stamp) return;
  at->second->eviction = how;
  std::exchange(at->second->writer, std::nullopt)->interrupt();
}

ReplicaMap::Totals ReplicaMap::GetTotals(const Disk* disk) {
  Totals totals;
  const MonitorLock lock(*monitor_);
  for (const auto& [id, entry] : entries_) {
    if (disk != nullptr && entry->disk != disk) continue;
    ++totals.replicas;
    totals.written += entry->taken ? 1 : 0;
    totals.bytes += entry->block.local_bytes();
  }
  return totals;
}

// ---- Claims ----

ReplicaMap::Claim::~Claim() {
  if (entry_ == nullptr) return;
  if (entry_->hidden) Remove(std::nullopt);
  const MonitorLock lock(*map_->monitor_);
  entry_->taken = false;
  entry_->pipeline_broken = false;
  entry_->eviction = Eviction::kNone;
  entry_->writer.reset();
  if (is_use_) entry_->used = map_->env_->Now();
  if (entry_->disk == nullptr || (entry_->gone && entry_->files == nullptr))
    map_->entries_.erase(id_);
  map_->monitor_->NotifyAll();
}

absl::StatusOr<std::optional<Replica>> ReplicaMap::Claim::Look() { return map_->Look(id_); }

std::optional<OpenBlock> ReplicaMap::Claim::header() const {
  const MonitorLock lock(*map_->monitor_);
  if (entry_->disk == nullptr) return std::nullopt;
  return entry_->block;
}

Eviction ReplicaMap::Claim::eviction() const {
  const MonitorLock lock(*map_->monitor_);
  return entry_->eviction;
}

void ReplicaMap::Claim::NoteBrokenPipeline() {
  const MonitorLock lock(*map_->monitor_);
  entry_->pipeline_broken = true;
}

absl::Status ReplicaMap::Claim::Create(const OpenBlock& block, uint64_t bytes, bool hidden) {
  absl::StatusOr<ReplicaFiles> files;
  const auto create = [&](Disk* disk) {
    Remove(std::nullopt);
    files = ReplicaFiles::Create(disk, id_, hidden ? OpenBlock{.prefix = block.prefix} : block,
                                 &map_->spares_);
    return files.status();
  };
  JFS_ASSIGN_OR_RETURN(Disk* const disk, map_->disks_.Choose(bytes, create));
  const MonitorLock lock(*map_->monitor_);
  entry_->disk = disk;
  entry_->files = std::make_shared<ReplicaFiles>(*std::move(files));
  entry_->block = block;
  entry_->hidden = hidden;
  return absl::OkStatus();
}

absl::Status ReplicaMap::Claim::Reveal(OpenBlock* block, uint64_t visible) {
  JFS_RETURN_IF_ERROR(files().EndCopy(block));
  const MonitorLock lock(*map_->monitor_);
  entry_->block = *block;
  entry_->visible = visible;
  entry_->hidden = false;
  return absl::OkStatus();
}

absl::Status ReplicaMap::Claim::MoveToAnotherDisk(const OpenBlock& block) {
  absl::Status failure = absl::UnavailableError("no other disk works");
  for (const DiskHealth::Status& other : map_->disks_.all()) {
    if (other.disk == entry_->disk || other.staging() != Staging::kGood) continue;
    // The copy that the scan has skipped there may be the better one.
    if (const MonitorLock lock(*map_->monitor_); map_->skipped_[other.disk->path()].contains(id_))
      continue;
    absl::StatusOr<ReplicaFiles> moved = files().ContinueOn(other.disk, block);
    failure = moved.status();
    (void)ReplicaFiles::Remove(moved.ok() ? entry_->disk : other.disk, id_);
    if (!moved.ok()) continue;
    const MonitorLock lock(*map_->monitor_);
    entry_->disk = other.disk;
    entry_->files = std::make_shared<ReplicaFiles>(*std::move(moved));
    entry_->block = block;
    break;
  }
  return failure;
}

absl::Status ReplicaMap::Claim::Continue(const OpenBlock& block) {
  if (map_->disks_.StatusOf(entry_->disk).staging() == Staging::kNone &&
      MoveToAnotherDisk(block).ok())
    return absl::OkStatus();
  // If another disk has been mounted there, only our descriptors still reach the bytes.
  const bool detached = absl::IsNotFound(ReplicaFiles::Open(entry_->disk, id_).status());
  JFS_ASSIGN_OR_RETURN(ReplicaFiles continued, detached ? files().ContinueOn(entry_->disk, block)
                                                        : files().Continue(block));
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
  entry_->writer.reset();
}

bool ReplicaMap::Claim::Recheck() {
  files().Distrust();
  const absl::StatusOr<OpenBlock> checked = files().Check(map_->bugs_);
  // Other errors can pass.
  if (!checked.ok() && !absl::IsDataLoss(checked.status())) return false;
  const MonitorLock lock(*map_->monitor_);
  const OpenBlock& known = entry_->block;
  OpenBlock intact = checked.value_or(OpenBlock{
      .bytes = known.prefix.bytes, .crc32c = known.prefix.crc32c, .prefix = known.prefix});
  if (intact.bytes >= known.bytes) return true;
  intact.file_id = known.file_id;
  intact.id = known.id;
  intact.generation_stamp = known.generation_stamp;
  intact.volume = known.volume;
  intact.format = known.format;
  intact.corrupt = true;
  entry_->block = intact;
  return true;
}

ReplicaMap::Entry ReplicaMap::Claim::Clear(std::optional<uint64_t> final_bytes) {
  const MonitorLock lock(*map_->monitor_);
  while (entry_->loading) map_->monitor_->WaitUntil(kNever);
  if (final_bytes.has_value()) map_->Remember(id_, {entry_->block.generation_stamp, *final_bytes});
  return std::exchange(
      *entry_, Entry{.taken = true, .eviction = entry_->eviction, .writer = entry_->writer});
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
  const absl::StatusOr<std::string> path = ReplicaFiles::Quarantine(entry_->disk, *header());
  // Its disk was replaced, or a scan after a mount has quarantined it. Waiting would block a drain.
  const bool gone = absl::IsNotFound(path.status()) &&
                    absl::IsNotFound(ReplicaFiles::Open(entry_->disk, id_).status());
  if (!gone) JFS_RETURN_IF_ERROR(path.status());
  Clear(final_bytes);
  if (!gone) map_->ReportQuarantine(id_, *path);
  return absl::OkStatus();
}

absl::Status ReplicaMap::Claim::QuarantineCopy(const ReplicaFiles::PrefixWriter& write_prefix) {
  JFS_ASSIGN_OR_RETURN(const std::string path, files().QuarantineCopy(entry_->block, write_prefix));
  map_->ReportQuarantine(id_, path);
  return absl::OkStatus();
}

}  // namespace jfs::blocks
