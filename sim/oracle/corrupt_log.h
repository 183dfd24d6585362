#ifndef SIM_ORACLE_CORRUPT_LOG_H_
#define SIM_ORACLE_CORRUPT_LOG_H_

#include <optional>

#include "core/base/random.h"
#include "core/log/log.h"
#include "core/node/startup/applied_row.h"
#include "sim/disk/virtual_disk.h"

namespace jfs::sim {

// Damages a copy of an intact log in more ways than a cluster could survive, and starts and rescues
// a master with it. Violates if the recovery invents or alters an entry, or if a master that has
// noticed a loss would go on voting. `foreign` are the files of another master.
void TryCorruptLog(const VirtualDisk::Files& original, const VirtualDisk::Files& foreign,
                   const log::Options& written_with, const log::RecoveredLog& intact,
                   std::optional<node::AppliedRow> state, Random* random);

// Erases a block of the last entry from a copy of a log that has been idle for a while. Violates if
// the recovery takes that for a torn write.
void TryErasedTail(VirtualDisk::Files files, const log::Options& options,
                   const log::RecoveredLog& intact);

}  // namespace jfs::sim

#endif  // SIM_ORACLE_CORRUPT_LOG_H_
