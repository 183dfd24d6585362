#include <cmath>
#include <optional>

#include "cli/fs/commands/commands.h"
#include "cli/fs/text/timestamp.h"
#include "core/base/concat.h"
#include "net/hdfs/client/file_system.h"
#include "net/hdfs/result.h"

// -mkdir, -touch, -touchz: commands that create files and directories.
namespace jfs::cli {
namespace {

class MakeDirectoryCommand : public Command {
 public:
  using Command::Command;

 protected:
  Result<void> ParseOptions(Arguments* arguments) override {
    ArgumentFormat format(1, ArgumentFormat::kAny, {"p"});
    JFS_RETURN_IF_FAILED(format.Parse(arguments));
    parents_ = format.Has("p");
    return {};
  }
  Result<void> ProcessItem(Item* item) override {
    if (!item->is_directory()) return IsNotDirectory(item->shown);
    if (!parents_) return FileExists(item->shown);
    return {};
  }
  Result<void> ProcessMissing(Item* item) override {
    if (!parents_) {
      const HadoopPath parent = item->path.Parent().value_or(item->path);
      JFS_ASSIGN_OR_FAIL(const bool exists, Exists(*item, parent));
      if (!exists) return NotFound(parent.ToString());
    }
    JFS_ASSIGN_OR_FAIL(const bool made, MakeDirectory(*session_, *item));
    if (!made) return InputOutputError(item->shown);
    return {};
  }

 private:
  bool parents_ = false;
};

Result<void> CreateEmpty(const Session& session, const Item& item) {
  JFS_ASSIGN_OR_FAIL(const client::FileSystem::NewFile file, session.NewFile());
  return item.fs->CreateEmpty(item.where(), file);
}

Result<void> CheckParent(const Item& item) {
  JFS_ASSIGN_OR_FAIL(const bool parent, ParentExists(item));
  if (!parent) return NotFound(item.shown, item.path.ToString());
  return {};
}

class TouchEmptyCommand : public Command {
 public:
  using Command::Command;

 protected:
  Result<void> ParseOptions(Arguments* arguments) override {
    return ArgumentFormat(1, ArgumentFormat::kAny, {}).Parse(arguments);
  }
  Result<void> ProcessItem(Item* item) override {
    if (item->is_directory()) return IsDirectory(item->shown);
    if (item->status->length() != 0) return PathFailure(item->shown, "Not a zero-length file");
    return CreateEmpty(*session_, *item);
  }
  Result<void> ProcessMissing(Item* item) override {
    JFS_RETURN_IF_FAILED(CheckParent(*item));
    return CreateEmpty(*session_, *item);
  }
};

class TouchCommand : public Command {
 public:
  using Command::Command;

 protected:
  Result<void> ParseOptions(Arguments* arguments) override {
    JFS_ASSIGN_OR_FAIL(time_, TakeSwitchWithValue("-t", arguments));
    ArgumentFormat format(1, ArgumentFormat::kAny, {"t", "a", "m", "c"});
    JFS_RETURN_IF_FAILED(format.Parse(arguments));
    modification_ = format.Has("m");
    access_ = format.Has("a");
    existing_only_ = format.Has("c");
    return {};
  }
  Result<void> ProcessItem(Item* item) override { return SetTimes(*item); }
  Result<void> ProcessMissing(Item* item) override {
    JFS_RETURN_IF_FAILED(CheckParent(*item));
    if (existing_only_) return {};
    JFS_RETURN_IF_FAILED(CreateEmpty(*session_, *item));
    if (!time_.has_value()) return {};
    return SetTimes(*item);
  }

 private:
  Result<void> SetTimes(const Item& item) {
    uint64_t time = session_->now_millis();
    if (time_.has_value()) {
      const std::optional<int64_t> parsed = ParseTouchTime(*time_);
      if (!parsed.has_value()) {
        return Misuse(Concat("Unable to parse the specified timestamp ", *time_,
                             ". The expected format is yyyyMMdd:HHmmss"));
      }
      time = static_cast<uint64_t>(*parsed);
    }
    const bool both = modification_ == access_;
    return item.fs->SetTimes(item.where(),
                             both || modification_ ? time : client::FileSystem::kUnchanged,
                             both || access_ ? time : client::FileSystem::kUnchanged);
  }
  std::optional<std::string> time_;  // as the user typed it
  bool modification_ = false, access_ = false, existing_only_ = false;
};

}  // namespace

const CommandFactory kMakeDirectoryCommand = MakeCommand<MakeDirectoryCommand>;
const CommandFactory kTouchCommand = MakeCommand<TouchCommand>;
const CommandFactory kTouchEmptyCommand = MakeCommand<TouchEmptyCommand>;

}  // namespace jfs::cli
