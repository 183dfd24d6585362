#include <utility>

#include "cli/fs/commands/commands.h"
#include "core/base/concat.h"
#include "net/hdfs/result.h"

// -createSnapshot, -deleteSnapshot, -renameSnapshot.
namespace jfs::cli {
namespace {

// The common part of all three: a directory and names after it. The command does something only if
// the directory is one.
class SnapshotCommand : public Command {
 public:
  using Command::Command;

 protected:
  Result<void> ProcessItem(Item* item) override {
    if (!item->is_directory()) return IsNotDirectory(item->shown);
    return {};
  }
  Result<void> ProcessItems(std::vector<Item> items) override {
    std::vector<Item> kept = items;
    JFS_RETURN_IF_FAILED(Command::ProcessItems(std::move(items)));
    if (errors_ > 0 || kept.empty()) return {};
    return Change(kept.front());
  }
  virtual Result<void> Change(const Item& root) = 0;
  static std::string TakeLast(Arguments* arguments) {
    std::string out = std::move(arguments->back());
    arguments->pop_back();
    return out;
  }
};

class CreateSnapshotCommand : public SnapshotCommand {
 public:
  using SnapshotCommand::SnapshotCommand;

 protected:
  Result<void> ParseOptions(Arguments* arguments) override {
    if (arguments->empty()) return Misuse("<snapshotDir> is missing.");
    if (arguments->size() > 2) return Misuse("Too many arguments.");
    if (arguments->size() == 2) name_ = TakeLast(arguments);
    return {};
  }
  Result<void> Change(const Item& root) override {
    JFS_ASSIGN_OR_FAIL(const std::string path, root.fs->CreateSnapshot(root.where(), name_));
    out() << "Created snapshot " << path << '\n';
    return {};
  }

 private:
  std::string name_;
};

class DeleteSnapshotCommand : public SnapshotCommand {
 public:
  using SnapshotCommand::SnapshotCommand;

 protected:
  Result<void> ParseOptions(Arguments* arguments) override {
    if (arguments->size() != 2) return Misuse("Incorrect number of arguments.");
    name_ = TakeLast(arguments);
    return {};
  }
  Result<void> Change(const Item& root) override {
    JFS_RETURN_IF_FAILED(root.fs->DeleteSnapshot(root.where(), name_));
    out() << "Deleted snapshot " << name_ << " under " << root.path.ToString() << '\n';
    return {};
  }

 private:
  std::string name_;
};

class RenameSnapshotCommand : public SnapshotCommand {
 public:
  using SnapshotCommand::SnapshotCommand;

 protected:
  Result<void> ParseOptions(Arguments* arguments) override {
    if (arguments->size() != 3) return Misuse("Incorrect number of arguments.");
    new_name_ = TakeLast(arguments);
    old_name_ = TakeLast(arguments);
    return {};
  }
  Result<void> Change(const Item& root) override {
    JFS_RETURN_IF_FAILED(root.fs->RenameSnapshot(root.where(), old_name_, new_name_));
    out() << "Renamed snapshot " << old_name_ << " to " << new_name_ << " under "
          << root.path.ToString() << '\n';
    return {};
  }

 private:
  std::string old_name_, new_name_;
};

}  // namespace

const CommandFactory kCreateSnapshotCommand = MakeCommand<CreateSnapshotCommand>;
const CommandFactory kDeleteSnapshotCommand = MakeCommand<DeleteSnapshotCommand>;
const CommandFactory kRenameSnapshotCommand = MakeCommand<RenameSnapshotCommand>;

}  // namespace jfs::cli
