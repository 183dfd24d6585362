#ifndef CLI_COMMANDS_DISPATCH_H_
#define CLI_COMMANDS_DISPATCH_H_

#include <string>
#include <string_view>
#include <vector>

namespace jfs::cli {

// Runs a command line, and returns its exit code: as in Hadoop, 0, 1 for a failure, and 255 for
// wrong usage. The program has two names, nameraft and jindo, which differ only in their help.
int Dispatch(std::string_view program, std::vector<std::string> arguments);

}  // namespace jfs::cli

#endif  // CLI_COMMANDS_DISPATCH_H_
