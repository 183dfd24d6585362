#ifndef STORAGE_OBJECTS_FILE_STORE_H_
#define STORAGE_OBJECTS_FILE_STORE_H_

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/blocks/object_store.h"
#include "os/posix.h"
#include "os/unique_fd.h"
#include "storage/objects/store_directory.h"
#include "storage/objects/timed_call.h"

namespace jfs::storage {

// Keeps objects as files in a directory, on a disk or on a share that several servers use. An
// object is the file with its name. After a power cut it is complete or absent.
class FileStore : public blocks::ObjectStore {
 public:
  // Opens the store in `directory`, which must exist. Removes what uploads of ended servers have
  // left over there.
  //
  // An unmounted disk is an empty directory, which looks like a new store. So give the store a
  // folder on the disk, and not the place where the disk is mounted.
  static absl::StatusOr<std::unique_ptr<FileStore>> Create(const std::string& directory);

  std::unique_ptr<Upload> StartUpload(const std::string& name,
                                      const blocks::LocalFile& file) override;
  absl::Status Put(const std::string& name, std::string_view bytes) override;
  absl::Status Read(const std::string& name, uint64_t offset, uint64_t length, char* to) override;
  absl::StatusOr<uint64_t> SizeOf(const std::string& name) override;
  absl::Status Probe(const std::string& name) override;
  std::vector<absl::Status> Delete(std::span<const std::string> names) override;
  // Leaves out files with names that no object can have.
  absl::Status List(
      const std::string& prefix,
      absl::FunctionRef<void(const std::string& name, uint64_t bytes)> found) override;
  bool IsAt(std::string_view uri) const override;

  // Opens an object for reading. So a server can send its bytes without copying them.
  absl::StatusOr<os::UniqueFd> Open(const std::string& name) const;

 private:
  explicit FileStore(std::unique_ptr<StoreDirectory> directory)
      : directory_(std::move(directory)) {}

  absl::Status TryPut(const std::string& name, std::string_view bytes);

  const std::shared_ptr<StoreDirectory> directory_;  // a probe that hangs keeps it
  TimedCall probes_;
};

}  // namespace jfs::storage

#endif  // STORAGE_OBJECTS_FILE_STORE_H_
