#ifndef SERVER_DATA_HEARTBEATS_H_
#define SERVER_DATA_HEARTBEATS_H_

#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/status/status.h"

#include "core/blocks/cache_reports.h"
#include "core/blocks/heartbeat.h"
#include "core/blocks/task_group.h"
#include "core/data_node/predecessors.h"
#include "net/hdfs/rpc/ipc_client.h"
#include "net/jindo/proto/jindo.pb.h"

namespace jfs::data_server {

// Sends heartbeats to each master, with a thread for each. Any thread may call any function.
class Heartbeats {
 public:
  // Gets the answer of a master. They are numbered in the order in which they became known.
  using OnAnswer =
      std::function<void(size_t master, const ::jfs::jindo::ReportDataServerResponseProto&)>;

  // `masters` is as for MasterClient, with a MasterList. The pointers must outlive this object.
  Heartbeats(blocks::Env* env, const rpc::IpcClient::Options& masters,
             blocks::CacheReports* reports, std::function<blocks::DataServerInfo()> describe,
             OnAnswer on_answer);
  ~Heartbeats() { Stop(); }

  // Starts the heartbeats to masters that have none yet. Each new set does that again.
  // ResourceExhausted if there are too many threads.
  absl::Status Follow();
  // Tells the masters that this server leaves, and waits for that until `deadline`.
  void Stop(Micros deadline = kNever);

  struct Master {
    std::string address;
    absl::Status status;  // of the last heartbeat
  };
  // Those that belong to the cluster, as far as this server knows.
  std::vector<Master> masters();
  // Those that led at their last heartbeat, whatever their cluster.
  std::set<net::HostPort> leaders();

 private:
  void Run(size_t master, const net::HostPort& address);
  // Returns whether `address` is only configured, and its master answers at the announced one.
  bool IsSuperseded(const net::HostPort& address);
  // Waits until the next heartbeat is due, or until `sent` would mislead clients. Returns false
  // after Stop.
  bool Pause(size_t master, const blocks::DataServerInfo& sent, bool starting);
  absl::Status Send(size_t master, const net::HostPort& address,
                    const blocks::DataServerInfo& server, bool leaving, rpc::IpcClient* client);

  const rpc::IpcClient::Options options_;
  blocks::CacheReports* const reports_;
  const std::function<blocks::DataServerInfo()> describe_;
  const OnAnswer on_answer_;
  blocks::TaskGroup threads_;
  std::mutex mutex_;                                              // guards all below
  std::map<net::HostPort, absl::Status> statuses_;                // of those that have a thread
  std::map<net::HostPort, std::pair<uint64_t, uint64_t>> nodes_;  // process and number, if known
  blocks::Predecessors predecessors_;
  std::optional<net::MasterSet> followed_;  // all its masters have a thread
  std::set<net::HostPort> leaders_;
  size_t next_number_ = 0;
};

}  // namespace jfs::data_server

#endif  // SERVER_DATA_HEARTBEATS_H_
