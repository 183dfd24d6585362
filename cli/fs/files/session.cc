#include "cli/fs/files/session.h"

#include <time.h>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"

#include "cli/fs/text/command_arguments.h"
#include "cli/fs/text/permission_mode.h"
#include "core/base/concat.h"

namespace jfs::cli {

double Session::Number(const std::string& key, double otherwise) const {
  const auto it = settings.find(key);
  if (it == settings.end() || it->second.empty()) return otherwise;
  // Sizes have binary suffixes, as in 128m.
  const size_t suffix = std::string_view("kmg").find(absl::ascii_tolower(it->second.back()));
  const bool scaled = suffix != std::string_view::npos;
  double value = 0;
  if (!absl::SimpleAtod(it->second.substr(0, it->second.size() - (scaled ? 1 : 0)), &value)) {
    return otherwise;
  }
  return scaled ? value * static_cast<double>(uint64_t{1024} << (10 * suffix)) : value;
}

Result<uint32_t> Session::Umask() const {
  const auto it = settings.find("fs.permissions.umask-mode");
  if (it == settings.end()) return 022U;
  const std::string& text = it->second;
  const std::optional<uint32_t> umask = PermissionChange::ParseUmask(text);
  if (!umask.has_value()) {
    return Misuse(Concat("Unable to parse configuration fs.permissions.umask-mode with value ",
                         text, " as octal or symbolic umask."));
  }
  return *umask;
}

Result<client::FileSystem::NewFile> Session::NewFile() const {
  JFS_ASSIGN_OR_FAIL(const uint32_t umask, Umask());
  client::FileSystem::NewFile file;
  file.mode = file.unmasked & ~umask;
  constexpr double kMissing = -1;
  const double replication = Number("dfs.replication", kMissing);
  const double block_size = Number("dfs.blocksize", kMissing);
  if (replication >= 0) file.replication = static_cast<uint32_t>(replication);
  if (block_size >= 0) file.block_size = static_cast<uint64_t>(block_size);
  return file;
}

void Log(const Session& session, std::string_view level, std::string_view source,
         std::string_view text) {
  const uint64_t now = session.now_millis();
  const time_t seconds = static_cast<time_t>(now / 1000);
  tm parts = {};
  localtime_r(&seconds, &parts);
  char date[32];
  const size_t size = strftime(date, sizeof date, "%Y-%m-%d %H:%M:%S", &parts);
  session.out->flush();
  *session.err << std::string_view(date, size) << absl::StrFormat(",%03d ", now % 1000) << level
               << ' ' << source << ": " << text << '\n';
}

}  // namespace jfs::cli
