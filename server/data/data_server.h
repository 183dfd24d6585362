#ifndef SERVER_DATA_DATA_SERVER_H_
#define SERVER_DATA_DATA_SERVER_H_

#include <atomic>
#include <memory>
#include <optional>
#include <thread>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/data_node/data_node.h"
#include "core/data_node/leader_chooser.h"
#include "net/event_loop.h"
#include "net/http/status_server.h"
#include "server/daemon/program.h"
#include "server/data/config/config.h"
#include "server/data/heartbeats.h"
#include "server/data/ipc_port.h"
#include "server/data/master_client.h"
#include "server/data/master_file.h"
#include "server/data/posix_disk.h"
#include "server/data/thread_env.h"
#include "server/data/transfer/data_port.h"
#include "server/data/transfer/memory_budget.h"
#include "server/data/transfer/services.h"
#include "server/data/web_service.h"

namespace jfs::data_server {

// One data server as a process: a blocks::DataNode with threads, files and ports. Each client of
// the data port has a thread of its own. The other ports live on the loop's thread.
class DataServer : public daemon::Daemon {
 public:
  // Opens directories, stores and ports. Errors name the setting, and the way out. The masters need
  // not run yet. `loop` must outlive the server.
  static absl::StatusOr<std::unique_ptr<DataServer>> Create(const Config& config,
                                                            net::EventLoop* loop);
  ~DataServer() override;

  // Leaves the cluster as blocks::Drainer does, and stops the loop.
  void Drain() override;
  absl::Status fatal() const override { return absl::OkStatus(); }
  std::function<absl::Status()> TakeRestart() override;

  uint16_t data_port() const { return parts_->data->port(); }
  uint16_t ipc_port() const { return ipc_->port(); }
  uint16_t http_port() const { return status_.port(); }

 private:
  // What the threads of clients use. In the order in which the later ones need the earlier ones.
  struct Parts {
    explicit Parts(const Config& config)
        : buffers(config.buffer_bytes), memory(config.large_buffer_bytes) {}

    ThreadEnv env;
    Counters counters;
    MemoryBudget buffers, memory;
    std::vector<std::unique_ptr<PosixDisk>> disks;  // for replicas, and for the cache
    std::unique_ptr<MasterClient> masters;
    std::unique_ptr<blocks::DataNode> node;
    std::unique_ptr<blocks::LeaderChooser> chooser;
    std::shared_ptr<BlockTokenVerifier> verifier;
    Services services;
    std::unique_ptr<DataPort> data;
  };

  DataServer(const Config& config, net::EventLoop* loop)
      : loop_(loop),
        masters_(std::make_shared<net::MasterList>(config.masters)),
        master_file_(config.staging_dirs, masters_.get()),
        parts_(new Parts(config)),
        web_(config, masters_),
        status_(web_.MakePortOptions()) {}
  absl::Status Open(const Config& config);
  absl::Status OpenNode(const Config& config, const rpc::IpcClient::Options& masters);
  void OnHeartbeat(size_t master, const ::jfs::jindo::ReportDataServerResponseProto& answer);
  void Publish();

  net::EventLoop* const loop_;
  const std::shared_ptr<net::MasterList> masters_;
  MasterFile master_file_;
  std::unique_ptr<Parts> parts_;
  WebService web_;
  net::StatusServer status_;
  std::unique_ptr<IpcPort> ipc_;
  std::unique_ptr<Heartbeats> heartbeats_;
  net::EventLoop::TimerId timer_;
  std::optional<std::thread> drain_;
  std::atomic<bool> stopping_ = false;
  bool rejoins_ = false;  // the loop has stopped for DataNode::HasJoinedInVain
};

}  // namespace jfs::data_server

#endif  // SERVER_DATA_DATA_SERVER_H_
