#ifndef STORAGE_MIRROR_DIRECTORY_MIRROR_STORE_H_
#define STORAGE_MIRROR_DIRECTORY_MIRROR_STORE_H_

#include <memory>
#include <string>
#include <utility>

#include "core/directory/mirror_store.h"
#include "storage/mirror/mirror_store.h"
#include "storage/objects/posix_env.h"

namespace jfs::storage {

// A directory::MirrorStore in a real file system.
class DirectoryMirrorStore final : public MirrorStore {
 public:
  explicit DirectoryMirrorStore(std::string path)
      : store_(std::make_unique<PosixEnv>(), std::move(path)) {}

  mirror::ObjectOutcome Execute(const mirror::ObjectRequest& request) override {
    return store_.Execute(request);
  }

 private:
  directory::MirrorStore store_;
};

}  // namespace jfs::storage

#endif  // STORAGE_MIRROR_DIRECTORY_MIRROR_STORE_H_
