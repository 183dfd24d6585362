#ifndef SERVER_DATA_TRANSFER_SERVICES_H_
#define SERVER_DATA_TRANSFER_SERVICES_H_

#include <atomic>
#include <cstdint>

#include "core/data_node/data_node.h"
#include "server/data/transfer/block_token_verifier.h"
#include "server/data/transfer/memory_budget.h"

namespace jfs::data_server {

// What happened at the data port since the start. Any thread may count.
struct Counters {
  std::atomic<uint64_t> connections = 0, refused_connections = 0, denied_clients = 0;
  std::atomic<uint64_t> reads = 0, writes = 0, failed_reads = 0, failed_writes = 0;
  std::atomic<uint64_t> bytes_read = 0;
};

// The parts of a data server that its operations use. All of them may be used by any thread, and
// live longer than any operation.
struct Services {
  blocks::DataNode* node = nullptr;
  MemoryBudget* buffers = nullptr;  // that every operation needs; taken first
  MemoryBudget* memory = nullptr;   // for buffers of unusual size, such as packets of 16 MiB
  Counters* counters = nullptr;
  BlockTokenVerifier* verifier = nullptr;  // null without Kerberos

  const blocks::Context& context() const { return node->context(); }
};

}  // namespace jfs::data_server

#endif  // SERVER_DATA_TRANSFER_SERVICES_H_
