#ifndef CORE_BLOCK_MANAGER_BLOCK_MANAGER_H_
#define CORE_BLOCK_MANAGER_BLOCK_MANAGER_H_

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/base/planted_bug.h"
#include "core/base/time.h"
#include "core/block_manager/block_recovery.h"
#include "core/block_manager/cache_map.h"
#include "core/block_manager/data_server_registry.h"
#include "core/block_manager/pending_budget.h"
#include "core/block_manager/prefetch_planner.h"
#include "core/block_manager/read_demand.h"
#include "core/blocks/block_token.h"
#include "core/blocks/master_protocol.h"
#include "core/ns/api/reply.h"
#include "core/ns/api/request.h"
#include "core/ns/namespace.h"

namespace jfs::blocks {

// A master's side of the data path: it knows the data servers, places replicas, locates blocks, and
// coordinates block recoveries. Its state is not replicated. After a failover, heartbeats and polls
// build it again. The time comes in with the calls. One caller at a time.
class BlockManager {
 public:
  // A pipeline has as many servers as the file's replication says, but no more than this.
  static constexpr size_t kMaxPipeline = 3;

  struct Options {
    RecoveryTimeouts recovery;
    // Garbage is kept for so long, because clients may still read it with old locations.
    Duration gc_delay = 600 * kSecond;
    PlantedBugs bugs;
    uint64_t cache_locations = 5'000'000;         // the limit of the CacheMap
    uint64_t pending_bytes_per_second = 8 << 20;  // see PendingBudget
  };
  BlockManager() : BlockManager(Options()) {}
  explicit BlockManager(const Options& options)
      : options_(options),
        caches_(options.cache_locations),
        pending_(options.pending_bytes_per_second) {}

  const Options& options() const { return options_; }
  DataServerRegistry& servers() { return servers_; }
  const DataServerRegistry& servers() const { return servers_; }

  const PendingBudget& pending_budget() const { return pending_; }

  CacheMap& caches() { return caches_; }
  const CacheMap& caches() const { return caches_; }

  // Call it after each step of the node, before its replies leave. `state` is null if the master
  // has none. Returns whether there are new volumes.
  bool Follow(const ns::Namespace* state, Micros now);
  void SetVolumes(const std::vector<ns::VolumeInfo>& volumes);
  size_t volume_count() const { return volume_tags_.size(); }
  uint64_t cluster() const { return cluster_; }  // 0: there is no volume yet
  const ns::ClusterMode& cluster_mode() const { return cluster_mode_; }

  // ---- Calls of data servers ----

  // FailedPrecondition if the server belongs to another cluster. Other errors are those of
  // DataServerRegistry::Report.
  absl::Status OnHeartbeat(DataServerInfo server, Micros now);

  // Returns whether a server has seen a state of this very cluster, not of another one that was
  // restored from the same backup, from which that of a serving leader does not descend. Its disks
  // were then rolled back or copied: pass `server.seen` on as node::PositionSeen.
  bool ShowsRollback(const DataServerInfo& server, const ns::Namespace& state) const;

  // Returns what the namespace has to do for a call. FailedPrecondition if the caller belongs to
  // another cluster, or has no budget. REQUIRES: this master serves, or the error is turned into a
  // failover.
  using Plan = std::variant<ns::Operation, ns::Query>;
  absl::StatusOr<Plan> PlanCall(const MasterRequest& request) const;
  // Returns the response. REQUIRES: `reply` answers the plan of `request`, and is no refusal.
  MasterResponse Respond(const MasterRequest& request, const ns::Reply& reply, Micros now);

  // ---- Calls of clients ----

  struct Writer {
    NetworkPlace place;
    bool avoids_local = false;              // it wants no replica on its own host
    std::vector<std::string> favored = {};  // addresses or names of hosts, with or without a port
  };
  // Returns the servers for a new pipeline, as ns::AddBlock wants them. Empty if none is ready. As
  // in HDFS, the first is on the writer's host, and the others share another rack, if possible.
  std::string ChoosePipeline(const std::set<std::string>& excluded, uint64_t sequence,
                             const Writer& writer) const;
  // Returns up to `count` ready servers at which a stored block is read: first those that have
  // cached it, and then those that should. Each group begins with the nearest to `reader`.
  // A scheduler takes every location for a replica, so for it the second group is left out if the
  // first is not empty, and the first may be longer. If fewer than `copies` have cached it, some
  // that have not join the first group, so that their readers make more copies.
  static constexpr size_t kReaders = 3;
  std::vector<const DataServerInfo*> Locate(const ns::Block& block, const NetworkPlace& reader,
                                            bool for_scheduler = false, size_t count = kReaders,
                                            size_t copies = 1) const;
  // Notes that a client opens a file, and returns how many cached copies of each block its recent
  // readers need. It changes nothing but that estimate.
  size_t NoteReader(const ns::BlockLocations& file, const NetworkPlace& reader) const;
  // A block is written to the servers that its writer favors. They are the ones that should cache
  // it, for as long as this master remembers.
  void NoteFavored(ns::BlockId block, const std::string& pipeline);
  // Chooses a server that joins a `pipeline`. `failed` are those that the writer has dropped, for
  // whatever reason. If there is no other, it gets one of them that has come back into service, and
  // has sent a heartbeat since the writer has `asked`. `pipeline` has the ids, addresses and data
  // ports that the writer knows, because this master may never have heard of those servers.
  // Only a writer that would otherwise fail (`needed`) gets a silent server, or is told to wait.
  struct Replacement {
    const DataServerInfo* server = nullptr;
    bool expected = false;  // there is none, but the writer should wait
  };
  Replacement ChooseReplacement(const std::vector<DataServerInfo>& pipeline,
                                const std::set<std::string>& failed, bool needed, uint64_t sequence,
                                Micros asked, Micros now) const;
  // Returns whether a server's heartbeats have ceased without notice, but it does not count as gone
  // yet. It may only be paused, and a NameNode would still name it to clients.
  bool IsSilent(const DataServerInfo& server) const;
  // Returns the silent servers that would take replicas.
  std::vector<const DataServerInfo*> ListSilentWriters() const;
  // Returns the replication that a writer is told. Java clients replace failed servers from 3 on,
  // and fail if they cannot. So it is 1 in a cluster with fewer than three servers.
  uint32_t WritersReplication(uint32_t replication) const;

  // Returns the token with which a client reads a block, or writes it. `open`: it may still grow.
  BlockToken MakeToken(ns::NamespaceId ns, ns::InodeId file, const ns::Block& block, bool open,
                       ns::StoragePolicy policy = ns::StoragePolicy::kNone) const;

  // A client has found wrong checksums. A data server will check the object.
  void Suspect(ns::InodeId file, ns::BlockId block);
  // An operator wants this cluster to own its volumes. Returns whether it does. If not, the data
  // servers are told for some seconds, so the caller has to repeat it. FailedPrecondition if no
  // live data server has read the owner markers.
  absl::StatusOr<bool> ClaimVolumes(Micros now);
  // An operator wants a server drained, or back in service. It is told for some seconds, so the
  // caller has to repeat it until the heartbeats show the change. `name` is its id, host or
  // host:port. Returns the server, or says why it cannot.
  absl::StatusOr<const DataServerInfo*> Drain(std::string_view name, bool drains, Micros now);
  // An operator wants to finalize an upgrade. FailedPrecondition names a live server that runs an
  // older version. Unavailable if this master may not have heard from all servers yet.
  absl::Status CheckVersions() const;
  // The servers with these names stay drained.
  void Exclude(std::set<std::string, std::less<>> names) { excluded_ = std::move(names); }

 private:
  struct Recovery {
    struct Report {
      ReplicaReport replica;
      Micros at;
    };
    // The first and the latest of a server's polls without a long gap.
    struct Polls {
      Micros first, last;
    };
    uint64_t generation_stamp = 0;
    Micros began, polled;
    std::map<std::string, Report> reports;  // by server
    std::map<std::string, Polls> polls;     // by server of the pipeline
  };

  // When the mirror has this sequence, it knows the blocks up to this stamp.
  struct Awaited {
    uint64_t sequence = 0, stamp = 0;
  };

  void FollowClusterMode(const ns::Namespace& state);
  bool IsForeign(uint64_t cluster) const;
  void KeepEarlyHeartbeat(const DataServerInfo& server, Micros now);
  bool IsExcluded(const DataServerInfo& server) const;
  absl::Status Admit(const StorePending& call) const;
  // Returns the ready servers that have reported a stored block as cached.
  std::vector<const DataServerInfo*> FindCaching(const ns::Block& block) const;
  // Adds servers that should cache a block, until there are `count`, or no more.
  void AddHomes(ns::BlockId block, size_t count, std::vector<const DataServerInfo*>* servers) const;
  // Returns the tasks that concern the server itself.
  Tasks OrdersFor(const std::string& server, Micros now) const;
  Tasks Assign(const Poll& poll, const ns::BlockRecoveries& listed, Micros now);
  std::optional<RecoveryTask> TaskFor(const std::string& server, const ns::BlockState& state,
                                      const std::vector<std::string>& writers,
                                      const Recovery& recovery, Micros now) const;
  std::vector<uint32_t> MaintainedBy(const std::string& server) const;

  Options options_;
  Duration agreed_gone_ = 0;  // ns::kGoneSetting
  DataServerRegistry servers_;
  // The last heartbeat of each server from before the cluster was known, by id.
  std::map<std::string, DataServerInfo> early_heartbeats_;
  CacheMap caches_;
  mutable ReadDemand demand_;
  mutable PendingBudget pending_;
  PrefetchPlanner prefetches_;
  uint64_t cluster_ = 0;
  ns::ClusterMode cluster_mode_;
  uint64_t mirrored_stamp_ = UINT64_MAX;         // see MasterResponse
  ns::Position oldest_retained_ = {UINT64_MAX};  // likewise
  Awaited awaited_;
  uint64_t resumed_blocks_ = 0;
  std::map<uint32_t, uint64_t> volume_tags_;  // by number
  std::map<ns::BlockId, Recovery> recoveries_;
  Micros polled_since_, last_poll_;  // the latest period in which polls came without a break
  Micros swept_;                     // when recoveries that nobody polls were last dropped
  std::vector<Tasks::Claim> claims_;
  Micros claims_until_;
  std::set<blocks::Suspect> suspects_;
  std::map<ns::BlockId, std::string> favored_;
  std::map<std::string, std::pair<Tasks::Order, Micros>> orders_;  // by server, with their ends
  std::set<std::string, std::less<>> excluded_;
};

}  // namespace jfs::blocks

#endif  // CORE_BLOCK_MANAGER_BLOCK_MANAGER_H_
