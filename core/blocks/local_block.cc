#include "core/blocks/local_block.h"

#include <algorithm>

#include "core/base/check.h"
#include "core/base/codec.h"
#include "core/base/crc32c.h"

namespace jfs::blocks {
namespace {

constexpr std::string_view kHeaderMagic = "NROPEN01";
// With an unusual OpenBlock::format, that follows in place of the rest.
constexpr size_t kShortMagicBytes = 3;
constexpr std::string_view kPrefixMagic = "NRX";  // is always followed by the format

// Returns the length of the longest beginning of `chunk` that has this checksum, or 0.
size_t BytesWithSum(std::string_view chunk, uint32_t sum) {
  size_t found = 0;
  uint32_t crc = 0;
  for (size_t i = 0; i < chunk.size(); ++i) {
    crc = Crc32c(chunk.substr(i, 1), crc);
    if (crc == sum) found = i + 1;
  }
  return found;
}

}  // namespace

std::string EncodeLocalId(const OpenBlock& block) {
  std::string bytes;
  Encoder out(&bytes);
  if (block.format == SumFormat{} && block.prefix.bytes == 0) {
    out.Raw(kHeaderMagic);
  } else {
    out.Raw(block.prefix.bytes > 0 ? kPrefixMagic : kHeaderMagic.substr(0, kShortMagicBytes));
    out.U8(static_cast<uint8_t>(block.format.type));
    out.U32(block.format.chunk_bytes);
  }
  out.U64(block.file_id);
  out.U64(block.id);
  out.U64(block.generation_stamp);
  out.U32(block.volume);
  out.U32(Crc32c(EncodeLocalPrefix(block.prefix), Crc32c(bytes)));
  return bytes;
}

std::string EncodeLocalPrefix(const Prefix& prefix) {
  std::string bytes;
  if (prefix.bytes == 0) return bytes;
  Encoder out(&bytes);
  out.U32(static_cast<uint32_t>(prefix.bytes / kChunkBytes));
  out.U32(prefix.crc32c);
  return bytes;
}

std::string EncodeSyncMark(const OpenBlock& block) {
  std::string bytes;
  Encoder out(&bytes);
  out.U64(block.bytes);
  out.U32(block.chunk_crc32c);
  out.U32(Crc32c(bytes));
  return bytes;
}

uint64_t SyncMarkOffset(const OpenBlock& block) {
  return kLocalIdBytes + (block.second_mark_next ? kSyncMarkBytes : 0);
}

Addition LastSumOf(const OpenBlock& block) {
  Addition last{.first_chunk = block.bytes / kChunkBytes};
  if (block.bytes % kChunkBytes != 0) Encoder(&last.sums).U32(block.chunk_crc32c);
  return last;
}

std::optional<LocalBlockCheck> LocalBlockCheck::Begin(std::string_view header, PlantedBugs bugs) {
  if (header.size() < kLocalHeaderBytes) return std::nullopt;
  LocalBlockCheck check;
  OpenBlock& block = check.block_;
  Decoder in(header.substr(kShortMagicBytes));
  if (const SumFormat format{static_cast<SumType>(in.U8()), in.U32()}; format.has_sums())
    block.format = format;
  block.file_id = in.U64();
  block.id = in.U64();
  block.generation_stamp = in.U64();
  block.volume = in.U32();
  if (header.starts_with(kPrefixMagic)) {
    Decoder prefix(header.substr(kLocalHeaderBytes));
    block.prefix = {uint64_t{prefix.U32()} * kChunkBytes, prefix.U32()};
    if (!prefix.ok() || block.prefix.bytes >= kMaxBlockBytes) return std::nullopt;
    block.bytes = block.prefix.bytes;
    block.crc32c = block.prefix.crc32c;
  }
  if (EncodeLocalId(block) != header.substr(0, kLocalIdBytes)) return std::nullopt;

  for (size_t i = 0; i < check.marks_.size(); ++i) {
    const std::string_view bytes =
        header.substr(kLocalIdBytes + i * kSyncMarkBytes, kSyncMarkBytes);
    Decoder mark(bytes);
    const OpenBlock synced{.bytes = mark.U64(), .chunk_crc32c = mark.U32()};
    // A new file has no marks yet, and the last sync may have been interrupted.
    if (EncodeSyncMark(synced) == bytes) check.marks_[i] = {synced.bytes, synced.chunk_crc32c};
  }
  // The next mark replaces the older one.
  block.second_mark_next = check.marks_[1].bytes < check.marks_[0].bytes;
  if (bugs.Has(PlantedBug::kD08SyncMarkIgnored)) check.marks_ = {};
  return check;
}

bool LocalBlockCheck::Add(std::string_view chunk, uint32_t sum) {
  CHECK(chunk.size() <= kChunkBytes && block_.bytes % kChunkBytes == 0);
  size_t whole = Crc32c(chunk) == sum ? chunk.size() : BytesWithSum(chunk, sum);
  for (const SyncMark& mark : marks_) {
    if (mark.bytes <= block_.bytes || mark.bytes - block_.bytes > chunk.size()) continue;
    const size_t synced = mark.bytes - block_.bytes;
    if (Crc32c(chunk.substr(0, synced)) == mark.chunk_crc32c) whole = std::max(whole, synced);
  }
  // The chunk is what a writer would have sent. So its checksums become the same as then.
  const Packet packet{.offset = block_.bytes, .data = chunk.substr(0, whole)};
  Addition unused;
  return AddPacket({SumType::kNone}, packet, &block_, &unused) == PacketError::kNone &&
         whole == kChunkBytes;
}

OpenBlock LocalBlockCheck::block() const {
  OpenBlock block = block_;
  block.corrupt = block.bytes < std::max(marks_[0].bytes, marks_[1].bytes);
  return block;
}

bool MayHavePrefix(std::string_view header) {
  return !header.starts_with(kHeaderMagic.substr(0, kShortMagicBytes));
}

}  // namespace jfs::blocks
