#ifndef SIM_ORACLE_DURABILITY_H_
#define SIM_ORACLE_DURABILITY_H_

#include <cstdint>

#include "absl/status/statusor.h"

#include "core/log/log.h"
#include "core/raft/types.h"
#include "sim/disk/virtual_disk.h"

namespace jfs::sim {

// Returns what core/log would recover from `files`. It takes no virtual time.
absl::StatusOr<log::RecoveredLog> RecoverFiles(const VirtualDisk::Files& files,
                                               const log::Options& options);

// Returns true if a node with this disk, and with a state as of `state`, still has the entry.
bool Holds(const log::RecoveredLog& log, raft::EntryId state, raft::EntryId entry);

}  // namespace jfs::sim

#endif  // SIM_ORACLE_DURABILITY_H_
