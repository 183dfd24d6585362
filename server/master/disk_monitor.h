#ifndef SERVER_MASTER_DISK_MONITOR_H_
#define SERVER_MASTER_DISK_MONITOR_H_

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "absl/status/statusor.h"

#include "storage/free_space.h"

namespace jfs::master {

// Watches the free space of the meta directory.
class DiskMonitor {
 public:
  using Measure = std::function<absl::StatusOr<uint64_t>(const std::string& directory)>;

  // The space is low below `reserve_bytes`, and enough again from a quarter more. `on_change` is
  // called from Check when low() changes.
  DiskMonitor(std::string directory, uint64_t reserve_bytes,
              std::function<void(bool low)> on_change, Measure measure = storage::FreeBytes)
      : directory_(std::move(directory)),
        reserve_bytes_(reserve_bytes),
        on_change_(std::move(on_change)),
        measure_(std::move(measure)),
        watcher_(reserve_bytes, reserve_bytes * 5 / 4) {}

  // Call it once a second.
  void Check();
  // Takes the bytes written to the log since the start, and checks if they have grown much since
  // the last check. Fast clients could otherwise use up the reserve within a second.
  void OnLogged(uint64_t total_bytes);

  bool low() const { return watcher_.low(); }
  // As of the last check. Unset if that has failed.
  std::optional<uint64_t> free_bytes() const { return free_bytes_; }

 private:
  const std::string directory_;
  const uint64_t reserve_bytes_;
  const std::function<void(bool low)> on_change_;
  const Measure measure_;
  storage::FreeSpaceWatcher watcher_;
  std::optional<uint64_t> free_bytes_;
  uint64_t logged_ = 0, logged_at_check_ = 0;
};

}  // namespace jfs::master

#endif  // SERVER_MASTER_DISK_MONITOR_H_
