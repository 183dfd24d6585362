#include "core/net/forwarding_table.h"

#include <algorithm>

namespace jfs::net {

std::optional<uint64_t> ForwardingTable::Add(NodeId leader, const std::string& user, Micros now) {
  if (leader == NodeId{} || pending_.size() >= kMaxPending) return std::nullopt;
  const auto is_own = [&](const auto& one) { return one.second.user == user; };
  if (static_cast<size_t>(std::ranges::count_if(pending_, is_own)) >= kMaxPendingPerUser)
    return std::nullopt;
  pending_.emplace(next_id_, Pending{leader, now + kTimeout, user});
  return next_id_++;
}

bool ForwardingTable::Remove(NodeId leader, uint64_t id) {
  const auto at = pending_.find(id);
  if (at == pending_.end() || at->second.leader != leader) return false;
  pending_.erase(at);
  return true;
}

std::vector<uint64_t> ForwardingTable::Expire(NodeId leader, Micros now) {
  std::vector<uint64_t> expired;
  for (const auto& [id, call] : pending_) {
    if (call.leader != leader || now >= call.deadline) expired.push_back(id);
  }
  for (const uint64_t id : expired) pending_.erase(id);
  return expired;
}

}  // namespace jfs::net
