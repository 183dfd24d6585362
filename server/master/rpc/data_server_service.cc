#include "server/master/rpc/data_server_service.h"

#include <utility>
#include <variant>

#include "absl/strings/str_cat.h"

#include "core/base/concat.h"
#include "net/event_loop.h"
#include "net/jindo/proto/jindo.pb.h"
#include "net/jindo/translate.h"
#include "os/wall_clock.h"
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

// If a data server knows of a change of the masters that this leader has never heard of, as when it
// was started from an old machine image, this tells the node and returns true.
bool ReportIfOutdated(const ::jfs::jindo::KnownMastersProto& known, NodeClient* node) {
  if (known.revision() == 0 || !node->serving()) return false;
  const node::NodeStatus status = node->status();
  const raft::Membership& own = status.raft.membership;
  if (known.raftgroup() != own.cluster.value || known.revision() <= own.configuration.revision)
    return false;
  node->Deliver(
      node::PositionSeen{ns::Position::Of(status.position.lineage(), ns::Position::kDiverged),
                         "a data server that knows other masters"});
  return true;
}

}  // namespace

rpc::IpcError DataServerService::ErrorOf(const absl::Status& status) const {
  if (!absl::IsFailedPrecondition(status)) return rpc::IllegalArgumentError(MessageOf(status));
  // A master that starts or lags may not know its cluster yet, and the server would stop for good.
  if (!node_->serving()) return protocol::StandbyError(protocol::Category::kWrite);
  return rpc::IoError(MessageOf(status));
}

void DataServerService::Handle(RpcCall& call) {
  if (call.ipc.method == "reportDataServer") return Heartbeat(call);
  absl::StatusOr<blocks::MasterRequest> decoded =
      net::jindo::MasterRequestOf(call.ipc.method, call.ipc.request);
  if (!decoded.ok()) return call.responder.Refuse(ErrorOf(decoded.status()));
  ::jfs::jindo::DataServerMessageProto in;
  if (!call.Parse(&in)) return;
  if (ReportIfOutdated(in.masters(), node_)) {
    return call.responder.Refuse(protocol::StandbyError(protocol::Category::kWrite));
  }
  absl::StatusOr<blocks::BlockManager::Plan> plan = facts_->block_manager.PlanCall(*decoded);
  if (!plan.ok()) return call.responder.Refuse(ErrorOf(plan.status()));
  auto* const operation = std::get_if<ns::Operation>(&*plan);
  const protocol::Category category =
      operation != nullptr ? protocol::Category::kWrite : protocol::Category::kRead;
  NodeClient::Done done = [this, category, responder = std::move(call.responder),
                           request = *std::move(decoded)](const node::ClientReply& reply) mutable {
    if (responder.RefuseIfFailed(reply, category)) return;
    if (reply.reply.code != ns::Code::kOk) {
      return responder.Refuse(protocol::ErrorOf(*facts_, reply.reply), reply.reply.position);
    }
    ::jfs::jindo::DataServerMessageProto out;
    out.set_encoded(blocks::EncodeMasterResponse(
        facts_->block_manager.Respond(request, reply.reply, net::EventLoop::Now())));
    responder.Succeed(out.SerializeAsString(), reply.reply.position);
  };
  const ns::NamespaceId ns = node_->NamespaceOf(call.listener);
  if (operation != nullptr) {
    node_->Submit(call.TakeCommand(ns, std::move(*operation)), call.context(), std::move(done));
  } else {
    node_->Submit({ns, std::move(call.caller), std::get<ns::Query>(*std::move(plan))}, {},
                  call.context(), std::move(done));
  }
}

void DataServerService::Heartbeat(RpcCall& call) {
  ::jfs::jindo::ReportDataServerRequestProto in;
  if (!call.Parse(&in)) return;
  absl::StatusOr<blocks::DataServerInfo> server = net::jindo::DataServerOf(in);
  if (!server.ok()) return call.responder.Refuse(ErrorOf(server.status()));
  const Micros now = net::EventLoop::Now();
  blocks::BlockManager& manager = facts_->block_manager;
  const bool was_alive = manager.servers().FindLive(in.id()) != nullptr;
  if (in.leaving()) {
    manager.servers().Leave(in.id());
    if (was_alive) spdlog::info(Concat("data server shutting down: id=", in.id()));
  } else if (in.featurelevel() < FindClusterVersion(*node_).value_or(0)) {
    return call.responder.Refuse(
        rpc::IoError("This data server is older than the cluster version. Upgrade it."));
  } else {
    if (server->address.empty()) server->address = call.caller.address;
    server->rack = facts_->find_rack(server->address, server->host_name);
    server->version = in.version().substr(0, 40);
    server->feature_level = in.featurelevel();
    server->predecessors.assign(in.predecessors().begin(), in.predecessors().end());
    server->reported = os::WallNow();
    if (!ReportIfOutdated(in.masters(), node_) && node_->serving() &&
        manager.ShowsRollback(*server, *node_->state())) {
      node_->Deliver(node::PositionSeen{server->seen.position,
                                        Concat("data server ", in.id(), " or its store"),
                                        server->seen.last_stamp});
    }
    const absl::Status noted = manager.OnHeartbeat(*std::move(server), now);
    if (!noted.ok()) return call.responder.Refuse(ErrorOf(noted));
    if (!was_alive) {
      spdlog::info(Concat("data server registered: id=", in.id(), " host=", in.hostname()));
    }
  }
  ::jfs::jindo::ReportDataServerResponseProto out;
  out.set_node(self_.value);
  out.set_process(process_);
  out.set_leads(node_->serving());
  const auto succession = manager.servers().SuccessionOf(in.id());
  for (const std::string& id : succession.replaced) out.add_replaced(id);
  for (const std::string& id : succession.returned) out.add_returned(id);
  out.set_cacheaccepted(!in.leaving() &&
                        manager.caches().Apply(in.id(), net::jindo::CacheReportOf(in)));
  if (facts_->security.has_value()) AddBlockKeys(facts_->security->block_keys, now, &out);
  if (webhdfs_.has_value()) *out.mutable_webhdfs() = *webhdfs_;
  call.responder.Succeed(out.SerializeAsString());
}

void DataServerService::Tick() {
  const Micros now = net::EventLoop::Now();
  if (facts_->security.has_value()) facts_->security->block_keys.Advance(now, os::WallNow());
  for (const blocks::DataServerInfo& silent : facts_->block_manager.servers().Expire(now)) {
    spdlog::warn(
        Concat("data server ", silent.id, " on ", silent.host_name, " is dead: heartbeat timeout"));
  }
  blocks::BlockManager& manager = facts_->block_manager;
  manager.caches().Sweep(
      [&](const std::string& id) { return manager.servers().FindLive(id) != nullptr; });
}

void DataServerService::UpdateVolumes() {
  blocks::BlockManager& manager = facts_->block_manager;
  if (manager.Follow(node_->state(), net::EventLoop::Now())) {
    facts_->cluster_id = blocks::ClusterName(manager.cluster());
  }
}

void DataServerService::SetCluster(ClusterId cluster) {
  // The first volume gives the cluster an id that a restore keeps.
  if (facts_->block_manager.volume_count() == 0) {
    facts_->cluster_id = blocks::ClusterName(cluster.value);
  }
  facts_->block_pool_id = absl::StrCat("BP-", absl::Hex(cluster.value, absl::kZeroPad16));
}

}  // namespace jfs::master
