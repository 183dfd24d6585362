#include "core/raft/types.h"

#include <algorithm>
#include <utility>

namespace jfs::raft {

const Server* Configuration::Find(NodeId node) const {
  const auto found = std::ranges::find(servers, node, &Server::node);
  return found == servers.end() ? nullptr : &*found;
}

std::vector<NodeId> Configuration::voters() const {
  std::vector<NodeId> nodes;
  for (const Server& server : servers) {
    if (server.voter) nodes.push_back(server.node);
  }
  return nodes;
}

bool Configuration::changing() const {
  return std::ranges::any_of(
      servers, [](const Server& server) { return server.transition != Transition::kNone; });
}

bool Membership::Contains(const Member& member) const {
  return std::find(members.begin(), members.end(), member) != members.end();
}

bool Membership::Includes(NodeId node) const {
  return std::ranges::find(members, node, &Member::node) != members.end();
}

bool Membership::IsVoter(NodeId node) const {
  const Server* const server = configuration.Find(node);
  return server != nullptr ? server->voter : Includes(node);
}

std::vector<NodeId> Membership::voters() const {
  std::vector<NodeId> nodes;
  for (const Member& member : members) {
    if (IsVoter(member.node)) nodes.push_back(member.node);
  }
  return nodes;
}

void Membership::Reconfigure(Configuration next) {
  const std::vector<Member> before = std::exchange(members, {});
  for (const Server& server : next.servers) {
    const auto known = std::ranges::find(before, server.node, &Member::node);
    members.push_back(known != before.end() ? *known : Member{server.node, Incarnation{}});
  }
  configuration = std::move(next);
}

}  // namespace jfs::raft
