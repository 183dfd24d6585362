#ifndef CORE_DATA_NODE_REPLICAS_SERVER_IDENTITY_H_
#define CORE_DATA_NODE_REPLICAS_SERVER_IDENTITY_H_

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/blocks/disk.h"
#include "core/blocks/env.h"

namespace jfs::blocks {

// The ids of a data server and of its cluster. The masters find replicas by them, so every staging
// disk has both, and any disk may be lost.
struct ServerIdentity {
  std::string id;
  uint64_t cluster = 0;  // 0: it has not joined one
};

// Reads the ids from the first disks that have them. A new server gets its id here. Fails if no
// disk works, if an id is corrupt on all that have it, or if the disks are of different clusters.
absl::StatusOr<ServerIdentity> LoadIdentity(Env* env, const std::vector<Disk*>& disks);

// FailedPrecondition if the disk is that of another cluster. Returns whether it names this one.
absl::StatusOr<bool> HasClusterId(Disk* disk, uint64_t cluster);

// These replace the file durably, which also proves that the disk takes writes.
absl::Status WriteServerId(Disk* disk, const std::string& id);
absl::Status WriteClusterId(Disk* disk, uint64_t cluster);
// Lets the server join any cluster. REQUIRES: it has no replica and has cached nothing.
absl::Status RemoveClusterId(Disk* disk);

}  // namespace jfs::blocks

#endif  // CORE_DATA_NODE_REPLICAS_SERVER_IDENTITY_H_
