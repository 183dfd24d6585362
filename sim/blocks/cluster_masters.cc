#include "sim/blocks/cluster_masters.h"

#include <utility>

#include "absl/strings/str_format.h"

#include "core/base/concat.h"

namespace jfs::sim {
namespace {

using Outcome = node::ClientReply::Outcome;

bool IsAnswered(const node::ClientReply& reply) {
  return reply.outcome == Outcome::kReply && reply.reply.code != ns::Code::kRecoveryMode &&
         reply.reply.code != ns::Code::kSuperseded &&
         reply.reply.code != ns::Code::kRecoveryLoading;
}

}  // namespace

ClusterMasters::ClusterMasters(World* world, Cluster* cluster, uint64_t generation,
                               const blocks::BlockManager::Options& options)
    : world_(world),
      cluster_(cluster),
      generation_(generation),
      options_(options),
      dice_(world, DecisionKey::Of(5100, generation)),
      timer_(world) {}

void ClusterMasters::Start() {
  timer_.Kill();
  timer_.Spawn([this] {
    while (true) {
      for (const NodeId node : cluster_->nodes()) {
        if (const auto manager = ManagerOf(node)) manager->servers().Expire(world_->now());
      }
      Sleep(kSecond);
    }
  });
}

std::shared_ptr<blocks::BlockManager> ClusterMasters::ManagerOf(NodeId node) {
  const Process& process = cluster_->process(node);
  if (!process.running() || process.paused()) return nullptr;
  Manager& known = managers_[node];
  if (known.manager == nullptr || known.run != process.run()) {
    known = {process.run(), std::make_shared<blocks::BlockManager>(options_)};
  }
  known.manager->Follow(process.node().state(), world_->now());
  return known.manager;
}

void ClusterMasters::Heartbeat(const blocks::DataServerInfo& server) {
  for (const NodeId node : cluster_->nodes()) {
    const auto manager = ManagerOf(node);
    if (manager == nullptr || dice_.Fault(FaultKind::kNetDrop, cluster_->config().network.drop)) {
      continue;
    }
    (void)manager->OnHeartbeat(server, world_->now());
    Process& process = cluster_->process(node);
    if (!process.status().serving) continue;
    if (manager->ShowsRollback(server, *process.node().state())) {
      process.Take(
          node::PositionSeen{server.seen.position, "a data server", server.seen.last_stamp});
    }
  }
}

kv::MemoryStore::Map ClusterMasters::Checkpoint(uint64_t master) const {
  const std::vector<NodeId> members = cluster_->members();
  const Process& process = cluster_->process(members[master % members.size()]);
  const bool usable = process.running() && process.status().phase == node::Phase::kRunning &&
                      cluster_->journal() == nullptr;
  return usable ? process.state().store().intact().contents() : rows();
}

std::optional<node::ClientReply> ClusterMasters::Try(NodeId node, const Plan& plan,
                                                     const ns::CallId& id, uint64_t attempt) {
  ns::Caller caller = Superuser();
  caller.address = Concat("contents/call-", id.call, "/try-", attempt);
  Call call;
  if (const auto* const operation = std::get_if<ns::Operation>(&plan)) {
    call = ns::Command{.caller = caller, .call = id, .operation = *operation};
  } else {
    call = ns::ReadRequest{.caller = caller, .query = std::get<ns::Query>(plan)};
  }
  const auto slot = std::make_shared<ReplySlot>();
  cluster_->Submit(node, std::move(call), {}, dice_.Next(), ReplySlot::Filling(slot));
  slot->Await(world_->now() + cluster_->config().client_timeout);
  return std::move(slot->reply);
}

absl::StatusOr<MasterGroup::Answer> ClusterMasters::Ask(Planner plan) {
  const ns::CallId id{absl::StrFormat("sim-contents-%03d", generation_), ++calls_};
  const uint64_t floor = cluster_->clients().Invoked();
  const Micros deadline = world_->now() + cluster_->config().client_give_up_after;
  NodeId node = leader_;
  for (uint64_t attempt = 1; world_->now() < deadline; ++attempt) {
    const std::shared_ptr<blocks::BlockManager> manager = ManagerOf(node);
    const absl::StatusOr<Plan> call = manager ? plan(*manager) : absl::UnavailableError("");
    if (manager && !call.ok() && cluster_->process(node).status().serving) return call.status();
    auto reply = call.ok() ? Try(node, *call, id, attempt) : std::nullopt;
    if (reply.has_value() && IsAnswered(*reply) && ManagerOf(node) == manager) {
      if (std::holds_alternative<ns::Operation>(*call)) {
        cluster_->clients().WriteCompleted(floor, id, *reply);
      } else {
        cluster_->clients().ReadCompleted(floor, *reply);
      }
      leader_ = node;
      return Answer{std::move(reply->reply), manager};
    }
    const bool hinted = reply.has_value() && reply->leader != NodeId();
    node = hinted ? reply->leader : cluster_->After(node);
    Sleep(dice_.Between(10 * kMillisecond, 300 * kMillisecond));
  }
  return absl::UnavailableError("no master has answered");
}

void ClusterMasters::Leave(const std::string& server) {
  for (const NodeId node : cluster_->nodes()) {
    if (const auto manager = ManagerOf(node)) manager->servers().Leave(server);
  }
}

}  // namespace jfs::sim
