#ifndef SERVER_DAEMON_HELP_H_
#define SERVER_DAEMON_HELP_H_

#include <string>
#include <string_view>

namespace CLI {
class App;
}

namespace jfs::daemon {

// Returns one entry of a list in --help: `term` on a line of its own, and `text` wrapped below it.
// The reference and the man pages are generated from this layout.
std::string FormatHelpEntry(std::string_view term, std::string_view text,
                            std::string_view default_value = {});

// Returns the description, usage and described options of `app`. CLI11's own layout changes between
// releases.
std::string FormatHelp(const CLI::App& app);

}  // namespace jfs::daemon

#endif  // SERVER_DAEMON_HELP_H_
