// The calls of a client that takes a backup of this master's state.

#include <string>
#include <utility>

#include "core/base/concat.h"
#include "server/master/rpc/client_service.h"

namespace jfs::master {

void ClientService::BeginBackup(const Request& request, MethodStats* stats) {
  ::jfs::jindo::BeginBackupRequestProto in;
  if (!in.ParseFromString(request.call.request)) {
    return Refuse(request.handle, rpc::BadRequestError(request.call.method), stats);
  }
  ::jfs::jindo::BeginBackupResponseProto out;
  const std::string who = Concat(request.user, " at ", request.address);
  if (const absl::Status begun = host_->BeginBackup(in, who, &out); !begun.ok()) {
    return Refuse(request.handle, rpc::IoError(MessageOf(begun)), stats);
  }
  // The client repeats this call until the backup is ready.
  if (out.has_content()) AuditSuccess(request);
  Succeed(request.handle, std::nullopt, out.SerializeAsString());
}

void ClientService::ReadBackup(const Request& request, MethodStats* stats) {
  ::jfs::jindo::ReadBackupRequestProto in;
  if (!in.ParseFromString(request.call.request)) {
    return Refuse(request.handle, rpc::BadRequestError(request.call.method), stats);
  }
  host_->ReadBackup(
      in, [this, alive = alive_, handle = request.handle, stats](absl::StatusOr<std::string> data) {
        if (!*alive) return;
        if (!data.ok()) return Refuse(handle, rpc::IoError(MessageOf(data.status())), stats);
        ::jfs::jindo::ReadBackupResponseProto out;
        out.set_data(*std::move(data));
        Succeed(handle, std::nullopt, out.SerializeAsString());
      });
}

void ClientService::EndBackup(const Request& request, MethodStats* stats) {
  ::jfs::jindo::EndBackupRequestProto in;
  if (!in.ParseFromString(request.call.request)) {
    return Refuse(request.handle, rpc::BadRequestError(request.call.method), stats);
  }
  host_->EndBackup(in);
  Succeed(request.handle, std::nullopt, ::jfs::jindo::EndBackupResponseProto().SerializeAsString());
}

}  // namespace jfs::master
