#include "data_server/status_page.h"

#include <utility>

#include "core/base/concat.h"

namespace jfs::data_server {
namespace {

using net::Count;
using net::Gauge;
using net::StatusSnapshot;
using net::StatusTable;

void MeasureBlocks(const OpenBlocks::Totals& totals, StatusSnapshot* out) {
  Gauge(out, "jfs_data_open_blocks", "Blocks that only this server has.",
        static_cast<double>(totals.blocks));
  Gauge(out, "jfs_data_written_blocks", "Blocks that have a writer now.",
        static_cast<double>(totals.written));
  Gauge(out, "jfs_data_unstored_bytes", "Bytes that would be lost with this server.",
        static_cast<double>(totals.bytes));
  Gauge(out, "jfs_data_free_bytes", "Free space for blocks that are being written.",
        static_cast<double>(totals.free));
}

void MeasureWork(const Counters& counters, StatusSnapshot* out) {
  const auto count = [out](const char* name, const char* help, uint64_t value) {
    Count(out, name, help, static_cast<double>(value));
  };
  count("jfs_data_connections_accepted", "Connections of clients.", counters.connections);
  count("jfs_data_connections_refused", "Connections above storage.max-connections.",
        counters.refused_connections);
  count("jfs_data_clients_denied", "Connections without a valid token or login.",
        counters.denied_clients);
  count("jfs_data_reads", "Reads that clients began.", counters.reads);
  count("jfs_data_reads_failed", "Reads that ended with an error.", counters.failed_reads);
  count("jfs_data_writes", "Writes that clients began.", counters.writes);
  count("jfs_data_writes_failed", "Writes that ended with an error.", counters.failed_writes);
  count("jfs_data_read_bytes", "Bytes sent to readers.", counters.bytes_read);
  count("jfs_data_written_bytes", "Bytes taken from writers.", counters.bytes_written);
  count("jfs_data_blocks_stored", "Blocks put into the block store.", counters.blocks_stored);
  count("jfs_data_blocks_recovered", "Blocks finished for writers that had lost their files.",
        counters.blocks_recovered);
  count("jfs_data_objects_deleted", "Objects deleted from the block store.",
        counters.objects_deleted);
}

}  // namespace

std::shared_ptr<const net::StatusSnapshot> DescribeStatus(const std::string& id,
                                                          const Services& services,
                                                          uint32_t connections, Upkeep* upkeep,
                                                          OrphanCleaner* orphans,
                                                          ObjectCache* cache) {
  auto out = std::make_shared<StatusSnapshot>();
  const absl::Status ready = upkeep->ready();
  const OpenBlocks::Totals totals = services.open_blocks->GetTotals();
  out->title = Concat("data server ", id);
  out->healthy = ready.ok();
  out->health = ready.ok() ? "serves clients" : std::string(ready.message());
  out->tables.push_back(
      {.name = "server",
       .columns = {"state", "connections", "open blocks", "bytes not stored yet", "free bytes"},
       .rows = {{out->health, std::to_string(connections), std::to_string(totals.blocks),
                 std::to_string(totals.bytes), std::to_string(totals.free)}}});
  StatusTable masters{.name = "masters", .columns = {"address", "state"}, .rows = {}};
  for (const Upkeep::MasterFacts& master : upkeep->masters()) {
    masters.rows.push_back(
        {master.address, master.status.ok() ? "reached" : std::string(master.status.message())});
    Gauge(out.get(), "jfs_data_master_reached", "1 if the master has answered the last report.",
          master.status.ok() ? 1 : 0, {{"master", master.address}});
  }
  out->tables.push_back(std::move(masters));
  StatusTable volumes{.name = "volumes", .columns = {"number", "store"}, .rows = {}};
  for (const Volume* const volume : services.volumes->all()) {
    volumes.rows.push_back({std::to_string(volume->number), volume->uri});
  }
  out->tables.push_back(std::move(volumes));
  Gauge(out.get(), "jfs_data_connections", "Connections that are open.", connections);
  MeasureBlocks(totals, out.get());
  MeasureWork(*services.counters, out.get());
  if (cache != nullptr) {
    Gauge(out.get(), "jfs_data_cache_bytes", "Bytes of the cache for buckets.",
          static_cast<double>(cache->bytes()));
  }
  const OrphanCleaner::Totals found = orphans->totals();
  Gauge(out.get(), "jfs_data_orphans", "Objects that no file ever got, as of the last search.",
        static_cast<double>(found.orphans));
  Gauge(out.get(), "jfs_data_orphan_bytes", "Their bytes.", static_cast<double>(found.bytes));
  return out;
}

}  // namespace jfs::data_server
