#include "server/data/ipc_port.h"

#include <optional>

#include "core/base/concat.h"
#include "core/base/version.h"
#include "core/blocks/block_reader.h"
#include "net/hdfs/proto/client_datanode.pb.h"
#include "net/hdfs/rpc/block_access.h"
#include "net/hdfs/rpc/ipc_errors.h"
#include "net/hdfs/transfer/protocol.h"
#include "net/security/principal.h"

namespace jfs::data_server {
namespace {

constexpr size_t kThreads = 4;

using ::hadoop::hdfs::GetReplicaVisibleLengthRequestProto;
using ::hadoop::hdfs::GetReplicaVisibleLengthResponseProto;

rpc::IpcServer::Options MakePortOptions(const BlockTokenVerifier* verifier,
                                        const std::optional<security::KerberosClient>& kerberos) {
  rpc::IpcServer::Options options;
  if (!kerberos.has_value()) return options;
  const security::Principal own = *security::ParsePrincipal(kerberos->own.principal);
  options.auth_service = std::make_shared<rpc::AuthService>(rpc::AuthService{
      .name = own.name,
      .host = own.host,
      .accept = [kerberos] { return AcceptKerberos(kerberos->own, kerberos->protections); },
      // No answer of this port depends on a name.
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

IpcPort::IpcPort(const Services& services, net::EventLoop* loop,
                 const std::optional<security::KerberosClient>& kerberos)
    : services_(services),
      started_(net::EventLoop::Now()),
      server_(loop, this, MakePortOptions(services.verifier, kerberos)),
      threads_(loop, kThreads) {}

absl::Status IpcPort::Start(const net::HostPort& where) { return server_.Listen(where, 0); }

void IpcPort::OnCall(const rpc::IncomingCall& call) {
  const rpc::IpcCall& in = call.call;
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
  server_.ReplyError(call.handle, std::nullopt, rpc::NoSuchMethodError(in.protocol, in.method));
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
