#include "core/node/read_queue.h"

#include <utility>
#include <variant>

#include "core/base/check.h"
#include "core/base/overload.h"

namespace jfs::node {
namespace {

constexpr char kNoState[] = "This master has no state at present.";
constexpr char kUnreadable[] = "This master cannot read its state.";

// Returns how much of Config::read_rows_per_step a reply uses.
uint64_t RowsOf(const ns::Reply& reply) {
  const auto blocks = [](const std::vector<ns::BlockLocations>& locations) {
    uint64_t rows = 0;
    for (const ns::BlockLocations& one : locations) rows += one.blocks.size();
    return rows;
  };
  return 1 +
         std::visit(Overload{
                        [&](const ns::Listing& listing) -> uint64_t {
                          return listing.entries.size() + blocks(listing.locations);
                        },
                        [](const ns::BlockLocations& one) -> uint64_t { return one.blocks.size(); },
                        [](const ns::OpenFileList& list) -> uint64_t { return list.files.size(); },
                        [](const auto&) -> uint64_t { return 0; },
                    },
                    reply.value);
}

void RejectRead(const StepContext& step, CallHandle call) {
  step.out->replies.push_back(
      {.call = call, .outcome = step.refusal(), .leader = step.raft.leader});
}

}  // namespace

void ReadQueue::Add(const StepContext& step, const ClientRead& read) {
  if (read.seen == ns::Position{} || !FollowerMayAnswer(read.request.query) || step.leads()) {
    new_.push_back({.call = read.call, .request = read.request});
  } else if (!step.running() || read.request.ns == 0) {
    Redirect(step, read.call, kNoState);
  } else if (read.seen.lineage() > applier_->state()->position().lineage()) {
    // This master may belong to a cluster that was replaced, and would then wait in vain.
    Redirect(step, read.call, "The client has seen a later generation of the cluster.");
  } else if (!follower_reads_.Add(step.now, read)) {
    Redirect(step, read.call, "Too many reads wait at this master.");
  }
}

bool ReadQueue::Execute(const StepContext& step, const ns::ReadRequest& request, ns::Reply* reply,
                        Served* served) const {
  const ns::Namespace& state = *applier_->state();
  if (absl::Status status = state.Read(applier_->rows(), request, reply); !status.ok()) {
    served->status = Annotate("cannot read the state", status);
    return false;
  }
  const auto* const query = std::get_if<ns::GetBlockLocations>(&request.query);
  const auto* const found = std::get_if<ns::BlockLocations>(&reply->value);
  if (query == nullptr || found == nullptr) return true;
  const uint64_t precision = state.limits().access_time_precision_millis;
  if (precision != 0 && step.wall.value > found->atime.value + precision) {
    served->accessed.push_back({request.ns, found->file_id, query->path});
  }
  return true;
}

Micros ReadQueue::NextDeadline(Micros now) const {
  return HasReady() ? now : follower_reads_.NextDeadline(now, applier_->state()->position());
}

void ReadQueue::ReadStatus(NodeStatus* status) const {
  status->leader_reads = served_as_leader_;
  status->follower_reads = served_as_follower_;
  status->follower_reads_refused = redirected_;
  status->observes = FollowerReadsEnabled();
}

// ---- Linearizable reads ----

std::optional<raft::ReadRequested> ReadQueue::RequestReadIndex() {
  if (new_.empty()) return std::nullopt;
  ++last_id_;
  requested_.emplace(last_id_, std::exchange(new_, {}));
  return raft::ReadRequested{last_id_, raft::ReadRequested::Kind::kLease};
}

raft::ReadRequested ReadQueue::RequestHeartbeats(NodeId follower) {
  ++last_id_;
  requested_.try_emplace(last_id_);
  return {last_id_, raft::ReadRequested::Kind::kConfirm, follower};
}

void ReadQueue::OnReadIndex(const StepContext& step, const raft::ReadOutcome& outcome) {
  const auto request = requested_.extract(outcome.id);
  CHECK(!request.empty()) << "second outcome of read " << outcome.id;
  for (Read& read : request.mapped()) {
    if (outcome.ready && step.phase != Phase::kStateLost) {
      read.by_lease = outcome.by_lease;
      indexed_.emplace(outcome.index, std::move(read));
    } else {
      RejectRead(step, read.call);
    }
  }
}

bool ReadQueue::HasReady() const {
  return !indexed_.empty() && indexed_.begin()->first <= applier_->applied().index;
}

ReadQueue::Served ReadQueue::ServeLeaderReads(const StepContext& step, Renew renew) {
  const ns::Namespace& state = *applier_->state();
  Served served;
  for (uint64_t rows = 0; HasReady() && rows < config_.read_rows_per_step;) {
    const Read read = std::move(indexed_.extract(indexed_.begin()).mapped());
    ClientReply reply{.call = read.call, .at = applier_->applied(), .by_lease = read.by_lease};
    if (!read.renew.empty()) {
      if (!renew(read.call, read.renew)) reply.outcome = ClientReply::Outcome::kNotReady;
      reply.reply.position = state.position();
    } else if (applier_->InRecovery() && state.recovery().state == ns::RecoveryState::kNone) {
      // The namespace does not know about the recovery until its start is replicated.
      reply.reply.code = ns::Code::kRecoveryLoading;
      reply.reply.arguments = {"0"};
      reply.reply.position = state.position();
    } else if (!applier_->InRecovery() && (read.request.ns == 0 || !state.has_namespaces())) {
      reply.outcome = ClientReply::Outcome::kNotReady;
    } else if (Execute(step, read.request, &reply.reply, &served)) {
      ++served_as_leader_;
    } else {
      RejectRead(step, read.call);
      break;
    }
    rows += RowsOf(reply.reply);
    step.out->replies.push_back(std::move(reply));
  }
  return served;
}

void ReadQueue::RejectIndexed(const StepContext& step) {
  for (const auto& [index, read] : indexed_) RejectRead(step, read.call);
  indexed_.clear();
}

// ---- Follower reads ----

bool ReadQueue::FollowerReadsEnabled() const {
  if (config_.raft.initial_members.size() == 1) return false;
  // Only the leader knows in time how far the mirror is.
  if (config_.mirror.wait && !config_.bugs.Has(PlantedBug::kF03FollowerIgnoresMirror)) return false;
  return applier_->state() == nullptr || !applier_->InRecovery();
}

const char* ReadQueue::WhyNotReadable(const StepContext& step) const {
  if (!step.running()) return kNoState;
  if (!FollowerReadsEnabled()) return "Only the leader answers reads in this mode.";
  if (step.leads()) return "This master has begun to lead.";
  // An election usually ends within this time, so reads continue during a failover.
  const bool fresh = state_age_.IsYoungerThan(2 * config_.raft.election_timeout, step.now);
  if (fresh && applier_->state()->has_namespaces()) return nullptr;
  return "This master is cut off, or far behind.";
}

ReadQueue::Served ReadQueue::ServeFollowerReads(const StepContext& step) {
  state_age_.NoteApplied(applier_->applied().index);
  Served served;
  if (follower_reads_.empty()) return served;
  if (const char* why = WhyNotReadable(step); why != nullptr) {
    for (const CallHandle call : follower_reads_.TakeAll()) Redirect(step, call, why);
    return served;
  }
  const ns::Position position = applier_->state()->position();
  for (uint64_t rows = 0; !follower_reads_.empty() && rows < config_.read_rows_per_step;) {
    const std::optional<ClientRead> read = follower_reads_.TakeReady(position);
    if (!read.has_value()) break;
    ClientReply reply{.call = read->call, .at = applier_->applied(), .by_follower = true};
    if (!Execute(step, read->request, &reply.reply, &served)) {
      Redirect(step, read->call, kUnreadable);
      return served;
    }
    ++served_as_follower_;
    rows += RowsOf(reply.reply);
    step.out->replies.push_back(std::move(reply));
  }
  if (follower_reads_.empty()) return served;
  for (const CallHandle call : follower_reads_.TakeLate(step.now)) {
    Redirect(step, call, "This master does not have yet what the client has seen.");
  }
  // With committed entries left to apply, the next step may bring all that is needed.
  served.wants_commit = !applier_->has_backlog() && follower_reads_.DecideToAsk(step.now, position);
  return served;
}

void ReadQueue::RedirectUnreadable(const StepContext& step) {
  for (const CallHandle call : follower_reads_.TakeAll()) Redirect(step, call, kUnreadable);
}

void ReadQueue::Redirect(const StepContext& step, CallHandle call, const char* why) {
  ++redirected_;
  ClientReply refusal{
      .call = call, .outcome = ClientReply::Outcome::kNotLeader, .leader = step.raft.leader};
  refusal.reply.arguments = {why};
  step.out->replies.push_back(std::move(refusal));
}

}  // namespace jfs::node
