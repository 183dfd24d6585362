#include "core/node/mirror_wait.h"

#include <iterator>
#include <utility>
#include <vector>

namespace jfs::node {

void MirrorWait::EndStep(Micros now, const Progress& progress, Output* out) {
  const uint64_t mirrored = progress.mirrored;
  if (!behind_ || mirrored >= mark_) {
    // New calls behind the backlog that has made it late would all be late again.
    draining_ = late_ && !draining_;
    behind_ = progress.last > mirrored;
    mark_ = progress.last;
    marked_at_ = now;
  }
  late_ = behind_ && (draining_ || now >= marked_at_ + kTimeout);
  problem_ = progress.problem;

  std::vector<ClientReply> replies = std::exchange(out->replies, {});
  for (ClientReply& reply : replies) {
    const bool exempt = exempt_.erase(reply.call) != 0 ||

                        (!reply.by_lease && bugs_.Has(PlantedBug::kJ01AnswerBeforeAppend));
    const uint64_t needs = progress.is_log ? progress.last : reply.reply.position.sequence();
    const bool told = reply.outcome == ClientReply::Outcome::kReply;
    if (exempt || !told || needs <= mirrored) {
      out->replies.push_back(std::move(reply));
    } else {
      held_.emplace(needs, std::move(reply));
    }
  }
  const bool all = late_ && bugs_.Has(PlantedBug::kA14LateAnswersLeave);
  const auto end = all ? held_.end() : held_.upper_bound(mirrored);
  for (auto at = held_.begin(); at != end; ++at) out->replies.push_back(std::move(at->second));
  held_.erase(held_.begin(), end);
  if (progress.leads && !late_) return;
  for (const auto& [sequence, reply] : held_) out->replies.push_back(Refusal(reply.call));
  held_.clear();
  if (progress.leads) return;
  exempt_.clear();
  behind_ = late_ = draining_ = false;
}

ClientReply MirrorWait::Refusal(CallHandle call) const {
  ClientReply refusal{.call = call, .outcome = ClientReply::Outcome::kNotMirrored};
  if (!problem_.empty()) refusal.reply.arguments = {problem_};
  return refusal;
}

Micros MirrorWait::next_deadline() const {
  return behind_ && !late_ && !held_.empty() ? marked_at_ + kTimeout : kNever;
}

}  // namespace jfs::node
