#include "server/data/data_server.h"

#include <algorithm>
#include <chrono>
#include <functional>
#include <utility>

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "net/socket.h"
#include "os/system_names.h"
#include "os/thread.h"
#include "server/data/status_page.h"
#include "server/data/stores.h"
#include "spdlog/spdlog.h"

#ifdef __SANITIZE_ADDRESS__
#include <sanitizer/lsan_interface.h>
#endif

namespace jfs::data_server {
namespace {

constexpr Duration kPublishEvery = kSecond;
// From the signal, for blocks that are being stored. The service files allow a minute in all.
constexpr Duration kDrainTimeout = 45 * kSecond;
// Kubernetes kills a process after 30 s, and so long the writers wait that have no other server.
constexpr Duration kLeaveTimeout = 20 * kSecond;
// Before that, for WebHDFS uploads: their clients cannot resume them.
constexpr Duration kUploadTimeout = 8 * kSecond;
// For writers that the masters have just sent here. They would avoid a server that refuses them.
constexpr auto kArrivalTime = std::chrono::milliseconds(200);
// Background work can be cut off at any point.
constexpr Duration kTaskTimeout = 5 * kSecond;

}  // namespace

absl::StatusOr<std::unique_ptr<DataServer>> DataServer::Create(const Config& config,
                                                               net::EventLoop* loop) {
  std::unique_ptr<DataServer> server(new DataServer(config, loop));
  JFS_RETURN_IF_ERROR(server->Open(config));
  return server;
}

absl::Status DataServer::OpenNode(const Config& config, const rpc::IpcClient::Options& masters) {
  Parts& parts = *parts_;
  std::vector<blocks::Disk*> disks;
  std::vector<std::shared_future<void>> trials;
  for (const std::string& directory : config.staging_dirs) {
    disks.push_back(parts.disks.emplace_back(std::make_unique<PosixDisk>(directory)).get());
    if (config.staging_dirs.size() > 1) trials.push_back(parts.disks.back()->BeginTrial());
  }
  const auto deadline =
      std::chrono::steady_clock::now() + std::chrono::microseconds(blocks::DiskHealth::kSlowCheck);
  for (const std::shared_future<void>& trial : trials) trial.wait_until(deadline);
  absl::Status any;
  for (blocks::Disk* const disk : disks) {
    absl::Status attached = disk->Attach().status();
    if (absl::IsAlreadyExists(attached)) return attached;
    if (disk == disks.front() || !any.ok()) any = attached;
  }
  JFS_RETURN_IF_ERROR(any);
  std::vector<blocks::CacheDiskConfig> caches;
  if (std::ranges::any_of(config.namespaces, &daemon::StoreSettings::is_bucket)) {
    for (const CacheDirectory& directory : config.cache_dirs) {
      PosixDisk* const disk =
          parts.disks.emplace_back(std::make_unique<PosixDisk>(directory.path)).get();
      caches.push_back({disk, directory.capacity_bytes, directory.high_ratio, directory.low_ratio,
                        config.node.reserve_bytes});
    }
  }
  JFS_ASSIGN_OR_RETURN(std::vector<blocks::StoreConfig> stores, OpenStores(config.namespaces));
  parts.masters = std::make_unique<MasterClient>(masters);
  JFS_ASSIGN_OR_RETURN(parts.node, blocks::DataNode::Open(&parts.env, disks, parts.masters.get(),
                                                          std::move(stores), config.node, caches));
  return absl::OkStatus();
}

absl::Status DataServer::Open(const Config& config) {
  Parts& parts = *parts_;
  // With Kerberos, the ticket names the user.
  const rpc::IpcClient::Options masters{
      .addresses = config.masters,
      .user = config.kerberos ? "" : os::ProcessUser(),
      .sasl = config.kerberos ? security::StartKerberos(*config.kerberos) : nullptr,
      .masters = masters_};
  net::RaiseOpenFileLimit();
  JFS_RETURN_IF_ERROR(OpenNode(config, masters));
  if (config.kerberos)
    parts.verifier = std::make_shared<BlockTokenVerifier>(config.data_protections);
  parts.services = {.node = parts.node.get(),
                    .buffers = &parts.buffers,
                    .memory = &parts.memory,
                    .counters = &parts.counters,
                    .verifier = parts.verifier.get()};
  JFS_RETURN_IF_ERROR(status_.Start({config.bind_host, config.http_port}));
  ipc_ = std::make_unique<IpcPort>(parts.services, loop_, config, this);
  JFS_RETURN_IF_ERROR(ipc_->Start({config.bind_host, config.ipc_port}));
  parts.data = std::make_unique<DataPort>(parts.services, config.max_connections);
  JFS_RETURN_IF_ERROR(parts.data->Start({config.bind_host, config.data_port}));

  heartbeats_ = std::make_unique<Heartbeats>(
      &parts.env, masters, &parts.node->context().cache->reports(),
      [node = parts.node.get(), web = &web_, stopping = &stopping_,
       https = !config.http_auth.certificate.empty(), address = config.advertised_address,
       name = config.host_name, data = data_port(), ipc = ipc_port(), http = http_port()] {
        blocks::DataServerInfo self = node->Describe();
        self.address = address;
        self.host_name = name;
        self.data_port = data;
        self.ipc_port = ipc;
        self.http_port = http;
        self.https = https;
        self.webhdfs = web->enabled() && !*stopping;
        if (self.admin_state == blocks::AdminState::kDrained && web->busy()) {
          self.admin_state = blocks::AdminState::kDraining;
          self.obstacle = "WebHDFS clients still transfer files through it";
        }
        return self;
      },
      std::bind_front(&DataServer::OnHeartbeat, this));
  JFS_RETURN_IF_ERROR(parts.node->Start());
  parts.chooser = std::make_unique<blocks::LeaderChooser>(masters_.get(), parts.masters.get(),
                                                          parts.node->context());
  JFS_RETURN_IF_ERROR(parts.chooser->Start());
  JFS_RETURN_IF_ERROR(heartbeats_->Follow());
  Publish();
  spdlog::info(
      Concat("data server ", parts.node->id(), " listens for clients on port ", data_port()));
  return absl::OkStatus();
}

DataServer::~DataServer() {
  loop_->Cancel(timer_);
  if (parts_->node != nullptr) parts_->node->BeginStop();
  if (drain_.has_value()) drain_->join();
  heartbeats_.reset();
  ipc_.reset();
  if (parts_->node == nullptr) return;
  const bool clients_ended = parts_->data == nullptr || parts_->data->Stop(kSecond);
  if (parts_->node->Stop(kTaskTimeout) && clients_ended) return;
  // Some threads still wait for a disk, a store or a master, and use all this. The process ends.
#ifdef __SANITIZE_ADDRESS__
  __lsan_ignore_object(parts_.get());
#endif
  (void)parts_.release();
}

void DataServer::Drain() {
  if (drain_.has_value()) return loop_->Stop();
  spdlog::info("shutting down once all replicas are safe");
  stopping_ = true;
  drain_ = os::TryStartThread([this] {
    const Micros began = net::EventLoop::Now();
    const auto await_web = [&](Duration timeout) {
      while (web_.busy() && net::EventLoop::Now() < began + timeout &&
             parts_->node->context().tasks->Sleep(100 * kMillisecond)) {
      }
    };
    await_web(kUploadTimeout);
    heartbeats_->Stop(net::EventLoop::Now() + kSecond);
    std::this_thread::sleep_for(kArrivalTime);
    const absl::Status safe = parts_->node->context().drainer->Leave(kLeaveTimeout);
    if (!safe.ok())
      spdlog::warn(Concat("keep the disks of this server, and start it again: ", safe.message()));
    await_web(kLeaveTimeout);
    parts_->node->BeginStop();
    (void)parts_->data->Stop(began + kDrainTimeout - net::EventLoop::Now());
    loop_->Stop();
  });
  if (drain_.has_value()) return;
  spdlog::warn("keep the disks of this server, and start it again: no thread can be started");
  loop_->Stop();
}

void DataServer::OnHeartbeat(size_t master,
                             const ::jfs::jindo::ReportDataServerResponseProto& answer) {
  web_.OnHeartbeat(master, answer);
  if (parts_->verifier == nullptr) return;
  for (const auto& key : answer.blockkeys()) {
    parts_->verifier->LearnKey(key.id(), key.secret(), key.millisleft() * kMillisecond,
                               net::EventLoop::Now());
  }
}

std::function<absl::Status()> DataServer::TakeRestart() {
  if (!rejoins_) return nullptr;
  spdlog::warn("this server has never had a block, and restarts to join the masters' new cluster");
  (void)parts_->data->Stop(kSecond);
  absl::Status left = parts_->node->LeaveCluster(kTaskTimeout);
  if (stopping_) return nullptr;
  return [left] { return left; };
}

void DataServer::Publish() {
  rejoins_ = !stopping_ && parts_->node->HasJoinedInVain();
  if (rejoins_) return loop_->Stop();
  master_file_.Update();
  parts_->chooser->SetLeaders(heartbeats_->leaders());
  status_.Publish(DescribeStatus(parts_->services, parts_->env, parts_->data->connections(),
                                 heartbeats_->masters()));
  timer_ = loop_->After(kPublishEvery, [this] { Publish(); });
}

}  // namespace jfs::data_server
