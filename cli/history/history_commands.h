#ifndef CLI_HISTORY_HISTORY_COMMANDS_H_
#define CLI_HISTORY_HISTORY_COMMANDS_H_

#include <cstdint>
#include <string>

#include "cli/common/service.h"

// `nameraft history` and `-undelete` (docs/operating/recover.md). The configuration file names
// the mirror. Both return the exit code.
namespace jfs::cli {

struct HistoryOptions {
  std::string path;
  uint64_t memory_mib = 1024;
  // Only for Undelete.
  std::string at;  // the position of the deletion; empty: the last one
  std::string to;  // empty: `path`
};

int History(const ServiceFlags& flags, const HistoryOptions& options);
int Undelete(const ServiceFlags& flags, const HistoryOptions& options);

}  // namespace jfs::cli

#endif  // CLI_HISTORY_HISTORY_COMMANDS_H_
