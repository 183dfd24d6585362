#ifndef CLI_FS_FILES_ITEM_H_
#define CLI_FS_FILES_ITEM_H_

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cli/common/hadoop_path.h"
#include "cli/fs/files/session.h"
#include "net/hdfs/client/file_system.h"
#include "net/hdfs/result.h"

namespace jfs::cli {

inline constexpr std::string_view kLocalScheme = "file";

// One thing that a command works on: a file, a directory, or a name that does not exist yet.
struct Item {
  client::FileSystem* fs = nullptr;
  HadoopPath path;    // qualified
  std::string shown;  // for messages and listings, in the form that was typed
  std::optional<client::FileStatus> status;

  bool exists() const { return status.has_value(); }
  bool is_directory() const { return exists() && status->filetype() == client::FileStatus::IS_DIR; }
  bool is_file() const { return exists() && status->filetype() == client::FileStatus::IS_FILE; }
  const std::string& where() const { return path.path; }
  bool is_local() const { return path.scheme == kLocalScheme; }
};

// Expands the wildcards of an argument, and returns the items sorted by path. Without wildcards
// there is always one item, which may not exist. If wildcards match nothing, there is no item.
Result<std::vector<Item>> ExpandArgument(const Session& session, const std::string& argument);

// Looks up a path and takes wildcards literally.
Result<Item> LookUp(const Session& session, const std::string& text);

// Returns the present directory of this machine.
HadoopPath LocalDirectory();
// Looks up a path of this machine, as users type it for -put and -get. Hadoop's shell takes it for
// a URI, so "a%20b" can also be the file "a b". A file that is really called "a%20b" comes first.
Result<Item> LookUpLocal(const std::string& text);

// Reads the status again. Fails if the item no longer exists.
Result<void> Refresh(Item* item);

// Returns the item for an entry of a directory's listing.
Item EntryOf(const Item& directory, client::FileStatus status);
// Looks up a name in a directory.
Result<Item> LookUpIn(const Item& directory, std::string_view name);

// Returns true if the typed text can only mean a directory: "", "x/", ".".
bool RepresentsDirectory(const Item& item);
Result<bool> Exists(const Item& item, const HadoopPath& path);
// Returns true if the directory that would contain the item exists.
Result<bool> ParentExists(const Item& item);

// Creates the directory and its missing parents, with the permissions that the settings want.
// Returns false if the file system does not say why it did not.
Result<bool> MakeDirectory(const Session& session, const Item& item);

// Errors for which Hadoop's shell has its own words.
Failure NotFound(std::string_view shown, std::string_view full_path = "");
Failure FileExists(std::string_view shown);
Failure IsDirectory(std::string_view shown);
Failure IsNotDirectory(std::string_view shown);
Failure InputOutputError(std::string_view shown);
Failure PathFailure(std::string_view shown, std::string_view text);
// Says that a step failed for an unknown reason: "rename `/a' to `/b': Input/output error".
Failure StepFailure(std::string_view step, std::string_view shown, std::string_view target = "");
bool IsNotFound(const Failure& failure);

// Sorts in the order of HadoopPath::SortKey.
void SortByPath(std::vector<Item>* items);

}  // namespace jfs::cli

#endif  // CLI_FS_FILES_ITEM_H_
