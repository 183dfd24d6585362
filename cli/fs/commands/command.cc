#include "cli/fs/commands/command.h"

#include <algorithm>
#include <utility>

#include "core/base/concat.h"
#include "net/hdfs/client/file_system.h"

namespace jfs::cli {

Result<int> Command::Run(Arguments arguments) {
  Result<void> outcome = ParseOptions(&arguments);
  if (outcome.ok()) outcome = ProcessRawArguments(arguments);
  JFS_RETURN_IF_FAILED(Report(std::move(outcome)));
  return errors_ == 0 ? exit_code_ : 1;
}

Result<void> Command::Report(Result<void> outcome) {
  if (outcome.ok() || outcome.failure().misuse) return outcome;
  JFS_RETURN_IF_FAILED(FinishEarlier());
  return ReportNow(std::move(outcome));
}

Result<void> Command::ReportNow(Result<void> outcome) {
  if (outcome.ok() || outcome.failure().misuse) return outcome;
  ++errors_;
  // A refusal with a number is shown with its class, as in the manual.
  const bool numbered = outcome.failure().message.starts_with("ErrorCode : ");
  Warn(numbered ? Concat(outcome.failure().exception_class, ": ", outcome.failure().message)
                : outcome.failure().message);
  return {};
}

void Command::Warn(std::string_view message) {
  session_->out->flush();
  *session_->err << name_ << ": " << message << '\n';
  session_->err->flush();
}

Result<void> Command::ProcessRawArguments(const Arguments& arguments) {
  std::vector<Item> items;
  for (const std::string& argument : arguments) {
    Result<std::vector<Item>> expanded = Expand(argument);
    if (!expanded.ok()) {
      JFS_RETURN_IF_FAILED(Report(expanded.failure()));
      continue;
    }
    std::move(expanded->begin(), expanded->end(), std::back_inserter(items));
  }
  return ProcessItems(std::move(items));
}

Result<std::vector<Item>> Command::Expand(const std::string& argument) {
  Result<std::vector<Item>> items = ExpandArgument(*session_, argument);
  if (items.ok() && items->empty()) return NotFound(argument);
  return items;
}

Result<void> Command::ProcessItems(std::vector<Item> items) {
  for (Item& item : items) {
    JFS_RETURN_IF_FAILED(Report(item.exists() ? ProcessNamed(&item) : ProcessMissing(&item)));
  }
  return {};
}

Result<void> Command::ProcessNamed(Item* item) {
  depth_ = 0;
  std::vector<Item> alone = {*item};
  return ProcessGroup(nullptr, &alone);
}

Result<void> Command::ProcessMissing(Item* item) { return NotFound(item->shown); }

Result<void> Command::ProcessItem(Item*) { return {}; }

Result<void> Command::ProcessGroup(const Item*, std::vector<Item>* items) {
  for (Item& item : *items) {
    Result<void> outcome = ProcessItem(&item);
    if (outcome.ok() && recursive_ && item.is_directory()) outcome = Descend(item);
    JFS_RETURN_IF_FAILED(Report(std::move(outcome)));
  }
  return {};
}

Result<void> Command::Descend(const Item& directory) {
  ReadAhead* ahead = nullptr;
  if (recursive_ && only_reads() && session_->read_ahead) {
    ahead = session_->read_ahead(directory.path.authority.value_or(""));
    if (ahead != nullptr && depth_ == 0) ahead->Reset();
  }
  struct Depth {
    explicit Depth(size_t* depth) : depth(depth) { ++*depth; }
    ~Depth() { --*depth; }
    size_t* depth;
  } deeper(&depth_);

  ReadAhead::Directory reading = ReadAhead::Open(ahead, directory.fs, directory.where());
  std::vector<Item> items;
  while (!reading.done()) {
    JFS_ASSIGN_OR_FAIL(std::optional<Page> page, reading.Next());
    if (!page.has_value()) {
      return FileNotFound(Concat("File ", directory.path.ToString(), " does not exist."));
    }
    for (client::FileStatus& status : *page) {
      items.push_back(EntryOf(directory, std::move(status)));
      if (sorted() || items.size() < group_size()) continue;
      JFS_RETURN_IF_FAILED(ProcessGroup(&directory, &items));
      items.clear();
    }
  }
  if (sorted()) {
    SortByPath(&items);
  } else if (items.empty()) {
    return {};
  }
  return ProcessGroup(&directory, &items);
}

}  // namespace jfs::cli
