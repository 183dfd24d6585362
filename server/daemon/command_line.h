#ifndef SERVER_DAEMON_COMMAND_LINE_H_
#define SERVER_DAEMON_COMMAND_LINE_H_

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"

#include "server/daemon/key_table.h"
#include "server/daemon/settings.h"

namespace jfs::daemon {

// Something that the program does once instead of running, as in --restore DIR.
struct TaskInfo {
  std::string_view name;
  std::string_view value;  // what --help calls its value; empty: it has none
  std::string_view help;
};

// A key that RunProgram reads itself. The name is that of JindoFS.
inline constexpr KeyInfo kLogDirectory = {
    "logger.dir", "",
    "directory of the log file, which SIGHUP reopens; default: log to standard error"};

// What the command line of a program needs to know about it.
struct ProgramInfo {
  std::string_view name;
  std::string_view description;  // one sentence for --help
  std::string_view config_file;  // is read if --conf names no other one
  const KeyTable& keys;
  std::span<const TaskInfo> tasks = {};
  std::string_view log_name = name;  // of the log file, without ".log"
};

struct CommandLine {
  enum class Action : uint8_t { kRun, kCheck, kPrint, kTask };
  Action action = Action::kRun;
  std::string text;        // kPrint: help, to standard output
  std::string task;        // kTask: its name
  std::string task_value;  // kTask
  std::string config_file;
  bool config_file_given = false;
  Settings settings;
};
// Reads the flags. Every key is also a flag, as in --namespace.rpc.port=8101. --conf FILE names the
// file, and --check-config only checks the configuration.
absl::StatusOr<CommandLine> ParseCommandLine(const ProgramInfo& program, int argc,
                                             const char* const* argv);

// Reads the configuration file and resolves it with the environment and the flags (resolve.h). A
// missing file is an error if the command line names it. The default file may be missing if those
// set a key. `left_out` is as in ParseFile.
absl::StatusOr<Settings> LoadSettings(const CommandLine& command_line, const KeyTable& keys,
                                      Settings* left_out = nullptr);

}  // namespace jfs::daemon

#endif  // SERVER_DAEMON_COMMAND_LINE_H_
