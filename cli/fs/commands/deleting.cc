#include <optional>
#include <string_view>

#include "absl/strings/match.h"

#include "cli/fs/commands/commands.h"
#include "cli/fs/files/trash.h"
#include "core/base/concat.h"
#include "net/hdfs/client/file_system.h"
#include "net/hdfs/client/java_text.h"
#include "net/hdfs/result.h"

// -rm, -rmdir, -expunge.
namespace jfs::cli {
namespace {

class RemoveCommand : public Command {
 public:
  using Command::Command;

 protected:
  Result<void> ParseOptions(Arguments* arguments) override {
    ArgumentFormat format(1, ArgumentFormat::kAny, {"f", "r", "R", "skipTrash", "safely"});
    JFS_RETURN_IF_FAILED(format.Parse(arguments));
    missing_is_fine_ = format.Has("f");
    directories_ = format.Has("r") || format.Has("R");
    skip_trash_ = format.Has("skipTrash");
    safely_ = format.Has("safely");
    return {};
  }
  Result<std::vector<Item>> Expand(const std::string& argument) override {
    Result<std::vector<Item>> items = Command::Expand(argument);
    if (!items.ok() && missing_is_fine_ && IsNotFound(items.failure())) {
      return std::vector<Item>();
    }
    return items;
  }
  Result<void> ProcessMissing(Item* item) override {
    if (missing_is_fine_) return {};
    return Command::ProcessMissing(item);
  }
  Result<void> ProcessItem(Item* item) override {
    if (item->is_directory() && !directories_) return IsDirectory(item->shown);
    // The masters refuse both, but only for a deletion do they say why.
    if (!skip_trash_ && !absl::StrContains(item->where() + "/", "/.snapshot/")) {
      const Result<bool> moved = MoveToTrash(*session_, *item);
      if (!moved.ok()) {
        Failure failure = moved.failure();
        if (!IsNotFound(failure)) failure.message += ". Consider using -skipTrash option";
        return failure;
      }
      if (*moved) return {};
    }
    if (safely_) {
      JFS_ASSIGN_OR_FAIL(const bool wanted, IsWanted(*item));
      if (!wanted) return {};
    }
    JFS_ASSIGN_OR_FAIL(const bool deleted, item->fs->Delete(item->where(), directories_));
    if (!deleted) return InputOutputError(item->shown);
    out() << "Deleted " << item->shown << '\n';
    return {};
  }

 private:
  // Asks on the terminal if there are many files. The end of the input means no.
  Result<bool> IsWanted(const Item& item) {
    const double limit = session_->Number("hadoop.shell.safely.delete.limit.num.files", 100);
    if (limit <= 0) return true;
    JFS_ASSIGN_OR_FAIL(const client::Summary summary, item.fs->GetContentSummary(item.where()));
    if (static_cast<double>(summary.filecount()) <= limit) return true;
    out().flush();
    while (true) {
      *session_->err << "Proceed deleting " << summary.filecount() << " files? (Y or N) "
                     << std::flush;
      std::string line;
      const bool read = static_cast<bool>(std::getline(*session_->in, line));
      const std::string answer = client::ToLower(line);
      if (answer == "y" || answer == "yes") return true;
      if (!read || answer == "n" || answer == "no") {
        *session_->err << "Delete aborted at user request.\n\n";
        return false;
      }
      *session_->err << "Invalid input: " << line << '\n';
    }
  }
  bool missing_is_fine_ = false, directories_ = false, skip_trash_ = false, safely_ = false;
};

class RemoveDirectoryCommand : public Command {
 public:
  using Command::Command;

 protected:
  Result<void> ParseOptions(Arguments* arguments) override {
    constexpr char kIgnore[] = "-ignore-fail-on-non-empty";
    ArgumentFormat format(1, ArgumentFormat::kAny, {kIgnore});
    JFS_RETURN_IF_FAILED(format.Parse(arguments));
    full_is_fine_ = format.Has(kIgnore);
    return {};
  }
  Result<void> ProcessItem(Item* item) override {
    if (!item->is_directory()) return IsNotDirectory(item->shown);
    uint32_t remaining = 0;
    JFS_ASSIGN_OR_FAIL(const auto page, item->fs->ListPage(item->where(), "", &remaining));
    if (!page.has_value()) {
      return FileNotFound(Concat("File ", item->path.ToString(), " does not exist."));
    }
    if (!page->empty()) {
      if (full_is_fine_) return {};
      return PathFailure(item->shown, "Directory is not empty");
    }
    JFS_ASSIGN_OR_FAIL(const bool deleted, item->fs->Delete(item->where(), /*recursive=*/false));
    if (!deleted) return InputOutputError(item->shown);
    return {};
  }

 private:
  bool full_is_fine_ = false;
};

class ExpungeCommand : public Command {
 public:
  using Command::Command;

 protected:
  Result<void> ParseOptions(Arguments* arguments) override {
    ArgumentFormat format(0, 2, {"immediate"});
    JFS_RETURN_IF_FAILED(format.WithValue("fs").Parse(arguments));
    immediately_ = format.Has("immediate");
    where_ = format.ValueOf("fs").value_or("");
    return {};
  }
  Result<void> ProcessItems(std::vector<Item>) override {
    Session session = *session_;
    if (!where_.empty()) {
      JFS_ASSIGN_OR_FAIL(const HadoopPath root, HadoopPath::Parse(where_));
      session.root = root.QualifiedBy(session_->root);
      session.root.path = "/";
    }
    JFS_ASSIGN_OR_FAIL(client::FileSystem* const fs,
                       session.connect(session.root.authority.value_or("")));
    return Expunge(session, fs, immediately_);
  }

 private:
  bool immediately_ = false;
  std::string where_;
};

}  // namespace

const CommandFactory kRemoveCommand = MakeCommand<RemoveCommand>;
const CommandFactory kRemoveDirectoryCommand = MakeCommand<RemoveDirectoryCommand>;
const CommandFactory kExpungeCommand = MakeCommand<ExpungeCommand>;

}  // namespace jfs::cli
