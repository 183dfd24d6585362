#include "core/node/startup/offline_recovery.h"

#include <algorithm>
#include <utility>

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/kv/overlay.h"
#include "core/node/startup/applied_row.h"

namespace jfs::node {

OfflineRecovery::OfflineRecovery(Options options, kv::StateStore* store, Micros now)
    : options_(std::move(options)),
      store_(store),
      calls_(BatchLimits{}, {.user = "recovery", .superuser = true}),
      coordinator_(options_.mirror, NodeId(1), {NodeId(1)}, &tokens_, PlantedBugs()),
      store_answered_(now) {
  calls_.AddInternal(options_.limits);
}

absl::StatusOr<std::unique_ptr<OfflineRecovery>> OfflineRecovery::Create(Options options,
                                                                         kv::StateStore* store,
                                                                         Micros now) {
  std::unique_ptr<OfflineRecovery> self(new OfflineRecovery(std::move(options), store, now));
  JFS_ASSIGN_OR_RETURN(self->state_, ns::Namespace::Open(*store, PlantedBugs()));
  return self;
}

absl::StatusOr<Output> OfflineRecovery::Step(Micros now, WallMillis wall,
                                             std::vector<MirrorAnswered> answers) {
  for (MirrorAnswered& answer : answers) coordinator_.OnAnswer(std::move(answer), now);
  Output out;
  const MirrorCoordinator::Context context{
      .now = now, .wall = wall, .term = raft::Term(1), .state = state_.get(), .store = store_};
  JFS_RETURN_IF_ERROR(coordinator_.Step(context, &calls_, &out).status());
  out.next_deadline = std::min(coordinator_.next_deadline(), now + kSecond);
  if (calls_.waiting()) out.next_deadline = store_answered_ = now;
  JFS_RETURN_IF_ERROR(ApplyProposals());
  JFS_RETURN_IF_ERROR(CheckProgress(now));
  return out;
}

absl::Status OfflineRecovery::ApplyProposals() {
  while (calls_.waiting()) {
    // No peer can confirm this machine's clock, so the state keeps the time of the mirror.
    const Calls::Proposal proposal = calls_.NextProposal(WallMillis(), 0);
    kv::WriteBatch batch;
    std::vector<ns::Reply> replies;
    const kv::Overlay view(store_, &batch);
    JFS_RETURN_IF_ERROR(state_->Apply(view, ++applied_, proposal.payload.view(), &batch, &replies));
    batch.Put(kAppliedKey, EncodeAppliedRow({.at = {raft::LogIndex(applied_), raft::Term(1)}}));
    JFS_RETURN_IF_ERROR(store_->Write(batch));
  }
  return absl::OkStatus();
}

absl::Status OfflineRecovery::CheckProgress(Micros now) {
  const mirror::LoadStatus load = status();
  for (const std::string& failure : {load.failure, state_->recovery().failure}) {
    if (!failure.empty()) return absl::DataLossError(failure);
  }
  const std::string problem = load.problem + coordinator_.status(*state_).problem;
  if (problem.empty()) store_answered_ = now;
  if (now > store_answered_ + options_.store_timeout) return absl::UnavailableError(problem);
  if (load.phase != mirror::LoadPhase::kWaiting || !problem.empty()) return absl::OkStatus();
  // A forgotten command must not lie in wait, and seal the mirror during the cluster's next
  // restart.
  waiting_since_ = std::min(waiting_since_, now);
  if (now < waiting_since_ + 2 * options_.mirror.load_limits.quiet_time + 5 * kSecond)
    return absl::OkStatus();
  return absl::FailedPreconditionError(Concat("the mirror is still being written by ",
                                              load.waiting_for,
                                              ". Stop its masters, and try again"));
}

mirror::LoadStatus OfflineRecovery::status() const {
  return coordinator_.status(*state_).load.value_or(mirror::LoadStatus());
}

}  // namespace jfs::node
