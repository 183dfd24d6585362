#ifndef CLI_COMMON_SERVICE_H_
#define CLI_COMMON_SERVICE_H_

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"

#include "cli/common/target.h"
#include "net/hdfs/client/file_system.h"
#include "net/hdfs/rpc/ipc_client.h"
#include "net/jindo/proto/jindo.pb.h"
#include "net/security/kerberos.h"
#include "net/socket.h"
#include "server/daemon/settings.h"

// Finds the masters that a command talks to, and the user.
namespace jfs::cli {

// What the user has chosen by flags and environment.
struct ServiceFlags {
  std::string masters;                           // --masters: host:port,host:port,…
  std::string conf;                              // --conf
  std::string environment;                       // JINDO_MASTERS
  std::string user;                              // --user
  std::string home_conf = "conf/namespace.cfg";  // read if nothing else is given and it exists
  uint64_t timeout_seconds = 60;                 // a call without an answer fails after this time
  // Comes before `home_conf`, if it has a setting. It has no secrets, so all users can read it.
  std::string client_conf = "/etc/jfs/client.cfg";
  std::string local_conf = {};   // of `nameraft local`; the last resort, if it exists
  bool json = false;             // --json, of the commands that report
  security::Keytab keytab = {};  // with a path, it replaces the ticket cache
  std::string cluster = {};      // if set, the masters of any other one refuse
};

struct Service {
  std::vector<net::HostPort> masters;   // client addresses
  std::vector<std::string> namespaces;  // empty: unknown, because no configuration was read
  std::map<std::string, uint16_t> namespace_port;  // of all namespaces but the first
  std::string source;                              // the source of the addresses, for messages
};

// Takes the addresses from --masters, else --conf, else JINDO_MASTERS, else conf/namespace.cfg.
// Errors say what was tried and what to do.
absl::StatusOr<Service> FindService(const ServiceFlags& flags);

// Returns the client addresses for a target: its own host:port, or those of its namespace. NotFound
// if the configuration has no namespace with that name.
absl::StatusOr<std::vector<net::HostPort>> MastersOf(const Service& service, const Target& target);

// Returns --user, else HADOOP_USER_NAME, else the login name of this process. With Kerberos, it is
// --user, else HADOOP_PROXY_USER, else the user of the ticket.
std::string UserName(const ServiceFlags& flags);

// Reads in the configuration whether to use Kerberos, also if the flags name the masters.
rpc::IpcClient::Options ClientOptions(const ServiceFlags& flags,
                                      std::vector<net::HostPort> masters);
// That client follows the set of masters. This one talks to `master` alone.
rpc::IpcClient::Options OptionsForOnly(const ServiceFlags& flags, const net::HostPort& master);

using ClusterReport = ::jfs::jindo::ClusterReportResponseProto;
// Asks the master that leads.
Result<ClusterReport> GetClusterReport(rpc::IpcClient* client);

// Returns the data keys of encryption zones, for the user of ClientOptions.
std::unique_ptr<client::KeyProvider> MakeKeyProvider(const ServiceFlags& flags);

// Returns how ClientOptions would authenticate, or nothing without Kerberos.
absl::StatusOr<std::optional<security::KerberosClient>> FindKerberos(const ServiceFlags& flags);

// A path, and the masters of its namespace.
struct ServedPath {
  std::vector<net::HostPort> masters;
  std::string path;
};
// `text` is as for ParseTarget.
absl::StatusOr<ServedPath> FindServedPath(const ServiceFlags& flags, const std::string& text);

// Returns --conf, else `home_conf`, or the file of the master's package if only that exists.
std::string MasterFileOf(const ServiceFlags& flags);

// Reads a configuration file, with missing access keys from the environment. Without a `file`, all
// keys come from there.
absl::StatusOr<daemon::Settings> ParseMasterSettings(const std::string& file,
                                                     std::string_view content);

}  // namespace jfs::cli

#endif  // CLI_COMMON_SERVICE_H_
