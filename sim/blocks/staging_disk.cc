#include "sim/blocks/staging_disk.h"

#include <algorithm>
#include <charconv>
#include <utility>

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/data_node/cache/cache_file.h"
#include "sim/world/threads.h"

namespace jfs::sim {
namespace {

constexpr uint64_t kSectorBytes = 512;
constexpr uint64_t kDiskBytes = uint64_t{1} << 40;
constexpr Ratio kReadFails{1, 400}, kWriteFails{1, 200}, kSyncFails{1, 40};
// The kernel writes older changes back by itself.
constexpr size_t kMostVersions = 16;
constexpr Ratio kNameFails = {1, 250};

// Destructors run when a process is killed, but a dead process changes nothing.
absl::Status CheckAlive() {
  return Unwinding() ? absl::UnavailableError("the process is dead") : absl::OkStatus();
}

bool IsCached(const std::string& name) { return name.starts_with(blocks::CacheFile::kFolder); }

// Returns `former` if the name is not that of a replica's file.
ns::BlockId BlockOf(const std::string& name, ns::BlockId former) {
  if (!IsCached(name)) std::from_chars(name.data(), name.data() + name.size(), former, 16);
  return former;
}

}  // namespace

class StagingDisk::Handle final : public blocks::File {
 public:
  Handle(StagingDisk* disk, std::shared_ptr<Inode> inode)
      : disk_(disk), inode_(std::move(inode)), descriptor_(++disk->descriptors_->last) {
    disk_->descriptors_->open[descriptor_] = inode_;
  }
  ~Handle() override { disk_->descriptors_->open.erase(descriptor_); }

  absl::StatusOr<uint64_t> Read(uint64_t offset, uint64_t bytes, char* to) const override {
    JFS_RETURN_IF_ERROR(disk_->Work(kReadFails, inode_->block));
    return offset >= inode_->bytes.size() ? 0 : inode_->bytes.copy(to, bytes, offset);
  }

  absl::Status Write(uint64_t offset, std::span<const std::string_view> parts) override {
    JFS_RETURN_IF_ERROR(disk_->CheckWritable());
    std::string all;
    for (const std::string_view part : parts) all += part;
    absl::Status status = disk_->Work(kWriteFails, 0);
    if (offset + all.size() > inode_->bytes.size() && disk_->world_->now() < disk_->full_until_) {
      disk_->probes_->Hit(Probe::kStagingFull);
      disk_->on_fault_(0);
      status = absl::ResourceExhaustedError("the disk is full");
    }
    // Only whole sectors are written before an error.
    if (!status.ok()) {
      const uint64_t end = disk_->dice_.Between(offset, offset + all.size());
      all.resize(std::max(offset, end / kSectorBytes * kSectorBytes) - offset);
    }
    if (all.empty() || Unwinding()) return status;
    inode_->bytes.resize(std::max<uint64_t>(inode_->bytes.size(), offset + all.size()));
    inode_->bytes.replace(offset, all.size(), all);
    for (uint64_t at = offset / kSectorBytes; at * kSectorBytes < offset + all.size(); ++at) {
      inode_->dirty.insert(at);
    }
    return status;
  }

  absl::Status Sync() override {
    absl::Status status = disk_->Work(kSyncFails, 0);
    const std::set<uint64_t> dirty = std::exchange(inode_->dirty, {});
    if (!status.ok()) return status;
    inode_->durable.resize(inode_->bytes.size());
    for (const uint64_t sector : dirty) WriteBack(inode_.get(), sector);
    return status;
  }

  absl::Status Truncate(uint64_t bytes) override {
    JFS_RETURN_IF_ERROR(disk_->CheckWritable());
    JFS_RETURN_IF_ERROR(disk_->DrawError(kNameFails));
    inode_->bytes.resize(bytes);
    return absl::OkStatus();
  }
  void Preallocate(uint64_t, uint64_t) override {}
  absl::StatusOr<bool> IsShared() const override {
    return std::ranges::count(disk_->names_, inode_, &Names::value_type::second) > 1;
  }
  int descriptor() const override { return descriptor_; }

 private:
  StagingDisk* const disk_;
  const std::shared_ptr<Inode> inode_;
  const int descriptor_;
};

StagingDisk::StagingDisk(World* world, Probes* probes, DecisionKey who,
                         std::function<void(ns::BlockId)> on_fault,
                         std::function<void()> before_call, std::string path)
    : world_(world),
      probes_(probes),
      dice_(world, who),
      on_fault_(std::move(on_fault)),
      before_call_(std::move(before_call)),
      path_(std::move(path)),
      frailty_(world->Chance(Stream::kNemesis, who, {1, 6}) ? 12 : 1),
      versions_(1) {}

absl::Status StagingDisk::Work(Ratio failure, ns::BlockId lost) {
  JFS_RETURN_IF_ERROR(CheckAlive());
  before_call_();
  Sleep(dice_.Between(20, dice_.Percent(5) ? 50 * kMillisecond : 2 * kMillisecond));
  return DrawError(failure, lost);
}

absl::Status StagingDisk::DrawError(Ratio failure, ns::BlockId lost) {
  JFS_RETURN_IF_ERROR(CheckAlive());
  const Ratio rate = {frailty_ * failure.numerator, failure.denominator};
  if (!dice_.Fault(FaultKind::kDataDiskError, rate, failure.denominator)) return absl::OkStatus();
  probes_->Hit(Probe::kStagingErrors);
  on_fault_(lost);
  return absl::UnavailableError("input/output error");
}

void StagingDisk::WriteBack(Inode* inode, uint64_t sector) {
  const uint64_t begin = sector * kSectorBytes;
  const uint64_t end = std::min({begin + kSectorBytes, inode->bytes.size(), inode->durable.size()});
  if (begin < end) inode->durable.replace(begin, end - begin, inode->bytes, begin, end - begin);
}

absl::Status StagingDisk::CheckWritable() {
  if (world_->now() >= read_only_until_) return absl::OkStatus();
  on_fault_(0);
  return absl::UnavailableError("read-only file system");
}

absl::Status StagingDisk::CheckFolderOf(const std::string& name) const {
  const size_t slash = name.find('/');
  const bool exists = slash == std::string::npos || folders_.contains(name.substr(0, slash));
  return exists ? absl::OkStatus() : absl::NotFoundError(name);
}

void StagingDisk::Name(const std::string& name, std::shared_ptr<Inode> inode) {
  inode->block = BlockOf(name, inode->block);
  names_[name] = std::move(inode);
  versions_.push_back(names_);
  if (versions_.size() > kMostVersions) versions_.erase(versions_.begin());
}

absl::StatusOr<std::unique_ptr<blocks::File>> StagingDisk::Open(const std::string& name,
                                                                Mode mode) {
  JFS_RETURN_IF_ERROR(DrawError(kNameFails));
  JFS_RETURN_IF_ERROR(CheckFolderOf(name));
  if (mode == Mode::kNew) JFS_RETURN_IF_ERROR(CheckWritable());
  const bool exists = names_.contains(name);
  if (exists && mode == Mode::kNew) return absl::AlreadyExistsError(name);
  if (!exists && mode == Mode::kExisting) return absl::NotFoundError(name);
  if (!exists) Name(name, std::make_shared<Inode>());
  return std::make_unique<Handle>(this, names_.at(name));
}

absl::StatusOr<std::vector<std::string>> StagingDisk::List(const std::string& folder) {
  JFS_RETURN_IF_ERROR(DrawError(kNameFails));
  if (folder == foreign_folder_) return absl::PermissionDeniedError(folder);
  const std::string prefix = folder.empty() ? "" : folder + "/";
  std::vector<std::string> names;
  if (folder.empty()) names.assign(folders_.begin(), folders_.end());
  for (const auto& [name, inode] : names_) {
    if (name.starts_with(prefix) && name.find('/', prefix.size()) == std::string::npos) {
      names.push_back(name.substr(prefix.size()));
    }
  }
  return names;
}

absl::Status StagingDisk::Rename(const std::string& from, const std::string& to, Mode mode) {
  JFS_RETURN_IF_ERROR(CheckWritable());
  JFS_RETURN_IF_ERROR(DrawError(kNameFails));
  if (!names_.contains(from)) return absl::NotFoundError(from);
  if (mode == Mode::kNew && names_.contains(to)) return absl::AlreadyExistsError(to);
  JFS_RETURN_IF_ERROR(CheckFolderOf(to));
  Name(to, std::move(names_.extract(from).mapped()));
  return absl::OkStatus();
}

absl::Status StagingDisk::Link(const std::string& path, const std::string& name) {
  JFS_RETURN_IF_ERROR(CheckWritable());
  JFS_RETURN_IF_ERROR(DrawError(kNameFails));
  if (!path.starts_with(path_ + "/")) return absl::InternalError(path + " is on another disk");
  const auto file = names_.find(path.substr(path_.size() + 1));
  if (file == names_.end()) return absl::NotFoundError(path);
  if (names_.contains(name)) return absl::AlreadyExistsError(name);
  JFS_RETURN_IF_ERROR(CheckFolderOf(name));
  Name(name, file->second);
  return absl::OkStatus();
}

absl::Status StagingDisk::Remove(const std::string& name) {
  JFS_RETURN_IF_ERROR(CheckWritable());
  JFS_RETURN_IF_ERROR(DrawError(kNameFails));
  const auto removed = names_.extract(name);
  if (removed.empty()) return absl::OkStatus();
  versions_.push_back(names_);
  if (on_removal_ && name.ends_with(".data"))
    on_removal_(removed.mapped()->block, removed.mapped()->bytes);
  return absl::OkStatus();
}

absl::Status StagingDisk::MakeFolder(const std::string& folder) {
  if (folder == foreign_folder_) return absl::PermissionDeniedError(folder);
  folders_.insert(folder);
  return absl::OkStatus();
}

absl::Status StagingDisk::SyncNames(const std::string&) {
  JFS_RETURN_IF_ERROR(Work(kWriteFails, 0));
  versions_ = {names_};
  return absl::OkStatus();
}

absl::StatusOr<blocks::Disk::Space> StagingDisk::GetSpace() {
  JFS_RETURN_IF_ERROR(DrawError({1, 2000}));
  return Space{kDiskBytes, world_->now() < full_until_ ? 0 : kDiskBytes};
}

std::shared_ptr<const std::string> StagingDisk::BytesOf(int descriptor) const {
  const std::shared_ptr<Inode> inode = descriptors_->open.at(descriptor).lock();
  return {inode, &inode->bytes};
}

std::map<std::string, std::string> StagingDisk::Files() const {
  std::map<std::string, std::string> files;
  for (const auto& [name, inode] : names_) files[name] = inode->bytes;
  return files;
}

void StagingDisk::CutPower() {
  names_ = versions_[dice_.Between(0, versions_.size() - 1)];
  versions_ = {names_};
  for (const auto& [name, inode] : names_) {
    const auto [least, most] = std::minmax({inode->durable.size(), inode->bytes.size()});
    inode->durable.resize(dice_.Percent(40) ? inode->bytes.size() : dice_.Between(least, most));
    for (const uint64_t sector : std::exchange(inode->dirty, {})) {
      if (dice_.Percent(60)) WriteBack(inode.get(), sector);
    }
    inode->bytes = inode->durable;
    // A spare file that gets its former name back takes its corruption along.
    const ns::BlockId block = BlockOf(name, inode->block);
    if (std::exchange(inode->block, block) != block && inode->rotten) on_fault_(block);
  }
}

absl::StatusOr<bool> StagingDisk::Attach() {
  if (world_->now() < remount_at_) return false;
  remount_at_ = kNever;
  on_fault_(0);
  return true;
}

void StagingDisk::Empty() {
  folders_.clear();
  names_.clear();
  versions_ = {names_};
}

void StagingDisk::Rot() {
  std::vector<Inode*> files;
  for (const auto& [name, inode] : names_) {
    const bool of_replica =
        name.ends_with(".data") || name.ends_with(".sums") || name.ends_with(".journal");
    if (of_replica && !inode->bytes.empty()) files.push_back(inode.get());
  }
  if (!files.empty()) FlipBit(files[dice_.Between(0, files.size() - 1)]);
}

void StagingDisk::RotCache() {
  std::vector<Inode*> files;
  for (const auto& [name, inode] : names_) {
    if (IsCached(name) && !inode->bytes.empty()) files.push_back(inode.get());
  }
  if (files.empty()) return;
  Inode* const inode = files[dice_.Between(0, files.size() - 1)];
  if (dice_.Percent(70)) return FlipBit(inode);
  inode->bytes = inode->durable = std::string(files[dice_.Between(0, files.size() - 1)]->bytes);
  on_fault_(inode->block);
}

void StagingDisk::FlipBit(Inode* inode) {
  const uint64_t bit = dice_.Between(0, inode->bytes.size() * 8 - 1);
  for (std::string* const bytes : {&inode->bytes, &inode->durable}) {
    if (bit / 8 < bytes->size()) (*bytes)[bit / 8] ^= static_cast<char>(1 << bit % 8);
  }
  inode->rotten = true;
  probes_->Hit(Probe::kStagingRot);
  on_fault_(inode->block);
}

}  // namespace jfs::sim
