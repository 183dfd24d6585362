#include "server/master/disk_monitor.h"

#include "core/base/concat.h"
#include "spdlog/spdlog.h"

namespace jfs::master {

void DiskMonitor::OnLogged(uint64_t total_bytes) {
  // A small part, because what is logged is written once more to the state, and moved within it.
  constexpr uint64_t kReserveParts = 16;
  logged_ = total_bytes;
  if ((logged_ - logged_at_check_) * kReserveParts > reserve_bytes_) Check();
}

void DiskMonitor::Check() {
  logged_at_check_ = logged_;
  const absl::StatusOr<uint64_t> free = measure_(directory_);
  free_bytes_ = free.ok() ? std::optional(*free) : std::nullopt;
  if (!free.ok()) return spdlog::warn(free.status().ToString());
  const std::optional<bool> low = watcher_.Observe(*free);
  if (!low.has_value()) return;
  if (*low) {
    spdlog::warn(Concat("only ", *free >> 20, " MiB are free in ", directory_,
                        ": writes are refused while most masters are short of space"));
  } else {
    spdlog::info(Concat(*free >> 20, " MiB are free again in ", directory_));
  }
  on_change_(*low);
}

}  // namespace jfs::master
