#ifndef SERVER_MASTER_RPC_GROUP_WAITER_H_
#define SERVER_MASTER_RPC_GROUP_WAITER_H_

#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "absl/functional/any_invocable.h"

#include "net/hdfs/rpc/ipc_message.h"
#include "server/master/auth/host_policy.h"

namespace jfs::master {

struct CallerGroups {
  std::vector<std::string> groups;  // the first is the primary one
  bool superuser = false;
};

// Knows the groups of users, as this master sees them.
class CallerResolver {
 public:
  virtual ~CallerResolver() = default;
  // Returns what is known now, or null: then call Resolve. The result is valid until the next call
  // of either function.
  virtual const CallerGroups* Find(const std::string& user) = 0;
  // Looks up `user`, and later calls `done` on the loop's thread. Then Find has an answer, or still
  // returns null if the groups cannot be found out now.
  virtual void Resolve(const std::string& user, std::function<void()> done) = 0;
  // Returns whether `user` was looked up before, even if that answer has expired.
  virtual bool Remembers(const std::string& /*user*/) const { return false; }
  // Forgets what it learned, so that changes of the system's groups take effect at once.
  virtual void Refresh() {}
};

// Holds calls while the groups of a user are looked up, within limits. Lives on the loop's thread.
class GroupWaiter {
 public:
  static constexpr size_t kMaxBytes = 64 << 20;
  static constexpr size_t kMaxCalls = 10'000;

  // Both must outlive the waiter.
  GroupWaiter(CallerResolver* resolver, HostPolicy* hosts) : resolver_(resolver), hosts_(hosts) {}
  ~GroupWaiter() { *alive_ = false; }
  GroupWaiter(const GroupWaiter&) = delete;
  GroupWaiter& operator=(const GroupWaiter&) = delete;

  CallerResolver& resolver() { return *resolver_; }

  // Calls `done` once, now or later, unless the waiter ends first. It gets null if the lookup fails
  // or a limit is reached. `address` asks, and its call holds `bytes` of memory meanwhile.
  using Done = absl::AnyInvocable<void(const CallerGroups*)>;
  void Wait(const std::string& user, const std::string& address, size_t bytes, Done done);

 private:
  CallerResolver* const resolver_;
  HostPolicy* const hosts_;
  size_t calls_ = 0, bytes_ = 0;
  const std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
};

// Returns the answer to a call that has waited in vain.
rpc::IpcError GroupsUnknownError(const std::string& user);

}  // namespace jfs::master

#endif  // SERVER_MASTER_RPC_GROUP_WAITER_H_
