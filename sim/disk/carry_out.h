#ifndef SIM_DISK_CARRY_OUT_H_
#define SIM_DISK_CARRY_OUT_H_

#include <map>
#include <string>

#include "core/log/disk.h"

namespace jfs::sim {

// Returns false for an action that only reads.
bool Changes(const log::DiskAction& action);

// Carries out a request that only reads, at once and without faults.
log::DiskCompletion ReadFrom(const std::map<std::string, std::string>& files,
                             const log::DiskRequest& request);

// Carries out a request on `disk`, which has the contents of each file, at once and without faults.
log::DiskCompletion CarryOut(const log::DiskRequest& request,
                             std::map<std::string, std::string>* disk);

}  // namespace jfs::sim

#endif  // SIM_DISK_CARRY_OUT_H_
