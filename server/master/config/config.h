#ifndef SERVER_MASTER_CONFIG_CONFIG_H_
#define SERVER_MASTER_CONFIG_CONFIG_H_

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"

#include "core/base/identity.h"
#include "core/base/time.h"
#include "core/block_manager/block_manager.h"
#include "net/hdfs/namenode_options.h"
#include "net/security/ldap_groups.h"
#include "net/socket.h"
#include "server/daemon/command_line.h"
#include "server/daemon/settings.h"
#include "server/master/audit/audit_config.h"
#include "server/master/config/mirror_config.h"
#include "server/master/config/security_config.h"
#include "server/master/config/web_config.h"
#include "storage/ranger/policy_source.h"

// The configuration of a master, from its file and command line. docs/reference/configuration.md
// explains the keys.
//
// Every error names the place of the setting (file and line, or the command line), its key, what is
// wrong, and what to do.
namespace jfs::master {

enum class Backend : uint8_t {
  kRocksDb,  // one master alone
  kRaft,     // the masters of initial-conf
  kOts,      // any number of masters, whose log is in Tablestore
};

struct NamespaceConfig {
  std::string name;
  std::string oss_uri;  // where blocks are kept; empty: nowhere yet
  uint16_t rpc_port = 0;
  std::optional<ranger::PolicySource::Options> ranger = {};
};

// How hosts are mapped to racks. At most one of the paths is set.
struct TopologyConfig {
  std::string script, table;
  uint64_t script_arguments = 100;  // hosts for one run
};

struct Config {
  Backend backend = Backend::kRocksDb;

  // Masters in the order of initial-conf. Without kRaft, only this one. After a change, the set is
  // in the log instead: see ListMasters.
  std::vector<net::HostPort> masters;
  // Of this master in that list, from 1. NodeId{}: it joins, and has none.
  NodeId place = NodeId(1);
  NodeId self = NodeId(1);  // its place, unless the meta directory or the cluster says otherwise
  bool joins = false;       // it never forms a cluster
  net::HostPort own_peer;   // the port is 0 if it cannot have peers
  net::HostPort own_client;
  // Client addresses of the masters in the same order; empty if not configured. With kOts, only
  // that of this master, if the list has its name once.
  std::vector<net::HostPort> rpc_addresses;
  std::vector<net::HostPort> all_rpc_addresses;  // the whole list, also with kOts

  std::string bind_host;  // for ports without one in `security`; empty: every address
  uint16_t rpc_port = 0;
  uint16_t http_port = 0;
  WebConfig web;
  Duration router_observer_delay = 0;  // 0: this master is no observer for Routers
  std::string meta_dir;
  std::vector<NamespaceConfig> namespaces;  // at least one; the first is served on rpc_port

  std::string superuser_group;
  // The groups of users that are not asked from the system. The first group is the primary one.
  std::map<std::string, std::vector<std::string>> static_groups;
  std::optional<security::LdapGroups::Options> ldap;  // replaces the system's groups
  Duration ranger_poll_interval = 0;

  uint64_t log_segment_bytes = 0;
  uint64_t rpc_threads = 0;         // 0: the loop serves the connections of clients
  std::string log_writer;           // auto, io_uring, thread
  uint64_t disk_reserve_bytes = 0;  // with less free space, writes are refused
  uint64_t directory_cache_entries = 0;
  uint64_t state_cache_bytes = uint64_t{256} << 20;
  // The usual sizes of all buffers and caches fit into so much. With less, they shrink alike.
  static constexpr uint64_t kAmpleMemory = uint64_t{2} << 30;
  uint64_t memory_bytes = kAmpleMemory;
  uint64_t FitToMemory(uint64_t usual) const {
    return usual * std::min(memory_bytes, kAmpleMemory) / kAmpleMemory;
  }
  std::string exclude_file;  // of data servers; may be empty
  ns::SetLimits limits;
  net::NameNodeOptions namenode;
  Duration lease_hard_limit = 0;  // microseconds
  uint64_t default_block_size = 0;
  uint32_t default_replication = 0;
  uint64_t trash_interval_minutes = 0;    // 0: the masters do not empty the trash
  uint64_t trash_checkpoint_minutes = 0;  // between two rounds; 0 only if the interval is
  blocks::BlockManager::Options block_manager;
  TopologyConfig topology;
  Duration election_timeout = 0;  // microseconds
  Duration heartbeat_interval = 0;
  std::string log_level;  // trace, debug, info, warn, error
  std::string shown;      // for /conf
  std::map<std::string, std::string> hadoop_settings;

  MirrorConfig mirror;
  AuditConfig audit;
  SecurityConfig security;
  std::set<std::string_view> unnamed_safeguards;  // as in node::Config
  ns::Settings cluster_settings;                  // see node::Config::settings

  // Returns the address under which people know this master: its peer address, or the client
  // address if it has none.
  net::HostPort shown_address() const { return own_peer.port != 0 ? own_peer : own_client; }
  // Returns a hash of the masters in any order. They form a cluster only if it is equal.
  uint64_t configuration_hash() const;
};

// The tasks of the program: see new_cluster.h.
inline constexpr std::string_view kRestore = "restore";
inline constexpr std::string_view kRescue = "rescue";
inline constexpr std::string_view kMoved = "moved";

// The program, with its keys and tasks.
extern const daemon::ProgramInfo kNamespaced;

// Checks all settings and adds defaults. `machine_name` is this machine's host name. It identifies
// this master's entry in initial-conf if raft.hostname is not set.
absl::StatusOr<Config> Interpret(const daemon::Settings& settings, std::string_view machine_name);

// Returns the keys that a NameNode has too, with defaults, and with numbers in its units. None of
// them is a secret.
std::map<std::string, std::string> ListHadoopSettings(const daemon::Settings& settings);

}  // namespace jfs::master

#endif  // SERVER_MASTER_CONFIG_CONFIG_H_
