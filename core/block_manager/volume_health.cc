#include "core/block_manager/volume_health.h"

#include <algorithm>

namespace jfs::blocks {

VolumeHealth HealthOfVolume(const DataServerRegistry& servers, uint32_t number) {
  constexpr StoreRole kUnknown = StoreRole::kUnknown;
  VolumeHealth out{.readable = true, .writable = true};
  uint32_t claims = 0;
  for (const DataServerInfo& server : servers.live()) {
    for (const VolumeStatus& volume : server.volumes) {
      if (volume.number != number) continue;
      ++out.servers;
      out.marker_position = std::max(out.marker_position, volume.marker_position);
      out.readable = out.readable && volume.readable;
      out.writable = out.writable && volume.writable;
      if (volume.role != kUnknown && (out.role == kUnknown || volume.claims > claims)) {
        out.role = volume.role;
        claims = volume.claims;
      }
    }
  }
  return out.servers > 0 ? out : VolumeHealth();
}

}  // namespace jfs::blocks
