#include "server/master/node_driver.h"

#include <algorithm>

#include "absl/strings/str_cat.h"

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/node/backends/factory.h"
#include "core/node/raft/settings_agreement.h"
#include "os/wall_clock.h"
#include "server/master/config/master_set.h"
#include "server/master/config/storage_options.h"
#include "server/master/log_events.h"
#include "spdlog/spdlog.h"

namespace jfs::master {
namespace {

// Many clients make about ten writes in this time.
constexpr Duration kSpareAppendInterval = 10 * kMillisecond;
// A master that is restarted gets the missing entries from the logs of the others. With 64 MiB in a
// segment, this is enough for a minute of full load. Without those entries, it needs a copy of the
// whole state.
constexpr uint64_t kKeptSegments = 4;
// Those entries may be spread over many more segments, above all after restarts. Then fewer stay.
constexpr uint64_t kMaxSegments = 6;
// While a copy of the state is on its way, the log has to be kept from its position on. If the log
// exceeds this, the copy is useless when it arrives.
constexpr uint64_t kSegmentsForSnapshots = 16;

// Data servers learn of a new master with their next heartbeat, and must have reported to it before
// it leads.
constexpr Duration kPromotionDelay = 4 * kSecond;
// The first byte of a payload with a ForwardingProto.
constexpr char kForwardingPayload = 16;

// Masters on one host differ in their first port, which clients find in one list.
std::string PortSetting(const Config& config, size_t listener) {
  return listener == 0
             ? Concat(node::kPortSetting, "namespace.rpc.port (the first of jfs.namespaces)")
             : Concat(node::kPortSetting, "port ", config.namespaces[listener].rpc_port);
}

node::Config MakeNodeConfig(const Config& from, const storage::MetaDirectory& meta,
                            uint64_t block_bytes) {
  node::Config config;
  config.raft.self = from.self;
  for (size_t i = 1; from.self == from.place && i <= from.masters.size(); ++i) {
    config.raft.initial_members.push_back(NodeId(i));
  }
  config.raft.joins = from.joins || from.self != from.place;
  config.raft.address = from.own_peer.ToString();
  config.raft.promotion_delay = kPromotionDelay;
  config.raft.election_timeout = from.election_timeout;
  for (size_t* const bytes : {&config.raft.uncommitted_bytes, &config.raft.unapplied_bytes,
                              &config.raft.unstable_bytes, &config.raft.cached_bytes})
    *bytes = from.FitToMemory(*bytes);
  config.raft.heartbeat_interval = from.heartbeat_interval;
  config.raft.spare_append_interval = kSpareAppendInterval;
  config.raft.trailing_bytes = kKeptSegments * from.log_segment_bytes;
  config.raft.caches_without_followers = false;
  config.raft.snapshot_pin_bytes = kSegmentsForSnapshots * from.log_segment_bytes;
  // Zero means "none" in an incarnation.
  config.log.identity = {meta.first_number(), Incarnation(TrueRandom() | 1)};
  config.disk_is_copy = meta.copied();
  config.log.segment_bytes = from.log_segment_bytes;
  config.log.block_bytes = block_bytes;
  config.flush_after_log_bytes = from.log_segment_bytes;
  config.max_log_bytes = kMaxSegments * from.log_segment_bytes;
  if (from.backend == Backend::kOts) config.journal = mirror::FollowLimits{};
  config.namespaces.clear();
  for (const NamespaceConfig& ns : from.namespaces) config.namespaces.push_back(ns.name);
  config.settings = from.cluster_settings;
  config.unnamed_safeguards = from.unnamed_safeguards;
  for (size_t i = 0; i < from.namespaces.size(); ++i)
    config.ports[PortSetting(from, i)] = from.namespaces[i].name;
  config.directory_cache_size = from.directory_cache_entries;
  config.limits = from.limits;
  config.file_leases.hard = from.lease_hard_limit;
  config.mirror = MakeNodeMirrorConfig(from.mirror);
  // As a NameNode's: the superuser is who runs it.
  config.self = {FindOwnUser(from.security), {from.superuser_group}, true, ""};
  return config;
}

}  // namespace

absl::StatusOr<std::unique_ptr<NodeDriver>> NodeDriver::Open(const Config* config,
                                                             storage::MetaDirectory* meta,
                                                             net::EventLoop* loop) {
  std::unique_ptr<NodeDriver> self(new NodeDriver(config, meta, loop));
  JFS_ASSIGN_OR_RETURN(self->devices_, NodeDevices::Open(*config, *meta, loop, &self->inputs_));
  // The node would do it too, but silently. It also knows what to do about other errors.
  if (absl::Status built = BuildIndexes(self->devices_->store()); absl::IsCancelled(built))
    return built;
  for (size_t i = 0; i < config->namespaces.size(); ++i)
    self->port_settings_.push_back(PortSetting(*config, i));
  self->node_ =
      node::MakeNode(MakeNodeConfig(*config, *meta, self->devices_->log_disk().block_bytes()),
                     self->devices_->store(), net::EventLoop::Now(), TrueRandom());
  if (config->audit.level != AuditConfig::Level::kOff) {
    JFS_ASSIGN_OR_RETURN(self->audit_, AuditLog::Open(config->audit, self->node_.get(),
                                                      config->namespaces.size() > 1));
    self->calls_ = OpenCalls(&self->audit_->trail());
    spdlog::info(Concat("the audit log is ", config->audit.path));
  }
  self->resolver_ = std::make_unique<net::Resolver>(loop);
  if (config->masters.size() > 1 || config->joins) {
    JFS_RETURN_IF_ERROR(self->ListenForPeers(*config));
  }
  return self;
}

NodeDriver::~NodeDriver() { loop_->Cancel(timer_); }

absl::Status NodeDriver::ListenForPeers(const Config& config) {
  net::PeerTransport::Options options = MakePeerOptions(config_);
  for (const MasterInfo& master : ListMasters(config_, {})) {
    if (master.node != config_.self) options.peers.push_back({master.node, master.address});
  }
  Receiver* const receiver = this;
  auto peers = std::make_unique<net::PeerTransport>(loop_, resolver_.get(), receiver, options);
  JFS_RETURN_IF_ERROR(peers->Listen({config_.security.peer_bind_host, config.own_peer.port}));
  peers_ = std::move(peers);
  own_peer_ = config.own_peer;
  if (cluster_.has_value()) peers_->SetIdentity(node_->status().incarnation, *cluster_);
  return absl::OkStatus();
}

// ---- The set of masters ----

absl::Status NodeDriver::PrepareForPeers() {
  const raft::Membership& membership = node_->status().raft.membership;
  const bool changed = membership.configuration.revision > 0;
  if (changed && membership.members.size() > 1) return absl::OkStatus();
  // Formation needs all masters of initial-conf, so one that refuses prevents it for good.
  JFS_ASSIGN_OR_RETURN(const Config now, hooks_.read_config());
  if (now.joins && (changed || now.place == config_.place)) {
    if (peers_ != nullptr && now.own_peer == own_peer_) return absl::OkStatus();
    // The transport depends only on the port, and stays in use if a new one cannot be opened.
    if (peers_ == nullptr || now.own_peer.port != own_peer_.port) {
      JFS_RETURN_IF_ERROR(ListenForPeers(now));
    }
    own_peer_ = now.own_peer;
    return changed ? FollowMasters(membership) : absl::OkStatus();
  }
  const uint16_t port = own_peer_.port != 0 ? own_peer_.port : 8103;
  return absl::FailedPreconditionError(Concat(
      "first add the line namespace.backend.raft.join=",
      net::HostPort{own_peer_.host, port}.ToString(),
      " to the file of this master, and the same with its own peer address to that of each other "
      "one. That needs no restart. Without it, emptied disks would form a second cluster"));
}

void NodeDriver::ChangeMasters(raft::ChangeRequest request, Done done) {
  for (const MasterInfo& master : ListMasters(config_, node_->status().raft.membership)) {
    const net::HostPort& peer = master.node == config_.self ? own_peer_ : master.address;
    request.initial_addresses.push_back({peer.ToString(), master.client.ToString()});
  }
  inputs_.push_back(node::ChangeMasters{calls_.Add(std::move(done)), std::move(request)});
}

std::string NodeDriver::FindLinkFailure(NodeId peer) const {
  if (peers_ == nullptr) return "this master has no peer port";
  const net::PeerTransport::LaneStats lane = peers_->stats(peer, node::Lane::kControl);
  return lane.connected ? "" : lane.failure.empty() ? "not connected yet" : lane.failure;
}

absl::Status NodeDriver::FollowMasters(const raft::Membership& membership) {
  const raft::Configuration& configuration = membership.configuration;
  net::MasterSet set = {membership.cluster.value, configuration.revision};
  std::vector<net::PeerTransport::Peer> peers;
  std::vector<std::string> hosts;
  for (const MasterInfo& master : ListMasters(config_, membership)) {
    set.members.push_back(master.client);
    hosts.insert(hosts.end(), {master.address.host, master.client.host});
    if (master.node != config_.self) {
      peers.push_back({master.node, master.address});
    } else if (membership.members.size() > 1) {
      JFS_RETURN_IF_ERROR(CheckOwnAddresses(master, config_, own_peer_));
    }
  }
  for (const raft::Server& server : configuration.removed) {
    const MasterInfo master = ToMasterInfo(server);
    set.removed.push_back(master.client);
    if (master.node != config_.self) peers.push_back({master.node, master.address, true});
  }
  JFS_RETURN_IF_ERROR(meta_->KeepNumber(config_.self));
  if (peers_ == nullptr && own_peer_.port != 0) JFS_RETURN_IF_ERROR(ListenForPeers(config_));
  config_.security.masters->Set(std::move(hosts));
  if (peers_ != nullptr) peers_->SetPeers(std::move(peers));
  announced_->Learn(std::move(set), /*served=*/true);
  hooks_.on_masters();
  return absl::OkStatus();
}

// ---- Inputs ----

void NodeDriver::OnPayload(const node::PeerHello& hello, SharedBytes payload) {
  stalls_.OnHeard(hello.from, serving(), net::EventLoop::Now());
  if (hello.from == node_->leader())
    older_leader_ = hello.feature_level < ns::kNewestVersion ? hello.from : NodeId{};
  if (payload.view().starts_with(kForwardingPayload))
    return OnForwarding(hello.from, payload.view().substr(1));
  inputs_.push_back(node::PeerPayload{hello.from, std::move(payload), hello.feature_level});
}

void NodeDriver::OnForwarding(NodeId from, std::string_view bytes) {
  // Removed masters may connect, too, but must not speak for clients.
  const std::vector<MasterInfo> masters = ListMasters(config_, node_->status().raft.membership);
  if (!running() || std::ranges::count(masters, from, &MasterInfo::node) == 0) return;
  Forwarding message;
  if (!message.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()))) return;
  if (message.has_call() && !stalls_.AllowsForwarding(from, net::EventLoop::Now())) {
    message.clear_content();
    SendForwarding(from, message);
    return;
  }
  hooks_.on_forwarding(from, message);
}

NodeId NodeDriver::ForwardingTarget() const {
  const NodeId leader = node_->leader();
  if (state() == nullptr || peers_ == nullptr || !peers_->Hears(leader)) return {};
  return stalls_.AllowsForwarding(leader, net::EventLoop::Now()) ? leader : NodeId{};
}

bool NodeDriver::SendForwarding(NodeId to, const Forwarding& message) {
  // On this lane, clients cannot delay heartbeats or log entries.
  return peers_ != nullptr &&
         peers_->Send(to, node::Lane::kSnapshot,
                      SharedBytes(kForwardingPayload + message.SerializeAsString()));
}

void NodeDriver::Submit(ns::Command command, CallContext context, Done done) {
  node::ClientCommand input =
      calls_.Add(net::EventLoop::Now(), std::move(command), context, std::move(done));
  if (context.internal || context.paced) return inputs_.push_back(std::move(input));
  write_shares_.Add(std::move(input), &inputs_);
}

void NodeDriver::Submit(ns::ReadRequest read, ns::Position seen, CallContext context, Done done) {
  inputs_.push_back(calls_.Add(std::move(read), seen, context, std::move(done)));
}

void NodeDriver::RenewLeases(std::vector<std::string> holders, Done done) {
  inputs_.push_back(node::RenewLeases{calls_.Add(std::move(done)), std::move(holders)});
}

void NodeDriver::Drain() {
  draining_ = true;
  inputs_.push_back(node::Drain{});
}

// ---- A step and its effects ----

void NodeDriver::Step() {
  if (!running()) return;
  const Micros now = net::EventLoop::Now();
  if (!std::exchange(started_, true)) return Perform(node_->Start(now));
  if (inputs_.empty() && now < deadline_) return;
  if (node::CancelCommands cancel = calls_.TakeDisconnected(now); !cancel.calls.empty()) {
    Answer(write_shares_.Cancel(cancel));
    inputs_.push_back(std::move(cancel));
  }
  node::Output output = node_->Step(now, os::WallNow(), inputs_);
  inputs_.clear();
  Perform(std::move(output));
  step_times_.Add(net::EventLoop::Now() - now);
}

void NodeDriver::Perform(node::Output output) {
  const storage::JobRunner& jobs = devices_->jobs();
  if (output.fatal.ok() && !jobs.failed().ok()) output.fatal = jobs.failed();
  const bool reconfigured = output.reconfigured;
  node::Perform(std::move(output), this);
  if (!running()) return;
  UpdateIdentity(reconfigured);
}

void NodeDriver::LogUpgrade() {
  const UpgradeState upgrade = UpgradeStateOf(*this);
  if (upgrade == UpgradeState::kUnknown) return;
  const bool upgrading = upgrade == UpgradeState::kOpen;
  if (std::exchange(upgrading_, upgrading) == upgrading) return;
  spdlog::info(upgrading ? "the upgrade is not finalized, so newer features are off"
                         : "the upgrade is finalized");
}

void NodeDriver::Report(const std::vector<Event>& events) { LogEvents(events); }

void NodeDriver::Fail(absl::Status fatal) {
  // Otherwise it would come back, and lead with that state until it meets the corruption again.
  if (absl::IsDataLoss(fatal) && config_.backend == Backend::kOts) devices_->DistrustState();
  fatal_ = std::move(fatal);
  loop_->Stop();
}

void NodeDriver::Send(node::SendPayload send) {
  if (peers_ != nullptr) peers_->Send(send.to, send.lane, std::move(send.payload));
}

void NodeDriver::Answer(std::vector<node::ClientReply> replies) {
  hooks_.before_replies();
  for (const node::ClientReply& reply : replies) write_shares_.OnReply(reply.call, &inputs_);
  calls_.Answer(net::EventLoop::Now(), std::move(replies),
                [this] { return node_->LeaseValid(net::EventLoop::Now()); });
  // A callback may have submitted again. The empty task starts the next loop iteration at once.
  if (!inputs_.empty()) loop_->Post([] {});
}

void NodeDriver::EndDrained() {
  if (!draining_ && !node_->status().raft.removed) return;
  if (draining_) spdlog::info("shutting down");
  loop_->Stop();
}

void NodeDriver::WakeAt(Micros deadline) {
  deadline_ = deadline;
  loop_->Cancel(timer_);
  timer_ = {};
  if (deadline == kNever) return;
  // The timer only causes a loop iteration, which ends with Step. One that is due already lets
  // sockets be read first.
  timer_ = loop_->At(deadline, [] {});
}

void NodeDriver::UpdateIdentity(bool reconfigured) {
  if (reconfigured) {
    const absl::Status followed = FollowMasters(node_->status().raft.membership);
    if (!followed.ok()) return Fail(followed);
  }
  // Neither changes once the cluster is formed. Without Raft, masters that begin together each try
  // a cluster id of their own, and only that of a serving leader is certain.
  if (identity_final_) return;
  const node::NodeStatus status = node_->status();
  if (status.phase == node::Phase::kRecovering || status.phase == node::Phase::kStopped) return;
  const ClusterId cluster = status.raft.membership.cluster;
  identity_final_ = config_.backend == Backend::kOts ? status.serving : cluster != ClusterId{};
  if (cluster_ == cluster) return;
  cluster_ = cluster;
  AcceptPlace();
  if (peers_ != nullptr) peers_->SetIdentity(status.incarnation, cluster);
  hooks_.on_cluster(cluster);
}

bool NodeDriver::AwaitsLeader() {
  // After that, this master is more likely cut off, and its clients should try the others.
  constexpr Duration kLongestWait = kSecond;
  const bool follows = !serving() && peers_ != nullptr && peers_->Hears(node_->leader());
  const bool lost = std::exchange(followed_, follows) && !follows;
  if (follows || serving() || draining_) {
    awaits_leader_until_ = {};
    return false;
  }
  if (lost) {
    awaits_leader_until_ = net::EventLoop::Now() + kLongestWait;
    loop_->At(awaits_leader_until_, [] {});
  }
  return net::EventLoop::Now() < awaits_leader_until_;
}

void NodeDriver::AcceptPlace() {
  if (!meta_->copied() || !node_->status().counts()) return;
  const absl::Status accepted = meta_->AcceptPlace();
  if (!accepted.ok()) spdlog::warn(MessageOf(accepted));
}

// ---- What the node knows ----

ns::NamespaceId NodeDriver::NamespaceOf(uint32_t listener) const {
  if (node_->state() == nullptr) return 0;
  const ns::NamespaceId own =
      node_->state()->FindNamespace(config_.namespaces[listener].name).value_or(0);
  // Clients of this port mean the namespace that the other masters serve there.
  const uint64_t agreed = node_->state()->setting(port_settings_[listener]);
  return agreed == 0 || agreed == own ? own : 0;
}

protocol::LocalState NodeDriver::Local(ns::NamespaceId ns) const {
  const node::NodeStatus status = node_->status();
  protocol::LocalState local;
  if (node_->state() != nullptr) local.trash_minutes = node_->state()->setting(ns::kTrashSetting);
  using Role = protocol::LocalState::Role;
  if (status.phase == node::Phase::kRecovering) {
    local.role = Role::kStarting;
  } else {
    local.role = status.serving ? Role::kLeader : Role::kFollower;
  }
  local.observes = status.observes;
  local.finalized = UpgradeStateOf(*this) == UpgradeState::kFinalized;
  local.leader_is_older = older_leader_ != NodeId{} && older_leader_ == node_->leader();
  if (const std::optional<ns::Namespace::Totals> sums = TotalsOf(state(), ns)) {
    local.used = sums->bytes;
    local.capacity = sums->bytes;
    local.safe_mode = InSafeMode(*state(), ns);
    const ns::PolicyStatus policies = state()->policies(ns);
    local.has_policies = policies.state == ns::PolicyStatus::State::kEnforced && !policies.partial;
    const ns::Namespace::FaultCounts faults = node_->state()->block_faults();
    local.missing_blocks = faults.missing;
    local.corrupt_blocks = faults.corrupt;
    local.incomplete_blocks = faults.incomplete;
  }
  return local;
}

std::optional<ns::Reply> NodeDriver::Recovering() const {
  const node::NodeStatus status = node_->status();
  const ns::RecoveryRecord recovery = node_->mirror_status().recovery;
  const bool to_begin = config_.mirror.recovery && recovery.state == ns::RecoveryState::kNone &&
                        status.position.sequence() == 0;
  if (status.raft.role != raft::Role::kLeader) return std::nullopt;
  ns::Reply refusal;
  refusal.position = status.position;
  if (to_begin || recovery.state == ns::RecoveryState::kLoading) {
    refusal.code = ns::Code::kRecoveryLoading;
    refusal.arguments = {absl::StrCat(ns::RecoveryPercent(recovery))};
    return refusal;
  }
  if (recovery.state == ns::RecoveryState::kFailed) {
    refusal.code = ns::Code::kRecoveryFailed;
    refusal.arguments = {recovery.failure};
    return refusal;
  }
  return std::nullopt;
}

MirrorFacts NodeDriver::Mirror() const {
  MirrorFacts facts;
  facts.upload = config_.mirror.upload;
  facts.recovery = config_.mirror.recovery;
  facts.mirror = node_->mirror_status();
  const node::NodeStatus status = node_->status();
  facts.position = status.position;
  const bool leads = status.raft.role == raft::Role::kLeader;
  facts.leads = leads && node_->LeaseValid(net::EventLoop::Now());
  facts.mirror.synced = facts.mirror.synced && facts.leads;
  facts.tablestore = devices_->mirror().tablestore_stats();
  facts.bucket = devices_->mirror().bucket_counts();
  facts.wait = config_.mirror.wait;
  facts.clone = config_.mirror.clone;
  return facts;
}

}  // namespace jfs::master
