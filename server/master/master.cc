#include "server/master/master.h"

#include <algorithm>
#include <sstream>
#include <string>
#include <utility>

#include "absl/strings/str_join.h"

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/base/version.h"
#include "net/hdfs/rpc/ipc_threads.h"
#include "net/security/cipher.h"
#include "net/socket.h"
#include "os/posix.h"
#include "os/system_names.h"
#include "server/master/admin/new_cluster.h"
#include "server/master/config/key_classes.h"
#include "server/master/config/namenode_config.h"
#include "server/master/config/policy_config.h"
#include "server/master/config/storage_options.h"
#include "server/master/status/master_status.h"
#include "server/master/web_routes.h"
#include "spdlog/spdlog.h"

namespace jfs::master {
namespace {

// Clients never take the last files: the state store and the log end this master if they cannot
// open one.
rpc::IpcServer::Options ClientLimits(const Config& config,
                                     const std::shared_ptr<TokenLookup>& tokens) {
  rpc::IpcServer::Options options;
  if (config.security.kerberos.has_value()) {
    auto auth_service = std::make_shared<rpc::AuthService>(config.security.kerberos->service);
    auth_service->find_password = [tokens](const std::string& identifier) {
      return tokens->FindPassword(identifier);
    };
    options.auth_service = std::move(auth_service);
  }
  options.max_total_input_bytes = config.FitToMemory(options.max_total_input_bytes);
  options.max_total_output_bytes = config.FitToMemory(options.max_total_output_bytes);
  const size_t files = net::RaiseOpenFileLimit();
  // A request of WebHDFS has three connections.
  const size_t least = config.web.webhdfs ? 640 : 256;
  const size_t own = std::max<size_t>(files / 4, std::min<size_t>(files / 2, least));
  options.max_connections = std::min(options.max_connections, files - own);
  spdlog::info(Concat("up to ", options.max_connections, " client connections; ", files,
                      " files may be open in all"));
  return options;
}

absl::StatusOr<security::FoundGroups> FindSystemGroups(const std::string& user) {
  JFS_ASSIGN_OR_RETURN(std::vector<std::string> names, os::SystemGroups(user));
  return security::FoundGroups{std::move(names)};
}

UserGroups::Lookup GroupLookupOf(const Config& config) {
  if (!config.ldap.has_value()) return FindSystemGroups;
  spdlog::info("groups come from LDAP: {}", absl::StrJoin(config.ldap->urls, ", "));
  // An outage of the directory must not lock out the servers, or their operator.
  return [ldap = std::make_shared<security::LdapGroups>(*config.ldap),
          own = FindOwnUser(config.security)](const std::string& user) {
    return user == own ? FindSystemGroups(user) : ldap->Find(user);
  };
}

protocol::ServiceFacts Facts(const Config& config) {
  protocol::ServiceFacts facts;
  facts.default_block_size = config.default_block_size;
  facts.default_replication = config.default_replication;
  facts.trash_interval_minutes = config.trash_interval_minutes;
  facts.block_manager = blocks::BlockManager(config.block_manager);
  facts.options = config.namenode;
  facts.software_version = kVersion;
  facts.hadoop_settings = config.hadoop_settings;
  facts.host_name = config.own_peer.host;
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

Master::Master(const Config& config, net::EventLoop* loop)
    : config_(config),
      loop_(loop),
      facts_(Facts(config)),
      authorizer_(config.security.callers),
      disk_(config.meta_dir, config.disk_reserve_bytes, [this](bool low) { OnDiskSpace(low); }),
      status_([this](auto snapshot) { status_server_->Publish(std::move(snapshot)); }) {}

Master::~Master() {
  if (tokens_ != nullptr) tokens_->Close();
}

absl::StatusOr<std::unique_ptr<Master>> Master::Create(const Config& config, net::EventLoop* loop) {
  std::unique_ptr<Master> master(new Master(config, loop));
  JFS_RETURN_IF_ERROR(master->ReadExcludeFile(config.exclude_file));
  JFS_RETURN_IF_ERROR(master->OpenNode());
  master->CreateServices();
  JFS_RETURN_IF_ERROR(master->OpenClientPorts());
  master->Start();
  return master;
}

absl::Status Master::OpenNode() {
  JFS_ASSIGN_OR_RETURN(meta_, storage::MetaDirectory::Open(config_.meta_dir, config_.self));
  if (config_.self != config_.place) JFS_RETURN_IF_ERROR(meta_->KeepNumber(config_.self));
  // Before log and state are opened, which may take long: /livez says that this process is at work.
  status_server_ = std::make_unique<net::StatusServer>(MakeWebOptions(config_, redirector_));
  const absl::Status started =
      status_server_->Start({config_.security.http_bind_host, config_.http_port});
  if (!started.ok()) return {started.code(), Concat("namespace.http.port: ", started.message())};
  JFS_ASSIGN_OR_RETURN(driver_, NodeDriver::Open(&config_, meta_.get(), loop_));
  return absl::OkStatus();
}

void Master::CreateServices() {
  NodeDriver* const driver = driver_.get();
  backups_.emplace(
      [driver, loop = loop_](Backups::Work work) {
        driver->devices().jobs().StartTask(
            [loop, work = std::move(work)](storage::StateDirectory* directory) {
              loop->Post(work(directory));
            });
      },
      // The node decides what to do, as after a checkpoint of its own. No job of it has token 0.
      [driver](const absl::Status& corruption) {
        driver->Deliver(node::CheckpointTaken{.token = {}, .status = corruption});
      });
  if (config_.trash_interval_minutes > 0) trash_.emplace(config_, driver);
  groups_.emplace(loop_,
                  UserGroups::Options{.process_user = FindOwnUser(config_.security),
                                      .superuser_group = config_.superuser_group,
                                      .static_groups = config_.static_groups},
                  GroupLookupOf(config_));
  authorizer_.set_policy(config_.security.policy);
  group_waiter_.emplace(&*groups_, &authorizer_.hosts());
  namenode_.emplace(driver, &facts_, &*group_waiter_, [this] { return Reload(); });
  namenode_->set_reconfigure([this](std::string_view method) { return *reconfigure(method); });
  if (!config_.namenode.key_provider.empty()) {
    namenode_->set_submit_with_key(
        std::bind_front(&ZoneService::Submit, &zones_.emplace(config_, driver, loop_)));
  }
  if (config_.router_observer_delay > 0)
    namenode_->ObserveForRouters(config_.router_observer_delay);
  admin_.emplace(&config_, driver, &facts_, &*namenode_, [this](auto* out) {
    DescribeMasters(config_, driver_->status(), driver_->peers(),
                    status_.WithTimeLeft(driver_->Mirror()), out);
    std::vector<std::string> troubles = troubles_.List();
    if (const NodeId rival = driver_->status().raft.rival; rival != NodeId{}) {
      troubles.push_back(Concat("it is prepared for a recovery, but master ", rival.value,
                                " has another cluster, or is prepared too. Stop and reset the one "
                                "that you do not want"));
    }
    AddTroubles(troubles, out);
  });
  backup_service_.emplace(driver, &*backups_, [this] {
    return BackupService::Conditions{.in_cluster = driver_->cluster() != ClusterId{},
                                     .disk_low = disk_.low()};
  });
  facts_.find_rack = std::bind_front(&RackResolver::Find, &racks_);
  data_servers_.emplace(driver, &facts_, config_.self);
  OfferWebHdfs();
  imports_.emplace(driver);
  policies_.emplace(&config_, driver, &*group_waiter_,
                    &policy_poller_.emplace(&config_, driver, loop_));
  router_.emplace(RpcRouter::Services{&*namenode_, &*admin_, &*backup_service_, &*data_servers_,
                                      &*imports_, &*policies_},
                  &*group_waiter_, &authorizer_,
                  driver->audit() == nullptr ? nullptr : &driver->audit()->trail());
  router_->HoldDuringElections([driver] { return driver->AwaitsLeader(); });
  namenode_->set_forwarder(&forwarder_.emplace(driver, driver, TrueRandom()));
  forwarded_calls_.emplace(driver, driver, &*router_,
                           static_cast<uint32_t>(config_.namespaces.size()),
                           config_.security.kerberos.has_value());
  tokens_ = std::make_shared<TokenLookup>(loop_, driver);
  driver->set_hooks(
      {.before_replies = [this] { data_servers_->UpdateVolumes(); },
       .on_cluster = [this](ClusterId cluster) { data_servers_->SetCluster(cluster); },
       .on_masters = [this] { OfferWebHdfs(); },
       .read_config = [this] { return ReadConfig(); },
       .on_forwarding = std::bind_front(&Master::OnForwarding, this)});
}

void Master::OnForwarding(NodeId from, const Forwarding& message) {
  if (message.has_call()) return forwarded_calls_->OnCall(from, message);
  forwarder_->OnAnswer(from, message);
}

void Master::OfferWebHdfs() {
  if (config_.web.webhdfs) data_servers_->OfferWebHdfs(DescribeWebHdfs(config_));
}

absl::StatusOr<Config> Master::ReadConfig() const {
  JFS_ASSIGN_OR_RETURN(const daemon::Settings settings, load_settings());
  return Interpret(settings, os::MachineName());
}

absl::Status Master::OpenClientPorts() {
  rpc::IpcServer::Options limits = ClientLimits(config_, tokens_);
  limits.masters = driver_->announced();
  if (config_.rpc_threads == 0) {
    ipc_server_ = std::make_unique<rpc::IpcServer>(loop_, &*router_, limits);
  } else {
    JFS_ASSIGN_OR_RETURN(ipc_server_,
                         rpc::IpcThreads::Start(loop_, &*router_, limits, config_.rpc_threads));
    spdlog::info(Concat(config_.rpc_threads, " RPC threads"));
  }
  router_->set_server(ipc_server_.get());
  for (size_t i = 0; i < config_.namespaces.size(); ++i) {
    const net::HostPort where{config_.security.rpc_bind_host, config_.namespaces[i].rpc_port};
    JFS_RETURN_IF_ERROR(ipc_server_->Listen(where, static_cast<uint32_t>(i)));
  }
  return absl::OkStatus();
}

void Master::Start() {
  Every(kSecond, [this] {
    disk_.Check();
    backups_->EndSilent(net::EventLoop::Now());
    data_servers_->Tick();
    namenode_->RetryHeldCalls();
    redirector_->SetDataServers(ListWebServers(facts_.block_manager.servers()),
                                facts_.block_manager.servers().awaited());
    if (trash_.has_value() && !driver_->draining()) trash_->Tick();
    if (zones_.has_value()) zones_->Tick();
    policy_poller_->Tick();
    driver_->AcceptPlace();
    driver_->LogUpgrade();
    PublishStatus();
    YieldToRecovery();
  });
  // An empty task starts the next loop iteration at once.
  loop_->AtIterationEnd([this] {
    imports_->SubmitNext();
    disk_.OnLogged(driver_->devices().logged_bytes());
    driver_->Step();
    forwarder_->Expire(net::EventLoop::Now());
    if (router_->ReleaseHeldCalls() || imports_->ready()) loop_->Post([] {});
  });
  loop_->Post([] {});
}

void Master::Every(Duration interval, std::function<void()> task) {
  task();
  loop_->After(interval, [this, interval, task = std::move(task)] { Every(interval, task); });
}

void Master::OnDiskSpace(bool low) {
  // The checkpoint of a backup keeps files that the state needs no more.
  if (low) backups_->Cancel("the disk of the master is nearly full");
  if (driver_->audit() != nullptr) driver_->audit()->file().SetShortOfSpace(low);
  driver_->Deliver(node::DiskSpace{low});
}

void Master::YieldToRecovery() {
  const node::NodeStatus status = driver_->status();
  yields_ = !config_.joins && (status.yields() || (status.unused && meta_->IsRequested()));
  if (yields_) loop_->Stop();
}

std::function<absl::Status()> Master::TakeRestart() {
  if (!yields_ || driver_->draining()) return nullptr;
  // The last iteration of the loop may have taken a write.
  if (!driver_->status().unused) return [] { return absl::OkStatus(); };
  return [meta = meta_]() mutable { return YieldDisk(std::move(meta)); };
}

void Master::PublishStatus() {
  const node::NodeStatus node = driver_->status();
  if (driver_->state() != nullptr) census_.Step(driver_->rows(), node.state_hash);
  const MirrorFacts mirror = status_.WithTimeLeft(driver_->Mirror());
  const uint64_t kms_failures = zones_.has_value() ? zones_->kms_failures() : 0;
  troubles_.Note({.slow_log_writes = driver_->devices().slow_writes(),
                  .slow_steps = driver_->step_times().slow(),
                  .slow_writes = driver_->write_times().slow(),
                  .kms_failures = kms_failures,
                  .group_failures = groups_->failures(),
                  .policy_failures = policy_poller_->troubled_seconds(),
                  .dropped_audit_lines =
                      driver_->audit() == nullptr ? 0 : driver_->audit()->file().counts().dropped});
  status_.Publish(net::EventLoop::Now(),
                  {.config = config_,
                   .node = node,
                   .state = driver_->state(),
                   .peers = driver_->peers(),
                   .clients = ipc_server_.get(),
                   .methods = &router_->counts(),
                   .data_servers = &facts_.block_manager.servers(),
                   .mirror = &mirror,
                   .steps = &driver_->step_times(),
                   .audit = driver_->audit(),
                   .census = census_.counts(),
                   .overdue_objects = facts_.block_manager.pending_budget().overdue().size(),
                   .open_calls = driver_->open_calls(),
                   .kms_failures = kms_failures,
                   .troubles = &troubles_},
                  &driver_->write_times(), disk_.free_bytes());
}

absl::Status Master::ReadExcludeFile(const std::string& path) {
  const absl::StatusOr<std::string> text =
      path.empty() ? std::string() : os::ReadSmallFile(path, 4 << 20);
  if (!text.ok())
    return absl::InvalidArgumentError(Concat("dfs.hosts.exclude: ", text.status().message()));
  std::set<std::string, std::less<>> names;
  std::istringstream lines(*text);
  for (std::string line; std::getline(lines, line);) {
    std::istringstream words(line.substr(0, line.find('#')));
    for (std::string word; words >> word;) names.insert(word);
  }
  facts_.block_manager.Exclude(std::move(names));
  return absl::OkStatus();
}

bool Master::Reloads(std::string_view key) const {
  return key.starts_with("hadoop.proxyuser.") || key.starts_with("security.") ||
         key == "hadoop.security.authorization" || key == "dfs.namenode.ip-proxy-users" ||
         key == "dfs.hosts.exclude" || IsLimitKey(key);
}

absl::Status Master::Reload() {
  JFS_RETURN_IF_ERROR(ReloadPolicy());
  JFS_ASSIGN_OR_RETURN(const daemon::Settings settings, load_settings());
  const daemon::ConfigReader reader(settings, kNamespaced.keys);
  absl::Status read = ReloadLimits(reader);
  read.Update(ReadExcludeFile(reader.Text("dfs.hosts.exclude")));
  if (!read.ok()) spdlog::error(Concat("keeping the old value: ", read.message()));
  return read;
}

absl::Status Master::ReloadLimits(const daemon::ConfigReader& reader) {
  node::LimitsReloaded reloaded{.settings = config_.cluster_settings};
  JFS_ASSIGN_OR_RETURN(reloaded.limits, ReadLimits(reader));
  for (const auto& [key, value] : ListClusterSettings(reader, config_)) {
    if (IsLimitKey(key)) reloaded.settings[key] = value;
  }
  facts_.options.min_replication = reloaded.limits.min_replication;
  driver_->Deliver(std::move(reloaded));
  return absl::OkStatus();
}

absl::Status Master::ReloadPolicy() {
  const absl::StatusOr<daemon::Settings> settings = load_settings();
  const absl::StatusOr<AccessPolicy::Options> policy =
      settings.ok() ? ReadPolicyConfig({*settings, kNamespaced.keys}, config_.security.masters)
                    : settings.status();
  if (!policy.ok()) {
    const std::string text =
        Concat("keeping the old proxy users and service ACLs: ", MessageOf(policy.status()));
    spdlog::error(text);
    return absl::InvalidArgumentError(text);
  }
  authorizer_.set_policy(*policy);
  std::erase_if(facts_.hadoop_settings, [this](const auto& one) { return Reloads(one.first); });
  for (const auto& [key, value] : ListHadoopSettings(*settings)) {
    if (Reloads(key)) facts_.hadoop_settings[key] = value;
  }
  spdlog::info("reloaded proxy users and service ACLs");
  return absl::OkStatus();
}

void Master::Drain() {
  if (driver_->draining()) {
    spdlog::warn("second signal: exiting without a leadership transfer");
    loop_->Stop();
    return;
  }
  ipc_server_->StopListening();
  driver_->Drain();
}

}  // namespace jfs::master
