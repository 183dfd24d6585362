#ifndef DATA_SERVER_TESTING_LOCAL_NODE_H_
#define DATA_SERVER_TESTING_LOCAL_NODE_H_

#include <memory>
#include <vector>

#include "core/blocks/data_node.h"
#include "data_server/config.h"
#include "data_server/master_client.h"
#include "data_server/posix_disk.h"
#include "data_server/stores.h"
#include "data_server/testing/fake_masters.h"
#include "data_server/thread_env.h"
#include "storage/testing/temporary_directory.h"

namespace jfs::data_server {

// The parts of a data server, without ports and threads. It does only what a test calls.
class LocalNode {
 public:
  LocalNode(const FakeMasters& masters, const std::vector<NamespaceStore>& namespaces,
            const blocks::DataNodeOptions& options = {})
      : masters_({.addresses = {masters.address()}, .user = "root"}),
        node_(blocks::DataNode::Open(&env_, {disk_.get()}, &masters_,
                                     OpenStores(namespaces, nullptr).value(), options)
                  .value()) {}

  const blocks::Context& context() const { return node_->context(); }
  blocks::Volumes& volumes() const { return *context().volumes; }

 private:
  const storage::TemporaryDirectory staging_;
  ThreadEnv env_;
  const std::unique_ptr<PosixDisk> disk_ = PosixDisk::Lock(staging_.path()).value();
  MasterClient masters_;
  const std::unique_ptr<blocks::DataNode> node_;
};

}  // namespace jfs::data_server

#endif  // DATA_SERVER_TESTING_LOCAL_NODE_H_
