#ifndef SERVER_MASTER_RPC_TOKEN_LOOKUP_H_
#define SERVER_MASTER_RPC_TOKEN_LOOKUP_H_

#include <functional>
#include <memory>
#include <mutex>
#include <string>

#include "absl/status/statusor.h"

#include "net/event_loop.h"
#include "server/master/rpc/node_client.h"

namespace jfs::master {

// Finds the passwords of delegation tokens for the threads that authenticate clients. Those threads
// may outlive the master. The errors are those of AuthService::find_password.
class TokenLookup : public std::enable_shared_from_this<TokenLookup> {
 public:
  using Password = absl::StatusOr<std::string>;

  // Both must live until Close.
  TokenLookup(net::EventLoop* loop, NodeClient* node) : loop_(loop), node_(node) {}

  // Waits for the loop, so its thread must not call this.
  Password FindPassword(const std::string& identifier);

  // The functions below are for the loop's thread.

  // Calls `done` once, now or later. REQUIRES: not closed.
  void Start(const std::string& identifier, std::function<void(Password)> done);
  // Lookups fail from now on.
  void Close();

 private:
  net::EventLoop* const loop_;
  std::mutex mutex_;
  NodeClient* node_;  // null after Close. Other threads need mutex_ to read it
};

}  // namespace jfs::master

#endif  // SERVER_MASTER_RPC_TOKEN_LOOKUP_H_
