#ifndef SERVER_DATA_MASTER_CLIENT_H_
#define SERVER_DATA_MASTER_CLIENT_H_

#include <memory>
#include <mutex>
#include <optional>
#include <utility>
#include <vector>

#include "core/data_node/store/master_link.h"
#include "net/hdfs/rpc/ipc_client.h"

namespace jfs::data_server {

// Calls the leader of the masters over Hadoop RPC (docs/internals/formats/jindo-protocol.md).
class MasterClient final : public blocks::Masters {
 public:
  // `options` has all masters, and a user that is a superuser for them. Its timeout is cut to 30
  // seconds.
  explicit MasterClient(rpc::IpcClient::Options options);

  // Who has answered the last successful call.
  struct Leader {
    net::HostPort address;
    net::MasterSet announced;
  };
  std::optional<Leader> last_leader();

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
