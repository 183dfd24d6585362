#ifndef SERVER_MASTER_ADMIN_VOLUME_HEALTH_H_
#define SERVER_MASTER_ADMIN_VOLUME_HEALTH_H_

#include <cstdint>

#include "core/blocks/data_server_registry.h"

namespace jfs::master {

// A volume as the heartbeats of the live data servers show it.
struct VolumeHealth {
  uint32_t servers = 0;                     // that have the volume
  bool readable = false, writable = false;  // there are such servers, and all say so
  // Owner markers are only added, so the server that has seen most of them is right.
  blocks::StoreRole role = blocks::StoreRole::kUnknown;
  ns::Position chartered = {};  // the highest
};

VolumeHealth HealthOfVolume(const blocks::DataServerRegistry& servers, uint32_t number);

}  // namespace jfs::master

#endif  // SERVER_MASTER_ADMIN_VOLUME_HEALTH_H_
