#include "sim/mirror_store/mirror_directory.h"

#include <memory>
#include <utility>

#include "sim/file_system/directory_env.h"

namespace jfs::sim {

MirrorDirectory::MirrorDirectory(World* world, FileSystemOptions options)
    : files_(world, DecisionKey::Of(6610), std::move(options)),
      store_(std::make_unique<DirectoryEnv>(&files_, DecisionKey::Of(6611)), "/mirror"),
      threads_(world) {}

void MirrorDirectory::Execute(const mirror::ObjectRequest& request, Done done) {
  threads_.Spawn([this, request, done = std::make_shared<Done>(std::move(done))] {
    std::move (*done)(store_.Execute(request));
  });
}

}  // namespace jfs::sim
