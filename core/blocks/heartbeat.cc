#include "core/blocks/heartbeat.h"

#include <algorithm>
#include <cstddef>

namespace jfs::blocks {

const char* AdminStateName(AdminState state) {
  constexpr const char* kNames[] = {"in service", "draining", "drained"};
  return kNames[static_cast<size_t>(state)];
}

int DataServerInfo::DistanceTo(const NetworkPlace& place) const {
  return address == place.address ? 0 : rack == place.rack ? 1 : 2;
}

bool DataServerInfo::works() const {
  return ready && staging != Staging::kNone &&
         std::all_of(volumes.begin(), volumes.end(),
                     [](const VolumeStatus& volume) { return volume.readable && volume.writable; });
}

bool DataServerInfo::takes_readers() const {
  return in_service() && std::ranges::all_of(volumes, &VolumeStatus::readable);
}

}  // namespace jfs::blocks
