#ifndef SIM_BLOCKS_STAGING_DISK_H_
#define SIM_BLOCKS_STAGING_DISK_H_

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/blocks/disk.h"
#include "core/data_node/replicas/replica_files.h"
#include "core/ns/api/request.h"
#include "sim/world/dice.h"
#include "sim/world/probes.h"

namespace jfs::sim {

// A disk of a data server, for replicas or the cache. Reads, writes and syncs take time, and can
// fail.
//
// A power cut keeps any subset of the sectors that were not synced, and the first few changes of
// names that were not. As in Linux, a failed sync drops the dirty sectors: reads still show them,
// later syncs succeed, and they never reach the disk.
class StagingDisk final : public blocks::Disk {
 public:
  // `on_fault` hears of each error and flipped bit, with the block whose bytes it has made
  // unreadable, or 0. `before_call` runs before each request that takes time.
  StagingDisk(
      World* world, Probes* probes, DecisionKey who, std::function<void(ns::BlockId)> on_fault,
      std::function<void()> before_call = [] {}, std::string path = "/staging");

  const std::string& path() const override { return path_; }
  absl::StatusOr<bool> Attach() override;
  absl::StatusOr<std::unique_ptr<blocks::File>> Open(const std::string& name, Mode mode) override;
  absl::StatusOr<std::vector<std::string>> List(const std::string& folder) override;
  absl::Status Rename(const std::string& from, const std::string& to, Mode mode) override;
  absl::Status Link(const std::string& path, const std::string& name) override;
  absl::Status Remove(const std::string& name) override;
  absl::Status MakeFolder(const std::string& folder) override;
  absl::Status SyncNames(const std::string& folder) override;
  absl::StatusOr<Space> GetSpace() override;

  // Returns the bytes of an open file. They grow with it, and outlive the descriptor.
  std::shared_ptr<const std::string> BytesOf(int descriptor) const;
  // For the disks of one machine, before any file is opened.
  void ShareDescriptorsWith(const StagingDisk& other) { descriptors_ = other.descriptors_; }
  // `watcher` hears of each removal of a replica's data, with its block and its bytes.
  void WatchRemovals(std::function<void(ns::BlockId, const std::string&)> watcher) {
    on_removal_ = std::move(watcher);
  }
  // Returns all files by their names, for oracles.
  std::map<std::string, std::string> Files() const;

  // ---- Faults ----

  void CutPower();
  void Empty();
  void FillUntil(Micros until) { full_until_ = until; }
  // Then it is mounted again.
  void MakeReadOnlyUntil(Micros until) { read_only_until_ = remount_at_ = until; }
  // Makes it the top of an ext4 volume, whose lost+found only root can use.
  void AddForeignLostAndFound() { foreign_folder_ = blocks::kLostAndFound; }
  // Flips a bit in the files of a replica, if there is one.
  void Rot();
  // Flips a bit in a file of the cache, or gives it the bytes of another one.
  void RotCache();

 private:
  struct Inode {
    std::string bytes, durable;
    std::set<uint64_t> dirty;  // sectors
    ns::BlockId block = 0;     // by its last name
    bool rotten = false;
  };
  using Names = std::map<std::string, std::shared_ptr<Inode>>;
  class Handle;

  // Takes the time of a request. Returns the error if it fails.
  absl::Status Work(Ratio failure, ns::BlockId lost);
  // The same for a request that takes no time.
  absl::Status DrawError(Ratio failure, ns::BlockId lost = 0);
  absl::Status CheckWritable();
  absl::Status CheckFolderOf(const std::string& name) const;
  void Name(const std::string& name, std::shared_ptr<Inode> inode);
  void FlipBit(Inode* inode);
  static void WriteBack(Inode* inode, uint64_t sector);

  World* const world_;
  Probes* const probes_;
  Dice dice_;
  const std::function<void(ns::BlockId)> on_fault_;
  const std::function<void()> before_call_;
  const std::string path_;
  const uint32_t frailty_;  // multiplies the rates of its errors
  std::function<void(ns::BlockId, const std::string&)> on_removal_;
  std::set<std::string> folders_;
  std::optional<std::string> foreign_folder_;
  Names names_;
  std::vector<Names> versions_;  // of the names, from the durable one on
  struct Descriptors {
    std::map<int, std::weak_ptr<Inode>> open;
    int last = 0;
  };
  std::shared_ptr<Descriptors> descriptors_ = std::make_shared<Descriptors>();
  Micros full_until_, read_only_until_, remount_at_ = kNever;
};

}  // namespace jfs::sim

#endif  // SIM_BLOCKS_STAGING_DISK_H_
