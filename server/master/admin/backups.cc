#include "server/master/admin/backups.h"

#include <utility>

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/node/startup/applied_row.h"
#include "core/ns/api/reply.h"
#include "core/ns/rows/keys.h"
#include "core/ns/rows/records.h"
#include "spdlog/spdlog.h"

namespace jfs::master {
namespace {

// The node numbers its checkpoints from 1, so it never gets here.
constexpr uint64_t kFirstBackupCheckpoint = uint64_t{1} << 63;

absl::StatusOr<ns::Position> PositionOf(const kv::View& state) {
  std::string bytes;
  bool found = false;
  JFS_RETURN_IF_ERROR(state.Get(ns::MetaKey(ns::MetaRow::kCounters), &bytes, &found));
  ns::CountersRecord counters;
  if (!found) return absl::FailedPreconditionError("the state has no namespace yet");
  if (!ns::DecodeRecord(bytes, &counters)) {
    return absl::DataLossError("the row with the counters is corrupt");
  }
  return ns::Position::Of(counters.lineage, counters.sequence);
}

}  // namespace

Backups::Backups(Worker worker, std::function<void(const absl::Status& corruption)> on_corruption)
    : worker_(std::move(worker)),
      on_corruption_(std::move(on_corruption)),
      last_checkpoint_(kFirstBackupCheckpoint) {}

Backups::~Backups() { *alive_ = false; }

absl::Status Backups::Begin(Micros now, const ::jfs::jindo::BeginBackupRequestProto& in,
                            const std::string& who, ::jfs::jindo::BeginBackupResponseProto* out) {
  if (backup_.has_value() && backup_->number != in.backup()) {
    return absl::FailedPreconditionError(
        Concat(backup_->who, " has been taking a backup of this master for ",
               (now - backup_->begun) / kSecond,
               " s, and there can be only one at a time. Wait for its end, or take the backup from "
               "another master"));
  }
  if (!backup_.has_value()) {
    const uint64_t checkpoint = ++last_checkpoint_;
    backup_ = Backup{.number = in.backup(),
                     .checkpoint = checkpoint,
                     .who = who,
                     .begun = now,
                     .last_call = now};
    spdlog::info(Concat(who, " takes a backup of this master"));
    worker_([this, alive = alive_, checkpoint](storage::StateDirectory* directory) {
      return [this, alive, checkpoint, content = Take(directory, checkpoint)] {
        if (*alive) OnTaken(checkpoint, content);
      };
    });
    return absl::OkStatus();
  }
  backup_->last_call = now;
  if (!backup_->content.has_value()) return absl::OkStatus();
  if (!backup_->content->ok()) {
    const absl::Status failure = backup_->content->status();
    backup_.reset();
    return failure;
  }
  *out->mutable_content() = **backup_->content;
  return absl::OkStatus();
}

absl::StatusOr<Backups::Content> Backups::Take(storage::StateDirectory* directory,
                                               uint64_t checkpoint) {
  JFS_ASSIGN_OR_RETURN(const storage::StateDirectory::Checkpoint taken,
                       directory->TakeCheckpoint(checkpoint));
  const auto describe = [&]() -> absl::StatusOr<Content> {
    JFS_ASSIGN_OR_RETURN(const std::unique_ptr<storage::RocksdbState> state,
                         directory->OpenCheckpoint(checkpoint));
    JFS_ASSIGN_OR_RETURN(const std::optional<node::AppliedRow> applied,
                         node::ReadAppliedRow(*state));
    JFS_ASSIGN_OR_RETURN(const ns::Position position, PositionOf(*state));
    Content content;
    content.set_cluster(applied.has_value() ? applied->membership.cluster.value : 0);
    content.set_index(taken.at.index.value);
    content.set_term(taken.at.term.value);
    content.set_position(position.packed);
    for (const node::SnapshotFile& file : taken.files) {
      auto* out = content.add_files();
      out->set_name(file.name);
      out->set_bytes(file.bytes);
      out->set_crc32c(file.crc32c);
    }
    return content;
  };
  absl::StatusOr<Content> content = describe();
  // Ignore errors: the next start removes what is left.
  if (!content.ok()) directory->DropCheckpoint(checkpoint).IgnoreError();
  return content;
}

void Backups::OnTaken(uint64_t checkpoint, absl::StatusOr<Content> content) {
  if (!content.ok()) {
    const absl::Status& failure = content.status();
    spdlog::warn(Concat("the state could not be copied for a backup: ", failure.ToString()));
    if (absl::IsDataLoss(failure)) on_corruption_(failure);
    content = absl::Status(failure.code(),
                           Concat("this master cannot copy its state: ", MessageOf(failure),
                                  ". Take the backup from another master"));
  }
  if (!backup_.has_value() || backup_->checkpoint != checkpoint) return;
  backup_->content = std::move(content);
}

absl::Status Backups::NoSuchBackup() const {
  return absl::NotFoundError(Concat("this master has no such backup any more, because ",
                                    why_ended_.empty() ? "it was started again" : why_ended_,
                                    ". Begin a new one"));
}

void Backups::Read(Micros now, const ::jfs::jindo::ReadBackupRequestProto& in, ReadDone done) {
  if (!Has(in.backup())) return done(NoSuchBackup());
  backup_->last_call = now;
  if (!backup_->content.has_value() || !backup_->content->ok()) {
    return done(absl::FailedPreconditionError("this backup has no files yet: call beginBackup"));
  }
  const Content& content = **backup_->content;
  if (in.file() >= static_cast<uint32_t>(content.files_size()) || in.bytes() > kMaxReadBytes) {
    return done(absl::InvalidArgumentError(
        Concat("a backup with ", content.files_size(), " files cannot give ", in.bytes(),
               " bytes of file ", in.file(), "; at most ", kMaxReadBytes, " bytes at once")));
  }
  if (backup_->reads >= kMaxReads) {
    return done(absl::ResourceExhaustedError(
        Concat("this backup has ", kMaxReads, " reads under way already")));
  }
  ++backup_->reads;
  worker_([this, alive = alive_, checkpoint = backup_->checkpoint,
           file = content.files(static_cast<int>(in.file())).name(), offset = in.offset(),
           bytes = in.bytes(), done = std::move(done)](storage::StateDirectory* directory) {
    return [this, alive, checkpoint, done,
            data = directory->ReadCheckpoint(checkpoint, file, offset, bytes)]() mutable {
      if (!*alive) return;
      if (backup_.has_value() && backup_->checkpoint == checkpoint) --backup_->reads;
      done(std::move(data));
    };
  });
}

void Backups::End(uint64_t backup) {
  if (Has(backup)) Cancel("its client has ended it");
}

void Backups::EndSilent(Micros now) {
  if (backup_.has_value() && now >= backup_->last_call + kTimeout) {
    Cancel(Concat("its client was silent for ", kTimeout / kSecond, " s"));
  }
}

void Backups::Cancel(const std::string& why) {
  if (!backup_.has_value()) return;
  spdlog::info(Concat("the backup of ", backup_->who, " is over: ", why));
  why_ended_ = why;
  // This also works while the checkpoint is being taken, because work is done in order.
  worker_([checkpoint = backup_->checkpoint](storage::StateDirectory* directory) {
    // Ignore an error: the next start removes what is left.
    directory->DropCheckpoint(checkpoint).IgnoreError();
    return [] {};
  });
  backup_.reset();
}

}  // namespace jfs::master
