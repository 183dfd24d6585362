#include "core/base/codec.h"

#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>

namespace jfs {
namespace {

template <typename Number>
void AppendBigEndian(Number v, std::string* out) {
  const Number stored = BigEndian(v);
  char bytes[sizeof(stored)];
  std::memcpy(bytes, &stored, sizeof(stored));
  out->append(bytes, sizeof(bytes));
}

}  // namespace

void Encoder::U16(uint16_t v) { AppendBigEndian(v, out_); }

void Encoder::U32(uint32_t v) { AppendBigEndian(v, out_); }

void Encoder::U64(uint64_t v) { AppendBigEndian(v, out_); }

void Encoder::Varint(uint64_t v) {
  if (v < 0x80) return U8(static_cast<uint8_t>(v));
  char bytes[10];
  size_t size = 0;
  for (; v >= 0x80; v >>= 7) bytes[size++] = static_cast<char>(v | 0x80);
  bytes[size++] = static_cast<char>(v);
  out_->append(bytes, size);
}

void Encoder::Bytes(std::string_view v) {
  Varint(v.size());
  Raw(v);
}

uint64_t Decoder::LongVarint() {
  if (!ok_) return 0;
  uint64_t v = 0;
  size_t size = 0;
  for (int shift = 0; shift < 70 && size < in_.size(); shift += 7) {
    const uint8_t b = static_cast<uint8_t>(in_[size++]);
    const bool last_byte = shift == 63;
    if (last_byte && b > 1) break;   // more than 64 bits
    if (b == 0 && shift > 0) break;  // a shorter form exists: one value, one encoding
    v |= static_cast<uint64_t>(b & 0x7f) << shift;
    if ((b & 0x80) == 0) {
      in_.remove_prefix(size);
      return v;
    }
  }
  ok_ = false;
  return 0;
}

uint64_t Decoder::VarintUpTo(uint64_t max) {
  const uint64_t v = Varint();
  if (v > max) {
    ok_ = false;
    return 0;
  }
  return v;
}

bool Decoder::Bool() {
  const uint8_t b = U8();
  if (b > 1) ok_ = false;
  return ok_ && b == 1;
}

}  // namespace jfs
