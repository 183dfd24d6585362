#include "server/master/rpc/rpc_call.h"

#include "core/base/check.h"
#include "core/base/concat.h"
#include "server/master/auth/host_policy.h"

namespace jfs::master {
namespace {

std::optional<int64_t> StateId(std::optional<ns::Position> position) {
  if (!position.has_value()) return std::nullopt;
  return static_cast<int64_t>(position->packed);
}

}  // namespace

rpc::IpcError NodeError(const node::ClientReply& reply, protocol::Category category) {
  using Outcome = node::ClientReply::Outcome;
  const std::string reason = reply.reply.arguments.empty() ? "" : reply.reply.arguments.front();
  switch (reply.outcome) {
    case Outcome::kReply:
    case Outcome::kUnknown:
      break;
    case Outcome::kNotLeader:
      return protocol::StandbyError(category, reason);
    case Outcome::kNotReady:
      return rpc::RetriableError(
          "This master leads, but is not ready to serve yet. Try again. If this lasts, 'nameraft "
          "status' says why.");
    case Outcome::kBusy:
      if (!reason.empty()) return rpc::RetriableError(reason + " Try again later.");
      return rpc::RetriableError("This master has too many calls under way. Try again.");
    case Outcome::kDiskLow:
      return rpc::IoError(
          "The masters are short of disk space, and only delete. Free space under "
          "namespace.meta-dir.");
    case Outcome::kTooLarge:
      return rpc::IoError("The call is larger than the namespace service takes.");
    case Outcome::kNotMirrored:
      return rpc::RetriableError(
          Concat("Answers wait until the mirror has the latest changes, and it does not have them "
                 "yet. Try again.",
                 reason.empty() ? "" : " Reason: ", reason));
  }
  CHECK(false) << "no error for outcome " << static_cast<int>(reply.outcome);
  return {};
}

Responder::Responder(Responder&& other) noexcept
    : server_(std::exchange(other.server_, nullptr)),
      handle_(other.handle_),
      counts_(other.counts_),
      stats_(other.stats_),
      hint_(std::move(other.hint_)),
      mask_(std::move(other.mask_)) {}

MethodStats& Responder::StatsOf(std::string_view method) {
  auto it = counts_->find(method);
  if (it == counts_->end()) it = counts_->emplace(std::string(method), MethodStats{}).first;
  return it->second;
}

void Responder::CountAs(std::string_view method) {
  stats_ = &StatsOf(method);
  ++stats_->calls;
}

void Responder::CountError() { ++(stats_ != nullptr ? *stats_ : StatsOf(kUnknownMethod)).errors; }

rpc::ReplySink* Responder::TakeServer() {
  CHECK(open()) << "a call is answered once";
  return std::exchange(server_, nullptr);
}

void Responder::Succeed(std::string_view response, std::optional<ns::Position> position) {
  TakeServer()->Reply(handle_, StateId(position), response);
}

void Responder::Respond(const protocol::Answer& answer, std::optional<ns::Position> position) {
  if (answer.error.has_value()) return Refuse(*answer.error, position);
  Succeed(answer.response, position);
}

void Responder::Refuse(rpc::IpcError error, std::optional<ns::Position> position) {
  CountError();
  if (mask_ != nullptr) error = *mask_;
  AddHint(hint_, &error);
  TakeServer()->ReplyError(handle_, StateId(position), error);
}

void Responder::Refuse(const absl::Status& status) { Refuse(rpc::IoError(MessageOf(status))); }

// An error could be wrong, because the call may have been executed. Without an answer the client
// asks the other masters, which remember the call and know its result.
void Responder::Abandon() {
  CountError();
  TakeServer()->Abandon(handle_);
}

bool Responder::RefuseIfFailed(const node::ClientReply& reply, protocol::Category category) {
  using Outcome = node::ClientReply::Outcome;
  if (reply.outcome == Outcome::kReply) return false;
  if (reply.outcome == Outcome::kUnknown) {
    Abandon();
  } else {
    Refuse(NodeError(reply, category));
  }
  return true;
}

bool Responder::RefuseIfAnyNeedsRetry(std::span<const node::ClientReply> replies,
                                      protocol::Category category) {
  using Outcome = node::ClientReply::Outcome;
  bool unknown = false, standby = false;
  const node::ClientReply* retry = nullptr;
  for (const node::ClientReply& reply : replies) {
    if (reply.outcome == Outcome::kUnknown) unknown = true;
    if (reply.outcome == Outcome::kNotLeader) standby = true;
    if (reply.outcome == Outcome::kBusy || reply.outcome == Outcome::kNotReady ||
        reply.outcome == Outcome::kNotMirrored) {
      retry = &reply;
    }
  }
  if (unknown) {
    Abandon();
  } else if (standby) {
    Refuse(protocol::StandbyError(category));
  } else if (retry != nullptr) {
    Refuse(NodeError(*retry, category));
  }
  return !open();
}

ns::Command RpcCall::TakeCommand(ns::NamespaceId ns, ns::Operation&& operation) {
  return {.ns = ns,
          .caller = std::move(caller),
          .call = {.client = std::move(ipc.identity.client_id), .call = ipc.identity.call_id},
          .operation = std::move(operation)};
}

void RpcCall::Audit(bool allowed, const ns::Operation* operation) const {
  if (audit == nullptr) return;
  // The name of the method may be unchecked.
  audit->OnAdministration(caller, std::string_view(ipc.method).substr(0, 64), operation, allowed,
                          auth == nullptr ? std::string() : auth->text());
}

bool RpcCall::Parse(google::protobuf::MessageLite* request) {
  if (request->ParseFromString(ipc.request)) return true;
  responder.Refuse(rpc::BadRequestError(ipc.method));
  return false;
}

bool RpcCall::RequireServing(const NodeClient& node, protocol::Category category) {
  if (node.serving()) return true;
  responder.Refuse(NotServingError(node, category));
  return false;
}

}  // namespace jfs::master
