#ifndef SIM_BLOCKS_CONNECT_STORE_H_
#define SIM_BLOCKS_CONNECT_STORE_H_

#include <functional>
#include <memory>

#include "core/blocks/object_store.h"
#include "sim/block_store/block_store.h"
#include "sim/blocks/staging_disk.h"
#include "sim/world/threads.h"

namespace jfs::sim {

// Returns the client that fits the kind of `store`, for one run of one data server. Uploads come
// from `disk`. `before_call` runs before each request. REQUIRES: the caller is one of `threads`,
// and the others end before the client.
std::shared_ptr<blocks::ObjectStore> ConnectStore(World* world, BlockStore* store,
                                                  const StagingDisk* disk, Threads* threads,
                                                  DecisionKey who,
                                                  std::function<void()> before_call);

}  // namespace jfs::sim

#endif  // SIM_BLOCKS_CONNECT_STORE_H_
