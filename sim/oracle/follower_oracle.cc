#include "sim/oracle/follower_oracle.h"

#include <algorithm>
#include <string>
#include <variant>

#include "absl/strings/str_cat.h"

#include "sim/model/text.h"
#include "sim/oracle/reply_match.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {

FollowerOracle::Reads& FollowerOracle::ReadsOf(NodeId node, uint64_t run) {
  Reads& reads = reads_[node];
  if (reads.run != run) reads = {.run = run};
  return reads;
}

void FollowerOracle::Arrived(NodeId node, uint64_t run, node::CallHandle call,
                             const ns::ReadRequest& request, ns::Position seen) {
  ReadsOf(node, run).open.emplace(call, Read{request, seen});
}

void FollowerOracle::AfterStep(NodeId node, uint64_t run, Micros now, bool follows,
                               const node::Output& output) {
  if (!output.fatal.ok()) return;
  std::map<node::CallHandle, Read>& open = ReadsOf(node, run).open;
  for (const node::ClientReply& reply : output.replies) {
    const auto found = open.find(reply.call);
    if (found == open.end()) {
      if (!reply.by_follower) continue;
      Violate("follower-read", absl::StrCat("node ", node.value,
                                            " answers as a follower, but the client did not ask"));
    }
    const Read& read = found->second;
    if (reply.by_follower) {
      CheckAnswer(node, read, reply);
    } else if (follows && reply.outcome == node::ClientReply::Outcome::kNotLeader) {
      probes_->Hit(now >= read.due ? Probe::kFollowerReadsLate : Probe::kFollowerReadsRefused);
    }
    open.erase(found);
  }
  for (auto& [call, read] : open) {
    if (!read.taken && follows) read.due = now + timeout_;
    read.taken = true;
    if (read.due == kNever || std::max(now, output.next_deadline) <= read.due) continue;
    Violate("follower-wait", absl::StrCat("node ", node.value, " lets a read wait for more than ",
                                          timeout_ / kMillisecond, " ms"));
  }
}

void FollowerOracle::CheckAnswer(NodeId node, const Read& read,
                                 const node::ClientReply& reply) const {
  const ns::Position position = reply.reply.position;
  const auto text = [](ns::Position one) {
    return absl::StrCat(one.lineage(), ":", one.sequence());
  };
  if (position < read.seen) {
    Violate("follower-read", absl::StrCat("node ", node.value, " answers at ", text(position),
                                          ", but the client has seen ", text(read.seen)));
  }
  if (reply.reply.code == ns::Code::kRecoveryLoading) {
    Violate("follower-read", absl::StrCat("node ", node.value, " answers during a recovery"));
  }
  uint64_t last = reply.at.index.value;
  while (last < history_->last() && history_->at(last + 1).sequence == position.sequence()) ++last;
  // A token expires without a new position. A follower learns that a little later.
  const bool ages = std::holds_alternative<ns::FindToken>(read.request.query);
  if (!ages && last > reply.at.index.value && last <= history_->last()) {
    const std::string difference = DifferenceOf(reply.reply, history_->Read(last, read.request));
    if (!difference.empty()) {
      Violate("follower-read",
              absl::StrCat(model::TextOf(read.request.query), ": index ", last,
                           " has the same position as ", reply.at.index.value, ": ", difference));
    }
  }
  probes_->Hit(Probe::kFollowerReads);
  if (read.taken) probes_->Hit(Probe::kFollowerReadsWaited);
  if (last < history_->last()) probes_->Hit(Probe::kFollowerReadsOld);
  if (position.lineage() > read.seen.lineage()) probes_->Hit(Probe::kFollowerReadsAcross);
}

}  // namespace jfs::sim
