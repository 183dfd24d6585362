#include "sim/cluster/cluster.h"

#include <algorithm>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"

#include "core/base/check.h"
#include "core/base/hash.h"
#include "core/base/overload.h"
#include "core/node/startup/log_conversion.h"
#include "core/node/startup/startup.h"
#include "core/ots/exchange.h"
#include "sim/disk/carry_out.h"
#include "sim/model/text.h"
#include "sim/oracle/corrupt_log.h"
#include "sim/oracle/durability.h"
#include "sim/oracle/reply_match.h"
#include "sim/oracle/violation.h"
#include "sim/oracle/voter_sets.h"

namespace jfs::sim {
namespace {

constexpr uint64_t kReleasedFeatureLevel = ns::kMigrationFeatureLevel;

std::vector<NodeId> NodesOf(const RunConfig& config) {
  std::vector<NodeId> nodes;
  for (int i = 1; i <= config.nodes; ++i) nodes.push_back(NodeId(static_cast<uint64_t>(i)));
  return nodes;
}

NetworkOptions NetworkOf(const RunConfig& config, uint64_t generation) {
  NetworkOptions options = config.network;
  options.generation = generation;
  return options;
}

// Quorum durability is verified at one acknowledgement in so many: it reads whole logs.
constexpr uint64_t kDurabilityInterval = 16;
// An operator would notice so many failed CHECKs, even if clients do not.
constexpr uint64_t kManyAborts = 5;
// The clients are as far away as a master, plus a little.
constexpr Duration kClientDelay = 100;

// Who is told by this answer that he has a file open now; null: nobody.
const std::string* OpenedFor(const Call& call, const node::ClientReply& reply) {
  const auto* command = std::get_if<ns::Command>(&call);
  if (command == nullptr || reply.reply.code != ns::Code::kOk) return nullptr;
  if (const auto* create = std::get_if<ns::Create>(&command->operation)) {
    return &create->client_name;
  }
  if (const auto* append = std::get_if<ns::Append>(&command->operation)) {
    return &append->client_name;
  }
  return nullptr;
}

std::string DescribeOutcome(const node::ClientReply& reply) {
  static constexpr const char* kNames[] = {"reply",    "not leader", "not ready", "busy",
                                           "disk low", "unknown",    "too large", "not mirrored"};
  if (reply.outcome != node::ClientReply::Outcome::kReply) {
    return kNames[static_cast<size_t>(reply.outcome)];
  }
  return absl::StrCat("at ", reply.at.index.value, " ", AnswerText(reply.reply));
}

}  // namespace

Cluster::Cluster(World* world, Probes* probes, const RunConfig& config, uint64_t generation,
                 MirrorService* service)
    : world_(world),
      probes_(probes),
      config_(config),
      generation_(generation),
      service_(service),
      network_(world, probes, NetworkOf(config, generation), this),
      painter_(world, generation),
      history_(config.options.bugs, probes),
      clients_(&history_, probes),
      followers_(&history_, probes, config.node.follower_reads.timeout),
      raft_oracle_(&history_, probes, config.node.raft.snapshot_pin_bytes >= (256 << 20)),
      file_leases_(config.node.file_leases.hard, {kMaxClockRatePpm, 1'000'000}) {
  if (config.node.journal.has_value()) {
    journal_ = std::make_unique<JournalOracle>(&history_, probes, config.node.journal->lease);
    service_->WatchFence([this](const mirror::Fence& fence) { SeeFence(fence); });
  }
  for (int i = 0; i < config.nodes; ++i) AddMachine();
}

NodeId Cluster::AddMachine() {
  const NodeId id = nodes_.emplace_back(nodes_.size() + 1);
  standings_.emplace_back();
  excuses_.push_back(0);
  left_down_.push_back(false);
  clients_cut_.emplace_back();
  tablestore_cut_.emplace_back();
  const std::vector<NodeId> initial = NodesOf(config_);
  ProcessOptions options;
  options.config = config_.node;
  options.generation = generation_;
  options.config.raft.self = id;
  options.election_timeouts = config_.election_timeouts;
  options.config.raft.initial_members = initial;
  options.config.raft.joins = id > initial.back();
  options.config.raft.address = AddressOf(id).peer;
  options.config.log.identity.node = id;
  if (config_.one_long_log && id == initial.back()) options.config.flush_after_log_bytes *= 16;
  options.disk = config_.disk;
  options.disk.generation = generation_;
  options.state = config_.state;
  options.turn_high = config_.turn_high;
  options.reply_high = config_.reply_high;
  options.send_crash = config_.send_crash;
  options.checks_are_crashes = !config_.options.core_checks;
  // Each machine booted at another time and shows another wall clock.
  const uint64_t base =
      world_->Between(Stream::kClock, DecisionKey::Of(id.value, 1), 1, 10'000'000);
  const uint64_t wall = world_->Between(Stream::kClock, DecisionKey::Of(id.value, 2), 0, 2000);
  NodeClock clock(world_->now(), Micros(base * kSecond), WallMillis(1'700'000'000'000 + wall));
  processes_.push_back(
      std::make_unique<Process>(world_, probes_, id, std::move(options), clock, this));
  return id;
}

raft::Address Cluster::AddressOf(NodeId node) {
  return {absl::StrCat("n", node.value), absl::StrCat("c", node.value)};
}

bool Cluster::IsMember(NodeId node) const {
  const raft::Configuration& committed = history_.configuration();
  return committed.revision == 0 ? node.value <= static_cast<uint64_t>(config_.nodes)
                                 : committed.Find(node) != nullptr;
}

std::vector<NodeId> Cluster::members() const {
  std::vector<NodeId> members = nodes_;
  std::erase_if(members, [this](NodeId node) { return !IsMember(node); });
  return members;
}

NodeId Cluster::After(NodeId node) const {
  do {
    node = NodeId(node.value % nodes_.size() + 1);
  } while (!IsMember(node));
  return node;
}

Cluster::~Cluster() = default;

void Cluster::StartAll() {
  for (const NodeId node : nodes_) {
    const Duration delay =
        world_->Between(Stream::kNemesis, DecisionKey::Of(node.value, 77), 0, 500 * kMillisecond);
    world_->After(delay, [this, node] { StartIfDown(node); });
  }
}

void Cluster::StartIfDown(NodeId node) {
  if (starts_held_ || left_down_[node.value - 1] || process(node).running()) return;
  process(node).Start();
}

void Cluster::Crash(NodeId node, Duration restart_after) {
  if (process(node).running()) probes_->Hit(Probe::kCrashes);
  process(node).Kill();
  network_.CloseAll(node);
  DropPending(node);
  world_->After(restart_after, [this, node] { StartIfDown(node); });
}

void Cluster::NoteDestroyed(NodeId node) {
  destroyed_ = true;
  victim_ = node;
}

void Cluster::ForgetDisk(NodeId node) {
  raft_oracle_.ForgetDisk(node);
  promises_.ForgetDisk(node);
}

bool Cluster::Listening(NodeId node) const { return process(node).running(); }

node::PeerHello Cluster::Hello(NodeId from, NodeId to, node::Lane lane) const {
  node::PeerHello hello = process(from).HelloTo(to, lane);
  hello.configuration_hash = Hash64(absl::StrCat(config_.nodes, " masters"));
  if (process(from).running()) {
    const node::NodeStatus& status = process(from).status();
    if (status.raft.membership.configuration.revision > 0) hello.configuration_hash = 0;
    if (process(from).master().current() == nullptr) hello.feature_level = kReleasedFeatureLevel;
  }
  return hello;
}

void Cluster::Deliver(NodeId to, node::PeerPayload payload) {
  painter_.SeeDelivered(payload.from, to, payload.payload);
  if (mixed()) {
    upgrades_.Delivered(world_->now(), to, process(to).run(), payload.from,
                        payload.feature_level == kReleasedFeatureLevel);
  }
  process(to).Take(std::move(payload));
}

void Cluster::SendToPeer(NodeId from, node::SendPayload payload) {
  if (payload.to == NodeId() || payload.to.value > nodes_.size() || payload.to == from) {
    Violate("send", absl::StrCat("node ", from.value, " sends to node ", payload.to.value));
  }
  painter_.SeeSent(payload.payload);
  wire_tap_.SeeSent(process(from), payload.payload);
  if (mixed()) CountAcrossVersions(from, payload);
  network_.Send(from, payload.to, payload.lane, std::move(payload.payload));
}

void Cluster::CountAcrossVersions(NodeId from, const node::SendPayload& payload) {
  if (!process(payload.to).running()) return;
  const Master& sender = process(from).master();
  const bool to_old = process(payload.to).master().current() == nullptr;
  if ((sender.current() == nullptr) == to_old) return;
  if (payload.lane == node::Lane::kSnapshot) probes_->Hit(Probe::kSnapshotsAcross);
  if (payload.lane == node::Lane::kAppend && sender.status().raft.role == raft::Role::kLeader) {
    probes_->Hit(to_old ? Probe::kEntriesToOld : Probe::kEntriesToNew);
  }
}

void Cluster::Stepped(NodeId node, const Master& master, const node::Output& output) {
  const node::NodeStatus& status = master.status();
  world_->Note(HashCombine(status.raft.term.value, status.raft.last_index.value));
  world_->Note(HashCombine(status.raft.commit.value, status.state_hash));
  if (world_->tracing() && !output.replies.empty()) {
    world_->Trace(MasterName(generation_, node),
                  absl::StrCat("term ", status.raft.term.value, " commit ",
                               status.raft.commit.value, " applied ", status.raft.applied.value,
                               " last ", status.raft.last_index.value));
  }
  for (const Event& event : output.events) {
    // Known by their words alone; a probe that has stayed at zero shows that the words changed.
    if (absl::StartsWith(event.text, "truncated a torn write")) probes_->Hit(Probe::kTornTails);
    if (absl::StrContains(event.text, "is ahead of")) probes_->Hit(Probe::kStateAheadOfLog);
    if (absl::StartsWith(event.text, node::kOldLog)) probes_->Hit(Probe::kOldEntriesSkipped);
  }
  Process& stepped = process(node);
  painter_.SeeStep(node, stepped.run(), status.raft);
  // Without Raft, a candidate takes calls as a leader does.
  const auto leads = [&](raft::Role role) {
    return role == raft::Role::kLeader || (journal_ != nullptr && role == raft::Role::kCandidate);
  };
  const bool follows =
      !leads(status.raft.role) && !leads(std::get<raft::Role>(standings_[node.value - 1]));
  const std::tuple standing(status.raft.role, status.phase,
                            journal_ ? raft::LogIndex() : status.raft.membership.as_of);
  if (std::exchange(standings_[node.value - 1], standing) != standing) {
    if (on_turning_point_) on_turning_point_(node);
    if (journal_ == nullptr) CheckMembers(node, status);
  }
  if (journal_ != nullptr) {
    if (!output.fatal.ok()) return;
    journal_->AfterStep(node, stepped.node(), status, stepped.state().store().intact());
    journal_->CheckLease(node, stepped.node(), stepped.LocalNow());
  } else {
    wire_tap_.AfterStep(stepped);
    raft_oracle_.AfterStep(world_->now(), stepped.LocalNow(), node, stepped.run(), master);
    clocks_.Shows(node, stepped.clock().Wall(world_->now()), world_->now());
    clocks_.SeeTerm(status.raft.term.value, world_->now());
    promises_.AfterStep(node, master);
    if (mixed()) upgrades_.AfterStep(world_->now(), node, stepped.run(), master);
    SeeCommitted();
    CheckFlushed(node, status);
    CheckDirectoryChanges(node, output);
    if (master.current() != nullptr) SeeMirror(node, *master.current());
  }
  for (const node::ClientReply& reply : output.replies) SeeAnswer(node, reply);
  followers_.AfterStep(node, stepped.run(), stepped.LocalNow(), follows, output);
}

void Cluster::SeeAnswer(NodeId node, const node::ClientReply& reply) {
  if (reply.outcome != node::ClientReply::Outcome::kReply || RefusedUnread(reply)) return;
  const auto found = pending_.find(PendingKey(node, process(node).run(), reply.call));
  if (found == pending_.end()) return;
  Pending& pending = found->second;
  // A renewal writes no journal entry, so a master may answer it before it has applied any.
  const bool journaled = journal_ != nullptr && !(std::holds_alternative<Renewal>(pending.call) &&
                                                  reply.reply.position.sequence() == 0);
  pending.place = journaled ? journal_->FindPlace(node, reply.at.index) : reply.at;
  if (const auto* read = std::get_if<ns::ReadRequest>(&pending.call)) {
    if (journal_ != nullptr) journal_->CheckHasFence(node);
    node::ClientReply placed = reply;
    placed.at = pending.place;
    clients_.ReadAnswered(*read, placed);
  } else if (const auto* renewal = std::get_if<Renewal>(&pending.call)) {
    probes_->Hit(Probe::kLeasesRenewed);
    for (const std::string& holder : renewal->holders)
      file_leases_.Renewed(holder, pending.arrived);
  } else if (const std::string* holder = OpenedFor(pending.call, reply)) {
    file_leases_.Renewed(*holder, pending.arrived);
  }
}

void Cluster::SeeFence(const mirror::Fence& fence) {
  if (world_->tracing()) world_->Trace("ots", absl::StrCat("fence: ", mirror::FormatFence(fence)));
  journal_->AfterChange(fence);
  mirrored_ = history_.mutations();
  SeeCommitted();
  for (const auto& one : processes_) {
    if (one->running()) journal_->CheckLease(one->id(), one->node(), one->LocalNow());
  }
}

void Cluster::SeeCommitted() {
  for (; committed_seen_ < history_.last(); ++committed_seen_) {
    const CommittedHistory::Entry& entry = history_.at(committed_seen_ + 1);
    // Masters without Raft do not hear each other's clocks.
    if (!entry.commands.empty() && journal_ == nullptr) {
      clocks_.Committed(committed_seen_ + 1, entry.wall, world_->now());
      clocks_.Elapsed(entry.term.value, entry.elapsed_millis, world_->now());
    }
    for (const CommittedHistory::Command& command : entry.commands) {
      if (const auto* release = std::get_if<ns::ReleaseLease>(&command.command.operation)) {
        if (command.changed) probes_->Hit(Probe::kLeasesReleased);
        file_leases_.Released(*release, command.changed, world_->now());
      }
    }
  }
}

void Cluster::Submit(NodeId to, Call call, ns::Position seen, DecisionKey decision, Answer answer) {
  if (world_->Fault(FaultKind::kNetDrop, DecisionKey(decision).Add(1), config_.network.drop,
                    to.value))
    return;
  Duration delay =
      kClientDelay + world_->Between(Stream::kNetworkDelay, DecisionKey(decision).Add(2),
                                     config_.network.delay_low, config_.network.delay_high);
  if (world_->Fault(FaultKind::kNetReorder, DecisionKey(decision).Add(3), config_.network.reorder,
                    to.value)) {
    delay += world_->Between(Stream::kNetworkDelay, DecisionKey(decision).Add(4), 0,
                             config_.network.late);
  }
  world_->After(delay, [this, to, call = std::move(call), seen, decision,
                        answer = std::move(answer)]() mutable {
    Arrive(to, std::move(call), seen, decision, std::move(answer));
  });
}

void Cluster::Arrive(NodeId to, Call call, ns::Position seen, std::optional<DecisionKey> decision,
                     Answer answer) {
  if (decision && world_->now() < clients_cut_[to.value - 1]) return;
  Process& target = process(to);
  const auto* const command = std::get_if<ns::Command>(&call);
  // The port of an old master does not know a new call, and the client goes on to the next one.
  if (!target.running() || (target.master().current() == nullptr && command != nullptr &&
                            IsNewerThanRelease(*command))) {
    world_->After(kClientDelay,
                  [answer = std::move(answer)]() mutable { std::move(answer)(nullptr); });
    return;
  }
  ++last_handle_;
  const node::CallHandle handle(last_handle_);
  node::Input input;
  if (command != nullptr) {
    input = node::ClientCommand{handle, *command};
  } else if (const auto* renewal = std::get_if<Renewal>(&call)) {
    input = node::RenewLeases{handle, renewal->holders};
  } else {
    const auto& request = std::get<ns::ReadRequest>(call);
    input = node::ClientRead{handle, request, seen};
    if (seen != ns::Position{}) followers_.Arrived(to, target.run(), handle, request, seen);
  }
  // The connection breaks while the command waits. Its answer still shows whether it may happen.
  if (command != nullptr && decision &&
      world_->Fault(FaultKind::kNetDrop, DecisionKey(*decision).Add(7), config_.network.drop,
                    to.value)) {
    const Duration delay =
        world_->Between(Stream::kNetworkDelay, DecisionKey(*decision).Add(8), 0, config_.turn_high);
    world_->After(delay, [&target, handle] {
      if (target.running()) target.Take(node::CancelCommands{{handle}});
    });
  }
  pending_.emplace(PendingKey(to, target.run(), handle),
                   Pending{std::move(call), decision, std::move(answer), world_->now()});
  target.Take(std::move(input));
}

void Cluster::Answered(NodeId node, uint64_t run, node::ClientReply reply) {
  if (reply.call == node::CallHandle()) return;  // Reconfigurer looks at what is committed instead
  const auto at = pending_.find(PendingKey(node, run, reply.call));
  if (at == pending_.end()) {
    Violate("answered-once", absl::StrCat("node ", node.value, " answers call ", reply.call.value,
                                          ", which nobody waits for"));
  }
  const auto taken = pending_.extract(at);
  Pending& pending = taken.mapped();
  if (journal_ != nullptr) reply.at = pending.place;
  const auto* write = std::get_if<ns::Command>(&pending.call);
  using Outcome = node::ClientReply::Outcome;
  world_->Note(HashCombine(reply.call.value, static_cast<uint64_t>(reply.outcome)));
  if (world_->tracing()) {
    world_->Trace(
        MasterName(generation_, node),
        absl::StrCat(write != nullptr
                         ? absl::StrCat(write->caller.address, " ", model::TextOf(write->operation))
                     : std::holds_alternative<Renewal>(pending.call)
                         ? absl::StrCat("renewal by ", std::get<Renewal>(pending.call).holders[0])
                         : model::TextOf(std::get<ns::ReadRequest>(pending.call).query),
                     " => ", DescribeOutcome(reply)));
  }
  if (process(node).config().mirror.wait) CheckAwaited(node, pending.call, reply);
  switch (reply.outcome) {
    case Outcome::kReply:
      if (write != nullptr && reply.at == raft::EntryId{}) {
        // Refused before it was proposed.
        if (!RefusedUnread(reply)) Violate("reply", "a write was answered without a place");
        history_.MustNotHappen(write->caller.address);
        if (reply.reply.code == ns::Code::kMasterTooOld) {
          if (!mixed()) Violate("upgrade", "a master is called too old, but all have one version");
          probes_->Hit(Probe::kTooOldRefused);
        }
      } else if (write != nullptr) {
        ++acknowledged_;
        if (acknowledged_ % kDurabilityInterval == 0) CheckDurable(reply);
      } else if (!reply.by_lease && !reply.by_follower) {
        probes_->Hit(Probe::kConfirmedReads);
      }
      break;
    case Outcome::kUnknown:
      probes_->Hit(Probe::kWritesUnknown);
      break;
    case Outcome::kNotMirrored:
      probes_->Hit(Probe::kNotMirroredRefused);
      break;
    default:
      if (write != nullptr) history_.MustNotHappen(write->caller.address);
      probes_->Hit(write != nullptr ? Probe::kWritesRefused : Probe::kReadsRefused);
      if (reply.outcome == Outcome::kBusy) probes_->Hit(Probe::kBusyRefused);
      if (reply.outcome == Outcome::kDiskLow) probes_->Hit(Probe::kDiskLowRefused);
      if (reply.outcome == Outcome::kDiskLow && write != nullptr &&
          std::holds_alternative<ns::Delete>(write->operation) &&
          process(node).master().current() != nullptr) {
        Violate("disk-low", "a deletion was refused because disks are low");
      }
      break;
  }
  if (!pending.decision) return std::move(pending.answer)(&reply);
  if (world_->now() < clients_cut_[node.value - 1]) return;
  const DecisionKey decision = *pending.decision;
  if (world_->Fault(FaultKind::kNetDrop, DecisionKey(decision).Add(5), config_.network.drop,
                    10 * node.value))
    return;
  const Duration delay =
      kClientDelay + world_->Between(Stream::kNetworkDelay, DecisionKey(decision).Add(6),
                                     config_.network.delay_low, config_.network.delay_high);
  world_->After(delay, [answer = std::move(pending.answer), reply = std::move(reply)]() mutable {
    std::move(answer)(&reply);
  });
}

void Cluster::CallMirror(NodeId node, uint64_t run, node::CallMirror call) {
  if (service_ == nullptr) Violate("mirror", "a call of Tablestore where there is none");
  const DecisionKey who = DecisionKey::Of(5000, generation_, node.value, run);
  if (!mirror::IsRead(call.request) && raft_oracle_.OlderThanALeader(node)) {
    probes_->Hit(Probe::kStaleWriters);
  }
  const node::JobToken token = call.token;
  const auto caller = [this, node, run] {
    using Caller = Tablestore::Caller;
    if (!process(node).running() || process(node).run() != run) return Caller::kDead;
    return world_->now() < tablestore_cut_[node.value - 1] ? Caller::kCutOff : Caller::kConnected;
  };
  service_->Call(
      who, token.value, std::move(call.request), call.options, caller,
      [this, node, run, token, who](mirror::StoreOutcome outcome) {
        auto deliver = [this, node, run, token, outcome = std::move(outcome)]() mutable {
          if (process(node).run() != run) return;
          process(node).Take(node::MirrorAnswered{token, std::move(outcome)});
        };
        const DecisionKey decision = DecisionKey(who).Add(token.value);
        if (!world_->Fault(FaultKind::kTablestoreSlow, decision, {1, 150}, node.value))
          return deliver();
        // A leader with the backend ots steps down after five leases.
        const Duration longest = journal_ ? 7 * config_.node.journal->lease : 6 * kSecond;
        world_->After(world_->Between(Stream::kNemesis, decision, 0, longest), std::move(deliver));
      });
}

void Cluster::SeeMirror(NodeId node, const node::Node& state) {
  if (service_ == nullptr || state.state() == nullptr) return;
  const ns::MirrorRecord& record = state.state()->mirror().record;
  if (record.state == ns::MirrorState::kStale && record.last > stale_since_) {
    stale_since_ = record.last;
    probes_->Hit(Probe::kMirrorStale);
  }
  if (record.begins > backfill_) {
    backfill_ = record.begins;
    probes_->Hit(Probe::kBackfills);
  }
  // Only a leader knows more than the record.
  const bool leads = process(node).status().raft.role == raft::Role::kLeader;
  const node::MirrorStatus status = leads ? state.mirror_status() : node::MirrorStatus();
  if (status.upload && !status.upload->complete && status.upload->tombstones_removed > 0) {
    Violate("mirror", absl::StrCat("node ", node.value,
                                   " removes tombstones during a backfill, "
                                   "which may still send the deleted rows"));
  }
  // Until it is complete, a recovery gets the mirror from before.
  if (record.state == ns::MirrorState::kFilling) return;
  if (status.answers_waiting > 0) probes_->Hit(Probe::kMirrorAwaited);
  uint64_t mirrored = record.mirrored;
  if (status.upload.has_value() && status.upload->complete) {
    mirrored = std::max(mirrored, status.upload->mirrored);
  }
  if (status.synced && mirrored > mirrored_) probes_->Hit(Probe::kMirrorSynced);
  mirrored_ = std::max(mirrored_, mirrored);
}

// What a client hears must survive the loss of all masters.
void Cluster::CheckAwaited(NodeId node, const Call& call, const node::ClientReply& reply) const {
  if (reply.outcome != node::ClientReply::Outcome::kReply) return;
  const auto* write = std::get_if<ns::Command>(&call);
  const bool about_mirror =
      write != nullptr && (std::holds_alternative<ns::BeginBackfill>(write->operation) ||
                           std::holds_alternative<ns::DisableMirror>(write->operation));
  if (about_mirror || std::holds_alternative<Renewal>(call)) return;
  // What a recovery has loaded is in the mirror.
  const ns::Namespace* state = process(node).node().state();
  if (state == nullptr || state->recovery().state != ns::RecoveryState::kNone) return;
  const uint64_t told = reply.reply.position.sequence();
  if (told > mirrored_) {
    Violate("mirror-wait", absl::StrCat("node ", node.value, " tells a client of position ", told,
                                        ", but the mirror only has ", mirrored_));
  }
}

void Cluster::DropPending(NodeId node) {
  for (auto at = pending_.lower_bound(PendingKey(node, 0, node::CallHandle()));
       at != pending_.end() && std::get<0>(at->first) == node;) {
    // The client sees its connection break.
    world_->After(kClientDelay, [answer = std::move(at->second.answer)]() mutable {
      std::move(answer)(nullptr);
    });
    at = pending_.erase(at);
  }
}

void Cluster::CheckDeath(NodeId node, const Death& death) {
  // Such a master asks for an empty disk, and loses nothing by it.
  const bool rotten_replica = journal_ != nullptr && absl::IsDataLoss(death.status) &&
                              process(node).state().store().rotten();
  if (!death.check_failure.empty()) {
    if (++check_failures_ == kManyAborts) {
      Violate("stopped", absl::StrCat("masters abort again and again: ", death.check_failure));
    }
  } else if (rotten_replica) {
    process(node).LoseDisks(DisksLost::kBoth);
  } else if (absl::StrContains(death.status.message(), kStateError)) {
    return;
  } else if (!death.drained && !death.injected && excuses_[node.value - 1] == 0 &&
             !absl::StrContains(death.status.message(), kInjectedDiskError)) {
    Violate("stopped", absl::StrCat("node ", node.value, " stopped without a fault of its disk: ",
                                    death.status.ToString()));
  }
  if (absl::StrContains(death.status.message(), "This master is alone")) {
    Violate("stopped", absl::StrCat("node ", node.value,
                                    " ends because of its state, but others could send it one"));
  }
  if (absl::IsDataLoss(death.status) && !rotten_replica) OperatorMovesLogAway(node, death.status);
  if (absl::IsFailedPrecondition(death.status)) OperatorEmptiesDisk(node, death.status);
}

void Cluster::Died(NodeId node, Death death) {
  network_.CloseAll(node);
  DropPending(node);
  if (world_->tracing()) {
    world_->Trace(MasterName(generation_, node),
                  death.drained
                      ? "drained"
                      : absl::StrCat("ended: ", death.status.ToString(), death.check_failure));
  }
  if (death.drained && !IsMember(node)) probes_->Hit(Probe::kRemovedMastersEnded);
  if (!OperatorUpgrades(node, death.status)) CheckDeath(node, death);
  // Some supervisors are quick.
  const DecisionKey decision = DecisionKey::Of(node.value, process(node).run(), 78);
  const uint64_t shift = world_->Between(Stream::kNemesis, DecisionKey(decision).Add(1), 0, 7);
  const Duration delay =
      world_->Between(Stream::kNemesis, decision, 5 * kMillisecond, (2 * kSecond) >> shift);
  world_->After(delay, [this, node] { StartIfDown(node); });
}

// ---- Disks ----
//
// What the operator does with the disks of a cluster, and what oracles find on them.

void Cluster::OperatorMovesLogAway(NodeId node, const absl::Status& verdict) {
  if (node != victim_) {
    Violate("stopped", absl::StrCat("node ", node.value,
                                    " calls its disk lost, but nothing of it was destroyed: ",
                                    verdict.ToString()));
  }
  process(node).LoseDisks(DisksLost::kLog);
  ForgetDisk(node);
  if (world_->tracing()) {
    world_->Trace(absl::StrCat("!", MasterName(generation_, node)),
                  "the operator moves the log away");
  }
}

// The disk was prepared for this cluster, and has lost its log since. The master asks for this if
// the others have a leader.
void Cluster::OperatorEmptiesDisk(NodeId node, const absl::Status& verdict) {
  if (node != victim_) {
    Violate("stopped", absl::StrCat("node ", node.value,
                                    " asks for an empty disk, but nothing of it was destroyed: ",
                                    verdict.ToString()));
  }
  const bool led = std::any_of(nodes_.begin(), nodes_.end(), [this](NodeId other) {
    return process(other).running() && process(other).status().serving;
  });
  if (!led) return;
  process(node).LoseDisks(DisksLost::kBoth);
  ForgetDisk(node);
  if (world_->tracing()) {
    world_->Trace(absl::StrCat("!", MasterName(generation_, node)),
                  "the operator empties the disk");
  }
}

// A master that was away does not hold the others back. It may then be too old when it returns.
// Or it was upgraded too early, with a state from before the last release.
bool Cluster::OperatorUpgrades(NodeId node, const absl::Status& verdict) {
  if (!mixed()) return false;
  const auto says = [&](const char* text) { return absl::StrContains(verdict.message(), text); };
  if (says(ns::kUpgradeAdvice) && history_.last_old_entry() != 0 && !IsUpgradeFinal()) {
    process(node).Install(config_.options.released);
    return true;
  }
  if (!says("upgrade this master") && !says("start the newer version again")) return false;
  if (!IsUpgradeFinal()) return false;
  process(node).Install(&MakeCurrentMaster);
  return true;
}

log::RecoveredLog Cluster::LogOf(NodeId node) const {
  const Process& holder = process(node);
  absl::StatusOr<log::RecoveredLog> log =
      RecoverFiles(holder.disk().DurableFiles(), holder.config().log);
  if (!log.ok()) {
    Violate("recovery", absl::StrCat("log of node ", node.value,
                                     " cannot be recovered: ", log.status().ToString()));
  }
  return *std::move(log);
}

bool Cluster::BeginAgainWith(NodeId left) {
  const uint64_t last = history_.last();
  if (history_.at(last).state_hash == 0) return false;  // not even a cluster version to go on with
  const raft::EntryId committed = {.index = raft::LogIndex(last), .term = history_.at(last).term};
  if (!Holds(LogOf(left), process(left).state().DurablePosition(), committed)) return false;
  for (const NodeId node : nodes_) {
    process(node).ForgetCopy();
    if (node == left) continue;
    process(node).LoseDisks(DisksLost::kBoth);
    ForgetDisk(node);
  }
  // A backup is a state without a log.
  if (process(left).state().DurablePosition() == committed &&
      world_->Chance(Stream::kNemesis, DecisionKey::Of(last, 79), Ratio{1, 2})) {
    process(left).LoseDisks(DisksLost::kLog);
    ForgetDisk(left);
    probes_->Hit(Probe::kRestores);
  }
  process(left).Rescue();
  raft_oracle_.BeginNewCluster();
  wire_tap_.BeginNewCluster();
  // From now on, all entries of this log are committed.
  const log::RecoveredLog log = LogOf(left);
  const raft::Term term(log.entries.back().term);
  for (const log::LogEntry& entry : log.entries) {
    if (entry.index > last) history_.Observe(left, term, node::FromLog(entry));
  }
  destroyed_ = true;
  return true;
}

void Cluster::CheckFlushed(NodeId node, const node::NodeStatus& status) const {
  const raft::LogIndex durable = process(node).state().DurablePosition().index;
  if (status.phase != node::Phase::kRunning || status.state_durable.index <= durable) return;
  Violate("flush", absl::StrCat("node ", node.value, " may drop its log up to index ",
                                status.state_durable.index.value,
                                ", but its state is only durable up to ", durable.value));
}

void Cluster::CheckMembers(NodeId node, const node::NodeStatus& status) const {
  if (status.phase != node::Phase::kRunning || status.raft.recovering) return;
  const auto row = node::ReadAppliedRow(process(node).state().store().intact()).value();
  // The row has the committed membership, which can be ahead of its own position. Raft sees the
  // entries after that position again.
  if (row && std::min(row->at.index, row->membership.as_of) > status.raft.membership.as_of) {
    Blame("vote", node, "has applied the admission at index ", row->membership.as_of.value,
          ", but counts the disks from before");
  }
}

// Crashes at random times would hardly ever follow one of these.
void Cluster::CheckDirectoryChanges(NodeId node, const node::Output& output) const {
  for (const log::DiskRequest& request : output.disk) {
    if (destroyed_ || !(std::holds_alternative<log::RenameFile>(request.action) ||
                        std::holds_alternative<log::RemoveFile>(request.action))) {
      continue;
    }
    VirtualDisk::Files files = process(node).disk().DurableFiles();
    CarryOut(request, &files);
    const absl::StatusOr<log::RecoveredLog> log = RecoverFiles(files, process(node).config().log);
    if (!log.ok() || log->corrupt) {
      Blame("recovery", node, "renames or removes a file that its log needs after a crash: ",
            log.ok() ? log->corruption : log.status().ToString());
    }
  }
}

void Cluster::CheckIdleLog(NodeId node) const {
  if (destroyed_) return;
  TryErasedTail(process(node).disk().DurableFiles(), process(node).config().log, LogOf(node));
}

void Cluster::CheckDurable(const node::ClientReply& reply) {
  // Once something was destroyed, what disks hold and what they had promised are two things.
  if (destroyed_ || journal_ != nullptr) return;
  probes_->Hit(Probe::kDurabilityChecks);
  MasterSet holding = 0;
  for (const NodeId node : members()) {
    const log::RecoveredLog log = LogOf(node);
    if (log.corrupt) {
      Violate("recovery", absl::StrCat("log of node ", node.value,
                                       " is called corrupt, but nothing was: ", log.corruption));
    }
    if (Holds(log, process(node).state().DurablePosition(), reply.at)) holding |= SetOf(node);
    const DecisionKey decision = DecisionKey::Of(80, generation_, acknowledged_, node.value);
    if (!world_->Fault(FaultKind::kRot, decision, {1, 3}, 100)) continue;
    Random random(world_->Draw(Stream::kOracle, decision));
    const Process& holder = process(node);
    TryCorruptLog(holder.disk().DurableFiles(), process(After(node)).disk().DurableFiles(),
                  holder.config().log, log,
                  node::ReadAppliedRow(holder.state().store().intact()).value(), &random);
  }
  const MasterSet voters = VotersOf(history_.configuration(), static_cast<size_t>(config_.nodes));
  if (!IsMajority(holding, voters)) {
    Violate("quorum-durability",
            absl::StrCat("index ", reply.at.index.value, " of term ", reply.at.term.value,
                         " is acknowledged, but is only on ", DescribeShare(holding, voters)));
  }
}

}  // namespace jfs::sim
