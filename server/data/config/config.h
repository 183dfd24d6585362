#ifndef SERVER_DATA_CONFIG_CONFIG_H_
#define SERVER_DATA_CONFIG_CONFIG_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"

#include "core/data_node/context/context.h"
#include "net/http/auth.h"
#include "net/security/kerberos.h"
#include "net/socket.h"
#include "server/daemon/command_line.h"
#include "server/daemon/config_reader.h"
#include "server/daemon/settings.h"
#include "server/daemon/store_settings.h"

// The configuration of a data server, from its file and command line. `nameraft-data --help`
// explains the keys.
//
// Every error names the place of the setting (file and line, or the command line), its key, what is
// wrong, and what to do.
namespace jfs::data_server {

// A directory for the cache of objects in buckets, which is in its subdirectory "cache".
struct CacheDirectory {
  std::string path;
  uint64_t capacity_bytes = 0;  // 0: that of the disk
  // Parts of the capacity. Above the first, objects are dropped until the second is reached.
  double high_ratio = 0, low_ratio = 0;
};

struct Config {
  std::vector<net::HostPort> masters;  // client addresses of all masters; at least one
  std::optional<security::KerberosClient> kerberos;  // how to authenticate there
  security::Protections data_protections = 0;        // as for BlockTokenVerifier
  net::HttpAuth http_auth;                           // Interpret leaves it empty

  std::string bind_host;  // address that all ports listen on; empty: every address
  // With port 0, the kernel chooses.
  uint16_t data_port = 0;
  uint16_t ipc_port = 0;
  uint16_t http_port = 0;
  // Numeric address that clients are told; empty: the one that the masters see.
  std::string advertised_address;
  std::string host_name;  // the name that clients are told

  std::vector<std::string> staging_dirs;          // for blocks that are being written; at least one
  std::vector<daemon::StoreSettings> namespaces;  // at least one, each name once
  std::vector<CacheDirectory> cache_dirs;         // at least one
  blocks::DataNodeOptions node;
  uint32_t max_connections = 0;
  uint64_t max_web_requests = 64;
  uint64_t buffer_bytes = 1 << 30, large_buffer_bytes = 256 << 20;  // see Services
  std::string log_level;  // trace, debug, info, warn, error
  std::string shown;      // for /conf
};

inline constexpr char kKeytabKey[] = "dfs.datanode.keytab.file";

// The program, with its keys.
extern const daemon::ProgramInfo kStoraged;

// Reads the settings of the cache into `out`, which has the staging directories already.
absl::Status ReadCacheDirs(const daemon::ConfigReader& reader, Config* out);

// Checks all settings and adds defaults. `machine_name` is this machine's host name.
absl::StatusOr<Config> Interpret(const daemon::Settings& settings, std::string_view machine_name);

}  // namespace jfs::data_server

#endif  // SERVER_DATA_CONFIG_CONFIG_H_
