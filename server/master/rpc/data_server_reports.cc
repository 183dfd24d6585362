// Reports about the data servers and the block store. The master answers these calls itself.

#include <string>

#include "server/master/admin/volume_health.h"
#include "server/master/rpc/client_service.h"

namespace jfs::master {
namespace {

using ClusterReportProto = ::jfs::jindo::ClusterReportResponseProto;

void ReportServer(const blocks::DataServerInfo& server, bool alive, ClusterReportProto* out) {
  auto* const to = out->add_dataservers();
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
}

void ReportVolume(const ns::VolumeInfo& volume, const VolumeHealth& health,
                  ClusterReportProto* out) {
  auto* const to = out->add_volumes();
  to->set_number(volume.number);
  to->set_uri(volume.uri);
  to->set_id(volume.id);
  to->set_role(static_cast<::jfs::jindo::StoreRoleProto>(health.role));
  to->set_readable(health.readable);
  to->set_writable(health.writable);
  to->set_servers(health.servers);
}

}  // namespace

void ClientService::ClusterReport(const Request& request, MethodStats* stats) {
  if (!host_->Serving())
    return Refuse(request.handle, NotServing(protocol::Category::kRead), stats);
  ClusterReportProto out;
  out.set_version(facts_.software_version);
  out.set_cluster(facts_.cluster_id);
  const protocol::LocalState state = host_->Local(host_->NamespaceOf(request.listener));
  out.set_safemode(state.safe_mode);
  out.set_missingblocks(state.missing_blocks);
  out.set_corruptblocks(state.corrupt_blocks);
  out.set_incompleteblocks(state.incomplete_blocks);
  for (const std::string& name : host_->NamespaceNames()) out.add_namespaces(name);
  const blocks::DataServerRegistry& servers = facts_.block_manager.servers();
  for (const blocks::DataServerInfo& server : servers.live()) ReportServer(server, true, &out);
  for (const blocks::DataServerInfo& server : servers.dead()) ReportServer(server, false, &out);
  for (const ns::VolumeInfo& volume : host_->Volumes()) {
    ReportVolume(volume, HealthOfVolume(servers, volume.number), &out);
  }
  Succeed(request.handle, std::nullopt, out.SerializeAsString());
}

void ClientService::CountDeadObjects(const Request& request, MethodStats* stats) {
  ::jfs::jindo::CountDeadObjectsRequestProto in;
  if (!in.ParseFromString(request.call.request)) {
    return Refuse(request.handle, rpc::BadRequestError(request.call.method), stats);
  }
  if (!host_->Serving())
    return Refuse(request.handle, NotServing(protocol::Category::kRead), stats);
  ::jfs::jindo::CountDeadObjectsResponseProto out;
  if (const absl::Status counted = host_->CountDeadObjects(in, &out); !counted.ok()) {
    return Refuse(request.handle, rpc::IoError(std::string(counted.message())), stats);
  }
  Succeed(request.handle, std::nullopt, out.SerializeAsString());
}

}  // namespace jfs::master
