#ifndef CLI_COMMANDS_PATH_COMMAND_H_
#define CLI_COMMANDS_PATH_COMMAND_H_

#include <functional>
#include <string>

#include "cli/commands/command.h"
#include "net/hdfs/client/file_system.h"

// For commands that make a few calls about one path.
namespace jfs::cli {

using PathAction = std::function<Result<void>(client::FileSystem* fs, const std::string& path)>;

// Connects to the namespace of `path`, which is as the user has typed it. Returns the exit code.
int RunAtPath(const ServiceFlags& flags, const std::string& path, const PathAction& action);

// Declares the first argument. Returns a function that makes the invocation of an action on it.
std::function<Invocation(PathAction)> DeclarePath(CLI::App* app, ServiceFlags* flags,
                                                  const char* name = "DIR");

}  // namespace jfs::cli

#endif  // CLI_COMMANDS_PATH_COMMAND_H_
