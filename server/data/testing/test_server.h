#ifndef SERVER_DATA_TESTING_TEST_SERVER_H_
#define SERVER_DATA_TESTING_TEST_SERVER_H_

#include <cstdint>
#include <future>
#include <memory>
#include <string>
#include <thread>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/ns/api/request.h"
#include "core/s3/signature.h"
#include "net/event_loop.h"
#include "os/testing/temporary_directory.h"
#include "server/data/config/config.h"
#include "server/data/data_server.h"
#include "server/data/testing/block_client.h"
#include "server/data/testing/fake_masters.h"

namespace jfs::data_server {

// A whole data server with a thread for its loop, and all that it needs: directories, a block store
// and masters. The directories stay when the server ends, so that the next one can go on.
class TestServer {
 public:
  // With a `peer`, it shares the masters and the block store of that one.
  explicit TestServer(const TestServer* peer = nullptr);
  ~TestServer();  // calls Stop

  // Starts the server. Returns why it did not start.
  absl::Status Start();
  // Does the same, and waits until it serves clients.
  absl::Status Serve();
  // Ends the server as a signal does. Returns when it has ended.
  void Stop();
  // Begins to end it, and returns at once.
  void BeginStop();
  // Stops it without a word to its writers, and without syncing their replicas.
  void Kill();

  // For the next start.
  Config& config() { return config_; }
  // Makes s3://bucket/dir at that service the block store of the next start.
  void UseBucket(const std::string& endpoint, const s3::Credentials& credentials);
  FakeMasters& masters() { return cluster_->masters; }
  std::string staging_path() const { return root_.path() + "/staging"; }
  std::string store_path() const { return cluster_->root.path() + "/store"; }
  uint16_t data_port() const { return server_->data_port(); }
  uint16_t ipc_port() const { return server_->ipc_port(); }
  // Returns the id of the server. REQUIRES: it was started once.
  std::string id() const;
  // Returns the path of the file with the bytes of a replica.
  std::string ReplicaPath(const ClientBlock& block) const;
  // Returns what the HTTP port answers to GET.
  std::string Page(const std::string& path) const;

  // ---- What the masters do for clients ----

  // Returns a new block of a new file, which this server is to write. No two blocks of this process
  // are the same. REQUIRES: the server has served.
  ClientBlock NewBlock();
  // Opens a stored block for an append at this server. It keeps `block->bytes` bytes.
  void Reopen(ClientBlock* block);
  // Begins the recovery of a block. `writers` is its pipeline; empty: this server.
  void Recover(const ClientBlock& block, const std::string& writers = "");

  // A block as masters and block store have it at this moment.
  struct StoredBlock {
    ns::Object object;
    std::string data;
  };
  // Checks that the masters know the object, and that the object is as
  // docs/internals/formats/objects.md describes it. NotFound if nobody has told the masters of the
  // block.
  absl::StatusOr<StoredBlock> FindStored(const ClientBlock& block);
  // Does the same for an object that the masters have heard of.
  absl::StatusOr<StoredBlock> ReadObject(ns::BlockId id, const ns::Object& object);
  // Returns the name of an object in its store, and its path if that is a directory.
  std::string ObjectName(ns::BlockId block, uint32_t volume, uint64_t stamp);
  std::string ObjectPath(ns::BlockId block, uint32_t volume, uint64_t stamp);
  // Does what happens if another data server stores the block with these bytes. Changes *block to
  // what the masters know then.
  void StoreElsewhere(const std::string& data, ClientBlock* block);

 private:
  struct Cluster {
    const os::TemporaryDirectory root;
    FakeMasters masters;
  };

  void Run(std::promise<absl::Status> started);

  const os::TemporaryDirectory root_;
  const std::shared_ptr<Cluster> cluster_;
  Config config_;
  std::unique_ptr<net::EventLoop> loop_;
  std::unique_ptr<DataServer> server_;
  std::thread thread_;
  bool running_ = false;  // and not told to end
};

}  // namespace jfs::data_server

#endif  // SERVER_DATA_TESTING_TEST_SERVER_H_
