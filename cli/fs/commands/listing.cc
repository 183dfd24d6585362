#include <algorithm>
#include <numeric>

#include "cli/fs/commands/command.h"
#include "cli/fs/commands/commands.h"
#include "cli/fs/text/find_expression.h"
#include "cli/fs/text/human_size.h"
#include "cli/fs/text/status_format.h"
#include "core/base/concat.h"
#include "net/hdfs/client/file_system.h"
#include "net/hdfs/client/java_text.h"
#include "net/hdfs/result.h"

// -ls, -find, -stat, -test: commands that show what exists.
namespace jfs::cli {
namespace {

class ListCommand : public Command {
 public:
  using Command::Command;

 protected:
  Result<void> ParseOptions(Arguments* arguments) override {
    ArgumentFormat format(0, ArgumentFormat::kAny,
                          {"C", "d", "h", "q", "R", "r", "t", "S", "u", "e"});
    JFS_RETURN_IF_FAILED(format.Parse(arguments));
    paths_only_ = format.Has("C");
    into_directories_ = !format.Has("d");
    recursive_ = format.Has("R") && into_directories_;
    human_ = format.Has("h");
    hide_unprintable_ = format.Has("q");
    reverse_ = format.Has("r");
    by_time_ = format.Has("t");
    by_size_ = !by_time_ && format.Has("S");
    access_time_ = format.Has("u");
    erasure_coding_ = format.Has("e");
    if (arguments->empty()) arguments->emplace_back(".");
    return {};
  }

  Result<void> ProcessNamed(Item* item) override {
    if (erasure_coding_) {
      if (const auto summary = item->fs->GetContentSummary(item->where()); !summary.ok()) {
        return summary.failure();
      }
    }
    // A directory on the command line is always listed, also without -R.
    if (into_directories_ && item->is_directory()) return Descend(*item);
    return Command::ProcessNamed(item);
  }

  // The number of items is printed first. Sorting needs all items as well.
  bool sorted() const override { return !recursive_ || by_time_ || by_size_ || reverse_; }
  // The widths of the columns are computed for a hundred items at a time.
  size_t group_size() const override { return paths_only_ ? 1 : 100; }
  bool only_reads() const override { return true; }

  Result<void> ProcessGroup(const Item* directory, std::vector<Item>* items) override {
    if (directory != nullptr && !recursive_ && !items->empty()) {
      if (!paths_only_) out() << "Found " << items->size() << " items\n";
      Order(items);
    }
    if (!paths_only_) {
      JFS_RETURN_IF_FAILED(Widen(*items));
    }
    return Command::ProcessGroup(directory, items);
  }

  Result<void> ProcessItem(Item* item) override {
    if (paths_only_) {
      out() << item->shown << '\n';
      return {};
    }
    const client::FileStatus& status = *item->status;
    const bool acl = (status.flags() & client::FileStatus::HAS_ACL) != 0;
    std::string line = Concat(item->is_directory() ? "d" : "-",
                              FormatMode(status.permission().perm()), acl ? "+" : " ");
    line += client::PadLeft(item->is_file() ? std::to_string(status.block_replication()) : "-",
                            replication_width_) +
            " ";
    line +=
        owner_width_ > 0 ? client::PadRight(status.owner(), owner_width_) + " " : status.owner();
    line +=
        group_width_ > 0 ? client::PadRight(status.group(), group_width_) + " " : status.group();
    if (erasure_coding_) {
      JFS_ASSIGN_OR_FAIL(const auto summary, item->fs->GetContentSummary(item->where()));
      const std::string& policy = summary.erasurecodingpolicy();
      line += policy_width_ > 0 ? client::PadRight(policy, policy_width_) + " " : policy;
    }
    line +=
        client::PadLeft(FormatSize(static_cast<int64_t>(status.length()), human_), length_width_);
    out() << line << ' ' << FormatMinutes(TimeOf(status)) << ' '
          << (hide_unprintable_ ? client::WithoutUnprintable(item->shown) : item->shown) << '\n';
    return {};
  }

 private:
  uint64_t TimeOf(const client::FileStatus& status) const {
    return access_time_ ? status.access_time() : status.modification_time();
  }

  // Equal items stay in the order of their paths.
  void Order(std::vector<Item>* items) const {
    if (by_time_ || by_size_) {
      std::stable_sort(items->begin(), items->end(), [&](const Item& a, const Item& b) {
        const uint64_t left = by_time_ ? TimeOf(*a.status) : a.status->length();
        const uint64_t right = by_time_ ? TimeOf(*b.status) : b.status->length();
        return reverse_ ? left < right : left > right;
      });
    } else if (reverse_) {
      std::reverse(items->begin(), items->end());
    }
  }

  // The columns never shrink. So the listings of one command line up as far as possible.
  Result<void> Widen(const std::vector<Item>& items) {
    policy_width_ = 0;
    for (const Item& item : items) {
      const client::FileStatus& status = *item.status;
      replication_width_ =
          std::max(replication_width_, std::to_string(status.block_replication()).size());
      length_width_ = std::max(length_width_, std::to_string(status.length()).size());
      owner_width_ = std::max(owner_width_, client::JavaLength(status.owner()));
      group_width_ = std::max(group_width_, client::JavaLength(status.group()));
      if (!erasure_coding_) continue;
      JFS_ASSIGN_OR_FAIL(const auto summary, item.fs->GetContentSummary(item.where()));
      policy_width_ = std::max(policy_width_, client::JavaLength(summary.erasurecodingpolicy()));
    }
    return {};
  }

  bool paths_only_ = false, into_directories_ = true, human_ = false, hide_unprintable_ = false;
  bool reverse_ = false, by_time_ = false, by_size_ = false, access_time_ = false;
  bool erasure_coding_ = false;
  size_t replication_width_ = 3, length_width_ = 10, owner_width_ = 0, group_width_ = 0;
  size_t policy_width_ = 0;
};

class FindFilesCommand : public Command {
 public:
  using Command::Command;

 protected:
  Result<void> ParseOptions(Arguments* arguments) override {
    recursive_ = true;
    // -L and -H are about symbolic links, which do not exist here.
    ArgumentFormat format(1, ArgumentFormat::kAny, {"L", "H"});
    JFS_RETURN_IF_FAILED(format.LetUnknownPass().Parse(arguments));
    const auto first = std::find_if(arguments->begin(), arguments->end(),
                                    [](const std::string& word) { return word.starts_with('-'); });
    const Arguments words(first, arguments->end());
    arguments->erase(first, arguments->end());
    if (arguments->empty()) arguments->emplace_back(".");
    JFS_ASSIGN_OR_FAIL(FindExpression expression, FindExpression::Parse(words));
    expression_.emplace(std::move(expression));
    return {};
  }
  bool only_reads() const override { return true; }
  Result<void> ProcessItem(Item* item) override {
    expression_->Apply(item->path.Name(), item->shown, [&](std::string_view text) {
      out().write(text.data(), static_cast<std::streamsize>(text.size()));
    });
    return {};
  }

 private:
  std::optional<FindExpression> expression_;
};

class StatCommand : public Command {
 public:
  using Command::Command;

 protected:
  Result<void> ParseOptions(Arguments* arguments) override {
    ArgumentFormat format(1, ArgumentFormat::kAny, {"R"});
    JFS_RETURN_IF_FAILED(format.Parse(arguments));
    recursive_ = format.Has("R");
    if (arguments->front().find('%') != std::string::npos) {
      format_ = arguments->front();
      arguments->erase(arguments->begin());
    }
    return format.Parse(arguments);  // checks that a path remains
  }
  bool only_reads() const override { return true; }
  Result<void> ProcessItem(Item* item) override {
    out() << FormatStat(format_, *item->status, item->path.Name()) << '\n';
    return {};
  }

 private:
  std::string format_ = "%y";
};

class TestCommand : public Command {
 public:
  using Command::Command;

 protected:
  Result<void> ParseOptions(Arguments* arguments) override {
    ArgumentFormat format(1, 1, {"e", "d", "f", "s", "z", "w", "r"});
    JFS_RETURN_IF_FAILED(format.Parse(arguments));
    if (format.found().empty()) return Misuse("No test flag given");
    if (format.found().size() > 1) return Misuse("Only one test flag is allowed");
    question_ = format.found().begin()->front();
    return {};
  }
  Result<void> ProcessMissing(Item*) override {
    exit_code_ = 1;
    return {};
  }
  Result<void> ProcessItem(Item* item) override {
    JFS_ASSIGN_OR_FAIL(const bool so, Ask(item));
    if (!so) exit_code_ = 1;
    return {};
  }

 private:
  Result<bool> Ask(Item* item) {
    switch (question_) {
      case 'd':
        return item->is_directory();
      case 'f':
        return item->is_file();
      case 's':
        return item->status->length() > 0;
      case 'z':
        return item->status->length() == 0;
      case 'r':
      case 'w': {
        constexpr uint32_t kRead = 4;
        constexpr uint32_t kWrite = 2;
        const Result<void> result =
            item->fs->CheckAccess(item->where(), question_ == 'r' ? kRead : kWrite);
        if (result.ok()) return true;
        if (IsNotFound(result.failure()) ||
            result.failure().exception_class ==
                "org.apache.hadoop.security.AccessControlException") {
          return false;
        }
        return result.failure();
      }
      default:
        return true;
    }
  }
  char question_ = 'e';
};

}  // namespace

const CommandFactory kListCommand = MakeCommand<ListCommand>;
const CommandFactory kFindCommand = MakeCommand<FindFilesCommand>;
const CommandFactory kStatCommand = MakeCommand<StatCommand>;
const CommandFactory kTestCommand = MakeCommand<TestCommand>;

}  // namespace jfs::cli
