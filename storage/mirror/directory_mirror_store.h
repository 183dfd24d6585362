#ifndef STORAGE_MIRROR_DIRECTORY_MIRROR_STORE_H_
#define STORAGE_MIRROR_DIRECTORY_MIRROR_STORE_H_

#include <memory>
#include <mutex>
#include <string>
#include <utility>

#include "absl/status/statusor.h"

#include "storage/mirror/mirror_store.h"
#include "storage/objects/store_directory.h"

namespace jfs::storage {

// A mirror in a directory. An object is a file that gets its name after it is durable.
class DirectoryMirrorStore final : public MirrorStore {
 public:
  // Requests fail until the directory exists. From then on it stays open: see StoreDirectory.
  explicit DirectoryMirrorStore(std::string path) : path_(std::move(path)) {}

  mirror::ObjectOutcome Execute(const mirror::ObjectRequest& request) override;

 private:
  absl::StatusOr<StoreDirectory*> Open();

  const std::string path_;
  std::mutex mutex_;
  std::unique_ptr<StoreDirectory> directory_;  // guarded by mutex_
};

}  // namespace jfs::storage

#endif  // STORAGE_MIRROR_DIRECTORY_MIRROR_STORE_H_
