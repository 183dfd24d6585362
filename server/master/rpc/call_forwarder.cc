#include "server/master/rpc/call_forwarder.h"

#include <optional>
#include <utility>

#include "net/hdfs/rpc/auth_context.h"
#include "net/hdfs/rpc/ipc_message.h"

namespace jfs::master {
namespace {

constexpr size_t kMaxForwardedRequestBytes = 4 << 10;

bool SuitsForwarding(const RpcCall& call) {
  if (call.closed != nullptr && *call.closed) return false;
  const rpc::IpcCall& ipc = call.ipc;
  // Routers and gateways do not sleep, and take whoever answers for the leader.
  const bool relayed = call.from_router || ipc.context.relayed_for.has_value() ||
                       (call.auth != nullptr && call.auth->facts().at_gateway);
  return ipc.identity.retry_count > 0 && !relayed && !ipc.identity.client_id.empty() &&
         ipc.protocol == rpc::kClientProtocol && ipc.request.size() <= kMaxForwardedRequestBytes;
}

void FillForwardedCall(const RpcCall& call, Forwarding::Call* out) {
  out->set_user(call.caller.user);
  out->set_address(call.caller.address);
  out->set_clientid(call.ipc.identity.client_id);
  out->set_callid(call.ipc.identity.call_id);
  out->set_protocolversion(call.ipc.protocol_version);
  out->set_method(call.ipc.method);
  out->set_request(call.ipc.request);
  if (call.auth == nullptr) return;
  const rpc::AuthContext::Facts& facts = call.auth->facts();
  Forwarding::Auth* const auth = out->mutable_auth();
  auth->set_method(static_cast<Forwarding::Auth::Method>(facts.method));
  auth->set_fullname(facts.full_name);
  auth->set_proxyuser(facts.proxy_user);
  auth->set_proxyfullname(facts.proxy_full_name);
  auth->set_tokenidentifier(facts.token);
}

}  // namespace

bool CallForwarder::Forward(RpcCall& call, Micros now) {
  if (!SuitsForwarding(call)) return false;
  const ns::NamespaceId ns = node_->NamespaceOf(call.listener);
  if (ns == 0) return false;
  const NodeId leader = link_->ForwardingTarget();
  const std::optional<uint64_t> id = table_.Add(leader, call.caller.user, now);
  if (!id.has_value()) return false;

  Forwarding message;
  message.set_id(*id);
  message.mutable_call()->set_namespaceid(ns);
  FillForwardedCall(call, message.mutable_call());
  if (!link_->SendForwarding(leader, message)) {
    table_.Remove(leader, *id);
    return false;
  }
  call.responder.set_hint("");  // the leader adds its own
  responders_.emplace(*id, std::move(call.responder));
  return true;
}

void CallForwarder::OnAnswer(NodeId from, const Forwarding& answer) {
  if (!table_.Remove(from, answer.id())) return;
  Responder responder = std::move(responders_.extract(answer.id()).mapped());
  std::optional<ns::Position> position;
  if (answer.has_stateid()) position = ns::Position{static_cast<uint64_t>(answer.stateid())};
  if (answer.has_response()) return responder.Succeed(answer.response(), position);
  if (!answer.has_error()) return responder.Abandon();
  responder.Refuse(rpc::IpcError{answer.error().exceptionclass(), answer.error().message()},
                   position);
}

void CallForwarder::Expire(Micros now) {
  if (responders_.empty()) return;
  for (const uint64_t id : table_.Expire(link_->ForwardingTarget(), now))
    responders_.extract(id).mapped().Abandon();
}

}  // namespace jfs::master
