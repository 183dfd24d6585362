#ifndef SIM_MIRROR_STORE_MIRROR_DIRECTORY_H_
#define SIM_MIRROR_STORE_MIRROR_DIRECTORY_H_

#include "absl/functional/any_invocable.h"

#include "core/directory/mirror_store.h"
#include "sim/file_system/file_system.h"
#include "sim/world/threads.h"

namespace jfs::sim {

// Runs directory::MirrorStore on a file system of its own, with a thread for each request.
class MirrorDirectory {
 public:
  using Done = absl::AnyInvocable<void(mirror::ObjectOutcome) &&>;

  MirrorDirectory(World* world, FileSystemOptions options);

  void Execute(const mirror::ObjectRequest& request, Done done);

 private:
  FileSystem files_;
  directory::MirrorStore store_;
  Threads threads_;
};

}  // namespace jfs::sim

#endif  // SIM_MIRROR_STORE_MIRROR_DIRECTORY_H_
