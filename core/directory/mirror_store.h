#ifndef CORE_DIRECTORY_MIRROR_STORE_H_
#define CORE_DIRECTORY_MIRROR_STORE_H_

#include <memory>
#include <string>
#include <utility>

#include "absl/status/status.h"

#include "core/directory/env.h"
#include "core/directory/store_directory.h"
#include "core/mirror/object_io.h"

namespace jfs::directory {

// A mirror in a directory. An object is a file that gets its name after it is durable. As in a
// bucket, what a read or a list has found stays. Thread-safe.
class MirrorStore {
 public:
  // Requests fail until the directory exists. From then on it stays open: see StoreDirectory.
  MirrorStore(std::unique_ptr<Env> env, std::string path)
      : directory_(std::move(env), std::move(path), "the mirror") {}

  // Executes the request, and waits for its end.
  mirror::ObjectOutcome Execute(const mirror::ObjectRequest& request);

 private:
  absl::Status Open();

  StoreDirectory directory_;
};

}  // namespace jfs::directory

#endif  // CORE_DIRECTORY_MIRROR_STORE_H_
