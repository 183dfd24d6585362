#include "server/master/status/status_page.h"

#include <algorithm>
#include <map>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"

#include "core/block_manager/volume_health.h"
#include "core/ns/api/migration.h"
#include "net/event_loop.h"
#include "os/wall_clock.h"
#include "server/master/config/master_set.h"
#include "server/master/config/security_warnings.h"
#include "server/master/status/master_status.h"
#include "server/master/status/status_overview.h"

namespace jfs::master {
namespace {

using net::StatusSnapshot;
using net::StatusTable;

void DescribeMastersTable(const StatusSources& sources, StatusSnapshot* out) {
  ::jfs::jindo::MetaStatusResponseProto masters;
  DescribeMasters(sources.config, sources.node, sources.peers,
                  sources.mirror != nullptr ? *sources.mirror : MirrorFacts(), &masters);
  StatusTable table{
      .name = "masters",
      .columns = {"address", "role", "term", "commit index", "match index", "lag", "details"},
      .json_only = 1};
  for (const auto& master : masters.masters()) {
    std::string details;
    std::map<std::string, std::string> fields;
    for (const auto& field : master.fields()) {
      fields[field.name()] = field.value();
      absl::StrAppend(&details, details.empty() ? "" : " ", field.name(), "=", field.value());
    }
    table.rows.push_back({master.address(), master.role(), fields["term"], fields["commit"],
                          fields["match"], fields["behind"], details});
  }
  out->tables.push_back(std::move(table));
}

void DescribeRaft(const node::NodeStatus& node, StatusSnapshot* out) {
  Gauge(out, "jfs_raft_term", "Current term.", static_cast<double>(node.raft.term.value));
  Gauge(out, "jfs_raft_leader", "1 on the leader.", node.raft.role == raft::Role::kLeader ? 1 : 0);
  Gauge(out, "jfs_serving", "1 on the leader that serves clients.", node.serving ? 1 : 0);
  Gauge(out, "jfs_raft_recovering", "1 while this master is non-voting.",
        node.raft.recovering ? 1 : 0);
  Gauge(out, "jfs_raft_voters", "Masters with a vote.",
        static_cast<double>(node.raft.membership.voters().size()));
  Gauge(out, "jfs_raft_reconfiguring", "1 while the set of masters is being changed.",
        node.raft.membership.configuration.changing() ? 1 : 0);
  Gauge(out, "jfs_state_damaged", "1 while the state is corrupt and a snapshot is awaited.",
        node.state_corruption.empty() ? 0 : 1);
  Gauge(out, "jfs_raft_commit_index", "Highest index known to be committed.",
        static_cast<double>(node.raft.commit.value));
  Gauge(out, "jfs_raft_applied_index", "Highest index applied to the state.",
        static_cast<double>(node.raft.applied.value));
  Gauge(out, "jfs_raft_durable_index", "Highest index that is durable on this master.",
        static_cast<double>(node.raft.durable.value));
  Gauge(out, "jfs_raft_uncommitted_bytes", "Size of the entries that wait for a quorum.",
        static_cast<double>(node.raft.uncommitted_bytes));
  Gauge(out, "jfs_raft_cached_bytes", "Size of the entries cached in memory.",
        static_cast<double>(node.raft.cached_bytes));
  Gauge(out, "jfs_superseded", "1 if the cluster is read-only because another one has taken over.",
        node.superseded ? 1 : 0);
  Gauge(out, "jfs_settings_differ",
        "1 at a leader whose voters differ in a setting of the cluster.",
        node.disagreement.empty() ? 0 : 1);
  Gauge(out, "jfs_rolled_back",
        "1 at a leader that is in safe mode because disks were rolled back.",
        node.rolled_back ? 1 : 0);
  Gauge(out, "jfs_disk_low", "1 while free space is below the reserve.",
        node.raft.disk_low ? 1 : 0);
  for (const raft::FollowerStatus& follower : node.raft.followers) {
    Gauge(out, "jfs_raft_follower_behind", "Entries a follower has not acknowledged.",
          static_cast<double>(node.raft.last_index.value - follower.match.value),
          {{"node", absl::StrCat(follower.node.value)}});
  }
  Gauge(out, "jfs_log_bytes", "Bytes in live log segments.", static_cast<double>(node.log_bytes));
  Gauge(out, "jfs_state_durable_index", "Index up to which the state survives a crash.",
        static_cast<double>(node.state_durable.index.value));
  Count(out, "jfs_log_batches", "Batches appended to the log.",
        static_cast<double>(node.log_batches));
  Count(out, "jfs_log_entries", "Entries appended to the log.",
        static_cast<double>(node.entries_persisted));
  Count(out, "jfs_commands_applied", "Commands applied.",
        static_cast<double>(node.commands_applied));
  Count(out, "jfs_reads_served", "Reads served as leader.", static_cast<double>(node.leader_reads));
  Count(out, "jfs_follower_reads_served", "Reads served as follower.",
        static_cast<double>(node.follower_reads));
  Count(out, "jfs_follower_reads_refused", "Reads that this follower redirected to another master.",
        static_cast<double>(node.follower_reads_refused));
  Count(out, "jfs_snapshots_sent", "Snapshots sent.", static_cast<double>(node.snapshots_sent));
  Count(out, "jfs_snapshots_installed", "Snapshots installed.",
        static_cast<double>(node.snapshots_installed));
}

void DescribeNamespaces(const ns::Namespace& state, StatusSnapshot* out) {
  Gauge(out, "jfs_safe_mode", "1 in safe mode.", state.safe_mode() ? 1 : 0);
  const ns::Migration migration = state.migration();
  Gauge(out, "jfs_migration_backlog_bytes", "Bytes that a migration has yet to copy.",
        static_cast<double>(migration.backlog.bytes));
  Gauge(out, "jfs_migration_replay_timestamp_seconds",
        "When a migration last followed its source; 0 without one.",
        migration.active() ? static_cast<double>(migration.replayed.value) / 1000 : 0);
  StatusTable table{.name = "namespaces", .columns = {"name", "directories", "files", "bytes"}};
  for (const ns::Namespace::NamespaceInfo& info : state.namespaces()) {
    const ns::Namespace::Totals totals = state.totals(info.id);
    table.rows.push_back({info.name, absl::StrCat(totals.directories), absl::StrCat(totals.files),
                          absl::StrCat(totals.bytes)});
    const std::vector<std::pair<std::string, std::string>> labels = {{"namespace", info.name}};
    Gauge(out, "jfs_directories", "Directories, the root included.",
          static_cast<double>(totals.directories), labels);
    Gauge(out, "jfs_files", "Files.", static_cast<double>(totals.files), labels);
    Gauge(out, "jfs_file_bytes", "Sum of file lengths.", static_cast<double>(totals.bytes), labels);
  }
  out->tables.push_back(std::move(table));
  Gauge(out, "jfs_delegation_tokens", "Delegation tokens, including those that have just expired.",
        static_cast<double>(state.tokens()));
  const ns::Namespace::DirectoryCacheStatus cache = state.directory_cache();
  Gauge(out, "jfs_directory_cache_entries", "Directories in memory.",
        static_cast<double>(cache.directories));
  Count(out, "jfs_directory_cache_misses_total", "Directories that were read from the state.",
        static_cast<double>(cache.misses));
  const ns::Namespace::RetryCacheStatus retry = state.retry_cache();
  Gauge(out, "jfs_retry_cache_rows", "Entries in the retry cache.",
        static_cast<double>(retry.rows));
  Gauge(out, "jfs_retry_cache_bytes", "Size of the retry cache.", static_cast<double>(retry.bytes));
  Count(out, "jfs_retry_cache_refused_calls_total",
        "Writes that were refused because their user's share of the retry cache was full.",
        static_cast<double>(retry.refusals));
  Gauge(out, "jfs_retry_cache_evicted_age_milliseconds",
        "Always 0: the retry cache evicts only by age.", 0);
}

// The prefix keeps them apart from Raft's snapshots.
void DescribeFsSnapshots(const ns::Namespace& state, const BlockCensus::Counts& census,
                         StatusSnapshot* out) {
  const ns::Namespace::SnapshotStatus status = state.snapshots();
  const ns::Namespace::ScheduleLag lag = state.schedule_lag(os::WallNow());
  Gauge(out, "jfs_fs_snapshots", "Snapshots of directories.",
        static_cast<double>(status.counts.snapshots));
  Gauge(out, "jfs_fs_snapshot_directories", "Snapshottable directories.",
        static_cast<double>(status.counts.roots));
  Gauge(out, "jfs_fs_snapshot_pending_deletes", "Deleted snapshots that are not cleaned up yet.",
        static_cast<double>(status.deleting));
  Gauge(out, "jfs_fs_snapshot_kept_bytes", "Bytes in the block store that only snapshots need.",
        static_cast<double>(status.counts.usage.bytes));
  Gauge(out, "jfs_fs_snapshot_kept_objects",
        "Objects that only snapshots need, counted in the background.",
        static_cast<double>(census.kept_objects));
  Gauge(out, "jfs_fs_snapshot_unstored_files",
        "Open files in snapshots whose last bytes are not in the block store yet.",
        static_cast<double>(status.unstored));
  Gauge(out, "jfs_fs_snapshot_schedules", "Directories with a snapshot schedule.",
        static_cast<double>(status.schedules));
  Gauge(out, "jfs_fs_snapshot_schedule_age_seconds",
        "Age of the last snapshot of a schedule; the maximum of all schedules.",
        static_cast<double>(lag.age));
  Gauge(out, "jfs_fs_snapshot_schedule_overdue_seconds",
        "How late the next snapshot of a schedule is; the maximum of all schedules.",
        static_cast<double>(lag.overdue));
}

void DescribeClients(const StatusSources& sources, StatusSnapshot* out) {
  const rpc::IpcStats stats = sources.clients->stats();
  Gauge(out, "jfs_client_connections", "Open client connections.",
        static_cast<double>(stats.connections));
  Gauge(out, "jfs_client_open_calls", "RPCs that wait for the log or for a read.",
        static_cast<double>(sources.open_calls));
  Count(out, "jfs_kms_failures", "Failed requests to the KMS.",
        static_cast<double>(sources.kms_failures));
  Count(out, "jfs_client_calls", "RPCs received.", static_cast<double>(stats.calls));
  Count(out, "jfs_client_protocol_errors", "Connections closed because of a protocol error.",
        static_cast<double>(stats.protocol_errors));
  for (const auto& [method, calls] : *sources.methods) {
    Count(out, "jfs_method_calls", "RPCs by method.", static_cast<double>(calls.calls),
          {{"method", method}});
    Count(out, "jfs_method_errors", "RPCs that failed with an exception, by method.",
          static_cast<double>(calls.errors), {{"method", method}});
  }
}

void DescribeDataServers(const blocks::DataServerRegistry& servers, StatusSnapshot* out) {
  uint64_t capacity = 0, used = 0, remaining = 0, lost_and_found = 0, unhealthy = 0,
           failed_disks = 0;
  StatusTable table{.name = "data servers",
                    .columns = {"host", "address", "id", "state", "used bytes", "free bytes",
                                "lost+found", "problem", "last heartbeat", "version"}};
  const Micros now = net::EventLoop::Now();
  const auto add = [&](const blocks::DataServerInfo& server, const char* state) {
    table.rows.push_back(
        {server.host_name, net::HostPort{server.address, server.data_port}.ToString(), server.id,
         state, absl::StrCat(server.used), absl::StrCat(server.remaining),
         absl::StrCat(server.lost_and_found), server.problem,
         absl::StrCat((now - std::min(now, server.heard)) / kSecond, " s ago"), server.version});
    table.links.push_back(net::StatusUrl(
        server.https, {server.https ? server.host_name : server.address, server.http_port}));
  };
  for (const blocks::DataServerInfo& server : servers.live()) {
    capacity += server.capacity;
    used += server.used;
    remaining += server.remaining;
    lost_and_found += server.lost_and_found;
    if (!server.healthy()) ++unhealthy;
    failed_disks += server.failed_disks;
    add(server, server.in_service() ? "alive"
                : server.ready      ? blocks::AdminStateName(server.admin_state)
                                    : "not ready");
  }
  for (const blocks::DataServerInfo& server : servers.dead())
    add(server, server.admin_state == blocks::AdminState::kDrained ? "removed" : "dead");
  if (!table.rows.empty()) out->tables.push_back(std::move(table));
  Gauge(out, "jfs_data_servers_live", "Data servers that send heartbeats to this master.",
        static_cast<double>(servers.live().size()));
  Gauge(out, "jfs_data_servers_unhealthy",
        "Live data servers that are not ready, are slow, have no good disk, or whose store fails.",
        static_cast<double>(unhealthy));
  Gauge(out, "jfs_data_servers_failed_disks", "Failed disks of the live data servers.",
        static_cast<double>(failed_disks));
  Gauge(out, "jfs_data_servers_in_service",
        "Data servers that are ready, and neither draining nor drained.",
        static_cast<double>(servers.CountReady()));
  Gauge(out, "jfs_data_servers_lost_and_found", "Replicas in lost+found on all data servers.",
        static_cast<double>(lost_and_found));
  Gauge(out, "jfs_data_servers_known", "1 if this cluster has, or had, data servers.",
        servers.exist() ? 1 : 0);
  Gauge(out, "jfs_data_servers_dead", "Data servers whose heartbeats stopped in the last hour.",
        static_cast<double>(servers.dead().size()));
  Gauge(out, "jfs_data_servers_capacity_bytes", "Capacity of the live data servers for replicas.",
        static_cast<double>(capacity));
  Gauge(out, "jfs_data_servers_used_bytes", "Space that replicas use on the live data servers.",
        static_cast<double>(used));
  Gauge(out, "jfs_data_servers_remaining_bytes",
        "Free space for replicas on the live data servers.", static_cast<double>(remaining));
}

void DescribeBlocks(const ns::Namespace::FaultCounts& faults, const BlockCensus::Counts& census,
                    StatusSnapshot* out) {
  Gauge(out, "jfs_blocks", "Blocks of all files, as of the last count.",
        static_cast<double>(census.blocks));
  Gauge(out, "jfs_garbage_objects", "Objects that wait to be deleted, as of the last count.",
        static_cast<double>(census.dead_objects));
  Gauge(out, "jfs_missing_blocks", "Blocks whose object is missing from the store.",
        static_cast<double>(faults.missing));
  Gauge(out, "jfs_corrupt_blocks", "Blocks whose object does not match its checksums.",
        static_cast<double>(faults.corrupt));
  Gauge(out, "jfs_incomplete_blocks", "Blocks that a forced recovery may have cut short.",
        static_cast<double>(faults.incomplete));
}

void DescribePendingObjects(const ns::PendingObjects& pending, size_t overdue,
                            StatusSnapshot* out) {
  Gauge(out, "jfs_pending_objects", "Small objects that the masters keep until they are uploaded.",
        static_cast<double>(pending.all().size()));
  Gauge(out, "jfs_pending_object_bytes", "Bytes of those objects.",
        static_cast<double>(pending.bytes()));
  Gauge(out, "jfs_pending_objects_overdue", "Those that are older than five seconds, up to 256.",
        static_cast<double>(overdue));
}

void DescribeVolumes(const ns::Namespace& state, const blocks::DataServerRegistry& servers,
                     StatusSnapshot* out) {
  StatusTable table{.name = "volumes", .columns = {"number", "uri", "role", "store"}};
  for (const ns::VolumeInfo& volume : state.volumes()) {
    const blocks::VolumeHealth health = HealthOfVolume(servers, volume.number);
    const char* const store = health.servers == 0 ? "no data server"
                              : !health.readable  ? "unavailable"
                              : !health.writable  ? "not writable"
                                                  : "ok";
    table.rows.push_back(
        {absl::StrCat(volume.number), volume.uri, blocks::RoleName(health.role), store});
    const std::vector<std::pair<std::string, std::string>> labels = {
        {"volume", absl::StrCat(volume.number)}};
    Gauge(out, "jfs_store_role",
          "Role of this cluster in the volume: 0 unknown, 1 owner, 2 guest, 3 superseded.",
          static_cast<double>(health.role), labels);
    if (health.servers == 0) continue;
    Gauge(out, "jfs_store_readable", "1 if all live data servers can read the volume.",
          health.readable ? 1 : 0, labels);
    Gauge(out, "jfs_store_writable", "1 if all live data servers can write to the volume.",
          health.writable ? 1 : 0, labels);
  }
  if (!table.rows.empty()) out->tables.push_back(std::move(table));
}

void DescribeMirrorTable(const MirrorFacts& mirror, StatusSnapshot* out) {
  MeasureMirror(mirror, out);
  const MirrorFields fields = DescribeMirror(mirror);
  if (fields.empty()) return;
  StatusTable table{.name = "mirror"};
  table.rows.emplace_back();
  for (const auto& [name, value] : fields) {
    table.columns.push_back(name);
    table.rows[0].push_back(value);
  }
  table.columns.emplace_back("explain");
  table.rows[0].push_back(ExplainMirror(mirror));
  out->tables.push_back(std::move(table));
}

void DescribeAudit(const AuditFile::Counts& counts, StatusSnapshot* out) {
  Count(out, "jfs_audit_lines", "Lines written to the audit log.",
        static_cast<double>(counts.written));
  Count(out, "jfs_audit_dropped_lines", "Lines dropped from the audit log.",
        static_cast<double>(counts.dropped));
}

void DescribePeers(const StatusSources& sources, StatusSnapshot* out) {
  static constexpr const char* kLaneNames[] = {"control", "append", "snapshot"};
  for (const MasterInfo& master : ListMasters(sources.config, sources.node.raft.membership)) {
    const NodeId node = master.node;
    if (node == sources.config.self) continue;
    for (int lane = 0; lane < node::kLanes; ++lane) {
      const net::PeerTransport::LaneStats stats =
          sources.peers->stats(node, static_cast<node::Lane>(lane));
      const std::vector<std::pair<std::string, std::string>> labels = {
          {"node", absl::StrCat(node.value)}, {"lane", kLaneNames[lane]}};
      Gauge(out, "jfs_peer_connected", "1 while the peer connection is up.",
            stats.connected ? 1 : 0, labels);
      Count(out, "jfs_peer_sent_bytes", "Bytes sent to the peer.",
            static_cast<double>(stats.bytes_sent), labels);
      Count(out, "jfs_peer_dropped_payloads",
            "Messages dropped because the connection was down or its queue was full.",
            static_cast<double>(stats.payloads_dropped), labels);
    }
  }
}

void DescribeSecurity(const StatusSources& sources, StatusSnapshot* out) {
  StatusTable table{.name = "security", .columns = {"warning"}};
  for (std::string& sentence : ListSecurityWarnings(sources.config, sources.peers)) {
    table.rows.push_back({std::move(sentence)});
  }
  if (!table.rows.empty()) out->tables.push_back(std::move(table));
}

}  // namespace

std::shared_ptr<const StatusSnapshot> DescribeStatus(const StatusSources& sources) {
  auto out = std::make_shared<StatusSnapshot>();
  const net::HostPort self = sources.config.shown_address();
  const bool leads = sources.node.raft.role == raft::Role::kLeader;
  out->title = absl::StrCat(self.ToString(), leads ? ", leader" : "");
  if (sources.node.phase == node::Phase::kRecovering) {
    out->health = "reading the log";
  } else if (sources.config.backend == Backend::kOts && sources.node.raft.recovering) {
    out->health = "this master loads the state from Tablestore";
  } else if (sources.node.raft.removed) {
    out->health = "this master was removed from the cluster";
  } else if (sources.node.raft.recovering) {
    out->health = "non-voting: this master lost its data and is catching up from the leader";
  } else if (!sources.node.state_corruption.empty()) {
    out->health = absl::StrCat("this master has no state until another one has sent it: ",
                               sources.node.state_corruption);
  } else if (sources.node.raft.leader == NodeId{}) {
    out->health = "no leader is known";
  } else {
    out->healthy = true;
    out->health = "ok";
  }
  DescribeMastersTable(sources, out.get());
  DescribeRaft(sources.node, out.get());
  if (sources.state != nullptr) DescribeNamespaces(*sources.state, out.get());
  if (sources.clients != nullptr && sources.methods != nullptr) DescribeClients(sources, out.get());
  if (sources.data_servers != nullptr) {
    const blocks::DataServerRegistry& servers = *sources.data_servers;
    DescribeDataServers(servers, out.get());
    if (sources.state != nullptr) DescribeVolumes(*sources.state, servers, out.get());
  }
  if (sources.state != nullptr) {
    DescribeBlocks(sources.state->block_faults(), sources.census, out.get());
    DescribeFsSnapshots(*sources.state, sources.census, out.get());
    DescribePendingObjects(sources.state->pending_objects(), sources.overdue_objects, out.get());
  }
  if (sources.peers != nullptr) DescribePeers(sources, out.get());
  if (sources.mirror != nullptr) DescribeMirrorTable(*sources.mirror, out.get());
  if (sources.audit != nullptr) DescribeAudit(sources.audit->file().counts(), out.get());
  DescribeSecurity(sources, out.get());
  if (sources.troubles != nullptr) sources.troubles->Measure(out.get());
  if (sources.steps != nullptr) out->metrics.push_back(sources.steps->Describe());
  if (sources.writes != nullptr) out->metrics.push_back(sources.writes->Describe());
  out->overview = DescribeOverview(sources, *out);
  return out;
}

}  // namespace jfs::master
