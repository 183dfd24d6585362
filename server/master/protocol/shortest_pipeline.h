#ifndef SERVER_MASTER_PROTOCOL_SHORTEST_PIPELINE_H_
#define SERVER_MASTER_PROTOCOL_SHORTEST_PIPELINE_H_

#include <algorithm>
#include <cstddef>

#include "core/block_manager/block_manager.h"
#include "server/master/protocol/translate.h"

namespace jfs::protocol {

// Returns how many data servers a new pipeline needs for the minimum replication.
inline size_t ShortestPipeline(const ServiceFacts& facts) {
  return std::min<size_t>(
      std::max(facts.options.clients_min_replication, facts.options.min_replication),
      blocks::BlockManager::kMaxPipeline);
}

}  // namespace jfs::protocol

#endif  // SERVER_MASTER_PROTOCOL_SHORTEST_PIPELINE_H_
