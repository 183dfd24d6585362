#include "server/master/status/status_overview.h"

#include <algorithm>
#include <string>
#include <utility>

#include "absl/strings/str_replace.h"

#include "core/base/concat.h"
#include "core/block_manager/volume_health.h"
#include "core/ns/api/migration.h"
#include "net/http/html.h"
#include "server/master/config/master_set.h"

namespace jfs::master {
namespace {

using net::Mood;
using net::StatusOverview;

// A follower that keeps up lacks far fewer entries.
constexpr uint64_t kFarBehind = 10'000;

std::string CountThings(uint64_t count, const char* one, const char* many) {
  return Concat(net::FormatCount(static_cast<double>(count)), " ", count == 1 ? one : many);
}

void Notice(StatusOverview* out, Mood mood, std::string text) {
  out->notices.push_back({mood, std::move(text)});
}

ns::Namespace::Totals SumNamespaces(const ns::Namespace& state) {
  ns::Namespace::Totals sum = {};
  for (const ns::Namespace::NamespaceInfo& info : state.namespaces()) {
    const ns::Namespace::Totals totals = state.totals(info.id);
    sum.directories += totals.directories;
    sum.files += totals.files;
    sum.bytes += totals.bytes;
  }
  return sum;
}

bool HasMirror(const MirrorFacts& facts) {
  const ns::MirrorState state = facts.mirror.outbox.record.state;
  return state != ns::MirrorState::kOff && state != ns::MirrorState::kUndecided;
}

// Only the leader has `follower`.
void ShowOtherMaster(const raft::FollowerStatus* follower, const node::NodeStatus& node,
                     net::StatusTile* tile, StatusOverview* out) {
  const std::string& who = tile->label;
  if (tile->value == "UNREACHABLE") {
    tile->mood = Mood::kBad;
    tile->note = "no connection";
    return Notice(out, Mood::kWarning, Concat("There is no connection to master ", who, "."));
  }
  tile->note = "connected";
  if (follower == nullptr) return;
  const uint64_t behind = node.raft.last_index.value - follower->match.value;
  tile->note = behind == 0 ? "up to date" : CountThings(behind, "entry", "entries") + " behind";
  std::string repair;
  if (follower->snapshotting || follower->state_lost) {
    repair = "is receiving a snapshot";
  } else if (!follower->counts) {
    repair = "has an empty or corrupt disk, and is non-voting until it has caught up";
  } else if (behind > kFarBehind) {
    repair = tile->note;
  }
  if (repair.empty()) return;
  tile->mood = Mood::kWarning;
  Notice(out, Mood::kWarning, Concat("Catching up: master ", who, " ", repair, "."));
}

// The table has a row for each master, in the order of their numbers: address, role, and more.
void ShowMasters(const StatusSources& sources, const net::StatusTable& masters,
                 StatusOverview* out) {
  const raft::Membership& membership = sources.node.raft.membership;
  const std::vector<MasterInfo> members = ListMasters(sources.config, membership);
  if (membership.configuration.changing()) {
    Notice(out, Mood::kWarning,
           "The set of masters is being changed. 'nameraft master list' shows how far that is.");
  }
  for (size_t i = 0; i < masters.rows.size(); ++i) {
    const NodeId master = i < members.size() ? members[i].node : sources.config.self;
    net::StatusTile tile{.label = masters.rows[i][0], .value = masters.rows[i][1]};
    if (tile.value == "LEADER") tile.mood = Mood::kGood;
    if (master == sources.config.self) {
      tile.note = "this master";
      if (tile.value != "LEADER" && tile.value != "FOLLOWER" && tile.value != "OBSERVER")
        tile.mood = Mood::kWarning;
    } else {
      // Masters do not announce their HTTP ports, but are usually configured alike.
      net::HostPort http = members[i].client;
      http.port += sources.config.http_port - sources.config.rpc_port;
      tile.link = net::StatusUrl(!sources.config.security.http.certificate.empty(), http);
      const auto& all = sources.node.raft.followers;
      const auto it = std::find_if(all.begin(), all.end(), [&](const raft::FollowerStatus& one) {
        return one.node == master;
      });
      ShowOtherMaster(it == all.end() ? nullptr : &*it, sources.node, &tile, out);
    }
    out->members.push_back(std::move(tile));
  }
}

void ShowTree(const ns::Namespace& state, StatusOverview* out) {
  const ns::Namespace::Totals sum = SumNamespaces(state);
  out->figures.push_back({"Files", net::FormatCount(static_cast<double>(sum.files)),
                          "in " + CountThings(sum.directories, "directory", "directories")});
  out->figures.push_back(
      {"Size", net::FormatBytes(static_cast<double>(sum.bytes)),
       "in " + CountThings(state.namespaces().size(), "namespace", "namespaces")});
}

void ShowBlockFaults(const ns::Namespace::FaultCounts& faults, StatusOverview* out) {
  const auto show = [&](uint64_t count, Mood mood, const char* what) {
    if (count == 0) return;
    Notice(out, mood,
           Concat(CountThings(count, "block is ", "blocks are "), what,
                  ". 'nameraft fsck /' names the files."));
  };
  show(faults.missing, Mood::kBad, "missing from the block store");
  show(faults.corrupt, Mood::kBad, "corrupt");
  show(faults.incomplete, Mood::kWarning, "possibly incomplete after a forced recovery");
}

void ShowVolume(const ns::VolumeInfo& volume, const blocks::VolumeHealth& health,
                StatusOverview* out) {
  if (health.servers == 0) return;
  if (!health.readable) {
    Notice(out, Mood::kBad, Concat("Data servers cannot read the block store ", volume.uri, "."));
  } else if (!health.writable) {
    Notice(out, Mood::kBad,
           Concat("Data servers cannot write to the block store ", volume.uri, "."));
  }
  if (health.role == blocks::StoreRole::kGuest) {
    Notice(out, Mood::kWarning,
           Concat("This cluster is a guest in ", volume.uri,
                  ": it deletes only objects that it has written. If the cluster that it was "
                  "restored from is gone for good, run 'nameraft store claim'."));
  } else if (health.role == blocks::StoreRole::kSuperseded) {
    Notice(out, Mood::kBad,
           Concat("Another cluster has claimed ", volume.uri,
                  ", and may delete objects that this one needs. Stop one of the two."));
  }
}

// Returns whether a live server has a problem.
bool ShowServerProblems(const blocks::DataServerRegistry& servers, StatusOverview* out) {
  uint64_t unready = 0, troubled = 0, lost_and_found = 0;
  bool unhealthy = false;
  for (const blocks::DataServerInfo& server : servers.live()) {
    if (!server.ready) ++unready;
    lost_and_found += server.lost_and_found;
    unhealthy = unhealthy || !server.healthy();
    if (server.ready && !server.problem.empty()) ++troubled;
  }
  if (troubled > 0) {
    Notice(out, Mood::kWarning,
           CountThings(troubled, "data server has", "data servers have") +
               " a problem. The table of data servers names it.");
  }
  if (unready > 0) {
    Notice(out, unready == servers.live().size() ? Mood::kBad : Mood::kWarning,
           CountThings(unready, "data server is", "data servers are") +
               " not ready. The table of data servers says why.");
  }
  if (lost_and_found > 0) {
    Notice(out, Mood::kWarning,
           CountThings(lost_and_found, "replica waits", "replicas wait") +
               " for an operator in lost+found. The table of data servers says where.");
  }
  return unhealthy;
}

void ShowDataServers(const blocks::DataServerRegistry& servers, StatusOverview* out) {
  const size_t live = servers.live().size(), dead = servers.dead().size();
  net::StatusTile tile{.label = "Data servers",
                       .value = Concat(live, " alive"),
                       .note = servers.exist() ? Concat(dead, " dead") : "metadata only"};
  if (ShowServerProblems(servers, out)) tile.mood = Mood::kWarning;
  if (live == 0 && servers.exist()) {
    tile.mood = Mood::kBad;
    Notice(out, Mood::kBad, "No data server is alive. File data cannot be read or written.");
  } else if (dead > 0) {
    tile.mood = Mood::kWarning;
    Notice(
        out, Mood::kWarning,
        CountThings(dead, "data server has", "data servers have") + " stopped sending heartbeats.");
  }
  out->figures.push_back(std::move(tile));
}

void ShowContents(const StatusSources& sources, StatusOverview* out) {
  if (sources.state != nullptr) ShowBlockFaults(sources.state->block_faults(), out);
  if (sources.data_servers == nullptr) return;
  const blocks::DataServerRegistry& servers = *sources.data_servers;
  ShowDataServers(servers, out);
  if (sources.state == nullptr) return;
  for (const ns::VolumeInfo& volume : sources.state->volumes()) {
    ShowVolume(volume, HealthOfVolume(servers, volume.number), out);
  }
}

void ShowMirror(const MirrorFacts& facts, StatusOverview* out) {
  const MirrorFields fields = DescribeMirror(facts);
  const auto find = [&](std::string_view name) {
    const auto it = std::find_if(fields.begin(), fields.end(),
                                 [&](const auto& field) { return field.first == name; });
    return it == fields.end() ? std::string() : it->second;
  };
  net::StatusTile tile{.label = "Mirror", .value = "none", .note = "no copy outside the masters"};
  if (!find("state").empty()) {
    tile = {"Recovery", find("state"), find("percent") + " % loaded",
            find("state") == "FAILED" ? Mood::kBad : Mood::kWarning};
  } else if (!fields.empty()) {
    tile.value = facts.mirror.synced ? "synced" : find("mirror");
    tile.note =
        HasMirror(facts) ? CountThings(MirrorLag(facts), "change", "changes") + " behind" : "";
    if (find("mirror") != "on" || !find("mirror_problem").empty()) tile.mood = Mood::kWarning;
    if (find("mirror") == "stale" || !find("mirror_stopped").empty()) tile.mood = Mood::kBad;
  }
  if (tile.mood != Mood::kPlain) {
    Notice(out, tile.mood, Concat(tile.label, ": ", ExplainMirror(facts), "."));
  }
  out->figures.push_back(std::move(tile));
  if (const std::string oldest = find("oldest_time"); !oldest.empty()) {
    out->figures.push_back({"Recoverable from",
                            absl::StrReplaceAll(oldest, {{"T", " "}, {"Z", " UTC"}}),
                            facts.mirror.synced ? "to now" : "to position " + find("mirrored")});
  }
}

void ShowThisMaster(const StatusSources& sources, const net::StatusSnapshot& snapshot,
                    StatusOverview* out) {
  if (!snapshot.healthy) {
    Notice(out, Mood::kBad, Concat("This master is unhealthy: ", snapshot.health, "."));
  }
  if (sources.node.phase == node::Phase::kInstalling) {
    Notice(out, Mood::kWarning, "This master is installing a snapshot.");
  }
  if (sources.node.raft.disk_low) {
    Notice(out, Mood::kBad,
           "The disk of this master is nearly full. Writes stop when that is so on most masters.");
  }
  if (sources.troubles != nullptr) {
    for (const std::string& trouble : sources.troubles->List())
      Notice(out, Mood::kWarning, Concat("This master has trouble: ", trouble, "."));
  }
  if (sources.node.superseded) {
    Notice(out, Mood::kBad,
           "Another cluster has taken over, so this one is read-only: see 'A superseded cluster' "
           "in docs/operating/recover.md.");
  }
  if (!sources.node.disagreement.empty()) {
    Notice(out, Mood::kWarning,
           Concat("The configuration files of ", sources.node.disagreement, "."));
  }
  if (sources.node.rolled_back) {
    Notice(out, Mood::kBad,
           "The disks of the masters were rolled back. Do not leave safe mode: see 'After a "
           "rollback' in docs/operating/recover.md.");
  }
  if (sources.state != nullptr && sources.state->migration().active()) {
    const ns::Migration migration = sources.state->migration();
    const std::optional<uint64_t> pause = migration.ExpectedPauseSeconds();
    Notice(out, Mood::kWarning,
           Concat("Read-only during the migration from ", migration.source, ": ",
                  migration.PhaseName(), " at transaction ", migration.txid,
                  ". Blocks: ", migration.copied_blocks, " copied, ", migration.backlog.blocks,
                  " to go. Expected pause: ", pause ? Concat(*pause, " s.") : "not known yet."));
  }
  for (const std::string& name : sources.in_safe_mode) {
    Notice(out, Mood::kWarning, Concat("Namespace ", name, " is in safe mode: it is read-only."));
  }
}

}  // namespace

StatusOverview DescribeOverview(const StatusSources& sources, const net::StatusSnapshot& snapshot) {
  StatusOverview out{.plots = sources.plots, .has_files = sources.config.web.webhdfs};
  ShowThisMaster(sources, snapshot, &out);
  for (const net::StatusTable& table : snapshot.tables) {
    if (table.name == "masters") ShowMasters(sources, table, &out);
  }
  if (sources.state != nullptr) ShowTree(*sources.state, &out);
  ShowContents(sources, &out);
  if (sources.mirror != nullptr) ShowMirror(*sources.mirror, &out);
  out.figures.push_back(net::UptimeTile());
  if (sources.node.serving) {
    if (out.notices.empty()) Notice(&out, Mood::kGood, "Healthy");
  } else if (sources.node.raft.role == raft::Role::kLeader) {
    Notice(&out, Mood::kWarning, "This master is the leader, but is not serving yet.");
  } else if (snapshot.healthy) {
    Notice(&out, Mood::kPlain,
           "This master is a follower. Replication progress and write latency are on the leader's "
           "page.");
  }
  std::stable_sort(out.notices.begin(), out.notices.end(),
                   [](const auto& a, const auto& b) { return a.mood > b.mood; });
  return out;
}

LastHour::Sample TakeSample(const StatusSources& sources) {
  LastHour::Sample out{.commands = sources.node.commands_applied};
  if (sources.mirror != nullptr && HasMirror(*sources.mirror)) {
    out.mirror_lag = MirrorLag(*sources.mirror);
  }
  if (sources.state != nullptr) out.file_bytes = SumNamespaces(*sources.state).bytes;
  if (sources.data_servers != nullptr && sources.data_servers->exist()) {
    out.free_on_data_servers = 0;
    for (const blocks::DataServerInfo& server : sources.data_servers->live()) {
      *out.free_on_data_servers += static_cast<double>(server.remaining);
    }
  }
  return out;
}

}  // namespace jfs::master
