#include "server/master/auth/authorizer.h"

#include <utility>

#include "net/event_loop.h"
#include "net/hdfs/rpc/ipc_errors.h"
#include "server/master/auth/data_server_calls.h"

namespace jfs::master {

Authorizer::Decision Authorizer::Authorize(const rpc::IpcCall& call, const ns::Caller& caller,
                                           const rpc::AuthContext* auth,
                                           const std::string& gateway) {
  const auto check = [&](const std::string& address) {
    return policy_.Check({caller.user, caller.groups, auth, address, call.protocol, call.method});
  };
  // As in HDFS, the lists of hosts are about the Router, which has lists of its own for its
  // clients.
  const bool by_router = call.context.router_client.has_value();
  std::optional<rpc::IpcError> refusal = check(by_router ? gateway : caller.address);
  const bool authenticated = auth != nullptr && auth->proved();
  if (authenticated && auth->facts().at_gateway) {
    // Data servers may have the principal of the masters, too.
    if (!hosts_.BelievesGateway(gateway.empty() ? caller.address : gateway)) {
      return {.refusal = rpc::AccessError("A gateway must be in namespace.superuser.hosts."),
              .denied = true};
    }
  } else if (!refusal.has_value() && !gateway.empty() && !by_router) {
    // Otherwise a host that is not allowed could say that it calls for one that is.
    refusal = check(gateway);
  }
  if (refusal.has_value()) {
    const bool denied =
        refusal->detail == ::hadoop::common::RpcResponseHeaderProto::FATAL_UNAUTHORIZED;
    return {.refusal = std::move(refusal), .denied = denied};
  }
  if (!caller.superuser) return {};

  const bool data_server_call =
      call.protocol == rpc::kJindoProtocol && IsDataServerCall(call.method);
  const auto check_superuser = [&](const std::string& address) {
    return hosts_.CheckSuperuser(caller.user, address, data_server_call, net::EventLoop::Now());
  };
  HostPolicy::Verdict verdict =
      call.context.relayed_for.has_value() && !(authenticated && hosts_.superusers_anywhere())
          ? hosts_.CheckRelayedSuperuser(caller.user)
          : check_superuser(by_router ? gateway : caller.address);
  // A Router must not make a superuser of a client from elsewhere. But it lists the data servers
  // for itself, with the context of whichever client it is serving.
  if (by_router && verdict.superuser && !call.method.starts_with("getDatanode")) {
    verdict = check_superuser(caller.address);
  }
  if (verdict.refusal.has_value()) {
    return {.refusal = std::move(verdict.refusal), .denied = !verdict.hint.empty()};
  }
  return {.superuser = verdict.superuser, .hint = std::move(verdict.hint)};
}

}  // namespace jfs::master
