#ifndef SERVER_STORAGE_OPTIONS_H_
#define SERVER_STORAGE_OPTIONS_H_

#include <cstdint>

#include "server/config.h"
#include "storage/log_disk.h"
#include "storage/state_directory.h"

// How a master uses its disk, and what it takes from the machine. For the running master, and for
// tasks that prepare its disk.
namespace jfs::server {

uint64_t TrueRandom();

storage::StateDirectoryOptions StateOptions(const Config& config);
storage::LogDisk::Writer LogWriter(const Config& config);

}  // namespace jfs::server

#endif  // SERVER_STORAGE_OPTIONS_H_
