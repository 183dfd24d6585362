#ifndef CORE_DATA_NODE_DATA_NODE_H_
#define CORE_DATA_NODE_DATA_NODE_H_

#include <cstdint>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/blocks/heartbeat.h"
#include "core/data_node/context/context.h"
#include "core/data_node/maintenance/drainer.h"
#include "core/data_node/maintenance/garbage_collector.h"
#include "core/data_node/maintenance/orphan_cleaner.h"
#include "core/data_node/maintenance/replica_recovery.h"
#include "core/data_node/maintenance/schedule.h"
#include "core/data_node/maintenance/scrubber.h"
#include "core/data_node/pipeline/file_prefetcher.h"

namespace jfs::blocks {

// One data server, without its ports. Connections call the functions of write_setup.h and
// block_reader.h with context(). Everything else runs in the background, each duty on a thread of
// its own, so that none waits for another. Any thread may call any function.
class DataNode {
 public:
  // Finds the replicas on the disks, one of which must work. The masters need not run yet. All
  // pointers must outlive the node.
  static absl::StatusOr<std::unique_ptr<DataNode>> Open(
      Env* env, const std::vector<Disk*>& disks, Masters* masters, std::vector<StoreConfig> stores,
      const DataNodeOptions& options, const std::vector<CacheDiskConfig>& cache_disks = {});

  // ResourceExhausted if there are too many threads.
  absl::Status Start();
  // Ends the background work soon. A graceful stop calls Drainer::Leave before.
  void BeginStop();
  // Returns true when the background work has ended, and false if it still waits for something
  // after `timeout`. A node that was started must not be destroyed before it has returned true.
  bool Stop(Duration timeout);

  // Returns whether it has joined its cluster since Open, has never served a block, and now finds
  // other masters. That happens if it has started beside empty masters, before their recovery.
  bool HasJoinedInVain();
  // Stops, and if HasJoinedInVain still holds, lets the next process join any cluster.
  absl::Status LeaveCluster(Duration timeout);

  // Stays the same as long as one disk does.
  const std::string& id() const { return id_; }
  const Context& context() const { return context_; }
  // Returns the heartbeat, without addresses and times.
  DataServerInfo Describe();
  OrphanCleaner::Totals orphans() { return orphans_.totals(); }

 private:
  DataNode(Env* env, Masters* masters, const DataNodeOptions& options,
           const std::vector<CacheDiskConfig>& cache_disks);

  bool StartDiskChecks();
  bool StartCache();
  absl::Status CheckDisk(Disk* disk);
  absl::Status Refresh();
  absl::Status PollMasters();
  absl::Status CheckWriters();
  absl::Status CollectGarbage();
  absl::Status SearchOrphans();
  std::vector<uint32_t> maintained();

  std::string id_;
  bool began_without_cluster_ = false;
  TaskGroup tasks_;
  MasterLink masters_;
  WorkQueue<Suspect> suspects_;
  BlockCache cache_;
  SegmentFetcher fetcher_;
  PendingUploader pending_;
  SlowPeers slow_peers_;
  std::unique_ptr<ReplicaMap> replicas_;
  std::unique_ptr<Volumes> volumes_;
  Context context_;
  FilePrefetcher prefetcher_;
  Drainer drainer_;
  ReplicaRecovery recovery_;
  GarbageCollector collector_;
  OrphanCleaner orphans_;
  Schedules orphan_searches_, upload_aborts_;
  Scrubber scrubber_;
  // See ReplicaMap::BeginAt. Only for Refresh.
  Owner begun_for_;
  uint64_t begun_at_ = UINT64_MAX;
  std::set<ns::BlockId> unchecked_writers_;  // only for CheckWriters
  const std::unique_ptr<Monitor> monitor_;   // guards all below
  bool announced_ = false;                   // it has tried all that comes before the first client
  std::vector<uint32_t> maintained_;
  uint32_t other_servers_ = 0;
  Micros polled_;          // when the masters last answered a poll
  bool was_away_ = false;  // CheckWriters has not run since a long silence
};

}  // namespace jfs::blocks

#endif  // CORE_DATA_NODE_DATA_NODE_H_
