#include "core/data_node/replicas/spare_files.h"

#include <algorithm>
#include <utility>

#include "core/base/knobs.h"

namespace jfs::blocks {

uint64_t SpareFiles::TakeNumber() {
  const MonitorLock lock(*monitor_);
  return ++last_number_;
}

void SpareFiles::Put(Spare spare) {
  const MonitorLock lock(*monitor_);
  spares_.push_back(std::move(spare));
  // Each takes a descriptor.
  if (!Exceeds(Knob::kSpareFiles, spares_.size())) return;
  (void)spares_.front().disk->Remove(spares_.front().name);
  spares_.erase(spares_.begin());
}

std::optional<SpareFiles::Spare> SpareFiles::Take(const Disk* disk, ns::BlockId block) {
  const MonitorLock lock(*monitor_);
  const auto found = std::find_if(spares_.begin(), spares_.end(), [&](const Spare& spare) {
    return spare.last_block < block && spare.disk == disk;
  });
  if (found == spares_.end()) return std::nullopt;
  Spare spare = std::move(*found);
  spares_.erase(found);
  return spare;
}

void SpareFiles::Clear() {
  const MonitorLock lock(*monitor_);
  for (const Spare& spare : spares_) (void)spare.disk->Remove(spare.name);
  spares_.clear();
}

}  // namespace jfs::blocks
