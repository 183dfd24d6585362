#ifndef SERVER_MASTER_RPC_OBSERVER_CLIENTS_H_
#define SERVER_MASTER_RPC_OBSERVER_CLIENTS_H_

#include <cstddef>
#include <string>

#include "absl/container/flat_hash_set.h"

#include "core/base/time.h"
#include "core/block_manager/data_server_registry.h"
#include "core/ns/api/reply.h"
#include "net/hdfs/rpc/ipc_session.h"

namespace jfs::master {

// The clients that want answers from this master although it does not lead.
//
// A state id in a call does not show that: some clients always send one, and stay with any master
// that answers. A client that wants an observer first asks with getHAServiceState whether this is
// one. If it is forgotten here, its next read is refused, and it asks again.
class ObserverClients {
 public:
  // A client is forgotten at the earliest when so many others have called since.
  static constexpr size_t kRemembered = 50'000;

  // Remembers a client that looks for an observer. Returns false if it could not read from one.
  bool Add(const rpc::IpcCall& call);
  // Returns what the caller has seen, if it reads from observers. Otherwise returns Position{}.
  ns::Position FindSeen(const rpc::IpcCall& call);

 private:
  void Remember(const std::string& client);

  absl::flat_hash_set<std::string> recent_, older_;
};

// Decides when a follower answers the reads of Hadoop's Routers.
//
// A Router sends a state id with every call, and marks a server as active if it answers in place of
// another. So a follower that a Router does not know as an observer would get the reads of clients
// that never asked for an observer. It therefore waits until the Routers' caches have expired.
class RouterObserver {
 public:
  RouterObserver(Duration delay, Micros now) : delay_(delay), follows_since_(now) {}

  // Takes note of a Router's call, and returns what it has seen if this master may answer it as an
  // observer. Otherwise returns Position{}.
  ns::Position OnCall(const rpc::IpcCall& call, bool observes, Micros now);

 private:
  const Duration delay_;
  Micros follows_since_;  // as far as Routers know
};

// Returns whether this master can say where the blocks in `reply` are. Data servers report to all
// masters, but a follower may not have heard those that the leader hears.
bool KnowsLocations(const blocks::DataServerRegistry& servers, const ns::Reply& reply);

}  // namespace jfs::master

#endif  // SERVER_MASTER_RPC_OBSERVER_CLIENTS_H_
