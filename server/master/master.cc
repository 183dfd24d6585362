#include "server/master/master.h"

#include <sys/epoll.h>

#include <algorithm>
#include <chrono>
#include <random>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/base/overload.h"
#include "core/base/status_macros.h"
#include "core/base/version.h"
#include "core/node/applied_row.h"
#include "core/node/factory.h"
#include "core/node/startup.h"
#include "core/ns/keys.h"
#include "net/hdfs/rpc/ipc_threads.h"
#include "net/security/cipher.h"
#include "net/socket.h"
#include "os/wall_clock.h"
#include "server/master/config/storage_options.h"
#include "server/master/status/status_overview.h"
#include "server/master/status/status_page.h"
#include "server/master/web_routes.h"
#include "spdlog/spdlog.h"

namespace jfs::master {
namespace {

constexpr Duration kFreeSpaceInterval = kSecond;
// The free space is looked at again when this part of the reserve has been written to the log: fast
// clients could otherwise use the reserve up between two looks. What is logged is written once more
// to the state, and moved within it.
constexpr uint64_t kReserveParts = 16;
constexpr Duration kStatusInterval = kSecond;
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
// With the backend ots, the next leader must serve five seconds after a crash. After a busy time it
// needs two of them to open its state. This is no setting, because all masters need the same lease.
constexpr mirror::FollowLimits kJournalLimits = {.lease = 2 * kSecond,
                                                 .look_interval = 200 * kMillisecond};
constexpr Duration kDataServersInterval = kSecond;
// A writer of a mirror that has nothing to write shows itself three times in this.
constexpr Duration kSafeSealAfter = 30 * kSecond;

// Clients never take the last files: the state store and the log end this master if they cannot
// open one.
rpc::IpcServer::Options ClientLimits(const Config& config,
                                     const std::shared_ptr<PasswordDesk>& passwords) {
  rpc::IpcServer::Options options;
  if (config.security.kerberos.has_value()) {
    auto logins = std::make_shared<rpc::LoginService>(config.security.kerberos->service);
    logins->find_password = [passwords](const std::string& identifier) {
      return passwords->FindPassword(identifier);
    };
    options.kerberos = std::move(logins);
  }
  const size_t files = net::RaiseOpenFileLimit();
  // A request of WebHDFS has three connections.
  const size_t least = config.web.webhdfs ? 640 : 256;
  const size_t own = std::max<size_t>(files / 4, std::min<size_t>(files / 2, least));
  options.max_connections = std::min(options.max_connections, files - own);
  spdlog::info(Concat("up to ", options.max_connections, " client connections; ", files,
                      " files may be open in all"));
  return options;
}

protocol::ServiceFacts Facts(const Config& config) {
  protocol::ServiceFacts facts;
  facts.default_block_size = config.default_block_size;
  facts.default_replication = config.default_replication;
  facts.trash_interval_minutes = config.trash_interval_minutes;
  facts.block_manager = blocks::BlockManager(config.block_manager);
  facts.software_version = kVersion;
  facts.host_name = config.masters[config.self.value - 1].host;
  if (const auto& kerberos = config.security.kerberos; kerberos.has_value()) {
    facts.security = {.token_renew_millis = kerberos->token_renew_millis,
                      .token_max_millis = kerberos->token_max_millis,
                      .encrypts_data = kerberos->encrypts_data,
                      .block_keys = {kerberos->block_token_lifetime, security::MakeRandomBytes},
                      .find_user = kerberos->service.find_user};
  }
  return facts;
}

}  // namespace

// Hands what a device's queue holds to the master when its descriptor becomes readable.
class Master::QueueReader : public net::Pollable {
 public:
  QueueReader(net::EventLoop* loop, int fd, std::function<void()> take)
      : loop_(loop), fd_(fd), take_(std::move(take)) {}
  ~QueueReader() override { loop_->Remove(fd_); }
  absl::Status Watch() { return loop_->Add(fd_, EPOLLIN, this); }
  void OnReady(uint32_t) override { take_(); }

 private:
  net::EventLoop* const loop_;
  const int fd_;
  const std::function<void()> take_;
};

Master::Master(const Config& config, net::EventLoop* loop)
    : config_(config),
      loop_(loop),
      free_space_(config.disk_reserve_bytes, config.disk_reserve_bytes * 5 / 4) {}

Master::~Master() {
  if (passwords_ != nullptr) passwords_->Close();
  readers_.clear();
  loop_->Cancel(timer_);
  loop_->Cancel(delay_timer_);
  loop_->CancelFlush(this);
}

absl::StatusOr<std::unique_ptr<Master>> Master::Create(const Config& config, net::EventLoop* loop) {
  std::unique_ptr<Master> master(new Master(config, loop));
  if (absl::Status status = master->Open(); !status.ok()) return status;
  return master;
}

absl::Status Master::Open() {
  absl::StatusOr<std::unique_ptr<storage::MetaDirectory>> meta =
      storage::MetaDirectory::Open(config_.meta_dir, config_.self);
  if (!meta.ok()) return meta.status();
  meta_ = *std::move(meta);
  // Before log and state are opened, which may take long: /livez says that this process is at work.
  status_server_ = std::make_unique<net::StatusServer>(MakeWebOptions(config_));
  JFS_RETURN_IF_ERROR(status_server_->Start({config_.security.http_bind_host, config_.http_port}));

  absl::StatusOr<std::unique_ptr<storage::LogDisk>> log_disk =
      storage::LogDisk::Open({.directory = meta_->log_path(), .writer = LogWriter(config_)});
  if (!log_disk.ok()) return log_disk.status();
  log_disk_ = *std::move(log_disk);
  spdlog::info(Concat("log in ", meta_->log_path(), ": ", log_disk_->description()));

  storage::StateDirectoryOptions state_options = StateOptions(config_);
  state_options.state.on_background_error = [this](absl::Status status) {
    state_errors_.Push(node::StoreFailed{std::move(status)});
  };
  absl::StatusOr<std::unique_ptr<storage::StateDirectory>> state =
      storage::StateDirectory::Open(std::move(state_options), meta_->state_path());
  if (!state.ok()) return state.status();
  state_ = *std::move(state);
  failed_state_ = std::make_unique<storage::FailedStore>(state_->damage());
  jobs_ = std::make_unique<storage::JobRunner>(state_.get(), storage::JobRunner::Options());
  OpenBackups();
  absl::StatusOr<std::unique_ptr<TablestoreCalls>> tablestore =
      TablestoreCalls::Create(config_.mirror);
  if (!tablestore.ok()) return tablestore.status();
  tablestore_ = *std::move(tablestore);
  if (config_.mirror.on()) {
    spdlog::info(
        Concat("Tablestore instance ", config_.mirror.instance, " at ", config_.mirror.endpoint,
               ": ", config_.mirror.upload ? "the mirror is kept there" : "to be recovered from"));
  }
  if (config_.mirror.recovery && config_.mirror.seal_after < kSafeSealAfter) {
    spdlog::warn(Concat("namespace.ots.seal-after-ms is ", config_.mirror.seal_after / kMillisecond,
                        ": a cluster that lives and has nothing to write could be cut off from its "
                        "mirror by this recovery"));
  }

  const Micros now = net::EventLoop::Now();
  kv::StateStore* const store = state_->store() != nullptr
                                    ? static_cast<kv::StateStore*>(state_->store())
                                    : failed_state_.get();
  node_ = node::MakeNode(NodeConfig(), store, now, TrueRandom());
  if (config_.audit.level != AuditConfig::Level::kOff) {
    JFS_ASSIGN_OR_RETURN(audit_,
                         AuditLog::Open(config_.audit, node_.get(), config_.namespaces.size() > 1));
    spdlog::info(Concat("the audit log is ", config_.audit.path));
  }

  readers_.push_back(std::make_unique<QueueReader>(loop_, log_disk_->event_fd(),
                                                   [this] { TakeDiskCompletions(); }));
  readers_.push_back(
      std::make_unique<QueueReader>(loop_, jobs_->event_fd(), [this] { TakeJobResults(); }));
  readers_.push_back(std::make_unique<QueueReader>(loop_, state_errors_.event_fd(), [this] {
    for (node::StoreFailed& failed : state_errors_.Take()) inputs_.push_back(std::move(failed));
  }));
  readers_.push_back(std::make_unique<QueueReader>(loop_, tablestore_->event_fd(),
                                                   [this] { TakeTablestoreAnswers(); }));
  for (const auto& reader : readers_) {
    if (absl::Status status = reader->Watch(); !status.ok()) return status;
  }
  if (absl::Status status = OpenPorts(); !status.ok()) return status;
  WatchFreeSpace();
  WatchDataServers();
  WatchProcessors();
  if (config_.trash_interval_minutes > 0) WatchTrash();
  PublishStatus();
  loop_->AtTurnEnd([this] { EndTurn(); });
  // The first turn starts the node.
  loop_->Post([] {});
  return absl::OkStatus();
}

absl::Status Master::OpenPorts() {
  resolver_ = std::make_unique<net::Resolver>(loop_);
  callers_ = std::make_unique<UserGroups>(
      loop_, UserGroups::Options{.process_user = FindOwnUser(config_.security),
                                 .superuser_group = config_.superuser_group,
                                 .static_groups = config_.static_groups});
  if (config_.masters.size() > 1) {
    net::PeerTransport::Options options;
    options.self = config_.self;
    options.configuration_hash = config_.configuration_hash();
    options.seed = TrueRandom();
    options.hosts = config_.security.peer_hosts;
    options.tls = config_.security.peer_tls;
    options.tls_files = config_.security.peer_tls_files;
    options.dial_from_own_address = !config_.security.peer_bind_host.empty();
    for (size_t i = 0; i < config_.masters.size(); ++i) {
      if (NodeId(i + 1) == config_.self) continue;
      options.peers.push_back({NodeId(i + 1), config_.masters[i]});
    }
    peers_ = std::make_unique<net::PeerTransport>(loop_, resolver_.get(), this, options);
    const net::HostPort where{config_.security.peer_bind_host, config_.peer_port()};
    if (absl::Status status = peers_->Listen(where); !status.ok()) return status;
  }
  service_ = std::make_unique<ClientService>(Facts(config_), callers_.get(), this,
                                             config_.security.callers);
  service_->set_policy(config_.security.policy);
  passwords_ = std::make_shared<PasswordDesk>(loop_, service_.get());
  if (config_.rpc_threads == 0) {
    ipc_server_ =
        std::make_unique<rpc::IpcServer>(loop_, service_.get(), ClientLimits(config_, passwords_));
  } else {
    JFS_ASSIGN_OR_RETURN(ipc_server_, rpc::IpcThreads::Start(loop_, service_.get(),
                                                             ClientLimits(config_, passwords_),
                                                             config_.rpc_threads));
    spdlog::info(Concat(config_.rpc_threads, " threads serve the connections of clients"));
  }
  service_->set_server(ipc_server_.get());
  for (size_t i = 0; i < config_.namespaces.size(); ++i) {
    const net::HostPort where{config_.security.rpc_bind_host, config_.namespaces[i].rpc_port};
    if (absl::Status status = ipc_server_->Listen(where, static_cast<uint32_t>(i)); !status.ok()) {
      return status;
    }
  }
  return absl::OkStatus();
}

node::Config Master::NodeConfig() const {
  node::Config config;
  config.raft.self = config_.self;
  for (size_t i = 1; i <= config_.masters.size(); ++i) {
    config.raft.initial_members.push_back(NodeId(i));
  }
  config.raft.election_timeout = config_.election_timeout;
  config.raft.heartbeat_interval = config_.heartbeat_interval;
  config.raft.spare_append_interval = kSpareAppendInterval;
  config.raft.trailing_bytes = kKeptSegments * config_.log_segment_bytes;
  config.raft.snapshot_pin_bytes = kSegmentsForSnapshots * config_.log_segment_bytes;
  // Zero means "none" in an incarnation.
  config.log.identity = {config_.self, Incarnation(TrueRandom() | 1)};
  config.disk_is_copy = meta_->copied();
  config.log.segment_bytes = config_.log_segment_bytes;
  config.log.block_bytes = log_disk_->block_bytes();
  config.flush_after_log_bytes = config_.log_segment_bytes;
  config.max_log_bytes = kMaxSegments * config_.log_segment_bytes;
  if (config_.backend == Backend::kOts) config.journal = kJournalLimits;
  config.namespaces.clear();
  for (const NamespaceConfig& ns : config_.namespaces) config.namespaces.push_back(ns.name);
  config.limits.retry_cache_bytes = config_.retry_cache_bytes;
  config.limits.min_block_size = config_.min_block_size;
  config.limits.exact_rules = true;
  config.file_leases.hard = config_.lease_hard_limit;
  config.mirror.upload = config_.mirror.upload;
  config.mirror.recovery = config_.mirror.recovery;
  config.mirror.wait = config_.mirror.wait;
  config.mirror.instance = config_.mirror.instance;
  config.mirror.endpoint = config_.mirror.endpoint;
  config.mirror.outbox_bytes = config_.mirror.outbox_bytes;
  config.mirror.upload_limits.backfill_rows_per_second = config_.mirror.backfill_rows_per_second;
  config.mirror.upload_limits.keep_runs = config_.mirror.history;
  config.mirror.load_limits.quiet_time = config_.mirror.seal_after;
  // Ten looks in the quiet time; four in it are the least that shows that it was quiet.
  config.mirror.load_limits.look_interval = config_.mirror.seal_after / 10;
  // As a NameNode's: the superuser is who runs it.
  config.self = {FindOwnUser(config_.security), {config_.superuser_group}, true, ""};
  return config;
}

// ---- The turn ----

void Master::EndTurn() {
  if (!fatal_.ok()) return;
  const Micros now = net::EventLoop::Now();
  if (!started_) {
    started_ = true;
    Perform(node_->Start(now));
    return;
  }
  // The empty task makes the next turn begin at once.
  if (service_->SubmitImports()) loop_->Post([] {});
  if (inputs_.empty() && now < deadline_) return;
  if (logged_since_look_ * kReserveParts > config_.disk_reserve_bytes) LookAtFreeSpace();
  const std::vector<node::Input> inputs = std::exchange(inputs_, {});
  Perform(node_->Step(now, os::WallNow(), inputs));
  turns_.Add(net::EventLoop::Now() - now);
}

void Master::Perform(node::Output output) {
  if (output.fatal.ok() && !jobs_->failed().ok()) output.fatal = jobs_->failed();
  node::Perform(std::move(output), this);
  if (!running()) return;
  UpdateIdentity();
  UpdateVolumes();
}

void Master::UpdateVolumes() {
  protocol::ServiceFacts& facts = service_->facts();
  const ns::Namespace* const state = node_->state();
  if (state == nullptr || state->volume_count() == facts.block_manager.volume_count()) return;
  facts.block_manager.SetVolumes(state->volumes());
  if (state->volume_count() == 0) return;
  facts.cluster_id = blocks::ClusterName(facts.block_manager.cluster());
  // A master that has just started must not tell writers that there are no data servers.
  if (!facts.block_manager.servers().exist()) facts.block_manager.servers().Expect(Now());
}

void Master::Report(const std::vector<Event>& events) {
  for (const Event& event : events) {
    switch (event.severity) {
      case Event::Severity::kInfo:
        spdlog::info(event.text);
        break;
      case Event::Severity::kWarning:
        spdlog::warn(event.text);
        break;
      case Event::Severity::kError:
        spdlog::error(event.text);
        break;
    }
  }
}

void Master::Fail(absl::Status fatal) {
  fatal_ = std::move(fatal);
  loop_->Stop();
}

void Master::Send(node::SendPayload send) {
  if (peers_ != nullptr) peers_->Send(send.to, send.lane, std::move(send.payload));
}

void Master::StartWrites(std::vector<log::DiskRequest> requests) {
  // They start at the end of the turn, once the messages to the peers have left.
  CHECK(disk_requests_.empty()) << "a turn carries out one output";
  for (const log::DiskRequest& request : requests) {
    const auto* write = std::get_if<log::WriteFile>(&request.action);
    if (write != nullptr) logged_since_look_ += write->data.size();
  }
  disk_requests_ = std::move(requests);
  loop_->FlushThisTurn(this);
}

void Master::StartJobs(std::vector<node::Job> jobs) { jobs_->Start(std::move(jobs)); }

void Master::Call(node::CallTablestore call) { tablestore_->Start(std::move(call)); }

void Master::EndDrained() {
  if (!draining_) return;
  spdlog::info("leadership is handed over, ending");
  loop_->Stop();
}

void Master::OnFlush() { log_disk_->Start(std::exchange(disk_requests_, {})); }

// A read decided by the leader lease counts only if the lease still holds now that the answer
// leaves: the process may have been paused since.
void Master::Answer(std::vector<node::ClientReply> replies) {
  UpdateVolumes();
  std::optional<bool> lease_valid;
  const Micros now = Now();
  for (node::ClientReply& reply : replies) {
    writes_.End(reply, now);
    if (reply.by_lease) {
      if (!lease_valid.has_value()) lease_valid = node_->LeaseValid(net::EventLoop::Now());
      if (!*lease_valid) reply.outcome = node::ClientReply::Outcome::kNotReady;
    }
    if (audit_ != nullptr) audit_->trail().OnReply(reply);
    if (reply.call == trash_call_) {
      AnswerTrash(reply);
    } else {
      service_->OnReply(reply);
    }
  }
  // Imports may have waited for these answers, and an answer can lead to another read.
  if (service_->imports_can_go_on() || !inputs_.empty()) loop_->Post([] {});
}

void Master::WakeAt(Micros deadline) {
  deadline_ = deadline;
  loop_->Cancel(timer_);
  timer_ = {};
  if (deadline == kNever) return;
  // The end-of-turn hook does the step; the timer only makes a turn happen. One that is due already
  // lets sockets be read first.
  timer_ = loop_->At(deadline, [] {});
}

void Master::TakeDiskCompletions() {
  for (log::DiskCompletion& completion : log_disk_->Take()) {
    inputs_.push_back(node::DiskDone{std::move(completion)});
  }
}

void Master::TakeJobResults() {
  for (node::Input& answer : jobs_->Take()) inputs_.push_back(std::move(answer));
}

void Master::TakeTablestoreAnswers() {
  for (node::TablestoreAnswered& answer : tablestore_->Take()) inputs_.push_back(std::move(answer));
}

void Master::WatchFreeSpace() {
  LookAtFreeSpace();
  backups_->EndSilent(Now());
  loop_->After(kFreeSpaceInterval, [this] { WatchFreeSpace(); });
}

void Master::LookAtFreeSpace() {
  logged_since_look_ = 0;
  const absl::StatusOr<uint64_t> free = storage::FreeBytes(config_.meta_dir);
  free_bytes_ = free.ok() ? std::optional(*free) : std::nullopt;
  if (!free.ok()) {
    spdlog::warn(free.status().ToString());
  } else if (const std::optional<bool> low = free_space_.Observe(*free); low.has_value()) {
    if (*low) {
      spdlog::warn(Concat("only ", *free >> 20, " MiB are free in ", config_.meta_dir,
                          ": writes are refused while most masters are short of space"));
      // Its checkpoint keeps files that the state needs no more.
      backups_->Cancel("the disk of the master is nearly full");
    } else {
      spdlog::info(Concat(*free >> 20, " MiB are free again in ", config_.meta_dir));
    }
    if (audit_ != nullptr) audit_->file().SetShortOfSpace(*low);
    inputs_.push_back(node::DiskSpace{*low});
  }
}

void Master::WatchDataServers() {
  if (auto& security = service_->facts().security)
    security->block_keys.Advance(Now(), os::WallNow());
  for (const blocks::DataServerInfo& silent :
       service_->facts().block_manager.servers().Expire(Now())) {
    spdlog::warn(
        Concat("data server ", silent.id, " on ", silent.host_name, " does not report any more"));
  }
  loop_->After(kDataServersInterval, [this] { WatchDataServers(); });
}

void Master::WatchProcessors() {
  delay_.BeginPeriod(processors_.Look());
  loop_->After(CommitDelay::kPeriod, [this] { WatchProcessors(); });
}

MirrorFacts Master::Mirror() const {
  MirrorFacts facts;
  facts.upload = config_.mirror.upload;
  facts.recovery = config_.mirror.recovery;
  facts.mirror = node_->mirror_status();
  const node::NodeStatus status = node_->status();
  facts.position = status.position;
  const bool leads = status.raft.role == raft::Role::kLeader;
  facts.leads = leads && node_->LeaseValid(net::EventLoop::Now());
  facts.mirror.synced = facts.mirror.synced && facts.leads;
  const ns::RecoveryRecord& recovery = facts.mirror.recovery;
  if (recovery.state == ns::RecoveryState::kLoading) {
    // Rows by the percent: as many of them come for each of what is left as for each so far.
    const uint64_t percent = ns::RecoveryPercent(recovery);
    if (percent > 0) facts.time_left = loading_.TimeFor(recovery.rows * (100 - percent) / percent);
  } else if (const uint64_t left = WorkOf(facts).left; left > 0) {
    facts.time_left = mirroring_.TimeFor(left);
  }
  facts.tablestore = tablestore_->stats();
  return facts;
}

// From now on this place is where the master's promises are.
void Master::AcceptPlace(const node::NodeStatus& status) {
  if (!meta_->copied() || !status.counts()) return;
  const absl::Status accepted = meta_->AcceptPlace();
  if (!accepted.ok()) spdlog::warn(MessageOf(accepted));
}

void Master::PublishStatus() {
  const node::NodeStatus status = node_->status();
  AcceptPlace(status);
  const MirrorFacts mirror = Mirror();
  const Micros now = net::EventLoop::Now();
  loading_.Note(now, mirror.mirror.recovery.rows);
  mirroring_.Note(now, WorkOf(mirror).done);
  if (mirror.mirror.recovery.state == ns::RecoveryState::kFinished && node_->state() != nullptr &&
      !std::exchange(recovered_names_checked_, true)) {
    // The node refuses wrong names only after the recovery mode. People look at the tree before.
    const absl::Status named = node::CheckNamespaceNames(*node_->state(), NodeConfig().namespaces);
    if (!named.ok()) spdlog::error(Concat("after the recovery: ", MessageOf(named)));
  }
  StatusSources sources{.config = config_,
                        .node = status,
                        .state = node_->state(),
                        .peers = peers_.get(),
                        .clients = ipc_server_.get(),
                        .service = service_.get(),
                        .mirror = &mirror,
                        .turns = &turns_,
                        .audit = audit_.get()};
  LastHour::Sample sample = TakeSample(sources);
  sample.free_on_master = free_bytes_;
  last_hour_.Note(now, sample, &writes_);
  sources.writes = &writes_;
  sources.plots = last_hour_.plots();
  if (sources.state != nullptr) {
    for (const ns::Namespace::NamespaceInfo& info : sources.state->namespaces()) {
      if (InSafeMode(info.id)) sources.in_safe_mode.push_back(info.name);
    }
  }
  status_server_->Publish(DescribeStatus(sources));
  loop_->After(kStatusInterval, [this] { PublishStatus(); });
}

void Master::UpdateIdentity() {
  // Neither changes once the cluster is formed. Without Raft, masters that begin together each try
  // a cluster id of their own, and only that of a serving leader is certain.
  if (identity_final_) return;
  const node::NodeStatus status = node_->status();
  if (status.phase == node::Phase::kRecovering || status.phase == node::Phase::kStopped) return;
  const ClusterId cluster = status.raft.membership.cluster;
  identity_final_ = config_.backend == Backend::kOts ? status.serving : cluster != ClusterId{};
  if (identified_ && cluster == cluster_) return;
  identified_ = true;
  cluster_ = cluster;
  AcceptPlace(status);
  if (peers_ != nullptr) peers_->SetIdentity(status.incarnation, cluster);
  // The first volume gives the cluster an id that a restore keeps.
  if (service_->facts().block_manager.volume_count() == 0) {
    service_->facts().cluster_id = blocks::ClusterName(cluster.value);
  }
  service_->facts().block_pool_id = absl::StrCat("BP-", absl::Hex(cluster.value, absl::kZeroPad16));
}

void Master::Drain() {
  if (draining_) {
    spdlog::warn("second signal: ending without handing leadership over");
    loop_->Stop();
    return;
  }
  draining_ = true;
  ipc_server_->StopListening();
  delay_.GiveUp(&inputs_);
  inputs_.push_back(node::Drain{});
}

}  // namespace jfs::master
