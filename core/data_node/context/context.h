#ifndef CORE_DATA_NODE_CONTEXT_CONTEXT_H_
#define CORE_DATA_NODE_CONTEXT_CONTEXT_H_

#include <cstdint>

#include "absl/status/status.h"

#include "core/base/buggify.h"
#include "core/base/planted_bug.h"
#include "core/base/time.h"
#include "core/blocks/block_token.h"
#include "core/blocks/env.h"
#include "core/blocks/task_group.h"
#include "core/blocks/work_queue.h"
#include "core/data_node/cache/block_cache.h"
#include "core/data_node/context/slow_peers.h"
#include "core/data_node/replicas/replica_map.h"
#include "core/data_node/store/master_link.h"
#include "core/data_node/store/pending_uploader.h"
#include "core/data_node/store/segment_fetcher.h"
#include "core/data_node/store/volumes.h"

namespace jfs::blocks {

class Drainer;
class FilePrefetcher;

struct DataNodeOptions {
  uint64_t reserve_bytes = 0;  // of each staging disk, which new replicas do not use

  // A server waits so long for the next one of a pipeline, and `pipeline_step` longer for each
  // server downstream. So the neighbour of a silent server is the first to give up, as in HDFS.
  Duration pipeline_timeout = 60 * kSecond;
  Duration pipeline_step = 5 * kSecond;
  // Clients send a heartbeat packet every 30 s, unless somebody has changed their timeouts.
  Duration packet_timeout = 600 * kSecond;
  // Smaller blocks are stored at their end. Larger ones are also stored while they are written.
  uint64_t early_upload_bytes = uint64_t{8} << 20;
  // The most that the journal of a replica takes, if its writer syncs often.
  uint64_t sync_journal_bytes = uint64_t{1} << 20;
  // How long each server of a fan-out writer leaves the block to the one before it.
  Duration fan_out_step = 10 * kSecond;

  Duration poll_interval = kSecond;
  Duration refresh_interval = 5 * kSecond;   // of the volumes, and of the health of their stores
  Duration gc_interval = 20 * kSecond;       // as in JindoFS
  Duration cleanup_interval = 60 * kSecond;  // a replica is also left alone for so long
  uint32_t page_rows = 4'000;                // of garbage; other lists have smaller pages

  uint64_t scrub_bytes_per_second = 1 << 20;       // 0: never
  Duration scrub_period = 504 * (3600 * kSecond);  // from the start of a pass to the next

  Duration orphan_interval = 0;       // 0: never
  bool deletes_orphans = false;       // If not, they are only counted.
  uint32_t most_orphans_percent = 1;  // of all objects; with more orphans, none is deleted

  CacheOptions cache;

  PlantedBugs bugs;
  Buggify buggify;
};

// What the parts of a data server share. Any thread may use all of it.
struct Context {
  DataNodeOptions options;
  Env* env = nullptr;
  TaskGroup* tasks = nullptr;  // stopped when the server begins to end
  MasterLink* masters = nullptr;
  Volumes* volumes = nullptr;
  ReplicaMap* replicas = nullptr;
  WorkQueue<Suspect>* suspects = nullptr;
  BlockCache* cache = nullptr;
  SegmentFetcher* fetcher = nullptr;
  PendingUploader* pending = nullptr;
  Drainer* drainer = nullptr;
  FilePrefetcher* prefetcher = nullptr;
  SlowPeers* slow_peers = nullptr;

  // Returns OK if this server is ready, and belongs to the cluster that has made the token.
  absl::Status CheckToken(const BlockToken& token) const;
};

}  // namespace jfs::blocks

#endif  // CORE_DATA_NODE_CONTEXT_CONTEXT_H_
