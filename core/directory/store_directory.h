#ifndef CORE_DIRECTORY_STORE_DIRECTORY_H_
#define CORE_DIRECTORY_STORE_DIRECTORY_H_

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/base/monitor.h"
#include "core/directory/env.h"

namespace jfs::directory {

// Returns the folder of `name`, or "." for the store's own directory.
std::string FolderOf(const std::string& name);
// Returns whether `folder` is on the first two levels. No store removes those.
bool IsPermanent(const std::string& folder);

// The directory of a block store or a mirror, with the folders below it. Any thread may call any
// function.
//
// The directory stays open, and everything is found from there. So a disk that is unmounted, or
// mounted above it, cannot lead a running process to another directory with the same path.
class StoreDirectory {
 public:
  // `store` is for messages.
  StoreDirectory(std::unique_ptr<Env> env, std::string path, std::string_view store)
      : env_(std::move(env)), path_(std::move(path)), store_(store), monitor_(env_->NewMonitor()) {}

  // Must succeed before any other call, and does nothing from then on. NotFound says what to do if
  // the directory does not exist.
  absl::Status Open();

  Env& env() const { return *env_; }
  const std::string& path() const { return path_; }
  // Returns whether `path` leads to the same inode now.
  bool IsReachedBy(const std::string& path) const;
  // The same, but another spelling of path() counts, too.
  bool IsAt(const std::string& path) const;

  // Creates the folders that `name` lies in. SyncName makes them durable.
  absl::Status MakeFoldersOf(const std::string& name);
  // Forgets which folders exist. Call it if one was missing: somebody may have removed it.
  void ForgetFolders();
  // Returns Unavailable if the directory was removed, or if its share is gone. Then nobody knows
  // which objects there are.
  absl::Status CheckExists() const;
  // A folder is NotFound.
  absl::StatusOr<FileInfo> StatFile(const std::string& name) const;
  // Makes the presence or absence of `name` and its siblings durable, with the folders above them.
  absl::Status SyncName(const std::string& name) { return SyncUpwards(name, /*reads=*/false); }
  // The same before a reader reports `name`, whose writer may not have got that far. Works in a
  // read-only file system, too.
  absl::Status SyncSeen(const std::string& name) { return SyncUpwards(name, /*reads=*/true); }
  // Returns OK if the file exists durably. For a few names that are asked for again and again: it
  // remembers each.
  absl::Status Probe(const std::string& name);
  // For a name that turned out to be taken: returns OK if its file has this size and CRC-32C, and
  // makes the bytes durable. Returns AlreadyExists for another file.
  absl::Status CheckExisting(const std::string& name, uint64_t bytes, uint32_t crc32c) const;

  // Returns "cannot <what> <path of name>: <cause>", and what to do, in the codes that
  // blocks::ObjectStore promises. Returns NotFound only if CheckExists succeeds.
  absl::Status Error(int error_number, const std::string& what, const std::string& name) const;

 private:
  bool IsDurableFolder(const std::string& folder) const;
  absl::Status SyncUpwards(const std::string& name, bool reads);

  const std::unique_ptr<Env> env_;
  const std::string path_, store_;
  const std::unique_ptr<Monitor> monitor_;  // guards all below
  bool open_ = false;
  std::set<std::string> durable_folders_;  // only permanent ones
  std::map<std::string, FileInfo> probed_;
};

}  // namespace jfs::directory

#endif  // CORE_DIRECTORY_STORE_DIRECTORY_H_
