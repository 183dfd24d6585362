#include "server/master/rpc/admin_service.h"

#include <algorithm>
#include <optional>
#include <ranges>
#include <string>
#include <variant>
#include <vector>

#include "absl/status/statusor.h"

#include "core/base/concat.h"
#include "core/block_manager/volume_health.h"
#include "core/blocks/block_token.h"
#include "core/ns/api/cluster_version.h"
#include "core/ns/api/migration.h"
#include "net/event_loop.h"
#include "net/host_list.h"
#include "server/master/admin/garbage.h"
#include "server/master/admin/master_changes.h"
#include "server/master/admin/mirrored_rows.h"
#include "server/master/config/master_set.h"
#include "server/master/protocol/shortest_pipeline.h"
#include "server/master/rpc/policy_service.h"

namespace jfs::master {
namespace {

using ClusterReportProto = ::jfs::jindo::ClusterReportResponseProto;

void ReportServer(const blocks::DataServerInfo& server, bool alive,
                  ClusterReportProto::DataServer* to) {
  to->set_id(server.id);
  to->set_hostname(server.host_name);
  to->set_address(server.address);
  to->set_dataport(server.data_port);
  to->set_httpport(server.http_port);
  to->set_alive(alive);
  to->set_reported(server.reported.value);
  to->set_capacity(server.capacity);
  to->set_used(server.used);
  to->set_remaining(server.remaining);
  to->set_openblocks(server.open_blocks);
  to->set_writtenblocks(server.written_blocks);
  to->set_ready(server.ready);
  to->set_problem(server.problem);
  to->set_lostandfound(server.lost_and_found);
  to->set_adminstate(static_cast<::jfs::jindo::AdminStateProto>(server.admin_state));
  to->set_obstacle(server.obstacle);
  to->set_faileddisks(server.failed_disks);
}

void ReportVolume(const ns::VolumeInfo& volume, const blocks::VolumeHealth& health,
                  ClusterReportProto* out) {
  auto* const to = out->add_volumes();
  to->set_number(volume.number);
  to->set_uri(volume.uri);
  to->set_id(volume.id);
  to->set_role(static_cast<::jfs::jindo::StoreRoleProto>(health.role));
  to->set_readable(health.readable);
  to->set_writable(health.writable);
  to->set_servers(health.servers);
  to->set_marker_position(health.marker_position.packed);
}

// Makes the response of a call whose response message has no fields.
protocol::Answer AnswerNothing(const protocol::ServiceFacts& /*facts*/,
                               const protocol::Plan& /*plan*/, const ns::Reply& /*reply*/) {
  return {.response = "", .error = {}};
}

protocol::Answer AnswerCapturedBlock(const protocol::ServiceFacts& /*facts*/,
                                     const protocol::Plan& /*plan*/, const ns::Reply& reply) {
  ::jfs::jindo::FindCapturedBlockResponseProto out;
  for (const ns::Capture& capture : std::get<ns::Captures>(reply.value).captures) {
    out.set_generationstamp(capture.block.generation_stamp);
    out.set_location(
        blocks::EncodeBlockToken({.object = capture.block.object, .bytes = capture.block.bytes}));
  }
  return {.response = out.SerializeAsString(), .error = {}};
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
    to->set_objectstamp(one.stamp);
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

// `state` may be null.
std::vector<ns::VolumeInfo> VolumesOf(const ns::Namespace* state) {
  return state == nullptr ? std::vector<ns::VolumeInfo>() : state->volumes();
}

// Returns the master at `address`, or NodeId{} for the best one if it is empty.
absl::StatusOr<NodeId> FindSuccessor(const Config& config, const raft::Membership& membership,
                                     const std::string& address) {
  if (address.empty()) return NodeId{};
  if (config.backend == Backend::kOts) {
    return absl::InvalidArgumentError(
        "with namespace.backend.type=ots, the next leader cannot be chosen: leave out the "
        "address");
  }
  for (const MasterInfo& master : ListMasters(config, membership)) {
    if (master.address.ToString() != address) continue;
    if (master.voter) return master.node;
    return absl::InvalidArgumentError(Concat("'", address, "' is a learner, which cannot lead"));
  }
  return absl::InvalidArgumentError(Concat("'", address, "' is not in the set of masters"));
}

}  // namespace

AdminService::Handler AdminService::FindHandler(std::string_view method) {
  static constexpr std::pair<std::string_view, Handler> kHandlers[] = {
      {"metaStatus", &AdminService::MetaStatus},
      {"clusterReport", &AdminService::ClusterReport},
      {"countDeadObjects", &AdminService::CountDeadObjects},
      {"stateHash", &AdminService::StateHash},
      {"transferLeadership", &AdminService::TransferLeadership},
      {"listMasters", &AdminService::ListMasters},
      {"changeMasters", &AdminService::ChangeMasters},
      {"renameNamespace", &AdminService::RenameNamespace},
      {"disableMirror", &AdminService::DisableMirror},
      {"backfillMirror", &AdminService::BackfillMirror},
      {"mirroredRows", &AdminService::MirroredRows},
      {"holdObjects", &AdminService::HoldObjects},
      {"claimStore", &AdminService::ClaimStore},
      {"drainDataServer", &AdminService::DrainDataServer},
      {"moveVolume", &AdminService::MoveVolume},
      {"listBlockFaults", &AdminService::ListBlockFaults},
      {"findCapturedBlock", &AdminService::FindCapturedBlock},
      {"grantOldBlock", &AdminService::GrantOldBlock},
  };
  for (const auto& [name, handler] : kHandlers) {
    if (name == method) return handler;
  }
  return nullptr;
}

void AdminService::Replicate(RpcCall& call, ns::Operation operation,
                             decltype(protocol::Plan::answer) answer) {
  ns::Command command = call.TakeCommand(node_->NamespaceOf(call.listener), std::move(operation));
  node_->Submit(std::move(command), call.context(),
                [this, answer,
                 responder = std::move(call.responder)](const node::ClientReply& reply) mutable {
                  protocol::Plan plan;
                  plan.category = protocol::Category::kWrite;
                  plan.answer = answer;
                  if (responder.RefuseIfFailed(reply, plan.category)) return;
                  responder.Respond(protocol::AnswerTo(*facts_, plan, reply.reply),
                                    reply.reply.position);
                });
}

bool AdminService::RequireState(RpcCall& call) const {
  if (!call.RequireServing(*node_, protocol::Category::kRead)) return false;
  if (node_->state() != nullptr) return true;
  call.responder.Refuse(rpc::IoError("this master only follows the leader: ask that one"));
  return false;
}

void AdminService::MetaStatus(RpcCall& call) {
  ::jfs::jindo::MetaStatusResponseProto out;
  describe_masters_(&out);
  const size_t least = protocol::ShortestPipeline(*facts_);
  const auto awaits_policies = [this](size_t listener) {
    return AwaitsPolicies(*config_, *node_, listener);
  };
  for (auto& master : *out.mutable_masters()) {
    if (master.node() != out.answeredby()) continue;
    const auto add = [&master](const char* name, size_t value) {
      auto* const field = master.add_fields();
      field->set_name(name);
      field->set_value(Concat(value));
    };
    if (least > 1) add("min_replication", least);
    if (node_->state() != nullptr && node_->state()->migration().active()) add("migrating", 1);
    if (UpgradeStateOf(*node_) == UpgradeState::kOpen) add("upgrading", 1);
    if (node_->serving() &&
        std::ranges::any_of(std::views::iota(size_t{0}, config_->namespaces.size()),
                            awaits_policies))
      add("awaits_policies", 1);
  }
  call.responder.Succeed(out.SerializeAsString());
}

void AdminService::ClusterReport(RpcCall& call) {
  if (!call.RequireServing(*node_, protocol::Category::kRead)) return;
  ClusterReportProto out;
  out.set_version(facts_->software_version);
  out.set_cluster(facts_->cluster_id);
  const protocol::LocalState local = node_->Local(node_->NamespaceOf(call.listener));
  out.set_safemode(local.safe_mode);
  const node::NodeStatus status = node_->status();
  if (node_->NamespaceOf(call.listener) == 0 && !status.disagreement.empty())
    return call.responder.Refuse(rpc::IoError(status.disagreement));
  out.set_superseded(status.superseded);
  out.set_disagreement(status.disagreement);
  out.set_missingblocks(local.missing_blocks);
  out.set_corruptblocks(local.corrupt_blocks);
  out.set_incompleteblocks(local.incomplete_blocks);
  if (const ns::Namespace* state = node_->state(); state != nullptr) {
    for (const auto& info : state->namespaces()) {
      out.add_namespaces(info.name);
      const ns::Namespace::Totals totals = state->totals(info.id);
      out.set_files(out.files() + totals.files);
      out.set_directories(out.directories() + totals.directories);
      out.set_filebytes(out.filebytes() + totals.bytes);
    }
    out.set_pendingobjects(state->pending_objects().all().size());
    out.set_pendingobjectbytes(state->pending_objects().bytes());
    out.set_overdueobjects(facts_->block_manager.pending_budget().overdue().size());
  }
  const blocks::DataServerRegistry& servers = facts_->block_manager.servers();
  for (const blocks::DataServerInfo& server : servers.live())
    ReportServer(server, true, out.add_dataservers());
  for (const blocks::DataServerInfo& server : servers.dead())
    ReportServer(server, false, out.add_dataservers());
  for (const ns::VolumeInfo& volume : VolumesOf(node_->state())) {
    ReportVolume(volume, HealthOfVolume(servers, volume.number), &out);
  }
  call.responder.Succeed(out.SerializeAsString());
}

void AdminService::CountDeadObjects(RpcCall& call) {
  ::jfs::jindo::CountDeadObjectsRequestProto in;
  if (!call.Parse(&in) || !RequireState(call)) return;
  ::jfs::jindo::CountDeadObjectsResponseProto out;
  const absl::Status counted =
      CountGarbage(*node_->state(), node_->rows(), facts_->block_manager, in.startafter(), &out);
  if (!counted.ok()) return call.responder.Refuse(counted);
  call.responder.Succeed(out.SerializeAsString());
}

void AdminService::StateHash(RpcCall& call) {
  const node::NodeStatus status = node_->status();
  const ns::Namespace::Totals sums =
      TotalsOf(node_->state(), node_->NamespaceOf(call.listener)).value_or(ns::Namespace::Totals());
  ::jfs::jindo::StateHashResponseProto out;
  out.set_appliedindex(status.raft.applied.value);
  out.set_appliedterm(status.applied_term.value);
  out.set_statehash(status.state_hash);
  out.set_position(status.position.packed);
  out.set_directories(sums.directories);
  out.set_files(sums.files);
  out.set_bytes(sums.bytes);
  call.responder.Succeed(out.SerializeAsString());
}

void AdminService::TransferLeadership(RpcCall& call) {
  ::jfs::jindo::TransferLeadershipRequestProto in;
  if (!call.Parse(&in)) return;
  if (!node_->serving()) {
    return call.responder.Refuse(rpc::IoError("this master does not lead: ask the leader"));
  }
  const absl::StatusOr<NodeId> successor =
      FindSuccessor(*config_, node_->status().raft.membership, in.address());
  if (!successor.ok()) return call.responder.Refuse(successor.status());
  node_->Deliver(node::TransferLeadership{*successor});
  call.Audit(/*allowed=*/true);
  call.responder.Succeed();
}

bool AdminService::RequireRaft(RpcCall& call) const {
  if (config_->backend != Backend::kOts) return true;
  call.responder.Refuse(rpc::IoError(
      "with namespace.backend.type=ots there is no set of masters: just start or stop them"));
  return false;
}

void AdminService::ListMasters(RpcCall& call) {
  if (!RequireRaft(call)) return;
  // This is answered like a read, so the set is not that of a deposed leader.
  node_->RenewLeases(
      {}, [this, responder = std::move(call.responder)](const node::ClientReply& reply) mutable {
        if (responder.RefuseIfFailed(reply, protocol::Category::kRead)) return;
        const auto link_failure = [this](NodeId peer) { return node_->FindLinkFailure(peer); };
        responder.Succeed(
            DescribeMasterSet(*config_, node_->status(), net::EventLoop::Now(), link_failure)
                .SerializeAsString());
      });
}

absl::Status AdminService::CheckAdditions(const raft::ChangeRequest& request) const {
  const auto is_remote = [](const raft::Address& added) {
    return !net::NamesLoopback(ToMasterInfo({.address = added}).client.host);
  };
  for (const MasterInfo& master : master::ListMasters(*config_, node_->status().raft.membership)) {
    if (!net::NamesLoopback(master.client.host) || std::ranges::none_of(request.add, is_remote))
      continue;
    return absl::FailedPreconditionError(Concat(
        "other hosts cannot reach master ", master.node.value, " at ", master.client.ToString(),
        ": write its host name in jfs.namespace.server.rpc-address, and restart it"));
  }
  return absl::OkStatus();
}

void AdminService::ChangeMasters(RpcCall& call) {
  ::jfs::jindo::ChangeMastersRequestProto in;
  if (!call.Parse(&in) || !RequireRaft(call)) return;
  if (!call.RequireServing(*node_, protocol::Category::kWrite)) return;
  absl::StatusOr<raft::ChangeRequest> request = ReadChangeRequest(in, config_->rpc_port);
  absl::Status possible = request.status();
  if (possible.ok() && !request->add.empty()) possible = CheckAdditions(*request);
  if (possible.ok()) possible = node_->PrepareForPeers();
  if (!possible.ok()) return call.responder.Refuse(possible);
  call.Audit(/*allowed=*/true);
  node_->ChangeMasters(*std::move(request), [responder = std::move(call.responder)](
                                                const node::ClientReply& reply) mutable {
    if (responder.RefuseIfFailed(reply, protocol::Category::kWrite)) return;
    if (!reply.change.ok() && !absl::IsAborted(reply.change)) return responder.Refuse(reply.change);
    responder.Succeed(::jfs::jindo::ChangeMastersResponseProto().SerializeAsString());
  });
}

void AdminService::RenameNamespace(RpcCall& call) {
  ::jfs::jindo::RenameNamespaceRequestProto in;
  if (!call.Parse(&in)) return;
  const auto answer = [](const protocol::ServiceFacts&, const protocol::Plan&,
                         const ns::Reply& reply) {
    ::jfs::jindo::RenameNamespaceResponseProto out;
    out.set_changed(std::get<ns::Truth>(reply.value).value);
    return protocol::Answer{.response = out.SerializeAsString(), .error = {}};
  };
  Replicate(call, ns::RenameNamespace{in.from(), in.to()}, answer);
}

void AdminService::DisableMirror(RpcCall& call) {
  Replicate(call, ns::DisableMirror{}, AnswerNothing);
}

void AdminService::BackfillMirror(RpcCall& call) {
  ::jfs::jindo::BackfillMirrorRequestProto in;
  if (!call.Parse(&in)) return;
  if (!config_->mirror.upload) {
    return call.responder.Refuse(rpc::IoError(
        "this master does not know where the mirror should be: set namespace.mirror.uri, or "
        "...async.ots.enabled and "
        "namespace.ots.*, in the configuration of all masters, and restart them one by one"));
  }
  Replicate(
      call,
      ns::BeginBackfill{.outbox_bytes = config_->mirror.outbox_bytes, .replaces = in.replaces()},
      AnswerNothing);
}

void AdminService::MirroredRows(RpcCall& call) {
  ::jfs::jindo::MirroredRowsRequestProto in;
  if (!call.Parse(&in) || !RequireState(call)) return;
  const ns::Position position = node_->state()->position();
  ::jfs::jindo::MirroredRowsResponseProto out;
  out.set_position(position.packed);
  const absl::Status read = ReadMirroredRows(node_->rows(), in.startafter(), in.limit(), &out);
  if (!read.ok()) return call.responder.Refuse(read);
  if (in.startafter().empty()) call.Audit(/*allowed=*/true);
  call.responder.Succeed(out.SerializeAsString(), position);
}

void AdminService::HoldObjects(RpcCall& call) {
  ::jfs::jindo::HoldObjectsRequestProto in;
  if (!call.Parse(&in)) return;
  Replicate(call, ns::HoldObjects{.id = in.id(), .since = in.since(), .millis = in.millis()},
            AnswerNothing);
}

void AdminService::ClaimStore(RpcCall& call) {
  if (!call.RequireServing(*node_, protocol::Category::kWrite)) return;
  const absl::StatusOr<bool> owned = facts_->block_manager.ClaimVolumes(net::EventLoop::Now());
  if (!owned.ok()) return call.responder.Refuse(owned.status());
  if (*owned && node_->status().superseded) return Replicate(call, ns::Reinstate{}, AnswerNothing);
  call.Audit(/*allowed=*/true);
  call.responder.Succeed();
}

void AdminService::DrainDataServer(RpcCall& call) {
  ::jfs::jindo::DrainDataServerRequestProto in;
  if (!call.Parse(&in) || !call.RequireServing(*node_, protocol::Category::kWrite)) return;
  blocks::BlockManager& manager = facts_->block_manager;
  const auto server = manager.Drain(in.server(), !in.cancel(), net::EventLoop::Now());
  if (!server.ok()) {
    const std::string why = MessageOf(server.status());
    return call.responder.Refuse(manager.servers().settled() ? rpc::IoError(why)
                                                             : rpc::RetriableError(why));
  }
  if ((*server)->in_service() != in.cancel()) call.Audit(/*allowed=*/true);
  ClusterReportProto::DataServer out;
  ReportServer(**server, /*alive=*/true, &out);
  call.responder.Succeed(out.SerializeAsString());
}

void AdminService::MoveVolume(RpcCall& call) {
  ::jfs::jindo::MoveVolumeRequestProto in;
  if (!call.Parse(&in) || !call.RequireServing(*node_, protocol::Category::kWrite)) return;
  const auto refuse = [&](std::string why) { call.responder.Refuse(rpc::IoError(std::move(why))); };
  const std::vector<ns::VolumeInfo> volumes = VolumesOf(node_->state());
  const ns::VolumeInfo* const volume = FindVolumeAt(volumes, in.fromuri());
  if (volume == nullptr) {
    // The client may repeat a call whose answer was lost.
    if (FindVolumeAt(volumes, in.touri()) != nullptr) return call.responder.Succeed();
    return refuse(
        Concat("No volume is at ", in.fromuri(), ". 'nameraft status' lists the volumes."));
  }
  if (HealthOfVolume(facts_->block_manager.servers(), volume->number).servers > 0) {
    return refuse(Concat("Data servers still use the volume at ", volume->uri,
                         ", and could write objects that the copy lacks. Stop them, complete the "
                         "copy, run this command again, and start them with the new URI."));
  }
  Replicate(call, ns::MoveVolume{.number = volume->number, .uri = in.touri()}, AnswerNothing);
}

void AdminService::ListBlockFaults(RpcCall& call) {
  ::jfs::jindo::ListBlockFaultsRequestProto in;
  if (!call.Parse(&in)) return;
  if (in.after() == 0 && node_->serving()) call.Audit(/*allowed=*/true);
  protocol::Plan plan;
  plan.category = protocol::Category::kRead;
  plan.action = protocol::Read{ns::ListBlockFaults{.after = in.after()}};
  plan.answer = AnswerBlockFaults;
  namenode_->Execute(call, std::move(plan));
}

void AdminService::FindCapturedBlock(RpcCall& call) {
  ::jfs::jindo::FindCapturedBlockRequestProto in;
  if (!call.Parse(&in)) return;
  protocol::Plan plan;
  plan.category = protocol::Category::kRead;
  plan.action = protocol::Read{ns::FindCapture{.block = in.block()}};
  plan.answer = AnswerCapturedBlock;
  namenode_->Execute(call, std::move(plan));
}

void AdminService::GrantOldBlock(RpcCall& call) {
  ::jfs::jindo::GrantOldBlockRequestProto in;
  if (!call.Parse(&in) || !call.RequireServing(*node_, protocol::Category::kRead)) return;
  const std::optional<blocks::BlockToken> old = blocks::DecodeBlockToken(in.location());
  if (!old.has_value()) {
    return call.responder.Refuse(
        rpc::IllegalArgumentError("The location is no block token of this release."));
  }
  const ns::Block block{.id = in.block(),
                        .bytes = old->bytes != 0 ? old->bytes : old->object.bytes,
                        .object = old->object};
  ::hadoop::common::TokenProto token;
  token.set_identifier(blocks::EncodeBlockToken(
      facts_->block_manager.MakeToken(old->ns, old->file_id, block, /*open=*/false)));
  protocol::GrantAccess(*facts_, in.block(), /*writes=*/false, &token);
  ::jfs::jindo::GrantOldBlockResponseProto out;
  out.set_identifier(token.identifier());
  out.set_password(token.password());
  call.Audit(/*allowed=*/true);
  call.responder.Succeed(out.SerializeAsString());
}

}  // namespace jfs::master
