#include "server/master/rpc/backup_service.h"

#include <memory>
#include <string>

#include "core/base/concat.h"
#include "net/event_loop.h"
#include "net/jindo/proto/jindo.pb.h"

namespace jfs::master {

void BackupService::Handle(RpcCall& call) {
  if (call.ipc.method == "beginBackup") return Begin(call);
  if (call.ipc.method == "readBackup") return Read(call);
  ::jfs::jindo::EndBackupRequestProto in;
  if (!call.Parse(&in)) return;
  backups_->End(in.backup());
  call.responder.Succeed();
}

absl::Status BackupService::CheckReady() const {
  const auto refuse = [](std::string_view why) {
    return absl::FailedPreconditionError(Concat(why, ". Take the backup from another master"));
  };
  const Conditions conditions = conditions_();
  if (node_->state() == nullptr || !conditions.in_cluster) {
    return refuse("this master has no state yet");
  }
  if (conditions.disk_low) return refuse("the disk of this master is nearly full");
  if (node_->state()->recovery().state != ns::RecoveryState::kNone) {
    return absl::FailedPreconditionError(
        "this cluster is being recovered from the mirror. Wait until it accepts writes");
  }
  return absl::OkStatus();
}

void BackupService::Begin(RpcCall& call) {
  ::jfs::jindo::BeginBackupRequestProto in;
  if (!call.Parse(&in)) return;
  // A backup that has begun goes on, also if the state is replaced.
  absl::Status status = backups_->Has(in.backup()) ? absl::OkStatus() : CheckReady();
  ::jfs::jindo::BeginBackupResponseProto out;
  if (status.ok()) {
    status = backups_->Begin(net::EventLoop::Now(), in,
                             Concat(call.caller.user, " at ", call.caller.address), &out);
  }
  if (!status.ok()) return call.responder.Refuse(status);
  // The client repeats this call until the backup is ready.
  if (out.has_content()) call.Audit(/*allowed=*/true);
  call.responder.Succeed(out.SerializeAsString());
}

void BackupService::Read(RpcCall& call) {
  ::jfs::jindo::ReadBackupRequestProto in;
  if (!call.Parse(&in)) return;
  backups_->Read(net::EventLoop::Now(), in,
                 [responder = std::make_shared<Responder>(std::move(call.responder))](
                     absl::StatusOr<std::string> data) {
                   if (!data.ok()) return responder->Refuse(data.status());
                   ::jfs::jindo::ReadBackupResponseProto out;
                   out.set_data(*std::move(data));
                   responder->Succeed(out.SerializeAsString());
                 });
}

}  // namespace jfs::master
