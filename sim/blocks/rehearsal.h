#ifndef SIM_BLOCKS_REHEARSAL_H_
#define SIM_BLOCKS_REHEARSAL_H_

#include <cstdint>

#include "sim/blocks/data_server.h"

namespace jfs::sim {

// An operator takes a backup, and later restores it as a second cluster on the same block store,
// while the first one goes on. That cluster writes files, and then deletes all that it has.
// Violates if the backup lacks an object, or if the second cluster keeps its own garbage. The
// oracles of the first one see whether it has lost anything.
//
// Runs on the calling thread. `history` is that of the site's masters. `number` is unique in the
// run, as for a data server.
void RehearseRestore(const Site& production, const blocks::BlockManager::Options& options,
                     uint64_t number);

}  // namespace jfs::sim

#endif  // SIM_BLOCKS_REHEARSAL_H_
