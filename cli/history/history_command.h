#ifndef CLI_HISTORY_HISTORY_COMMAND_H_
#define CLI_HISTORY_HISTORY_COMMAND_H_

#include "cli/common/service.h"
#include "cli/history/inquiry.h"

namespace jfs::cli {

// `nameraft history` (docs/operating/recover.md). Returns the exit code.
int History(const ServiceFlags& flags, const InquiryOptions& options);

}  // namespace jfs::cli

#endif  // CLI_HISTORY_HISTORY_COMMAND_H_
