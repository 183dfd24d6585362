#ifndef SERVER_DATA_MASTER_CLIENT_H_
#define SERVER_DATA_MASTER_CLIENT_H_

#include <memory>
#include <mutex>
#include <optional>
#include <utility>
#include <vector>

#include "core/data_node/leader_chooser.h"
#include "net/hdfs/rpc/ipc_client.h"

namespace jfs::data_server {

// Calls the leader of the masters over Hadoop RPC (docs/internals/formats/jindo-protocol.md).
class MasterClient final : public blocks::LeaderClient {
 public:
  // `options` has all masters, and a user that is a superuser for them. Its timeout is cut to 30
  // seconds.
  explicit MasterClient(rpc::IpcClient::Options options);

  std::optional<Leader> last_leader() override;
  std::unique_ptr<LeaderClient> PinnedTo(const net::HostPort& address, Duration timeout) override;
  absl::StatusOr<blocks::MasterResponse> Call(const blocks::MasterRequest& request) override;

 private:
  std::unique_ptr<rpc::IpcClient> TakeClient();

  rpc::IpcClient::Options options_;
  std::mutex mutex_;  // guards the next two
  std::optional<Leader> last_leader_;
  std::vector<std::unique_ptr<rpc::IpcClient>> idle_;
};

}  // namespace jfs::data_server

#endif  // SERVER_DATA_MASTER_CLIENT_H_
