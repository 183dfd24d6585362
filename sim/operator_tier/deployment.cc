#include "sim/operator_tier/deployment.h"

#include <algorithm>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_format.h"

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "sim/blocks/data_server.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {

Deployment::Deployment(World* world, Probes* probes, const FaultPeriods* faults,
                       Histories* histories, uint64_t number, uint64_t masters, const Setup& setup,
                       bool journal)
    : world_(world),
      probes_(probes),
      faults_(faults),
      histories_(histories),
      number_(number),
      bugs_(setup.config.options.bugs),
      network_(world, probes, {.generation = number}, this),
      ports_(world, probes, &network_),
      list_(std::make_shared<net::MasterList>(AddressesAt("masters"))),
      selector_({.masters = list_}, number) {
  options_.generation = options_.disk.generation = number;
  // Faults are active for a small part of a run.
  options_.send_crash = {1, 100};
  options_.state.corrupt = {1, 4};
  node::Config& config = options_.config;
  setup.Tune(&config);
  if (setup.second_volume) config.namespaces.emplace_back(kSecondNamespace);
  if (setup.unfinalized && number == 0) config.limits.version = ns::kVersion040;
  config.bugs = bugs_;
  if (journal) config.journal = {.lease = 3 * kSecond, .look_interval = kSecond / 2};
  config.raft.heartbeat_interval = 250 * kMillisecond;
  config.log.block_bytes = options_.disk.block_bytes;
  config.flush_after_log_bytes = config.log.segment_bytes = 64 << 10;
  config.limits.retry_cache_millis = ClientPorts::kRetryCacheTime / kMillisecond;
  config.retry_cache_bytes_per_user = kRetryCacheShare;
  config.subtree_rows_per_step = kSubtreeRowsPerStep;
  // Writers keep their files open without renewing their leases.
  config.file_leases.soft = config.file_leases.hard = 24 * 3600 * kSecond;
  for (uint64_t id = 1; id <= masters; ++id) config.raft.initial_members.emplace_back(id);
  while (masters_.size() < masters) AddMachine();
  if (journal) AbandonModel();
  ContinueHistory(histories->Begin());
}

void Deployment::ContinueHistory(CommittedHistory* history) {
  if (history != nullptr) oracle_.emplace(world_, probes_, history, &masters_);
}

void Deployment::Rescue(Process* founder) {
  founder->Rescue();
  ContinueHistory(history());  // the new cluster may use earlier terms again
  if (history() != nullptr && !oracle_->OnRescue(*founder)) AbandonModel();
}

NodeId Deployment::AddMachine() {
  const NodeId id(masters_.size() + 1);
  raft::Config& raft = options_.config.raft;
  options_.config.log.identity.node = raft.self = id;
  raft.joins = id > raft.initial_members.back();
  raft.address = Cluster::AddressOf(id).peer;
  ProcessHost* const host = this;
  masters_.push_back(std::make_unique<Process>(
      world_, probes_, id, options_,
      NodeClock(world_->now(), Micros(1000 * kSecond), TrueTime(*world_)), host));
  return id;
}

void Deployment::Grow() {
  raft::ChangeRequest request{.initial_addresses = {Cluster::AddressOf(NodeId(1))}};
  process(NodeId(1)).ConfigureToJoin();
  while (masters_.size() < 3) AddMachine();
  for (const NodeId node : {NodeId(2), NodeId(3)}) {
    request.add.push_back(Cluster::AddressOf(node));
    StartIfDown(node);
  }
  AwaitLeader().Take(node::ChangeMasters{node::CallHandle(), request});
}

void Deployment::Retire(NodeId node) {
  retired_ = node;
  Crash(node, kSecond);
}

WallMillis Deployment::TrueTime(const World& world) {
  return WallMillis(1'700'000'000'000 + world.now().value / kMillisecond);
}

void Deployment::Configure(const node::MirrorConfig& mirror, MirrorService* service) {
  service_ = service;
  options_.config.mirror = mirror;
  for (const auto& master : masters_) master->Configure(mirror);
}

void Deployment::SetSettings(const ns::Settings& settings,
                             const std::map<std::string, std::string>& ports) {
  options_.config.settings = settings;
  options_.config.ports = ports;
  for (const auto& master : masters_) {
    node::Config config = master->config();
    config.settings = settings;
    config.ports = ports;
    master->Configure(config);
  }
}

void Deployment::Exclude(std::set<std::string, std::less<>> names) {
  excluded_ = std::move(names);
  for (const auto& [node, port] : heartbeats_) port.manager()->Exclude(excluded_);
}

void Deployment::ExpectRefusal(NodeId node, const node::Config& wrong) {
  corrected_ = process(node).config();
  process(node).Configure(wrong);
  refusing_ = node;
  Crash(node, kMillisecond);
  faults_->Await("the refusal of a wrong configuration", [this] { return refusing_ == NodeId(); });
}

void Deployment::LeadWith(NodeId node, const node::Config& config) {
  process(node).Configure(config);
  Crash(node, kMillisecond);
  faults_->Await("-transferLeadership", [&] {
    if (leader() != nullptr) leader()->Take(node::TransferLeadership{node});
    return leader() == &process(node);
  });
}

void Deployment::Start() {
  for (const auto& master : masters_) StartIfDown(master->id());
}

void Deployment::StartIfDown(NodeId node) {
  if (process(node).running() || node == retired_) return;
  const blocks::BlockManager::Options options{
      .recovery = {3 * kSecond, 8 * kSecond, FaultPeriods::kGoneTimeout},
      .gc_delay = kSecond,
      .bugs = bugs_};
  heartbeats_.insert_or_assign(node, HeartbeatPort(world_, &process(node), options));
  ManagerOf(node)->Exclude(excluded_);
  ports_.OnStart(&process(node));
  const node::MirrorConfig mirror = process(node).config().mirror;
  if (mirror_link_ || !mirror.bucket || !service_->bucket()->is_directory())
    return process(node).Start();
  node::MirrorConfig unknown = mirror;
  unknown.instance.clear();
  process(node).Configure(unknown);
  process(node).Start();
  process(node).Configure(mirror);
  process(node).Take(node::MirrorIdentified{absl::NotFoundError("it is not mounted")});
  unidentified_.insert(node);
}

void Deployment::SetMirrorLink(bool up) {
  mirror_link_ = up;
  if (!up) return;
  for (const NodeId node : std::exchange(unidentified_, {})) {
    const node::MirrorConfig& mirror = process(node).config().mirror;
    process(node).Take(node::MirrorIdentified{.instance = mirror.instance, .site = mirror.site});
  }
}

void Deployment::CutPower() {
  ++power_cuts_;
  serving_term_ = {};
  for (const auto& master : masters_) {
    master->Kill();
    master->ForgetCopy();  // a rescue may follow
    ports_.OnEnd(master->id());
    network_.CloseAll(master->id());
  }
  network_.LoseAll();
}

void Deployment::Crash(NodeId node, Duration down) {
  process(node).Kill();
  ports_.OnEnd(node);
  network_.CloseAll(node);
  world_->After(down, [this, node, cuts = power_cuts_] {
    if (cuts == power_cuts_) StartIfDown(node);
  });
}

void Deployment::NoteDamage(Process* master, Duration settling_time) {
  damaged_.emplace(master, world_->now() + settling_time, committed_);
}

void Deployment::CheckRepaired() {
  if (damaged_.has_value() && damaged_->CheckRepaired(world_->now(), members())) damaged_.reset();
}

void Deployment::AwaitRepaired() const {
  faults_->Await("the repair of a master",
                 [this] { return !damaged_.has_value() && leader() != nullptr; });
}

std::vector<Process*> Deployment::members() const {
  std::vector<Process*> members;
  for (const auto& master : masters_) {
    if (master->id() != retired_) members.push_back(master.get());
  }
  return members;
}

Process* Deployment::leader() const {
  for (const auto& master : masters_) {
    if (master->running() && master->status().serving &&
        master->status().raft.term >= serving_term_)
      return master.get();
  }
  return nullptr;
}

Process& Deployment::AwaitLeader() const {
  faults_->Await("a leader", [this] { return leader() != nullptr; });
  return *leader();
}

ns::CallId Deployment::NextCallId() {
  return {absl::StrFormat("deployment-%05d", number_), ++last_call_};
}

absl::StatusOr<MasterGroup::Answer> Deployment::Ask(Planner plan) {
  return AskAs(Superuser(), NextCallId(), plan);
}

absl::StatusOr<MasterGroup::Answer> Deployment::AskAs(const ns::Caller& caller,
                                                      const ns::CallId& id, Planner plan,
                                                      ns::NamespaceId ns) {
  const ClientCall call{plan, id, 20 * kSecond, /*declares_retries=*/true, caller, list_.get(), ns};
  net::MasterSelector selector = selector_;
  absl::StatusOr<Answer> answer;
  faults_->Retry([&] {
    answer = CallMasters(world_, &selector, call, [&](const net::HostPort& address, bool retry) {
      return Dial(address, call, retry);
    });
    return !absl::IsUnavailable(answer.status());
  });
  selector_ = std::move(selector);
  return answer;
}

Process* Deployment::FindReachable(const net::HostPort& address) {
  const NodeId node(address.port);
  const bool runs = node.value <= masters_.size() && process(node).running();
  return runs && world_->now() >= cut_off_until_[node] ? &process(node) : nullptr;
}

absl::StatusOr<CallAttempt> Deployment::Dial(const net::HostPort& address, const ClientCall& call,
                                             bool declared_retry) {
  if (FindReachable(address) == nullptr) return CallAttempt();
  const NodeId node(address.port);
  const Process& master = process(node);
  // Only the leader's block manager can plan a call, also one that is forwarded.
  const Process* const planner = master.status().serving ? &master : leader();
  if (planner == nullptr) return CallAttempt();
  CallAttempt attempt{&master, ManagerOf(planner->id())};
  JFS_ASSIGN_OR_RETURN(Plan plan, call.plan(*attempt.manager));
  if (planner->node().state()->recovery().state == ns::RecoveryState::kNone)
    drill_.OnCall(planner->state().store().contents(), TrueTime(*world_), call.caller, plan);
  Submit(node, {std::move(plan), call.id, call.caller, declared_retry, world_->now(), {}, call.ns},
         ReplySlot::Filling(attempt.slot));
  return attempt;
}

void Deployment::Submit(NodeId node, ClientPorts::Call call, Cluster::Answer done) {
  if (history() != nullptr) {
    done = [this, call, floor = oracle_->OnCall(),
            done = std::move(done)](const node::ClientReply* reply) mutable {
      if (reply != nullptr && history() != nullptr) oracle_->OnReply(floor, call, *reply);
      std::move(done)(reply);
    };
  }
  ports_.Accept(node, std::move(call), std::move(done));
}

bool Deployment::CanSpareMaster() const {
  const Process* const first = leader();
  if (first == nullptr || damaged_.has_value() || members().size() != 3) return false;
  return std::ranges::count_if(members(), [first](const auto& master) {
           if (!master->running() || master->paused()) return false;
           const raft::Status& raft = master->status().raft;
           return raft.membership.voters().size() == 3 &&
                  !raft.membership.configuration.changing() && !raft.recovering &&
                  !raft.state_lost && raft.durable >= first->status().raft.commit;
         }) == 3;
}

std::optional<HeartbeatResponse> Deployment::TakeHeartbeat(const net::HostPort& address,
                                                           const blocks::DataServerInfo& server,
                                                           const blocks::CacheReport& cached) {
  const Process* const master = FindReachable(address);
  if (master == nullptr) return std::nullopt;
  std::optional<HeartbeatResponse> response = heartbeats_.at(master->id()).Accept(server, cached);
  if (response.has_value()) response->announced = AnnouncementOf(*master, address.host);
  return response;
}

void Deployment::Leave(const std::string& server) {
  for (const auto& [node, port] : heartbeats_) port.manager()->servers().Leave(server);
}

ns::Reply Deployment::Query(ns::Query query) const {
  ns::Reply reply;
  const node::Node& node = AwaitLeader().node();
  CHECK(node.state()->Read(node.rows(), {1, Superuser(), std::move(query)}, &reply).ok());
  return reply;
}

node::PeerHello Deployment::Hello(NodeId from, NodeId to, node::Lane lane) const {
  return process(from).HelloTo(to, lane);
}

void Deployment::Deliver(NodeId to, node::PeerPayload payload) {
  if (!ports_.OnPeerMessage(payload.from, to, payload.payload.view()))
    process(to).Take(std::move(payload));
}

void Deployment::SendToPeer(NodeId from, node::SendPayload payload) {
  if (history() != nullptr) oracle_->OnSend(process(from), payload.payload);
  network_.Send(from, payload.to, payload.lane, std::move(payload.payload));
}

void Deployment::Stepped(NodeId node, const Master& master, const node::Output& output) {
  for (const Event& event : output.events) {
    if (event.severity == Event::Severity::kError && master.status().serving &&
        ++errors_[{master.status().raft.term, event.text}] > 5)
      Violate("cost", "a leader floods its log with: " + event.text);
  }
  if (master.status().serving) {
    serving_term_ = std::max(serving_term_, master.status().raft.term);
    committed_ = master.status().raft.commit.value;
  }
  if (history() != nullptr) oracle_->OnStep(process(node));
  heartbeats_.at(node).OnStep();
  ports_.OnStep(node);
  CheckCost(process(node));
  if (master.status().yields()) YieldSoon(node);
}

void Deployment::YieldSoon(NodeId node) {
  // A real master looks once a second.
  const Duration delay = world_->Between(
      Stream::kNemesis, DecisionKey::Of(5005, node.value, process(node).run()), 1, kSecond);
  world_->After(delay, [this, node, run = process(node).run()] {
    Process& master = process(node);
    if (!master.running() || master.run() != run || !master.status().yields()) return;
    if (!may_yield_) Violate("stopped", Concat(master.name(), " gives up a disk that is in use"));
    Crash(node, node::NodeStatus::kYieldPause);
    master.LoseDisks(DisksLost::kBoth);
  });
}

size_t Deployment::CountErrors(std::string_view words) const {
  return std::ranges::count_if(errors_, [words](const auto& one) {
    return one.first.second.find(words) != std::string::npos;
  });
}

void Deployment::CheckCost(const Process& master) {
  // From docs/concepts/isolation.md.
  constexpr uint64_t kMostLookups = 2'100 + 30'000;
  // Each byte is in memory several times, in the batch, the outbox and the store.
  constexpr uint64_t kMostWrittenBytes = 4 << 20;
  const node::NodeStatus& status = master.status();
  const uint64_t before = std::exchange(commands_applied_[master.id()], status.commands_applied);
  const uint64_t commands = std::max(status.commands_applied, before + 1) - before;
  const auto [lookups, bytes] = master.state().store().TakeCost();
  if (lookups > commands * kMostLookups)
    Violate("cost", Concat(master.name(), " looks up ", lookups, " rows for ", commands, " calls"));
  // Loading a state is no call.
  if (status.commands_applied > before && bytes > commands * kMostWrittenBytes)
    Violate("cost", Concat(master.name(), " writes ", bytes, " bytes for ", commands, " calls"));
}

void Deployment::CallMirror(NodeId node, uint64_t run, node::CallMirror call) {
  Process* const master = &process(node);
  if (master->config().mirror.load_limits.clone && !mirror::IsRead(call.request))
    Violate("mirror", "a clone writes");
  const auto caller = [this, master, run] {
    using enum Tablestore::Caller;
    if (!master->running() || master->run() != run) return kDead;
    return mirror_link_ ? kConnected : kCutOff;
  };
  ++mirror_requests_;
  service_->Call(DecisionKey::Of(5000, number_, node.value, run), call.token.value,
                 std::move(call.request), call.options, caller,
                 [master, run, token = call.token](mirror::StoreOutcome outcome) {
                   if (master->run() == run)
                     master->Take(node::MirrorAnswered{token, std::move(outcome)});
                 });
}

void Deployment::Answered(NodeId node, uint64_t /*run*/, node::ClientReply reply) {
  ports_.OnReply(node, reply);
}

void Deployment::Died(NodeId node, Death death) {
  const auto says = [&](const char* text) {
    return absl::StrContains(death.status.message(), text);
  };
  if (node == refusing_ && absl::IsFailedPrecondition(death.status)) {
    // The restart after an earlier crash may be due before the operator looks again.
    process(std::exchange(refusing_, NodeId())).Configure(corrected_);
  } else if (damaged_.has_value() && damaged_->id() == node) {
    damaged_->FollowAdvice(death.status, /*led=*/leader() != nullptr);
  } else if (!death.injected && !death.drained && !says(kStateError) && !says(kInjectedDiskError)) {
    Violate("stopped", Concat(MasterName(number_, node), ": ", MessageOf(death.status)));
  }
  Crash(node, kSecond);
}

}  // namespace jfs::sim
