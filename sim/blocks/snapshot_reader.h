#ifndef SIM_BLOCKS_SNAPSHOT_READER_H_
#define SIM_BLOCKS_SNAPSHOT_READER_H_

#include "absl/status/statusor.h"

#include "core/block_manager/file_locator.h"
#include "sim/blocks/data_server.h"
#include "sim/world/dice.h"

namespace jfs::sim {

// Reads all of a block. OutOfRange if the server has fewer bytes. `scanner` names a client for
// which the next files may be prefetched.
absl::StatusOr<std::string> ReadLocated(const blocks::Context& context,
                                        const blocks::LocatedBlock& located,
                                        std::string_view scanner = {});

// Takes a snapshot of the root, reads the files that were open again and again while their writers
// go on, and deletes it. Violates if a block has wrong bytes, changes, or loses its object.
void WatchSnapshot(Site* site, Dice dice);

}  // namespace jfs::sim

#endif  // SIM_BLOCKS_SNAPSHOT_READER_H_
