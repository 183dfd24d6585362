#include "server/master/status/namenode_pages.h"

#include <fnmatch.h>

#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>
#include <utility>

#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"

#include "core/base/concat.h"

namespace jfs::master {
namespace {

constexpr std::pair<std::string_view, const char*> kMovedPages[] = {
    {"/dfshealth.html", "/status"},
    {"/index.html", "/status"},
    {"/explorer.html", "/browse"},  // both have the directory behind the #
    {"/prom", "/metrics"},
};

constexpr std::pair<std::string_view, const char*> kMissingPages[] = {
    {"/imagetransfer", "There is no fsimage. Use 'nameraft backup DIR'."},
    {"/logLevel", "Set log.level in the configuration file, and send SIGHUP."},
    {"/logs", "Read the log on the machine of the master."},
    {"/logs/", "Read the log on the machine of the master."},
    {"/stacks", "A master is no Java program. See jfs_turn_seconds in /metrics."},
    {"/startupProgress", "/health says what a master is waiting for."},
    {"/topology", "There are no racks. Use 'hdfs dfsadmin 'nameraft status'' or /status."},
};

uint64_t SumMetric(const net::StatusSnapshot& snapshot, std::string_view name) {
  double sum = 0;
  for (const net::Metric& metric : snapshot.metrics) {
    if (metric.name == name) sum += metric.value;
  }
  return static_cast<uint64_t>(sum);
}

// Returns the pattern of ?qry=, in which clients encode only these characters.
std::string ReadBeanPattern(const net::HttpRequest& request) {
  for (const absl::string_view part : absl::StrSplit(request.target, absl::ByAnyChar("?&"))) {
    if (!ToStd(part).starts_with("qry=")) continue;
    return absl::StrReplaceAll(part.substr(4),
                               {{"%3A", ":"}, {"%3D", "="}, {"%2C", ","}, {"%2A", "*"}});
  }
  return "*";
}

// Tools use these beans to find the active NameNode, and to show its size.
net::HttpResponse AnswerJmx(const net::HttpRequest& request, const net::StatusSnapshot& snapshot) {
  const auto field = [&](const char* name, const char* metric) {
    return Concat(", \"", name, "\": ", SumMetric(snapshot, metric));
  };
  const char* const state = SumMetric(snapshot, "jfs_serving") > 0 ? "active" : "standby";
  const std::string sizes =
      Concat(", \"FilesTotal\": ",
             SumMetric(snapshot, "jfs_files") + SumMetric(snapshot, "jfs_directories"),
             field("CapacityTotal", "jfs_data_servers_capacity_bytes"),
             field("CapacityUsed", "jfs_data_servers_used_bytes"),
             field("CapacityRemaining", "jfs_data_servers_remaining_bytes"),
             field("NumLiveDataNodes", "jfs_data_servers_live"),
             field("NumDeadDataNodes", "jfs_data_servers_dead"),
             field("CorruptBlocks", "jfs_corrupt_blocks"),
             // As in HDFS, these are all blocks without a good replica.
             ", \"MissingBlocks\": ",
             SumMetric(snapshot, "jfs_missing_blocks") + SumMetric(snapshot, "jfs_corrupt_blocks"));
  // Hadoop's Router demands these. There is no re-replication and no decommissioning, and the
  // masters keep no count of blocks.
  const auto zeros = [](std::initializer_list<const char*> names) {
    std::string out;
    for (const char* const name : names) out += Concat(", \"", name, "\": 0");
    return out;
  };
  const std::pair<const char*, std::string> beans[] = {
      {"NameNodeStatus", Concat(R"(, "NNRole": "NameNode", "State": ")", state, "\"")},
      {"FSNamesystem",
       Concat(R"(, "tag.HAState": ")", state, "\"", sizes,
              zeros({"BlocksTotal", "PendingReplicationBlocks", "UnderReplicatedBlocks",
                     "PendingDeletionBlocks", "PendingSPSPaths"}))},
      {"FSNamesystemState", sizes + zeros({"NumStaleDataNodes", "NumDecommissioningDataNodes",
                                           "NumDecomLiveDataNodes", "NumDecomDeadDataNodes"})},
  };
  const std::string pattern = ReadBeanPattern(request);
  std::string found;
  for (const auto& [short_name, fields] : beans) {
    const std::string name = Concat("Hadoop:service=NameNode,name=", short_name);
    if (fnmatch(pattern.c_str(), name.c_str(), 0) != 0) continue;
    found += Concat(found.empty() ? "" : ",", "\n  {\"name\": \"", name, "\"", fields, "}");
  }
  return {.type = net::kJsonText,
          .body = Concat("{\"beans\": [", found,
                         "\n], \"note\": \"A master has only a few beans. Use /metrics.\"}\n")};
}

}  // namespace

std::optional<net::HttpResponse> AnswerLikeNameNode(const net::HttpRequest& request,
                                                    const net::StatusSnapshot* snapshot) {
  const std::string_view path = request.path();
  for (const auto& [old_path, new_path] : kMovedPages) {
    if (path == old_path)
      return net::HttpResponse{.status = 302, .headers = {{"Location", new_path}}};
  }
  for (const auto& [missing, instead] : kMissingPages) {
    if (path != missing) continue;
    return net::HttpResponse{.status = 404,
                             .body = Concat("This service has no ", path, ". ", instead, "\n")};
  }
  if (path != "/jmx" && path != "/isActive") return std::nullopt;
  if (snapshot == nullptr) return net::HttpResponse{.status = 503, .body = "starting\n"};
  if (path == "/jmx") return AnswerJmx(request, *snapshot);
  if (SumMetric(*snapshot, "jfs_serving") > 0) return net::HttpResponse{.body = "I am Active!"};
  return net::HttpResponse{.status = 405, .body = "I am not Active!"};
}

}  // namespace jfs::master
