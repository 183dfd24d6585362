#include "core/blocks/object_format.h"

#include <charconv>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"

#include "core/base/check.h"
#include "core/base/codec.h"
#include "core/base/concat.h"
#include "core/base/crc32c.h"

namespace jfs::blocks {
namespace {

constexpr std::string_view kFooterMagic = "NRBLOCK1";
// For a footer with a prefix or a file tag. The checksum of the prefix follows in place of the
// rest.
constexpr std::string_view kExtentMagic = "NRX1";
constexpr uint8_t kCrc32c = 2;  // as HDFS numbers its checksums
// Such a footer has the writer's checksum type in the first byte of its length.
constexpr int kLengthBits = 56;
constexpr std::string_view kCutSuffix = "_cut";

// Reads a hexadecimal number, and removes it from *text.
uint64_t TakeHex(std::string_view* text) {
  uint64_t number = 0;
  const char* end = std::from_chars(text->data(), text->data() + text->size(), number, 16).ptr;
  text->remove_prefix(static_cast<size_t>(end - text->data()));
  return number;
}

}  // namespace

uint32_t Crc32cOfFirst(uint32_t both, uint32_t second, uint64_t second_bytes) {
  // Joining shifts the first checksum by the length of the second text. The shifts repeat with this
  // period, so shifting on undoes that.
  constexpr uint64_t kPeriod = (uint64_t{1} << 31) - 1;
  return JoinCrc32c(both ^ second, 0, kPeriod - second_bytes % kPeriod);
}

uint32_t Footer::Crc32cOfObject() const {
  const uint32_t own = crc32c ^ JoinCrc32c(prefix.crc32c, 0, bytes);
  return Crc32c(EncodeFooter(*this), JoinCrc32c(own, sums_crc32c, ChunksOf(bytes) * kSumBytes));
}

std::string EncodeFooter(const Footer& footer) {
  std::string bytes;
  Encoder out(&bytes);
  const bool extended = footer.prefix.bytes > 0 || footer.file_tag != 0;
  const bool usual = footer.format == SumFormat{};
  const uint8_t writers_type = usual ? 0 : static_cast<uint8_t>(footer.format.type);
  out.Raw(extended ? kExtentMagic : kFooterMagic);
  if (extended) out.U32(footer.prefix.crc32c);
  out.U64(footer.id.block);
  out.U64(footer.id.stamp);
  if (extended) {
    out.U64(uint64_t{writers_type} << kLengthBits | footer.bytes);
    out.U32(footer.file_tag);
    out.U32(static_cast<uint32_t>(footer.prefix.bytes / kChunkBytes));
  } else {
    out.U64(footer.bytes);
    out.U8(kCrc32c);
    out.U8(writers_type);
    out.U16(0);
    out.U32(kChunkBytes);
  }
  out.U32(footer.crc32c);
  out.U32(footer.sums_crc32c);
  out.U64(footer.generation_stamp);
  out.U32(usual ? 0 : footer.format.chunk_bytes);
  out.U32(Crc32c(bytes));
  return bytes;
}

std::optional<Footer> DecodeFooter(std::string_view bytes) {
  if (bytes.size() != kFooterBytes) return std::nullopt;
  Footer footer;
  Decoder in(bytes.substr(kExtentMagic.size()));
  const uint32_t prefix_crc32c = in.U32();
  footer.id.block = in.U64();
  footer.id.stamp = in.U64();
  footer.bytes = in.U64();
  SumType writers_type = SumType::kNone;
  if (bytes.starts_with(kExtentMagic)) {
    writers_type = static_cast<SumType>(footer.bytes >> kLengthBits);
    footer.bytes %= uint64_t{1} << kLengthBits;
    footer.file_tag = in.U32();
    footer.prefix = {uint64_t{in.U32()} * kChunkBytes, prefix_crc32c};
  } else {
    in.U8();  // the checksum's type
    writers_type = static_cast<SumType>(in.U8());
    in.U16();
    in.U32();  // the size of a chunk
  }
  footer.crc32c = in.U32();
  footer.sums_crc32c = in.U32();
  footer.generation_stamp = in.U64();
  if (const SumFormat format{writers_type, in.U32()}; format.has_sums()) footer.format = format;
  // The encoding of a footer is unique. So this compares the fixed parts and the checksum, too.
  if (EncodeFooter(footer) != bytes) return std::nullopt;
  return footer;
}

std::optional<Footer> VerifyObject(std::string_view object) {
  if (object.size() < kFooterBytes) return std::nullopt;
  const std::optional<Footer> footer = DecodeFooter(object.substr(object.size() - kFooterBytes));
  const bool intact = footer.has_value() && ObjectBytes(footer->bytes) == object.size() &&
                      Crc32c(object) == footer->Crc32cOfObject();
  return intact ? footer : std::nullopt;
}

std::string ObjectName(std::string_view volume_id, const ObjectId& id) {
  CHECK_EQ(volume_id.size(), 16u);
  return absl::StrCat(absl::BytesToHexString(ToAbsl(volume_id)), "/",
                      absl::Hex(id.block & 0xff, absl::kZeroPad2), "/", absl::Hex(id.block), "_",
                      absl::Hex(id.stamp));
}

std::optional<ObjectId> ParseObjectName(std::string_view volume_id, std::string_view name) {
  const size_t slash = name.rfind('/');
  if (slash == std::string_view::npos) return std::nullopt;
  std::string_view numbers = name.substr(slash + 1);
  ObjectId id;
  id.block = TakeHex(&numbers);
  if (numbers.empty()) return std::nullopt;
  numbers.remove_prefix(1);
  id.stamp = TakeHex(&numbers);
  // The name of an object is unique. So this checks everything that was skipped above.
  if (ObjectName(volume_id, id) != name) return std::nullopt;
  return id;
}

std::string CutMarkerName(std::string_view volume_id, const ObjectId& id) {
  return Concat(ObjectName(volume_id, id), kCutSuffix);
}

std::optional<ObjectId> ParseCutMarkerName(std::string_view volume_id, std::string_view name) {
  if (!name.ends_with(kCutSuffix)) return std::nullopt;
  return ParseObjectName(volume_id, name.substr(0, name.size() - kCutSuffix.size()));
}

}  // namespace jfs::blocks
