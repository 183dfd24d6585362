#include "cli/admin/scratch_clone.h"

#include <poll.h>

#include <utility>
#include <variant>
#include <vector>

#include "core/base/planted_bug.h"
#include "core/base/status_macros.h"
#include "core/kv/overlay.h"
#include "core/node/applied_row.h"
#include "net/event_loop.h"
#include "os/notified_queue.h"
#include "os/posix.h"
#include "os/wall_clock.h"
#include "server/master/config/storage_options.h"

namespace jfs::cli {

ScratchClone::ScratchClone(node::MirrorConfig config, std::unique_ptr<storage::RocksdbState> store)
    : config_(std::move(config)),
      store_(std::move(store)),
      calls_(node::BatchLimits{}, {.user = "rehearsal", .superuser = true}),
      coordinator_(config_, NodeId(1), {NodeId(1)}, &tokens_, PlantedBugs()) {}

absl::StatusOr<std::unique_ptr<ScratchClone>> ScratchClone::Create(const node::MirrorConfig& config,
                                                                   const std::string& path) {
  JFS_RETURN_IF_ERROR(os::MakeDirectory(path));
  JFS_ASSIGN_OR_RETURN(auto store, storage::RocksdbState::Open(master::StateOptions({}).state, path,
                                                               /*create=*/true));
  std::unique_ptr<ScratchClone> clone(new ScratchClone(config, std::move(store)));
  JFS_ASSIGN_OR_RETURN(clone->state_, ns::Namespace::Open(*clone->store_, PlantedBugs()));
  return clone;
}

absl::StatusOr<bool> ScratchClone::ApplyProposals() {
  const bool any = calls_.waiting();
  while (calls_.waiting()) {
    const node::Calls::Proposal proposal = calls_.NextProposal(os::WallNow(), 0);
    kv::WriteBatch batch;
    std::vector<ns::Reply> replies;
    const kv::Overlay view(store_.get(), &batch);
    JFS_RETURN_IF_ERROR(state_->Apply(view, ++applied_, proposal.payload.view(), &batch, &replies));
    batch.Put(node::kAppliedKey, node::EncodeAppliedRow({}));
    JFS_RETURN_IF_ERROR(store_->Write(batch));
  }
  return any;
}

absl::Status ScratchClone::Load(storage::MirrorClient* client, Duration timeout,
                                absl::FunctionRef<void(const ns::RecoveryRecord&)> progress) {
  const auto answers = std::make_shared<os::NotifiedQueue<node::MirrorAnswered>>();
  Micros last_good = net::EventLoop::Now();
  while (state_->recovery().state != ns::RecoveryState::kFinished) {
    const Micros now = net::EventLoop::Now();
    for (node::MirrorAnswered& answer : answers->Take())
      coordinator_.OnAnswer(std::move(answer), now);
    node::Output out;
    const node::MirrorCoordinator::Context context{
        .now = now, .term = raft::Term(1), .state = state_.get(), .store = store_.get()};
    JFS_RETURN_IF_ERROR(coordinator_.Step(context, &calls_, &out).status());
    for (node::CallMirror& call : out.mirror) {
      client->Call(std::get<mirror::ObjectRequest>(std::move(call.request)),
                   [answers, token = call.token](mirror::ObjectOutcome outcome) {
                     answers->Push(node::MirrorAnswered{token, std::move(outcome)});
                   });
    }
    JFS_ASSIGN_OR_RETURN(const bool applied, ApplyProposals());
    progress(state_->recovery());
    const mirror::LoadStatus load =
        coordinator_.status(*state_).load.value_or(mirror::LoadStatus());
    for (const std::string& failure : {load.failure, state_->recovery().failure}) {
      if (!failure.empty()) return absl::DataLossError(failure);
    }
    if (applied || load.problem.empty()) last_good = now;
    if (now > last_good + timeout) return absl::UnavailableError(load.problem);
    if (applied || coordinator_.next_deadline() <= now) continue;
    pollfd ready{.fd = answers->event_fd(), .events = POLLIN};
    poll(&ready, 1, /*timeout=*/100);
  }
  return absl::OkStatus();
}

}  // namespace jfs::cli
