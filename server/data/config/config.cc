#include "server/data/config/config.h"

#include <algorithm>
#include <filesystem>
#include <set>
#include <utility>

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/s3/place.h"
#include "server/daemon/config_reader.h"
#include "server/daemon/exposure.h"
#include "server/daemon/http_settings.h"
#include "server/daemon/kerberos_settings.h"

namespace jfs::data_server {
namespace {

using daemon::ConfigReader;
using daemon::NamespaceKeyOf;

constexpr char kMasters[] = "storage.namespace.rpc.address";
constexpr char kDataPort[] = "storage.rpc.port";
constexpr char kIpcPort[] = "storage.ipc.port";
constexpr char kHttpPort[] = "storage.http.port";
constexpr char kAdvertisedAddress[] = "storage.advertised-address";
constexpr char kAdvertisedHostname[] = "storage.advertised-hostname";
constexpr char kStagingDirs[] = "storage.temp-data-dirs";

absl::Status ReadMasters(const ConfigReader& reader, Config* out) {
  if (reader.Text(kMasters).empty()) {
    return reader.Error(kMasters,
                        "is needed: list the client addresses of all masters, e.g. "
                        "emr-header-1:8101,emr-header-2:8101,emr-header-3:8101");
  }
  for (const std::string& entry : daemon::Split(reader.Text(kMasters), ',')) {
    absl::StatusOr<net::HostPort> master = net::ParseHostPort(entry);
    if (!master.ok()) return reader.Error(kMasters, MessageOf(master.status()));
    if (master->port == 0) return reader.Error(kMasters, Concat("'", entry, "' has port 0"));
    if (std::find(out->masters.begin(), out->masters.end(), *master) != out->masters.end()) {
      return reader.Error(kMasters, Concat(master->ToString(), " is in it twice"));
    }
    out->masters.push_back(*std::move(master));
  }
  return absl::OkStatus();
}

absl::Status ReadDataProtections(const ConfigReader& reader, Config* out) {
  constexpr char kProtection[] = "dfs.data.transfer.protection";
  if (const std::string text = reader.Text(kProtection); !text.empty()) {
    if (!out->kerberos) return daemon::RefuseWithoutKerberos(reader, kProtection);
    const auto protections = security::ParseProtections(text);
    if (!protections.ok()) return reader.Error(kProtection, MessageOf(protections.status()));
    out->data_protections = *protections;
  }
  JFS_ASSIGN_OR_RETURN(const bool encrypts,
                       daemon::ReadEncryptsData(reader, out->kerberos.has_value()));
  if (encrypts) out->data_protections = security::kPrivacy;
  return absl::OkStatus();
}

absl::Status ReadPorts(const ConfigReader& reader, Config* out) {
  JFS_RETURN_IF_ERROR(reader.Port(kDataPort, &out->data_port));
  JFS_RETURN_IF_ERROR(reader.Port(kIpcPort, &out->ipc_port));
  JFS_RETURN_IF_ERROR(reader.Port(kHttpPort, &out->http_port));
  return reader.CheckPortsDiffer(
      {{kDataPort, out->data_port}, {kIpcPort, out->ipc_port}, {kHttpPort, out->http_port}});
}

// Reads what clients are told about this server.
absl::Status ReadAdvertised(const ConfigReader& reader, std::string_view machine_name,
                            Config* out) {
  out->advertised_address = reader.Text(kAdvertisedAddress);
  if (!out->advertised_address.empty()) {
    const auto endpoint = net::ResolveNumeric({.host = out->advertised_address, .port = 1});
    if (!endpoint.ok()) {
      return reader.Error(kAdvertisedAddress,
                          Concat("'", out->advertised_address,
                                 "' is not a numeric address such as 10.0.0.5: give one, or put a "
                                 "name into ",
                                 kAdvertisedHostname));
    }
    out->advertised_address = endpoint->Host();
    if (out->advertised_address == "0.0.0.0" || out->advertised_address == "::") {
      return reader.Error(kAdvertisedAddress,
                          Concat("clients cannot connect to ", out->advertised_address,
                                 ": give the address of this machine, or remove this line"));
    }
  }
  out->host_name = reader.Text(kAdvertisedHostname);
  if (out->host_name.empty()) out->host_name = machine_name;
  // Clients put the name and a port together.
  if (!net::ParseHostPort(Concat(out->host_name, ":1")).ok()) {
    return reader.Error(kAdvertisedHostname,
                        Concat("'", out->host_name, "' is not the name of a host: give one"));
  }
  return absl::OkStatus();
}

absl::Status ReadStagingDirs(const ConfigReader& reader, Config* out) {
  // The files of JindoFS often name only these. The cache can share them: its files have no names.
  const char* const key = reader.Has(kStagingDirs) ? kStagingDirs : "storage.data-dirs";
  const std::string text = reader.Text(key);
  if (text.empty()) {
    return reader.Error(kStagingDirs,
                        "is needed: list local directories for blocks that are being written, e.g. "
                        "/mnt/disk1/staging,/mnt/disk2/staging");
  }
  std::set<std::filesystem::path> seen;
  for (std::string& directory : daemon::Split(text, ',')) {
    if (directory.empty()) {
      return reader.Error(key, Concat("'", text, "' has an empty entry: remove a comma"));
    }
    // The same directory may be written as "a", "./a" and "a/".
    if (!seen.insert((std::filesystem::path(directory) / "").lexically_normal()).second) {
      return reader.Error(key, Concat(directory, " is in it twice"));
    }
    out->staging_dirs.push_back(std::move(directory));
  }
  return absl::OkStatus();
}

// The masters know a volume by its URI, so the second namespace would use the first one's service.
absl::Status CheckOneEndpoint(const ConfigReader& reader, const daemon::StoreSettings& store,
                              const std::vector<daemon::StoreSettings>& others) {
  const s3::Place place = *s3::FindPlace(store.address());
  for (const daemon::StoreSettings& other : others) {
    if (!s3::IsAt(place, other.uri) || s3::FindPlace(other.address())->host == place.host) continue;
    return reader.Error(NamespaceKeyOf(store.name, "oss.uri"),
                        Concat("has the bucket and directory of namespace ", other.name,
                               ", but another endpoint: choose another directory"));
  }
  return absl::OkStatus();
}

absl::Status ReadNamespaces(const ConfigReader& reader, Config* out) {
  std::vector<std::string> names;
  JFS_RETURN_IF_ERROR(reader.NamespaceNames(&names));
  JFS_RETURN_IF_ERROR(reader.CheckNamespaceKeys(names));
  for (const std::string& name : names) {
    JFS_ASSIGN_OR_RETURN(daemon::StoreSettings store,
                         daemon::ReadStoreSettings(reader, NamespaceKeyOf(name, "oss.")));
    store.name = name;
    if (store.is_bucket()) JFS_RETURN_IF_ERROR(CheckOneEndpoint(reader, store, out->namespaces));
    out->namespaces.push_back(std::move(store));
  }
  return absl::OkStatus();
}

// docs/operating/data-servers.md has the table of these shares.
absl::Status DivideMemory(const ConfigReader& reader, Config* out) {
  uint64_t memory = 0;
  JFS_RETURN_IF_ERROR(reader.Memory("storage.memory", &memory));
  out->buffer_bytes = memory / 3;
  out->large_buffer_bytes = std::min(out->large_buffer_bytes, memory / 12);
  out->node.cache.readahead_memory = std::min(out->node.cache.readahead_memory, memory / 12);
  out->max_connections =
      static_cast<uint32_t>(std::min<uint64_t>(out->max_connections, memory >> 18));
  constexpr uint64_t kIndexBytesPerObject = 512;
  out->node.cache.max_objects =
      std::min(out->node.cache.max_objects,
               memory / 16 / kIndexBytesPerObject / std::max<size_t>(out->cache_dirs.size(), 1));
  out->max_web_requests = std::min(out->max_web_requests, memory / daemon::kMemoryPerWebRequest);
  return absl::OkStatus();
}

absl::Status ReadNodeOptions(const ConfigReader& reader, blocks::DataNodeOptions* out) {
  JFS_RETURN_IF_ERROR(reader.Number("storage.disk.reserve-bytes", &out->reserve_bytes));
  JFS_RETURN_IF_ERROR(reader.Time("storage.pipeline.timeout-seconds", &out->pipeline_timeout));
  JFS_RETURN_IF_ERROR(reader.Time("storage.gc.interval-seconds", &out->gc_interval));
  JFS_RETURN_IF_ERROR(reader.Time("storage.replica-cleanup.seconds", &out->cleanup_interval));
  JFS_RETURN_IF_ERROR(
      reader.Number("storage.scrub.bytes-per-second", &out->scrub_bytes_per_second));
  constexpr char kPeriod[] = "storage.scrub.period", kFormer[] = "storage.scrub.pause-seconds";
  JFS_RETURN_IF_ERROR(reader.Time(reader.Has(kFormer) && !reader.Has(kPeriod) ? kFormer : kPeriod,
                                  &out->scrub_period));
  JFS_RETURN_IF_ERROR(reader.Time("storage.orphan-search.hours", &out->orphan_interval));
  uint64_t percent = 0;
  JFS_RETURN_IF_ERROR(reader.Number("storage.orphan-search.max-percent", &percent));
  out->most_orphans_percent = static_cast<uint32_t>(percent);
  return reader.Bool("storage.orphan-search.delete", &out->deletes_orphans);
}

}  // namespace

absl::StatusOr<Config> Interpret(const daemon::Settings& settings, std::string_view machine_name) {
  const ConfigReader reader(settings, kStoraged.keys);
  JFS_RETURN_IF_ERROR(reader.CheckKeys());
  Config out;
  JFS_RETURN_IF_ERROR(ReadMasters(reader, &out));
  JFS_ASSIGN_OR_RETURN(out.kerberos, daemon::ReadKerberosClient(reader));
  if (out.kerberos.has_value()) {
    JFS_ASSIGN_OR_RETURN(out.kerberos->own,
                         daemon::ReadKeytab(reader, "dfs.datanode.kerberos.principal", kKeytabKey));
  }
  JFS_RETURN_IF_ERROR(ReadDataProtections(reader, &out));
  out.bind_host = reader.Text("storage.bind-host");
  JFS_RETURN_IF_ERROR(ReadPorts(reader, &out));
  JFS_RETURN_IF_ERROR(ReadAdvertised(reader, machine_name, &out));
  JFS_RETURN_IF_ERROR(ReadStagingDirs(reader, &out));
  JFS_RETURN_IF_ERROR(ReadCacheDirs(reader, &out));
  JFS_RETURN_IF_ERROR(ReadNamespaces(reader, &out));
  JFS_RETURN_IF_ERROR(ReadNodeOptions(reader, &out.node));
  uint64_t connections = 0;
  JFS_RETURN_IF_ERROR(reader.Number("storage.max-connections", &connections));
  out.max_connections = static_cast<uint32_t>(connections);
  JFS_RETURN_IF_ERROR(reader.Number("storage.webhdfs.max-requests", &out.max_web_requests));
  JFS_RETURN_IF_ERROR(DivideMemory(reader, &out));
  JFS_RETURN_IF_ERROR(reader.LogLevel("storage.log.level", &out.log_level));
  out.shown = daemon::ShowSettings(settings, kStoraged.keys);
  return out;
}

}  // namespace jfs::data_server
