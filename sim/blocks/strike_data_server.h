#ifndef SIM_BLOCKS_STRIKE_DATA_SERVER_H_
#define SIM_BLOCKS_STRIKE_DATA_SERVER_H_

#include <cstdint>

#include "sim/blocks/data_server.h"

namespace jfs::sim {

struct StrikeOptions {
  Threads* admin;                   // runs drains
  Duration gone;                    // how long a block recovery waits for a server
  uint64_t disk_loss_percent = 10;  // of the crashes
};

// Gives each fault of a data server and its disks one chance. `target` is as in World::Fault.
// Returns the time of up to ten seconds by which their lengths are scaled.
Duration StrikeDataServer(DataServer* server, uint64_t target, const StrikeOptions& options,
                          Dice* dice);

}  // namespace jfs::sim

#endif  // SIM_BLOCKS_STRIKE_DATA_SERVER_H_
