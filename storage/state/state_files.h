#ifndef STORAGE_STATE_STATE_FILES_H_
#define STORAGE_STATE_STATE_FILES_H_

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "rocksdb/file_system.h"

namespace jfs::storage {

// Returns the code for an error of RocksDB or of its file system. DataLoss means that something
// which was stored is corrupt, or that the disk reports an input/output error for it.
absl::StatusCode CodeOf(const rocksdb::Status& status);

// File operations through RocksDB's file system interface. So tests can simulate power cuts for
// them as for RocksDB itself. Errors name the path. All calls block. Several threads may use an
// object.
class StateFiles {
 public:
  explicit StateFiles(std::shared_ptr<rocksdb::FileSystem> file_system)
      : file_system_(std::move(file_system)) {}

  absl::StatusOr<bool> Exists(const std::string& path) const;
  // Returns the names directly in `directory`, sorted.
  absl::StatusOr<std::vector<std::string>> List(const std::string& directory) const;
  absl::StatusOr<uint64_t> Size(const std::string& path) const;
  absl::StatusOr<uint32_t> Checksum(const std::string& path) const;  // CRC32C of the content

  // Returns the content of a file of at most 16 MiB.
  absl::StatusOr<std::string> Read(const std::string& path) const;
  // Returns exactly the bytes [offset, offset + bytes), else OutOfRange.
  absl::StatusOr<std::string> ReadRange(const std::string& path, uint64_t offset,
                                        uint64_t bytes) const;

  // Writes a new file and syncs its content (not its directory).
  absl::Status WriteNew(const std::string& path, std::string_view content) const;
  // Appends to a file, or creates it. Not durable.
  absl::Status Append(const std::string& path, std::string_view data) const;

  absl::Status SyncFile(const std::string& path) const;
  absl::Status SyncDirectory(const std::string& path) const;
  absl::Status MakeDirectory(const std::string& path) const;  // or does nothing if it exists
  absl::Status Rename(const std::string& from, const std::string& to) const;
  absl::Status RemoveFile(const std::string& path) const;
  // Removes a directory with everything in it, if it exists. Not durable.
  absl::Status RemoveTree(const std::string& path) const;

 private:
  std::shared_ptr<rocksdb::FileSystem> file_system_;
};

}  // namespace jfs::storage

#endif  // STORAGE_STATE_STATE_FILES_H_
