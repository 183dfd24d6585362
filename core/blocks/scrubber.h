#ifndef CORE_BLOCKS_SCRUBBER_H_
#define CORE_BLOCKS_SCRUBBER_H_

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "absl/status/status.h"

#include "core/blocks/context.h"

// Finds objects that are missing or corrupt, and tells the masters. A store that does not answer
// proves nothing.
namespace jfs::blocks {

// Reads the objects that readers have had trouble with.
absl::Status CheckSuspects(const Context& context);

// Checks the objects of all files in the background. For one thread.
class Scrubber {
 public:
  // `disk` keeps the progress across restarts. `maintained` returns the volumes to check now.
  Scrubber(const Context& context, Disk* disk, std::function<std::vector<uint32_t>()> maintained);

  // Goes on with the present pass, if one is due, and returns at its end. A pass reads all bytes at
  // DataNodeOptions::scrub_bytes_per_second. After a restore, rescue, recovery or move of a volume,
  // a quick pass comes first and at once, which only looks whether the objects exist.
  absl::Status Scrub();
  // Checks the next few blocks that are marked, and withdraws the marks of repaired ones. May be
  // called by another thread.
  absl::Status RecheckFaults();

 private:
  std::string DescribePlace() const;
  absl::Status ScrubPage(const ns::UsedObjects& page, bool quick);
  absl::Status Save();

  const Context& context_;
  Disk* const disk_;
  const std::function<std::vector<uint32_t>()> maintained_;
  std::string surveyed_;  // the place of the last quick pass
  std::string cursor_;    // of the full pass
  std::string quick_cursor_;
  Micros due_, saved_;
  ns::BlockId faults_after_ = 0;
};

}  // namespace jfs::blocks

#endif  // CORE_BLOCKS_SCRUBBER_H_
