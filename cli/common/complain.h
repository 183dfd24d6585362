#ifndef CLI_COMMON_COMPLAIN_H_
#define CLI_COMMON_COMPLAIN_H_

#include <string_view>

namespace jfs::cli {

// The exit status for a wrong command line, as in Hadoop's shell.
inline constexpr int kUsageError = 255;

// Prints "command: text" to standard error, after all earlier output.
void Complain(std::string_view command, std::string_view text);

}  // namespace jfs::cli

#endif  // CLI_COMMON_COMPLAIN_H_
