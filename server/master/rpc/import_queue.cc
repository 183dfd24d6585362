#include "server/master/rpc/import_queue.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <variant>

#include "net/jindo/proto/jindo.pb.h"
#include "server/master/auth/host_policy.h"
#include "server/master/protocol/request_fields.h"

namespace jfs::master {

void ImportQueue::Handle(RpcCall& call) {
  Responder& responder = call.responder;
  User& user = users_[call.caller.user];
  if (batches_ >= kMaxBatches && !user.waiting.empty()) {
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
  auto batch = std::make_shared<Batch>(Batch{std::move(responder), {}, operations->size()});
  batch->replies.reserve(operations->size());
  ++batches_;
  user.waiting.push_back({.batch = std::move(batch),
                          .common = call.TakeCommand(node_->NamespaceOf(call.listener), {}),
                          .operations = *std::move(operations),
                          .auth = call.auth});
}

bool ImportQueue::ready() const {
  return std::ranges::any_of(users_, [](const auto& one) { return one.second.ready(); });
}

void ImportQueue::SubmitNext() {
  for (auto& [name, user] : users_) {
    for (size_t left = kOperationsPerStep; left > 0 && user.ready(); --left) SubmitOne(&user);
  }
  std::erase_if(users_, [](const auto& one) { return one.second.weight == 0; });
}

void ImportQueue::SubmitOne(User* user) {
  Import& first = user->waiting.front();
  const size_t place = first.batch->replies.size();
  first.batch->replies.emplace_back();
  ns::Command command = first.common;
  command.call.call = first.operations[place].call_id;
  command.operation = std::move(first.operations[place].operation);
  const uint64_t weight = WeightOf(command.operation);
  user->weight += weight;
  node_->Submit(std::move(command), {.auth = first.auth.get(), .paced = true},
                [this, user, batch = first.batch, place, weight](const node::ClientReply& reply) {
                  user->weight -= weight;
                  OnReply(user, *batch, place, reply);
                });
  if (place + 1 < first.operations.size()) return;
  user->waiting.pop_front();
  --batches_;
}

void ImportQueue::OnReply(User* user, Batch& batch, size_t place, const node::ClientReply& reply) {
  using Outcome = node::ClientReply::Outcome;
  batch.replies[place] = reply;
  if (--batch.missing == 0) Answer(batch);
  if (reply.outcome == Outcome::kReply || reply.outcome == Outcome::kDiskLow ||
      reply.outcome == Outcome::kTooLarge) {
    return;
  }
  // The operation has to be sent again. Those behind it may need it, so they must not overtake it.
  for (const Import& first : std::exchange(user->waiting, {})) {
    --batches_;
    Batch& refused = *first.batch;
    refused.missing -= first.operations.size() - refused.replies.size();
    refused.replies.push_back(reply);
    if (refused.missing == 0) Answer(refused);
  }
}

void ImportQueue::Answer(Batch& batch) {
  if (batch.responder.RefuseIfAnyNeedsRetry(batch.replies, protocol::Category::kWrite)) return;
  ::jfs::jindo::ImportBatchResponseProto out;
  ns::Position last;
  for (const node::ClientReply& reply : batch.replies) {
    ::jfs::jindo::OperationResultProto* result = out.add_results();
    std::optional<rpc::IpcError> error;
    if (reply.outcome != node::ClientReply::Outcome::kReply) {
      error = NodeError(reply, protocol::Category::kWrite);
    } else if (reply.reply.code != ns::Code::kOk) {
      error = protocol::ErrorOf(reply.reply);
    }
    if (error.has_value()) {
      AddHint(batch.responder.hint(), &*error);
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
  batch.responder.Succeed(out.SerializeAsString(), last);
}

}  // namespace jfs::master
