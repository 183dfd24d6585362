#include "core/node/raft/change_text.h"

#include <string>

#include "absl/strings/str_cat.h"

namespace jfs::node {
namespace {

std::string ListDeadVoters(const raft::Status& status) {
  std::string text;
  for (const raft::FollowerStatus& follower : status.followers) {
    if (follower.alive || !status.membership.IsVoter(follower.node)) continue;
    const raft::Server* const server = status.membership.configuration.Find(follower.node);
    absl::StrAppend(
        &text, text.empty() ? "" : ", ",
        server != nullptr ? server->address.peer : absl::StrCat("master ", follower.node.value));
  }
  return text;
}

}  // namespace

absl::Status ExplainChange(raft::ChangeOutcome outcome, const raft::Status& status) {
  using Outcome = raft::ChangeOutcome;
  switch (outcome) {
    case Outcome::kBegun:
      break;
    case Outcome::kNotLeader:
    case Outcome::kBusy:
    case Outcome::kStale:
      return absl::AbortedError("the set of masters has changed meanwhile");
    case Outcome::kUnderWay:
      return absl::FailedPreconditionError(
          "another change of the masters is under way: wait for it, or run 'nameraft master "
          "abort'");
    case Outcome::kNothingToDo:
      return absl::InvalidArgumentError("there is nothing to change");
    case Outcome::kDuplicate:
      return absl::AlreadyExistsError(
          "a master is named twice, or two masters would have the same peer or client address. "
          "namespace.backend.raft.join must be each master's own address");
    case Outcome::kBadAddress:
      return absl::InvalidArgumentError("the address of a master is empty or too long");
    case Outcome::kUnknownMaster:
      return absl::NotFoundError("a master to remove is not a member");
    case Outcome::kNoVoter:
      return absl::FailedPreconditionError("no voting master would be left");
    case Outcome::kTooMany:
      return absl::FailedPreconditionError(
          absl::StrCat("a cluster has at most ", raft::Configuration::kMaxServers,
                       " masters, including learners and those that are being replaced"));
    case Outcome::kNoLivingMajority:
      return absl::FailedPreconditionError(
          absl::StrCat("the new set would have no living majority. Down or being repaired: ",
                       ListDeadVoters(status), ". Start or remove those first"));
  }
  return absl::OkStatus();
}

std::string DescribeConfiguration(const raft::Configuration& configuration) {
  constexpr const char* kTransitions[] = {"", ", joining", ", joining", ", leaving"};
  std::string text = absl::StrCat("masters of revision ", configuration.revision, ":");
  for (const raft::Server& server : configuration.servers) {
    absl::StrAppend(&text, " ", server.node.value, "=", server.address.peer,
                    server.voter ? " (voter" : " (learner",
                    kTransitions[static_cast<size_t>(server.transition)], ")");
  }
  return text;
}

}  // namespace jfs::node
