#include "data_server/open_blocks.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/statvfs.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <utility>

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/blocks/local_block.h"
#include "net/event_loop.h"
#include "spdlog/spdlog.h"
#include "storage/free_space.h"

namespace jfs::data_server {
namespace {

// An owner can be busy with the block store. After this time its client has given up, too.
constexpr auto kReleasePatience = std::chrono::seconds(60);
// Readers use locations that are some minutes old.
constexpr Duration kRememberStored = 600 * kSecond;
constexpr size_t kMostStored = 100'000;

Micros Now() { return net::EventLoop::Now(); }

absl::StatusOr<storage::UniqueFd> LockDirectory(const std::string& path) {
  JFS_ASSIGN_OR_RETURN(storage::UniqueFd directory, storage::OpenDirectory(path));
  if (flock(directory.get(), LOCK_EX | LOCK_NB) == 0) return directory;
  if (errno != EWOULDBLOCK) return storage::ErrnoStatus(errno, "lock", path);
  return absl::FailedPreconditionError(
      Concat(path, " is in use by another data server: give each its own storage.temp-data-dirs"));
}

}  // namespace

absl::StatusOr<std::unique_ptr<OpenBlocks>> OpenBlocks::Open(const Options& options) {
  std::unique_ptr<OpenBlocks> all(new OpenBlocks(options));
  for (const std::string& directory : options.directories) {
    JFS_ASSIGN_OR_RETURN(storage::UniqueFd lock, LockDirectory(directory));
    all->locks_.push_back(std::move(lock));
    JFS_ASSIGN_OR_RETURN(const std::vector<ns::BlockId> ids, StagedFiles::List(directory));
    for (const ns::BlockId id : ids) {
      auto entry = std::make_shared<Entry>();
      entry->directory = directory;
      entry->used = Now();
      blocks::OpenBlock block{.id = id};
      const absl::StatusOr<StagedFiles> files = StagedFiles::Open(directory, id, &block);
      if (absl::IsDataLoss(files.status())) {
        // A crash can leave an unfinished copy, which names no block, and a power cut files without
        // content. Nothing in them was ever promised. But somebody may want to look at the latter.
        if (block.id == 0) {
          (void)StagedFiles::Remove(directory, id);
        } else {
          spdlog::warn(Concat("ignoring a block: ", ToStd(files.status().message())));
        }
        continue;
      }
      JFS_RETURN_IF_ERROR(files.status());
      entry->block = block;
      all->blocks_.emplace(id, std::move(entry));
    }
  }
  return all;
}

std::shared_ptr<OpenBlocks::Entry> OpenBlocks::Find(ns::BlockId id, bool create) {
  const std::lock_guard lock(mutex_);
  const auto at = blocks_.find(id);
  if (at != blocks_.end()) return at->second;
  if (!create) return nullptr;
  auto entry = std::make_shared<Entry>();
  entry->used = Now();
  blocks_.emplace(id, entry);
  return entry;
}

// REQUIRES: the entry's mutex is held.
absl::Status OpenBlocks::Load(ns::BlockId id, Entry* entry) {
  if (entry->checked || entry->directory.empty()) return absl::OkStatus();
  blocks::OpenBlock unchecked;
  JFS_ASSIGN_OR_RETURN(StagedFiles files, StagedFiles::Open(entry->directory, id, &unchecked));
  JFS_ASSIGN_OR_RETURN(entry->block, files.Check());
  entry->files = std::make_shared<StagedFiles>(std::move(files));
  entry->checked = true;
  return absl::OkStatus();
}

absl::StatusOr<std::optional<OpenBlocks::View>> OpenBlocks::Look(ns::BlockId id) {
  const std::shared_ptr<Entry> entry = Find(id, /*create=*/false);
  if (entry == nullptr) return std::nullopt;
  const std::lock_guard lock(entry->mutex);
  JFS_RETURN_IF_ERROR(Load(id, entry.get()));
  if (entry->files == nullptr || entry->removed) return std::nullopt;
  entry->looked_at = true;
  return View{entry->block, entry->files, entry->taken};
}

absl::StatusOr<OpenBlocks::Claim> OpenBlocks::Take(ns::BlockId id,
                                                   std::function<void()> interrupt) {
  const auto deadline = std::chrono::steady_clock::now() + kReleasePatience;
  while (true) {
    const std::shared_ptr<Entry> entry = Find(id, /*create=*/true);
    std::unique_lock lock(entry->mutex);
    while (entry->taken && !entry->removed) {
      if (entry->interrupt) std::exchange(entry->interrupt, nullptr)();
      if (entry->released.wait_until(lock, deadline) == std::cv_status::timeout) {
        return absl::DeadlineExceededError(
            Concat("block ", id, " is in use: its last writer still waits for the block store"));
      }
    }
    if (entry->removed) continue;
    JFS_RETURN_IF_ERROR(Load(id, entry.get()));
    entry->taken = true;
    entry->interrupt = std::move(interrupt);
    return Claim(this, id, entry);
  }
}

std::optional<OpenBlocks::Claim> OpenBlocks::TakeIdle(ns::BlockId id, Duration idle) {
  const std::shared_ptr<Entry> entry = Find(id, /*create=*/false);
  if (entry == nullptr) return std::nullopt;
  const std::lock_guard lock(entry->mutex);
  if (entry->taken || entry->removed || Now() - entry->used < idle) return std::nullopt;
  entry->taken = true;
  return Claim(this, id, entry);
}

std::optional<ns::Object> OpenBlocks::FindStored(ns::BlockId id, uint64_t generation_stamp) {
  const std::lock_guard lock(mutex_);
  const auto at = stored_.find(id);
  if (at == stored_.end() || at->second.generation_stamp < generation_stamp) return std::nullopt;
  return at->second.object;
}

void OpenBlocks::Remember(ns::BlockId id, const ns::Object& object, uint64_t generation_stamp) {
  const std::lock_guard lock(mutex_);
  const Micros now = Now();
  stored_[id] = {object, generation_stamp, now};
  if (stored_.size() % 1024 != 0 && stored_.size() < kMostStored) return;
  std::erase_if(stored_, [&](const auto& one) { return now - one.second.at > kRememberStored; });
  if (stored_.size() >= kMostStored) stored_.erase(stored_.begin());
}

// REQUIRES: the entry's mutex is held.
void OpenBlocks::Forget(ns::BlockId id, Entry* entry) {
  entry->removed = true;
  const std::lock_guard lock(mutex_);
  blocks_.erase(id);
}

std::vector<OpenBlocks::Idle> OpenBlocks::ListIdle() {
  std::vector<std::pair<ns::BlockId, std::shared_ptr<Entry>>> all;
  {
    const std::lock_guard lock(mutex_);
    all.assign(blocks_.begin(), blocks_.end());
  }
  std::vector<Idle> idle;
  for (const auto& [id, entry] : all) {
    const std::lock_guard lock(entry->mutex);
    if (entry->taken || entry->directory.empty()) continue;
    idle.push_back({id, entry->block.file_id, Now() - entry->used});
  }
  return idle;
}

absl::StatusOr<std::string> OpenBlocks::ChooseDirectory(uint64_t bytes) {
  uint64_t most = 0;
  const size_t first = next_directory_.fetch_add(1);
  for (size_t i = 0; i < options_.directories.size(); ++i) {
    const std::string& directory = options_.directories[(first + i) % options_.directories.size()];
    JFS_ASSIGN_OR_RETURN(const uint64_t free, storage::FreeBytes(directory));
    if (free >= options_.reserve_bytes + bytes) return directory;
    most = std::max(most, free);
  }
  return absl::ResourceExhaustedError(Concat("there is no room for a block of ", bytes,
                                             " bytes: the emptiest disk of ",
                                             "storage.temp-data-dirs has ", most,
                                             " bytes free, and storage.disk.reserve-bytes "
                                             "keeps ",
                                             options_.reserve_bytes));
}

OpenBlocks::Totals OpenBlocks::GetTotals() {
  Totals totals;
  for (const std::string& directory : options_.directories) {
    struct statvfs disk;
    if (statvfs(directory.c_str(), &disk) != 0) continue;
    totals.capacity += disk.f_blocks * disk.f_frsize;
    const uint64_t free = disk.f_bavail * disk.f_frsize;
    totals.free += free - std::min(free, options_.reserve_bytes);
  }
  std::vector<std::shared_ptr<Entry>> all;
  {
    const std::lock_guard lock(mutex_);
    for (const auto& [id, entry] : blocks_) all.push_back(entry);
  }
  for (const auto& entry : all) {
    ++totals.blocks;
    // Do not wait for a block that is being checked.
    const std::unique_lock lock(entry->mutex, std::try_to_lock);
    if (!lock.owns_lock()) continue;
    totals.written += entry->taken ? 1 : 0;
    totals.bytes += entry->block.bytes;
  }
  totals.used = totals.bytes;
  return totals;
}

// ---- Claims ----

OpenBlocks::Claim::~Claim() {
  if (entry_ == nullptr) return;
  {
    const std::lock_guard lock(entry_->mutex);
    entry_->taken = false;
    entry_->interrupt = nullptr;
    entry_->used = Now();
    if (entry_->directory.empty() && !entry_->removed) all_->Forget(id_, entry_.get());
  }
  entry_->released.notify_all();
}

const blocks::OpenBlock* OpenBlocks::Claim::block() const {
  return entry_->files == nullptr ? nullptr : &entry_->block;
}

absl::Status OpenBlocks::Claim::Create(const blocks::OpenBlock& block, uint64_t bytes) {
  JFS_ASSIGN_OR_RETURN(const std::string directory, all_->ChooseDirectory(bytes));
  // They can be in another directory.
  if (entry_->files != nullptr) JFS_RETURN_IF_ERROR(entry_->files->Remove());
  JFS_ASSIGN_OR_RETURN(StagedFiles files, StagedFiles::Create(directory, block, &all_->spares_));
  const std::lock_guard lock(entry_->mutex);
  {
    // The block will have another object.
    const std::lock_guard lock_all(all_->mutex_);
    all_->stored_.erase(id_);
  }
  entry_->directory = directory;
  entry_->files = std::make_shared<StagedFiles>(std::move(files));
  entry_->block = block;
  entry_->checked = true;
  return absl::OkStatus();
}

absl::Status OpenBlocks::Claim::Continue(const blocks::OpenBlock& block) {
  JFS_ASSIGN_OR_RETURN(StagedFiles files, entry_->files->Continue(block.bytes));
  JFS_RETURN_IF_ERROR(files.WriteId(block));
  const blocks::Addition last_sum = blocks::LastSumOf(block);
  JFS_RETURN_IF_ERROR(files.Write(block.bytes, {&last_sum, 1}));
  // The masters will hear of the new stamp. After a power cut, a block with the old one would count
  // as left over from an earlier writer, and its synced bytes would be lost.
  JFS_RETURN_IF_ERROR(files.SyncId());
  const std::lock_guard lock(entry_->mutex);
  entry_->files = std::make_shared<StagedFiles>(std::move(files));
  entry_->block = block;
  return absl::OkStatus();
}

void OpenBlocks::Claim::Publish(const blocks::OpenBlock& block) {
  const std::lock_guard lock(entry_->mutex);
  entry_->block = block;
}

void OpenBlocks::Claim::Remove(const ns::Object& object) {
  if (object.exists()) all_->Remember(id_, object, entry_->block.generation_stamp);
  const std::lock_guard lock(entry_->mutex);
  // What cannot be removed now is found after the next start, and cleaned then.
  if (object.exists() && entry_->files != nullptr && !entry_->looked_at) {
    (void)entry_->files->Retire(&all_->spares_);
  } else if (entry_->files != nullptr) {
    (void)entry_->files->Remove();
  } else if (!entry_->directory.empty()) {
    // Nobody has looked at the block since the start.
    (void)StagedFiles::Remove(entry_->directory, id_);
  }
  entry_->directory.clear();
  entry_->files = nullptr;
  all_->Forget(id_, entry_.get());
}

}  // namespace jfs::data_server
