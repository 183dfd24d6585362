#include <algorithm>
#include <cstdint>
#include <utility>

#include "cli/fs/commands/command_with_target.h"
#include "cli/fs/commands/commands.h"
#include "core/base/concat.h"
#include "net/hdfs/client/file_system.h"
#include "net/hdfs/result.h"

// -mv, -concat, -truncate, -setrep: commands that change existing files and directories.
namespace jfs::cli {
namespace {

class MoveCommand : public CommandWithTarget {
 public:
  using CommandWithTarget::CommandWithTarget;

 protected:
  Result<void> ParseOptions(Arguments* arguments) override {
    ArgumentFormat format(2, ArgumentFormat::kAny, {});
    JFS_RETURN_IF_FAILED(format.Parse(arguments));
    return TakeTarget(arguments);
  }

  Result<void> ProcessPair(Item* source, const Item& target) override {
    if (source->path.scheme != target.path.scheme ||
        source->path.authority != target.path.authority) {
      return PathFailure(source->shown, "Does not match target filesystem");
    }
    if (target.exists()) return FileExists(target.shown);
    JFS_ASSIGN_OR_FAIL(const bool renamed, target.fs->Rename(source->where(), target.where()));
    // The answer does not say why.
    if (!renamed) return InputOutputError(source->shown);
    return {};
  }
};

class ConcatCommand : public Command {
 public:
  using Command::Command;

 protected:
  Result<void> ParseOptions(Arguments*) override { return {}; }
  Result<void> ProcessItems(std::vector<Item> items) override {
    constexpr std::string_view kUsage = "<target path> <src path> <src path> ...";

    if (items.empty()) return IoFailure(Concat("Target path not specified. ", kUsage));
    if (items.size() < 3) {
      return IoFailure(Concat("The number of source paths is less than 2. ", kUsage));
    }
    const Item& target = items.front();
    if (!target.is_file()) {
      return IoFailure(
          Concat("Target path ", target.path.ToString(), " does not exist or is not file."));
    }
    std::vector<std::string> sources;
    for (size_t i = 1; i < items.size(); ++i) {
      if (!items[i].is_file()) {
        return IoFailure(Concat(items[i].path.ToString(), " does not exist or is not file."));
      }
      if (items[i].fs != target.fs) {
        return PathFailure(items[i].shown, "Does not match target filesystem");
      }
      sources.push_back(items[i].where());
    }
    return target.fs->Concat(target.where(), sources);
  }
};

class TruncateCommand : public Command {
 public:
  using Command::Command;

 protected:
  Result<void> ParseOptions(Arguments* arguments) override {
    ArgumentFormat format(2, ArgumentFormat::kAny, {"w"});
    JFS_RETURN_IF_FAILED(format.Parse(arguments));
    wait_ = format.Has("w");
    const Result<int64_t> length = ParseJavaLong(arguments->front());
    arguments->erase(arguments->begin());
    if (!length.ok()) {
      Warn("Illegal length, a non-negative integer expected");
      return length.failure();
    }
    if (*length < 0) return Misuse("length must be >= 0");
    length_ = static_cast<uint64_t>(*length);
    return {};
  }
  Result<void> ProcessItems(std::vector<Item> items) override {
    JFS_RETURN_IF_FAILED(Command::ProcessItems(std::move(items)));
    for (Item& item : unfinished_) {
      out() << "Waiting for " << item.shown << " ..." << std::endl;
      while (true) {
        JFS_RETURN_IF_FAILED(Refresh(&item));
        if (item.status->length() == length_) break;
        session_->sleep(1000);
      }
      out() << "Truncated " << item.shown << " to length: " << length_ << std::endl;
    }
    return {};
  }
  Result<void> ProcessItem(Item* item) override {
    if (item->is_directory()) return IsDirectory(item->shown);
    const uint64_t before = item->status->length();
    if (length_ > before) {
      return Misuse(Concat("Cannot truncate to a larger file size. Current size: ", before,
                           ", truncate size: ", length_, "."));
    }
    JFS_ASSIGN_OR_FAIL(const bool done, item->fs->Truncate(item->where(), length_));
    if (done) {
      out() << "Truncated " << item->shown << " to length: " << length_ << '\n';
    } else if (wait_) {
      unfinished_.push_back(*item);
    } else {
      out() << "Truncating " << item->shown << " to length: " << length_
            << ". Wait for block recovery to complete before further updating this file.\n";
    }
    return {};
  }

 private:
  bool wait_ = false;
  uint64_t length_ = 0;
  std::vector<Item> unfinished_;
};

class SetReplicationCommand : public Command {
 public:
  using Command::Command;

 protected:
  Result<void> ParseOptions(Arguments* arguments) override {
    ArgumentFormat format(2, ArgumentFormat::kAny, {"R", "w"});
    JFS_RETURN_IF_FAILED(format.Parse(arguments));
    wait_ = format.Has("w");
    recursive_ = true;
    const Result<int64_t> replication = ParseJavaShort(arguments->front());
    arguments->erase(arguments->begin());
    if (!replication.ok()) {
      Warn("Illegal replication, a positive integer expected");
      return replication.failure();
    }
    if (*replication < 1) return Misuse("replication must be >= 1");
    replication_ = static_cast<uint32_t>(*replication);
    return {};
  }
  // Changing the replication affects neither the order of a listing nor the permissions of a
  // directory. So directories may be read ahead here too.
  bool only_reads() const override { return true; }
  Result<void> ProcessItems(std::vector<Item> items) override {
    JFS_RETURN_IF_FAILED(Command::ProcessItems(std::move(items)));
    for (Item& item : changed_) {
      JFS_RETURN_IF_FAILED(WaitFor(&item));
    }
    return {};
  }
  Result<void> ProcessItem(Item* item) override {
    if (!item->is_file()) return {};
    JFS_ASSIGN_OR_FAIL(const bool done, item->fs->SetReplication(item->where(), replication_));
    if (!done) {
      return IoFailure(Concat("Could not set replication for: ", item->shown));
    }
    out() << "Replication " << replication_ << " set: " << item->shown << '\n';
    if (wait_) changed_.push_back(*item);
    return {};
  }

 private:
  // Waits until each block has as many replicas as it should, for as long as that takes.
  Result<void> WaitFor(Item* item) {
    out() << "Waiting for " << item->shown << " ..." << std::flush;
    bool warned = false;
    while (true) {
      JFS_RETURN_IF_FAILED(Refresh(item));
      JFS_ASSIGN_OR_FAIL(const auto blocks,
                         item->fs->GetBlockLocations(item->where(), 0, item->status->length()));
      const auto replicas = [](const client::LocatedBlock& block) {
        return static_cast<uint32_t>(block.locs_size());
      };
      const auto wrong = std::find_if(
          blocks.blocks().begin(), blocks.blocks().end(),
          [&](const client::LocatedBlock& block) { return replicas(block) != replication_; });
      if (wrong == blocks.blocks().end()) break;
      if (!warned && replicas(*wrong) > replication_) {
        out() << "\nWARNING: the waiting time may be long for DECREASING the number of "
                 "replications.\n";
        warned = true;
      }
      out() << "." << std::flush;
      session_->sleep(10'000);
    }
    out() << " done\n";
    return {};
  }
  bool wait_ = false;
  uint32_t replication_ = 0;
  std::vector<Item> changed_;
};

}  // namespace

const CommandFactory kMoveCommand = MakeCommand<MoveCommand>;
const CommandFactory kConcatCommand = MakeCommand<ConcatCommand>;
const CommandFactory kTruncateCommand = MakeCommand<TruncateCommand>;
const CommandFactory kSetReplicationCommand = MakeCommand<SetReplicationCommand>;

}  // namespace jfs::cli
