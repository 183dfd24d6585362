#ifndef CLI_MIGRATE_JAVA_TOOL_H_
#define CLI_MIGRATE_JAVA_TOOL_H_

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"

#include "cli/common/service.h"

namespace jfs::cli {

// The sources in tool/, which are a part of this program.
struct ToolFile {
  std::string_view name, text;
};
std::span<const ToolFile> ListToolFiles();

// Unpacks the Java tool into the user's cache, and replaces this process by it. `settings` are
// KEY=VALUE. `flags` is null for a command that needs no masters. Returns only why it could not.
absl::Status ExecJavaTool(const ServiceFlags* flags, const std::string& command,
                          const std::vector<std::string>& settings);

}  // namespace jfs::cli

#endif  // CLI_MIGRATE_JAVA_TOOL_H_
