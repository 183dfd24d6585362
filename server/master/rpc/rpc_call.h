#ifndef SERVER_MASTER_RPC_RPC_CALL_H_
#define SERVER_MASTER_RPC_RPC_CALL_H_

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "absl/status/status.h"
#include "google/protobuf/message_lite.h"

#include "core/node/io.h"
#include "net/hdfs/rpc/ipc_server.h"
#include "server/master/audit/audit_trail.h"
#include "server/master/protocol/translate.h"
#include "server/master/rpc/node_client.h"

namespace jfs::master {

struct MethodStats {
  uint64_t calls = 0, errors = 0;
};
// By method name. Names that are not served share kUnknownMethod, so clients cannot grow the map.
using MethodCounts = std::map<std::string, MethodStats, std::less<>>;
inline constexpr std::string_view kUnknownMethod = "(unknown)";

// The duty to answer one call. A handler that answers later moves it into its callback, which
// does not keep the request alive. A second answer fails a CHECK.
class Responder {
 public:
  // `server` and `counts` must live until the answer.
  Responder(rpc::ReplySink* server, rpc::IpcHandle handle, MethodCounts* counts)
      : server_(server), handle_(handle), counts_(counts) {}
  Responder(Responder&& other) noexcept;
  Responder& operator=(Responder&&) = delete;

  // False once the call is answered, or the responder has been moved from.
  bool open() const { return server_ != nullptr; }

  // Counts the call, and later its error, under `method`. Earlier errors count as kUnknownMethod.
  void CountAs(std::string_view method);
  // Errors about rights end with the hint (HostPolicy::Verdict).
  void set_hint(std::string hint) { hint_ = std::move(hint); }
  const std::string& hint() const { return hint_; }
  // Any refusal then gives this error instead of its own.
  void set_mask(rpc::IpcError error) { mask_ = std::make_unique<rpc::IpcError>(std::move(error)); }
  bool masked() const { return mask_ != nullptr; }

  // Each of these answers the call. `position` is the log position that the answer reflects.
  void Succeed(std::string_view response = "", std::optional<ns::Position> position = {});
  void Respond(const protocol::Answer& answer, std::optional<ns::Position> position = {});
  void Refuse(rpc::IpcError error, std::optional<ns::Position> position = {});
  void Refuse(const absl::Status& status);  // as an IOException
  void Abandon();                           // for a call whose outcome is unknown

  // Answers the call and returns true, unless `reply` comes from the namespace.
  bool RefuseIfFailed(const node::ClientReply& reply, protocol::Category category);
  // The same for the parts of one call, if the client has to repeat any of them. Those that were
  // executed then get their remembered answers, so it needs no partial result.
  bool RefuseIfAnyNeedsRetry(std::span<const node::ClientReply> replies,
                             protocol::Category category);

 private:
  MethodStats& StatsOf(std::string_view method);
  void CountError();
  rpc::ReplySink* TakeServer();

  rpc::ReplySink* server_;
  rpc::IpcHandle handle_;
  MethodCounts* counts_;
  MethodStats* stats_ = nullptr;
  std::string hint_;
  std::unique_ptr<rpc::IpcError> mask_;
};

// A call with its context. A handler answers it or takes its responder, and may move from the rest.
struct RpcCall {
  rpc::IpcCall ipc;
  uint32_t listener = 0;
  ns::Caller caller;
  std::shared_ptr<const rpc::AuthContext> auth;  // may be null
  rpc::ClosedFlag closed = nullptr;              // null for a forwarded call
  bool from_router = false;                      // see AccessPolicy::IsRouter
  AuditTrail* audit = nullptr;                   // null if the audit log is off
  Responder responder;

  CallContext context() const { return {.auth = auth.get(), .closed = closed}; }
  // Moves the caller and the call's identity into a command.
  ns::Command TakeCommand(ns::NamespaceId ns, ns::Operation&& operation);
  // Records a call that was denied, or a superuser's call that does not go to the node.
  void Audit(bool allowed, const ns::Operation* operation = nullptr) const;

  // These refuse the call if they return false.
  bool Parse(google::protobuf::MessageLite* request);
  bool RequireServing(const NodeClient& node, protocol::Category category);
};

// Returns the error for a call that the namespace did not answer. REQUIRES: the outcome is neither
// kReply nor kUnknown.
rpc::IpcError NodeError(const node::ClientReply& reply, protocol::Category category);

}  // namespace jfs::master

#endif  // SERVER_MASTER_RPC_RPC_CALL_H_
