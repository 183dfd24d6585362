#ifndef CORE_BLOCK_MANAGER_VOLUME_HEALTH_H_
#define CORE_BLOCK_MANAGER_VOLUME_HEALTH_H_

#include <cstdint>

#include "core/block_manager/data_server_registry.h"

namespace jfs::blocks {

// A volume as the heartbeats of the live data servers show it.
struct VolumeHealth {
  uint32_t servers = 0;                     // that have the volume
  bool readable = false, writable = false;  // there are such servers, and all say so
  // Owner markers are only added, so the server that has seen most of them is right.
  StoreRole role = StoreRole::kUnknown;
  ns::Position marker_position = {};  // the highest
};

VolumeHealth HealthOfVolume(const DataServerRegistry& servers, uint32_t number);

}  // namespace jfs::blocks

#endif  // CORE_BLOCK_MANAGER_VOLUME_HEALTH_H_
