#include <utility>
#include <vector>

#include "cli/common/local_disk.h"
#include "cli/common/source_chain.h"
#include "cli/fs/commands/command_with_target.h"
#include "cli/fs/commands/commands.h"
#include "cli/fs/files/file_copy.h"
#include "net/hdfs/client/byte_source.h"
#include "net/hdfs/client/file_system.h"
#include "net/hdfs/client/file_writer.h"
#include "net/hdfs/result.h"

// Commands that make one file out of several: -appendToFile and -getmerge.
namespace jfs::cli {
namespace {

class AppendToFileCommand : public CommandWithTarget {
 public:
  using CommandWithTarget::CommandWithTarget;

 protected:
  Result<void> ParseOptions(Arguments* arguments) override {
    if (arguments->size() < 2) {
      return IoFailure("missing destination argument");
    }
    ArgumentFormat format(2, ArgumentFormat::kAny, {"n"});
    JFS_RETURN_IF_FAILED(format.Parse(arguments));
    new_block_ = format.Has("n");
    return TakeTarget(arguments);
  }

  Result<std::vector<Item>> Expand(const std::string& argument) override {
    if (argument == "-") {
      reads_input_ = true;
      return std::vector<Item>();
    }
    JFS_ASSIGN_OR_FAIL(Item item, LookUpLocal(argument));
    return std::vector<Item>{std::move(item)};
  }

  Result<void> ProcessItems(std::vector<Item> items) override {
    if (target_.is_local()) {
      return Failure{.exception_class = "java.lang.UnsupportedOperationException",
                     .message = "Append is not supported by ChecksumFileSystem"};
    }
    if (!target_.exists()) {
      JFS_ASSIGN_OR_FAIL(client::FileSystem::NewFile file, session_->NewFile());
      file.overwrite = false;
      JFS_RETURN_IF_FAILED(target_.fs->CreateEmpty(target_.where(), file));
    }
    JFS_ASSIGN_OR_FAIL(const std::unique_ptr<client::FileWriter> writer,
                       client::FileWriter::Append(target_.fs, target_.where(), new_block_));
    SourceChain sources;
    if (reads_input_) {
      sources.Add([&]() -> Result<std::unique_ptr<client::ByteSource>> {
        if (items.empty()) return ReadDescriptor(session_->input);
        return IoFailure("stdin (-) must be the sole input argument when present");
      });
    }
    for (const Item& item : items) {
      sources.Add([&] { return OpenItem(item, /*verify=*/true); });
    }
    return writer->WriteAll(&sources);
  }

  Result<void> ProcessPair(Item*, const Item&) override { return {}; }

 private:
  bool new_block_ = false, reads_input_ = false;
};

// First collects all files, so that a wrong path leaves no half of a result.
class GetMergeCommand : public Command {
 public:
  using Command::Command;

 protected:
  Result<void> ParseOptions(Arguments* arguments) override {
    ArgumentFormat format(2, ArgumentFormat::kAny, {"nl", "skip-empty-file"});
    JFS_RETURN_IF_FAILED(format.Parse(arguments));
    if (format.Has("nl")) delimiter_ = "\n";
    skips_empty_ = format.Has("skip-empty-file");
    Result<Item> target = LookUpLocal(arguments->back());
    arguments->pop_back();
    if (!target.ok()) return target.failure();
    if (target->is_directory()) return IsDirectory(target->shown);
    target_ = *std::move(target);
    return {};
  }

  bool sorted() const override { return true; }

  Result<void> ProcessItems(std::vector<Item> items) override {
    JFS_RETURN_IF_FAILED(Command::ProcessItems(std::move(items)));
    if (exit_code_ != 0) return {};
    JFS_ASSIGN_OR_FAIL(const client::FileSystem::NewFile file, session_->NewFile());
    SourceChain sources;
    for (const Item& item : files_) {
      const bool empty = item.status->length() == 0;
      if (!empty) sources.Add([&item] { return OpenItem(item, /*verify=*/true); });
      if (delimiter_.empty() || (empty && skips_empty_)) continue;
      sources.Add([this]() -> Result<std::unique_ptr<client::ByteSource>> {
        return std::unique_ptr<client::ByteSource>(new TextSource(delimiter_));
      });
    }
    return WriteLocalFile(target_.where(), file.mode, /*checksums=*/false, &sources);
  }

  Result<void> ProcessMissing(Item* item) override {
    exit_code_ = 1;
    return Command::ProcessMissing(item);
  }

  // Takes the files of a directory, but not those below its directories.
  Result<void> ProcessItem(Item* item) override {
    if (!item->is_directory()) {
      files_.push_back(*item);
      return {};
    }
    if (inside_) return {};
    inside_ = true;
    Result<void> result = Descend(*item);
    inside_ = false;
    return result;
  }

 private:
  Item target_;
  std::string delimiter_;
  bool skips_empty_ = false, inside_ = false;
  std::vector<Item> files_;
};

}  // namespace

const CommandFactory kAppendToFileCommand = MakeCommand<AppendToFileCommand>;
const CommandFactory kGetMergeCommand = MakeCommand<GetMergeCommand>;

}  // namespace jfs::cli
