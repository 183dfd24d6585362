#ifndef CORE_DIRECTORY_UPLOAD_H_
#define CORE_DIRECTORY_UPLOAD_H_

#include <cstdint>
#include <memory>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/blocks/object_store.h"
#include "core/directory/env.h"
#include "core/directory/store_directory.h"
#include "core/directory/temporary_file.h"

namespace jfs::directory {

// Turns a local file into an object of a Store. On the same file system the object is a second
// name of the local file, otherwise a copy.
class FileUpload : public blocks::ObjectStore::Upload {
 public:
  // `directory` must live longer. Advance waits until there are `piece_bytes` to write.
  FileUpload(StoreDirectory* directory, std::string name, const blocks::LocalFile& file,
             uint64_t piece_bytes);

  // Starts to write to disk what is new, so that Complete has less to wait for.
  absl::Status Advance(uint64_t bytes) override;
  absl::Status Complete(uint64_t bytes, uint32_t crc32c) override;

 private:
  absl::Status Store(uint64_t bytes, uint32_t crc32c);
  // These return 0 or the errno of giving the object its name, unless they fail before that.
  absl::StatusOr<int> StoreAsLink(uint64_t bytes, uint32_t crc32c);
  absl::StatusOr<int> StoreAsCopy(uint64_t bytes, uint32_t crc32c);
  bool MayLink(uint64_t bytes) const;
  // Removes the copy, which may lack bytes after this error, and returns the error.
  absl::Status DropCopy(int error_number, const char* what);
  absl::Status CopyUntil(uint64_t end);
  // These return DataLoss if the local file is bad, and remember that.
  absl::Status CheckLocalError(int error_number);
  absl::Status CheckChecksum(uint32_t found, uint32_t expected);

  StoreDirectory* const directory_;
  const std::string name_;
  const blocks::LocalFile file_;
  const uint64_t piece_bytes_;
  // The kernel tells each open file once about lost bytes. The owner of the local file must hear of
  // them, too. So this is another one.
  std::unique_ptr<File> local_;
  bool same_file_system_ = false;  // a guess: only a link shows it for sure
  uint64_t begun_ = 0;             // so many bytes are copied, or on their way to the disk
  std::unique_ptr<TemporaryFile> temporary_;
  uint32_t copied_crc32c_ = 0;  // of the bytes in temporary_
  // Final, because the kernel reports lost writes only once.
  absl::Status local_error_;
};

}  // namespace jfs::directory

#endif  // CORE_DIRECTORY_UPLOAD_H_
