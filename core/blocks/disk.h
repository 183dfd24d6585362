#ifndef CORE_BLOCKS_DISK_H_
#define CORE_BLOCKS_DISK_H_

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

// A directory for replicas or the cache, with the semantics of POSIX: what was written survives the
// process, and what was synced survives a power cut. Any thread may call any function.
//
// Errors name the path: NotFound, AlreadyExists, ResourceExhausted if the disk is full, Unavailable
// if it fails.
namespace jfs::blocks {

// An open file. It stays usable when its name is changed or removed.
class File {
 public:
  virtual ~File() = default;
  // Returns how many bytes it has read: fewer than `bytes` only at the end of the file.
  virtual absl::StatusOr<uint64_t> Read(uint64_t offset, uint64_t bytes, char* to) const = 0;
  virtual absl::Status Write(uint64_t offset, std::span<const std::string_view> parts) = 0;
  // Does the same for many bytes that nobody is about to read. They need not stay in memory.
  virtual absl::Status WriteUncached(uint64_t offset, std::string_view bytes) {
    return Write(offset, {&bytes, 1});
  }
  // After an error, what was written may be lost although reads show it and later syncs succeed.
  virtual absl::Status Sync() = 0;
  virtual absl::Status Truncate(uint64_t bytes) = 0;
  // A hint that this range will be written. Truncate gives back what was not.
  virtual void Preallocate(uint64_t offset, uint64_t bytes) = 0;
  // Returns whether the file has a second name. It is then an object of a store, or cached.
  virtual absl::StatusOr<bool> IsShared() const = 0;
  // Returns the descriptor for a LocalFile.
  virtual int descriptor() const = 0;
};

// Names are relative to the directory, and may have one subdirectory in front.
class Disk {
 public:
  enum class Mode : uint8_t { kExisting, kNew };
  struct Space {
    uint64_t capacity = 0, free = 0;  // bytes
  };

  virtual ~Disk() = default;
  virtual const std::string& path() const = 0;
  // Takes the directory that is at path() now, which may have been mounted or replaced since the
  // last call, and returns whether it is a new one. For one thread.
  virtual absl::StatusOr<bool> Attach() { return false; }
  virtual absl::StatusOr<std::unique_ptr<File>> Open(const std::string& name, Mode mode) = 0;
  // Returns the names in a subdirectory, or in the directory itself if `folder` is empty. A missing
  // subdirectory is empty.
  virtual absl::StatusOr<std::vector<std::string>> List(const std::string& folder) = 0;
  // With Mode::kNew, AlreadyExists if there is a file `to`. Otherwise that file is replaced.
  virtual absl::Status Rename(const std::string& from, const std::string& to, Mode mode) = 0;
  // Gives the file at `path` a second name. Fails unless it is in the same file system.
  virtual absl::Status Link(const std::string& path, const std::string& name) = 0;
  // Succeeds also if there is no such file.
  virtual absl::Status Remove(const std::string& name) = 0;
  // Creates a subdirectory durably, unless it exists. Fails if this process cannot use that one.
  virtual absl::Status MakeFolder(const std::string& folder) = 0;
  // Makes the names in a subdirectory, or in the directory itself, durable.
  virtual absl::Status SyncNames(const std::string& folder) = 0;
  virtual absl::StatusOr<Space> GetSpace() = 0;
};

// Returns the first 4 KiB of a file.
absl::StatusOr<std::string> ReadSmallFile(Disk* disk, const std::string& name);
// Creates or replaces a file durably. After a crash it has its old content, or all of `content`.
absl::Status ReplaceFile(Disk* disk, const std::string& name, std::string_view content);

}  // namespace jfs::blocks

#endif  // CORE_BLOCKS_DISK_H_
