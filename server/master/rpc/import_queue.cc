#include "server/master/rpc/import_queue.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "net/jindo/proto/jindo.pb.h"
#include "net/jindo/translate.h"
#include "server/master/auth/host_policy.h"
#include "server/master/protocol/request_fields.h"

namespace jfs::master {
namespace {

void AnswerBatch(const std::vector<node::ClientReply>& replies, Responder* responder) {
  if (responder->RefuseIfAnyNeedsRetry(replies, protocol::Category::kWrite)) return;
  ::jfs::jindo::ImportBatchResponseProto out;
  ns::Position last;
  for (const node::ClientReply& reply : replies) {
    ::jfs::jindo::OperationResultProto* result = out.add_results();
    std::optional<rpc::IpcError> error;
    if (reply.outcome != node::ClientReply::Outcome::kReply) {
      error = NodeError(reply, protocol::Category::kWrite);
    } else if (reply.reply.code != ns::Code::kOk) {
      error = protocol::ErrorOf(reply.reply);
    }
    if (error.has_value()) {
      AddHint(responder->hint(), &*error);
      result->set_exceptionclass(error->exception_class);
      result->set_message(error->message);
    } else if (const auto* truth = std::get_if<ns::Truth>(&reply.reply.value); truth != nullptr) {
      result->set_result(truth->value);
    }
    result->set_position(reply.reply.position.packed);
    result->set_logindex(reply.at.index.value);
    result->set_ordinal(reply.ordinal);
    last = std::max(last, reply.reply.position);
  }
  responder->Succeed(out.SerializeAsString(), last);
}

}  // namespace

void ImportQueue::Handle(RpcCall& call) {
  Responder& responder = call.responder;
  if (!queue_.Accepts(call.caller.user)) {
    return responder.Refuse(
        NodeError({.outcome = node::ClientReply::Outcome::kBusy}, protocol::Category::kWrite));
  }
  if (const auto error = protocol::CheckFieldCount(call.ipc.request, protocol::kMaxImportFields);
      error.has_value()) {
    return responder.Refuse(*error);
  }
  ::jfs::jindo::ImportBatchRequestProto in;
  if (!call.Parse(&in)) return;
  auto operations = net::jindo::OperationsOf(in, call.caller.superuser);
  if (!operations.ok()) {
    return responder.Refuse(rpc::IpcError{.exception_class = "java.lang.IllegalArgumentException",
                                          .message = std::string(operations.status().message())});
  }
  if (operations->empty()) return responder.Succeed();
  queue_.Add({.common = call.TakeCommand(node_->NamespaceOf(call.listener), {}),
              .operations = *std::move(operations),
              .submit =
                  [this, auth = call.auth](ns::Command command, NodeClient::Done done) {
                    node_->Submit(std::move(command), {.auth = auth.get(), .paced = true},
                                  std::move(done));
                  },
              .answer = [responder = std::move(responder)](
                            const auto& replies) mutable { AnswerBatch(replies, &responder); }});
}

}  // namespace jfs::master
