#include "cli/common/service.h"

#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_join.h"

#include "cli/common/complain.h"
#include "cli/common/kms_keys.h"
#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/net/comma_list.h"
#include "core/net/master_list.h"
#include "net/security/kerberos.h"
#include "os/system_names.h"
#include "server/daemon/exposure.h"
#include "server/daemon/kerberos_settings.h"
#include "server/daemon/resolve.h"
#include "server/daemon/settings.h"
#include "server/master/config/config.h"

namespace jfs::cli {
namespace {

absl::StatusOr<uint16_t> PortOf(const daemon::Setting& setting, std::string_view key) {
  uint32_t port = 0;
  if (!absl::SimpleAtoi(setting.value, &port) || port == 0 || port > 65535) {
    return absl::InvalidArgumentError(
        Concat(setting.source, ": ", key, ": '", setting.value, "' is not a port"));
  }
  return static_cast<uint16_t>(port);
}

absl::StatusOr<Service> FromConfiguration(const std::string& file, std::string_view content) {
  JFS_ASSIGN_OR_RETURN(const daemon::Settings settings, ParseMasterSettings(file, content));
  Service out{.source = file.empty() ? "the environment" : file};
  const auto get = [&](std::string_view key) -> const daemon::Setting* {
    const auto it = settings.find(key);
    return it == settings.end() ? nullptr : &it->second;
  };
  if (const daemon::Setting* names = get("jfs.namespaces"))
    out.namespaces = net::SplitAtCommas(names->value);
  if (out.namespaces.empty()) out.namespaces = {"test"};
  for (const std::string& name : out.namespaces) {
    const std::string key = Concat("jfs.namespaces.", name, ".rpc.port");
    if (const daemon::Setting* setting = get(key)) {
      JFS_ASSIGN_OR_RETURN(const uint16_t port, PortOf(*setting, key));
      out.namespace_port[name] = port;
    }
  }
  // JindoFS has the addresses in a section for clients. A file without sections is no such file.
  constexpr daemon::KeyInfo kClientKeys[] = {{"client.namespace.rpc.address", "", ""}};
  const absl::StatusOr<daemon::Settings> client = daemon::ParseFile(
      file, content, {.keys = kClientKeys, .namespace_fields = {}, .section = "bigboot-client"});
  std::string_view address_key = "jfs.namespace.server.rpc-address";
  const daemon::Setting* addresses = get(address_key);
  if (addresses == nullptr && client.ok() && !client->empty()) {
    address_key = kClientKeys[0].name;
    addresses = &client->begin()->second;
  }
  if (addresses != nullptr) {
    auto masters = net::ParseAddresses(addresses->value);
    if (!masters.ok()) {
      return absl::InvalidArgumentError(
          Concat(addresses->source, ": ", address_key, ": ", ToStd(masters.status().message())));
    }
    out.masters = *std::move(masters);
    return out;
  }
  const daemon::Setting* type = get("namespace.backend.type");
  if (type != nullptr && type->value == "raft") {
    return absl::InvalidArgumentError(
        Concat(file,
               ": jfs.namespace.server.rpc-address is missing. It "
               "has the addresses of the masters for clients. Set it, or "
               "give --masters host:port,…"));
  }
  // If there is only one master, the file describes the one on this machine.
  net::HostPort own{.host = "127.0.0.1", .port = 8101};
  for (const char* key : {"namespace.bind-host", "namespace.rpc.bind-host"}) {
    if (const daemon::Setting* host = get(key); host != nullptr && !host->value.empty()) {
      own.host = host->value;
    }
  }
  if (const daemon::Setting* setting = get("namespace.rpc.port")) {
    JFS_ASSIGN_OR_RETURN(own.port, PortOf(*setting, "namespace.rpc.port"));
  }
  out.masters = {own};
  return out;
}

struct ConfigFile {
  std::string name, content;  // both empty: there is none
};

constexpr char kPackagedMasterFile[] = "/etc/jfs/namespace.cfg";

// A machine with a real master never falls back on a trial cluster.
bool UsesLocalCluster(const ServiceFlags& flags) {
  return access(flags.local_conf.c_str(), F_OK) == 0 && access(kPackagedMasterFile, F_OK) != 0;
}

// If the user names the masters, the working directory is ignored.
absl::StatusOr<ConfigFile> FindConfigFile(const ServiceFlags& flags) {
  if (!flags.conf.empty()) {
    const absl::StatusOr<std::string> content = daemon::ReadConfigFile(flags.conf);
    if (content.ok()) return ConfigFile{flags.conf, *content};
    return absl::NotFoundError(
        Concat("--conf ", flags.conf, ": the file cannot be read: ", MessageOf(content.status())));
  }
  if (const auto content = daemon::ReadConfigFile(flags.client_conf); content.ok()) {
    const auto settings = daemon::ParseFile(flags.client_conf, *content, master::kNamespaced.keys);
    // The package brings a file with only comments.
    if (!settings.ok() || !settings->empty()) return ConfigFile{flags.client_conf, *content};
  }
  if (!flags.masters.empty() || !flags.environment.empty()) return ConfigFile{};
  JFS_RETURN_IF_ERROR(daemon::CheckOwnerOfFoundFile(flags.home_conf));
  const absl::StatusOr<std::string> at_home = daemon::ReadConfigFile(flags.home_conf);
  if (at_home.ok()) return ConfigFile{flags.home_conf, *at_home};
  if (!absl::IsNotFound(at_home.status())) return at_home.status();
  if (!UsesLocalCluster(flags)) return ConfigFile{};
  JFS_RETURN_IF_ERROR(daemon::CheckOwnerOfFoundFile(flags.local_conf));
  JFS_ASSIGN_OR_RETURN(std::string local, daemon::ReadConfigFile(flags.local_conf));
  return ConfigFile{flags.local_conf, std::move(local)};
}

struct AuthSettings {
  std::optional<security::KerberosClient> kerberos;
  security::PrincipalRules rules = {};
  std::string user = {};  // as in IpcClient::Options
  std::string kms_ca_file = {};
};

absl::StatusOr<AuthSettings> ReadAuthSettings(const ServiceFlags& flags) {
  JFS_ASSIGN_OR_RETURN(const ConfigFile file, FindConfigFile(flags));
  JFS_ASSIGN_OR_RETURN(const daemon::Settings settings,
                       ParseMasterSettings(file.name, file.content));
  const daemon::ConfigReader reader(settings, master::kNamespaced.keys);
  AuthSettings out;
  JFS_ASSIGN_OR_RETURN(out.kerberos, daemon::ReadKerberosClient(reader));
  if (out.kerberos.has_value()) {
    JFS_ASSIGN_OR_RETURN(out.rules, daemon::ReadPrincipalRules(reader));
    out.kerberos->own = flags.keytab;
  }
  out.kms_ca_file = reader.Text("namespace.kms.ca-file");
  const char* const chosen = std::getenv(out.kerberos ? "HADOOP_PROXY_USER" : "HADOOP_USER_NAME");
  out.user = flags.user.empty() && chosen != nullptr ? chosen : flags.user;
  if (out.user.empty() && !out.kerberos) out.user = os::ProcessUser();
  return out;
}

// Variables stay in a shell, so a second one may be left over from another cluster.
absl::Status CheckVariablesAgree(const ServiceFlags& flags) {
  const bool has_conf_variable = !flags.client_conf.empty() && flags.client_conf == flags.home_conf;
  if (!flags.conf.empty() || !has_conf_variable) return absl::OkStatus();
  JFS_ASSIGN_OR_RETURN(const std::string content, daemon::ReadConfigFile(flags.client_conf));
  JFS_ASSIGN_OR_RETURN(const Service file, FromConfiguration(flags.client_conf, content));
  const char* const own = std::getenv("NAMERAFT_MASTERS");
  for (const std::string& list : {flags.environment, std::string(own == nullptr ? "" : own)}) {
    const std::vector<std::string> named = net::SplitAtCommas(list);
    const auto is_named = [&](const net::HostPort& one) {
      return std::ranges::count(named, one.ToString()) + std::ranges::count(named, one.host) > 0;
    };
    if (named.empty() || std::ranges::any_of(file.masters, is_named)) continue;
    return absl::InvalidArgumentError(
        Concat("NAMERAFT_CONF and ", list == flags.environment ? "JINDO" : "NAMERAFT",
               "_MASTERS name different masters: unset one, or give --conf"));
  }
  return absl::OkStatus();
}

// All connections of a command share what one of them has learned.
std::shared_ptr<net::MasterList> SharedListOf(const std::vector<net::HostPort>& configured) {
  static std::mutex mutex;
  static auto& lists = *new std::map<std::vector<net::HostPort>, std::shared_ptr<net::MasterList>>;
  const std::lock_guard lock(mutex);
  std::shared_ptr<net::MasterList>& list = lists[configured];
  if (list == nullptr) list = std::make_shared<net::MasterList>(configured);
  return list;
}

// Once for a process: it may have many calls, and the reason varies with the master that was asked.
void ReportDelay(const absl::Status& why) {
  static std::once_flag once;
  std::call_once(once, [&] {
    Complain("nameraft", Concat("retrying, nameraft status may say more: ", MessageOf(why)));
  });
}

}  // namespace

absl::StatusOr<daemon::Settings> ParseMasterSettings(const std::string& file,
                                                     std::string_view content) {
  const daemon::KeyTable& keys = master::kNamespaced.keys;
  JFS_ASSIGN_OR_RETURN(daemon::Settings settings, daemon::ParseFile(file, content, keys));
  daemon::Settings variables = daemon::ReadEnvironment(environ, keys);
  // Variables that describe production must not redirect a command that is meant for a rehearsal.
  std::erase_if(variables, [&](const auto& one) {
    const std::string& key = one.first;
    const bool credential = key.ends_with(".access.key") || key.ends_with(".access.secret") ||
                            key.ends_with(".encryption.key") ||
                            key.starts_with("namespace.ots.access");
    return !file.empty() && (!credential || settings.contains(key));
  });
  return daemon::Resolve(std::move(settings), std::move(variables), keys);
}

std::string MasterFileOf(const ServiceFlags& flags) {
  if (!flags.conf.empty()) return flags.conf;
  const bool unnamed = flags.home_conf == ServiceFlags().home_conf && flags.masters.empty() &&
                       flags.environment.empty();
  if (!unnamed || access(flags.home_conf.c_str(), F_OK) == 0) return flags.home_conf;
  if (access(kPackagedMasterFile, F_OK) == 0) return kPackagedMasterFile;
  // The mirror must be that of the cluster which FindService chooses.
  const bool local = FindConfigFile(flags).value_or(ConfigFile()).name == flags.local_conf;
  return local && !flags.local_conf.empty() ? flags.local_conf : flags.home_conf;
}

absl::StatusOr<Service> FindService(const ServiceFlags& flags) {
  const auto from_addresses = [](std::string_view text,
                                 std::string_view source) -> absl::StatusOr<Service> {
    auto masters = net::ParseAddresses(text);
    if (!masters.ok()) {
      return absl::InvalidArgumentError(Concat(source, ": ", ToStd(masters.status().message())));
    }
    return Service{.masters = *std::move(masters), .source = std::string(source)};
  };
  if (!flags.masters.empty()) return from_addresses(flags.masters, "--masters");
  JFS_RETURN_IF_ERROR(CheckVariablesAgree(flags));
  if (flags.conf.empty() && !flags.environment.empty()) {
    return from_addresses(flags.environment, "JINDO_MASTERS");
  }
  JFS_ASSIGN_OR_RETURN(const ConfigFile file, FindConfigFile(flags));
  if (!file.name.empty()) return FromConfiguration(file.name, file.content);
  JFS_ASSIGN_OR_RETURN(const daemon::Settings settings, ParseMasterSettings("", ""));
  if (settings.contains("jfs.namespace.server.rpc-address")) return FromConfiguration("", "");
  return absl::InvalidArgumentError(
      "no masters are known: name the cluster's configuration file with --conf or NAMERAFT_CONF. "
      "For a cluster on this machine, new or stopped, run nameraft local start");
}

absl::StatusOr<std::vector<net::HostPort>> MastersOf(const Service& service, const Target& target) {
  if (target.master.has_value()) return std::vector<net::HostPort>{*target.master};
  const std::string& name = target.namespace_name;
  if (!name.empty() && target.hdfs && service.namespaces.empty())
    return absl::NotFoundError(NotOurNameservice(name));
  if (name.empty() || service.namespaces.empty()) return service.masters;
  if (std::find(service.namespaces.begin(), service.namespaces.end(), name) ==
      service.namespaces.end()) {
    return absl::NotFoundError(Concat("there is no namespace '", name, "': ", service.source,
                                      " has only ", absl::StrJoin(service.namespaces, ", ")));
  }
  std::vector<net::HostPort> out = service.masters;
  if (const auto port = service.namespace_port.find(name);
      port != service.namespace_port.end() && name != service.namespaces.front()) {
    for (net::HostPort& master : out) master.port = port->second;
  }
  return out;
}

std::string UserName(const ServiceFlags& flags) {
  // Errors are told when a client calls.
  const absl::StatusOr<AuthSettings> auth = ReadAuthSettings(flags);
  if (!auth.ok()) return os::ProcessUser();
  if (!auth->user.empty()) return auth->user;
  const std::string principal = flags.keytab.path.empty()
                                    ? security::FindOwnPrincipal().value_or("")
                                    : flags.keytab.principal;
  return auth->rules.FindUser(principal, security::FindDefaultRealm()).value_or(os::ProcessUser());
}

rpc::IpcClient::Options ClientOptions(const ServiceFlags& flags,
                                      std::vector<net::HostPort> masters) {
  rpc::IpcClient::Options out{.addresses = std::move(masters),
                              // An election takes about a second. With longer pauses, a
                              // client would notice the new leader late.
                              .backoff_max = 200 * kMillisecond,
                              .give_up_after = flags.timeout_seconds * kSecond};
  out.masters = SharedListOf(out.addresses);
  out.on_delay = ReportDelay;
  out.cluster = flags.cluster;
  const absl::StatusOr<AuthSettings> auth = ReadAuthSettings(flags);
  out.usable = auth.status();
  if (!auth.ok()) return out;
  out.user = auth->user;
  if (auth->kerberos.has_value()) out.sasl = security::StartKerberos(*auth->kerberos);
  return out;
}

rpc::IpcClient::Options OptionsForOnly(const ServiceFlags& flags, const net::HostPort& master) {
  rpc::IpcClient::Options out = ClientOptions(flags, {master});
  out.pinned = true;
  return out;
}

Result<ClusterReport> GetClusterReport(rpc::IpcClient* client) {
  const rpc::IpcClient::Result result =
      client->Call(rpc::kJindoProtocol, "clusterReport", ::jfs::jindo::ClusterReportRequestProto());
  JFS_RETURN_IF_FAILED(client::CheckResponse(result));
  ClusterReport out;
  if (out.ParseFromString(result.response)) return out;
  return Failure{.message = "the answer to clusterReport cannot be parsed"};
}

std::unique_ptr<client::KeyProvider> MakeKeyProvider(const ServiceFlags& flags) {
  const AuthSettings auth = ReadAuthSettings(flags).value_or(AuthSettings());
  storage::KmsClient::Options options{.route = {.ca_file = auth.kms_ca_file}, .user = auth.user};
  if (auth.kerberos.has_value()) options.keytab = auth.kerberos->own;
  return std::make_unique<KmsKeys>(std::move(options), auth.kerberos.has_value() ? auth.user : "");
}

absl::StatusOr<std::optional<security::KerberosClient>> FindKerberos(const ServiceFlags& flags) {
  JFS_ASSIGN_OR_RETURN(AuthSettings auth, ReadAuthSettings(flags));
  return std::move(auth.kerberos);
}

absl::StatusOr<ServedPath> FindServedPath(const ServiceFlags& flags, const std::string& text) {
  JFS_ASSIGN_OR_RETURN(const Target target, ParseTarget(text, UserName(flags)));
  if (target.master.has_value()) return ServedPath{{*target.master}, target.path};
  JFS_ASSIGN_OR_RETURN(const Service service, FindService(flags));
  JFS_ASSIGN_OR_RETURN(std::vector<net::HostPort> masters, MastersOf(service, target));
  return ServedPath{std::move(masters), target.path};
}

}  // namespace jfs::cli
