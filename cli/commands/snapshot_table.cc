#include <algorithm>
#include <cstdint>
#include <iostream>
#include <optional>

#include "cli/changes/snapshot_commands.h"
#include "cli/changes/watch_command.h"
#include "cli/commands/command.h"
#include "cli/commands/path_command.h"
#include "cli/common/complain.h"
#include "core/base/concat.h"
#include "server/daemon/units.h"

namespace jfs::cli {
namespace {

using client::FileSystem;

std::shared_ptr<std::string> DeclareWord(CLI::App* app, const char* name, const char* help,
                                         bool required = true) {
  auto word = Keep<std::string>();
  app->add_option(name, *word, help)->required(required);
  return word;
}

Invocation DeclareAllow(bool allow, CLI::App* app, ServiceFlags* flags) {
  return DeclarePath(app, flags)([=](FileSystem* fs, const std::string& root) -> Result<void> {
    return AllowSnapshots(fs, root, allow);
  });
}

Invocation DeclareCreateSnapshot(CLI::App* app, ServiceFlags* flags) {
  const auto invoke = DeclarePath(app, flags);
  auto name = DeclareWord(app, "NAME", "Default: one made of the time", /*required=*/false);
  return invoke([=](FileSystem* fs, const std::string& root) -> Result<void> {
    JFS_ASSIGN_OR_FAIL(const std::string path, fs->CreateSnapshot(root, *name));
    std::cout << path << '\n';
    return {};
  });
}

Invocation DeclareDeleteSnapshot(CLI::App* app, ServiceFlags* flags) {
  const auto invoke = DeclarePath(app, flags);
  auto name = DeclareWord(app, "NAME", "The snapshot");
  return invoke([=](FileSystem* fs, auto& root) { return fs->DeleteSnapshot(root, *name); });
}

Invocation DeclareRenameSnapshot(CLI::App* app, ServiceFlags* flags) {
  const auto invoke = DeclarePath(app, flags);
  auto from = DeclareWord(app, "OLD", "The snapshot");
  auto to = DeclareWord(app, "NEW", "Its new name");
  return invoke([=](FileSystem* fs, auto& root) { return fs->RenameSnapshot(root, *from, *to); });
}

Invocation DeclareListSnapshots(CLI::App* app, ServiceFlags* flags) {
  auto path = DeclareWord(app, "DIR", "/path, or jfs://namespace/path", /*required=*/false);
  auto name = Keep<std::string>();
  app->add_option("--namespace", *name, "List the directories of this one; default: the first")
      ->excludes("DIR");
  OfferJson(app, flags);
  return [=] {
    const std::string top = name->empty() ? "/" : "jfs://" + *name + "/";
    return RunAtPath(*flags, path->empty() ? top : *path, [&](FileSystem* fs, auto& root) {
      return path->empty() ? PrintSnapshottable(fs, flags->json)
                           : PrintSnapshots(fs, root, flags->json);
    });
  };
}

Invocation DeclareSnapshotDiff(CLI::App* app, ServiceFlags* flags) {
  const auto invoke = DeclarePath(app, flags);
  auto from = DeclareWord(app, "FROM", "A snapshot, or . for the live tree");
  auto to = DeclareWord(app, "TO", "Another one; default: the live tree", /*required=*/false);
  OfferJson(app, flags);
  return invoke([=](FileSystem* fs, auto& path) {
    const auto name = [](const std::string& word) -> std::string {
      return word == "." ? ""
                         : word.substr(word.starts_with(".snapshot/") ? word.find('/') + 1 : 0);
    };
    return PrintSnapshotDiff(fs, path, name(*from), name(*to), flags->json);
  });
}

Result<void> CheckKeepsAll(FileSystem* fs, const std::string& root, uint32_t keep) {
  JFS_ASSIGN_OR_FAIL(const auto listing, fs->ListSnapshots(root));
  const auto scheduled = std::ranges::count_if(listing.snapshotlisting(),
                                               [](const auto& one) { return one.scheduled(); });
  if (scheduled <= keep) return {};
  return IoFailure(Concat(root, " has ", scheduled,
                          " scheduled snapshots, and only one schedule. To delete all but ", keep,
                          ", add --prune"));
}

Invocation DeclareSchedule(CLI::App* app, ServiceFlags* flags) {
  const auto invoke = DeclarePath(app, flags);
  auto interval = Keep<std::string>();
  auto count = Keep<uint32_t>();
  auto off = Keep<bool>(), prune = Keep<bool>();
  CLI::Option* const every = app->add_option("--every", *interval, "The interval: 15m, 1h, 7d");
  every->needs(app->add_option("--keep", *count, "How many scheduled snapshots stay")
                   ->check(CLI::Range(1, 65535)));
  app->add_flag("--off", *off, "End the schedule, and keep its snapshots")
      ->excludes("--every", "--keep");
  app->add_flag("--prune", *prune,
                "Allow a --keep below the present number of scheduled snapshots");
  return [=] {
    const uint64_t seconds = daemon::ParseQuantity(*interval, daemon::kSecondsUnit).value_or(0);
    if (!*off && (seconds == 0 || seconds > UINT32_MAX ||
                  interval->find_first_of("smhd") == std::string::npos))
      return Fail("snapshot", "give --every with a number and s, m, h or d, such as 1h; or --off",
                  kUsageError);
    return invoke([&](FileSystem* fs, const std::string& root) -> Result<void> {
      if (!*off && !*prune) JFS_RETURN_IF_FAILED(CheckKeepsAll(fs, root, *count));
      return fs->ScheduleSnapshots(root, static_cast<uint32_t>(seconds), *count);
    })();
  };
}

Invocation DeclareWatch(CLI::App* app, ServiceFlags* flags) {
  const auto invoke = DeclarePath(app, flags, "PATH");
  auto from = Keep<std::optional<int64_t>>();
  app->add_option("--from", *from, "Resume after the line with this position; default: begin now")
      ->check(CLI::Range(int64_t{0}, INT64_MAX - 1).description(""));
  return invoke([=](FileSystem* fs, auto& path) { return Watch(fs, path, *from); });
}

}  // namespace

std::vector<Subcommand> SnapshotCommands() {
  return {
      {"snapshot allow", "", "/warehouse", "Makes a directory snapshottable. Superusers only.",
       std::bind_front(DeclareAllow, true)},
      {"snapshot disallow", "", "/warehouse",
       "Makes a snapshottable directory an ordinary one. Superusers only.\n"
       "Delete its snapshots first.",
       std::bind_front(DeclareAllow, false)},
      {"snapshot create", "", "/warehouse monday",
       "Takes a snapshot of a directory, and prints its path.", DeclareCreateSnapshot},
      {"snapshot delete", "", "/warehouse monday", "Deletes a snapshot.", DeclareDeleteSnapshot},
      {"snapshot rename", "", "/warehouse monday audited",
       "Renames a snapshot. A schedule never deletes a renamed snapshot.", DeclareRenameSnapshot},
      {"snapshot list", "", "/warehouse",
       "Lists the snapshottable directories, or the snapshots of one.\n"
       "A durable snapshot would survive the loss of all servers.",
       DeclareListSnapshots},
      {"snapshot diff", "", "/warehouse monday tuesday",
       "Lists the changes between two snapshots.\n"
       "+ is created, - deleted, M modified and R renamed. DIR may also be a subdirectory.",
       DeclareSnapshotDiff},
      {"snapshot schedule", "", "/warehouse --every 1h --keep 24",
       "Has the masters take snapshots regularly, and delete the oldest.", DeclareSchedule},
      {"watch", "", "/warehouse",
       "Prints the changes at and below a path as JSON lines. Superusers only.\n"
       "Runs until it is interrupted, also across failovers. Where events are lost, it prints\n"
       "the event \"gap\".",
       DeclareWatch},
  };
}

}  // namespace jfs::cli
