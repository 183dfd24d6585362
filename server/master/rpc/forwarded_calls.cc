#include "server/master/rpc/forwarded_calls.h"

#include <memory>
#include <string>
#include <utility>

#include "net/hdfs/rpc/auth_context.h"
#include "net/hdfs/rpc/ipc_errors.h"
#include "net/hdfs/rpc/ipc_message.h"

namespace jfs::master {
namespace {

// Followers limit their calls, but forget those that time out.
constexpr size_t kMaxOpenForwardedCalls = 1024;

std::shared_ptr<const rpc::AuthContext> AuthOf(const Forwarding::Call& call) {
  if (!call.has_auth()) return nullptr;
  const Forwarding::Auth& auth = call.auth();
  return std::make_shared<rpc::AuthContext>(
      rpc::AuthContext::Facts{.method = static_cast<rpc::AuthContext::Method>(auth.method()),
                              .full_name = auth.fullname(),
                              .proxy_user = auth.proxyuser(),
                              .proxy_full_name = auth.proxyfullname(),
                              .token = auth.tokenidentifier()});
}

}  // namespace

void ForwardedCalls::OnCall(NodeId from, const Forwarding& message) {
  const Forwarding::Call& call = message.call();
  const rpc::IpcHandle handle = next_handle_++;
  open_[handle] = {from, message.id()};
  const std::optional<uint32_t> listener = FindListener(call.namespaceid());
  if (!listener.has_value() || open_.size() > kMaxOpenForwardedCalls) return Abandon(handle);
  std::shared_ptr<const rpc::AuthContext> auth = AuthOf(call);
  // The follower's file may lack Kerberos.
  if (requires_kerberos_ && (auth == nullptr || !auth->proved())) {
    return ReplyError(handle, std::nullopt,
                      rpc::AccessError("SIMPLE authentication is not enabled at the leader."));
  }
  // As a first attempt, it is not forwarded again.
  rpc::IpcCall ipc{
      .identity = {.call_id = call.callid(), .retry_count = 0, .client_id = call.clientid()},
      .protocol = rpc::kClientProtocol,
      .protocol_version = call.protocolversion(),
      .method = call.method(),
      .request = call.request()};
  router_->Accept({handle, *listener, ipc, call.user(), call.address(), std::move(auth)}, this);
}

std::optional<uint32_t> ForwardedCalls::FindListener(uint64_t ns) const {
  for (uint32_t listener = 0; listener < listeners_; ++listener) {
    if (node_->NamespaceOf(listener) == ns) return listener;
  }
  return std::nullopt;
}

void ForwardedCalls::SendAnswer(rpc::IpcHandle handle, std::optional<int64_t> state_id,
                                Forwarding answer) {
  const Origin origin = open_.extract(handle).mapped();
  answer.set_id(origin.id);
  if (state_id.has_value()) answer.set_stateid(*state_id);
  if (answer.ByteSizeLong() > kMaxAnswerBytes) answer.clear_content();
  link_->SendForwarding(origin.follower, answer);
}

void ForwardedCalls::Reply(rpc::IpcHandle handle, std::optional<int64_t> state_id,
                           std::string_view response) {
  Forwarding answer;
  answer.set_response(std::string(response));
  SendAnswer(handle, state_id, std::move(answer));
}

void ForwardedCalls::ReplyError(rpc::IpcHandle handle, std::optional<int64_t> state_id,
                                const rpc::IpcError& error) {
  Forwarding answer;
  answer.mutable_error()->set_exceptionclass(error.exception_class);
  answer.mutable_error()->set_message(error.message);
  SendAnswer(handle, state_id, std::move(answer));
}

void ForwardedCalls::Abandon(rpc::IpcHandle handle) { SendAnswer(handle, std::nullopt, {}); }

}  // namespace jfs::master
