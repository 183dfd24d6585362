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

// Plans to go on with the block that the server has.
WritePlan Continue(const WriteRequest& request, uint64_t stamp, const OpenBlock& open) {
  if (open.generation_stamp < request.generation_stamp || open.generation_stamp > stamp) {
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

}  // namespace

PacketError AddPacket(const SumFormat& format, const Packet& packet, OpenBlock* block,
                      Addition* addition, PlantedBugs bugs) {
  if (!HasRightSums(format, packet) && !bugs.Has(PlantedBug::kD18SumsNotChecked)) {
    return PacketError::kWrongSums;
  }
  if (packet.offset > block->bytes) return PacketError::kGap;
  if (packet.offset + packet.data.size() > kMaxBlockBytes) return PacketError::kTooLarge;
  *addition = Addition{};
  const bool twice = bugs.Has(PlantedBug::kD06BytesTwice);
  const uint64_t known = twice ? 0 : block->bytes - packet.offset;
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

Footer FooterOf(const OpenBlock& block, uint64_t stamp) {
  Footer footer{{block.id, stamp}, block.bytes, block.crc32c, block.sums_crc32c};
  if (block.bytes % kChunkBytes != 0) {
    std::string last;
    Encoder(&last).U32(block.chunk_crc32c);
    footer.sums_crc32c = Crc32c(last, block.sums_crc32c);
  }
  return footer;
}

WritePlan PlanWrite(const WriteRequest& request, const OpenBlock* open) {
  const uint64_t stamp = std::max(request.generation_stamp, request.new_generation_stamp);
  if (request.stage == WriteStage::kCreate) {
    if (open != nullptr) return Refuse(absl::StrCat(NameOf(request), " is being written already"));
    if (request.stored.exists()) {
      return Refuse(absl::StrCat(NameOf(request), " is complete already"));
    }
    return {.kind = WritePlan::Kind::kStart, .generation_stamp = stamp};
  }
  if (open != nullptr) return Continue(request, stamp, *open);
  if (request.stage == WriteStage::kStreamingRecovery) {
    return Refuse(absl::StrCat(NameOf(request), " is not being written here"));
  }
  const bool ends = request.stage == WriteStage::kCloseRecovery;
  // An empty block has no object.
  if (request.min_bytes == 0) {
    return {.kind = ends ? WritePlan::Kind::kConfirm : WritePlan::Kind::kStart,
            .generation_stamp = stamp};
  }
  const bool has_old_bytes = ends && request.known_bytes < request.min_bytes;
  if (!request.stored.exists() || request.stored.bytes < request.min_bytes || has_old_bytes) {
    return Refuse(absl::StrCat(NameOf(request), " is neither open here nor stored with ",
                               request.min_bytes, " bytes"));
  }
  return {.kind = ends ? WritePlan::Kind::kConfirm : WritePlan::Kind::kCopy,
          .generation_stamp = stamp};
}

const OpenBlock* BlockFor(WriteStage stage, const OpenBlock* copy, bool written) {
  return stage == WriteStage::kAppend && !written ? nullptr : copy;
}

bool HasMore(const OpenBlock& copy, const ns::Block& known, PlantedBugs bugs) {
  if (bugs.Has(PlantedBug::kD07RecoveryTakesOldCopy)) return copy.bytes > 0;
  const uint64_t stored = known.object.exists() ? std::min(known.bytes, known.object.bytes) : 0;
  return copy.generation_stamp >= known.generation_stamp && copy.bytes > stored;
}

}  // namespace jfs::blocks
