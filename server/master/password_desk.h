#ifndef SERVER_MASTER_PASSWORD_DESK_H_
#define SERVER_MASTER_PASSWORD_DESK_H_

#include <memory>
#include <mutex>
#include <string>

#include "absl/status/statusor.h"

#include "net/event_loop.h"
#include "server/master/rpc/client_service.h"

namespace jfs::master {

// Takes questions about delegation tokens from the threads of logins to the thread of the loop.
// Those threads may outlive the master.
class PasswordDesk : public std::enable_shared_from_this<PasswordDesk> {
 public:
  // Both must live until Close.
  PasswordDesk(net::EventLoop* loop, ClientService* service) : loop_(loop), service_(service) {}

  // As LoginService::find_password. Waits for the loop, so its thread must not call this.
  absl::StatusOr<std::string> FindPassword(const std::string& identifier);

  // From now on, no question is answered. For the thread of the loop.
  void Close();

 private:
  net::EventLoop* const loop_;
  std::mutex mutex_;
  ClientService* service_;  // null after Close. Other threads need mutex_ to read it
};

}  // namespace jfs::master

#endif  // SERVER_MASTER_PASSWORD_DESK_H_
