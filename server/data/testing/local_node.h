#ifndef SERVER_DATA_TESTING_LOCAL_NODE_H_
#define SERVER_DATA_TESTING_LOCAL_NODE_H_

#include <memory>
#include <vector>

#include "core/data_node/data_node.h"
#include "os/testing/temporary_directory.h"
#include "server/data/config/config.h"
#include "server/data/master_client.h"
#include "server/data/posix_disk.h"
#include "server/data/stores.h"
#include "server/data/testing/fake_masters.h"
#include "server/data/thread_env.h"

namespace jfs::data_server {

// The parts of a data server, without ports and threads. It does only what a test calls.
class LocalNode {
 public:
  LocalNode(const FakeMasters& masters, const std::vector<daemon::StoreSettings>& namespaces,
            const blocks::DataNodeOptions& options = {})
      : masters_({.addresses = {masters.address()}, .user = "root"}),
        node_(blocks::DataNode::Open(&env_, {disk_.get()}, &masters_,
                                     OpenStores(namespaces).value(), options)
                  .value()) {}
  // Readers fetch in the background.
  ~LocalNode() { context().tasks->Join(); }

  const blocks::Context& context() const { return node_->context(); }
  blocks::Volumes& volumes() const { return *context().volumes; }

 private:
  const os::TemporaryDirectory staging_;
  ThreadEnv env_;
  const std::unique_ptr<PosixDisk> disk_ = PosixDisk::Lock(staging_.path()).value();
  MasterClient masters_;
  const std::unique_ptr<blocks::DataNode> node_;
};

}  // namespace jfs::data_server

#endif  // SERVER_DATA_TESTING_LOCAL_NODE_H_
