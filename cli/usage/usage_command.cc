#include "cli/usage/usage_command.h"

#include <iostream>
#include <optional>

#include "absl/strings/str_format.h"

#include "cli/admin/cluster_report.h"
#include "cli/common/complain.h"
#include "cli/common/print_json.h"
#include "cli/common/progress_line.h"
#include "cli/common/shown_size.h"
#include "cli/fs/text/text_table.h"
#include "cli/usage/usage_walker.h"
#include "core/base/concat.h"
#include "net/hdfs/client/java_text.h"
#include "os/wall_clock.h"

namespace jfs::cli {
namespace {

using client::WithoutUnprintable;

constexpr std::string_view kUsageCommand = "usage";

struct UsageSection {
  const char *title, *json_name;
  UsageTally::Rows rows;
};

std::vector<UsageSection> SectionsOf(const UsageTally& tally) {
  return {{"DIRECTORY", "by_directory", tally.ByDirectory()},
          {"OWNER", "by_owner", tally.ByOwner()},
          {"AGE", "by_age", tally.ByAge()},
          {"FILE SIZE", "by_size", tally.BySize()},
          {"MOST FILES UNDER 1MB", "most_small_files", tally.MostSmallFiles()}};
}

// What the block store keeps beyond the live files. A missing figure is not known to this user.
struct HeldBytes {
  std::optional<uint64_t> snapshots;   // of the tree
  std::optional<DeadObjects> deleted;  // of the cluster
};

void PrintUsageText(const std::string& path, const UsageTally& tally, const HeldBytes& held) {
  const FileUsage& total = tally.total();
  std::cout << WithoutUnprintable(path) << ": " << ShownSize(total.bytes) << " in "
            << Counted(total.files, "file") << " and " << Counted(tally.directories(), "directory")
            << '\n';
  for (const auto& [title, json_name, rows] : SectionsOf(tally)) {
    if (rows.empty() || total.files == 0) continue;
    TextTable table({true, true, true, false});
    table.AddRow({"SIZE", "SHARE", "FILES", title});
    for (const auto& [name, usage] : rows) {
      const double share =
          total.bytes == 0 ? 0
                           : static_cast<double>(usage.bytes) / static_cast<double>(total.bytes);
      if (usage.files > 0)
        table.AddRow({ShownSize(usage.bytes), absl::StrFormat("%.0f%%", 100 * share),
                      Concat(usage.files), WithoutUnprintable(name)});
    }
    std::cout << '\n' << table.Format();
  }
  std::cout << "\nIn the trash, and counted above: " << ShownSize(tally.trash().bytes) << " in "
            << Counted(tally.trash().files, "file") << '\n';
  if (held.snapshots) std::cout << "Only in snapshots: " << ShownSize(*held.snapshots) << '\n';
  if (held.deleted) {
    std::cout << "Deleted but retained, in the whole cluster: "
              << (held.deleted->all ? "" : "more than ") << ShownSize(held.deleted->bytes) << '\n';
  }
}

void PrintUsageJson(const std::string& path, const UsageTally& tally, const HeldBytes& held,
                    const UsageWalker::Denied& denied) {
  JsonValue out = {{"path", path},
                   {"bytes", tally.total().bytes},
                   {"files", tally.total().files},
                   {"directories", tally.directories()},
                   {"denied_directories", denied.directories},
                   {"trash", {{"bytes", tally.trash().bytes}, {"files", tally.trash().files}}}};
  if (held.snapshots) out["snapshot_bytes"] = *held.snapshots;
  if (held.deleted)
    out["retained"] = {{"bytes", held.deleted->bytes}, {"all_counted", held.deleted->all}};
  for (const auto& [title, json_name, rows] : SectionsOf(tally)) {
    out[json_name] = JsonValue::array();
    for (const auto& [name, usage] : rows)
      out[json_name].push_back({{"name", name}, {"bytes", usage.bytes}, {"files", usage.files}});
  }
  PrintJson(out);
}

}  // namespace

int PrintUsage(const ServiceFlags& flags, const std::string& path, size_t rows) {
  const absl::StatusOr<ServedPath> target = FindServedPath(flags, path);
  if (!target.ok()) return Fail(kUsageCommand, target.status(), kUsageError);
  const rpc::IpcClient::Options options = ClientOptions(flags, target->masters);
  rpc::IpcClient ipc(options);
  client::IpcChannel channel(&ipc);
  client::FileSystem fs(&channel);
  const Result<std::optional<client::FileStatus>> top = fs.GetFileInfo(target->path);
  if (!top.ok()) return Fail(kUsageCommand, top.failure().message);
  if (!top->has_value()) return Fail(kUsageCommand, target->path + " does not exist");

  UsageTally tally(os::WallNow(), rows);
  auto progress =
      std::make_optional<PacedProgress>(kUsageCommand, PacedProgress::Pauses{3 * kSecond, kSecond});
  const Result<UsageWalker::Denied> denied =
      UsageWalker(options, &tally).Walk(target->path, **top, [&] {
        progress->Show([&] { return Counted(tally.total().files, "file") + " so far"; });
      });
  progress.reset();
  if (!denied.ok()) return Fail(kUsageCommand, denied.failure().message);

  HeldBytes held{.snapshots = std::nullopt, .deleted = CountDeadObjects(&ipc)};
  if (const Result<client::Summary> summary = fs.GetContentSummary(target->path); summary.ok())
    held.snapshots = summary->snapshotlength();
  if (flags.json) {
    PrintUsageJson(target->path, tally, held, *denied);
  } else {
    PrintUsageText(target->path, tally, held);
  }
  if (denied->directories == 0) return 0;
  return Fail(
      kUsageCommand,
      Concat("permission denied for ", Counted(denied->directories, "directory"), ", such as ",
             WithoutUnprintable(denied->first), ", whose files are not counted"));
}

}  // namespace jfs::cli
