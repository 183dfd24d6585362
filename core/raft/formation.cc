#include "core/raft/formation.h"

#include <algorithm>
#include <string>
#include <utility>

#include "core/base/codec.h"
#include "core/base/hash.h"

namespace jfs::raft {

Membership MakeRecord(std::vector<Member> members, EntryId first) {
  std::sort(members.begin(), members.end(),
            [](const Member& a, const Member& b) { return a.node < b.node; });
  std::string bytes;
  Encoder encoder(&bytes);
  for (const Member& member : members) {
    encoder.U64(member.node.value);
    encoder.U64(member.incarnation.value);
  }
  if (first != EntryId{}) {
    encoder.U64(first.index.value);
    encoder.U64(first.term.value);
  }
  // Zero means "not formed".
  const uint64_t id = std::max<uint64_t>(Hash64(bytes), 1);
  return {.cluster = ClusterId(id),
          .as_of = first.index,
          .as_of_term = first.term,
          .members = std::move(members)};
}

bool FoundsAnotherCluster(const Member& from, const Hello& hello, const Membership& own) {
  const EntryId brings = hello.formed.as_of_entry();
  if (hello.formed.formed() || brings == EntryId{}) return false;
  if (!own.formed() || !own.Includes(from.node) || hello.locked.cluster == own.cluster)
    return false;
  return !own.Contains(from) || own.as_of_entry() != brings;
}

Formation::Formation(Member self, EntryId brings, std::vector<NodeId> initial_members)
    : self_(self), brings_(brings), initial_members_(std::move(initial_members)) {}

void Formation::Heard(const Member& from, const Hello& hello) {
  if (!std::binary_search(initial_members_.begin(), initial_members_.end(), from.node)) return;
  peers_[from.node] = {.incarnation = from.incarnation,
                       .brings = hello.formed.as_of_entry(),
                       .locked = hello.locked};
}

NodeId Formation::Rival() const {
  if (brings_ == EntryId{}) return NodeId{};
  for (const auto& [node, peer] : peers_) {
    if (peer.brings != EntryId{}) return node;
  }
  return NodeId{};
}

std::vector<NodeId> Formation::Missing() const {
  std::vector<NodeId> missing;
  for (const NodeId node : initial_members_) {
    if (node != self_.node && !peers_.contains(node)) missing.push_back(node);
  }
  return missing;
}

std::optional<Membership> Formation::Lock() const {
  for (const auto& [node, peer] : peers_) {
    if (!peer.locked.formed() || !peer.locked.Contains(self_)) continue;
    // A cluster that begins without the entries of this node would lose them.
    if (brings_ == EntryId{} || peer.locked.as_of_entry() == brings_) return peer.locked;
  }
  std::vector<Member> members;
  EntryId first = brings_;
  for (NodeId node : initial_members_) {
    if (node == self_.node) {
      members.push_back(self_);
      continue;
    }
    const auto peer = peers_.find(node);
    if (peer == peers_.end()) return std::nullopt;
    // The peer's lock names this node with another disk, which was lost. Let the others form the
    // cluster and admit this disk.
    if (peer->second.locked.formed()) return std::nullopt;
    members.push_back({.node = node, .incarnation = peer->second.incarnation});
    if (peer->second.brings == EntryId{}) continue;
    if (first != EntryId{}) return std::nullopt;
    first = peer->second.brings;
  }
  return MakeRecord(std::move(members), first);
}

bool Formation::Formed(const Membership& locked) const {
  size_t locks = 0;
  for (const Member& member : locked.members) {
    if (member == self_) {
      ++locks;
      continue;
    }
    const auto peer = peers_.find(member.node);
    if (peer == peers_.end()) return false;
    if (peer->second.incarnation != member.incarnation) continue;
    if (peer->second.locked != locked) return false;
    ++locks;
  }
  return locks > locked.members.size() / 2;
}

}  // namespace jfs::raft
