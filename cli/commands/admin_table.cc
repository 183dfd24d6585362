#include <cstdint>
#include <optional>

#include "cli/admin/routine_commands.h"
#include "cli/commands/command.h"
#include "cli/commands/path_command.h"
#include "cli/common/complain.h"
#include "cli/usage/usage_command.h"
#include "server/daemon/units.h"

namespace jfs::cli {
namespace {

using client::FileSystem;

Invocation DeclareUsage(CLI::App* app, ServiceFlags* flags) {
  auto path = std::make_shared<std::string>("/");
  auto rows = std::make_shared<size_t>(10);
  app->add_option("PATH", *path, "/path, or jfs://namespace/path")->capture_default_str();
  app->add_option("--top", *rows, "Rows of each ranking")
      ->check(CLI::Range(1, 1'000'000))
      ->capture_default_str();
  OfferJson(app, flags);
  return [=] { return PrintUsage(*flags, *path, *rows); };
}

// Returns the number for FileSystem::SetQuota.
std::optional<int64_t> ParseQuota(const std::optional<std::string>& text,
                                  const daemon::Unit& unit) {
  if (!text.has_value()) return INT64_MAX;
  if (text == "none") return -1;
  const uint64_t number = daemon::ParseQuantity(*text, unit).value_or(UINT64_MAX);
  return number < INT64_MAX ? std::optional<int64_t>(number) : std::nullopt;
}

Invocation DeclareQuota(CLI::App* app, ServiceFlags* flags) {
  const auto invoke = DeclarePath(app, flags);
  auto names = Keep<std::optional<std::string>>(), space = Keep<std::optional<std::string>>();
  app->add_option("--names", *names, "Limit the files and directories to this number, or none");
  app->add_option("--space", *space,
                  "Limit bytes times replication to a size such as 10t, or none");
  OfferJson(app, flags);
  return [=] {
    const std::optional<int64_t> name_quota = ParseQuota(*names, daemon::kNoUnit),
                                 space_quota = ParseQuota(*space, daemon::kBytesUnit);
    if (name_quota.value_or(0) == 0)
      return Fail("quota", "--names takes a positive number, or none", kUsageError);
    if (!space_quota)
      return Fail("quota", "--space takes a size such as 10t, or none", kUsageError);
    return invoke([&](FileSystem* fs, const std::string& path) -> Result<void> {
      if (*names || *space) JFS_RETURN_IF_FAILED(fs->SetQuota(path, *name_quota, *space_quota));
      return PrintQuota(fs, path, flags->json);
    })();
  };
}

Invocation DeclareSafeMode(CLI::App* app, ServiceFlags* flags) {
  auto action = std::make_shared<std::string>("get");
  app->add_option("ACTION", *action, "get, enter or leave")
      ->check(CLI::IsMember({"get", "enter", "leave"}))
      ->capture_default_str();
  return [=] {
    return SetSafeMode(*flags, *action == "get" ? std::nullopt : std::optional(*action == "enter"));
  };
}

Invocation DeclareListLeases(CLI::App* app, ServiceFlags* flags) {
  auto path = std::make_shared<std::string>("/");
  app->add_option("PATH", *path, "/path, or jfs://namespace/path")->capture_default_str();
  OfferJson(app, flags);
  return [=] {
    return RunAtPath(*flags, *path, [&](FileSystem* fs, auto& below) {
      return PrintOpenFiles(fs, below, flags->json);
    });
  };
}

Invocation DeclareRecoverLease(CLI::App* app, ServiceFlags* flags) {
  return DeclarePath(app, flags, "FILE")([=](FileSystem* fs, const std::string& file) {
    return RecoverLease(fs, file, flags->timeout_seconds);
  });
}

}  // namespace

std::vector<Subcommand> AdminCommands() {
  return {
      {"usage", "", "/warehouse",
       "Shows what takes the space, by directory, owner, age and file size.\n"
       "Also ranks the directories by their small files, and shows what trash, snapshots and "
       "retention hold.\n"
       "Exit code 0: complete. 1: failed, or you may not list some directories.",
       DeclareUsage},
      {"quota", "", "/user/ann --names 100000 --space 10t",
       "Shows or sets the quotas of a directory.\nSetting is for superusers.", DeclareQuota},
      {"safemode", "", "enter",
       "Shows, enters or leaves safe mode.\n"
       "In safe mode, the cluster rejects changes and deletes nothing. Changing it is for "
       "superusers.",
       DeclareSafeMode},
      {"lease list", "", "/hbase",
       "Lists the files that are open for writing. Superusers only.\n"
       "Each line has the writer's host, its client name, and the path.",
       DeclareListLeases},
      {"lease recover", "", "/logs/app.log",
       "Takes a file from its writer, and waits until it is closed.\nIt keeps all flushed bytes.",
       DeclareRecoverLease},
      {"upgrade finalize", "", "",
       "Ends an upgrade, once all servers run the new release. Superusers only.\n"
       "New features begin then, and there is no way back. nameraft status shows an open upgrade.",
       DefineConfirmed<FinalizeUpgrade>},
  };
}

}  // namespace jfs::cli
