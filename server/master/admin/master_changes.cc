#include "server/master/admin/master_changes.h"

#include <algorithm>
#include <string>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/base/time.h"
#include "server/master/config/master_set.h"

namespace jfs::master {
namespace {

void Fill(const MasterInfo& master, ::jfs::jindo::MasterProto* out) {
  out->set_node(master.node.value);
  out->set_address(master.address.ToString());
  out->set_clientaddress(master.client.ToString());
  out->set_voter(master.voter);
  out->set_transition(static_cast<::jfs::jindo::MasterProto::Transition>(master.transition));
}

std::string DescribeProgress(const raft::FollowerStatus& follower, const node::NodeStatus& status,
                             Micros now, const std::string& link_failure) {
  constexpr Duration kSilence = 2 * kSecond;
  constexpr uint64_t kFarBehind = 1000;
  if (now > follower.last_heard + kSilence || (!follower.alive && !link_failure.empty())) {
    return Concat("does not answer (",
                  link_failure.empty() ? "is connected; can it reach the leader's peer address?"
                                       : link_failure,
                  ")");
  }
  if (follower.node == status.misconfigured)
    return "has another value than the leader for " + status.misconfiguration;
  if (follower.snapshotting || follower.state_lost) return "receives a snapshot";
  const uint64_t behind = status.raft.last_index - follower.match;
  if (behind > kFarBehind) return Concat("is about ", behind / 1000 * 1000, " entries behind");
  return follower.alive ? "is up to date" : "catches up";
}

absl::StatusOr<net::HostPort> ParseAddress(const std::string& text) {
  if (text.size() > raft::Address::kMaxBytes) {
    return absl::InvalidArgumentError("the address of a master is too long");
  }
  JFS_ASSIGN_OR_RETURN(net::HostPort address, net::ParseHostPort(text));
  const auto fits = [](char c) { return absl::ascii_isalnum(c) || absl::StrContains(".-_:%", c); };
  if (!std::ranges::all_of(address.host, fits)) {
    return absl::InvalidArgumentError(Concat("'", address.host, "' is no host name"));
  }
  if (address.port == 0) return absl::InvalidArgumentError(Concat("'", text, "' has port 0"));
  return address;
}

}  // namespace

::jfs::jindo::ListMastersResponseProto DescribeMasterSet(
    const Config& config, const node::NodeStatus& status, Micros now,
    absl::FunctionRef<std::string(NodeId)> link_failure) {
  const raft::Configuration& configuration = status.raft.membership.configuration;
  ::jfs::jindo::ListMastersResponseProto out;
  out.set_revision(configuration.revision);
  out.set_leader(config.self.value);
  out.set_namespace_(config.namespaces.front().name);
  for (const MasterInfo& master : ListMasters(config, status.raft.membership)) {
    ::jfs::jindo::MasterProto* const told = out.add_masters();
    Fill(master, told);
    for (const raft::FollowerStatus& follower : status.raft.followers) {
      if (follower.node == master.node) {
        told->set_progress(DescribeProgress(follower, status, now, link_failure(master.node)));
      }
    }
  }
  for (const raft::Server& server : configuration.removed) {
    Fill(ToMasterInfo(server), out.add_removed());
  }
  return out;
}

absl::StatusOr<raft::ChangeRequest> ReadChangeRequest(
    const ::jfs::jindo::ChangeMastersRequestProto& in, uint16_t rpc_port) {
  raft::ChangeRequest request = {
      .revision = in.revision(), .abort = in.abort(), .as_learners = in.aslearners()};
  for (const auto& added : in.add()) {
    JFS_ASSIGN_OR_RETURN(const net::HostPort peer, ParseAddress(added.address()));
    net::HostPort client = {peer.host, rpc_port};
    if (added.has_clientaddress()) {
      JFS_ASSIGN_OR_RETURN(client, ParseAddress(added.clientaddress()));
    }
    request.add.push_back({peer.ToString(), client.ToString()});
  }
  for (const uint64_t node : in.remove()) request.remove.emplace_back(node);
  return request;
}

}  // namespace jfs::master
