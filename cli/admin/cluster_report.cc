#include "cli/admin/cluster_report.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include <nlohmann/json.hpp>

#include "cli/common/shown_size.h"
#include "core/base/concat.h"
#include "core/blocks/heartbeat.h"
#include "core/blocks/ownership.h"
#include "net/event_loop.h"
#include "net/hdfs/client/file_system.h"
#include "net/hdfs/client/java_text.h"
#include "net/hdfs/rpc/ipc_message.h"

namespace jfs::cli {
namespace {

using client::WithoutUnprintable;
using Dead = ::jfs::jindo::CountDeadObjectsResponseProto;

// Sums over the data servers that are alive.
struct DataTotals {
  uint64_t live = 0, dead = 0, ready = 0, drained = 0;  // servers
  uint64_t writable = 0;                                // servers that can join a new pipeline
  uint64_t capacity = 0, used = 0, remaining = 0;
  uint64_t open_blocks = 0, written_blocks = 0, lost_and_found = 0;
};

bool IsRetired(const ClusterReport::DataServer& server) {
  return !server.alive() && server.adminstate() == ::jfs::jindo::DRAINED;
}

DataTotals AddUp(const ClusterReport& report) {
  DataTotals out;
  for (const auto& server : report.dataservers()) {
    if (!server.alive()) {
      out.dead += IsRetired(server) ? 0 : 1;
      continue;
    }
    ++out.live;
    out.ready += server.ready() ? 1 : 0;
    out.drained += server.adminstate() != ::jfs::jindo::IN_SERVICE ? 1 : 0;
    out.writable +=
        server.ready() && server.adminstate() == ::jfs::jindo::IN_SERVICE && server.remaining() > 0
            ? 1
            : 0;
    out.capacity += server.capacity();
    out.remaining += server.remaining();
    // What a drained server still has is safe elsewhere.
    if (server.adminstate() != ::jfs::jindo::DRAINED) {
      out.used += server.used();
      out.open_blocks += server.openblocks();
    }
    out.written_blocks += server.writtenblocks();
    out.lost_and_found += server.lostandfound();
  }
  return out;
}

std::string_view FieldOfLeader(const ReportFacts& facts, std::string_view name) {
  const MasterLine* const leader = LeaderOf(facts.masters);
  if (leader == nullptr) return "";
  for (const auto& [field, value] : leader->fields) {
    if (field == name) return value;
  }
  return "";
}

// Returns an empty text if enough masters answer to elect a leader, or if none answers.
std::string FindLostQuorum(const std::vector<MasterLine>& masters) {
  size_t voters = 0, present = 0;
  for (const MasterLine& master : masters) {
    // With this backend, one master is enough.
    if (master.role == "LEADER" || FieldOf(master, "backend") != nullptr) return "";
    if (master.role == "OBSERVER") continue;
    ++voters;
    if (master.role != "UNREACHABLE" && master.role != "LEARNER") ++present;
  }
  if (present == 0 || present > voters / 2) return "";
  return Concat("the quorum is lost: only ", present, " of ", voters,
                " masters can be reached and may vote. Start the others, or see 'What to do' in "
                "docs/operating/recover.md");
}

std::string WhyTheyWait(const ReportFacts& facts) {
  switch (facts.dead_objects->oldest) {
    case Dead::NOTHING_WAITS:
      return "";
    case Dead::CLIENTS_MAY_READ_IT:
      return "they are kept for namespace.gc.delay-seconds";
    case Dead::IS_DUE:
      return AddUp(*facts.cluster).live > 0 ? "a data server deletes them now"
                                            : "no data server is alive to delete them";
    case Dead::SAFE_MODE:
      return "nothing is deleted in safe mode";
    case Dead::HELD:
      return "a backup or a running restore holds them, or a promise of the store's former owner";
    case Dead::NOT_OWNER:
      return "this cluster does not own the block store";
    case Dead::RECOVERY_MAY_NEED_IT:
      break;
  }
  if (const std::string_view oldest = FieldOfLeader(facts, "oldest_time"); !oldest.empty()) {
    return Concat("the mirror retains all moments since ", oldest, ", which need them");
  }
  if (FieldOfLeader(facts, "mirror") == "on") {
    return Concat("a recovery from the mirror could still need them: ",
                  ExplainMirror(facts.masters));
  }
  return "they are kept for a recovery from a mirror that this cluster no longer writes";
}

const char* AdminStateOf(const ClusterReport::DataServer& server) {
  return blocks::AdminStateName(static_cast<blocks::AdminState>(server.adminstate()));
}

std::string ShownServer(const ClusterReport::DataServer& server) {
  std::string out = Concat("  ", server.hostname(), " ", server.address(), ":", server.dataport());
  if (!server.alive()) return Concat(out, IsRetired(server) ? " drained and stopped\n" : " dead\n");
  out += Concat(
      server.ready() ? " live" : " not ready", ", ", ShownSize(server.remaining()), " free of ",
      ShownSize(server.capacity()), ", ", ShownSize(server.used()), " in ",
      Counted(server.openblocks(), "block"),
      server.adminstate() == ::jfs::jindo::DRAINED ? " no longer needed\n" : " not stored yet\n");
  if (server.adminstate() != ::jfs::jindo::IN_SERVICE) {
    out += Concat("    ", AdminStateOf(server), server.obstacle().empty() ? "" : ": ",
                  WithoutUnprintable(server.obstacle()), "\n");
  }
  if (!server.problem().empty()) out += Concat("    ", WithoutUnprintable(server.problem()), "\n");
  if (server.lostandfound() > 0) {
    out += Concat("    ", server.lostandfound(), " replicas in lost+found\n");
  }
  return out;
}

std::string_view NameOfRole(::jfs::jindo::StoreRoleProto role) {
  return blocks::RoleName(static_cast<blocks::StoreRole>(role));
}

// Returns an empty text if the store of the volume works.
std::string_view FindVolumeProblem(const ClusterReport::Volume& volume) {
  if (volume.servers() == 0) return "is not used by any live data server";
  if (!volume.readable()) return "cannot be read";
  return volume.writable() ? "" : "cannot be written";
}

std::string ShownVolume(const ClusterReport::Volume& volume, bool read_only) {
  const std::string_view problem = FindVolumeProblem(volume);
  std::string out = Concat("  ", volume.uri(), " ", NameOfRole(volume.role()),
                           problem.empty() ? "" : ", ", problem, "\n");
  if (volume.role() == ::jfs::jindo::ROLE_GUEST && !read_only) {
    out +=
        "    this cluster deletes only objects that it has written. If it has replaced the old one "
        "for good, run nameraft store claim\n";
  } else if (volume.role() == ::jfs::jindo::ROLE_SUPERSEDED) {
    out +=
        "    another cluster has claimed the store, and may delete objects that this one needs. If "
        "that was a mistake, stop it, and run nameraft store claim here\n";
  }
  return out;
}

// Only counts above 0 get a line, so that a monitor can search the report for these words.
std::string ShownFaults(const ClusterReport& cluster) {
  std::string out;
  const auto add = [&out](std::string_view name, uint64_t count) {
    if (count > 0) out += Concat(name, ": ", count, "\n");
  };
  add("Missing Blocks", cluster.missingblocks());
  add("Corrupt Blocks", cluster.corruptblocks());
  add("Blocks Closed By A Forced Recovery", cluster.incompleteblocks());
  return out.empty() ? out : Concat(out, "  nameraft fsck / names the files\n");
}

std::string ShownPendingObjects(const ClusterReport& cluster) {
  if (cluster.pendingobjects() == 0) return "";
  return Concat("Pending Objects: ", cluster.pendingobjects(), " with ",
                ShownSize(cluster.pendingobjectbytes()),
                ", on the masters until they are uploaded\n",
                cluster.overdueobjects() == 0
                    ? ""
                    : "  their uploads are overdue: run nameraft store check on a data server\n");
}

// Returns why no data server can read and write the block store, or an empty text.
std::string FindStoreProblem(const ClusterReport& cluster) {
  std::string reason;
  for (const auto& server : cluster.dataservers()) {
    if (!server.alive() || !server.ready()) continue;
    if (server.problem().empty()) return "";
    reason = WithoutUnprintable(server.problem());
  }
  for (const auto& volume : cluster.volumes()) {
    const std::string_view problem = FindVolumeProblem(volume);
    // A volume that no server has belongs to a namespace that is not configured any more.
    if (volume.servers() == 0 || problem.empty()) continue;
    if (reason.starts_with(volume.uri() + " ")) return "the block store " + reason;
    return Concat("the block store ", volume.uri(), " ", problem, ": ", reason);
  }
  return "";
}

std::string ShownReadiness(const ReportFacts& facts) {
  const std::string trouble = WhyNotReady(facts);
  return Concat("Ready: ", trouble.empty() ? "yes" : "no, ", trouble, "\n");
}

std::string ShownStored(const ReportFacts& facts) {
  std::string out = ShownSize(facts.cluster->filebytes()) + " in files";
  const DeadObjects dead = facts.dead_objects.value_or(DeadObjects());
  if (dead.snapshot_bytes > 0)
    out += Concat(", ", ShownSize(dead.snapshot_bytes), " only in snapshots");
  if (dead.bytes > 0)
    out +=
        Concat(", ", dead.all ? "" : "more than ", ShownSize(dead.bytes), " deleted but retained");
  return out;
}

void AddConcernsOf(const ClusterReport::DataServer& server, std::vector<std::string>* out) {
  const std::string name = Concat("data server ", server.hostname(), " (", server.address(), ":",
                                  server.dataport(), ")");
  if (!server.alive()) {
    if (!IsRetired(server)) out->push_back(name + " is dead");
    return;
  }
  if (!server.problem().empty()) out->push_back(Concat(name, ": ", server.problem()));
  if (!server.obstacle().empty())
    out->push_back(Concat(name, " is not drained yet: ", server.obstacle()));
  if (server.lostandfound() > 0)
    out->push_back(
        Concat(name, " has ", Counted(server.lostandfound(), "replica"), " in lost+found"));
}

// Returns what an operator should look at, whether or not clients feel it yet.
std::vector<std::string> ListConcerns(const ReportFacts& facts) {
  std::vector<std::string> out;
  for (const MasterLine& master : facts.masters) {
    if (master.role != "LEADER" && master.role != "FOLLOWER" && master.role != "OBSERVER")
      out.push_back(Concat("master ", master.address, " is ", absl::AsciiStrToLower(master.role)));
    const auto add = [&](const auto&... parts) {
      out.push_back(Concat("master ", master.address, ": ", parts...));
    };
    if (const std::string* const trouble = FieldOf(master, "trouble")) add(*trouble);
    if (FieldOf(master, "disk_low") != nullptr) add("its disk is nearly full");
    if (FieldOf(master, "state_damage") != nullptr) add("its state is corrupt");
    const std::string* const behind = FieldOf(master, "behind");
    if (uint64_t entries = 0;
        behind != nullptr && absl::SimpleAtoi(*behind, &entries) && entries > 10'000) {
      add(entries, " entries behind the leader");
    }
  }
  if (!facts.cluster.has_value()) return out;
  const ClusterReport& cluster = *facts.cluster;
  const auto add_if = [&out](bool condition, const auto&... parts) {
    if (condition) out.push_back(Concat(parts...));
  };
  const auto add_faults = [&](uint64_t blocks, std::string_view kind,
                              std::string_view suffix = "") {
    add_if(blocks > 0, Counted(blocks, kind), suffix, ": nameraft fsck / names the files");
  };
  add_faults(cluster.missingblocks(), "missing block");
  add_faults(cluster.corruptblocks(), "corrupt block");
  add_faults(cluster.incompleteblocks(), "block", " closed by a forced recovery");
  const std::string_view mirror_problem = FieldOfLeader(facts, "mirror_problem");
  add_if(!mirror_problem.empty(), "the mirror: ", mirror_problem);
  add_if(cluster.overdueobjects() > 0, "uploads of small files are overdue");
  add_if(!cluster.disagreement().empty(), cluster.disagreement());
  for (const auto& server : cluster.dataservers()) AddConcernsOf(server, &out);
  const bool read_only = MirrorStandingOf(facts.masters) == MirrorStanding::kRecovering;
  for (const auto& volume : cluster.volumes()) {
    add_if(volume.role() == ::jfs::jindo::ROLE_GUEST && !read_only, "this cluster is a guest in ",
           volume.uri());
  }
  add_if(FieldOfLeader(facts, "upgrading") == "1",
         "the upgrade is not finalized: see nameraft upgrade finalize --help");
  return out;
}

std::string ShownDetails(const ReportFacts& facts, bool with_mirror) {
  std::string out;
  const auto line = [&out](const auto&... parts) { out += Concat(parts..., "\n"); };
  line("Masters:");
  for (const MasterLine& master : facts.masters) line("  ", master.address, " ", master.role);
  if (facts.cluster.has_value()) {
    const DataTotals totals = AddUp(*facts.cluster);
    if (!facts.cluster->disagreement().empty())
      line("  ", WithoutUnprintable(facts.cluster->disagreement()));
    if (with_mirror && !FieldOfLeader(facts, "mirror").empty())
      line("Mirror: ", ExplainMirror(facts.masters));
    line("Data Servers: ", totals.live, " live, ", totals.dead, " dead");
    for (const auto& server : facts.cluster->dataservers()) out += ShownServer(server);
    if (!facts.cluster->volumes().empty()) line("Volumes:");
    const bool read_only = MirrorStandingOf(facts.masters) == MirrorStanding::kRecovering;
    for (const auto& volume : facts.cluster->volumes()) out += ShownVolume(volume, read_only);
    out += ShownFaults(*facts.cluster);
    line("Blocks Being Written: ", totals.written_blocks);
    line("Bytes At Risk: ", ShownSize(totals.used), " in ", Counted(totals.open_blocks, "block"),
         ", on data servers only");
    out += ShownPendingObjects(*facts.cluster);
  }
  if (facts.dead_objects.has_value()) {
    const DeadObjects& dead = *facts.dead_objects;
    const std::string why = WhyTheyWait(facts);
    if (dead.snapshots > 0)
      line("Snapshots: ", dead.snapshots, ", keeping ", ShownSize(dead.snapshot_bytes));
    line("Waiting To Be Deleted: ", dead.all ? "" : "more than ", Counted(dead.objects, "object"),
         ", ", ShownSize(dead.bytes));
    if (!why.empty()) line("  ", why);
  }
  return out;
}

nlohmann::ordered_json VolumesAsJson(const ClusterReport& cluster) {
  auto out = nlohmann::ordered_json::array();
  for (const auto& volume : cluster.volumes()) {
    out.push_back({{"number", volume.number()},
                   {"uri", volume.uri()},
                   {"role", NameOfRole(volume.role())},
                   {"readable", volume.readable()},
                   {"writable", volume.writable()}});
  }
  return out;
}

}  // namespace

std::optional<DeadObjects> CountDeadObjects(rpc::IpcClient* client) {
  // Probes call this, so it must not take long.
  const Micros deadline = net::EventLoop::Now() + 2 * kSecond;
  DeadObjects out;
  ::jfs::jindo::CountDeadObjectsRequestProto request;
  while (true) {
    const rpc::IpcClient::Result result =
        client->Call(rpc::kJindoProtocol, "countDeadObjects", request);
    Dead page;
    if (!result.ok() || !page.ParseFromString(result.response)) return std::nullopt;
    out.objects += page.objects();
    out.bytes += page.bytes();
    out.oldest = page.oldest();
    out.snapshots = page.snapshots();
    out.snapshot_bytes = page.snapshotbytes();
    out.all = !page.has_next();
    if (out.all || net::EventLoop::Now() > deadline) return out;
    request.set_startafter(page.next());
  }
}

size_t CountLive(const ClusterReport& report) { return AddUp(report).live; }

std::string WhyNotReady(const ReportFacts& facts) {
  if (MirrorStandingOf(facts.masters) == MirrorStanding::kRecovering) {
    return ExplainMirror(facts.masters);
  }
  if (LeaderOf(facts.masters) == nullptr) {
    if (std::string lost = FindLostQuorum(facts.masters); !lost.empty()) return lost;
    return "there is no leader that serves clients: " + ExplainMirror(facts.masters);
  }
  if (!facts.cluster.has_value()) return Concat("the leader does not answer: ", facts.trouble);
  if (FieldOfLeader(facts, "rolled_back") == "1") {
    return "the disks of the masters were rolled back, or a copy of them has run. Do not leave "
           "safe mode: see 'After a "
           "rollback' in docs/operating/recover.md";
  }
  if (facts.cluster->superseded()) {
    return "another cluster has taken over, so this one is read-only: see 'A superseded cluster' "
           "in docs/operating/recover.md";
  }
  if (facts.cluster->safemode()) {
    return "the masters are in safe mode and refuse changes. nameraft safemode leave ends it";
  }
  if (FieldOfLeader(facts, "mirror_blocks_writes") == "1") {
    return "writes wait for a mirror that does not advance. See nameraft master status --explain, "
           "or "
           "restart without namespace.mirror.wait";
  }
  if (FieldOfLeader(facts, "awaits_policies") == "1") {
    return "only superusers are served until Ranger's policies are current. See nameraft policy "
           "status";
  }
  if (FieldOfLeader(facts, "disk_low") == "1") {
    return "the leader refuses changes, because its disk is nearly full";
  }
  const DataTotals totals = AddUp(*facts.cluster);
  if (totals.live == 0)
    return "no data server is alive. Start one (nameraft data run); if one runs, its log says why "
           "it has not joined";
  if (totals.ready == 0) {
    return "no data server serves clients yet. Their status pages and logs say why";
  }
  if (totals.drained == totals.live) return "all data servers are drained";
  if (totals.remaining == 0) return "the disks of all data servers are full or have failed";
  if (uint64_t least = 0;
      absl::SimpleAtoi(std::string(FieldOfLeader(facts, "min_replication")), &least) &&
      totals.writable < least) {
    return Concat("only ", Counted(totals.writable, "data server"),
                  " can take new blocks, but the minimum replication is ", least,
                  ". Start more (nameraft data run)");
  }
  if (!facts.unreachable.empty()) {
    return Concat("no data server can be reached from here: ", facts.unreachable);
  }
  std::string problem = FindStoreProblem(*facts.cluster);
  if (problem.empty() && FieldOfLeader(facts, "migrating") == "1")
    return "it is read-only until the cutover: see nameraft migrate status";
  return problem;
}

std::string FormatReport(const ReportFacts& facts) {
  std::string out;
  const auto line = [&out](const auto&... parts) { out += Concat(parts..., "\n"); };
  if (!facts.leader_address.empty()) {
    line("Namespace Address: ", facts.leader_address);
    line("Rpc Port: ", facts.leader_address.substr(facts.leader_address.rfind(':') + 1));
  }
  if (facts.cluster.has_value()) {
    const ClusterReport& cluster = *facts.cluster;
    const DataTotals totals = AddUp(cluster);
    line("Version: ", cluster.version());
    line("Live Nodes: ", totals.live);
    line("Decommission Nodes: ", totals.drained);
    line("Mode: BLOCK");
    line("Total Capacity: ", ShownSize(totals.capacity));
    line("Used Capacity: ", ShownSize(totals.used));
    std::string names;
    for (const std::string& name : cluster.namespaces()) names += Concat(" ", name);
    line("Cluster: ", cluster.cluster());
    line("Namespaces:", names);
    if (FieldOfLeader(facts, "upgrading") == "1")
      line("Upgrade: not finalized, see docs/operating/upgrades.md");
  }
  return out + ShownDetails(facts, /*with_mirror=*/true) + ShownReadiness(facts);
}

std::string FormatStatus(const ReportFacts& facts) {
  std::string out = ShownReadiness(facts), identity;
  if (facts.cluster.has_value()) {
    const ClusterReport& cluster = *facts.cluster;
    // Masters of 0.4.0 do not tell.
    if (cluster.has_files()) {
      out += Concat("Files: ", cluster.files(), " in ", Counted(cluster.directories(), "directory"),
                    "\n", "Stored: ", ShownStored(facts), "\n");
    }
    out += Concat("Mirror: ", ExplainMirror(facts.masters), "\n");
    identity = Concat("Cluster: ", cluster.cluster(),
                      "\nNamespaces: ", absl::StrJoin(cluster.namespaces(), " "),
                      "\nVersion: ", cluster.version(), "\n");
  }
  const std::vector<std::string> concerns = ListConcerns(facts);
  if (!concerns.empty() || WhyNotReady(facts).empty())
    out += concerns.empty() ? "Needs Attention: nothing\n" : "Needs Attention:\n";
  for (const std::string& concern : concerns)
    out += Concat("  ", WithoutUnprintable(concern), "\n");
  return Concat(out, "\n", identity, ShownDetails(facts, /*with_mirror=*/false));
}

std::string FormatReportJson(const ReportFacts& facts) {
  using Json = nlohmann::ordered_json;
  const std::string trouble = WhyNotReady(facts);
  Json out = {{"ready", trouble.empty()}, {"reason", trouble}, {"leader", facts.leader_address}};
  out["needs_attention"] = ListConcerns(facts);
  out["masters"] = Json::array();
  for (const MasterLine& master : facts.masters) {
    out["masters"].push_back({{"address", master.address}, {"role", master.role}});
  }
  if (facts.cluster.has_value()) {
    const ClusterReport& cluster = *facts.cluster;
    const DataTotals totals = AddUp(cluster);
    out["version"] = cluster.version();
    out["upgrading"] = FieldOfLeader(facts, "upgrading") == "1";
    out["cluster"] = cluster.cluster();
    out["namespaces"] = Json::array();
    for (const std::string& name : cluster.namespaces()) out["namespaces"].push_back(name);
    if (cluster.has_files()) {
      out["files"] = cluster.files();
      out["directories"] = cluster.directories();
      out["file_bytes"] = cluster.filebytes();
    }
    out["capacity_bytes"] = totals.capacity;
    out["free_bytes"] = totals.remaining;
    out["bytes_at_risk"] = totals.used;
    out["pending_objects"] = {{"objects", cluster.pendingobjects()},
                              {"bytes", cluster.pendingobjectbytes()},
                              {"overdue", cluster.overdueobjects()}};
    out["open_blocks"] = totals.open_blocks;
    out["written_blocks"] = totals.written_blocks;
    out["missing_blocks"] = cluster.missingblocks();
    out["corrupt_blocks"] = cluster.corruptblocks();
    out["incomplete_blocks"] = cluster.incompleteblocks();
    out["lost_and_found"] = totals.lost_and_found;
    out["volumes"] = VolumesAsJson(cluster);
    out["data_servers"] = Json::array();
    for (const auto& server : cluster.dataservers()) {
      out["data_servers"].push_back({{"id", server.id()},
                                     {"host", server.hostname()},
                                     {"address", Concat(server.address(), ":", server.dataport())},
                                     {"alive", server.alive()},
                                     {"ready", server.alive() && server.ready()},
                                     {"reported_millis", server.reported()},
                                     {"capacity_bytes", server.capacity()},
                                     {"free_bytes", server.remaining()},
                                     {"bytes_at_risk", server.used()},
                                     {"open_blocks", server.openblocks()},
                                     {"written_blocks", server.writtenblocks()},
                                     {"lost_and_found", server.lostandfound()},
                                     {"admin_state", AdminStateOf(server)},
                                     {"failed_disks", server.faileddisks()},
                                     {"problem", server.problem()}});
    }
  }
  if (facts.dead_objects.has_value()) {
    const DeadObjects& dead = *facts.dead_objects;
    out["snapshots"] = {{"count", dead.snapshots}, {"kept_bytes", dead.snapshot_bytes}};
    out["waiting_to_be_deleted"] = {{"objects", dead.objects},
                                    {"bytes", dead.bytes},
                                    {"all_counted", dead.all},
                                    {"reason", WhyTheyWait(facts)}};
  }
  return out.dump(2, ' ', false, Json::error_handler_t::replace) + "\n";
}

}  // namespace jfs::cli
