#include "cli/common/server_settings.h"

#include "absl/strings/str_join.h"

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "server/daemon/command_line.h"
#include "server/daemon/exposure.h"
#include "server/daemon/resolve.h"

namespace jfs::cli {

absl::StatusOr<daemon::Settings> LoadServerSettings(const ServiceFlags& flags,
                                                    const daemon::KeyTable& keys,
                                                    const std::vector<std::string>& overrides) {
  daemon::CommandLine line{.config_file = MasterFileOf(flags)};
  line.config_file_given = !flags.conf.empty() || line.config_file != ServiceFlags().home_conf;
  if (!line.config_file_given) JFS_RETURN_IF_ERROR(daemon::CheckOwnerOfFoundFile(line.config_file));
  JFS_ASSIGN_OR_RETURN(line.settings,
                       daemon::ParseFile("--set", absl::StrJoin(overrides, "\n"), keys));
  JFS_ASSIGN_OR_RETURN(daemon::Settings settings, daemon::LoadSettings(line, keys));
  // Variables that describe production must not redirect a command that is meant for a rehearsal.
  JFS_ASSIGN_OR_RETURN(
      daemon::Settings written,
      daemon::ParseFile(line.config_file, daemon::ReadConfigFile(line.config_file).value_or(""),
                        keys));
  JFS_ASSIGN_OR_RETURN(written, daemon::Resolve(written, line.settings, keys));
  for (const auto& [key, setting] : settings) {
    const auto other = written.find(key);
    if (other == written.end() || other->second.value == setting.value) continue;
    return absl::InvalidArgumentError(Concat(setting.source, " contradicts ", other->second.source,
                                             ". Unset it, or choose with --set"));
  }
  return settings;
}

}  // namespace jfs::cli
