#ifndef SERVER_MASTER_AUTH_ACCESS_POLICY_H_
#define SERVER_MASTER_AUTH_ACCESS_POLICY_H_

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"

#include "core/ns/api/user_list.h"
#include "net/hdfs/rpc/auth_context.h"
#include "net/hdfs/rpc/ipc_message.h"
#include "net/host_list.h"
#include "net/trusted_hosts.h"

namespace jfs::master {

using ns::UserList;

// Takes two lists with commas. A "*" as one of them stands for everybody.
UserList MakeUserList(std::string_view users, std::string_view groups);
// Parses both lists with a blank between them: "alice,bob staff".
absl::StatusOr<UserList> ParseUserList(std::string_view text);

// Says who may act for other users, and who may call at all. Hadoop checks that once for each
// connection. Here each call is checked, so a new policy holds for open connections, too.
class AccessPolicy {
 public:
  struct Proxy {
    UserList acts_for;
    net::HostList hosts;
    bool is_router = false;  // it is in dfs.namenode.ip-proxy-users
  };
  struct Service {
    UserList allowed = {.everybody = true}, blocked;
    net::HostList hosts = {.everybody = true}, blocked_hosts;
  };
  struct Options {
    std::map<std::string, Proxy> proxies;  // by user
    // By the names of ListServices. A service without an entry is open to all.
    std::map<std::string, Service> services;
  };

  struct Call {
    const std::string& user;
    const std::vector<std::string>& groups;
    const rpc::AuthContext* auth;  // may be null
    const std::string& address;
    std::string_view protocol, method;
  };

  // Returns the names that Hadoop's keys have for the protocols of a master: "client.protocol".
  static std::vector<std::string_view> ListServices();

  AccessPolicy() = default;
  // Lists of hosts that `before` has, too, keep the addresses that they have found.
  explicit AccessPolicy(const Options& options, const AccessPolicy* before = nullptr);

  // Returns the answer to a call that is not allowed. It ends the connection, unless it says that
  // the client should try again.
  std::optional<rpc::IpcError> Check(const Call& call) const;

  // Returns whether a service is closed to some group. Check then needs all groups of a user.
  bool BlocksGroups() const;

  // Returns whether a connection comes from a Router, which is trusted with its caller contexts.
  bool IsRouter(const std::string& user, const rpc::AuthContext* auth,
                const std::string& address) const;

 private:
  struct KnownProxy {
    UserList acts_for;
    std::shared_ptr<const net::TrustedHosts> hosts;
    bool is_router = false;
  };
  struct KnownService {
    UserList allowed, blocked;
    std::shared_ptr<const net::TrustedHosts> hosts, blocked_hosts;
  };

  std::shared_ptr<const net::TrustedHosts> ShareHosts(const net::HostList& list,
                                                      const AccessPolicy* before);
  std::optional<rpc::IpcError> CheckProxy(const Call& call) const;
  std::optional<rpc::IpcError> CheckService(const Call& call) const;

  std::vector<std::pair<net::HostList, std::shared_ptr<const net::TrustedHosts>>>
      hosts_;  // each list once
  std::map<std::string, KnownProxy> proxies_;
  std::map<std::string, KnownService, std::less<>> services_;
};

}  // namespace jfs::master

#endif  // SERVER_MASTER_AUTH_ACCESS_POLICY_H_
