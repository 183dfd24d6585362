#include "core/node/backends/factory.h"

#include <utility>

#include "core/node/backends/journal_node.h"
#include "core/node/raft/raft_node.h"

namespace jfs::node {

std::unique_ptr<Node> MakeNode(Config config, kv::StateStore* store, Micros now, uint64_t seed) {
  if (config.journal.has_value()) {
    return std::make_unique<JournalNode>(std::move(config), store, now, seed);
  }
  return std::make_unique<RaftNode>(std::move(config), store, now, seed);
}

}  // namespace jfs::node
