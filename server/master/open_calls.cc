#include "server/master/open_calls.h"

#include <optional>
#include <string>
#include <utility>

#include "core/base/check.h"

namespace jfs::master {
namespace {

std::string DescribeAuth(const rpc::AuthContext* auth) {
  return auth == nullptr ? std::string() : auth->text();
}

}  // namespace

node::CallHandle OpenCalls::Open(Call call) {
  calls_.try_emplace(next_call_, std::move(call));
  return node::CallHandle(next_call_++);
}

node::CallHandle OpenCalls::Add(NodeClient::Done done) { return Open({std::move(done)}); }

node::ClientCommand OpenCalls::Add(Micros now, ns::Command&& command, const CallContext& context,
                                   NodeClient::Done done) {
  const std::optional<Micros> begun = context.internal ? std::nullopt : std::optional(now);
  node::ClientCommand input{Open({std::move(done), begun, context.closed}), std::move(command)};
  if (!context.internal && audit_ != nullptr) audit_->OnCall(input, DescribeAuth(context.auth));
  // It may have waited elsewhere, as for the user's groups.
  if (context.closed != nullptr && *context.closed) next_look_ = now;
  return input;
}

node::ClientRead OpenCalls::Add(ns::ReadRequest request, ns::Position seen,
                                const CallContext& context, NodeClient::Done done) {
  node::ClientRead input{Add(std::move(done)), std::move(request), seen};
  if (!context.internal && audit_ != nullptr) audit_->OnCall(input, DescribeAuth(context.auth));
  return input;
}

node::CancelCommands OpenCalls::TakeDisconnected(Micros now) {
  node::CancelCommands cancel;
  if (now < next_look_) return cancel;
  next_look_ = now + kCancelInterval;
  for (auto& [number, call] : calls_) {
    if (call.closed == nullptr || !*call.closed) continue;
    cancel.calls.emplace(number);
    call.closed = nullptr;
  }
  return cancel;
}

void OpenCalls::Answer(Micros now, std::vector<node::ClientReply> replies,
                       const std::function<bool()>& lease_valid) {
  std::optional<bool> valid;
  for (node::ClientReply& reply : replies) {
    const auto it = calls_.find(reply.call.value);
    CHECK(it != calls_.end()) << "call " << reply.call << " is not open";
    Call call = std::move(it->second);
    calls_.erase(it);
    if (call.begun.has_value() && reply.outcome == node::ClientReply::Outcome::kReply)
      write_times_.Add(now - *call.begun);
    if (reply.by_lease) {
      if (!valid.has_value()) valid = lease_valid();
      if (!*valid) reply.outcome = node::ClientReply::Outcome::kNotReady;
    }
    if (audit_ != nullptr) audit_->OnReply(reply);
    call.done(reply);
  }
}

}  // namespace jfs::master
