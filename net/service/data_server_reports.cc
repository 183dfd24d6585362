// Reports of data servers that they live, and the report about them. The master answers these calls
// itself.

#include <cstdint>
#include <string>
#include <utility>

#include "core/base/concat.h"
#include "net/service/client_service.h"
#include "net/socket.h"
#include "spdlog/spdlog.h"

namespace jfs::net {
namespace {

bool IsPort(uint32_t port) { return port > 0 && port <= UINT16_MAX; }

// Returns what is wrong with the report, or nothing.
std::string FaultOf(const ::jfs::jindo::ReportDataServerRequestProto& in) {
  if (!IsPort(in.dataport()) || !IsPort(in.ipcport()) || in.httpport() > UINT16_MAX) {
    return "A data server has ports from 1 to 65535.";
  }
  if (!in.address().empty() && !ResolveNumeric({.host = in.address(), .port = 1}).ok()) {
    return "The address of a data server is a number, not a name.";
  }
  return "";
}

}  // namespace

void ClientService::ReportDataServer(const Request& request, MethodStats* stats) {
  ::jfs::jindo::ReportDataServerRequestProto in;
  if (!in.ParseFromString(request.call.request)) {
    return Refuse(request.handle, hadoop::BadRequestError(request.call.method), stats);
  }
  if (const std::string fault = FaultOf(in); !fault.empty()) {
    return Refuse(request.handle, hadoop::IllegalArgumentError(fault), stats);
  }
  hadoop::DataServers& servers = facts_.data_servers;
  const bool was_alive = servers.FindLive(in.id()) != nullptr;
  if (in.leaving()) {
    servers.Leave(in.id());
    if (was_alive) spdlog::info(Concat("data server ", in.id(), " ends"));
  } else {
    hadoop::DataServer server{.id = in.id(),
                              .address = in.address().empty() ? request.address : in.address(),
                              .host_name = in.hostname(),
                              .data_port = static_cast<uint16_t>(in.dataport()),
                              .ipc_port = static_cast<uint16_t>(in.ipcport()),
                              .http_port = static_cast<uint16_t>(in.httpport()),
                              .capacity = in.capacity(),
                              .used = in.used(),
                              .remaining = in.remaining(),
                              .open_blocks = in.openblocks(),
                              .written_blocks = in.writtenblocks(),
                              .ready = in.ready(),
                              .reported = host_->WallTime()};
    const absl::Status noted = servers.Report(std::move(server), host_->Now());
    if (!noted.ok()) {
      return Refuse(request.handle, hadoop::IllegalArgumentError(MessageOf(noted)), stats);
    }
    if (!was_alive) {
      spdlog::info(Concat("data server ", in.id(), " on ", in.hostname(), " is here"));
    }
  }
  ::jfs::jindo::ReportDataServerResponseProto out;
  host_->ListNamespaces(&out);
  if (facts_.security.has_value()) {
    const Micros now = host_->Now();
    for (const hadoop::BlockKey& key : facts_.security->block_keys.all()) {
      if (key.until <= now) continue;
      auto* const told = out.add_blockkeys();
      told->set_id(key.id);
      told->set_secret(key.secret);
      told->set_millisleft((key.until - now) / kMillisecond);
    }
  }
  Succeed(request.handle, std::nullopt, out.SerializeAsString());
}

void ClientService::ClusterReport(const Request& request, MethodStats* stats) {
  if (!host_->Serving()) return Refuse(request.handle, NotServing(hadoop::Category::kRead), stats);
  ::jfs::jindo::ClusterReportResponseProto out;
  out.set_version(facts_.software_version);
  out.set_cluster(facts_.cluster_id);
  out.set_safemode(host_->Local(host_->NamespaceOf(request.listener)).safe_mode);
  ::jfs::jindo::ReportDataServerResponseProto known;
  host_->ListNamespaces(&known);
  for (const auto& one : known.namespaces()) out.add_namespaces(one.name());
  const auto add = [&](const hadoop::DataServer& server, bool alive) {
    auto* const to = out.add_dataservers();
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
  };
  for (const hadoop::DataServer& server : facts_.data_servers.live()) add(server, true);
  for (const hadoop::DataServer& server : facts_.data_servers.dead()) add(server, false);
  Succeed(request.handle, std::nullopt, out.SerializeAsString());
}

void ClientService::CountDeadObjects(const Request& request, MethodStats* stats) {
  ::jfs::jindo::CountDeadObjectsRequestProto in;
  if (!in.ParseFromString(request.call.request)) {
    return Refuse(request.handle, hadoop::BadRequestError(request.call.method), stats);
  }
  if (!host_->Serving()) return Refuse(request.handle, NotServing(hadoop::Category::kRead), stats);
  ::jfs::jindo::CountDeadObjectsResponseProto out;
  if (const absl::Status counted = host_->CountDeadObjects(in, &out); !counted.ok()) {
    return Refuse(request.handle, hadoop::IoError(std::string(counted.message())), stats);
  }
  Succeed(request.handle, std::nullopt, out.SerializeAsString());
}

}  // namespace jfs::net
