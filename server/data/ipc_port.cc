#include "server/data/ipc_port.h"

#include <algorithm>
#include <optional>

#include "core/base/concat.h"
#include "core/base/version.h"
#include "core/data_node/maintenance/drainer.h"
#include "core/data_node/pipeline/block_reader.h"
#include "net/hdfs/proto/client_datanode.pb.h"
#include "net/hdfs/rpc/block_access.h"
#include "net/hdfs/rpc/ipc_errors.h"
#include "net/hdfs/rpc/protocol_signature.h"
#include "net/hdfs/transfer/protocol.h"
#include "net/security/principal.h"
#include "os/system_names.h"
#include "spdlog/spdlog.h"

namespace jfs::data_server {
namespace {

constexpr size_t kThreads = 4;
constexpr Duration kEvictionTimeout = 10 * kSecond;

using ::hadoop::hdfs::GetReplicaVisibleLengthRequestProto;
using ::hadoop::hdfs::GetReplicaVisibleLengthResponseProto;

constexpr std::string_view kAdminMethods[] = {
    "shutdownDatanode",         "evictWriters",
    "triggerBlockReport",       "refreshNamenodes",
    "getVolumeReport",          "startReconfiguration",
    "getReconfigurationStatus", "listReconfigurableProperties"};

net::HostList LocalOrMasters(const Config& config) {
  std::vector<std::string> hosts(config.masters.size());
  std::ranges::transform(config.masters, hosts.begin(), &net::HostPort::host);
  net::HostList list = net::ListOfHosts(hosts);
  list.local = true;
  return list;
}

std::string DescribeMethods(const std::string& request) {
  ::hadoop::common::GetProtocolSignatureRequestProto in;
  if (!in.ParsePartialFromString(request) ||
      rpc::ProtocolAskedFor(in) != transfer::kClientDatanodeProtocol)
    return "";
  std::vector<std::string_view> methods(std::begin(kAdminMethods), std::end(kAdminMethods));
  methods.insert(methods.end(), {"getReplicaVisibleLength", "getDatanodeInfo"});
  return rpc::MakeSignature(transfer::kClientDatanodeProtocol, methods).SerializeAsString();
}

std::string ReportDisks(const blocks::Context& context) {
  ::hadoop::hdfs::GetVolumeReportResponseProto out;
  for (const blocks::DiskHealth::Status& disk : context.replicas->disks().all()) {
    if (!disk.failure.ok()) continue;
    const blocks::ReplicaMap::Totals totals = context.replicas->GetTotals(disk.disk);
    ::hadoop::hdfs::DatanodeVolumeInfoProto* const to = out.add_volumeinfo();
    to->set_path(disk.disk->path());
    to->set_storagetype(::hadoop::hdfs::DISK);
    to->set_usedspace(totals.bytes);
    to->set_freespace(disk.free);
    to->set_reservedspace(context.options.reserve_bytes);
    to->set_reservedspaceforreplicas(0);
    to->set_numblocks(totals.replicas);
  }
  return out.SerializeAsString();
}

rpc::IpcServer::Options MakePortOptions(const BlockTokenVerifier* verifier,
                                        const std::optional<security::KerberosClient>& kerberos) {
  rpc::IpcServer::Options options;
  if (!kerberos.has_value()) return options;
  const security::Principal own = *security::ParsePrincipal(kerberos->own.principal);
  options.auth_service = std::make_shared<rpc::AuthService>(rpc::AuthService{
      .name = own.name,
      .host = own.host,
      .accept = [kerberos] { return AcceptKerberos(kerberos->own, kerberos->protections); },
      // Administrators are known by their principals.
      .find_user = [](std::string_view) { return std::string("reader"); },
      .find_password =
          [verifier = verifier->shared_from_this()](const std::string& identifier) {
            return verifier->FindPassword(identifier, net::EventLoop::Now());
          },
      .find_owner = [](const std::string&) { return rpc::TokenOwner{"reader"}; },
      .token_protections = kerberos->protections});
  return options;
}

}  // namespace

IpcPort::IpcPort(const Services& services, net::EventLoop* loop, const Config& config,
                 daemon::Daemon* daemon)
    : services_(services),
      daemon_(daemon),
      user_(os::ProcessUser()),
      kerberos_(config.kerberos),
      admin_hosts_(LocalOrMasters(config)),
      started_(net::EventLoop::Now()),
      server_(loop, this, MakePortOptions(services.verifier, kerberos_)),
      threads_(loop, kThreads),
      eviction_thread_(loop) {}

absl::Status IpcPort::Start(const net::HostPort& where) { return server_.Listen(where, 0); }

void IpcPort::OnCall(const rpc::IncomingCall& call) {
  const rpc::IpcCall& in = call.call;
  if (in.protocol == rpc::kMetaInfoProtocol && in.method == "getProtocolSignature")
    return server_.Reply(call.handle, std::nullopt, DescribeMethods(in.request));
  if (in.protocol != transfer::kClientDatanodeProtocol) {
    return server_.ReplyError(call.handle, std::nullopt, rpc::NoSuchProtocolError(in.protocol));
  }
  if (in.method == "getReplicaVisibleLength") return TellVisibleLength(call);
  if (in.method == "getDatanodeInfo") {
    ::hadoop::hdfs::GetDatanodeInfoResponseProto out;
    out.mutable_localinfo()->set_softwareversion(Concat(kProject, " ", kVersion));
    out.mutable_localinfo()->set_configversion("");
    out.mutable_localinfo()->set_uptime((net::EventLoop::Now() - started_) / kSecond);
    return server_.Reply(call.handle, std::nullopt, out);
  }
  if (std::ranges::count(kAdminMethods, in.method) == 0) {
    return server_.ReplyError(call.handle, std::nullopt,
                              rpc::NoSuchMethodError(in.protocol, in.method));
  }
  if (!IsAdministrator(call)) {
    return server_.ReplyError(
        call.handle, std::nullopt,
        rpc::AccessError(Concat("Superuser privilege is required: call as the user ", user_,
                                kerberos_
                                    ? ", with a ticket."
                                    : ", from the host of this data server or of a master.")));
  }
  spdlog::info(Concat(in.method, " from ", call.address));
  if (in.method == "evictWriters") return EvictWriters(call.handle);
  server_.Reply(call.handle, std::nullopt, Administer(in.method));
}

void IpcPort::EvictWriters(rpc::IpcHandle handle) {
  // The time in the queue counts, too.
  const Micros deadline = net::EventLoop::Now() + kEvictionTimeout;
  eviction_thread_.Run([this, handle, deadline]() -> net::LookupThreads::Then {
    const Duration left = deadline - std::min(deadline, net::EventLoop::Now());
    const absl::Status done = services_.context().drainer->EvictWriters(left);
    return [this, handle, done] {
      if (done.ok()) return server_.Reply(handle, std::nullopt, std::string());
      server_.ReplyError(
          handle, std::nullopt,
          rpc::IoError(Concat("The eviction is not complete: ", done.message(),
                              ". Check the masters with `nameraft status`, and try again.")));
    };
  });
}

bool IpcPort::IsAdministrator(const rpc::IncomingCall& call) const {
  if (!kerberos_.has_value()) return call.user == user_ && admin_hosts_.Contains(call.address);
  const rpc::AuthContext::Facts& facts = call.auth->facts();
  if (facts.method != rpc::AuthContext::Method::kKerberos) return false;
  const auto own = security::ParsePrincipal(kerberos_->own.principal),
             caller = security::ParsePrincipal(facts.full_name);
  return caller.ok() && caller->realm == own->realm &&
         (caller->name == own->name || (caller->name == user_ && caller->host.empty()));
}

std::string IpcPort::Administer(const std::string& method) {
  if (method == "getVolumeReport") return ReportDisks(services_.context());
  if (method.find("Reconfigur") != std::string::npos) return *daemon_->reconfigure(method);
  // A second Drain would cut the first one short.
  if (method == "shutdownDatanode" && !services_.context().drainer->leaving() &&
      !std::exchange(shutting_down_, true))
    daemon_->Drain();
  // The others have nothing to do: each heartbeat reports changes, and learns of new masters.
  return "";
}

void IpcPort::TellVisibleLength(const rpc::IncomingCall& call) {
  const rpc::IpcHandle handle = call.handle;
  GetReplicaVisibleLengthRequestProto in;
  if (!in.ParseFromString(call.call.request)) {
    return server_.ReplyError(handle, std::nullopt,
                              rpc::BadRequestError("getReplicaVisibleLength"));
  }
  if (services_.verifier != nullptr) {
    const auto access = rpc::DecodeBlockAccess(call.auth->facts().token);
    if (!access.has_value() || access->block != in.block().blockid()) {
      return server_.ReplyError(handle, std::nullopt,
                                rpc::AccessError("This needs a token for the block."));
    }
  }
  threads_.Run([this, handle, block = in.block()]() -> net::LookupThreads::Then {
    const absl::StatusOr<uint64_t> length = blocks::VisibleLength(
        services_.context(), block.blockid(), block.generationstamp(), block.numbytes());
    return [this, handle, length] {
      // If all servers lack the replica, Java clients take that as a length of 0.
      if (absl::IsNotFound(length.status())) {
        return server_.ReplyError(handle, std::nullopt,
                                  {.exception_class = transfer::kReplicaNotFoundClass,
                                   .message = MessageOf(length.status())});
      }
      if (!length.ok()) {
        return server_.ReplyError(handle, std::nullopt, rpc::IoError(MessageOf(length.status())));
      }
      GetReplicaVisibleLengthResponseProto out;
      out.set_length(*length);
      server_.Reply(handle, std::nullopt, out);
    };
  });
}

}  // namespace jfs::data_server
