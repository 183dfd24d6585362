#include "sim/operator_tier/deployment.h"

#include <utility>

#include "absl/strings/str_format.h"

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {

Deployment::Deployment(World* world, Probes* probes, uint64_t number, uint64_t masters,
                       PlantedBugs bugs)
    : world_(world), probes_(probes), number_(number), bugs_(bugs) {
  options_.generation = options_.disk.generation = number;
  node::Config& config = options_.config;
  config.bugs = bugs;
  config.raft.heartbeat_interval = 250 * kMillisecond;
  config.log.block_bytes = options_.disk.block_bytes;
  config.flush_after_log_bytes = config.log.segment_bytes = 64 << 10;
  // Writers keep their files open without renewing their leases.
  config.file_leases.soft = config.file_leases.hard = 24 * 3600 * kSecond;
  for (uint64_t id = 1; id <= masters; ++id) config.raft.initial_members.emplace_back(id);
  while (masters_.size() < masters) AddMachine();
}

void Deployment::AddMachine() {
  const NodeId id(masters_.size() + 1);
  raft::Config& raft = options_.config.raft;
  options_.config.log.identity.node = raft.self = id;
  raft.joins = id > raft.initial_members.back();
  raft.address = Cluster::AddressOf(id).peer;
  ProcessHost* const host = this;
  masters_.push_back(std::make_unique<Process>(
      world_, probes_, id, options_,
      NodeClock(world_->now(), Micros(1000 * kSecond), TrueTime(*world_)), host));
}

void Deployment::Grow() {
  raft::ChangeRequest request{.initial_addresses = {Cluster::AddressOf(NodeId(1))}};
  while (masters_.size() < 3) {
    AddMachine();
    request.add.push_back(Cluster::AddressOf(masters_.back()->id()));
  }
  Start();
  masters_.front()->Take(node::ChangeMasters{node::CallHandle(), request});
}

WallMillis Deployment::TrueTime(const World& world) {
  return WallMillis(1'700'000'000'000 + world.now().value / kMillisecond);
}

void Deployment::Configure(const node::MirrorConfig& mirror, MirrorService* service) {
  service_ = service;
  options_.config.mirror = mirror;
  for (const auto& master : masters_) master->Configure(mirror);
}

void Deployment::Start() {
  for (const auto& master : masters_) {
    if (master->running()) continue;
    managers_[master->id()] = std::make_shared<blocks::BlockManager>(blocks::BlockManager::Options{
        .recovery = {3 * kSecond, 8 * kSecond, 12 * kSecond}, .gc_delay = kSecond, .bugs = bugs_});
    master->Start();
  }
}

void Deployment::CutPower() {
  for (const auto& master : masters_) master->Kill();
  for (auto& [call, answer] : std::exchange(calls_, {})) std::move(answer)(nullptr);
}

Process* Deployment::leader() const {
  for (const auto& master : masters_) {
    if (master->running() && master->status().serving) return master.get();
  }
  return nullptr;
}

absl::StatusOr<MasterGroup::Answer> Deployment::Ask(Planner plan) {
  const ns::CallId id{absl::StrFormat("deployment-%05d", number_), ++last_call_};
  for (int attempt = 0; attempt < 20; ++attempt) {
    Sleep(attempt == 0 ? kMillisecond : 200 * kMillisecond);
    Process* const master = leader();
    if (master == nullptr) continue;
    const std::shared_ptr<blocks::BlockManager> manager = managers_.at(master->id());
    JFS_ASSIGN_OR_RETURN(const Plan call, plan(*manager));
    const node::CallHandle handle(++last_call_);
    const auto slot = std::make_shared<ReplySlot>();
    calls_[handle] = ReplySlot::Filling(slot);
    if (const auto* const operation = std::get_if<ns::Operation>(&call)) {
      master->Take(node::ClientCommand{handle, {1, Superuser(), id, *operation}});
    } else {
      master->Take(node::ClientRead{handle, {1, Superuser(), std::get<ns::Query>(call)}});
    }
    slot->Await(world_->now() + 2 * kSecond);
    if (slot->reply.has_value() && slot->reply->outcome == node::ClientReply::Outcome::kReply) {
      return Answer{std::move(slot->reply->reply), manager};
    }
  }
  return absl::UnavailableError("no master has answered");
}

void Deployment::Heartbeat(const blocks::DataServerInfo& server) {
  for (const auto& master : masters_) {
    if (!master->running()) continue;
    blocks::BlockManager& manager = *managers_.at(master->id());
    (void)manager.OnHeartbeat(server, world_->now());
    manager.servers().Expire(world_->now());
    if (!master->status().serving) continue;
    if (manager.ShowsRollback(server, *master->node().state())) {
      master->Take(
          node::PositionSeen{server.seen.position, "a data server", server.seen.last_stamp});
    }
  }
}

void Deployment::Leave(const std::string& server) {
  for (const auto& [node, manager] : managers_) manager->servers().Leave(server);
}

ns::Reply Deployment::Query(ns::Query query) const {
  ns::Reply reply;
  CHECK(state().Read(leader()->node().rows(), {1, Superuser(), std::move(query)}, &reply).ok());
  return reply;
}

void Deployment::SendToPeer(NodeId from, node::SendPayload payload) {
  world_->After(200, [this, from, payload = std::move(payload)] {
    masters_[payload.to.value - 1]->Take(node::PeerPayload{from, payload.payload});
  });
}

void Deployment::Stepped(NodeId node, const Master& master, const node::Output& /*output*/) {
  managers_.at(node)->Follow(master.current()->state(), world_->now());
}

void Deployment::CallMirror(NodeId node, uint64_t run, node::CallMirror call) {
  Process* const master = masters_[node.value - 1].get();
  const auto caller = [this, master, run] {
    using enum Tablestore::Caller;
    if (!master->running() || master->run() != run) return kDead;
    return mirror_link_ ? kConnected : kCutOff;
  };
  service_->Call(DecisionKey::Of(5000, number_, node.value, run), call.token.value,
                 std::move(call.request), call.options, caller,
                 [master, run, token = call.token](mirror::StoreOutcome outcome) {
                   if (master->run() == run)
                     master->Take(node::MirrorAnswered{token, std::move(outcome)});
                 });
}

void Deployment::Answered(NodeId /*node*/, uint64_t /*run*/, node::ClientReply reply) {
  if (auto call = calls_.extract(reply.call)) std::move(call.mapped())(&reply);
}

void Deployment::Died(NodeId node, Death death) {
  Violate("stopped", Concat(MasterName(number_, node), ": ", MessageOf(death.status)));
}

}  // namespace jfs::sim
