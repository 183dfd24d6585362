// The part of ClientService that decides who a caller is, and whether it may call.

#include <utility>

#include "server/master/auth/data_server_calls.h"
#include "server/master/rpc/client_service.h"

namespace jfs::master {

std::optional<ns::Caller> ClientService::Admit(const Request& request, const CallerGroups& groups) {
  const rpc::IpcCall& call = request.call;
  ns::Caller caller{.user = request.user,
                    .groups = groups.groups,
                    .superuser = groups.superuser,
                    .address = request.address};
  const auto judge = [&](const std::string& address) {
    return policy_.Judge(
        {caller.user, caller.groups, request.login.get(), address, call.protocol, call.method});
  };
  std::optional<rpc::IpcError> refusal = judge(request.address);
  const bool proved = request.login != nullptr && request.login->proved();
  if (proved && request.login->facts().at_gateway) {
    // Data servers may have the principal of the masters, too.
    if (!gate_.BelievesGateway(request.gateway.empty() ? request.address : request.gateway)) {
      refusal = rpc::AccessError("A gateway must be in namespace.superuser.hosts.");
    }
  } else if (!refusal.has_value() && !request.gateway.empty()) {
    // Otherwise a host that is not allowed could say that it calls for one that is.
    refusal = judge(request.gateway);
  }
  bool denied = refusal.has_value() &&
                refusal->detail == ::hadoop::common::RpcResponseHeaderProto::FATAL_UNAUTHORIZED;
  if (!refusal.has_value() && caller.superuser) {
    const bool data_server_call =
        call.protocol == rpc::kJindoProtocol && IsDataServerCall(call.method);
    CallerGate::Verdict verdict =
        call.relayed_for.has_value() && !(proved && gate_.superusers_anywhere())
            ? gate_.JudgeRelayedSuperuser(request.user)
            : gate_.JudgeSuperuser(request.user, request.address, data_server_call, host_->Now());
    refusal = std::move(verdict.refusal);
    denied = !verdict.hint.empty();
    caller.superuser = verdict.superuser;
    if (denied && !refusal.has_value()) hints_[request.handle] = std::move(verdict.hint);
  }
  if (!refusal.has_value()) return caller;
  if (denied) {
    // The name of the method is not checked yet.
    host_->AuditAdministration(caller, request.login.get(), call.method.substr(0, 64), nullptr,
                               /*allowed=*/false);
  }
  Refuse(request.handle, *refusal, StatsOf("(unknown)"));
  return std::nullopt;
}

}  // namespace jfs::master
