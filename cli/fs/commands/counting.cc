#include <cmath>
#include <optional>

#include "absl/strings/str_format.h"

#include "cli/fs/commands/commands.h"
#include "cli/fs/text/count_format.h"
#include "cli/fs/text/human_size.h"
#include "cli/fs/text/text_table.h"
#include "core/base/concat.h"
#include "net/hdfs/client/file_system.h"
#include "net/hdfs/result.h"

// -count, -du, -df: commands that show sizes and counts.
namespace jfs::cli {
namespace {

class CountCommand : public Command {
 public:
  using Command::Command;

 protected:
  Result<void> ParseOptions(Arguments* arguments) override {
    ArgumentFormat format(1, ArgumentFormat::kAny, {"q", "h", "v", "u", "x", "e", "s"});
    JFS_RETURN_IF_FAILED(format.WithValue("t").Parse(arguments));
    quota_ = format.Has("q");
    human_ = format.Has("h");
    usage_only_ = format.Has("u");
    without_snapshots_ = format.Has("x");
    policy_ = format.Has("e");
    snapshots_ = format.Has("s");
    if (quota_ || usage_only_) {
      if (const std::optional<std::string> types = format.ValueOf("t"); types.has_value()) {
        JFS_ASSIGN_OR_FAIL(types_, ParseStorageTypes(*types));
      }
      if (without_snapshots_) {
        out() << "q or u option is given, the -x option is ignored.\n";
        without_snapshots_ = false;
      }
    }
    if (format.Has("v")) {
      out() << (types_.has_value() ? TypeQuotaHeader(*types_)
                : usage_only_      ? QuotaHeader()
                                   : (quota_ ? QuotaHeader() : "") + SummaryHeader())
            << (policy_ ? PolicyHeader() : "") << (snapshots_ ? SnapshotHeader() : "")
            << "PATHNAME\n";
    }
    return {};
  }

  Result<void> ProcessItem(Item* item) override {
    std::string line;
    if (usage_only_ || types_.has_value()) {
      JFS_ASSIGN_OR_FAIL(const client::QuotaUsage usage, item->fs->GetQuotaUsage(item->where()));
      line = types_.has_value() ? FormatTypeQuotas(usage, *types_, human_)
                                : FormatQuotas(QuotasOf(usage), human_);
    }
    if (line.empty() || policy_ || snapshots_) {
      JFS_ASSIGN_OR_FAIL(const client::Summary summary, item->fs->GetContentSummary(item->where()));
      if (line.empty()) {
        if (quota_) line = FormatQuotas(QuotasOf(summary), human_);
        line += FormatSummary(summary, human_, without_snapshots_);
      }
      if (policy_) line += FormatPolicy(summary);
      if (snapshots_) line += FormatSnapshots(summary, human_);
    }
    out() << line << item->shown << '\n';
    return {};
  }

 private:
  bool quota_ = false, human_ = false, usage_only_ = false, without_snapshots_ = false;
  bool policy_ = false, snapshots_ = false;
  std::optional<std::vector<StorageType>> types_;
};

class DiskUsageCommand : public Command {
 public:
  using Command::Command;

 protected:
  Result<void> ParseOptions(Arguments* arguments) override {
    ArgumentFormat format(0, ArgumentFormat::kAny, {"h", "s", "v", "x"});
    JFS_RETURN_IF_FAILED(format.Parse(arguments));
    human_ = format.Has("h");
    summary_ = format.Has("s");
    header_ = format.Has("v");
    without_snapshots_ = format.Has("x");
    if (arguments->empty()) arguments->emplace_back(".");
    return {};
  }
  Result<void> ProcessItems(std::vector<Item> items) override {
    if (header_) {
      table_.AddRow({"SIZE", "DISK_SPACE_CONSUMED_WITH_ALL_REPLICAS", "FULL_PATH_NAME"});
    }
    JFS_RETURN_IF_FAILED(Command::ProcessItems(std::move(items)));
    if (rows_ > 0) out() << table_.Format();
    return {};
  }
  Result<void> ProcessNamed(Item* item) override {
    // Shows the contents of a directory, except if only sums are wanted.
    if (!summary_ && item->is_directory()) return Descend(*item);
    return Command::ProcessNamed(item);
  }
  Result<void> ProcessItem(Item* item) override {
    JFS_ASSIGN_OR_FAIL(const client::Summary summary, item->fs->GetContentSummary(item->where()));
    auto length = static_cast<int64_t>(summary.length());
    auto space = static_cast<int64_t>(summary.spaceconsumed());
    if (without_snapshots_) {
      length -= static_cast<int64_t>(summary.snapshotlength());
      space -= static_cast<int64_t>(summary.snapshotspaceconsumed());
    }
    table_.AddRow({FormatSize(length, human_), FormatSize(space, human_), item->shown});
    ++rows_;
    return {};
  }

 private:
  bool human_ = false, summary_ = false, header_ = false, without_snapshots_ = false;
  TextTable table_ = TextTable({false, false, false});
  size_t rows_ = 0;
};

class DiskFreeCommand : public Command {
 public:
  using Command::Command;

 protected:
  Result<void> ParseOptions(Arguments* arguments) override {
    ArgumentFormat format(0, ArgumentFormat::kAny, {"h"});
    JFS_RETURN_IF_FAILED(format.Parse(arguments));
    human_ = format.Has("h");
    if (arguments->empty()) arguments->emplace_back("/");
    return {};
  }
  Result<void> ProcessItems(std::vector<Item> items) override {
    table_.AddRow({"Filesystem", "Size", "Used", "Available", "Use%"});
    JFS_RETURN_IF_FAILED(Command::ProcessItems(std::move(items)));
    if (rows_ > 0) out() << table_.Format();
    return {};
  }
  Result<void> ProcessItem(Item* item) override {
    JFS_ASSIGN_OR_FAIL(const auto stats, item->fs->GetStats());
    HadoopPath name = item->path;
    name.path.clear();
    const auto size = [&](uint64_t bytes) {
      return FormatSize(static_cast<int64_t>(bytes), human_);
    };
    table_.AddRow({name.ToString(), size(stats.capacity()), size(stats.used()),
                   size(stats.remaining()), FormatPercent(stats.used(), stats.capacity())});
    ++rows_;
    return {};
  }

 private:
  bool human_ = false;
  TextTable table_ = TextTable({false, true, true, true, true});
  size_t rows_ = 0;
};

}  // namespace

const CommandFactory kCountCommand = MakeCommand<CountCommand>;
const CommandFactory kDiskUsageCommand = MakeCommand<DiskUsageCommand>;
const CommandFactory kDiskFreeCommand = MakeCommand<DiskFreeCommand>;

}  // namespace jfs::cli
