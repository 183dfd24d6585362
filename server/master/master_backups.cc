// What a master has to do with backups of its state. The backups themselves are in backups.h.

#include <utility>

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "server/master/master.h"

namespace jfs::master {

void Master::OpenBackups() {
  const auto worker = [this](Backups::Work work) {
    jobs_->StartTask([loop = loop_, work = std::move(work)](storage::StateDirectory* directory) {
      loop->Post(work(directory));
    });
  };
  // The node decides what to do, as after a checkpoint of its own. None of its jobs has token 0.
  const auto on_damage = [this](const absl::Status& damage) {
    inputs_.push_back(node::CheckpointTaken{.token = {}, .status = damage});
  };
  backups_ = std::make_unique<Backups>(worker, on_damage);
}

absl::Status Master::BeginBackup(const ::jfs::jindo::BeginBackupRequestProto& in,
                                 const std::string& who,
                                 ::jfs::jindo::BeginBackupResponseProto* out) {
  // A backup that has begun goes on, also if the state is replaced.
  if (!backups_->Has(in.backup())) JFS_RETURN_IF_ERROR(ReadyForBackup());
  return backups_->Begin(Now(), in, who, out);
}

absl::Status Master::ReadyForBackup() const {
  const auto refuse = [](std::string_view why) {
    return absl::FailedPreconditionError(Concat(why, ". Take the backup from another master"));
  };
  if (node_->state() == nullptr || cluster_ == ClusterId{}) {
    return refuse("this master has no state yet");
  }
  if (free_space_.low()) return refuse("the disk of this master is nearly full");
  if (node_->state()->recovery().state != ns::RecoveryState::kNone) {
    return absl::FailedPreconditionError(
        "this cluster is being recovered from the mirror. Wait until it accepts writes");
  }
  return absl::OkStatus();
}

void Master::ReadBackup(const ::jfs::jindo::ReadBackupRequestProto& in,
                        std::function<void(absl::StatusOr<std::string>)> done) {
  backups_->Read(Now(), in, std::move(done));
}

void Master::EndBackup(const ::jfs::jindo::EndBackupRequestProto& in) {
  backups_->End(in.backup());
}

}  // namespace jfs::master
