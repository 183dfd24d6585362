#ifndef CORE_DATA_NODE_MAINTENANCE_SCRUBBER_H_
#define CORE_DATA_NODE_MAINTENANCE_SCRUBBER_H_

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "absl/status/status.h"

#include "core/data_node/context/context.h"
#include "core/data_node/maintenance/schedule.h"

// Finds objects that are missing or corrupt, and tells the masters. A store that does not answer
// proves nothing.
namespace jfs::blocks {

// Reads the objects that readers have had trouble with.
absl::Status CheckSuspects(const Context& context);

// Checks the objects of all files in the background. For one thread.
class Scrubber {
 public:
  //  `maintained` returns the volumes to check now.
  Scrubber(const Context& context, std::function<std::vector<uint32_t>()> maintained);

  // Goes on with the present pass, if one is due, and returns at its end. A pass reads all bytes at
  // DataNodeOptions::scrub_bytes_per_second. After a restore, rescue, recovery or move of a volume,
  // a quick pass comes first and at once, which only looks whether the objects exist.
  absl::Status Scrub();
  // Checks the next few blocks that are marked, and withdraws the marks of repaired ones. The
  // longer the marks stay the same, the more calls it skips. May be called by another thread.
  absl::Status RecheckFaults();

 private:
  struct Progress;

  absl::Status ScrubVolume(Volume* volume, Schedule* schedule);
  absl::Status ScrubPage(const Volume& volume, Schedule* schedule, Progress* progress);

  const Context& context_;
  const std::function<std::vector<uint32_t>()> maintained_;
  Schedules schedules_;
  Micros saved_;

  // Only for RecheckFaults.
  ns::BlockFaults first_faults_;  // the first page
  Micros faults_changed_, recheck_due_;
  ns::BlockId faults_after_ = 0;
};

}  // namespace jfs::blocks

#endif  // CORE_DATA_NODE_MAINTENANCE_SCRUBBER_H_
