#ifndef CORE_BASE_CODEC_H_
#define CORE_BASE_CODEC_H_

#include <bit>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>

namespace jfs {

// Turns a number into its big-endian form, or back.
template <typename Number>
Number BigEndian(Number v) {
  if constexpr (std::endian::native == std::endian::big || sizeof(v) == 1) {
    return v;
  } else if constexpr (sizeof(v) == 2) {
    return __builtin_bswap16(v);
  } else if constexpr (sizeof(v) == 4) {
    return __builtin_bswap32(v);
  } else {
    return __builtin_bswap64(v);
  }
}

// REQUIRES: `bytes` has sizeof(Number) bytes.
template <typename Number>
Number LoadBigEndian(const char* bytes) {
  Number stored = 0;
  std::memcpy(&stored, bytes, sizeof(stored));
  return BigEndian(stored);
}

// Room for most records and messages. A string that begins empty grows three times until then.
inline constexpr size_t kUsualEncodedBytes = 127;

// Writes the primitive encodings that all our formats share. Fixed-width integers are big-endian,
// so that encoded keys sort like their numbers. Varints are little-endian base 128, at most 10
// bytes. A byte string is its varint length followed by its bytes.
class Encoder {
 public:
  // Appends to `out`, which must outlive the encoder.
  explicit Encoder(std::string* out) : out_(out) {}

  void U8(uint8_t v) { out_->push_back(static_cast<char>(v)); }
  void U16(uint16_t v);
  void U32(uint32_t v);
  void U64(uint64_t v);
  void Varint(uint64_t v);
  void Bool(bool v) { U8(v ? 1 : 0); }
  void Bytes(std::string_view v);  // length, then bytes
  void Raw(std::string_view v) { out_->append(v); }

 private:
  std::string* out_;
};

// Reads what Encoder wrote. The input may be any bytes. After the first failure every read returns
// zero or empty, and ok() stays false. So a caller can decode a whole record and check ok() once.
// Returned views point into the input.
class Decoder {
 public:
  explicit Decoder(std::string_view in) : in_(in) {}

  uint8_t U8() { return Fixed<uint8_t>(); }
  uint16_t U16() { return Fixed<uint16_t>(); }
  uint32_t U32() { return Fixed<uint32_t>(); }
  uint64_t U64() { return Fixed<uint64_t>(); }
  // Fails on more than 10 bytes, overflow, or a longer form than needed.
  uint64_t Varint() {
    return !in_.empty() && static_cast<uint8_t>(in_[0]) < 0x80 ? U8() : LongVarint();
  }
  // Fails on anything but 0 and 1.
  bool Bool();
  // Fails if fewer bytes are left than announced.
  std::string_view Bytes() { return Raw(Varint()); }
  std::string_view Raw(uint64_t size) {
    if (size > in_.size()) ok_ = false;
    if (!ok_) return {};
    const std::string_view out(in_.data(), size);
    in_.remove_prefix(size);
    return out;
  }

  // Reads a varint that must not exceed `max`. Use it for counts and enums.
  uint64_t VarintUpTo(uint64_t max);

  void Fail() { ok_ = false; }
  bool ok() const { return ok_; }
  std::string_view rest() const { return ok_ ? in_ : std::string_view(); }
  // Returns true if every read succeeded and no input is left.
  bool Done() const { return ok_ && in_.empty(); }

 private:
  template <typename Number>
  Number Fixed() {
    const std::string_view bytes = Raw(sizeof(Number));
    return ok_ ? LoadBigEndian<Number>(bytes.data()) : 0;
  }
  uint64_t LongVarint();

  std::string_view in_;
  bool ok_ = true;
};

}  // namespace jfs

#endif  // CORE_BASE_CODEC_H_
