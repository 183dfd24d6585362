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

node::CallHandle OpenCalls::Add(NodeClient::Done done) {
  calls_.emplace(next_call_, std::move(done));
  return node::CallHandle(next_call_++);
}

node::ClientCommand OpenCalls::Add(Micros now, ns::Command command, const CallContext& context,
                                   NodeClient::Done done) {
  node::ClientCommand input{Add(std::move(done)), std::move(command)};
  if (!context.internal) {
    if (audit_ != nullptr) audit_->OnCall(input, DescribeAuth(context.auth));
    write_times_.Begin(input.call, now);
  }
  if (context.closed != nullptr) {
    if (*context.closed) next_look_ = now;  // it has waited elsewhere, as for the user's groups
    connections_.emplace(input.call.value, context.closed);
  }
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
  for (const auto& [call, closed] : connections_) {
    if (*closed) cancel.calls.emplace(call);
  }
  for (const node::CallHandle call : cancel.calls) connections_.erase(call.value);
  return cancel;
}

void OpenCalls::Answer(Micros now, std::vector<node::ClientReply> replies,
                       const std::function<bool()>& lease_valid) {
  std::optional<bool> valid;
  for (node::ClientReply& reply : replies) {
    write_times_.End(reply, now);
    if (reply.by_lease) {
      if (!valid.has_value()) valid = lease_valid();
      if (!*valid) reply.outcome = node::ClientReply::Outcome::kNotReady;
    }
    if (audit_ != nullptr) audit_->OnReply(reply);
    const auto it = calls_.find(reply.call.value);
    CHECK(it != calls_.end()) << "call " << reply.call << " is not open";
    NodeClient::Done done = std::move(it->second);
    calls_.erase(it);
    connections_.erase(reply.call.value);
    done(reply);
  }
}

}  // namespace jfs::master
