#include "server/daemon/exposure.h"

#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <string_view>

#include "core/base/concat.h"

namespace jfs::daemon {
namespace {

bool IsProxyKey(std::string_view key) { return key.ends_with(".proxy"); }

bool IsSecretKey(std::string_view key) {
  return key.ends_with(".accessSecret") || key.ends_with(".access.secret") ||
         key.ends_with(".encryption.key");
}

// The id of an access key is no secret, but it is half of what a thief needs.
bool IsHiddenKey(std::string_view key) {
  return IsSecretKey(key) || IsProxyKey(key) || key.ends_with(".accessKey") ||
         key.ends_with(".access.key");
}

}  // namespace

std::string ShowSettings(const Settings& settings, const KeyTable& keys) {
  Settings all = settings;
  for (const KeyInfo& key : keys.keys) {
    if (!key.default_value.empty()) all.emplace(key.name, Setting{std::string(key.default_value)});
  }
  std::string out;
  for (const auto& [key, setting] : all) {
    // The address of a store that this server does not use is unchecked, and may have a password.
    const bool has_login = (key.ends_with("uri") || key.ends_with("endpoint")) &&
                           setting.value.find_first_of("@?") != std::string::npos;
    out += Concat(key, "=", IsHiddenKey(key) || has_login ? "<redacted>" : setting.value, "\n");
  }
  return out;
}

std::vector<std::string> DescribeExposure(const Settings& settings, bool serves) {
  std::vector<std::string> out;
  if (serves && geteuid() == 0) {
    out.emplace_back(
        "This process runs as root, and needs none of root's rights. Give it a user "
        "of its own.");
  }
  Settings written;
  for (const auto& [key, setting] : settings)
    written.emplace(setting.derived_from.empty() ? key : setting.derived_from, setting);
  for (const auto& [key, setting] : written) {
    const bool has_password = IsProxyKey(key) && setting.value.find('@') != std::string::npos;
    if (!(IsSecretKey(key) || has_password) || setting.value.empty()) continue;
    const std::string file = setting.source.substr(0, setting.source.rfind(':'));
    struct stat about = {};
    if (setting.source == "command line") {
      out.push_back(Concat(key,
                           " is a flag, so every user of this machine could see it at the "
                           "start. Put it into the configuration file."));
    } else if (stat(file.c_str(), &about) == 0 && (about.st_mode & S_IROTH) != 0) {
      out.push_back(Concat("Every user of this machine can read ", key, " in ", file,
                           ". Run chmod o-r on that file."));
    }
  }
  return out;
}

void HideSecretFlags(int argc, char* const* argv) {
  for (int i = 1; i < argc; ++i) {
    const std::string_view flag = argv[i];
    const size_t equals = flag.find('=');
    if (!flag.starts_with("--") || !IsHiddenKey(flag.substr(0, equals))) continue;
    if (equals == std::string_view::npos && ++i == argc) return;
    char* const value = equals == std::string_view::npos ? argv[i] : argv[i] + equals + 1;
    memset(value, 'x', strlen(value));
  }
}

void ForbidCoreFiles() {
  const char* const wanted = getenv("JFS_CORE_FILES");
  if (wanted == nullptr || std::string_view(wanted) != "1") prctl(PR_SET_DUMPABLE, 0);
}

absl::Status CheckOwnerOfFoundFile(const std::string& path) {
  // Whoever owns a link chooses where it leads.
  for (const auto examine : {&lstat, &stat}) {
    struct stat about = {};
    if (examine(path.c_str(), &about) != 0 || about.st_uid == 0 || about.st_uid == geteuid()) {
      continue;
    }
    return absl::PermissionDeniedError(
        Concat(path, " in the working directory belongs to another user (uid ", about.st_uid,
               "). If you trust it, name it: --conf ", path));
  }
  return absl::OkStatus();
}

}  // namespace jfs::daemon
