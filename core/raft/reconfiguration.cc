#include "core/raft/reconfiguration.h"

#include <algorithm>
#include <utility>

namespace jfs::raft {
namespace {

bool VotesAfterChange(const Server& server) {
  return server.transition == Transition::kJoinsAsVoter ||
         (server.voter && server.transition == Transition::kNone);
}

bool Overlap(const Address& a, const Address& b) {
  return a.peer == b.peer || a.client == b.client;
}

bool IsValid(const Address& address) {
  return std::min(address.peer.size(), address.client.size()) > 0 &&
         std::max(address.peer.size(), address.client.size()) <= Address::kMaxBytes;
}

// Drops the servers that `goes` selects, and clears the marks of the others.
Configuration EndChange(Configuration next, absl::FunctionRef<bool(const Server&)> goes) {
  for (Server& server : std::exchange(next.servers, {})) {
    std::vector<Server>& to = goes(server) ? next.removed : next.servers;
    server.transition = Transition::kNone;
    to.push_back(std::move(server));
  }
  while (next.removed.size() > Configuration::kMaxRemoved) next.removed.erase(next.removed.begin());
  next.switched = false;
  ++next.revision;
  return next;
}

void SetAddress(const Address& address, Server* server, Configuration* next) {
  std::erase_if(next->removed, [&](const Server& old) { return Overlap(old.address, address); });
  server->address = address;
}

ChangeOutcome MarkServers(const ChangeRequest& request, Configuration* next) {
  for (const NodeId node : request.remove) {
    const auto server = std::ranges::find(next->servers, node, &Server::node);
    if (server == next->servers.end()) return ChangeOutcome::kUnknownMaster;
    if (server->transition != Transition::kNone) return ChangeOutcome::kDuplicate;
    server->transition = Transition::kLeaves;
  }
  if (next->servers.size() + request.add.size() > Configuration::kMaxServers) {
    return ChangeOutcome::kTooMany;
  }
  for (const Address& address : request.add) {
    const auto overlaps = [&](const Server& server) { return Overlap(server.address, address); };
    if (std::ranges::any_of(next->servers, overlaps)) return ChangeOutcome::kDuplicate;
    next->servers.push_back(
        {++next->last_node, /*voter=*/false,
         request.as_learners ? Transition::kJoinsAsLearner : Transition::kJoinsAsVoter});
    SetAddress(address, &next->servers.back(), next);
  }
  if (!std::ranges::all_of(next->servers, IsValid, &Server::address)) {
    return ChangeOutcome::kBadAddress;
  }
  return std::ranges::any_of(next->servers, VotesAfterChange) ? ChangeOutcome::kBegun
                                                              : ChangeOutcome::kNoVoter;
}

}  // namespace

ChangeOutcome BeginChange(const Membership& membership, const ChangeRequest& request,
                          absl::FunctionRef<bool(NodeId)> alive, Configuration* next) {
  const Configuration& now = membership.configuration;
  if (request.revision != now.revision) return ChangeOutcome::kStale;
  if (request.abort) {
    if (!now.changing()) return ChangeOutcome::kNothingToDo;
    // After the switch, only a former leader can be left to remove. It stays then.
    *next = now.switched ? FinishChange(now)
                         : EndChange(now, [](const Server& server) { return server.joins(); });
    return ChangeOutcome::kBegun;
  }
  if (now.changing()) return ChangeOutcome::kUnderWay;
  if (request.add.empty() && request.remove.empty()) return ChangeOutcome::kNothingToDo;
  *next = now;
  if (next->revision++ == 0) {
    if (request.initial_addresses.size() != membership.members.size()) {
      return ChangeOutcome::kBadAddress;
    }
    for (size_t i = 0; i < membership.members.size(); ++i) {
      next->last_node = membership.members[i].node;
      next->servers.push_back({.node = next->last_node, .address = request.initial_addresses[i]});
    }
  } else if (next->servers.size() == 1 && request.initial_addresses.size() == 1) {
    SetAddress(request.initial_addresses[0], &next->servers[0], next);
  }
  const ChangeOutcome marked = MarkServers(request, next);
  if (marked != ChangeOutcome::kBegun) return marked;
  const auto will_live = [&](NodeId node) { return !membership.Includes(node) || alive(node); };
  return HasLivingMajority(*next, will_live) ? marked : ChangeOutcome::kNoLivingMajority;
}

Configuration SwitchVoters(Configuration configuration, NodeId leader) {
  for (Server& server : configuration.servers) {
    if (server.node != leader) server.voter = VotesAfterChange(server);
  }
  configuration.switched = true;
  ++configuration.revision;
  return configuration;
}

Configuration FinishChange(Configuration configuration) {
  return EndChange(std::move(configuration), [](const Server& server) {
    return server.transition == Transition::kLeaves && !server.voter;
  });
}

bool HasLivingMajority(const Configuration& configuration, absl::FunctionRef<bool(NodeId)> alive) {
  int balance = 0;
  for (const Server& server : configuration.servers) {
    if (VotesAfterChange(server)) balance += alive(server.node) ? 1 : -1;
  }
  return balance > 0;
}

}  // namespace jfs::raft
