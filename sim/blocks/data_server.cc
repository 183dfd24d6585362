#include "sim/blocks/data_server.h"

#include <algorithm>
#include <deque>
#include <set>

#include "core/base/check.h"
#include "core/base/codec.h"
#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/blocks/ownership.h"
#include "core/data_node/pipeline/block_reader.h"
#include "core/data_node/write_setup.h"
#include "core/ns/api/cluster_version.h"
#include "sim/blocks/connect_store.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

constexpr Duration kHeartbeatEvery = kSecond;

std::optional<Probe> ProbeOf(blocks::Event event) {
  using enum blocks::Event;
  constexpr std::pair<blocks::Event, Probe> kEventProbes[] = {
      {kBlockStored, Probe::kBlocksStored},
      {kObjectPending, Probe::kObjectsPending},
      {kBlockRecovered, Probe::kBlocksRecovered},
      {kOpenBlockStored, Probe::kOpenBlocksStored},
      {kChecksumError, Probe::kSumsRefused},
      {kWriterReplaced, Probe::kWritersReplaced},
      {kReplicaCorrupt, Probe::kReplicasCorrupt},
      {kStoreDelegated, Probe::kUploadsDelegated},
      {kReplicaTransferred, Probe::kReplicasTransferred},
      {kReplicaQuarantined, Probe::kReplicasQuarantined},
      {kReaderRedirected, Probe::kReadersRedirected},
      {kCacheHitBytes, Probe::kCacheHits},
      {kCachePrefetchBytes, Probe::kBytesPrefetched},
      {kCacheEviction, Probe::kCacheEvictions},
      {kCacheCorrupt, Probe::kCacheErrors},
      {kCacheError, Probe::kCacheErrors},
      {kObjectDeleted, Probe::kObjectsDeleted},
      {kObjectChecked, Probe::kObjectsScrubbed}};
  for (const auto& [one, probe] : kEventProbes) {
    if (one == event) return probe;
  }
  return std::nullopt;
}

// Unlike a user, it does not retry until the faults are over.
absl::StatusOr<MasterGroup::Answer> AskOnce(const Site& site, const MasterClient* client,
                                            const ns::Query& query) {
  const auto plan = [&](auto&) { return MasterGroup::Plan(query); };
  if (client == nullptr) return site.masters->Ask(plan);
  net::MasterSelector selector({.addresses = client->list()->addresses()}, /*seed=*/1);
  return site.network->Ask(&selector, /*list=*/nullptr, plan, 4 * kSecond);
}

}  // namespace

// The server's end of a connection that has brought an operation.
class DataServer::Connection final : public blocks::Upstream {
 public:
  Connection(DataServer* server, std::unique_ptr<Pipe> pipe, blocks::WriteOperation operation,
             std::vector<std::string> targets)
      : server_(server),
        pipe_(std::move(pipe)),
        operation_(std::move(operation)),
        targets_(std::move(targets)) {}

  void Serve(bool transfer) {
    const blocks::Context& context = server_->node_->context();
    const absl::Status done = transfer
                                  ? blocks::TransferBlock(context, operation_, this)
                                  : blocks::WriteBlock(context, server_->id_, operation_, this);
    if (!done.ok()) server_->Log(Severity::kWarning, MessageOf(done));
  }

  absl::Status Accept() override { return pipe_->Post(Pipe::Answer{}); }
  void Refuse(const absl::Status& why) override {
    (void)pipe_->Post(Pipe::Answer{why, bad_target_});
  }

  absl::StatusOr<std::unique_ptr<blocks::Downstream>> Connect(const blocks::WriteRequest& request,
                                                              const blocks::SumFormat& sums,
                                                              Duration timeout) override {
    server_->MayPause(Callee::kPeer);
    blocks::WriteOperation next = operation_;
    next.request = request;
    next.forwarded = true;
    next.sums = sums;
    next.target_id = targets_.front();
    std::unique_ptr<Pipe> pipe = server_->site_->servers.at(targets_.front())
                                     ->Connect(next, {targets_.begin() + 1, targets_.end()},
                                               /*transfer=*/false, timeout, server_);
    pipe->set_address(Concat("10.0.0.1:", server_->site_->servers.at(targets_.front())->number_));
    downstream_ = pipe.get();
    interrupt_downstream_ = pipe->Interrupter();
    if (pipe_->interrupted()) interrupt_downstream_();
    const Pipe::Answer answer = pipe->AwaitAnswer();
    if (answer.status.ok()) return pipe;
    bad_target_ = answer.bad_target.empty() ? targets_.front() : answer.bad_target;
    return answer.status;
  }

  absl::StatusOr<bool> TakePacket(blocks::Packet* packet) override {
    if (pipe_->interrupted()) return absl::CancelledError("the connection was interrupted here");
    if (pipe_->Peek() == nullptr) return false;
    JFS_ASSIGN_OR_RETURN(taken_.emplace_back(), pipe_->Receive<Pipe::OwnedPacket>(0));
    *packet = taken_.back().header;
    packet->data = taken_.back().data;
    packet->sums = taken_.back().sums;
    return true;
  }
  absl::Status AwaitMore(Duration timeout, bool or_downstream) override {
    taken_.clear();
    return pipe_->Await(timeout, or_downstream ? downstream_ : nullptr);
  }
  absl::Status SendAcks(std::span<const blocks::Ack> acks) override {
    server_->MayPause(Callee::kPeer);
    for (const blocks::Ack& ack : acks) JFS_RETURN_IF_ERROR(pipe_->Post(ack));
    return absl::OkStatus();
  }
  absl::StatusOr<blocks::Verdict> AwaitVerdict(Duration timeout) override {
    return pipe_->Receive<blocks::Verdict>(timeout);
  }
  bool AwaitClose(Duration timeout) override { return pipe_->AwaitClose(timeout); }

  void Interrupt() override {
    pipe_->Interrupter()();
    if (interrupt_downstream_) interrupt_downstream_();
  }

 private:
  DataServer* const server_;
  const std::unique_ptr<Pipe> pipe_;
  const blocks::WriteOperation operation_;
  const std::vector<std::string> targets_;
  std::string bad_target_;
  Pipe* downstream_ = nullptr;
  std::function<void()> interrupt_downstream_;
  std::deque<Pipe::OwnedPacket> taken_;
};

DataServer::DataServer(Site* site, uint64_t number)
    : site_(site),
      number_(number),
      dice_(site->world, DecisionKey::Of(5200, number)),
      cache_disk_(
          site->world, site->probes, DecisionKey::Of(5301, number), [](ns::BlockId) {}, [] {},
          "/cache"),
      threads_(site->world) {
  const auto on_fault = [this](ns::BlockId block) {
    Trouble(0);
    Trace(block == 0 ? "its disk fails" : Concat("its disk corrupts block ", block));
    if (block == 0) return;
    lost_data_at_ = Now();
    corrupted_.insert(block);
    site_->oracle->OnCorruption(id_, block);
  };
  for (uint64_t i = 0; i < (number % 3 == 1 ? 2 : 1); ++i) {
    disks_.emplace_back(
        site->world, site->probes, DecisionKey::Of(5300, number, i), on_fault,
        [this] { MayPause(Callee::kDisk); }, Concat("/staging", i));
    disks_.back().ShareDescriptorsWith(disks_.front());
    disks_.back().WatchRemovals([this](ns::BlockId block, const std::string& bytes) {
      CheckNotAwaited(block, bytes);
      if (site_->on_removal) site_->on_removal(*this, block, bytes);
    });
    if ((number + i) % 2 == 0) disks_.back().AddForeignLostAndFound();
  }
}

std::map<std::string, std::string> DataServer::Files() const {
  std::map<std::string, std::string> files;
  for (const StagingDisk& one : disks_) {
    for (auto& [name, bytes] : one.Files()) files[Concat(one.path(), "/", name)] = std::move(bytes);
  }
  return files;
}

bool DataServer::Has(std::string_view bytes) const {
  return std::ranges::any_of(
      Files(), [&](const auto& file) { return file.second.find(bytes) != std::string::npos; });
}

void DataServer::CheckNotAwaited(ns::BlockId block, const std::string& replica) const {
  constexpr size_t kLeastBytes = 16;  // that identify it
  for (const auto& [id, offered] : site_->store->offered()) {
    if (!offered.awaited || (block != 0 && id.block != block) || HasCorrupted(id.block)) continue;
    // The replica was never synced.
    if (lost_power_at_ >= offered.since) continue;
    const std::string data =
        offered.contents.substr(0, blocks::VerifyObject(offered.contents)->bytes);
    const std::string tail = data.substr(data.size() - std::min(data.size(), kLeastBytes));
    const auto has_it = [&](const auto& object) {
      return object.second.find(tail) != std::string::npos;
    };
    if (tail.size() < kLeastBytes || replica.find(tail) == std::string::npos ||
        std::ranges::any_of(site_->store->objects(), has_it) || (block != 0 && Has(tail)))
      continue;
    Violate("promise", Concat(id_, " gives up block ", id.block, ", whose object is pending"));
  }
}

// ---- The process ----

void DataServer::Start() {
  if (!halted_ && threads_.empty()) threads_.Spawn([this] { Main(); });
}

void DataServer::Main() {
  const auto connect = [this](const std::string& name, BlockStore* store) {
    auto client = ConnectStore(site_->world, store, &disk(0), &threads_, dice_.Next(),
                               [this] { MayPause(Callee::kStore); });
    return blocks::StoreConfig{name, store->uri(), std::move(client), site_->cache_bytes > 0};
  };
  std::vector<blocks::StoreConfig> stores = {connect(site_->namespace_name, site_->store)};
  if (site_->second_store != nullptr)
    stores.push_back(connect(kSecondNamespace, site_->second_store));
  std::vector<blocks::CacheDiskConfig> caches;
  if (site_->cache_bytes > 0) caches.push_back({&cache_disk(), site_->cache_bytes, 1, 0.5});
  page_sizes_.insert(site_->options.cache.page_bytes);
  std::vector<blocks::Disk*> disks;
  for (StagingDisk& one : disks_) disks.push_back(&one);
  leaving_ = false;
  predecessors_ = {};
  if (site_->network != nullptr) {
    const auto list = std::make_shared<net::MasterList>(site_->network->addresses());
    client_ = std::make_unique<MasterClient>(
        site_->world, site_->network, dice_.Next(),
        net::MasterSelector::Options{.masters = list,
                                     .retry_timeout = MasterClient::kRetryTimeout});
  }
  while (node_ == nullptr) {
    auto opened = blocks::DataNode::Open(this, disks, this, stores, site_->options, caches);
    if (absl::IsDataLoss(opened.status())) Violate("stopped", MessageOf(opened.status()));
    node_ = std::move(opened).value_or(nullptr);
    if (node_ == nullptr) Sleep(kSecond);
  }
  started_ = Now();
  id_ = node_->id();
  site_->servers[id_] = this;
  Log(Severity::kInfo, Concat("starts as ", id_));
  if (!StartTasks().ok()) {
    site_->world->After(0, [this] { Crash(Loss::kNothing, kSecond); });
    Sleep(kSecond);
  }
  for (int beats = 0; leaving_ || !node_->HasJoinedInVain();) {
    blocks::DataServerInfo self = node_->Describe();
    FillAddress(&self);
    self.feature_level = ns::kNewestVersion;
    if (!leaving_) SendHeartbeat(self);
    // Short runs would be over before the masters know that the server is ready.
    Sleep(!self.ready && ++beats < 5 ? kHeartbeatEvery / 20 : kHeartbeatEvery);
  }
  Rejoin();
}

void DataServer::Rejoin() {
  Trace("restarts to join other masters");
  site_->probes->Hit(Probe::kServersRejoined);
  Trouble(2 * kSecond);
  const auto has_data = [](const auto& file) { return file.first.ends_with(".data"); };
  if (std::ranges::any_of(Files(), has_data))
    Violate("blocks", Concat(id_, " leaves its cluster, although it has a replica"));
  node_->LeaveCluster(kSecond).IgnoreError();
  site_->world->After(0, [this] { Crash(Loss::kNothing, kSecond); });
  Sleep(kSecond);  // without a thread, it would count as crashed already, and never start again
}

absl::Status DataServer::StartTasks() {
  JFS_RETURN_IF_ERROR(node_->Start());
  if (client_ == nullptr) return absl::OkStatus();
  chooser_ =
      std::make_unique<blocks::LeaderChooser>(client_->list(), client_.get(), node_->context());
  return chooser_->Start();
}

void DataServer::SendHeartbeat(blocks::DataServerInfo self) {
  constexpr uint64_t kHeartbeats = 203;  // as the target of a fault
  if (chooser_ == nullptr) return masters()->Heartbeat(self);
  self.predecessors = predecessors_.ids();
  blocks::CacheReports& reports = node_->context().cache->reports();
  std::set<net::HostPort> leaders;
  for (const net::HostPort& address : client_->list()->addresses(/*with_removed=*/true)) {
    const uint64_t master = HashCombine(Hash64(address.host), address.port);
    const blocks::CacheReport cached = reports.Take(master);
    const bool dropped = site_->world->Fault(
        FaultKind::kNetDrop, DecisionKey::Of(number_, master, Now().value), {1, 20}, kHeartbeats);
    if (dropped) Trace("loses a heartbeat");
    const std::optional<HeartbeatResponse> response =
        dropped || Now() < cut_off_until_ ? std::nullopt
                                          : site_->network->Heartbeat(address, self, cached);
    reports.Finish(master, response.has_value() && response->cache_accepted);
    if (!response.has_value()) continue;
    client_->list()->Learn(response->announced, /*served=*/true);
    predecessors_.Update(response->succession.replaced, response->succession.returned);
    if (response->leads) leaders.insert(address);
  }
  chooser_->SetLeaders(std::move(leaders));
}

void DataServer::Kill() {
  threads_.Kill();
  chooser_.reset();
  node_.reset();
}

void DataServer::Halt() {
  halted_ = true;
  Kill();
}

std::optional<blocks::DataServerInfo> DataServer::DescribeIfCalm() {
  if (node_ == nullptr || leaving_ || TroubledSince(Now())) return std::nullopt;
  return node_->Describe();
}

// ---- Calls ----

void DataServer::FillAddress(blocks::DataServerInfo* info) const {
  info->address = "10.0.0.1";
  info->host_name = "data";
  info->data_port = info->ipc_port = info->http_port = static_cast<uint16_t>(number_);
}

std::unique_ptr<Pipe> DataServer::Connect(blocks::WriteOperation operation,
                                          std::vector<std::string> targets, bool transfer,
                                          Duration timeout, DataServer* from) {
  auto [near, far] = Pipe::Open(site_->world, site_->probes, dice_.Next(), timeout, [this, from] {
    Trouble(0);
    if (from != nullptr) from->Trouble(0);
  });
  if (node_ == nullptr) return std::move(near);
  site_->oracle->OnRequested(operation.request.block, id_,
                             !transfer && operation.request.stage == blocks::WriteStage::kTransfer);
  for (auto& [id, offered] : site_->store->offered())
    offered.awaited = offered.awaited && id.block != operation.request.block;
  operation.targets = targets.size();
  operation.token = blocks::DecodeBlockToken(blocks::EncodeBlockToken(operation.token)).value();
  const auto connection =
      std::make_shared<Connection>(this, std::move(far), operation, std::move(targets));
  // Some requests overtake others.
  const Duration most = dice_.Fault(FaultKind::kNetReorder, {1, 20}) ? 6 * kSecond : kMillisecond;
  threads_.Spawn([connection, transfer, delay = dice_.Between(50, most)] {
    Sleep(delay);
    connection->Serve(transfer);
  });
  return std::move(near);
}

absl::StatusOr<std::string> DataServer::Serve(Handler handler, Duration timeout) {
  struct Slot {
    std::optional<absl::StatusOr<std::string>> result;
    Signal came;
  };
  Sleep(dice_.Between(50, 3 * kMillisecond));
  if (node_ == nullptr) return absl::UnavailableError("nobody listens");
  const auto slot = std::make_shared<Slot>();
  threads_.Spawn([this, slot, handler = std::move(handler)] {
    slot->result = handler(node_->context());
    slot->came.Notify();
  });
  slot->came.Await(Now() + timeout, [&] { return slot->result.has_value(); });
  return slot->result.value_or(absl::DeadlineExceededError("the data server is silent"));
}

absl::StatusOr<uint64_t> AskVisibleLength(DataServer* server, const ns::Block& block) {
  const auto ask = [block](const blocks::Context& context) -> absl::StatusOr<std::string> {
    JFS_ASSIGN_OR_RETURN(
        const uint64_t bytes,
        blocks::VisibleLength(context, block.id, block.generation_stamp, block.bytes));
    return std::to_string(bytes);
  };
  JFS_ASSIGN_OR_RETURN(const std::string told, server->Serve(ask, 5 * kSecond));
  return std::stoull(told);
}

// ---- Faults ----

void DataServer::Trace(std::string_view fault) {
  if (site_->world->tracing()) site_->world->Trace(Concat("!d", number_), fault);
}

void DataServer::Crash(Loss loss, Duration down) {
  if (threads_.empty()) return;
  constexpr const char* kTexts[] = {"is killed", "loses power", "loses its disk"};
  Trace(Concat(kTexts[static_cast<int>(loss)], " for ", down / kMillisecond, " ms"));
  site_->probes->Hit(Probe::kDataServerCrashes);
  Trouble(down);
  if (loss != Loss::kNothing) lost_power_at_ = Now();
  Kill();
  site_->oracle->OnRestart(id_);
  if (loss == Loss::kUnsynced) std::ranges::for_each(disks_, &StagingDisk::CutPower);
  if (loss != Loss::kNothing) cache_disk_.CutPower();
  if (loss == Loss::kDisk) {
    site_->probes->Hit(Probe::kServerDisksLost);
    lost_data_at_ = Now();
    site_->oracle->OnCorruption(id_, 0);
    std::ranges::for_each(disks_, &StagingDisk::Empty);
    // With an empty disk, it would rightly join the other cluster.
    misdirected_until_ = {};
  }
  site_->world->After(down, [this] { Start(); });
}

void DataServer::Vanish(Loss loss, Duration down) {
  absent_until_ = std::max(absent_until_, Now() + down);
  Crash(loss, down);
}

void DataServer::ReplaceMachine(Duration down) {
  const auto is_quarantined = [](const auto& file) {
    return file.first.find(blocks::kLostAndFound) != std::string::npos;
  };
  if (std::ranges::any_of(Files(), is_quarantined)) return Crash(Loss::kNothing, down);
  // The oracle hears of no loss, so it goes on demanding what this server has acknowledged.
  for (const auto& [path, bytes] : Files()) {
    if (path.ends_with(".data")) CheckNotAwaited(/*block=*/0, bytes);
  }
  Trace("is replaced");
  site_->probes->Hit(Probe::kMachinesReplaced);
  Kill();
  std::ranges::for_each(disks_, &StagingDisk::Empty);
  misdirected_until_ = {};
  site_->world->After(down, [this] { Start(); });
}

void DataServer::Stop(Duration down, bool replace) {
  if (node_ == nullptr || std::exchange(leaving_, true)) return;
  constexpr Duration kDrainTimeout = 8 * kSecond;
  Trace("is told to stop");
  stop_result_.reset();
  masters()->Leave(id_);
  threads_.Spawn([this, down, replace] {
    const bool safe = stop_result_.emplace(node_->context().drainer->Leave(kDrainTimeout)).ok();
    (void)node_->Stop(kDrainTimeout / 4);
    site_->world->After(0, [this, down, replaces = replace && safe] {
      replaces ? ReplaceMachine(down) : Crash(Loss::kNothing, down);
    });
  });
}

bool DataServer::Drain(bool drains, Duration timeout) {
  Trace(drains ? "is drained" : "is put into service");
  if (drains) drained_until_ = kNever;
  const auto wanted = drains ? blocks::AdminState::kDrained : blocks::AdminState::kInService;
  for (const Micros end = Now() + timeout; Now() < end; Sleep(kSecond)) {
    const auto answer = AskOnce(*site_, client_.get(), ns::GetSafeMode{});
    if (!answer.ok()) continue;
    const auto server = answer->manager->Drain(id_, drains, Now());
    if (!server.ok() || (*server)->admin_state != wanted) continue;
    // A heartbeat may still bring the earlier order.
    if (!drains) drained_until_ = std::min(drained_until_, Now() + 2 * kHeartbeatEvery);
    return true;
  }
  return false;
}

void DataServer::EvictWriters() {
  if (node_ == nullptr) return;
  Trace("evicts its writers");
  Trouble(30 * kSecond);
  threads_.Spawn([this] { node_->context().drainer->EvictWriters(10 * kSecond).IgnoreError(); });
}

void DataServer::Pause(Duration time) {
  Trace(Concat("is silent for ", time / kMillisecond, " ms"));
  site_->probes->Hit(Probe::kServersSilent);
  Trouble(time);
  threads_.PauseUntil(Now() + time);
}

void DataServer::CutOffMasters(Duration time) {
  Trace(Concat("reaches no master for ", time / kMillisecond, " ms"));
  Trouble(time);
  cut_off_until_ = std::max(cut_off_until_, Now() + time);
  site_->oracle->OnCutOff(id_, cut_off_until_);
}

void DataServer::MayPause(Callee callee) {
  const Ratio rate = {1, callee == Callee::kDisk ? 1500u : 400u};
  if (Unwinding() || !dice_.Fault(FaultKind::kDataServerPause, rate, static_cast<uint64_t>(callee)))
    return;
  Pause(dice_.Between(kSecond, 20 * kSecond));
  Sleep(1);
}

void DataServer::Misdirect(MasterGroup* masters, Duration time) {
  Trace(Concat("meets empty masters for ", time / kMillisecond, " ms"));
  site_->probes->Hit(Probe::kEmptyMasters);
  Trouble(time);
  misdirected_ = masters;
  misdirected_until_ = Now() + time;
}

// ---- Env and Masters ----

std::unique_ptr<Monitor> DataServer::NewMonitor() { return std::make_unique<FiberMonitor>(); }

bool DataServer::Spawn(std::function<void()> task) {
  if (dice_.Fault(FaultKind::kNoThread, {1, 100})) {
    Trouble(0);
    return false;
  }
  threads_.Spawn(std::move(task));
  return true;
}

std::string DataServer::RandomId() {
  std::string id;
  for (int i = 0; i < 2; ++i) Encoder(&id).U64(dice_.Between(1, UINT64_MAX));
  return id;
}

void DataServer::Log(Severity, std::string_view text) {
  if (site_->world->tracing()) site_->world->Trace(Concat("d", number_), text);
}

void DataServer::Count(blocks::Event event, uint64_t amount) {
  site_->world->Note(HashCombine(static_cast<uint64_t>(event), amount));
  const FaultSet faults = site_->world->faults();
  if (event == blocks::Event::kReplicaCorrupt && !faults.Has(FaultKind::kDataDiskRot) &&
      !faults.Has(FaultKind::kDataDiskError)) {
    Violate("blocks", Concat("a replica on ", id_, " is corrupt, although its disk is sound"));
  }
  if (event == blocks::Event::kCacheCorrupt && !faults.Has(FaultKind::kDataDiskRot) &&
      !faults.Has(FaultKind::kDataDiskError) && lost_power_at_ == Micros() &&
      page_sizes_.size() == 1) {
    Violate("blocks", Concat("the cache of ", id_, " is corrupt, although its disk is sound"));
  }
  if (event == blocks::Event::kBlockRecovered && ++recoveries_counted_ > recoveries_ended_)
    Violate("blocks", Concat(id_, " counts a block recovery that the masters have not accepted"));
  if (event == blocks::Event::kWriterReplaced) site_->last_takeover = Now();
  if (const std::optional<Probe> probe = ProbeOf(event)) site_->probes->Hit(*probe, amount);
}

absl::StatusOr<blocks::MasterResponse> DataServer::Call(const blocks::MasterRequest& request) {
  MayPause(Callee::kMasters);
  if (const auto* poll = std::get_if<blocks::Poll>(&request.call)) {
    for (const blocks::ReplicaReport& report : poll->replicas)
      site_->oracle->CheckReport(id_, report);
  }
  // The object is in the store, and the masters do not hear of it for long.
  const bool reports = std::holds_alternative<ns::StoreBlock>(request.call) ||
                       std::holds_alternative<blocks::StorePending>(request.call) ||
                       std::holds_alternative<ns::EndBlockRecovery>(request.call);
  if (reports && dice_.Fault(FaultKind::kDataServerSilent, {1, 25}, 202)) {
    const Duration delay = dice_.Between(0, 20 * kSecond);
    Trouble(delay);
    Sleep(delay);
  }
  if (Now() < cut_off_until_) Sleep(cut_off_until_ - Now());
  const auto ask_leader = [&] {
    const auto answer = masters()->Ask([&](auto& manager) { return manager.PlanCall(request); });
    return RespondToDataServer(request, answer, Now());
  };
  const auto* const offer = std::get_if<blocks::StorePending>(&request.call);
  const blocks::ObjectId id =
      offer != nullptr ? blocks::ObjectId{offer->block, offer->object.stamp} : blocks::ObjectId();
  auto& offered = site_->store->offered();
  if (offer != nullptr && offer->object.volume == 1) offered[id] = {offer->contents, Now()};
  absl::StatusOr<blocks::MasterResponse> result =
      client_ != nullptr ? client_->Call(request) : ask_leader();
  if (offered.contains(id)) offered[id].awaited = result.ok();
  if (absl::IsFailedPrecondition(result.status())) offered.erase(id);
  JFS_ASSIGN_OR_RETURN(blocks::MasterResponse response, std::move(result));
  if (const auto* const read = std::get_if<ns::PendingObject>(&response.value);
      read != nullptr && !read->contents.empty())
    site_->probes->Hit(Probe::kPendingObjectsRead);
  if (std::holds_alternative<ns::EndBlockRecovery>(request.call)) ++recoveries_ended_;
  std::visit(
      [&](const auto& call) {
        if constexpr (requires { blocks::ObjectId{call.block, call.object.stamp}; }) {
          // A drill ignores the objects of production, whose lineage it may have.
          if (response.cluster_mode.last_stamp - call.object.stamp >= UINT32_MAX) return;
          // What a copy of the masters has got is an orphan for their original.
          if (client_ != nullptr && !site_->network->IsOwn(client_->last_leader()->address)) return;
          site_->handed_over.push_back({call.block, call.object.stamp});
        }
      },
      request.call);
  const bool fenced = response.cluster_mode.kind == ns::ClusterMode::Kind::kSuperseded;
  fenced_until_ = fenced ? kNever : std::min(fenced_until_, Now());
  return response;
}

}  // namespace jfs::sim
