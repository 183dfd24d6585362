#ifndef DATA_SERVER_MASTER_CLIENT_H_
#define DATA_SERVER_MASTER_CLIENT_H_

#include <memory>
#include <mutex>
#include <utility>
#include <vector>

#include "core/blocks/master_link.h"
#include "net/hadoop/ipc_client.h"

namespace jfs::data_server {

// Calls the leader of the masters over Hadoop RPC (docs/formats/jindo-protocol.md).
class MasterClient final : public blocks::Masters {
 public:
  // `options` has all masters, and a user that is a superuser for them. Its timeout is ignored.
  explicit MasterClient(net::hadoop::IpcClient::Options options);

  absl::StatusOr<blocks::MasterResponse> Call(const blocks::MasterRequest& request) override;

 private:
  std::unique_ptr<net::hadoop::IpcClient> TakeClient();

  net::hadoop::IpcClient::Options options_;
  std::mutex mutex_;  // guards the next one
  std::vector<std::unique_ptr<net::hadoop::IpcClient>> idle_;
};

}  // namespace jfs::data_server

#endif  // DATA_SERVER_MASTER_CLIENT_H_
