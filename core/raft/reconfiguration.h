#ifndef CORE_RAFT_RECONFIGURATION_H_
#define CORE_RAFT_RECONFIGURATION_H_

#include <cstdint>
#include <vector>

#include "absl/functional/function_ref.h"

#include "core/raft/types.h"

// The configurations that a change of the set of masters goes through
// (docs/internals/decisions/0028-membership-changes.md). Each is one log entry:
//
//   1. Begin   adds the new masters as learners, and marks those that leave.
//   2. Switch  exchanges the voters, once the new masters have caught up.
//   3. Finish  drops the masters that left. When it is committed, a majority of the new voters
//              durably knows that the switch is committed, and no election needs the old ones.
//
// The marks are part of the configuration, so any leader continues a change.
namespace jfs::raft {

// What an operator asks for.
struct ChangeRequest {
  // Of the configuration that the request was made for. So a delayed copy has no effect.
  uint64_t revision = 0;
  bool abort = false;  // ends the change that is under way; the other fields are ignored
  std::vector<Address> add = {};
  bool as_learners = false;  // the added masters never vote
  std::vector<NodeId> remove = {};
  // The addresses of the members, in their order. Only the first change needs them. Later they
  // count only for a sole member, which no other master depends on, so it may have moved.
  std::vector<Address> initial_addresses = {};
};

enum class ChangeOutcome : uint8_t {
  kBegun,  // the first entry is in the leader's log
  kNotLeader,
  kBusy,   // ask again: an entry about the members is not committed yet, or a transfer runs
  kStale,  // the configuration has another revision
  kUnderWay,
  kNothingToDo,
  kDuplicate,   // of an address, or of a master to remove
  kBadAddress,  // empty or too long
  kUnknownMaster,
  kNoVoter,  // none would be left
  kTooMany,
  kNoLivingMajority,  // among the new voters, even if all added masters come
};

// Returns kBegun and sets `*next`, or why the request is refused. `alive` is asked about voters.
ChangeOutcome BeginChange(const Membership& membership, const ChangeRequest& request,
                          absl::FunctionRef<bool(NodeId)> alive, Configuration* next);
// `leader` keeps its vote even if it leaves. Its successor switches once more.
Configuration SwitchVoters(Configuration configuration, NodeId leader);
Configuration FinishChange(Configuration configuration);

// Returns whether most of the masters that vote after the change are alive.
bool HasLivingMajority(const Configuration& configuration, absl::FunctionRef<bool(NodeId)> alive);

}  // namespace jfs::raft

#endif  // CORE_RAFT_RECONFIGURATION_H_
