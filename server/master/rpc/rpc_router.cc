#include "server/master/rpc/rpc_router.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/digest/digest.h"
#include "net/jindo/translate.h"
#include "server/master/auth/data_server_calls.h"

namespace jfs::master {
namespace {

// Refuses the call if it returns false.
bool RequireSuperuser(RpcCall& call) {
  // A backup has the passwords of all tokens, and a data server gets the keys of block tokens.
  const bool by_token =
      call.auth != nullptr && call.auth->facts().method == rpc::AuthContext::Method::kToken;
  if (call.caller.superuser && !by_token) return true;
  call.Audit(/*allowed=*/false);
  call.responder.Refuse(
      call.caller.superuser
          ? rpc::IoError(Concat(call.ipc.method, " needs a ticket. A token is not enough."))
          : rpc::SuperuserError(call.caller.user, call.ipc.method));
  return false;
}

// Returns the id under which the retry cache knows the calls of a Router's client. A Router makes
// several calls for one of its client, all with the same ids, as when it creates a file's parent or
// has two mount points here. So the id also depends on the request.
std::string MakeRetryId(const rpc::RouterClient& client, const rpc::IncomingCall& in) {
  return Sha256(Concat(client.client_id, in.listener, " ", in.user, " ", in.call.method, " ",
                       in.call.request))
      .substr(0, client.client_id.size());
}

// Returns whether a writer needs this call to finish its file, and groups have no say in it. As in
// HDFS, an outage of the directory must not cost a writer its file.
bool NeedsNoGroups(const rpc::IpcCall& call, const AccessPolicy& policy) {
  constexpr std::string_view kOfLeaseHolders[] = {
      "renewLease", "addBlock",       "abandonBlock",           "fsync",
      "complete",   "updatePipeline", "updateBlockForPipeline", "getAdditionalDatanode"};
  if (call.protocol != rpc::kClientProtocol) return false;
  if (call.method == "getServerDefaults" || call.method == "getDataEncryptionKey")
    return !policy.BlocksGroups();
  return std::ranges::contains(kOfLeaseHolders, call.method);
}

}  // namespace

void RpcRouter::Accept(const rpc::IncomingCall& in, rpc::ReplySink* sink) {
  // It needs no rights, and must wait neither for an election nor for the caller's groups.
  if (in.call.method == rpc::kPingMethod && in.call.protocol == rpc::kJindoProtocol) {
    Responder responder(sink, in.handle, &counts_);
    responder.CountAs(rpc::kPingMethod);
    return responder.Succeed();
  }
  auto& [relayed_for, router_client, cluster] = in.call.context;
  const bool from_router = authorizer_->policy().IsRouter(in.user, in.auth.get(), in.address);
  if (!from_router) router_client.reset();
  // A client that has shown its own ticket is no gateway.
  if (in.auth != nullptr && in.auth->facts().method == rpc::AuthContext::Method::kKerberos &&
      !in.auth->facts().at_gateway && !from_router) {
    relayed_for.reset();
  }
  std::string origin = authorizer_->hosts().FindOrigin(
      router_client ? router_client->address : in.address, relayed_for);
  std::string gateway = origin == in.address && !router_client ? "" : in.address;
  if (router_client && !router_client->client_id.empty()) {
    in.call.identity.client_id = MakeRetryId(*router_client, in);
    in.call.identity.call_id = router_client->call_id;
  }
  RpcCall call{.ipc = std::move(in.call),
               .listener = in.listener,
               .caller = {.user = in.user, .address = std::move(origin)},
               .auth = in.auth,
               .closed = in.closed,
               .from_router = from_router,
               .audit = audit_,
               .responder = Responder(sink, in.handle, &counts_)};
  if (const CallerGroups* groups = groups_->resolver().Find(in.user); groups != nullptr) {
    return Route(call, *groups, gateway);
  }
  // A failed lookup counts here, and the metric is to show zero until then.
  counts_.try_emplace(std::string(kUnknownMethod));
  const size_t bytes =
      call.ipc.request.size() + call.ipc.method.size() + call.ipc.protocol.size() + in.user.size();
  const std::string address = call.caller.address;  // a copy, because the call moves
  groups_->Wait(in.user, address, bytes,
                [this, call = std::move(call),
                 gateway = std::move(gateway)](const CallerGroups* groups) mutable {
                  if (groups != nullptr) return Route(call, *groups, gateway);
                  RouteWithoutGroups(call, gateway);
                });
}

void RpcRouter::RouteWithoutGroups(RpcCall& call, const std::string& gateway) {
  rpc::IpcError error = GroupsUnknownError(call.caller.user);
  if (!services_.namenode->serving()) {
    // Clients repeat a retriable call at the same master, but the leader may know the groups.
    return call.responder.Refuse(protocol::StandbyError(protocol::Category::kRead, error.message));
  }
  if (!NeedsNoGroups(call.ipc, authorizer_->policy()))
    return call.responder.Refuse(std::move(error));
  // A refusal could be wrong, or name a path that the caller may not see.
  call.responder.set_mask(std::move(error));
  Route(call, CallerGroups(), gateway);
}

void RpcRouter::Route(RpcCall& call, const CallerGroups& groups, const std::string& gateway) {
  call.caller.groups = groups.groups;
  call.caller.superuser = groups.superuser;
  Authorizer::Decision decision =
      authorizer_->Authorize(call.ipc, call.caller, call.auth.get(), gateway);
  if (decision.refusal.has_value()) {
    if (decision.denied) call.Audit(/*allowed=*/false);
    return call.responder.Refuse(*std::move(decision.refusal));
  }
  call.caller.superuser = decision.superuser;
  call.caller.needs_policies =
      services_.policies != nullptr && services_.policies->IsConfigured(call.listener);
  call.responder.set_hint(std::move(decision.hint));
  if (awaits_leader_() && MayHold(call.ipc)) return held_.push_back(std::move(call));
  Dispatch(call);
}

bool RpcRouter::MayHold(const rpc::IpcCall& call) const {
  constexpr size_t kMaxCalls = 10'000, kMaxCallBytes = 4 << 10;
  if (held_.size() >= kMaxCalls || call.request.size() + call.method.size() > kMaxCallBytes)
    return false;
  // Heartbeats and questions about this master need no leader.
  if (call.protocol == rpc::kJindoProtocol) return blocks::IsMasterMethod(call.method);
  return call.protocol == rpc::kClientProtocol && call.method != "getHAServiceState";
}

bool RpcRouter::ReleaseHeldCalls() {
  if (awaits_leader_() || held_.empty()) return false;
  for (RpcCall& call : std::exchange(held_, {})) Dispatch(call);
  return true;
}

void RpcRouter::Dispatch(RpcCall& call) {
  if (call.ipc.protocol == rpc::kJindoProtocol) {
    RouteJindo(call);
  } else {
    services_.namenode->Handle(call);
  }
  CHECK(!call.responder.open()) << "no service answers " << call.ipc.method;
}

void RpcRouter::RouteJindo(RpcCall& call) {
  const std::string& method = call.ipc.method;
  if (call.ipc.protocol_version != net::jindo::kProtocolVersion) {
    call.responder.CountAs(kUnknownMethod);
    return call.responder.Refuse(rpc::ProtocolVersionError(
        rpc::kJindoProtocol, call.ipc.protocol_version, net::jindo::kProtocolVersion));
  }
  const auto pass_to = [&](auto* service, bool superusers_only) {
    call.responder.CountAs(method);
    if (!superusers_only || RequireSuperuser(call)) service->Handle(call);
  };
  if (method == "importBatch") return pass_to(services_.imports, false);
  if (IsDataServerCall(method)) return pass_to(services_.data_servers, true);
  if (BackupService::Serves(method)) return pass_to(services_.backups, true);
  if (PolicyService::Serves(method) && services_.policies != nullptr)
    return pass_to(services_.policies, true);
  if (AdminService::Serves(method))
    return pass_to(services_.admin, !AdminService::IsPublic(method));
  call.responder.CountAs(kUnknownMethod);
  call.responder.Refuse(rpc::NoSuchMethodError(rpc::kJindoProtocol, method));
}

}  // namespace jfs::master
