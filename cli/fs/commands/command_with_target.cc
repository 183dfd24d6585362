#include "cli/fs/commands/command_with_target.h"

#include <string>
#include <string_view>
#include <utility>

#include "core/base/concat.h"

namespace jfs::cli {
namespace {

Failure RefusePair(std::string_view source, std::string_view target, std::string_view why) {
  Failure out = PathFailure(source, why);
  out.message = Concat("`", source, "' to `", target, "': ", why);
  return out;
}

// Removes the last of several arguments. Returns "." if there is only one.
std::string TakeLast(Arguments* arguments) {
  if (arguments->size() < 2) return ".";
  std::string last = std::move(arguments->back());
  arguments->pop_back();
  return last;
}

}  // namespace

Result<void> CommandWithTarget::TakeTarget(Arguments* arguments) {
  const std::string text = TakeLast(arguments);
  JFS_ASSIGN_OR_FAIL(std::vector<Item> items, ExpandArgument(*session_, text));
  if (items.empty()) return NotFound(text);
  if (items.size() > 1) return PathFailure(text, "Too many matches");
  target_ = std::move(items.front());
  return {};
}

Result<void> CommandWithTarget::TakeLocalTarget(Arguments* arguments) {
  JFS_ASSIGN_OR_FAIL(target_, LookUpLocal(TakeLast(arguments)));
  return {};
}

Result<void> CommandWithTarget::ProcessItems(std::vector<Item> items) {
  if (items.size() > 1) {
    if (!target_.exists()) return NotFound(target_.shown);
    if (!target_.is_directory()) return IsNotDirectory(target_.shown);
  } else if (target_.exists()) {
    if (!target_.is_directory() && !overwrites_ && !resumes_) return FileExists(target_.shown);
  } else {
    JFS_ASSIGN_OR_FAIL(const bool parent, ParentExists(target_));
    if (!parent) return NotFound(target_.shown, target_.path.ToString());
  }
  return Command::ProcessItems(std::move(items));
}

Result<void> CommandWithTarget::ProcessNamed(Item* source) {
  if (source->is_directory() && source->fs == target_.fs) {
    JFS_ASSIGN_OR_FAIL(const Item target, TargetOf(*source));
    const std::string from = source->path.ToString();
    const std::string to = target.path.ToString();
    if (to == from) return RefusePair(source->shown, to, "are identical");
    if (to.starts_with(from.ends_with('/') ? from : from + "/")) {
      return RefusePair(source->shown, target.shown, "is a subdirectory of itself");
    }
  }
  return Command::ProcessNamed(source);
}

Result<void> CommandWithTarget::ProcessItem(Item* source) {
  JFS_ASSIGN_OR_FAIL(const Item target, TargetOf(*source));
  return ProcessPair(source, target);
}

Result<Item> CommandWithTarget::TargetOf(const Item& source) const {
  if (!names_copy_ && (target_.is_directory() || RepresentsDirectory(target_))) {
    return LookUpIn(target_, source.path.Name());
  }
  return target_;
}

}  // namespace jfs::cli
