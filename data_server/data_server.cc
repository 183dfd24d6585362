#include "data_server/data_server.h"

#include <algorithm>
#include <utility>

#include "absl/strings/escaping.h"

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "data_server/random_id.h"
#include "data_server/status_page.h"
#include "net/socket.h"
#include "server/process/system_names.h"
#include "spdlog/spdlog.h"
#include "storage/posix.h"

namespace jfs::data_server {
namespace {

constexpr Duration kPublishEvery = kSecond;
// A block that is being stored takes less than its client waits.
constexpr Duration kDrainPatience = 60 * kSecond;
constexpr char kIdFile[] = "server-id";
constexpr size_t kIdBytes = 2 * kRandomIdBytes;  // in hexadecimal

// Returns the id that this server always has, and creates it at the first start. It is beside the
// blocks that only this server has, because the masters find them by it.
absl::StatusOr<std::string> ReadId(const std::string& directory) {
  const absl::StatusOr<std::string> known =
      storage::ReadSmallFile(storage::JoinPath(directory, kIdFile), kIdBytes + 1);
  if (known.ok() && known->size() == kIdBytes) return *known;
  if (known.ok()) {
    return absl::DataLossError(Concat(storage::JoinPath(directory, kIdFile),
                                      " is damaged: it should have 32 hexadecimal digits"));
  }
  if (!absl::IsNotFound(known.status())) return known.status();
  std::string id = absl::BytesToHexString(RandomId());
  JFS_RETURN_IF_ERROR(storage::ReplaceFile(directory, kIdFile, id));
  return id;
}

}  // namespace

absl::StatusOr<std::unique_ptr<DataServer>> DataServer::Create(const Config& config,
                                                               net::EventLoop* loop) {
  std::unique_ptr<DataServer> server(new DataServer(config, loop));
  JFS_RETURN_IF_ERROR(server->Open(config));
  return server;
}

absl::Status DataServer::Open(const Config& config) {
  Parts& parts = *parts_;
  // With Kerberos, the ticket names the user.
  const std::string user = config.kerberos ? "" : server::ProcessUser();
  const net::security::SaslStarter kerberos =
      config.kerberos ? net::security::StartKerberos(*config.kerberos) : nullptr;
  net::RaiseOpenFileLimit();
  JFS_ASSIGN_OR_RETURN(parts.open_blocks,
                       OpenBlocks::Open({.directories = config.staging_dirs,
                                         .reserve_bytes = config.disk_reserve_bytes}));
  JFS_ASSIGN_OR_RETURN(id_, ReadId(config.staging_dirs[0]));
  const bool has_buckets =
      std::any_of(config.namespaces.begin(), config.namespaces.end(),
                  [](const NamespaceStore& one) { return !one.uri.starts_with("file://"); });
  if (has_buckets) {
    JFS_ASSIGN_OR_RETURN(parts.cache, ObjectCache::Create(config.cache_dirs));
  }
  JFS_ASSIGN_OR_RETURN(
      parts.volumes, Volumes::Create(config.namespaces, config.staging_dirs[0], parts.cache.get()));
  parts.masters = std::make_unique<Masters>(config.masters, user, kerberos);
  if (config.kerberos) parts.guard = std::make_shared<AccessGuard>(config.data_protections);
  parts.services = {.masters = parts.masters.get(),
                    .volumes = parts.volumes.get(),
                    .open_blocks = parts.open_blocks.get(),
                    .memory = &parts.memory,
                    .counters = &parts.counters,
                    .leaving = &parts.leaving,
                    .guard = parts.guard.get()};
  JFS_RETURN_IF_ERROR(status_.Start({config.bind_host, config.http_port}));
  ipc_ = std::make_unique<IpcPort>(parts.services, loop_, config.kerberos);
  JFS_RETURN_IF_ERROR(ipc_->Start({config.bind_host, config.ipc_port}));
  parts.data = std::make_unique<DataPort>(parts.services, config.max_connections);
  JFS_RETURN_IF_ERROR(parts.data->Start({config.bind_host, config.data_port}));

  Upkeep::Options upkeep{.masters = config.masters, .user = user, .kerberos = kerberos};
  upkeep.self.set_id(id_);
  if (!config.advertised_address.empty()) upkeep.self.set_address(config.advertised_address);
  upkeep.self.set_hostname(config.host_name);
  upkeep.self.set_dataport(data_port());
  upkeep.self.set_ipcport(ipc_port());
  upkeep.self.set_httpport(http_port());
  upkeep_ = std::make_unique<Upkeep>(parts.services, upkeep);
  upkeep_->Start();
  orphans_ = std::make_unique<OrphanCleaner>(
      parts.services,
      OrphanCleaner::Options{.every = config.orphan_search_hours * Duration{3600} * kSecond,
                             .deletes = config.deletes_orphans});
  orphans_->Start();
  Publish();
  spdlog::info(Concat("data server ", id_, " listens for clients on port ", data_port()));
  return absl::OkStatus();
}

DataServer::~DataServer() {
  loop_->Cancel(timer_);
  if (drain_.joinable()) drain_.join();
  if (all_ended_) return;
  // After a failed start there is nothing to wait for.
  if (parts_->data == nullptr || parts_->data->Stop(0)) return;
  // Some threads still wait for a disk or a store, and use all this. The process ends anyway.
  orphans_.reset();
  upkeep_.reset();
  ipc_.reset();
  (void)parts_.release();
}

void DataServer::Drain() {
  if (drain_.joinable()) return loop_->Stop();
  spdlog::info("ending: blocks that are being stored are finished first");
  parts_->leaving = true;
  drain_ = std::thread([this] {
    all_ended_ = parts_->data->Stop(kDrainPatience);
    orphans_->Stop();
    upkeep_->Stop();
    loop_->Stop();
  });
}

void DataServer::Publish() {
  status_.Publish(DescribeStatus(id_, parts_->services, parts_->data->connections(), upkeep_.get(),
                                 orphans_.get(), parts_->cache.get()));
  timer_ = loop_->After(kPublishEvery, [this] { Publish(); });
}

}  // namespace jfs::data_server
