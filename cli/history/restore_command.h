#ifndef CLI_HISTORY_RESTORE_COMMAND_H_
#define CLI_HISTORY_RESTORE_COMMAND_H_

#include <cstddef>
#include <string>

#include "cli/common/service.h"
#include "cli/history/inquiry.h"

namespace jfs::cli {

struct RestoreOptions : InquiryOptions {
  // The form `nameraft undelete`, which never replaces. Its `at` is the position of a deletion.
  bool undelete = false;
  std::string at;  // a moment; empty: just before the last deletion of the path
  std::string to;  // empty: `path`
  std::string work_directory;
  size_t threads = 16;
  bool dry_run = false;
};

// `nameraft restore` (docs/operating/recover.md). Returns the exit code.
int RestorePath(const ServiceFlags& flags, const RestoreOptions& options);

}  // namespace jfs::cli

#endif  // CLI_HISTORY_RESTORE_COMMAND_H_
