#ifndef CLI_FS_COMMAND_TABLE_H_
#define CLI_FS_COMMAND_TABLE_H_

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "cli/fs/command.h"

namespace jfs::cli {

struct CommandEntry {
  std::string_view name;   // without '-'
  std::string_view usage;  // the arguments, as -usage shows them
  // Null for -help and -usage, which the shell handles itself.
  CommandFactory make = nullptr;
  // For old names: the command to use instead, and the switch that the old name stands for.
  std::string_view replacement = {};
  std::string_view implied = {};

  bool deprecated() const { return !replacement.empty(); }
};

// Returns all commands of Hadoop's shell, sorted by name.
const std::vector<CommandEntry>& AllCommands();
// Returns the command with this name (without '-'), or null if there is none.
const CommandEntry* FindCommand(std::string_view name);
// Returns "-mkdir [-p] <path> ...".
std::string UsageOf(const CommandEntry& entry);

}  // namespace jfs::cli

#endif  // CLI_FS_COMMAND_TABLE_H_
