#include "sim/file_system/meta_disk.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_split.h"

#include "core/base/status_macros.h"

namespace jfs::sim {

class MetaDisk::Calls final : public directory::MetaFiles {
 public:
  Calls(MetaDisk* disk, uint64_t changes_left, uint64_t good_reads)
      : disk_(disk), changes_left_(changes_left), good_reads_(good_reads) {}

  const std::string& path() const override { return path_; }
  absl::Status Lock() override { return BeginRead(); }
  bool Exists(const std::string& name) override { return InodeOf(name) != 0; }
  std::string BirthOf(const std::string& name) override { return std::to_string(InodeOf(name)); }

  absl::StatusOr<std::string> Read(const std::string& name) override {
    JFS_RETURN_IF_ERROR(BeginRead());
    if (!Exists(name)) return absl::NotFoundError(name);
    return disk_->contents_[InodeOf(name)];
  }

  absl::StatusOr<std::vector<std::string>> List(const std::string& folder) override {
    JFS_RETURN_IF_ERROR(BeginRead());
    if (!Exists(folder)) return absl::NotFoundError(folder);
    std::vector<std::string> names;
    for (const auto& [name, inode] : disk_->visible_[InodeOf(folder)]) names.push_back(name);
    // Nobody may rely on the order.
    if (disk_->last_inode_ % 2 == 0) std::ranges::reverse(names);
    return names;
  }

  absl::Status Create(const std::string& name) override {
    return Exists(name) ? absl::AlreadyExistsError(name)
                        : Make({LinkTo(name, ++disk_->last_inode_)});
  }

  absl::Status Fill(const std::string& name, std::string_view bytes) override {
    JFS_RETURN_IF_ERROR(Survive());
    disk_->contents_[InodeOf(name)] = bytes;
    return absl::OkStatus();
  }

  absl::Status Rename(const std::string& from, const std::string& to) override {
    return Exists(from) ? Make({LinkTo(to, InodeOf(from)), LinkTo(from, 0)})
                        : absl::NotFoundError(from);
  }

  absl::Status Remove(const std::string& name) override {
    return Exists(name) ? Make({LinkTo(name, 0)}) : absl::OkStatus();
  }

  absl::Status MakeFolder(const std::string& name) override {
    if (!Exists(name)) JFS_RETURN_IF_ERROR(Create(name));
    return Sync(disk_->Find(name).folder);
  }

  absl::Status SyncFolder(const std::string& name) override { return Sync(InodeOf(name)); }

 private:
  Inode InodeOf(const std::string& name) { return disk_->Find(name).target; }

  Link LinkTo(const std::string& name, Inode target) {
    Link link = disk_->Find(name);
    link.target = target;
    return link;
  }

  absl::Status BeginRead() {
    return good_reads_-- == 0 ? absl::AbortedError("input/output error") : absl::OkStatus();
  }

  absl::Status Survive() {
    if (changes_left_ == 0) return absl::AbortedError("the process has died");
    --changes_left_;
    return absl::OkStatus();
  }

  absl::Status Make(Change change) {
    JFS_RETURN_IF_ERROR(Survive());
    if (change.front().folder == 0) return absl::NotFoundError(change.front().name);
    Apply(change, &disk_->visible_);
    disk_->unsynced_.push_back(std::move(change));
    return absl::OkStatus();
  }

  absl::Status Sync(Inode folder) {
    JFS_RETURN_IF_ERROR(Survive());
    for (Change& change : std::exchange(disk_->unsynced_, {})) {
      if (std::ranges::count(change, folder, &Link::folder) > 0) {
        Apply(change, &disk_->durable_);
      } else {
        disk_->unsynced_.push_back(std::move(change));
      }
    }
    return absl::OkStatus();
  }

  MetaDisk* const disk_;
  const std::string path_ = "/meta";
  uint64_t changes_left_, good_reads_;
};

std::unique_ptr<directory::MetaFiles> MetaDisk::StartProcess(uint64_t dies_at, uint64_t bad_read) {
  return std::make_unique<Calls>(this, dies_at, bad_read);
}

MetaDisk::Link MetaDisk::Find(const std::string& name) {
  Link link{0, "", kRoot};
  for (const absl::string_view part : absl::StrSplit(name, '/', absl::SkipEmpty())) {
    const std::map<std::string, Inode>& entries = visible_[link.target];
    const auto entry = entries.find(std::string(part));
    link = {link.target, std::string(part), entry == entries.end() ? 0 : entry->second};
  }
  return link;
}

void MetaDisk::Apply(const Change& change, Folders* to) {
  for (const Link& link : change) {
    (*to)[link.folder][link.name] = link.target;
    if (link.target == 0) (*to)[link.folder].erase(link.name);
  }
}

void MetaDisk::CutPower(Dice* dice) {
  for (const Change& change : std::exchange(unsynced_, {})) {
    if (dice->Percent(50)) Apply(change, &durable_);
  }
  visible_ = durable_;
}

}  // namespace jfs::sim
