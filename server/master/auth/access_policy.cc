#include "server/master/auth/access_policy.h"

#include <algorithm>
#include <utility>

#include "core/base/concat.h"
#include "core/net/comma_list.h"
#include "net/hdfs/rpc/ipc_errors.h"
#include "server/master/auth/data_server_calls.h"

namespace jfs::master {
namespace {

constexpr std::string_view kClientService = "client.protocol";
constexpr std::string_view kDataServerService = "datanode.protocol";
// By protocol. All other calls belong to one of the two above.
constexpr std::pair<std::string_view, std::string_view> kOtherServices[] = {
    {rpc::kHaServiceProtocol, "ha.service.protocol"},
    {rpc::kNamenodeProtocol, "namenode.protocol"},
    {rpc::kGetUserMappingsProtocol, "get.user.mappings.protocol"},
    {rpc::kRefreshUserMappingsProtocol, "refresh.user.mappings.protocol"},
    {rpc::kRefreshPolicyProtocol, "refresh.policy.protocol"},
};

std::string_view FindService(std::string_view protocol, std::string_view method) {
  for (const auto& [known, service] : kOtherServices) {
    if (protocol == known) return service;
  }
  const bool of_data_server = protocol == rpc::kJindoProtocol && IsDataServerCall(method);
  return of_data_server ? kDataServerService : kClientService;
}

std::set<std::string> SplitNames(std::string_view text) {
  const std::vector<std::string> names = net::SplitAtCommas(text);
  return {names.begin(), names.end()};
}

rpc::IpcError MakeUnauthorized(std::string message) {
  return {.exception_class = "org.apache.hadoop.security.authorize.AuthorizationException",
          .message = std::move(message),
          .detail = ::hadoop::common::RpcResponseHeaderProto::FATAL_UNAUTHORIZED};
}

rpc::IpcError MakeHostsUnknown() {
  return rpc::RetriableError("This master still looks up the names in its lists of hosts.");
}

}  // namespace

UserList MakeUserList(std::string_view users, std::string_view groups) {
  UserList out{.users = SplitNames(users), .groups = SplitNames(groups)};
  const std::set<std::string> star = {"*"};
  out.everybody = out.users == star || out.groups == star;
  return out;
}

absl::StatusOr<UserList> ParseUserList(std::string_view text) {
  if (text.find('~') != std::string_view::npos) {
    return absl::InvalidArgumentError(
        "entries with ~ are not supported: list the users that the proxy user acts for");
  }
  const size_t blank = std::min(text.find(' '), text.size());
  return MakeUserList(text.substr(0, blank), text.substr(blank));
}

std::vector<std::string_view> AccessPolicy::ListServices() {
  std::vector<std::string_view> out = {kClientService, kDataServerService};
  for (const auto& [protocol, service] : kOtherServices) out.push_back(service);
  return out;
}

std::shared_ptr<const net::TrustedHosts> AccessPolicy::ShareHosts(const net::HostList& list,
                                                                  const AccessPolicy* before) {
  const auto find = [&](const AccessPolicy& policy) {
    return std::ranges::find(policy.hosts_, list, [](const auto& known) { return known.first; });
  };
  if (const auto own = find(*this); own != hosts_.end()) return own->second;
  if (before != nullptr && find(*before) != before->hosts_.end()) {
    return hosts_.emplace_back(*find(*before)).second;
  }
  return hosts_.emplace_back(list, std::make_shared<net::TrustedHosts>(list)).second;
}

AccessPolicy::AccessPolicy(const Options& options, const AccessPolicy* before) {
  for (const auto& [user, proxy] : options.proxies) {
    proxies_[user] = {proxy.acts_for, ShareHosts(proxy.hosts, before), proxy.is_router};
  }
  for (const auto& [name, service] : options.services) {
    services_[name] = {service.allowed, service.blocked, ShareHosts(service.hosts, before),
                       ShareHosts(service.blocked_hosts, before)};
  }
}

std::optional<rpc::IpcError> AccessPolicy::Check(const Call& call) const {
  // The proxy user in a token was checked when it got the token. Tasks use that on any host.
  if (call.auth != nullptr && !call.auth->facts().proxy_user.empty() &&
      call.auth->facts().method != rpc::AuthContext::Method::kToken) {
    if (auto refusal = CheckProxy(call)) return refusal;
  }
  return services_.empty() ? std::nullopt : CheckService(call);
}

bool AccessPolicy::BlocksGroups() const {
  return std::ranges::any_of(services_,
                             [](const auto& one) { return !one.second.blocked.groups.empty(); });
}

bool AccessPolicy::IsRouter(const std::string& user, const rpc::AuthContext* auth,
                            const std::string& address) const {
  // The proxy user in a token is not the one who calls.
  if (auth != nullptr && auth->facts().method == rpc::AuthContext::Method::kToken) return false;
  const bool proxied = auth != nullptr && !auth->facts().proxy_user.empty();
  const auto found = proxies_.find(proxied ? auth->facts().proxy_user : user);
  return found != proxies_.end() && found->second.is_router &&
         found->second.hosts->Contains(address);
}

std::optional<rpc::IpcError> AccessPolicy::CheckProxy(const Call& call) const {
  const rpc::AuthContext::Facts& auth = call.auth->facts();
  const auto found = proxies_.find(auth.proxy_user);
  if (found == proxies_.end() || !found->second.acts_for.Contains(call.user, call.groups)) {
    return MakeUnauthorized(
        Concat("User: ", auth.proxy_full_name, " is not allowed to impersonate ", auth.full_name));
  }
  const bool complete = found->second.hosts->complete();
  if (found->second.hosts->Contains(call.address)) return std::nullopt;
  if (!complete) return MakeHostsUnknown();
  return MakeUnauthorized(Concat("Unauthorized connection for super-user: ", auth.proxy_full_name,
                                 " from IP /", call.address));
}

std::optional<rpc::IpcError> AccessPolicy::CheckService(const Call& call) const {
  const auto found = services_.find(FindService(call.protocol, call.method));
  if (found == services_.end()) return std::nullopt;
  const KnownService& service = found->second;
  const auto refuse = [&](const std::string& who, std::string_view why) {
    // The name of the protocol is not checked yet.
    return MakeUnauthorized(Concat(who, " is not authorized for protocol interface ",
                                   call.protocol.substr(0, 100), why));
  };
  if (!service.allowed.Contains(call.user, call.groups) ||
      service.blocked.Contains(call.user, call.groups)) {
    const rpc::AuthContext simple({.full_name = call.user});
    return refuse(Concat("User ", (call.auth != nullptr ? *call.auth : simple).text()),
                  ": denied by configured ACL");
  }
  if (!service.hosts->complete() || !service.blocked_hosts->complete()) return MakeHostsUnknown();
  if (service.hosts->Contains(call.address) && !service.blocked_hosts->Contains(call.address)) {
    return std::nullopt;
  }
  return refuse(Concat("Host ", call.address), "");
}

}  // namespace jfs::master
