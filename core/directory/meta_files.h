#ifndef CORE_DIRECTORY_META_FILES_H_
#define CORE_DIRECTORY_META_FILES_H_

#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

namespace jfs::directory {

// The file system calls of a MetaLayout. Names are relative to the meta directory, which is "". A
// change of names is atomic, but durable only after a SyncFolder of a folder that it changes.
class MetaFiles {
 public:
  static constexpr char kLockFile[] = "LOCK";

  virtual ~MetaFiles() = default;

  virtual const std::string& path() const = 0;
  // Keeps other processes out until this object ends. It can be repeated.
  virtual absl::Status Lock() = 0;

  virtual bool Exists(const std::string& name) = 0;
  // For small files. NotFound if there is none.
  virtual absl::StatusOr<std::string> Read(const std::string& name) = 0;
  virtual absl::StatusOr<std::vector<std::string>> List(const std::string& folder) = 0;
  // Returns when the file was created, or "" if the file system does not keep that. No program can
  // set it, so it tells a file from its copies.
  virtual std::string BirthOf(const std::string& name) = 0;

  // Creates an empty file. REQUIRES: the name is free.
  virtual absl::Status Create(const std::string& name) = 0;
  // Gives an empty file its bytes, and syncs them.
  virtual absl::Status Fill(const std::string& name, std::string_view bytes) = 0;
  // Replaces a file at `to`.
  virtual absl::Status Rename(const std::string& from, const std::string& to) = 0;
  // Removes a file or a tree, if there is one.
  virtual absl::Status Remove(const std::string& name) = 0;
  // Creates it if necessary, and syncs its parent.
  virtual absl::Status MakeFolder(const std::string& name) = 0;
  virtual absl::Status SyncFolder(const std::string& name) = 0;
};

}  // namespace jfs::directory

#endif  // CORE_DIRECTORY_META_FILES_H_
