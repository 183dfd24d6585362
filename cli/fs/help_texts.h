#ifndef CLI_FS_HELP_TEXTS_H_
#define CLI_FS_HELP_TEXTS_H_

#include <string_view>

namespace jfs::cli {

// Returns what -help prints below the usage line of a command, in lines of up to 78 characters.
// Returns "" for old names (-lsr) and for commands that need the contents of files: the shell has
// one sentence for each kind.
std::string_view HelpTextOf(std::string_view command);

}  // namespace jfs::cli

#endif  // CLI_FS_HELP_TEXTS_H_
