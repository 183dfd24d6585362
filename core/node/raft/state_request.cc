#include "core/node/raft/state_request.h"

#include <algorithm>

#include "absl/strings/str_cat.h"

#include "core/node/snapshot_wire.h"

namespace jfs::node {
namespace {

// raft::FollowerLostState sets a limit for the backoff.
constexpr Duration kMinRequestBackoff = 2 * kSecond;
constexpr Duration kMaxRequestBackoff = 20 * kSecond;

}  // namespace

absl::Status StateRequest::Step(const StepContext& step) {
  const NodeId leader = step.raft.leader;
  // Without a leader, the others may just be down.
  if (leader == NodeId{}) Extend(step.now);
  if (step.now >= deadline_) {
    return absl::UnavailableError(
        absl::StrCat("no master has sent a state for ", kTimeout / kSecond,
                     " s. The next start tries the old one again: ", reason_));
  }
  if (step.now < SendDue(step.now, leader)) return absl::OkStatus();
  backoff_ = leader == sent_to_ ? std::min(2 * backoff_, kMaxRequestBackoff) : kMinRequestBackoff;
  sent_to_ = leader;
  sent_at_ = step.now;
  SendToPeer(leader, StateWanted{}, step.out, Lane::kControl);
  return absl::OkStatus();
}

Micros StateRequest::SendDue(Micros now, NodeId leader) const {
  if (leader == NodeId{} || leader == self_) return kNever;
  return leader == sent_to_ ? sent_at_ + backoff_ : now;
}

Micros StateRequest::NextDeadline(Micros now, NodeId leader) const {
  return std::min(SendDue(now, leader), deadline_);
}

}  // namespace jfs::node
