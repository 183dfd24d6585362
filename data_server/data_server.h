#ifndef DATA_SERVER_DATA_SERVER_H_
#define DATA_SERVER_DATA_SERVER_H_

#include <atomic>
#include <memory>
#include <string>
#include <thread>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "data_server/config.h"
#include "data_server/data_port.h"
#include "data_server/ipc_port.h"
#include "data_server/masters.h"
#include "data_server/memory_budget.h"
#include "data_server/object_cache.h"
#include "data_server/open_blocks.h"
#include "data_server/orphan_cleaner.h"
#include "data_server/services.h"
#include "data_server/upkeep.h"
#include "data_server/volumes.h"
#include "net/event_loop.h"
#include "net/http/status_server.h"
#include "server/process/program.h"

namespace jfs::data_server {

// One data server as a process. Clients write and read blocks with threads of their own. All else
// lives on the loop's thread.
class DataServer : public server::Daemon {
 public:
  // Opens directories, stores and ports. Errors name the setting, and the way out. The masters need
  // not run yet. `loop` must outlive the server.
  static absl::StatusOr<std::unique_ptr<DataServer>> Create(const Config& config,
                                                            net::EventLoop* loop);
  ~DataServer() override;

  // Tells writers that the server will be back, waits for blocks that are being stored, and stops
  // the loop.
  void Drain() override;
  absl::Status fatal() const override { return absl::OkStatus(); }

  uint16_t data_port() const { return parts_->data->port(); }
  uint16_t ipc_port() const { return ipc_->port(); }
  uint16_t http_port() const { return status_.port(); }

 private:
  // What the threads of clients use. In the order in which the later ones need the earlier ones.
  struct Parts {
    std::atomic<bool> leaving = false;
    Counters counters;
    MemoryBudget memory{256 << 20};
    std::unique_ptr<OpenBlocks> open_blocks;
    std::unique_ptr<ObjectCache> cache;
    std::unique_ptr<Volumes> volumes;
    std::unique_ptr<Masters> masters;
    std::shared_ptr<AccessGuard> guard;
    Services services;
    std::unique_ptr<DataPort> data;
  };

  DataServer(const Config& config, net::EventLoop* loop)
      : loop_(loop), parts_(new Parts), status_({.guard = config.http_guard}) {}
  absl::Status Open(const Config& config);
  void Publish();

  net::EventLoop* const loop_;
  std::string id_;
  std::unique_ptr<Parts> parts_;
  net::StatusServer status_;
  std::unique_ptr<IpcPort> ipc_;
  std::unique_ptr<Upkeep> upkeep_;
  std::unique_ptr<OrphanCleaner> orphans_;
  net::EventLoop::TimerId timer_;
  std::thread drain_;
  bool all_ended_ = false;  // written by drain_, read after it has ended
};

}  // namespace jfs::data_server

#endif  // DATA_SERVER_DATA_SERVER_H_
