#include "core/blocks/open_block.h"

#include <algorithm>

#include "absl/strings/str_cat.h"

#include "core/base/check.h"
#include "core/base/codec.h"
#include "core/base/crc32c.h"

namespace jfs::blocks {
namespace {

WritePlan Refuse(std::string reason) { return {.reason = std::move(reason)}; }

std::string NameOf(const WriteRequest& request) {
  return absl::StrCat("block ", request.block, " with generation stamp ", request.generation_stamp);
}

bool HasLostLease(const WriteRequest& request, uint64_t stamp, const ns::BlockState& known) {
  // The writer of a pipeline knows the block's stamp. A new one proves nothing: until kVersion050,
  // the masters also give it to an earlier stream of the holder.
  const uint64_t proven = known.writers.empty() ? stamp : request.generation_stamp;
  return !known.open || known.recovering || known.block.generation_stamp > proven;
}

// Plans to go on with the block that the server has.
WritePlan Continue(const WriteRequest& request, uint64_t stamp, const OpenBlock& open) {
  if (open.generation_stamp > stamp) {
    return Refuse(absl::StrCat(NameOf(request), " has generation stamp ", open.generation_stamp,
                               " here; another writer has taken over"));
  }
  if (open.bytes < request.min_bytes) {
    return Refuse(absl::StrCat(NameOf(request), " has only ", open.bytes, " bytes here, not ",
                               request.min_bytes));
  }
  const bool streaming = request.stage == WriteStage::kStreamingRecovery;
  if (open.bytes > (streaming ? request.max_bytes : request.min_bytes)) {
    return Refuse(absl::StrCat(NameOf(request), " has ", open.bytes,
                               " bytes here, more than its writer has sent"));
  }
  const bool ends = request.stage == WriteStage::kCloseRecovery;
  return {.kind = ends ? WritePlan::Kind::kFinish : WritePlan::Kind::kContinue,
          .generation_stamp = stamp};
}

// Plans to go on with a block of which the server has no replica.
WritePlan ContinueStored(const WriteRequest& request, uint64_t stamp, const ns::BlockState* known) {
  const bool ends = request.stage == WriteStage::kCloseRecovery;
  const bool streaming = request.stage == WriteStage::kStreamingRecovery;
  if (known == nullptr) {
    return Refuse(absl::StrCat(NameOf(request), " is not being written here"));
  }
  if (known->stored_bytes() < request.min_bytes) {
    return Refuse(absl::StrCat(NameOf(request), " is neither open here nor stored with ",
                               request.min_bytes, " bytes"));
  }
  if (ends) return {.kind = WritePlan::Kind::kConfirm, .generation_stamp = stamp};
  if (known->stored_bytes() > (streaming ? request.max_bytes : request.min_bytes)) {
    return Refuse(absl::StrCat(NameOf(request), " has ", known->stored_bytes(), " bytes, not ",
                               request.min_bytes));
  }
  // An empty block has no object.
  return {.kind = request.min_bytes == 0 ? WritePlan::Kind::kStart : WritePlan::Kind::kCopy,
          .generation_stamp = stamp};
}

}  // namespace

PacketError AddPacket(const SumFormat& format, const Packet& packet, OpenBlock* block,
                      Addition* addition) {
  if (!HasRightSums(format, packet)) {
    return PacketError::kWrongSums;
  }
  if (packet.offset > block->bytes) return PacketError::kGap;
  if (packet.offset + packet.data.size() > kMaxBlockBytes) return PacketError::kTooLarge;
  *addition = Addition{};
  const uint64_t known = block->bytes - packet.offset;
  if (known >= packet.data.size()) return PacketError::kNone;
  addition->data = packet.data.substr(known);
  addition->first_chunk = block->bytes / kChunkBytes;

  // Most packets have the chunks of the block. Then their checksums are computed only once.
  const bool same_chunks = format == SumFormat{} && known == 0 && block->bytes % kChunkBytes == 0;
  Decoder packet_sums(packet.sums);
  if (same_chunks) addition->sums = packet.sums;
  Encoder sums(&addition->sums);
  for (std::string_view rest = addition->data; !rest.empty();) {
    const uint64_t in_chunk = block->bytes % kChunkBytes;
    const std::string_view part = rest.substr(0, kChunkBytes - in_chunk);
    block->chunk_crc32c =
        same_chunks ? packet_sums.U32() : Crc32c(part, in_chunk == 0 ? 0 : block->chunk_crc32c);
    block->crc32c = same_chunks && part.size() == kChunkBytes
                        ? JoinChunkCrc32c(block->crc32c, block->chunk_crc32c)
                        : Crc32c(part, block->crc32c);
    if (!same_chunks) sums.U32(block->chunk_crc32c);
    block->bytes += part.size();
    rest.remove_prefix(part.size());
  }
  if (block->bytes % kChunkBytes == 0) block->chunk_crc32c = 0;
  const uint64_t whole = block->bytes / kChunkBytes - addition->first_chunk;
  block->sums_crc32c =
      Crc32c(std::string_view(addition->sums).substr(0, whole * kSumBytes), block->sums_crc32c);
  return PacketError::kNone;
}

void OpenBlock::EndCopy(uint32_t whole_crc32c) {
  if (prefix.bytes == 0) return;
  prefix.crc32c = Crc32cOfFirst(whole_crc32c, crc32c, local_bytes());
  crc32c = whole_crc32c;
}

Footer FooterOf(const OpenBlock& block, uint64_t stamp) {
  Footer footer{{block.id, stamp}, block.local_bytes(), block.crc32c, block.sums_crc32c};
  footer.format = block.format;
  footer.prefix = block.prefix;
  if (block.bytes % kChunkBytes != 0) {
    std::string last;
    Encoder(&last).U32(block.chunk_crc32c);
    footer.sums_crc32c = Crc32c(last, block.sums_crc32c);
  }
  return footer;
}

WritePlan PlanWrite(const WriteRequest& request, const OpenBlock* replica,
                    const ns::BlockState* known) {
  const uint64_t stamp = std::max(request.generation_stamp, request.new_generation_stamp);
  // Each append and each change of the pipeline raises the stamp.
  const bool current = replica != nullptr && replica->generation_stamp >= request.generation_stamp;
  const bool begins =
      request.stage == WriteStage::kCreate || request.stage == WriteStage::kTransfer;
  if (current && request.stage == WriteStage::kTransfer && replica->bytes >= request.min_bytes) {
    return {.kind = WritePlan::Kind::kSkip};
  }
  if (current && begins) return Refuse(absl::StrCat(NameOf(request), " is being written already"));
  if (current) return Continue(request, stamp, *replica);
  if (known != nullptr && HasLostLease(request, stamp, *known)) {
    return Refuse(absl::StrCat("the writer of ", NameOf(request), " has lost its lease"));
  }
  if (request.start > 0 &&
      (request.stage != WriteStage::kTransfer || request.start % kChunkBytes != 0 ||
       request.start >= request.min_bytes || known == nullptr ||
       request.start > known->stored_bytes())) {
    return Refuse(absl::StrCat(NameOf(request), " cannot begin at byte ", request.start));
  }
  if (!begins) return ContinueStored(request, stamp, known);
  if (request.stage == WriteStage::kCreate && known != nullptr && known->block.object.exists()) {
    return Refuse(absl::StrCat(NameOf(request), " is complete already"));
  }
  return {.kind = WritePlan::Kind::kStart, .generation_stamp = stamp};
}

}  // namespace jfs::blocks
