#ifndef SIM_ORACLE_VOTER_SETS_H_
#define SIM_ORACLE_VOTER_SETS_H_

#include <cstdint>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"

#include "core/raft/types.h"

// Who may decide, as oracles compute it. They do not use raft::Quorum.
namespace jfs::sim {

// A bit for each master, from the lowest one for master 1.
using MasterSet = uint32_t;
constexpr MasterSet SetOf(NodeId node) { return MasterSet{1} << (node.value - 1); }

// The voters of the first `initial` masters after this configuration.
MasterSet VotersOf(const raft::Configuration& configuration, size_t initial);
// Returns the voters of a master's committed configuration, and those of each later one in its log
// before the term `below`. `entry_at` returns null beyond the log.
std::vector<MasterSet> VoterSetsOf(const raft::Membership& committed, raft::LogIndex commit,
                                   raft::Term below,
                                   absl::FunctionRef<const raft::Entry*(raft::LogIndex)> entry_at);

bool IsMajority(MasterSet some, MasterSet voters);
// For example "2 of the voters n1 n2 n5".
std::string DescribeShare(MasterSet some, MasterSet voters);

}  // namespace jfs::sim

#endif  // SIM_ORACLE_VOTER_SETS_H_
