#include <algorithm>
#include <atomic>
#include <cstdint>
#include <optional>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "cli/common/copy_check.h"
#include "cli/common/local_disk.h"
#include "cli/common/shown_size.h"
#include "cli/fs/commands/command_with_target.h"
#include "cli/fs/commands/commands.h"
#include "cli/fs/files/copy_progress.h"
#include "cli/fs/files/file_copy.h"
#include "cli/fs/files/parallel_jobs.h"
#include "core/base/concat.h"
#include "net/hdfs/client/byte_source.h"
#include "net/hdfs/client/file_system.h"
#include "net/hdfs/result.h"

// Commands that copy files and trees: -put, -get, -cp, and those that mean nearly the same.
namespace jfs::cli {
namespace {

constexpr char kResume[] = "-resume";  // our own, as --resume
const std::set<Attribute> kUsualAttributes = {Attribute::kTimes, Attribute::kOwner,
                                              Attribute::kPermission};

// Is the same for a file and for its temporary name.
std::string ConflictKey(const Item& target) {
  std::string path = target.where();
  while (path.ends_with(kCopyingSuffix)) path.resize(path.size() - kCopyingSuffix.size());
  return path;
}

// Copies trees. This thread walks and makes the directories, others copy the files.
class TreeCommand : public CommandWithTarget {
 public:
  TreeCommand(std::string name, Session* session)
      : CommandWithTarget(std::move(name), session), threads_(session->parallel) {
    recursive_ = true;
  }

 protected:
  // Parses the options, of which -t and -q are the same for all.
  Result<void> ParseCopyOptions(size_t least, std::set<std::string> switches,
                                Arguments* arguments) {
    ArgumentFormat format(least, ArgumentFormat::kAny, std::move(switches));
    format.WithValue("t").WithValue("q");
    JFS_RETURN_IF_FAILED(format.Parse(arguments));
    const std::optional<std::string> threads = format.ValueOf("t");
    const std::optional<std::string> waiting = format.ValueOf("q");
    for (const auto& text : {threads, waiting}) {
      if (!text.has_value()) continue;
      JFS_ASSIGN_OR_FAIL(const int64_t number, ParseJavaLong(*text));
      if (text == threads) threads_ = static_cast<size_t>(std::max<int64_t>(number, 1));
    }
    JFS_ASSIGN_OR_FAIL(options_.file, session_->NewFile());
    overwrites_ = options_.overwrite = format.Has("f");
    resumes_ = format.Has(kResume);
    options_.direct = format.Has("d");
    options_.verify = !format.Has("ignoreCrc");
    options_.checksums = format.Has("crc");
    if (format.Has("p")) options_.keep = kUsualAttributes;
    if (format.Has("l")) {
      options_.file.lazy = true;
      options_.file.replication = 1;
    }
    return {};
  }

  Result<void> ProcessItems(std::vector<Item> items) override {
    // The first run may have made the directory, or not. So its name must mean the same now.
    names_copy_ = resumes_ && items.size() == 1 && items[0].is_directory();
    jobs_.emplace(
        session_, threads_,
        [this](Result<void> outcome) {
          if (!outcome.ok()) progress_.Clear();
          return ReportNow(std::move(outcome));
        },
        [this] { progress_.Show(); });
    Result<void> result = CommandWithTarget::ProcessItems(std::move(items));
    if (!result.ok() && result.failure().misuse) return result;
    JFS_RETURN_IF_FAILED(jobs_->Finish());
    if (resumes_) {
      progress_.Clear();
      out() << Counted(copied_, "file") << " copied, " << there_ << " already there\n";
    }
    return result;
  }

  // Copies to the same name must take turns, or they would mix their bytes.
  Result<void> AwaitTurn(Item* target) {
    if (!jobs_->IsPending(ConflictKey(*target))) return {};
    JFS_RETURN_IF_FAILED(jobs_->Finish());
    JFS_ASSIGN_OR_FAIL(target->status, target->fs->GetFileInfo(target->where()));
    return {};
  }

  Result<void> ProcessPair(Item* source, const Item& target) override {
    if (source->is_directory()) return {};
    Item to = target;
    JFS_RETURN_IF_FAILED(AwaitTurn(&to));
    return jobs_->Add(ConflictKey(to),
                      [this, from = *source, to](OwnConnections* own) mutable -> Result<void> {
                        JFS_RETURN_IF_FAILED(own->Adopt(&from));
                        JFS_RETURN_IF_FAILED(own->Adopt(&to));
                        if (resumes_ && to.exists()) {
                          JFS_ASSIGN_OR_FAIL(const bool is_there, IsCopied(from, to, options_));
                          if (is_there) {
                            ++there_;
                            return {};
                          }
                        }
                        JFS_RETURN_IF_FAILED(CopyFile(*session_, from, to, options_, &progress_));
                        ++copied_;
                        return AfterFile(from);
                      });
  }

  // Is called when a file is copied, by the thread that did it.
  virtual Result<void> AfterFile(const Item& /*source*/) { return {}; }

  Result<void> Descend(const Item& directory) override {
    JFS_ASSIGN_OR_FAIL(Item target, TargetOf(directory));
    JFS_RETURN_IF_FAILED(AwaitTurn(&target));
    JFS_ASSIGN_OR_FAIL(const auto raw_attributes, RawAttributesToCopy(directory, target));
    if (!target.exists()) {
      JFS_ASSIGN_OR_FAIL(const bool made, MakeDirectory(*session_, target));
      if (!made) return StepFailure("mkdir", target.shown);
      JFS_RETURN_IF_FAILED(Refresh(&target));
    } else if (!target.is_directory()) {
      return IsNotDirectory(target.shown);
    }
    for (const auto& attribute : raw_attributes)
      JFS_RETURN_IF_FAILED(target.fs->SetAttribute(target.where(), attribute));
    const Item outer = std::exchange(target_, target);
    names_copy_ = false;
    Result<void> result = CommandWithTarget::Descend(directory);
    target_ = outer;
    if (!result.ok() || options_.keep.empty()) return result;
    // Each new file changes the time of its directory.
    JFS_RETURN_IF_FAILED(jobs_->Finish());
    return CopyAttributes(directory, target, options_.keep);
  }

  Result<void> FinishEarlier() override {
    if (jobs_.has_value()) {
      JFS_RETURN_IF_FAILED(jobs_->Finish());
    }
    progress_.Clear();
    return {};
  }

  CopyOptions options_;
  CopyProgress progress_{session_};
  size_t threads_;
  std::atomic<uint64_t> copied_ = 0, there_ = 0;  // files
  std::optional<ParallelJobs> jobs_;
};

class PutCommand : public TreeCommand {
 public:
  using TreeCommand::TreeCommand;

 protected:
  Result<void> ParseOptions(Arguments* arguments) override {
    JFS_RETURN_IF_FAILED(ParseCopyOptions(1, {"f", "p", "l", "d", kResume}, arguments));
    return TakeTarget(arguments);
  }
  Result<std::vector<Item>> Expand(const std::string& argument) override {
    JFS_ASSIGN_OR_FAIL(Item item, LookUpLocal(argument));
    return std::vector<Item>{std::move(item)};
  }
  Result<void> ProcessItems(std::vector<Item> items) override {
    if (items.size() != 1 || items[0].shown != "-") {
      return TreeCommand::ProcessItems(std::move(items));
    }
    JFS_ASSIGN_OR_FAIL(const Item target, TargetOf(items[0]));
    if (const auto raw = RawAttributesToCopy(items[0], target); !raw.ok()) return raw.failure();
    const std::unique_ptr<client::ByteSource> input = ReadDescriptor(session_->input);
    return CopyBytes(*session_, input.get(), target, options_, &progress_);
  }
};

class MoveFromLocalCommand : public PutCommand {
 public:
  using PutCommand::PutCommand;

 protected:
  Result<void> ParseOptions(Arguments* arguments) override {
    for (const std::string_view unknown : {"-t", "--resume"}) {
      if (std::find(arguments->begin(), arguments->end(), unknown) != arguments->end()) {
        return Misuse(Concat("Illegal option ", unknown));
      }
    }
    return PutCommand::ParseOptions(arguments);
  }
  Result<void> ProcessPair(Item* source, const Item& target) override {
    if (target.is_directory()) return FileExists(target.shown);
    return PutCommand::ProcessPair(source, target);
  }
  Result<void> AfterFile(const Item& source) override { return Remove(source); }
  Result<void> Descend(const Item& directory) override {
    JFS_RETURN_IF_FAILED(PutCommand::Descend(directory));
    JFS_RETURN_IF_FAILED(jobs_->Finish());
    return Remove(directory);
  }

 private:
  static Result<void> Remove(const Item& source) {
    JFS_ASSIGN_OR_FAIL(const bool removed, source.fs->Delete(source.where(), /*recursive=*/false));
    if (!removed) return StepFailure("remove", source.shown);
    return {};
  }
};

class GetCommand : public TreeCommand {
 public:
  using TreeCommand::TreeCommand;

 protected:
  Result<void> ParseOptions(Arguments* arguments) override {
    JFS_RETURN_IF_FAILED(ParseCopyOptions(1, {"crc", "ignoreCrc", "p", "f", kResume}, arguments));
    return TakeLocalTarget(arguments);
  }
};

class CopyCommand : public TreeCommand {
 public:
  using TreeCommand::TreeCommand;

 protected:
  Result<void> ParseOptions(Arguments* arguments) override {
    std::set<Attribute> keep;
    const auto end = std::find(arguments->begin(), arguments->end(), "--");
    const auto found = std::find_if(arguments->begin(), end, [](const std::string& argument) {
      return argument.starts_with("-p");
    });
    if (found != end) {
      if (*found == "-p") keep = kUsualAttributes;
      for (const char letter : std::string_view(*found).substr(2)) {
        const char lower = static_cast<char>(letter | 0x20);
        if (std::string_view("topax").find(lower) == std::string_view::npos) {
          return Misuse(Concat("No attribute for ", std::string(1, letter)));
        }
        keep.insert(static_cast<Attribute>(lower));
      }
      arguments->erase(found);
    }
    JFS_RETURN_IF_FAILED(ParseCopyOptions(2, {"f", "d", kResume}, arguments));
    options_.keep = std::move(keep);
    return TakeTarget(arguments);
  }
};

class MoveToLocalCommand : public Command {
 public:
  using Command::Command;

 protected:
  Result<void> ParseOptions(Arguments*) override {
    return IoFailure("Option '-moveToLocal' is not implemented yet.");
  }
};

}  // namespace

const CommandFactory kPutCommand = MakeCommand<PutCommand>;
const CommandFactory kGetCommand = MakeCommand<GetCommand>;
const CommandFactory kCopyCommand = MakeCommand<CopyCommand>;
const CommandFactory kMoveFromLocalCommand = MakeCommand<MoveFromLocalCommand>;
const CommandFactory kMoveToLocalCommand = MakeCommand<MoveToLocalCommand>;

}  // namespace jfs::cli
