#ifndef SERVER_MASTER_CONFIG_STORAGE_OPTIONS_H_
#define SERVER_MASTER_CONFIG_STORAGE_OPTIONS_H_

#include <cstdint>

#include "absl/status/status.h"

#include "core/kv/state_store.h"
#include "server/master/config/config.h"
#include "storage/log/log_disk.h"
#include "storage/state/state_directory.h"

// How a master uses its disk, and what it takes from the machine. For the running master, and for
// tasks that prepare its disk.
namespace jfs::master {

uint64_t TrueRandom();

storage::StateDirectoryOptions StateOptions(const Config& config);
storage::LogDisk::Writer LogWriter(const Config& config);

// Calls ns::EnsureIndexes, and logs its progress. Cancelled if SIGTERM or SIGINT is pending.
absl::Status BuildIndexes(kv::StateStore* store);

}  // namespace jfs::master

#endif  // SERVER_MASTER_CONFIG_STORAGE_OPTIONS_H_
