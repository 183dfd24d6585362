#ifndef SIM_BLOCKS_DRILL_H_
#define SIM_BLOCKS_DRILL_H_

#include <cstdint>

#include "sim/blocks/data_server.h"

namespace jfs::sim {

// Checks what can only be demanded of a cluster without faults: a fan-out writer stores one object,
// and a block recovery waits neither for a server without a replica, nor for a dead one if another
// one suffices. Runs on the calling thread. `number` is as for a ContentWriter. REQUIRES:
// recoveries wait for a dead server for `gone`, which is 40 s at least.
void RunDrill(Site* site, uint64_t number, Duration gone);

}  // namespace jfs::sim

#endif  // SIM_BLOCKS_DRILL_H_
