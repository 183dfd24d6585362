#include "server/data/status_page.h"

#include <map>
#include <utility>

#include "core/base/concat.h"
#include "core/blocks/ownership.h"
#include "net/http/jmx.h"
#include "os/version.h"

namespace jfs::data_server {
namespace {

using net::Count;
using net::Gauge;
using net::StatusSnapshot;
using net::StatusTable;

using blocks::Event;

struct EventMetric {
  Event event;
  const char *name, *help;
};
constexpr EventMetric kEventMetrics[] = {
    {Event::kBytesWritten, "jfs_data_written_bytes", "Bytes received from writers."},
    {Event::kBlockStored, "jfs_data_blocks_stored", "Blocks uploaded to the block store."},
    {Event::kObjectPending, "jfs_data_pending_objects",
     "Small blocks that went to the masters, so that their close did not wait for the store."},
    {Event::kBlockRecovered, "jfs_data_blocks_recovered",
     "Block recoveries completed by this server."},
    {Event::kOpenBlockStored, "jfs_data_open_blocks_stored",
     "Open blocks that a drain has moved to the block store."},
    {Event::kChecksumError, "jfs_data_checksum_errors",
     "Packets received with a checksum mismatch."},
    {Event::kWriterReplaced, "jfs_data_writers_replaced",
     "Writers stopped by a pipeline recovery or a block recovery."},
    {Event::kReplicaCorrupt, "jfs_data_replicas_corrupt",
     "Replicas found corrupt during upload. Check the disks if it rises."},
    {Event::kStoreDelegated, "jfs_data_uploads_delegated",
     "Uploads delegated downstream because of a corrupt replica."},
    {Event::kReplicaTransferred, "jfs_data_replicas_transferred",
     "Replicas copied to a server that joined a pipeline."},
    {Event::kReplicaQuarantined, "jfs_data_replicas_quarantined", "Replicas moved to lost+found."},
    {Event::kReaderRedirected, "jfs_data_readers_redirected",
     "Reads that switched to the object that replaced theirs."},
    {Event::kObjectDeleted, "jfs_data_objects_deleted", "Objects deleted from the block store."},
    {Event::kObjectChecked, "jfs_data_objects_checked", "Objects verified in the block store."},
    {Event::kObjectLost, "jfs_data_objects_lost", "Objects found missing or corrupt."},
    {Event::kCacheHitBytes, "jfs_data_cache_hit_bytes", "Bytes that readers got from the cache."},
    {Event::kCacheMissBytes, "jfs_data_cache_miss_bytes", "Bytes that readers got from a bucket."},
    {Event::kCachePrefetchBytes, "jfs_data_cache_prefetch_bytes",
     "Bytes of small files that were fetched ahead of a scan."},
    {Event::kCacheEviction, "jfs_data_cache_evictions", "Objects evicted from the cache."},
    {Event::kCacheCorrupt, "jfs_data_cache_corrupt",
     "Cached objects that failed verification and were evicted."},
    {Event::kCacheError, "jfs_data_cache_errors",
     "Errors of cache disks, including a lack of space."},
};
static_assert(std::size(kEventMetrics) == static_cast<size_t>(Event::kCount));

void MeasureBlocks(const blocks::DataServerInfo& self, StatusSnapshot* out) {
  Gauge(out, "jfs_data_open_blocks", "Replicas of blocks that are not stored yet.",
        self.open_blocks);
  Gauge(out, "jfs_data_written_blocks", "Replicas with an active writer.", self.written_blocks);
  Gauge(out, "jfs_data_unstored_bytes",
        "Bytes in replicas. After startup, a replica counts once it has been read.",
        static_cast<double>(self.used));
  Gauge(out, "jfs_data_capacity_bytes", "Size of the disks for replicas that have not failed.",
        static_cast<double>(self.capacity));
  Gauge(out, "jfs_data_failed_disks", "Disks for replicas that have failed.", self.failed_disks);
  Gauge(out, "jfs_data_slow_peers", "Data servers for which this one keeps waiting in pipelines.",
        static_cast<double>(self.slow_peers.size()));
  Gauge(out, "jfs_data_free_bytes", "Free space for replicas.",
        static_cast<double>(self.remaining));
  Gauge(out, "jfs_data_lost_and_found", "Replicas in lost+found.", self.lost_and_found);
}

void DescribeDisks(blocks::DiskHealth& disks, StatusSnapshot* out) {
  StatusTable table{.name = "disks", .columns = {"directory", "free bytes", "state"}, .rows = {}};
  for (const blocks::DiskHealth::Status& disk : disks.all()) {
    const std::string problem = disk.problem();
    table.rows.push_back({disk.disk->path(), Concat(disk.free), problem.empty() ? "ok" : problem});
    Gauge(out, "jfs_data_disk_good", "0 while a disk for replicas is full, slow or has failed.",
          problem.empty() ? 1 : 0, {{"directory", disk.disk->path()}});
  }
  out->tables.push_back(std::move(table));
}

void DescribeVolumes(const blocks::Volumes& volumes, StatusSnapshot* out) {
  StatusTable table{.name = "volumes", .columns = {"number", "store", "role", "state"}, .rows = {}};
  for (const blocks::Volume* const volume : volumes.all()) {
    const blocks::VolumeStatus status = volume->status();
    const std::string number = std::to_string(status.number), problem = volume->problem();
    table.rows.push_back({number, volume->config().uri, blocks::RoleName(status.role),
                          problem.empty() ? "ok" : problem});
    Gauge(out, "jfs_data_store_readable",
          "1 if the block store responds and has the volume's marker.", status.readable ? 1 : 0,
          {{"volume", number}});
    Gauge(out, "jfs_data_store_writable", "1 if the last write to the block store has succeeded.",
          status.writable ? 1 : 0, {{"volume", number}});
    Gauge(out, "jfs_data_store_slow", "1 while reads or uploads keep taking more than a second.",
          volume->slow() ? 1 : 0, {{"volume", number}});
    Gauge(out, "jfs_data_object_unreadable",
          "1 while the block store works, but fails to return one of its objects.",
          volume->has_unreadable_object() ? 1 : 0, {{"volume", number}});
  }
  out->tables.push_back(std::move(table));
}

void MeasureStores(const blocks::Volumes& volumes, StatusSnapshot* out) {
  std::map<std::string, blocks::ObjectStore::Traffic> buckets;
  for (const blocks::Volume* const volume : volumes.all()) {
    if (volume->config().cached) buckets[volume->config().uri] = volume->config().store->traffic();
  }
  for (const auto& [uri, traffic] : buckets) {
    for (const auto& [kind, count] :
         {std::pair("read", traffic.reads), {"write", traffic.writes}, {"other", traffic.others}}) {
      Count(out, "jfs_data_store_requests", "Requests to a bucket, including retries.",
            static_cast<double>(count), {{"store", uri}, {"kind", kind}});
    }
    Count(out, "jfs_data_store_requests_failed",
          "Requests to a bucket that failed, except with 404.", static_cast<double>(traffic.failed),
          {{"store", uri}});
    for (const auto& [way, bytes] :
         {std::pair("received", traffic.received_bytes), {"sent", traffic.sent_bytes}}) {
      Count(out, "jfs_data_store_bytes", "Bytes received from a bucket, or sent to it.",
            static_cast<double>(bytes), {{"store", uri}, {"direction", way}});
    }
  }
}

void DescribeCache(const blocks::BlockCache& cache, StatusSnapshot* out) {
  StatusTable table{
      .name = "cache",
      .columns = {"directory", "objects", "bytes", "pinned bytes", "high watermark", "state"},
      .rows = {}};
  for (const std::unique_ptr<blocks::CacheDisk>& disk : cache.disks()) {
    const blocks::CacheDisk::Status status = disk->status();
    table.rows.push_back({status.path, Concat(status.objects), Concat(status.bytes),
                          Concat(status.pinned_bytes), Concat(status.limit),
                          status.problem.ok() ? "ok" : MessageOf(status.problem)});
    const std::vector<std::pair<std::string, std::string>> labels = {{"directory", status.path}};
    Gauge(out, "jfs_data_cache_objects", "Objects in the cache, whole or in part.",
          static_cast<double>(status.objects), labels);
    Gauge(out, "jfs_data_cache_bytes", "Size of the cache.", static_cast<double>(status.bytes),
          labels);
    Gauge(out, "jfs_data_cache_pinned_bytes",
          "Size of the cached objects with the storage policy HOT.",
          static_cast<double>(status.pinned_bytes), labels);
    Gauge(out, "jfs_data_cache_limit_bytes", "The high watermark of the cache.",
          static_cast<double>(status.limit), labels);
    Gauge(out, "jfs_data_cache_writable", "0 while a cache disk is full, fails or hangs.",
          status.problem.ok() ? 1 : 0, labels);
  }
  if (!table.rows.empty()) out->tables.push_back(std::move(table));
}

void MeasureWork(const Counters& counters, const ThreadEnv& env, StatusSnapshot* out) {
  const auto count = [out](const char* name, const char* help, uint64_t value) {
    Count(out, name, help, static_cast<double>(value));
  };
  count("jfs_data_connections_accepted", "Client connections accepted.", counters.connections);
  count("jfs_data_connections_refused",
        "Client connections refused because of storage.max-connections.",
        counters.refused_connections);
  count("jfs_data_clients_denied",
        "Authentication failures, and operations without a valid block token.",
        counters.denied_clients);
  count("jfs_data_reads", "Reads started by clients.", counters.reads);
  count("jfs_data_reads_failed", "Reads that failed.", counters.failed_reads);
  count("jfs_data_writes", "Writes started by clients.", counters.writes);
  count("jfs_data_writes_failed", "Writes that failed.", counters.failed_writes);
  count("jfs_data_read_bytes", "Bytes sent to readers.", counters.bytes_read);
  for (const EventMetric& one : kEventMetrics) count(one.name, one.help, env.count(one.event));
}

}  // namespace

std::shared_ptr<const net::StatusSnapshot> DescribeStatus(
    const Services& services, const ThreadEnv& env, uint32_t connections,
    const std::vector<Heartbeats::Master>& masters) {
  auto out = std::make_shared<StatusSnapshot>();
  const blocks::DataServerInfo self = services.node->Describe();
  out->title = Concat("data server ", self.id);
  out->overview.figures = {net::UptimeTile()};
  // An overload makes all disks slow at once, and must not take their servers out of service.
  out->healthy = self.works();
  out->health = self.problem;
  if (out->healthy)
    out->health =
        Concat(self.in_service() ? "serves clients" : blocks::AdminStateName(self.admin_state),
               self.problem.empty() ? "" : "; ", self.problem);
  if (services.node->context().drainer->leaving()) {
    out->healthy = false;
    out->health = Concat("shutting down", self.problem.empty() ? "" : "; ", self.problem);
  }
  out->tables.push_back(
      {.name = "server",
       .columns = {"state", "connections", "open blocks", "bytes not stored yet", "free bytes",
                   "in lost+found", "cluster"},
       .rows = {{out->health, std::to_string(connections), std::to_string(self.open_blocks),
                 std::to_string(self.used), std::to_string(self.remaining),
                 std::to_string(self.lost_and_found),
                 self.cluster == 0 ? "" : blocks::ClusterName(self.cluster)}}});
  StatusTable reached{.name = "masters", .columns = {"address", "state"}, .rows = {}};
  for (const Heartbeats::Master& master : masters) {
    reached.rows.push_back(
        {master.address, master.status.ok() ? "reached" : std::string(master.status.message())});
    Gauge(out.get(), "jfs_data_master_reached", "1 if the master accepted the last heartbeat.",
          master.status.ok() ? 1 : 0, {{"master", master.address}});
  }
  out->tables.push_back(std::move(reached));
  DescribeVolumes(*services.context().volumes, out.get());
  DescribeDisks(services.context().replicas->disks(), out.get());
  Gauge(out.get(), "jfs_data_connections", "Open client connections.", connections);
  MeasureBlocks(self, out.get());
  MeasureWork(*services.counters, env, out.get());
  MeasureStores(*services.context().volumes, out.get());
  DescribeCache(*services.context().cache, out.get());
  const blocks::OrphanCleaner::Totals found = services.node->orphans();
  Gauge(out.get(), "jfs_data_orphans", "Objects that belong to no file, as of the last search.",
        static_cast<double>(found.orphans));
  Gauge(out.get(), "jfs_data_orphan_bytes", "Size of the objects that belong to no file.",
        static_cast<double>(found.bytes));
  return out;
}

net::HttpResponse AnswerJmx(const net::HttpRequest& request, const net::StatusSnapshot& snapshot) {
  const auto sum = [&](const char* metric) { return net::SumMetric(snapshot, metric); };
  return net::AnswerJmx(request, "DataNode",
                        {{"DataNodeInfo",
                          {{"ClusterId", net::RowsOf(snapshot, "server")[0]["cluster"]},
                           {"SoftwareVersion", os::FullVersion()},
                           {"XceiverCount", sum("jfs_data_connections")}}},
                         {"FSDatasetState",
                          {{"Capacity", sum("jfs_data_capacity_bytes")},
                           {"DfsUsed", sum("jfs_data_unstored_bytes")},
                           {"Remaining", sum("jfs_data_free_bytes")},
                           {"NumFailedVolumes", sum("jfs_data_failed_disks")},
                           {"CacheCapacity", sum("jfs_data_cache_limit_bytes")},
                           {"CacheUsed", sum("jfs_data_cache_bytes")},
                           {"NumBlocksCached", sum("jfs_data_cache_objects")}}},
                         {"DataNodeActivity",
                          {{"BytesRead", sum("jfs_data_read_bytes")},
                           {"BytesWritten", sum("jfs_data_written_bytes")},
                           {"ReadBlockOpNumOps", sum("jfs_data_reads")},
                           {"WriteBlockOpNumOps", sum("jfs_data_writes")}}}});
}

}  // namespace jfs::data_server
