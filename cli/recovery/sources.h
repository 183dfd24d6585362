#ifndef CLI_RECOVERY_SOURCES_H_
#define CLI_RECOVERY_SOURCES_H_

#include <cstdint>
#include <string>
#include <vector>

#include "cli/common/service.h"
#include "core/base/time.h"
#include "server/daemon/settings.h"

// What a cluster can be recovered from.
namespace jfs::cli {

struct RecoverySource {
  std::string name;  // mirror, disk or backup
  std::string place;
  std::string problem;  // why it cannot be used; if not empty, the rest is zero
  std::string note;
  uint64_t position = 0;  // 0: unknown
  WallMillis time;
  uint64_t oldest_position = 0;  // 0: there are no earlier moments
  WallMillis oldest_time;
};

// These only read. `settings` are a master's. ExamineBackup verifies all files.
RecoverySource ExamineMirror(const ServiceFlags& flags, const daemon::Settings& settings);
RecoverySource ExamineDisk(const daemon::Settings& settings);
RecoverySource ExamineBackup(const std::string& directory);

// Returns the exit code: 0 if one of them can be used. In JSON, a single source is not in a list.
int PrintSources(const std::vector<RecoverySource>& sources, bool json);

}  // namespace jfs::cli

#endif  // CLI_RECOVERY_SOURCES_H_
