#include "cli/fs/files/item.h"

#include <algorithm>
#include <filesystem>
#include <system_error>
#include <utility>

#include "cli/common/local_disk.h"
#include "cli/common/target.h"
#include "cli/fs/text/command_arguments.h"
#include "cli/fs/text/glob.h"
#include "core/base/concat.h"

namespace jfs::cli {
namespace {

constexpr std::string_view kNotFoundClass = "org.apache.hadoop.fs.PathNotFoundException";
constexpr std::string_view kFileNotFoundClass = "java.io.FileNotFoundException";

Failure NoFileSystem(std::string_view scheme) {
  return {.exception_class = "org.apache.hadoop.fs.UnsupportedFileSystemException",
          .message = Concat("No FileSystem for scheme \"", scheme, "\"")};
}

// Returns the directory where relative paths begin, in the file system of `path`. `path` has the
// form that was typed.
HadoopPath HomeFor(const Session& session, const HadoopPath& path) {
  return path.scheme == kLocalScheme ? LocalDirectory() : session.Home();
}

HadoopPath Qualify(const Session& session, const HadoopPath& path) {
  HadoopPath out = path.QualifiedBy(HomeFor(session, path));
  // Both name the same file, which a copy must not take for another one.
  if (out.scheme == "hdfs") out.scheme = session.root.scheme;
  return out;
}

// Returns the file system of a path. `path` has the form that was typed.
Result<client::FileSystem*> FileSystemOf(const Session& session, const HadoopPath& path) {
  // "//x/y" has no scheme. Java prints that as "null".
  if (path.scheme.empty() && path.authority.has_value()) return NoFileSystem("null");
  if (path.scheme == kLocalScheme) return LocalDisk();
  const HadoopPath qualified = path.QualifiedBy(session.root);
  const std::string authority = qualified.authority.value_or("");
  if (qualified.scheme == "hdfs") {
    const bool is_name = !authority.empty() && authority.find(':') == std::string::npos;
    if (is_name && std::ranges::count(session.namespaces, authority) == 0)
      return IoFailure(NotOurNameservice(authority));
  } else if (qualified.scheme != session.root.scheme) {
    return NoFileSystem(qualified.scheme);
  }
  return session.connect(authority);
}

// Returns the item for a typed path, without checking whether it exists.
Result<Item> ItemOf(const Session& session, std::string text) {
  JFS_ASSIGN_OR_FAIL(const HadoopPath path, HadoopPath::Parse(text));
  Item out;
  out.path = Qualify(session, path);
  out.shown = std::move(text);
  JFS_ASSIGN_OR_FAIL(out.fs, FileSystemOf(session, path));
  return out;
}

// Checks that the file system can have this path. The local disk can have any.
Result<void> CheckPath(const HadoopPath& path) {
  if (path.scheme == kLocalScheme) return {};
  return CheckName(path);
}

Result<std::optional<client::FileStatus>> StatusOf(client::FileSystem* fs, const HadoopPath& path) {
  JFS_RETURN_IF_FAILED(CheckPath(path));
  auto status = fs->GetFileInfo(path.path);
  if (!status.ok() && IsNotFound(status.failure())) return std::optional<client::FileStatus>();
  return status;
}

// Returns all entries of a directory. For a file, returns the file itself with an empty name.
// Returns nothing if the path does not exist.
Result<Page> ListAll(client::FileSystem* fs, const HadoopPath& path) {
  JFS_RETURN_IF_FAILED(CheckPath(path));
  ReadAhead::Directory directory = ReadAhead::Open(nullptr, fs, path.path);
  Page out;
  while (!directory.done()) {
    Result<std::optional<Page>> page = directory.Next();
    if (!page.ok()) {
      if (IsNotFound(page.failure())) return Page();
      return page.failure();
    }
    if (!page->has_value()) return Page();
    std::move((*page)->begin(), (*page)->end(), std::back_inserter(out));
  }
  return out;
}

struct Candidate {
  HadoopPath path;
  std::optional<client::FileStatus> status;
};

// Follows a pattern without braces that contain '/', level by level.
Result<void> Follow(client::FileSystem* fs, const HadoopPath& pattern, bool* saw_wildcard,
                    std::vector<Candidate>* out) {
  std::vector<std::string> names;
  std::string_view rest = pattern.path;
  while (!rest.empty()) {
    const size_t slash = rest.find('/');
    if (slash != 0) names.emplace_back(rest.substr(0, slash));
    rest.remove_prefix(slash == std::string_view::npos ? rest.size() : slash + 1);
  }
  HadoopPath root = pattern;
  root.path = "/";
  std::vector<Candidate> level = {{.path = root, .status = std::nullopt}};
  for (size_t i = 0; i < names.size(); ++i) {
    const bool last = i + 1 == names.size();
    JFS_ASSIGN_OR_FAIL(const GlobPattern glob, GlobPattern::Parse(names[i]));
    if (glob.has_wildcard()) *saw_wildcard = true;
    if (level.empty() && *saw_wildcard) break;
    std::vector<Candidate> next;
    const std::string plain = Unescape(names[i]);
    if (!glob.has_wildcard()) {
      // Parse the name like a path, because this is where Hadoop's shell refuses a ':'.
      JFS_RETURN_IF_FAILED(HadoopPath::Parse(plain));
    }
    for (Candidate& candidate : level) {
      if (!glob.has_wildcard()) {
        Candidate child = {.path = candidate.path.Child(plain), .status = std::nullopt};
        if (last) {
          JFS_ASSIGN_OR_FAIL(std::optional<client::FileStatus> status, StatusOf(fs, child.path));
          if (!status.has_value()) continue;
          child.status = std::move(status);
        }
        next.push_back(std::move(child));
        continue;
      }
      JFS_ASSIGN_OR_FAIL(Page children, ListAll(fs, candidate.path));
      for (client::FileStatus& child : children) {
        if (child.path().empty()) continue;  // the listing of a file is the file itself
        if (!last && child.filetype() != client::FileStatus::IS_DIR) continue;
        if (!glob.Matches(child.path())) continue;
        HadoopPath path = candidate.path.Child(child.path());
        next.push_back({.path = std::move(path), .status = std::move(child)});
      }
    }
    level = std::move(next);
  }
  for (Candidate& candidate : level) {
    if (!candidate.status.has_value()) {
      JFS_ASSIGN_OR_FAIL(std::optional<client::FileStatus> status, StatusOf(fs, candidate.path));
      if (!status.has_value()) continue;
      candidate.status = std::move(status);
    }
    out->push_back(std::move(candidate));
  }
  return {};
}

// Returns a path relative to the home directory: "x/y", "../bob", ".".
std::string RelativeTo(const std::string& home, const std::string& path, bool directory) {
  if (home == path) return ".";
  const std::string from = home.ends_with('/') ? home : home + "/";
  const std::string to = directory && !path.ends_with('/') ? path + "/" : path;
  size_t common = 0;  // the position after the last common '/'
  for (size_t i = 0; i < std::min(from.size(), to.size()) && from[i] == to[i]; ++i) {
    if (from[i] == '/') common = i + 1;
  }
  std::string out = common < path.size() ? path.substr(common) : "";
  for (size_t i = common; i < from.size(); ++i) {
    if (from[i] == '/') out.insert(0, out.empty() ? ".." : "../");
  }
  return out;
}

std::string Message(std::string_view shown, std::string_view text) {
  return Concat("`", shown, "': ", text);
}

}  // namespace

void SortByPath(std::vector<Item>* items) {
  std::vector<std::pair<std::u16string, size_t>> keys;
  for (size_t i = 0; i < items->size(); ++i) keys.emplace_back((*items)[i].path.SortKey(), i);
  std::sort(keys.begin(), keys.end());
  std::vector<Item> sorted;
  sorted.reserve(items->size());
  for (const auto& [key, i] : keys) sorted.push_back(std::move((*items)[i]));
  *items = std::move(sorted);
}

bool IsNotFound(const Failure& failure) {
  return failure.exception_class == kFileNotFoundClass || failure.exception_class == kNotFoundClass;
}

Failure PathFailure(std::string_view shown, std::string_view text) {
  return {.exception_class = "org.apache.hadoop.fs.PathIOException",
          .message = Message(shown, text)};
}

Failure StepFailure(std::string_view step, std::string_view shown, std::string_view target) {
  Failure out = InputOutputError(shown);
  if (!target.empty()) {
    out.message = Concat("`", shown, "' to `", target, "': Input/output error");
  }
  out.message = Concat(step, " ", out.message);
  return out;
}

Failure NotFound(std::string_view shown, std::string_view full_path) {
  std::string message = Message(shown, "No such file or directory");
  if (!full_path.empty() && full_path != shown) message += Concat(": `", full_path, "'");
  return {.exception_class = std::string(kNotFoundClass), .message = std::move(message)};
}

Failure FileExists(std::string_view shown) { return PathFailure(shown, "File exists"); }
Failure IsDirectory(std::string_view shown) { return PathFailure(shown, "Is a directory"); }
Failure IsNotDirectory(std::string_view shown) { return PathFailure(shown, "Is not a directory"); }
Failure InputOutputError(std::string_view shown) {
  return PathFailure(shown, "Input/output error");
}

Result<std::vector<Item>> ExpandArgument(const Session& session, const std::string& argument) {
  JFS_ASSIGN_OR_FAIL(const HadoopPath pattern, HadoopPath::Parse(argument));
  const HadoopPath home = HomeFor(session, pattern);
  JFS_ASSIGN_OR_FAIL(client::FileSystem* const fs, FileSystemOf(session, pattern));
  JFS_ASSIGN_OR_FAIL(const std::vector<std::string> alternatives, ExpandBraces(pattern.path));

  std::vector<Candidate> found;
  bool saw_wildcard = false;
  for (const std::string& alternative : alternatives) {
    HadoopPath one = pattern;
    one.path = NormalizePath(alternative);
    JFS_RETURN_IF_FAILED(Follow(fs, Qualify(session, one), &saw_wildcard, &found));
  }
  if (found.empty()) {
    if (saw_wildcard || alternatives.size() > 1) return std::vector<Item>();
    JFS_ASSIGN_OR_FAIL(Item item, ItemOf(session, Unescape(argument)));
    return std::vector<Item>{std::move(item)};
  }
  std::vector<Item> out;
  for (Candidate& candidate : found) {
    Item item;
    item.fs = fs;
    item.path = candidate.path;
    if (!pattern.scheme.empty()) {
      item.shown =
          Concat(pattern.scheme, "://", pattern.authority.value_or(""), candidate.path.path);
    } else if (pattern.absolute()) {
      item.shown = candidate.path.path;
    } else {
      item.shown = RelativeTo(home.path, candidate.path.path,
                              candidate.status->filetype() == client::FileStatus::IS_DIR);
    }
    item.status = std::move(candidate.status);
    out.push_back(std::move(item));
  }
  SortByPath(&out);
  return out;
}

Result<Item> LookUp(const Session& session, const std::string& text) {
  JFS_ASSIGN_OR_FAIL(Item item, ItemOf(session, text));
  JFS_ASSIGN_OR_FAIL(item.status, StatusOf(item.fs, item.path));
  return item;
}

HadoopPath LocalDirectory() {
  std::error_code error;
  return {.scheme = std::string(kLocalScheme),
          .authority = "",
          .path = std::filesystem::current_path(error).string()};
}

Result<Item> LookUpLocal(const std::string& text) {
  Item out;
  out.fs = LocalDisk();
  const auto look_up = [&](std::string path) -> Result<void> {
    out.path = HadoopPath{.path = NormalizePath(path)}.QualifiedBy(LocalDirectory());
    out.shown = std::move(path);
    JFS_ASSIGN_OR_FAIL(out.status, StatusOf(out.fs, out.path));
    return {};
  };
  const std::string typed = SplitTypedPath(text).path;
  JFS_RETURN_IF_FAILED(look_up(typed));
  if (out.exists()) return out;
  const std::optional<std::string> decoded = DecodeUriPath(typed);
  if (!decoded.has_value() || *decoded == typed) return out;
  JFS_RETURN_IF_FAILED(look_up(*decoded));
  return out;
}

Result<void> Refresh(Item* item) {
  JFS_ASSIGN_OR_FAIL(item->status, StatusOf(item->fs, item->path));
  if (!item->exists()) return NotFound(item->shown);
  return {};
}

namespace {

std::string ShownIn(const Item& directory, std::string_view name) {
  if (directory.shown == ".") return std::string(name);
  return Concat(directory.shown, SplitTypedPath(directory.shown).path.ends_with('/') ? "" : "/",
                name);
}

}  // namespace

Item EntryOf(const Item& directory, client::FileStatus status) {
  Item out;
  out.fs = directory.fs;
  out.path = directory.path.Child(status.path());
  out.shown = ShownIn(directory, status.path());
  out.status = std::move(status);
  return out;
}

Result<Item> LookUpIn(const Item& directory, std::string_view name) {
  if (!directory.exists()) return NotFound(directory.shown);
  if (!directory.is_directory()) return IsNotDirectory(directory.shown);
  Item out;
  out.fs = directory.fs;
  out.path = directory.path.Child(name);
  out.shown = ShownIn(directory, name);
  JFS_ASSIGN_OR_FAIL(out.status, StatusOf(out.fs, out.path));
  return out;
}

bool RepresentsDirectory(const Item& item) {
  const std::string path = SplitTypedPath(item.shown).path;
  const std::string name = path.substr(path.rfind('/') + 1);
  return name.empty() || name == "." || name == "..";
}

Result<bool> Exists(const Item& item, const HadoopPath& path) {
  JFS_ASSIGN_OR_FAIL(const std::optional<client::FileStatus> status, StatusOf(item.fs, path));
  return status.has_value();
}

Result<bool> ParentExists(const Item& item) {
  if (RepresentsDirectory(item)) return Exists(item, item.path);
  return Exists(item, item.path.Parent().value_or(item.path));
}

Result<bool> MakeDirectory(const Session& session, const Item& item) {
  JFS_ASSIGN_OR_FAIL(const uint32_t umask, session.Umask());
  constexpr uint32_t kMode = 0777;
  return item.fs->Mkdirs(item.where(), kMode & ~umask, kMode);
}

}  // namespace jfs::cli
