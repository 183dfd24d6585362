// The calls of data servers. blocks::BlockManager decides what they do.

#include <memory>
#include <string>
#include <utility>
#include <variant>

#include "core/base/concat.h"
#include "server/master/rpc/client_service.h"
#include "spdlog/spdlog.h"

namespace jfs::master {
namespace {

void AddBlockKeys(const rpc::BlockKeys& keys, Micros now,
                  ::jfs::jindo::ReportDataServerResponseProto* out) {
  for (const rpc::BlockKey& key : keys.all()) {
    if (key.until <= now) continue;
    auto* const told = out->add_blockkeys();
    told->set_id(key.id);
    told->set_secret(key.secret);
    told->set_millisleft((key.until - now) / kMillisecond);
  }
}

}  // namespace

rpc::IpcError ClientService::DataServerError(const absl::Status& status) {
  if (!absl::IsFailedPrecondition(status)) return rpc::IllegalArgumentError(MessageOf(status));
  // A master that starts or lags may not know its cluster yet, and the server would stop for good.
  if (!host_->Serving()) return protocol::StandbyError(protocol::Category::kWrite);
  return rpc::IoError(MessageOf(status));
}

void ClientService::ReportDataServer(const Request& request, MethodStats* stats) {
  ::jfs::jindo::ReportDataServerRequestProto in;
  if (!in.ParseFromString(request.call.request)) {
    return Refuse(request.handle, rpc::BadRequestError(request.call.method), stats);
  }
  absl::StatusOr<blocks::DataServerInfo> server = net::jindo::DataServerOf(in);
  if (!server.ok()) return Refuse(request.handle, DataServerError(server.status()), stats);
  blocks::BlockManager& manager = facts_.block_manager;
  const bool was_alive = manager.servers().FindLive(in.id()) != nullptr;
  if (in.leaving()) {
    manager.servers().Leave(in.id());
    if (was_alive) spdlog::info(Concat("data server ", in.id(), " ends"));
  } else {
    if (server->address.empty()) server->address = request.address;
    server->reported = host_->WallTime();
    const absl::Status noted = manager.OnHeartbeat(*std::move(server), host_->Now());
    if (!noted.ok()) return Refuse(request.handle, DataServerError(noted), stats);
    if (!was_alive) {
      spdlog::info(Concat("data server ", in.id(), " on ", in.hostname(), " is here"));
    }
  }
  ::jfs::jindo::ReportDataServerResponseProto out;
  if (facts_.security.has_value()) AddBlockKeys(facts_.security->block_keys, host_->Now(), &out);
  Succeed(request.handle, std::nullopt, out.SerializeAsString());
}

void ClientService::SubmitDataServerCall(const Request& request, const ns::Caller& caller,
                                         MethodStats* stats) {
  absl::StatusOr<blocks::MasterRequest> decoded =
      net::jindo::MasterRequestOf(request.call.method, request.call.request);
  if (!decoded.ok()) return Refuse(request.handle, DataServerError(decoded.status()), stats);
  absl::StatusOr<blocks::BlockManager::Plan> plan = facts_.block_manager.PlanCall(*decoded);
  if (!plan.ok()) return Refuse(request.handle, DataServerError(plan.status()), stats);
  auto* const operation = std::get_if<ns::Operation>(&*plan);
  Pending pending;
  pending.handle = request.handle;
  pending.plan.category =
      operation != nullptr ? protocol::Category::kWrite : protocol::Category::kRead;
  pending.stats = stats;
  pending.of_data_server = std::make_unique<blocks::MasterRequest>(*std::move(decoded));
  const node::CallHandle call = Remember(std::move(pending));
  const ns::NamespaceId ns = host_->NamespaceOf(request.listener);
  if (operation == nullptr) {
    return host_->Submit(node::ClientRead{
        .call = call,
        .request = {.ns = ns, .caller = caller, .query = std::get<ns::Query>(*std::move(plan))}});
  }
  const rpc::CallIdentity& identity = request.call.identity;
  host_->Submit(node::ClientCommand{
      .call = call,
      .command = {.ns = ns,
                  .caller = caller,
                  .call = {.client = identity.client_id, .call = identity.call_id},
                  .operation = std::move(*operation)}});
}

protocol::Answer ClientService::AnswerDataServer(const blocks::MasterRequest& request,
                                                 const ns::Reply& reply) {
  if (reply.code != ns::Code::kOk)
    return {.response = "", .error = protocol::ErrorOf(facts_, reply)};
  ::jfs::jindo::DataServerMessageProto out;
  out.set_encoded(
      blocks::EncodeMasterResponse(facts_.block_manager.Respond(request, reply, host_->Now())));
  return {.response = out.SerializeAsString(), .error = {}};
}

}  // namespace jfs::master
