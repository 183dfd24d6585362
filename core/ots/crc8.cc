#include "core/ots/crc8.h"

#include <array>

namespace jfs::ots {
namespace {

constexpr uint8_t kPolynomial = 0x07;

constexpr size_t kStride = 8;  // bytes that are taken at once

// Table n has the checksum of each byte with n zeros after it.
using CrcTables = std::array<std::array<uint8_t, 256>, kStride>;

constexpr CrcTables MakeTables() {
  CrcTables tables{};
  for (size_t byte = 0; byte < 256; ++byte) {
    auto crc = static_cast<uint8_t>(byte);
    for (auto& table : tables) {
      for (int bit = 0; bit < 8; ++bit) {
        crc = static_cast<uint8_t>((crc & 0x80) != 0 ? (crc << 1) ^ kPolynomial : crc << 1);
      }
      table[byte] = crc;
    }
  }
  return tables;
}

constexpr CrcTables kTables = MakeTables();

}  // namespace

uint8_t Crc8(uint8_t crc, std::string_view bytes) {
  // Only one look-up of a stride has to wait for the stride before.
  for (; bytes.size() >= kStride; bytes.remove_prefix(kStride)) {
    uint8_t rest = 0;
    for (size_t i = 1; i < kStride; ++i) {
      rest ^= kTables[kStride - 1 - i][static_cast<uint8_t>(bytes[i])];
    }
    crc = rest ^ kTables[kStride - 1][crc ^ static_cast<uint8_t>(bytes[0])];
  }
  for (const char byte : bytes) crc = kTables[0][crc ^ static_cast<uint8_t>(byte)];
  return crc;
}

}  // namespace jfs::ots
