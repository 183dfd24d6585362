#ifndef CORE_BLOCK_MANAGER_DATA_SERVER_REGISTRY_H_
#define CORE_BLOCK_MANAGER_DATA_SERVER_REGISTRY_H_

#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"

#include "core/base/time.h"
#include "core/blocks/heartbeat.h"

namespace jfs::blocks {

// Returns whether a data server can have this id.
bool IsServerId(std::string_view id);

// The data servers that one master knows. Every server sends heartbeats to every master, so a new
// leader can serve at once. Nothing of it is replicated or stored.
//
// The time comes in with the calls. Call Expire about every second. Pointers and references are
// valid until the next call of a function that is not const.
class DataServerRegistry {
 public:
  // A server without a heartbeat for so long is dead.
  static constexpr Duration kSilence = 20 * kSecond;
  // A master hears from every live server within this time: three heartbeats.
  static constexpr Duration kSettling = 6 * kSecond;
  // While no server is alive, one is expected back for so long.
  static constexpr Duration kAwaited = 5 * 60 * kSecond;
  // Dead servers are shown for so long.
  static constexpr Duration kRemembered = 60 * 60 * kSecond;
  static constexpr size_t kMaxServers = 10'000;  // alive and dead ones

  // Takes a heartbeat. InvalidArgument names a field that cannot be right. ResourceExhausted: there
  // are too many servers.
  absl::Status Report(DataServerInfo server, Micros now);
  // This master could not take a heartbeat, so it does not know who was alive until now.
  void MissHeartbeat(Micros now);
  // A server says that it ends now.
  void Leave(std::string_view id);
  // Returns the servers that have died of silence since the last call.
  std::vector<DataServerInfo> Expire(Micros now);
  // The cluster has stored contents, so it must have data servers, although none may have reported
  // to this master yet. They are awaited as if one had just left.
  void Expect(Micros now);

  // Return the servers that are alive, or dead but still shown, in the order of their ids.
  const std::vector<DataServerInfo>& live() const { return live_; }
  const std::vector<DataServerInfo>& dead() const { return dead_; }
  // Returns the server, alive or dead, or null.
  const DataServerInfo* Find(std::string_view id) const;
  const DataServerInfo* FindLive(std::string_view id) const;
  // Returns whether another server has taken the address of this one.
  bool IsReplaced(const std::string& id) const { return replaced_.contains(id); }
  // Returns those of the servers with these ids that serve clients now, in the same order.
  std::vector<const DataServerInfo*> FindReady(const std::vector<std::string>& ids) const;

  Micros now() const { return now_; }
  // Returns whether this cluster has, or had, data servers.
  bool exist() const { return last_heard_ != Micros(); }
  // Returns whether a writer that found no server should retry: one is expected soon, or has
  // become ready while the call was being committed.
  bool awaited() const { return exist() && now_ < last_heard_ + kAwaited; }
  // Returns whether this master has listened long enough to have heard from every live server.
  bool settled() const { return now_ >= listening_since_ + kSettling; }
  // Returns whether a server has been stopped as planned within kAwaited, and is not back yet, or
  // if this master is too new to know.
  bool IsRestarting(std::string_view id) const;
  // Counts those that are in service.
  size_t CountReady() const;

  // Returns for how long a server has certainly sent no heartbeat. Time in which this master did
  // not listen does not count. kForever if another server has taken its address: its disk is gone.
  static constexpr Duration kForever = ~Duration{0};
  Duration SilenceOf(std::string_view id) const;

  // Corrections to DataServerInfo::predecessors. A server repeats that list in its heartbeats, so
  // that it outlasts the restart of a master.
  struct Succession {
    std::vector<std::string> replaced;  // to add
    std::vector<std::string> returned;  // to remove: they have moved with their disks
  };
  Succession SuccessionOf(std::string_view id) const;

  // Chooses a server in service for a new replica, or null if there is none. It is one of
  // `excluded` only if there is no other, and likewise one that fails or is slow. Next counts the
  // highest `score`, from 0 to 63, of those with room for a block. Among equals, servers with more
  // free space are chosen more often, and successive values of `sequence` give different ones.
  const DataServerInfo* ChooseWriter(
      const std::set<std::string>& excluded, uint64_t sequence,
      absl::FunctionRef<int(const DataServerInfo&)> score = [](const DataServerInfo&) {
        return 0;
      }) const;
  // Returns up to `count` ready servers at which a stored block is read, the best first. They are
  // always the same for one block, so that only these have it in their caches.
  std::vector<const DataServerInfo*> RankFor(uint64_t block, size_t count) const;

 private:
  void Advance(Micros now);
  void MarkDead(std::string_view id, bool left);
  void FindSlowServers();

  std::vector<DataServerInfo> live_, dead_;      // by id
  std::set<std::string, std::less<>> replaced_;  // ids of dead servers
  std::set<std::string, std::less<>> slow_;      // ids of servers that slow pipelines down
  Micros now_;                                   // the latest time that came in
  Micros listening_since_;                       // without a break
  Micros last_heard_;                            // of any server that is ready or new
};

}  // namespace jfs::blocks

#endif  // CORE_BLOCK_MANAGER_DATA_SERVER_REGISTRY_H_
