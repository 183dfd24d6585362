#ifndef STORAGE_MIRROR_MIRROR_STORE_H_
#define STORAGE_MIRROR_MIRROR_STORE_H_

#include "core/mirror/object_io.h"

namespace jfs::storage {

// A bucket or a directory that holds a mirror. Thread-safe.
class MirrorStore {
 public:
  virtual ~MirrorStore() = default;
  // Executes the request, and waits for its end.
  virtual mirror::ObjectOutcome Execute(const mirror::ObjectRequest& request) = 0;
  // Makes requests fail soon, as far as they can be interrupted.
  virtual void Cancel() {}
};

}  // namespace jfs::storage

#endif  // STORAGE_MIRROR_MIRROR_STORE_H_
