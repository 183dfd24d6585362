#include <csignal>
#include <string_view>

#include "cli/commands/dispatch.h"

// The command line: see docs/reference/commands.md.
int main(int argc, char** argv) {
  signal(SIGPIPE, SIG_DFL);  // nameraft … | head ends quietly
  const bool as_jindo = std::string_view(argv[0]).ends_with("jindo");
  return jfs::cli::Dispatch(as_jindo ? "jindo" : "nameraft", {argv + 1, argv + argc});
}
