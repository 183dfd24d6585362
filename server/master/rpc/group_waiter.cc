#include "server/master/rpc/group_waiter.h"

#include <utility>

#include "core/base/concat.h"
#include "net/event_loop.h"
#include "net/hdfs/rpc/ipc_errors.h"

namespace jfs::master {

void GroupWaiter::Wait(const std::string& user, const std::string& address, size_t bytes,
                       Done done) {
  if (calls_ >= kMaxCalls || bytes_ + bytes > kMaxBytes ||
      !(resolver_->Remembers(user) || hosts_->AdmitLookup(user, address, net::EventLoop::Now()))) {
    return done(nullptr);
  }
  ++calls_;
  bytes_ += bytes;
  resolver_->Resolve(
      user, [this, alive = alive_, user, bytes, done = std::make_shared<Done>(std::move(done))] {
        if (!*alive) return;
        --calls_;
        bytes_ -= bytes;
        (*done)(resolver_->Find(user));
      });
}

rpc::IpcError GroupsUnknownError(const std::string& user) {
  return rpc::RetriableError(
      Concat("The groups of user ", user,
             " are not known yet. Try again. If this lasts, the master's log says why."));
}

}  // namespace jfs::master
