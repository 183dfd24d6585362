#include "server/master/config/config.h"

#include <algorithm>
#include <cstddef>
#include <string_view>
#include <thread>
#include <utility>
#include <vector>

#include "absl/strings/match.h"

#include "core/base/concat.h"
#include "core/base/hash.h"
#include "core/base/status_macros.h"
#include "core/node/raft/settings_agreement.h"
#include "net/socket.h"
#include "server/daemon/config_reader.h"
#include "server/daemon/exposure.h"
#include "server/master/config/ldap_config.h"
#include "server/master/config/mirror_config.h"
#include "server/master/config/namenode_config.h"
#include "server/master/config/ranger_config.h"

namespace jfs::master {
namespace {

// Compares names of machines without asking DNS.

// Returns whether the names are equal, or one is the other with a domain: "emr-header-1" and
// "emr-header-1.cluster-12345". Case makes no difference.
bool IsSameHost(std::string_view a, std::string_view b) {
  if (a.size() > b.size()) std::swap(a, b);
  if (!absl::StartsWithIgnoreCase(ToAbsl(b), ToAbsl(a))) return false;
  if (a.size() == b.size()) return true;
  // 10.0.0.1 is not the machine "10" with a domain.
  return b[a.size()] == '.' && a.find_first_not_of("0123456789.") != std::string_view::npos;
}

// Returns the places of the addresses with exactly this host. If there are none, returns those that
// IsSameHost accepts.
std::vector<size_t> FindHost(const std::vector<net::HostPort>& addresses, std::string_view host) {
  std::vector<size_t> exact, same;
  for (size_t i = 0; i < addresses.size(); ++i) {
    if (addresses[i].host == host) exact.push_back(i);
    if (IsSameHost(addresses[i].host, host)) same.push_back(i);
  }
  return exact.empty() ? same : exact;
}

constexpr char kType[] = "namespace.backend.type";
constexpr char kInitialConf[] = "namespace.backend.raft.initial-conf";
constexpr char kHostname[] = "namespace.backend.raft.hostname";
constexpr char kJoin[] = "namespace.backend.raft.join";
constexpr char kRpcAddress[] = "jfs.namespace.server.rpc-address";
constexpr char kRpcPort[] = "namespace.rpc.port";
constexpr char kHttpPort[] = "namespace.http.port";
constexpr char kMetaDir[] = "namespace.meta-dir";
constexpr char kNamespaces[] = "jfs.namespaces";
constexpr char kStaticGroups[] = "hadoop.user.group.static.mapping.overrides";

absl::Status ReadLocality(const daemon::ConfigReader& reader, Config* out) {
  constexpr char kScript[] = "net.topology.script.file.name",
                 kTable[] = "net.topology.table.file.name";
  TopologyConfig& topology = out->topology;
  topology = {.script = reader.Text(kScript), .table = reader.Text(kTable)};
  if (!topology.script.empty() && !topology.table.empty()) {
    return reader.Error(kTable, Concat("is set together with ", kScript, ": remove one of them"));
  }
  JFS_RETURN_IF_ERROR(reader.Number("net.topology.script.number.args", &topology.script_arguments));
  return reader.Number("namespace.data-server.cache-locations",
                       &out->block_manager.cache_locations);
}

absl::Status ReadBlockTimers(const daemon::ConfigReader& reader,
                             blocks::BlockManager::Options* out) {
  constexpr char kDelay[] = "namespace.gc.delay-seconds";
  constexpr char kOldDelay[] = "namespace.deleted-contents-minutes";
  JFS_RETURN_IF_ERROR(reader.Time(reader.Has(kOldDelay) && !reader.Has(kDelay) ? kOldDelay : kDelay,
                                  &out->gc_delay));
  JFS_RETURN_IF_ERROR(reader.Time("namespace.data-server.gone-seconds", &out->recovery.gone));
  out->recovery.flushed = std::min(blocks::RecoveryTimeouts().flushed, out->recovery.gone);
  return absl::OkStatus();
}

// A secured cluster may protect its data transfer, which file data in RPCs and in the log would
// evade.
absl::Status ReadPendingBudget(const daemon::ConfigReader& reader, Config* out) {
  constexpr char kRate[] = "namespace.pending-objects.bytes-per-second";
  uint64_t& rate = out->block_manager.pending_bytes_per_second;
  if (reader.Has(kRate)) return reader.Number(kRate, &rate);
  const SecurityConfig& security = out->security;
  if (security.kerberos.has_value() && (security.kerberos->protections != security::kPrivacy ||
                                        security.peer_tls != net::TlsMode::kOnly))
    rate = 0;
  return absl::OkStatus();
}

absl::Status ReadMasters(const daemon::ConfigReader& reader, Config* out) {
  const std::string text = reader.Text(kInitialConf);
  if (text.empty()) {
    return reader.Error(kInitialConf,
                        "is needed with namespace.backend.type=raft: list all masters, e.g. "
                        "emr-header-1:8103:0,emr-header-2:8103:0,emr-header-3:8103:0");
  }
  for (std::string_view entry : daemon::Split(text, ',')) {
    const std::string_view whole = entry;
    // In configurations of the original service, the third part is a replica number. It is always
    // 0.
    const std::string_view after_host =
        entry.starts_with('[') ? entry.substr(entry.rfind(']') + 1) : entry;
    if (std::count(after_host.begin(), after_host.end(), ':') >= 2) {
      if (!entry.ends_with(":0")) {
        return reader.Error(kInitialConf, Concat("'", whole, "' must be host:port or host:port:0"));
      }
      entry.remove_suffix(2);
    }
    absl::StatusOr<net::HostPort> parsed = net::ParseHostPort(entry);
    if (!parsed.ok()) return reader.Error(kInitialConf, ToStd(parsed.status().message()));
    if (parsed->port == 0) return reader.Error(kInitialConf, Concat("'", whole, "' has port 0"));
    if (std::find(out->masters.begin(), out->masters.end(), *parsed) != out->masters.end()) {
      return reader.Error(kInitialConf, Concat(parsed->ToString(), " is in it twice"));
    }
    out->masters.push_back(std::move(*parsed));
  }
  return absl::OkStatus();
}

absl::Status FindSelf(const daemon::ConfigReader& reader, std::string_view machine_name,
                      Config* out) {
  const bool given = reader.Has(kHostname);
  const std::string wanted = given ? reader.Text(kHostname) : std::string(machine_name);
  const auto clients = daemon::Split(reader.Text(kRpcAddress), ',');
  std::vector<size_t> matches;
  for (size_t i = 0; i < out->masters.size(); ++i) {
    if (wanted == out->masters[i].host || wanted == out->masters[i].ToString() ||
        (i < clients.size() && wanted == clients[i]))
      matches.push_back(i);
  }
  if (!given) matches = FindHost(out->masters, machine_name);
  if (matches.size() == 1) {
    out->place = NodeId(matches[0] + 1);
    return absl::OkStatus();
  }
  std::string entries;
  for (const net::HostPort& master : out->masters) {
    entries += (entries.empty() ? "" : ", ") + master.ToString();
  }
  if (!given) {
    return reader.Error(
        kHostname,
        Concat("is not set, and this machine's name '", wanted, "' is in ",
               matches.empty() ? "no" : "more than one", " entry of ", kInitialConf, " (", entries,
               "): set it to this master's entry, or set ", kJoin, " on a new master"));
  }
  if (matches.empty()) {
    return reader.Error(kHostname, Concat("'", wanted, "' is not an entry of ", kInitialConf,
                                          ", which has ", entries));
  }
  return reader.Error(kHostname, Concat("'", wanted, "' fits more than one entry of ", kInitialConf,
                                        " (", entries, "): give host:port"));
}

absl::Status ReadJoin(const daemon::ConfigReader& reader, Config* out) {
  if (out->backend == Backend::kOts) {
    return reader.Error(kJoin, "is not needed with namespace.backend.type=ots: remove it");
  }
  absl::StatusOr<net::HostPort> own = net::ParseHostPort(reader.Text(kJoin));
  if (!own.ok()) return reader.Error(kJoin, MessageOf(own.status()));
  if (own->port == 0) return reader.Error(kJoin, "has port 0");
  out->own_peer = *std::move(own);
  if (out->backend == Backend::kRocksDb) out->masters = {out->own_peer};
  const auto entry = std::ranges::find(out->masters, out->own_peer);
  out->place = entry == out->masters.end() ? NodeId{} : NodeId(entry - out->masters.begin() + 1);
  return absl::OkStatus();
}

absl::Status ReadRpcAddresses(const daemon::ConfigReader& reader, Config* out) {
  if (reader.Text(kRpcAddress).empty()) return absl::OkStatus();
  for (const std::string_view entry : daemon::Split(reader.Text(kRpcAddress), ',')) {
    absl::StatusOr<net::HostPort> parsed = net::ParseHostPort(entry);
    if (!parsed.ok()) return reader.Error(kRpcAddress, ToStd(parsed.status().message()));
    out->rpc_addresses.push_back(std::move(*parsed));
  }
  out->all_rpc_addresses = out->rpc_addresses;
  if (out->backend == Backend::kRaft) {
    if (out->rpc_addresses.size() != out->masters.size()) {
      return reader.Error(kRpcAddress, Concat("has ", out->rpc_addresses.size(), " entries, ",
                                              kInitialConf, " has ", out->masters.size(),
                                              ": give one client address for each master"));
    }
    for (size_t i = 0; i < out->masters.size(); ++i) {
      // Clients and peers may use different networks, so only the name of another master is wrong.
      if (!IsSameHost(out->rpc_addresses[i].host, out->masters[i].host) &&
          !FindHost(out->masters, out->rpc_addresses[i].host).empty()) {
        return reader.Error(
            kRpcAddress, Concat("entry ", i + 1, " is for ", out->rpc_addresses[i].host, ", entry ",
                                i + 1, " of ", kInitialConf, " for ", out->masters[i].host,
                                ": give both in the same order"));
      }
    }
  } else if (out->backend == Backend::kOts) {
    // Clients need all masters. Here only this one matters.
    const std::vector<size_t> own = FindHost(out->all_rpc_addresses, out->masters[0].host);
    out->rpc_addresses.clear();
    if (own.size() == 1) out->rpc_addresses = {out->all_rpc_addresses[own[0]]};
  } else if (out->rpc_addresses.size() != 1) {
    return reader.Error(
        kRpcAddress,
        Concat("has ", out->rpc_addresses.size(),
               " entries, but with namespace.backend.type=rocksdb there is one master"));
  }
  return absl::OkStatus();
}

absl::Status ReadPorts(const daemon::ConfigReader& reader, Config* out) {
  JFS_RETURN_IF_ERROR(reader.Port(kRpcPort, &out->rpc_port));
  JFS_RETURN_IF_ERROR(reader.Port(kHttpPort, &out->http_port));
  out->own_client = {out->own_peer.host, out->rpc_port};
  if (!out->rpc_addresses.empty() && out->place != NodeId{}) {
    const net::HostPort& own = out->own_client = out->rpc_addresses[out->place.value - 1];
    if (reader.Has(kRpcPort) && out->rpc_port != own.port) {
      return reader.Error(kRpcPort,
                          Concat(out->rpc_port, " contradicts this master's entry ", own.ToString(),
                                 " in ", kRpcAddress, ": leave one out or make them equal"));
    }
    out->rpc_port = own.port;
  }
  return absl::OkStatus();
}

absl::Status ReadNamespaces(const daemon::ConfigReader& reader, Config* out) {
  std::vector<std::string> names;
  JFS_RETURN_IF_ERROR(reader.NamespaceNames(&names));
  for (const std::string& name : names) {
    NamespaceConfig ns{.name = name};
    ns.oss_uri = reader.Text(daemon::NamespaceKeyOf(name, "oss.uri"));
    const std::string port_key = daemon::NamespaceKeyOf(name, "rpc.port");
    const bool first = out->namespaces.empty();
    if (reader.Has(port_key)) {
      JFS_RETURN_IF_ERROR(reader.Port(port_key, &ns.rpc_port));
      if (first && ns.rpc_port != out->rpc_port) {
        return reader.Error(port_key,
                            Concat(ns.rpc_port, " contradicts ", kRpcPort, " ", out->rpc_port,
                                   ", on which the first namespace is served: leave it out"));
      }
    } else if (first) {
      ns.rpc_port = out->rpc_port;
    } else {
      return reader.Error(kNamespaces,
                          Concat("namespace '", name, "' has no client port: set ", port_key,
                                 ", because stock clients do not send a namespace's name"));
    }
    out->namespaces.push_back(std::move(ns));
  }
  return reader.CheckNamespaceKeys(names);
}

absl::Status CheckPorts(const daemon::ConfigReader& reader, const Config& config) {
  std::vector<std::pair<std::string, uint16_t>> ports;
  if (config.own_peer.port != 0) {
    ports.emplace_back(config.joins ? kJoin : kInitialConf, config.own_peer.port);
  }
  for (size_t i = 0; i < config.namespaces.size(); ++i) {
    const NamespaceConfig& ns = config.namespaces[i];
    ports.emplace_back(i == 0 ? kRpcPort : daemon::NamespaceKeyOf(ns.name, "rpc.port"),
                       ns.rpc_port);
  }
  ports.emplace_back(kHttpPort, config.http_port);
  return reader.CheckPortsDiffer(ports);
}

absl::Status ReadStaticGroups(const daemon::ConfigReader& reader, Config* out) {
  const std::string text = reader.Text(kStaticGroups);
  if (text.empty()) return absl::OkStatus();
  for (const std::string_view entry : daemon::Split(text, ';')) {
    if (entry.empty()) continue;
    const size_t equals = entry.find('=');
    const std::string_view user = daemon::Trim(entry.substr(0, equals));
    if (equals == std::string_view::npos || user.empty()) {
      return reader.Error(kStaticGroups,
                          Concat("'", entry, "' is not user=group,group: separate users by ';'"));
    }
    std::vector<std::string> groups;
    for (const std::string_view group : daemon::Split(entry.substr(equals + 1), ',')) {
      if (!group.empty()) groups.emplace_back(group);
    }
    if (!out->static_groups.emplace(user, std::move(groups)).second) {
      return reader.Error(kStaticGroups, Concat("user '", user, "' is in it twice"));
    }
  }
  return absl::OkStatus();
}

std::vector<std::string> ListMasterHosts(const daemon::ConfigReader& reader, const Config& config) {
  std::vector<std::string> out;
  if (config.backend == Backend::kRaft) {
    for (const net::HostPort& master : config.masters) out.push_back(master.host);
  }
  if (config.joins) out.push_back(config.own_peer.host);
  for (const std::string& entry : daemon::Split(reader.Text(kRpcAddress), ',')) {
    if (const auto parsed = net::ParseHostPort(entry);
        parsed.ok() && std::ranges::none_of(out, [&](const std::string& host) {
          return IsSameHost(host, parsed->host);
        }))
      out.push_back(parsed->host);
  }
  return out;
}

absl::Status ReadNumbers(const daemon::ConfigReader& reader, Config* out) {
  JFS_RETURN_IF_ERROR(reader.Number("namespace.log.segment-bytes", &out->log_segment_bytes));
  if (out->log_segment_bytes % 4096 != 0) {
    return reader.Error("namespace.log.segment-bytes",
                        Concat(out->log_segment_bytes, " is not a multiple of 4096"));
  }
  JFS_RETURN_IF_ERROR(reader.Number("namespace.disk.reserve-bytes", &out->disk_reserve_bytes));
  // The log uses the disk in whole segments, and the state is written at the same time.
  if (out->disk_reserve_bytes != 0 && out->disk_reserve_bytes < 2 * out->log_segment_bytes) {
    return reader.Error(
        "namespace.disk.reserve-bytes",
        Concat(out->disk_reserve_bytes, " does not cover two segments of the log (",
               out->log_segment_bytes,
               " bytes each, namespace.log.segment-bytes): raise it, or set it to 0 to do without "
               "a reserve"));
  }
  JFS_ASSIGN_OR_RETURN(out->limits, ReadLimits(reader));
  JFS_ASSIGN_OR_RETURN(out->namenode, ReadNameNodeOptions(reader));
  JFS_RETURN_IF_ERROR(
      reader.Number("namespace.directory-cache.entries", &out->directory_cache_entries));
  JFS_RETURN_IF_ERROR(reader.Number("namespace.state-cache.bytes", &out->state_cache_bytes));
  // On a small machine, more threads only take the CPUs from each other.
  out->rpc_threads = std::thread::hardware_concurrency() >= 4 ? 2 : 0;
  if (reader.Has("namespace.rpc.threads")) {
    JFS_RETURN_IF_ERROR(reader.Number("namespace.rpc.threads", &out->rpc_threads));
  }
  JFS_RETURN_IF_ERROR(reader.Time("dfs.namenode.lease-hard-limit-sec", &out->lease_hard_limit));
  JFS_RETURN_IF_ERROR(reader.Number("dfs.blocksize", &out->default_block_size));
  JFS_RETURN_IF_ERROR(reader.Number("fs.trash.interval", &out->trash_interval_minutes));
  JFS_RETURN_IF_ERROR(ReadBlockTimers(reader, &out->block_manager));
  JFS_RETURN_IF_ERROR(ReadLocality(reader, out));
  uint64_t checkpoint = 0;
  JFS_RETURN_IF_ERROR(reader.Number("fs.trash.checkpoint.interval", &checkpoint));
  // A NameNode, too, takes no longer interval.
  out->trash_checkpoint_minutes =
      std::min(checkpoint == 0 ? UINT64_MAX : checkpoint, out->trash_interval_minutes);
  uint64_t replication = 0, election = 0, heartbeat = 0;
  JFS_RETURN_IF_ERROR(reader.Number("dfs.replication", &replication));
  out->default_replication = static_cast<uint32_t>(replication);
  constexpr char kElection[] = "namespace.backend.raft.election-timeout-ms";
  constexpr char kHeartbeat[] = "namespace.backend.raft.heartbeat-ms";
  JFS_RETURN_IF_ERROR(reader.Number(kElection, &election));
  JFS_RETURN_IF_ERROR(reader.Number(kHeartbeat, &heartbeat));
  if (heartbeat * 3 > election) {
    return reader.Error(
        reader.Has(kHeartbeat) ? kHeartbeat : kElection,
        Concat("the election timeout (", election, " ms) must be at least three heartbeats (",
               heartbeat, " ms each); otherwise one late heartbeat ends the leadership"));
  }
  out->election_timeout = election * kMillisecond;
  out->heartbeat_interval = heartbeat * kMillisecond;
  if (out->default_block_size < out->limits.min_block_size) {
    return reader.Error("dfs.blocksize", Concat(out->default_block_size, " is less than ",
                                                "dfs.namenode.fs-limits.min-block-size ",
                                                out->limits.min_block_size));
  }
  return absl::OkStatus();
}

// A cache whose size is set keeps it.
absl::Status DivideMemory(const daemon::ConfigReader& reader, Config* out) {
  JFS_RETURN_IF_ERROR(reader.Memory("namespace.memory", &out->memory_bytes));
  for (const auto& [key, value] :
       {std::pair("namespace.state-cache.bytes", &out->state_cache_bytes),
        {"namespace.directory-cache.entries", &out->directory_cache_entries},
        {"namespace.data-server.cache-locations", &out->block_manager.cache_locations}}) {
    if (!reader.Has(key)) *value = out->FitToMemory(*value);
  }
  return absl::OkStatus();
}

}  // namespace

uint64_t Config::configuration_hash() const {
  std::vector<std::string> sorted;
  for (const net::HostPort& master : masters) sorted.push_back(master.ToString());
  std::sort(sorted.begin(), sorted.end());
  std::string text;
  for (const std::string& master : sorted) text += master + ",";
  return Hash64(text);
}

std::map<std::string, std::string> ListHadoopSettings(const daemon::Settings& settings) {
  const daemon::ConfigReader reader(settings, kNamespaced.keys);
  std::map<std::string, std::string> out;
  const auto add = [&](std::string_view key) {
    for (const char* prefix : {"dfs.", "fs.", "hadoop.", "net.", "security."}) {
      if (key.starts_with(prefix)) out.emplace(key, reader.Text(key));
    }
  };
  for (const auto& [key, setting] : settings) add(key);
  for (const daemon::KeyInfo& key : kNamespaced.keys.keys) {
    if (!key.default_value.empty()) add(key.name);
  }
  return out;
}

absl::StatusOr<Config> Interpret(const daemon::Settings& settings, std::string_view machine_name) {
  const daemon::ConfigReader reader(settings, kNamespaced.keys);
  JFS_RETURN_IF_ERROR(reader.CheckKeys());
  Config out;
  std::string type;
  JFS_RETURN_IF_ERROR(reader.Choice(kType, {"rocksdb", "raft", "ots"}, &type));
  out.backend = type == "raft" ? Backend::kRaft : type == "ots" ? Backend::kOts : Backend::kRocksDb;
  out.joins = !reader.Text(kJoin).empty();
  if (out.backend == Backend::kRaft) {
    JFS_RETURN_IF_ERROR(ReadMasters(reader, &out));
    if (!out.joins) JFS_RETURN_IF_ERROR(FindSelf(reader, machine_name, &out));
  } else {
    for (const char* key : {kInitialConf, kHostname}) {
      if (reader.Has(key)) {
        return reader.Error(key, Concat("contradicts namespace.backend.type=", type,
                                        ", which has no list of masters: ",
                                        "set namespace.backend.type=raft or remove this key"));
      }
    }
    out.masters = {
        {.host = std::string(machine_name.empty() ? "localhost" : machine_name), .port = 0}};
  }
  if (out.joins) JFS_RETURN_IF_ERROR(ReadJoin(reader, &out));
  JFS_RETURN_IF_ERROR(ReadRpcAddresses(reader, &out));
  if (out.backend == Backend::kRocksDb && !out.joins && !out.rpc_addresses.empty()) {
    out.masters[0].host = out.rpc_addresses[0].host;
  }
  out.self = out.place;
  if (!out.joins) out.own_peer = out.masters[out.place.value - 1];
  JFS_RETURN_IF_ERROR(ReadPorts(reader, &out));
  const auto hosts = std::make_shared<net::MasterHosts>(ListMasterHosts(reader, out));
  JFS_ASSIGN_OR_RETURN(
      out.web, ReadWebConfig(reader, hosts, {out.own_peer.host, std::string(machine_name)}));
  JFS_RETURN_IF_ERROR(reader.Time("namespace.router.observer-seconds", &out.router_observer_delay));
  JFS_RETURN_IF_ERROR(ReadNamespaces(reader, &out));
  JFS_RETURN_IF_ERROR(CheckPorts(reader, out));
  out.bind_host = reader.Text("namespace.bind-host");
  out.meta_dir = reader.Text(kMetaDir);
  if (out.meta_dir.empty()) {
    return reader.Error(kMetaDir, "is needed: name a local directory for the log and the state");
  }
  JFS_RETURN_IF_ERROR(ReadNumbers(reader, &out));
  JFS_ASSIGN_OR_RETURN(out.mirror, ReadMirrorConfig(reader, type));
  if (out.joins && out.mirror.recovery) {
    return reader.Error(kJoin, "contradicts a recovery or a clone, which forms a new cluster");
  }
  JFS_ASSIGN_OR_RETURN(out.audit, ReadAuditConfig(reader, out.meta_dir));
  JFS_RETURN_IF_ERROR(ReadStaticGroups(reader, &out));
  JFS_ASSIGN_OR_RETURN(out.ldap, ReadLdapConfig(reader));
  JFS_ASSIGN_OR_RETURN(out.security,
                       ReadSecurityConfig(reader, hosts, out.backend != Backend::kOts));
  JFS_RETURN_IF_ERROR(
      reader.Time("ranger.plugin.hdfs.policy.pollIntervalMs", &out.ranger_poll_interval));
  for (NamespaceConfig& ns : out.namespaces) {
    JFS_ASSIGN_OR_RETURN(ns.ranger, ReadRangerConfig(reader, ns.name));
  }
  JFS_RETURN_IF_ERROR(ReadPendingBudget(reader, &out));
  out.superuser_group = reader.Text("dfs.permissions.superusergroup");
  JFS_RETURN_IF_ERROR(
      reader.Choice("namespace.log.writer", {"auto", "io_uring", "thread"}, &out.log_writer));
  JFS_RETURN_IF_ERROR(reader.LogLevel("namespace.log.level", &out.log_level));
  JFS_RETURN_IF_ERROR(DivideMemory(reader, &out));
  out.exclude_file = reader.Text("dfs.hosts.exclude");
  out.shown = daemon::ShowSettings(settings, kNamespaced.keys);
  out.hadoop_settings = ListHadoopSettings(settings);
  out.mirror.secured = out.security.kerberos.has_value();
  for (const node::Safeguard& safeguard : node::kSafeguards) {
    if (!reader.Has(safeguard.name) || reader.Text(safeguard.name).empty())
      out.unnamed_safeguards.insert(safeguard.name);
  }
  out.mirror.refuses_secured = out.unnamed_safeguards.contains(ns::kSecuredSetting);
  return out;
}

}  // namespace jfs::master
