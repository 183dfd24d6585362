#ifndef SIM_BLOCKS_DRAW_SETTINGS_H_
#define SIM_BLOCKS_DRAW_SETTINGS_H_

#include "sim/blocks/data_server.h"
#include "sim/world/dice.h"

// Settings of data servers that suit the simulator's blocks of a few KiB.
namespace jfs::sim {

// Gives most sites a cache. It takes effect when a server starts.
void DrawCache(Dice* dice, Site* site);
// Sets when an upload begins early, and how large the journal of a replica may be.
void DrawBufferSizes(Dice* dice, blocks::DataNodeOptions* options);

}  // namespace jfs::sim

#endif  // SIM_BLOCKS_DRAW_SETTINGS_H_
