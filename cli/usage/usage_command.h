#ifndef CLI_USAGE_USAGE_COMMAND_H_
#define CLI_USAGE_USAGE_COMMAND_H_

#include <cstddef>
#include <string>

#include "cli/common/service.h"

namespace jfs::cli {

// `nameraft usage`. Each ranking has up to `rows` rows. Returns the exit code.
int PrintUsage(const ServiceFlags& flags, const std::string& path, size_t rows);

}  // namespace jfs::cli

#endif  // CLI_USAGE_USAGE_COMMAND_H_
