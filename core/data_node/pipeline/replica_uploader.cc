#include "core/data_node/pipeline/replica_uploader.h"

#include <algorithm>
#include <string>
#include <string_view>

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/digest/digest.h"

namespace jfs::blocks {
namespace {

// Without the masters or the store, an attempt takes up to a minute, and the writer waits for it.
constexpr Duration kPauseOfUpload = 300 * kSecond;

// Adds what spares later checksum calls and appends their requests to the store.
void DescribeSums(const SumFormat& format, std::string_view sums, ns::Object* object) {
  object->usual_sums = format == SumFormat{};
  if (!object->usual_sums || object->start > 0) return;
  if (const absl::StatusOr<std::string> md5 = Md5(sums); md5.ok())
    std::ranges::copy(*md5, object->sums_md5.emplace().begin());
}

Footer FullFooterOf(const OpenBlock& block, uint64_t stamp) {
  Footer footer = FooterOf(block, stamp);
  footer.generation_stamp = block.generation_stamp;
  footer.file_tag = FileTagOf(block.file_id);
  return footer;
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
  if (Start(block).ok() && upload_->Advance(block.local_bytes()).ok()) return;
  paused_until_ = context_.env->Now() + kPauseOfUpload;
}

absl::Status ReplicaUploader::Complete(const Footer& footer, std::string* sums) {
  absl::StatusOr<std::string> added = claim_->files().AddFooter(footer);
  if (!added.ok()) return absl::DataLossError(added.status().message());
  *sums = *std::move(added);
  const Micros began = context_.env->Now();
  // It comes from the writer's packets alone, so it shows whatever the disk has done to the bytes.
  absl::Status stored = upload_->Complete(ObjectBytes(footer.bytes), footer.Crc32cOfObject());
  if (absl::IsDataLoss(stored)) return stored;
  volume_->NoteUpload(stored);
  if (stored.ok()) volume_->NoteUploadTime(footer.bytes, began);
  return stored;
}

absl::StatusOr<ns::Object> ReplicaUploader::Finish(const OpenBlock& block) {
  if (block.local_bytes() == 0) return ns::Object();
  JFS_RETURN_IF_ERROR(Start(block));
  const Footer footer = FullFooterOf(block, stamp_);
  std::string sums;
  const absl::Status stored = Complete(footer, &sums);
  upload_.reset();
  if (stored.ok()) context_.env->Count(Event::kBlockStored, 1);
  return Conclude(block, footer, sums, stored);
}

absl::Status ReplicaUploader::Read(const Footer& footer, std::string* contents) const {
  const ReplicaFiles& files = claim_->files();
  contents->resize(ObjectBytes(footer.bytes) - kFooterBytes);
  absl::Status read = files.Read(footer.prefix.bytes, footer.bytes, contents->data());
  read.Update(files.ReadSums(footer.prefix.bytes / kChunkBytes, ChunksOf(footer.bytes),
                             contents->data() + footer.bytes));
  if (!read.ok()) return absl::DataLossError(read.message());
  *contents += EncodeFooter(footer);
  if (VerifyObject(*contents).has_value()) return absl::OkStatus();
  return absl::DataLossError("its bytes are not those that the writer has sent");
}

absl::StatusOr<ns::Object> ReplicaUploader::Assemble(const OpenBlock& block,
                                                     std::string* contents) {
  JFS_ASSIGN_OR_RETURN(const uint64_t stamp, context_.masters->TakeStamp());
  const Footer footer = FullFooterOf(block, stamp);
  const absl::Status read = Read(footer, contents);
  return Conclude(
      block, footer,
      std::string_view(*contents).substr(footer.bytes, ChunksOf(footer.bytes) * kSumBytes), read);
}

absl::StatusOr<ns::Object> ReplicaUploader::Conclude(const OpenBlock& block, const Footer& footer,
                                                     std::string_view sums,
                                                     const absl::Status& result) {
  if (absl::IsDataLoss(result)) {
    context_.env->Count(Event::kReplicaCorrupt, 1);
    context_.env->Log(Env::Severity::kError, Concat("the replica of block ", block.id,
                                                    " cannot be stored: ", result.message()));
    claim_->Recheck();
  }
  JFS_RETURN_IF_ERROR(result);
  ns::Object object{volume_->number(), footer.id.stamp, block.bytes, block.crc32c,
                    block.prefix.bytes};
  DescribeSums(block.format, sums, &object);
  return object;
}

}  // namespace jfs::blocks
