#include "sim/oracle/voter_sets.h"

#include <algorithm>
#include <bit>

#include "core/base/concat.h"
#include "core/raft/codec.h"

namespace jfs::sim {

MasterSet VotersOf(const raft::Configuration& configuration, size_t initial) {
  if (configuration.revision == 0) return (MasterSet{1} << initial) - 1;
  MasterSet voters = 0;
  for (const raft::Server& server : configuration.servers) {
    if (server.voter) voters |= SetOf(server.node);
  }
  return voters;
}

std::vector<MasterSet> VoterSetsOf(const raft::Membership& committed, raft::LogIndex commit,
                                   raft::Term below,
                                   absl::FunctionRef<const raft::Entry*(raft::LogIndex)> entry_at) {
  std::vector<MasterSet> sets = {VotersOf(committed.configuration, committed.members.size())};
  raft::LogIndex index = std::max(commit, committed.as_of);
  while (const raft::Entry* const entry = entry_at(++index)) {
    if (entry->kind != raft::EntryKind::kConfiguration || entry->term >= below) continue;
    sets.push_back(VotersOf(raft::DecodeConfiguration(entry->payload.view()).value(), 0));
  }
  return sets;
}

bool IsMajority(MasterSet some, MasterSet voters) {
  return 2 * std::popcount(some & voters) > std::popcount(voters);
}

std::string DescribeShare(MasterSet some, MasterSet voters) {
  std::string text = Concat(std::popcount(some & voters), " of the voters");
  for (NodeId node(1); SetOf(node) <= voters; ++node) {
    if ((voters & SetOf(node)) != 0) text += Concat(" n", node.value);
  }
  return text;
}

}  // namespace jfs::sim
