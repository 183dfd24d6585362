#ifndef CLI_FS_COMMANDS_COMMAND_H_
#define CLI_FS_COMMANDS_COMMAND_H_

#include <cstddef>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "cli/fs/files/item.h"
#include "cli/fs/files/session.h"
#include "cli/fs/text/command_arguments.h"
#include "net/hdfs/result.h"

namespace jfs::cli {

// One command of the shell. This class has what all commands share: the steps, the output, the
// errors and the exit codes. The steps are:
// 1. Take the switches out of the arguments.
// 2. Expand each argument to items.
// 3. Process each item that exists. With -R also process what is below it.
// A failure is reported, and the command goes on with the next item.
//
// Steps return a Failure instead of throwing. A failure that is misuse ends the command at once.
// Use an object only once.
class Command {
 public:
  // `name` is the name that the user typed, without '-'.
  Command(std::string name, Session* session) : session_(session), name_(std::move(name)) {}
  virtual ~Command() = default;
  Command(const Command&) = delete;
  Command& operator=(const Command&) = delete;

  // Runs the command and returns its exit code. Returns only failures that are misuse; they have
  // not been reported yet.
  Result<int> Run(Arguments arguments);

 protected:
  // Removes everything that is not a path from *arguments.
  virtual Result<void> ParseOptions(Arguments* arguments) = 0;
  // Processes the remaining arguments. By default, expands them and processes the items.
  virtual Result<void> ProcessRawArguments(const Arguments& arguments);
  virtual Result<std::vector<Item>> Expand(const std::string& argument);
  virtual Result<void> ProcessItems(std::vector<Item> items);
  // Process an item that an argument named: one that exists, or one that does not.
  virtual Result<void> ProcessNamed(Item* item);
  virtual Result<void> ProcessMissing(Item* item);
  // Does the command's work for one item.
  virtual Result<void> ProcessItem(Item* item);
  // Processes several items of one directory. `directory` is null for items of the command line.
  virtual Result<void> ProcessGroup(const Item* directory, std::vector<Item>* items);
  // Processes the contents of a directory.
  virtual Result<void> Descend(const Item& directory);
  // If true, all items of a directory are read and sorted by path before the first is processed.
  // Otherwise they come in the server's order, `group_size` at a time.
  virtual bool sorted() const { return false; }
  virtual size_t group_size() const { return 1; }
  // Returns true if the command changes nothing. Then directories may be read before the walk
  // reaches them.
  virtual bool only_reads() const { return false; }

  // Reports a failure. Returns it if it is misuse, which ends the command.
  Result<void> Report(Result<void> outcome);
  // Does the same for a failure that comes before what FinishEarlier would report.
  Result<void> ReportNow(Result<void> outcome);
  // Waits for work in other threads, and reports its failures. They belong before the next one.
  // Returns misuse.
  virtual Result<void> FinishEarlier() { return {}; }
  void Warn(std::string_view message);
  std::ostream& out() { return *session_->out; }

  Session* const session_;
  bool recursive_ = false;
  size_t errors_ = 0;
  int exit_code_ = 0;  // exit code if there was no error

 private:
  const std::string name_;
  size_t depth_ = 0;
};

using CommandFactory = std::unique_ptr<Command> (*)(std::string name, Session* session);

template <typename T>
std::unique_ptr<Command> MakeCommand(std::string name, Session* session) {
  return std::make_unique<T>(std::move(name), session);
}

}  // namespace jfs::cli

#endif  // CLI_FS_COMMANDS_COMMAND_H_
