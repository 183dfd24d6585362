#ifndef DATA_SERVER_SERVICES_H_
#define DATA_SERVER_SERVICES_H_

#include <atomic>
#include <cstdint>

#include "data_server/access_guard.h"
#include "data_server/masters.h"
#include "data_server/memory_budget.h"
#include "data_server/open_blocks.h"
#include "data_server/volumes.h"

namespace jfs::data_server {

// What happened since the start. Any thread may count.
struct Counters {
  std::atomic<uint64_t> connections = 0, refused_connections = 0, denied_clients = 0;
  std::atomic<uint64_t> reads = 0, writes = 0, failed_reads = 0, failed_writes = 0;
  std::atomic<uint64_t> bytes_read = 0, bytes_written = 0;
  std::atomic<uint64_t> blocks_stored = 0, blocks_recovered = 0, objects_deleted = 0;
};

// The parts of a data server that its operations use. All of them may be used by any thread, and
// live longer than any operation.
struct Services {
  Masters* masters = nullptr;
  Volumes* volumes = nullptr;
  OpenBlocks* open_blocks = nullptr;
  MemoryBudget* memory = nullptr;
  Counters* counters = nullptr;
  // The server ends. Writers are told that it will be back.
  const std::atomic<bool>* leaving = nullptr;
  AccessGuard* guard = nullptr;  // null without Kerberos
};

}  // namespace jfs::data_server

#endif  // DATA_SERVER_SERVICES_H_
