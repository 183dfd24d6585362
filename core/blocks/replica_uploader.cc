#include "core/blocks/replica_uploader.h"

#include <string>

#include "core/base/concat.h"
#include "core/base/crc32c.h"
#include "core/base/status_macros.h"

namespace jfs::blocks {
namespace {

// Without the masters or the store, an attempt takes up to a minute, and the writer waits for it.
constexpr Duration kPauseOfUpload = 300 * kSecond;

// Comes from the writer's packets alone, so it shows whatever the disk has done to the bytes.
uint32_t ChecksumOfObject(const Footer& footer) {
  const uint32_t body =
      JoinCrc32c(footer.crc32c, footer.sums_crc32c, ChunksOf(footer.bytes) * kSumBytes);
  return Crc32c(EncodeFooter(footer), body);
}

}  // namespace

absl::Status ReplicaUploader::Start(const OpenBlock& block) {
  if (upload_ != nullptr) return absl::OkStatus();
  JFS_ASSIGN_OR_RETURN(stamp_, context_.masters->TakeStamp());
  upload_ =
      volume_->store().StartUpload(volume_->NameOf({block.id, stamp_}), claim_->files().file());
  upload_->while_waiting = while_waiting_;
  return absl::OkStatus();
}

void ReplicaUploader::Advance(const OpenBlock& block) {
  if (context_.env->Now() < paused_until_) return;
  if (Start(block).ok() && upload_->Advance(block.bytes).ok()) return;
  paused_until_ = context_.env->Now() + kPauseOfUpload;
}

absl::Status ReplicaUploader::Complete(const Footer& footer) {
  if (const absl::Status added = claim_->files().AddFooter(footer); !added.ok()) {
    return absl::DataLossError(added.message());
  }
  const uint64_t bytes = ObjectBytes(footer.bytes);
  uint32_t crc32c = ChecksumOfObject(footer);
  absl::Status stored = upload_->Complete(bytes, crc32c);
  if (absl::IsDataLoss(stored)) return stored;
  volume_->NoteUpload(stored);
  return stored;
}

absl::StatusOr<ns::Object> ReplicaUploader::Finish(const OpenBlock& block) {
  if (block.bytes == 0) return ns::Object();
  JFS_RETURN_IF_ERROR(Start(block));
  Footer footer = FooterOf(block, stamp_);
  if (context_.masters->last_source().standing.finalized)
    footer.generation_stamp = block.generation_stamp;
  const absl::Status stored = Complete(footer);
  upload_.reset();
  if (absl::IsDataLoss(stored)) {
    context_.env->Count(Event::kReplicaCorrupt, 1);
    context_.env->Log(Env::Severity::kError, Concat("the replica of block ", block.id,
                                                    " cannot be stored: ", stored.message()));
    claim_->Recheck();
  }
  JFS_RETURN_IF_ERROR(stored);
  context_.env->Count(Event::kBlockStored, 1);
  return ns::Object{volume_->number(), stamp_, block.bytes, block.crc32c};
}

}  // namespace jfs::blocks
