#include "server/master/status/namenode_pages.h"

#include <cstdint>
#include <initializer_list>
#include <map>
#include <string>
#include <string_view>
#include <utility>

#include "core/base/concat.h"
#include "net/http/jmx.h"
#include "os/version.h"

namespace jfs::master {
namespace {

constexpr std::pair<std::string_view, const char*> kMovedPages[] = {
    {"/dfshealth.html", "/status"},
    {"/index.html", "/status"},
    {"/explorer.html", "/browse"},  // both have the directory behind the #
    {"/prom", "/metrics"},
};

constexpr std::pair<std::string_view, const char*> kMissingPages[] = {
    {"/imagetransfer",
     "There is no fsimage. Use 'nameraft usage' or 'nameraft dump' for reports, and 'nameraft "
     "backup' for backups."},
    {"/logLevel", "Set log.level in the configuration file, and send SIGHUP."},
    {"/logs", "Read the log on the machine of the master."},
    {"/logs/", "Read the log on the machine of the master."},
    {"/stacks", "A master is no Java program. See jfs_turn_seconds in /metrics."},
    {"/startupProgress", "/health says what a master is waiting for."},
    {"/topology", "Use 'hdfs dfsadmin -printTopology'."},
};

using Json = nlohmann::json;

// Adds what NameNodeInfo and FSNamesystemState say about the data servers.
void AddDataServers(const net::StatusSnapshot& snapshot, Json* info, Json* state) {
  std::map<std::string, int> count;
  Json live = Json::object(), dead = Json::object(), draining = Json::object();
  for (const Json& row : net::RowsOf(snapshot, "data servers")) {
    const auto text = [&](const char* column) { return row[column].get<std::string>(); };
    const std::string is = text("state"), address = text("address");
    const std::string name = text("host") + address.substr(address.rfind(':'));
    const Json node = {{"xferaddr", address},
                       {"uuid", text("id")},
                       {"version", text("version")},
                       {"lastContact", std::stoull(text("last heartbeat"))},
                       {"used", std::stoull(text("used bytes"))},
                       {"remaining", std::stoull(text("free bytes"))},
                       {"adminState", is == "draining" ? "Decommission In Progress"
                                      : is == "drained" || is == "removed" ? "Decommissioned"
                                                                           : "In Service"}};
    (is == "dead" || is == "removed" ? dead : live)[name] = node;
    if (is == "draining") draining[name] = node;
    ++count[is];
  }
  const auto dump = [](const Json& nodes) {
    return nodes.dump(-1, ' ', false, Json::error_handler_t::replace);
  };
  info->update(
      {{"LiveNodes", dump(live)}, {"DeadNodes", dump(dead)}, {"DecomNodes", dump(draining)}});
  state->update({{"NumDecommissioningDataNodes", count["draining"]},
                 {"NumDecomLiveDataNodes", count["drained"]},
                 {"NumDecomDeadDataNodes", count["removed"]}});
}

Json DescribeBeans(const net::StatusSnapshot& snapshot, uint16_t rpc_port) {
  const auto sum = [&](const char* metric) { return net::SumMetric(snapshot, metric); };
  const char* const role = sum("jfs_serving") > 0 ? "active" : "standby";
  const bool safe_mode = sum("jfs_safe_mode") > 0;
  // As in HDFS, these are all blocks without a good replica.
  const uint64_t missing = sum("jfs_missing_blocks") + sum("jfs_corrupt_blocks");
  // A block store has no capacity, so it counts with what the files have in it.
  const uint64_t used = sum("jfs_file_bytes") + sum("jfs_data_servers_used_bytes");
  const uint64_t total = sum("jfs_file_bytes") + sum("jfs_data_servers_capacity_bytes"),
                 free = sum("jfs_data_servers_remaining_bytes");
  Json state = {{"tag.HAState", role},
                {"FSState", safe_mode ? "safeMode" : "Operational"},
                {"FilesTotal", sum("jfs_files") + sum("jfs_directories")},
                {"BlocksTotal", sum("jfs_blocks")},
                {"CapacityTotal", total},
                {"CapacityUsed", used},
                {"CapacityRemaining", free},
                {"NumLiveDataNodes", sum("jfs_data_servers_live")},
                {"NumDeadDataNodes", sum("jfs_data_servers_dead")},
                {"VolumeFailuresTotal", sum("jfs_data_servers_failed_disks")},
                {"CorruptBlocks", sum("jfs_corrupt_blocks")},
                {"MissingBlocks", missing},
                {"PendingDeletionBlocks", sum("jfs_garbage_objects")}};
  // Hadoop's Router demands these. Nothing is re-replicated or moved, and a server is dead before
  // it would be stale.
  for (const char* const name : {"PendingReplicationBlocks", "UnderReplicatedBlocks",
                                 "PendingSPSPaths", "NumStaleDataNodes"})
    state[name] = 0;
  Json info = {{"SoftwareVersion", os::FullVersion()},
               {"Safemode", safe_mode ? "Safe mode is ON." : ""},
               {"Total", total},
               {"Used", used},
               {"Free", free},
               {"TotalBlocks", sum("jfs_blocks")},
               {"NumberOfMissingBlocks", missing}};
  AddDataServers(snapshot, &info, &state);
  return {{"NameNodeStatus", {{"NNRole", "NameNode"}, {"State", role}}},
          {"FSNamesystem", state},
          {"FSNamesystemState", state},
          {"NameNodeInfo", info},
          {Concat("RpcActivityForPort", rpc_port),
           {{"CallQueueLength", sum("jfs_client_open_calls")},
            {"NumOpenConnections", sum("jfs_client_connections")},
            {"RpcProcessingTimeNumOps", sum("jfs_client_calls")}}}};
}

}  // namespace

std::optional<net::HttpResponse> AnswerLikeNameNode(const net::HttpRequest& request,
                                                    const net::StatusSnapshot* snapshot,
                                                    uint16_t rpc_port) {
  const std::string_view path = request.path();
  for (const auto& [old_path, new_path] : kMovedPages) {
    if (path == old_path)
      return net::HttpResponse{.status = 302, .headers = {{"Location", new_path}}};
  }
  for (const auto& [missing, instead] : kMissingPages) {
    if (path != missing) continue;
    return net::HttpResponse{.status = 404,
                             .body = Concat("This service has no ", path, ". ", instead, "\n"),
                             .reason = path == "/imagetransfer" ? instead : ""};
  }
  if (path != "/jmx" && path != "/isActive") return std::nullopt;
  if (snapshot == nullptr) return net::HttpResponse{.status = 503, .body = "starting\n"};
  if (path == "/jmx")
    return net::AnswerJmx(request, "NameNode", DescribeBeans(*snapshot, rpc_port));
  if (SumMetric(*snapshot, "jfs_serving") > 0) return net::HttpResponse{.body = "I am Active!"};
  return net::HttpResponse{.status = 405, .body = "I am not Active!"};
}

}  // namespace jfs::master
