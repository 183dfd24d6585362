#include "cli/admin/fsck_command.h"

#include <iostream>
#include <optional>
#include <utility>

#include "cli/common/complain.h"
#include "cli/common/print_json.h"
#include "cli/common/progress_line.h"
#include "cli/common/shown_size.h"
#include "cli/migrate/migration_status.h"
#include "core/base/concat.h"
#include "net/hdfs/client/file_system.h"

namespace jfs::cli {
namespace {

using client::FsckResult;

constexpr std::string_view kFsck = "fsck";
// JSON is printed at the end, so it is all in memory.
constexpr size_t kMaxJsonFindings = 100'000;

// Makes the run fill `report` instead of printing.
void CollectJson(client::FsckOptions* options, JsonValue* report) {
  options->print = [](std::string_view) { return true; };
  options->on_total = [report](const char* name, uint64_t value) { (*report)[name] = value; };
  options->on_finding = [report](const client::FsckFinding& finding) {
    if ((*report)["findings"].size() == kMaxJsonFindings) {
      (*report)["truncated"] = true;
    } else {
      (*report)["findings"].push_back({{"path", finding.path},
                                       {"kind", finding.kind},
                                       {"detail", finding.detail},
                                       {"objects", finding.objects}});
    }
  };
}

}  // namespace

int Fsck(const ServiceFlags& flags, const std::vector<std::string>& paths,
         client::FsckOptions options) {
  std::optional<PacedProgress> progress;
  options.print = [&](std::string_view line) {
    progress.reset();  // so that the line does not follow the progress on a terminal
    return static_cast<bool>(std::cout << line << '\n');
  };
  options.progress = [&](const std::function<std::string()>& describe) {
    if (!progress.has_value()) {
      progress.emplace(kFsck, PacedProgress::Pauses{.first = 3 * kSecond, .on_terminal = kSecond});
    }
    progress->Show(describe);
    return true;
  };
  JsonValue reports = JsonValue::array(), report;
  if (flags.json) CollectJson(&options, &report);
  FsckResult worst = FsckResult::kHealthy;
  std::vector<std::pair<std::string, ServedPath>> targets;
  for (const std::string& path : paths) {
    const absl::StatusOr<ServedPath> target = FindServedPath(flags, path);
    if (!target.ok()) return Fail(kFsck, target.status(), kUsageError);
    targets.emplace_back(path, *target);
  }
  for (const auto& [path, target] : targets) {
    rpc::IpcClient client(ClientOptions(flags, target.masters));
    client::IpcChannel channel(&client);
    client::FileSystem fs(&channel);
    report = {{"path", path}, {"status", ""}, {"findings", JsonValue::array()}};
    const absl::StatusOr<ns::Migration> migration = FetchMigration(&client);
    options.incomplete.clear();
    if (migration.ok() && migration->active()) {
      report["uncopied_blocks"] = migration->backlog.blocks;
      options.incomplete = Concat("The migration from ", migration->source,
                                  " is incomplete: ", Counted(migration->backlog.blocks, "block"),
                                  " not copied yet, see 'nameraft migrate status'.");
    }
    const FsckResult result = client::RunFsck(&fs, target.path, options);
    constexpr const char* kStatus[] = {"HEALTHY", "CORRUPT", "FAILED"};
    report["status"] = kStatus[static_cast<int>(result)];
    reports.push_back(report);
    if (worst != FsckResult::kCorrupt && result != FsckResult::kHealthy) worst = result;
  }
  progress.reset();
  if (flags.json) PrintJson({{"paths", reports}});
  return static_cast<int>(worst);
}

}  // namespace jfs::cli
