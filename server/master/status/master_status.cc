#include "server/master/status/master_status.h"

#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"

#include "core/net/master_list.h"
#include "os/version.h"
#include "server/master/config/master_set.h"

namespace jfs::master {
namespace {

using MasterProto = ::jfs::jindo::MasterStatusProto;

void AddField(MasterProto* master, const std::string& name, const std::string& value) {
  MasterProto::Field* field = master->add_fields();
  field->set_name(name);
  field->set_value(value);
}
void AddField(MasterProto* master, const std::string& name, uint64_t value) {
  AddField(master, name, absl::StrCat(value));
}

std::string RoleName(const node::NodeStatus& status) {
  if (status.phase == node::Phase::kRecovering) return "STARTING";
  if (status.phase == node::Phase::kStopped) return "STOPPED";
  if (status.raft.removed) return "REMOVED";
  if (status.raft.recovering) return "LEARNER";
  switch (status.raft.role) {
    case raft::Role::kForming:
      return "STARTING";
    case raft::Role::kFollower:
      return "FOLLOWER";
    case raft::Role::kPreCandidate:
    case raft::Role::kCandidate:
      return "CANDIDATE";
    case raft::Role::kLeader:
      return "LEADER";
  }
  return "UNKNOWN";
}

void DescribeSelf(const node::NodeStatus& status, const MirrorFacts& mirror, MasterProto* master) {
  master->set_role(RoleName(status));
  // These fields come first, because users expect them there.
  const MirrorFields mirror_fields = DescribeMirror(mirror);
  for (const auto& [name, value] : mirror_fields) AddField(master, name, value);
  // If a mirror is configured but does not exist, there are no fields, but an explanation.
  if (!mirror_fields.empty() || mirror.upload) {
    AddField(master, "explain", ExplainMirror(mirror));
  }
  if (status.phase == node::Phase::kInstalling) AddField(master, "installing", 1);
  if (!status.state_corruption.empty()) AddField(master, "state_damage", status.state_corruption);
  AddField(master, "term", status.raft.term.value);
  AddField(master, "commit", status.raft.commit.value);
  AddField(master, "applied", status.raft.applied.value);
  AddField(master, "position",
           absl::StrCat(status.position.lineage(), ":", status.position.sequence()));
  AddField(master, "serving", status.serving ? 1 : 0);
  AddField(master, "cluster",
           absl::StrCat(absl::Hex(status.raft.membership.cluster.value, absl::kZeroPad16)));
  AddField(master, "log_bytes", status.log_bytes);
  AddField(master, "state_durable", status.state_durable.index.value);
  AddField(master, "version", os::FullVersion());
  if (const uint64_t revision = status.raft.membership.configuration.revision; revision > 0) {
    AddField(master, "revision", revision);
  }
  if (status.raft.disk_low) AddField(master, "disk_low", 1);
  if (status.unused) AddField(master, "unused", 1);
  if (status.rolled_back) AddField(master, "rolled_back", 1);
  if (status.superseded) AddField(master, "superseded", 1);
  if (!status.disagreement.empty()) AddField(master, "disagreement", status.disagreement);
  if (!status.corruption.empty()) AddField(master, "damage", status.corruption);
}

// With this, whoever knows one master can ask all of them.
void AddClientAddresses(const std::vector<net::HostPort>& addresses, MasterProto* master) {
  if (!addresses.empty()) AddField(master, "client_addresses", net::JoinAddresses(addresses));
}

// A master without a vote is an OBSERVER if it is meant to stay so, and else a LEARNER.
void AddStanding(const MasterInfo& info, MasterProto* master) {
  using raft::Transition;
  if (!info.voter && master->role() == "FOLLOWER") {
    master->set_role(info.transition == Transition::kNone ? "OBSERVER" : "LEARNER");
  }
  if (info.transition == Transition::kNone) return;
  AddField(master, "_change", info.transition == Transition::kLeaves ? "leaving" : "joining");
}

bool Connected(const net::PeerTransport* peers, NodeId node) {
  return peers != nullptr && peers->stats(node, node::Lane::kControl).connected;
}

void DescribeOther(const node::NodeStatus& status, const net::PeerTransport* peers, NodeId node,
                   MasterProto* master) {
  const bool led_by_it = status.raft.leader == node;
  master->set_role(led_by_it ? "LEADER" : Connected(peers, node) ? "FOLLOWER" : "UNREACHABLE");
  for (const raft::FollowerStatus& follower : status.raft.followers) {
    if (follower.node != node) continue;
    if (!follower.counts && Connected(peers, node)) master->set_role("LEARNER");
    AddField(master, "match", follower.match.value);
    AddField(master, "behind", status.raft.last_index.value - follower.match.value);
    if (follower.snapshotting) AddField(master, "snapshot", 1);
  }
}

}  // namespace

void DescribeMasters(const Config& config, const node::NodeStatus& status,
                     const net::PeerTransport* peers, const MirrorFacts& mirror,
                     ::jfs::jindo::MetaStatusResponseProto* out) {
  if (config.backend == Backend::kOts) {
    // This master has no number, and does not know the others.
    out->set_answeredby(0);
    MasterProto* const master = out->add_masters();
    master->set_node(0);
    master->set_address(config.shown_address().ToString());
    DescribeSelf(status, mirror, master);
    AddField(master, "backend", "ots");
    return AddClientAddresses(config.all_rpc_addresses, master);
  }
  out->set_answeredby(static_cast<uint32_t>(config.self.value));
  std::vector<MasterInfo> masters = ListMasters(config, status.raft.membership);
  if (status.raft.removed) masters.push_back({config.self, config.own_peer, config.own_client});
  const bool configured = status.raft.membership.configuration.revision == 0;
  std::vector<net::HostPort> clients;
  for (const MasterInfo& info : masters) {
    if (!configured || !config.all_rpc_addresses.empty()) clients.push_back(info.client);
  }
  for (const MasterInfo& info : masters) {
    MasterProto* master = out->add_masters();
    master->set_node(static_cast<uint32_t>(info.node.value));
    master->set_address(info.address.ToString());
    if (info.node == config.self) {
      DescribeSelf(status, mirror, master);
      AddClientAddresses(clients, master);
    } else {
      DescribeOther(status, peers, info.node, master);
    }
    AddStanding(info, master);
  }
}

void AddTroubles(const std::vector<std::string>& troubles,
                 ::jfs::jindo::MetaStatusResponseProto* out) {
  for (MasterProto& master : *out->mutable_masters()) {
    if (master.node() == out->answeredby() && !troubles.empty())
      AddField(&master, "trouble", absl::StrJoin(troubles, "; "));
  }
}

}  // namespace jfs::master
