#include "core/base/crc32c.h"

#include <array>

#include <isa-l/crc.h>

namespace jfs {
namespace {

// ISA-L takes the length of some checksums as an int.
constexpr size_t kPiece = size_t{1} << 30;

constexpr uint32_t kCastagnoli = 0x82f63b78, kIso3309 = 0xedb88320;

// Multiplies two polynomials modulo that of a CRC. The highest bit is the lowest power.
template <uint32_t kPolynomial = kCastagnoli>
constexpr uint32_t MultiplyPolynomials(uint32_t a, uint32_t b) {
  uint32_t product = 0;
  for (uint32_t bit = uint32_t{1} << 31; bit != 0; bit >>= 1) {
    if ((a & bit) != 0) product ^= b;
    b = (b >> 1) ^ ((b & 1) != 0 ? kPolynomial : 0);
  }
  return product;
}

// Returns what a checksum is multiplied by when `bytes` bytes follow: x^8 for each of them.
template <uint32_t kPolynomial = kCastagnoli>
constexpr uint32_t PowerOf(uint64_t bytes) {
  uint32_t power = uint32_t{1} << 23;
  uint32_t product = uint32_t{1} << 31;
  for (; bytes != 0; bytes >>= 1) {
    if ((bytes & 1) != 0) product = MultiplyPolynomials<kPolynomial>(product, power);
    power = MultiplyPolynomials<kPolynomial>(power, power);
  }
  return product;
}

// For each byte of a checksum: what it becomes when 512 bytes follow.
using Table = std::array<std::array<uint32_t, 256>, 4>;
constexpr Table MakeTable() {
  constexpr uint32_t kPower = PowerOf(512);
  Table table = {};
  for (uint32_t byte = 0; byte < 4; ++byte) {
    for (uint32_t value = 0; value < 256; ++value) {
      table[byte][value] = MultiplyPolynomials(value << (8 * byte), kPower);
    }
  }
  return table;
}
constexpr Table kBeforeChunk = MakeTable();

}  // namespace

uint32_t Crc32c(std::string_view bytes, uint32_t seed) {
  // ISA-L does not change the buffer, although its prototype lacks the const. CRC-32C inverts the
  // value before and after, which ISA-L leaves to the caller.
  uint32_t crc = ~seed;
  while (!bytes.empty()) {
    const std::string_view piece = bytes.substr(0, kPiece);
    auto* data = reinterpret_cast<unsigned char*>(const_cast<char*>(piece.data()));
    crc = crc32_iscsi(data, static_cast<int>(piece.size()), crc);
    bytes.remove_prefix(piece.size());
  }
  return ~crc;
}

uint32_t JoinCrc32c(uint32_t first, uint32_t second, uint64_t second_bytes) {
  return MultiplyPolynomials(PowerOf(second_bytes), first) ^ second;
}

uint32_t JoinChunkCrc32c(uint32_t first, uint32_t chunk) {
  return kBeforeChunk[0][first & 0xff] ^ kBeforeChunk[1][first >> 8 & 0xff] ^
         kBeforeChunk[2][first >> 16 & 0xff] ^ kBeforeChunk[3][first >> 24] ^ chunk;
}

uint32_t Crc32(std::string_view bytes, uint32_t seed) {
  // Here ISA-L inverts by itself.
  return crc32_gzip_refl(seed, reinterpret_cast<const unsigned char*>(bytes.data()), bytes.size());
}

uint32_t JoinCrc32(uint32_t first, uint32_t second, uint64_t second_bytes) {
  return MultiplyPolynomials<kIso3309>(PowerOf<kIso3309>(second_bytes), first) ^ second;
}

}  // namespace jfs
