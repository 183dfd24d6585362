#ifndef SERVER_MASTER_AUDIT_AUDIT_CONFIG_H_
#define SERVER_MASTER_AUDIT_AUDIT_CONFIG_H_

#include <cstdint>
#include <string>

#include "absl/status/statusor.h"

#include "server/daemon/config_reader.h"

namespace jfs::master {

// The settings namespace.audit.*. docs/operating/audit.md explains them.
struct AuditConfig {
  enum class Level : uint8_t {
    kOff,
    kChanges,  // changes, administration, and calls that were denied
    kAll,      // reads, too
  };
  Level level = Level::kOff;
  std::string path;
  uint64_t file_bytes = 0;  // a file of this size gets a number; 0: never
  uint64_t old_files = 0;   // how many files with a number are kept
};

absl::StatusOr<AuditConfig> ReadAuditConfig(const daemon::ConfigReader& reader,
                                            const std::string& meta_dir);

}  // namespace jfs::master

#endif  // SERVER_MASTER_AUDIT_AUDIT_CONFIG_H_
