#include "cli/admin/scratch_directory.h"

#include <csignal>
#include <cstdlib>
#include <filesystem>

#include "core/base/concat.h"
#include "server/master/config/storage_options.h"

namespace jfs::cli {

std::string ScratchDirectory::NewName(std::string parent, std::string_view command) {
  const char* const temporary = std::getenv("TMPDIR");
  if (parent.empty()) parent = temporary != nullptr ? temporary : "/tmp";
  return Concat(parent, "/nameraft-", command, "-", master::TrueRandom());
}

ScratchDirectory::ScratchDirectory(std::string path)
    : path_(std::move(path)), on_interrupt_([this] { Remove(); }) {
  // The directory must also go if the reader of the output ends early, as `head` does.
  signal(SIGPIPE, SIG_IGN);
}

void ScratchDirectory::Remove() const {
  std::error_code ignored;
  std::filesystem::remove_all(path_, ignored);
}

}  // namespace jfs::cli
