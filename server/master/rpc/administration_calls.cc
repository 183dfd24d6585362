#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "core/base/concat.h"
#include "server/master/admin/volume_health.h"
#include "server/master/rpc/client_service.h"

// The calls of administrators in the jindo protocol, except those for backups.
namespace jfs::master {
namespace {

// Makes the response of a call whose response message has no fields.
protocol::Answer AnswerNothing(const protocol::ServiceFacts& /*facts*/,
                               const protocol::Plan& /*plan*/, const ns::Reply& /*reply*/) {
  return {.response = "", .error = {}};
}

protocol::Answer AnswerBlockFaults(const protocol::ServiceFacts& /*facts*/,
                                   const protocol::Plan& plan, const ns::Reply& reply) {
  const auto& page = std::get<ns::BlockFaults>(reply.value);
  ::jfs::jindo::ListBlockFaultsResponseProto out;
  for (const ns::BlockFaults::One& one : page.blocks) {
    if (one.ns != plan.ns) continue;
    ::jfs::jindo::BlockFaultProto* const to = out.add_faults();
    to->set_path(one.path);
    to->set_fileid(one.file_id);
    to->set_block(one.block.id);
    to->set_generationstamp(one.block.generation_stamp);
    to->set_bytes(one.block.bytes);
    to->set_fault(static_cast<::jfs::jindo::BlockFaultProto::Fault>(one.fault));
  }
  if (page.next != 0) out.set_next(page.next);
  return {.response = out.SerializeAsString(), .error = {}};
}

// Returns the volume at `uri`, or null. Earlier builds made a volume for each spelling of a URI, so
// the exact one comes first.
const ns::VolumeInfo* FindVolumeAt(const std::vector<ns::VolumeInfo>& volumes,
                                   std::string_view uri) {
  const auto trim = [](std::string_view text) {
    return text.substr(0, text.find_last_not_of('/') + 1);
  };
  const ns::VolumeInfo* found = nullptr;
  for (const ns::VolumeInfo& volume : volumes) {
    if (volume.uri == uri) return &volume;
    if (trim(volume.uri) == trim(uri)) found = &volume;
  }
  return found;
}

}  // namespace

void ClientService::TransferLeadership(const Request& request, MethodStats* stats) {
  ::jfs::jindo::TransferLeadershipRequestProto in;
  if (!in.ParseFromString(request.call.request)) {
    return Refuse(request.handle, rpc::BadRequestError(request.call.method), stats);
  }
  if (const absl::Status begun = host_->TransferLeadership(in.address()); !begun.ok()) {
    return Refuse(request.handle, rpc::IoError(std::string(begun.message())), stats);
  }
  AuditSuccess(request);
  Succeed(request.handle, std::nullopt,
          ::jfs::jindo::TransferLeadershipResponseProto().SerializeAsString());
}

void ClientService::DisableMirror(const Request& request, const ns::Caller& caller,
                                  MethodStats* stats) {
  Administer(request, caller, ns::DisableMirror{}, AnswerNothing, stats);
}

void ClientService::BackfillMirror(const Request& request, const ns::Caller& caller,
                                   MethodStats* stats) {
  ::jfs::jindo::BackfillMirrorRequestProto in;
  if (!in.ParseFromString(request.call.request)) {
    return Refuse(request.handle, rpc::BadRequestError(request.call.method), stats);
  }
  absl::StatusOr<ns::BeginBackfill> operation = host_->PlanBackfill();
  if (!operation.ok()) {
    return Refuse(request.handle, rpc::IoError(std::string(operation.status().message())), stats);
  }
  operation->replaces = in.replaces();
  Administer(request, caller, *std::move(operation), AnswerNothing, stats);
}

void ClientService::RenameNamespace(const Request& request, const ns::Caller& caller,
                                    MethodStats* stats) {
  ::jfs::jindo::RenameNamespaceRequestProto in;
  if (!in.ParseFromString(request.call.request)) {
    return Refuse(request.handle, rpc::BadRequestError(request.call.method), stats);
  }
  const auto answer = [](const protocol::ServiceFacts&, const protocol::Plan&,
                         const ns::Reply& reply) {
    ::jfs::jindo::RenameNamespaceResponseProto out;
    out.set_changed(std::get<ns::Truth>(reply.value).value);
    return protocol::Answer{.response = out.SerializeAsString(), .error = {}};
  };
  Administer(request, caller, ns::RenameNamespace{in.from(), in.to()}, answer, stats);
}

void ClientService::HoldObjects(const Request& request, const ns::Caller& caller,
                                MethodStats* stats) {
  ::jfs::jindo::HoldObjectsRequestProto in;
  if (!in.ParseFromString(request.call.request)) {
    return Refuse(request.handle, rpc::BadRequestError(request.call.method), stats);
  }
  Administer(request, caller,
             ns::HoldObjects{.id = in.id(), .since = in.since(), .millis = in.millis()},
             AnswerNothing, stats);
}

void ClientService::ClaimStore(const Request& request, MethodStats* stats) {
  if (!host_->Serving())
    return Refuse(request.handle, NotServing(protocol::Category::kWrite), stats);
  if (const absl::Status claimed = facts_.block_manager.ClaimVolumes(); !claimed.ok()) {
    return Refuse(request.handle, rpc::IoError(MessageOf(claimed)), stats);
  }
  AuditSuccess(request);
  Succeed(request.handle, std::nullopt, "");
}

void ClientService::MoveVolume(const Request& request, const ns::Caller& caller,
                               MethodStats* stats) {
  ::jfs::jindo::MoveVolumeRequestProto in;
  if (!in.ParseFromString(request.call.request)) {
    return Refuse(request.handle, rpc::BadRequestError(request.call.method), stats);
  }
  if (!host_->Serving())
    return Refuse(request.handle, NotServing(protocol::Category::kWrite), stats);
  const auto refuse = [&](std::string why) {
    Refuse(request.handle, rpc::IoError(std::move(why)), stats);
  };
  const std::vector<ns::VolumeInfo> volumes = host_->Volumes();
  const ns::VolumeInfo* const volume = FindVolumeAt(volumes, in.fromuri());
  if (volume == nullptr) {
    // The client may repeat a call whose answer was lost.
    if (FindVolumeAt(volumes, in.touri()) != nullptr) {
      return Succeed(request.handle, std::nullopt, "");
    }
    return refuse(
        Concat("No volume is at ", in.fromuri(), ". 'jindo jfs -report' lists the volumes."));
  }
  if (HealthOfVolume(facts_.block_manager.servers(), volume->number).servers > 0) {
    return refuse(Concat("Data servers still use the volume at ", volume->uri,
                         ", and could write objects that the copy lacks. Stop them, complete the "
                         "copy, run this command again, and start them with the new URI."));
  }
  Administer(request, caller, ns::MoveVolume{.number = volume->number, .uri = in.touri()},
             AnswerNothing, stats);
}

void ClientService::ListBlockFaults(Request request, const ns::Caller& caller, MethodStats* stats) {
  ::jfs::jindo::ListBlockFaultsRequestProto in;
  if (!in.ParseFromString(request.call.request)) {
    return Refuse(request.handle, rpc::BadRequestError(request.call.method), stats);
  }
  if (in.after() == 0 && host_->Serving()) AuditSuccess(request);
  protocol::Plan plan;
  plan.category = protocol::Category::kRead;
  plan.action = protocol::Read{ns::ListBlockFaults{.after = in.after()}};
  plan.answer = AnswerBlockFaults;
  Dispatch(std::move(request), caller, std::move(plan), stats);
}

void ClientService::Administer(const Request& request, const ns::Caller& caller,
                               ns::Operation operation, decltype(protocol::Plan::answer) answer,
                               MethodStats* stats) {
  protocol::Plan plan;
  plan.category = protocol::Category::kWrite;
  plan.answer = answer;
  const rpc::CallIdentity& identity = request.call.identity;
  ns::Command command{.ns = host_->NamespaceOf(request.listener),
                      .caller = caller,
                      .call = {.client = identity.client_id, .call = identity.call_id},
                      .operation = std::move(operation)};
  const node::CallHandle call = Remember(
      {.handle = request.handle, .plan = std::move(plan), .batch = nullptr, .stats = stats});
  host_->Submit(node::ClientCommand{.call = call, .command = std::move(command)});
}

void ClientService::MirroredRows(const Request& request, MethodStats* stats) {
  ::jfs::jindo::MirroredRowsRequestProto in;
  if (!in.ParseFromString(request.call.request)) {
    return Refuse(request.handle, rpc::BadRequestError(request.call.method), stats);
  }
  if (!host_->Serving())
    return Refuse(request.handle, NotServing(protocol::Category::kRead), stats);
  ::jfs::jindo::MirroredRowsResponseProto out;
  if (const absl::Status read = host_->MirroredRows(in, &out); !read.ok()) {
    return Refuse(request.handle, rpc::IoError(std::string(read.message())), stats);
  }
  if (in.startafter().empty()) AuditSuccess(request);
  Succeed(request.handle, static_cast<int64_t>(out.position()), out.SerializeAsString());
}

void ClientService::AuditSuccess(const Request& request) {
  host_->AuditAdministration({.user = request.user, .groups = {}, .address = request.address},
                             request.login.get(), request.call.method, nullptr, /*allowed=*/true);
}

}  // namespace jfs::master
