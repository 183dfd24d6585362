#ifndef CLI_COMMON_COMPLAIN_H_
#define CLI_COMMON_COMPLAIN_H_

#include <string>
#include <string_view>

#include "absl/status/status.h"

namespace jfs::cli {

// The exit status for a wrong command line, as in Hadoop's shell.
inline constexpr int kUsageError = 255;

// A command has two spellings. From now on, complaints use this one. Call it before threads start.
void NameCommand(std::string_view static_name);

// Prints the warning, and returns whether the user wants to go on.
bool Confirm(std::string_view command, std::string_view warning);

// Prints "command: text" to standard error, after all earlier output.
void Complain(std::string_view command, std::string_view text);

// Returns the text of this thread's last complaint, or an empty string.
std::string LastComplaint();

// Complain, and return the exit code.
int Fail(std::string_view command, std::string_view text, int code = 1);
int Fail(std::string_view command, const absl::Status& why, int code = 1);

}  // namespace jfs::cli

#endif  // CLI_COMMON_COMPLAIN_H_
