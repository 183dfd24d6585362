#ifndef CLI_FS_COMMANDS_COMMAND_WITH_TARGET_H_
#define CLI_FS_COMMANDS_COMMAND_WITH_TARGET_H_

#include <vector>

#include "cli/fs/commands/command.h"
#include "net/hdfs/result.h"

namespace jfs::cli {

// A command whose last argument says where things go. If that is a directory, they go into it. If
// nothing is there, the one source gets that name.
class CommandWithTarget : public Command {
 public:
  using Command::Command;

 protected:
  // Remove the target from the arguments. A single argument is no target: then it is the home
  // directory, or the present directory of this machine.
  Result<void> TakeTarget(Arguments* arguments);
  Result<void> TakeLocalTarget(Arguments* arguments);

  Result<void> ProcessItems(std::vector<Item> items) override;
  Result<void> ProcessNamed(Item* source) override;
  Result<void> ProcessItem(Item* source) override;
  // Does the command's work for one source.
  virtual Result<void> ProcessPair(Item* source, const Item& target) = 0;
  // Returns the item below the target if that is a directory, or the target itself.
  Result<Item> TargetOf(const Item& source) const;

  Item target_;
  bool overwrites_ = false;
  // An earlier run of the same command was interrupted. What it has copied is no obstacle.
  bool resumes_ = false;
  // The target is the copy itself, even if it is a directory that exists.
  bool names_copy_ = false;
};

}  // namespace jfs::cli

#endif  // CLI_FS_COMMANDS_COMMAND_WITH_TARGET_H_
