#ifndef CORE_NODE_BACKENDS_FACTORY_H_
#define CORE_NODE_BACKENDS_FACTORY_H_

#include <cstdint>
#include <memory>

#include "core/node/node.h"

namespace jfs::node {

// Returns a JournalNode if `config.journal` is set, and a RaftNode otherwise.
//
// `store` is the open state store. If it could not be opened, all its functions return the error.
// It must outlive the node, and so must a store that StagedInstalled brings. `seed` is the only
// source of randomness.
std::unique_ptr<Node> MakeNode(Config config, kv::StateStore* store, Micros now, uint64_t seed);

}  // namespace jfs::node

#endif  // CORE_NODE_BACKENDS_FACTORY_H_
