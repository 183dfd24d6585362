#include "core/data_node/cache/cache_disk.h"

#include <algorithm>
#include <tuple>
#include <utility>
#include <vector>

#include "core/base/concat.h"
#include "core/base/status_macros.h"

namespace jfs::blocks {
namespace {

constexpr uint64_t kAdoptedPieceBytes = 1 << 20;
constexpr uint64_t kMostMarginBytes = uint64_t{1} << 30;

CacheTier TierFor(ns::StoragePolicy policy, CacheTier present) {
  return policy == ns::StoragePolicy::kHot ? CacheTier::kPinned
                                           : std::min(present, CacheTier::kProtected);
}

}  // namespace

// Marks I/O in progress, so that other threads notice a disk that hangs.
class CacheDisk::Request {
 public:
  explicit Request(CacheDisk* disk) : disk_(disk) {
    const MonitorLock lock(*disk_->monitor_);
    began_ = disk_->requests_.insert(disk_->env_->Now());
  }
  ~Request() {
    const MonitorLock lock(*disk_->monitor_);
    disk_->requests_.erase(began_);
  }
  Request(const Request&) = delete;
  Request& operator=(const Request&) = delete;

 private:
  CacheDisk* const disk_;
  std::multiset<Micros>::iterator began_;
};

CacheDisk::CacheDisk(Env* env, const CacheDiskConfig& config, const CacheOptions& options,
                     CacheReports* reports, PlantedBugs bugs)
    : env_(env),
      config_(config),
      options_(options),
      reports_(reports),
      bugs_(bugs),
      monitor_(env->NewMonitor()) {}

bool CacheDisk::hangs() {
  return !requests_.empty() && env_->Now() > *requests_.begin() + options_.hang_time;
}

const CacheDisk::Entry* CacheDisk::FindEntry(const CacheKey& key) {
  return index_.has_value() && !hangs() ? index_->Find(key) : nullptr;
}

absl::StatusOr<CacheFile> CacheDisk::OpenFile(const CacheKey& key, bool create) {
  const std::string name = CacheFile::NameOf(key);
  auto file = config_.disk->Open(name, create ? Disk::Mode::kNew : Disk::Mode::kExisting);
  if (absl::IsAlreadyExists(file.status())) file = config_.disk->Open(name, Disk::Mode::kExisting);
  JFS_RETURN_IF_ERROR(file.status());
  return CacheFile(*std::move(file), key, options_.page_bytes);
}

void CacheDisk::Fail(const absl::Status& error) {
  const MonitorLock lock(*monitor_);
  env_->Count(Event::kCacheError, 1);
  retry_at_ = env_->Now() + options_.retry_time;
  if (std::exchange(problem_, error).ok()) {
    env_->Log(Env::Severity::kWarning, Concat("nothing is added to the cache in ",
                                              config_.disk->path(), " for now: ", error.message()));
  }
}

// ---- Reading ----

std::optional<CacheTier> CacheDisk::Find(const CacheKey& key) {
  const MonitorLock lock(*monitor_);
  const Entry* const entry = FindEntry(key);
  return entry == nullptr ? std::nullopt : std::optional(entry->tier);
}

std::optional<CacheItem> CacheDisk::FindAfter(const CacheKey& key, bool pinned_only) {
  const MonitorLock lock(*monitor_);
  const Entry* const entry = index_.has_value() ? index_->FindAfter(key, pinned_only) : nullptr;
  return entry == nullptr ? std::nullopt : std::optional(CacheItem{entry->key, entry->file_id});
}

uint64_t CacheDisk::CachedUntil(const CacheKey& key, uint64_t begin, uint64_t end) {
  const MonitorLock lock(*monitor_);
  const Entry* const entry = FindEntry(key);
  while (entry != nullptr && begin < end && entry->pages[begin / options_.page_bytes]) {
    begin = (begin / options_.page_bytes + 1) * options_.page_bytes;
  }
  return std::min(begin, end);
}

bool CacheDisk::Read(const CacheKey& key, uint64_t begin, uint64_t end, Chunks* out) {
  const absl::Status read = [&] {
    const Request request(this);
    const absl::StatusOr<CacheFile> file = OpenFile(key, /*create=*/false);
    return file.ok() ? file->Read(begin, end, out) : file.status();
  }();
  if (read.ok()) {
    env_->Count(Event::kCacheHitBytes, end - begin);
    Update(key, [&](const Entry* entry) { index_->NoteRead(entry, end - begin, /*hit=*/true); });
    return true;
  }
  if (absl::IsDataLoss(read)) {
    env_->Count(Event::kCacheCorrupt, 1);
    env_->Log(Env::Severity::kWarning,
              Concat(config_.disk->path(), "/", read.message(), ", and is evicted"));
  } else if (!absl::IsNotFound(read)) {
    Fail(read);
  }
  Evict(key);
  return false;
}

// ---- Changing ----

void CacheDisk::Update(const CacheKey& key, absl::FunctionRef<void(const Entry*)> change) {
  CacheFile::Label label;
  {
    const MonitorLock lock(*monitor_);
    const Entry* const entry = FindEntry(key);
    if (entry == nullptr) return;
    const CacheTier before = entry->tier;
    change(entry);
    if (2 * entry->cached_bytes >= key.bytes) reports_->Set(key.stamp, true);
    if (entry->tier == before) return;
    label = {entry->file_id, entry->tier};
  }
  const Request request(this);
  if (absl::StatusOr<CacheFile> file = OpenFile(key, /*create=*/false); file.ok())
    (void)file->WriteLabel(label);
}

void CacheDisk::Fill(const CacheItem& item, uint64_t first, uint64_t end, uint64_t read_bytes,
                     absl::FunctionRef<absl::Status(CacheFile*)> write) {
  uint64_t serial = 0, high_bytes = 0;
  CacheFile::Label label{item.file_id};
  {
    const MonitorLock lock(*monitor_);
    if (!takes_writes()) return;
    const Entry* const entry = index_->Add(item.key, item.file_id);
    serial = entry->serial;
    label.tier = entry->tier;
    high_bytes = index_->high_bytes();
  }
  const absl::Status written = [&]() -> absl::Status {
    const Request request(this);
    JFS_ASSIGN_OR_RETURN(CacheFile file, OpenFile(item.key, /*create=*/true));
    JFS_RETURN_IF_ERROR(file.WriteLabel(label));
    return write(&file);
  }();
  if (!written.ok()) Fail(written);
  bool kept = false;
  Update(item.key, [&](const Entry* entry) {
    kept = written.ok() && entry->serial == serial;
    if (!kept) return;
    index_->AddPages(entry, first, end);
    index_->NoteRead(entry, read_bytes, /*hit=*/false);
    index_->SetTier(entry, TierFor(item.policy, entry->tier));
    draining_ = draining_ || index_->bytes() > high_bytes;
  });
  // If the entry was evicted meanwhile, nothing else would remove the file.
  if (!kept) Evict(item.key);
  EvictDownTo(high_bytes);
}

void CacheDisk::Write(const CacheItem& item, uint64_t begin, const Chunks& chunks,
                      uint64_t read_bytes) {
  Fill(item, begin / options_.page_bytes, PagesOf(begin + chunks.data.size(), options_.page_bytes),
       read_bytes,
       [&](CacheFile* file) { return file->WritePages(begin, chunks.data, chunks.sums); });
}

void CacheDisk::Adopt(const CacheItem& item, const ReplicaFiles& replica, std::string_view sums) {
  const uint64_t bytes = item.key.bytes, page_bytes = options_.page_bytes;
  const auto has_room = [&] {
    const MonitorLock lock(*monitor_);
    return takes_writes() && bytes < index_->high_bytes();
  };
  if (!has_room()) return;
  const std::string name = CacheFile::NameOf(item.key);
  const auto link = [&] {
    const Request request(this);
    return config_.disk->Link(replica.file().path, name).ok();
  };
  if (link()) {
    bool filled = false;
    Fill(item, 0, PagesOf(bytes, page_bytes), 0, [&](CacheFile* file) {
      filled = true;
      // An eviction may have removed the link. The pages then fail their verification.
      JFS_RETURN_IF_ERROR(file->WritePages(0, "", sums));
      return file->Trim();
    });
    if (!filled) Evict(item.key);
    return;
  }
  const uint64_t piece_bytes = PagesOf(kAdoptedPieceBytes, page_bytes) * page_bytes;
  Chunks piece;
  for (uint64_t at = 0; at < bytes && has_room(); at += piece_bytes) {
    piece.data.resize(std::min(piece_bytes, bytes - at));
    piece.sums = sums.substr(at / kChunkBytes * kSumBytes, ChunksOf(piece.data.size()) * kSumBytes);
    if (!replica.Read(replica.start() + at, piece.data.size(), piece.data.data()).ok()) return;
    Write(item, at, piece, 0);
  }
}

void CacheDisk::Apply(const CacheItem& item) {
  if (item.policy == ns::StoragePolicy::kCold) return Evict(item.key);
  Update(item.key, [&](const Entry* entry) {
    if (const CacheTier tier = TierFor(item.policy, entry->tier); tier != entry->tier)
      index_->SetTier(entry, tier);
  });
}

void CacheDisk::Evict(const CacheKey& key) {
  {
    const MonitorLock lock(*monitor_);
    if (const Entry* const entry = index_.has_value() ? index_->Find(key) : nullptr) {
      index_->Remove(entry);
      reports_->Set(key.stamp, false);
      env_->Count(Event::kCacheEviction, 1);
    }
  }
  const Request request(this);
  if (const absl::Status removed = config_.disk->Remove(CacheFile::NameOf(key)); !removed.ok())
    Fail(removed);
}

void CacheDisk::EvictDownTo(uint64_t bytes) {
  const auto find_victim = [&]() -> std::optional<CacheKey> {
    const MonitorLock lock(*monitor_);
    const Entry* const victim = hangs() ? nullptr : index_->FindVictim(bytes);
    return victim == nullptr ? std::nullopt : std::optional(victim->key);
  };
  while (const std::optional<CacheKey> victim = find_victim()) Evict(*victim);
}

void CacheDisk::MakeRoom(uint64_t bytes) {
  const Status before = status();
  if (before.bytes == 0 || absl::IsDeadlineExceeded(before.problem)) return;
  const absl::StatusOr<Disk::Space> space = config_.disk->GetSpace();
  const uint64_t wanted = config_.reserve_bytes + bytes;
  if (!space.ok() || space->free >= wanted) return;
  // An entry can count for more than it occupies.
  EvictDownTo(before.bytes - std::min(before.bytes, 2 * (wanted - space->free)));
}

// ---- Maintenance ----

absl::Status CacheDisk::Probe() {
  const std::string name = Concat(CacheFile::kFolder, "/probe");
  const Request request(this);
  JFS_RETURN_IF_ERROR(config_.disk->MakeFolder(CacheFile::kFolder));
  JFS_RETURN_IF_ERROR(config_.disk->Remove(name));
  JFS_ASSIGN_OR_RETURN(const std::unique_ptr<File> file,
                       config_.disk->Open(name, Disk::Mode::kNew));
  const std::string_view text = name;
  JFS_RETURN_IF_ERROR(file->Write(0, {&text, 1}));
  return config_.disk->Remove(name);
}

void CacheDisk::LoadFile(const CacheKey& key) {
  std::vector<bool> pages;
  const absl::StatusOr<CacheFile::Label> label = [&] {
    const Request request(this);
    const absl::StatusOr<CacheFile> file = OpenFile(key, /*create=*/false);
    return file.ok() ? file->Scan(&pages) : file.status();
  }();
  if (!label.ok()) return Evict(key);
  const MonitorLock lock(*monitor_);
  const Entry* const entry = index_->Add(key, label->file_id);
  for (auto first = std::ranges::find(pages, true); first != pages.end();) {
    const auto end = std::find(first, pages.end(), false);
    index_->AddPages(entry, first - pages.begin(), end - pages.begin());
    first = std::find(end, pages.end(), true);
  }
  index_->SetTier(entry, std::max(entry->tier, label->tier));
  if (2 * entry->cached_bytes >= key.bytes) reports_->Set(key.stamp, true);
  draining_ = draining_ || index_->bytes() > index_->high_bytes();
}

absl::Status CacheDisk::Load(const std::function<bool()>& stopped) {
  JFS_ASSIGN_OR_RETURN(const std::vector<std::string> names,
                       config_.disk->List(CacheFile::kFolder));
  std::vector<CacheKey> keys;
  for (const std::string& name : names) {
    if (const std::optional<CacheKey> key = CacheFile::KeyOf(name)) keys.push_back(*key);
  }
  // The order of use is not stored, so older objects count as less recently used.
  std::ranges::sort(keys, {}, [](const CacheKey& key) { return std::tie(key.stamp, key); });
  for (size_t i = 0; i < keys.size() && !stopped(); ++i) LoadFile(keys[i]);
  loaded_ = true;
  return absl::OkStatus();
}

void CacheDisk::Maintain(const std::function<bool()>& stopped) {
  const absl::StatusOr<Disk::Space> space = config_.disk->GetSpace();
  if (!space.ok()) return Fail(space.status());
  bool failed = false, due = false;
  std::optional<uint64_t> target;
  {
    const MonitorLock lock(*monitor_);
    if (!index_.has_value()) {
      const auto capacity = static_cast<double>(config_.capacity_bytes != 0 ? config_.capacity_bytes
                                                                            : space->capacity);
      index_.emplace(options_.page_bytes, static_cast<uint64_t>(capacity * config_.high_ratio),
                     static_cast<uint64_t>(capacity * config_.low_ratio), options_.max_objects);
    }
    failed = !problem_.ok();
    due = env_->Now() >= retry_at_;
    if (std::exchange(draining_, false)) target = index_->low_bytes();
  }
  if (!loaded_) {
    absl::Status status = Load(stopped);
    status.Update(config_.disk->MakeFolder(CacheFile::kFolder));
    if (!status.ok()) return Fail(status);
  }
  if (target.has_value()) EvictDownTo(*target);

  const uint64_t margin = std::min(kMostMarginBytes, space->capacity / 20);
  if (space->free < config_.reserve_bytes + margin) {
    MakeRoom(margin);
    return Fail(
        absl::ResourceExhaustedError(Concat("the disk has only ", space->free, " bytes free")));
  }
  if (!failed || !due) return;
  if (const absl::Status probed = Probe(); !probed.ok()) return Fail(probed);
  env_->Log(Env::Severity::kInfo, Concat("the cache in ", config_.disk->path(), " works again"));
  const MonitorLock lock(*monitor_);
  problem_ = absl::OkStatus();
}

CacheDisk::Status CacheDisk::status() {
  const MonitorLock lock(*monitor_);
  const absl::Status problem =
      hangs() ? absl::DeadlineExceededError("the disk does not respond") : problem_;
  if (!index_.has_value()) return {.path = config_.disk->path(), .problem = problem};
  return {config_.disk->path(),   index_->high_bytes(), index_->bytes(),
          index_->pinned_bytes(), index_->size(),       problem};
}

}  // namespace jfs::blocks
