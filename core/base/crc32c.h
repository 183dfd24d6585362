#ifndef CORE_BASE_CRC32C_H_
#define CORE_BASE_CRC32C_H_

#include <cstdint>
#include <string_view>

namespace jfs {

// Returns the CRC-32C (Castagnoli, RFC 3720 appendix B.4) of `bytes`. To continue an earlier
// checksum, pass it as `seed`. Crc32c("123456789") is 0xe3069283.
uint32_t Crc32c(std::string_view bytes, uint32_t seed = 0);

// Returns the CRC-32C of two texts in a row from the CRC-32C of each. `second_bytes` is the length
// of the second one.
uint32_t JoinCrc32c(uint32_t first, uint32_t second, uint64_t second_bytes);

// Does the same for a second text of 512 bytes, and takes a few nanoseconds. Blocks consist of such
// chunks.
uint32_t JoinChunkCrc32c(uint32_t first, uint32_t chunk);

// Returns the CRC-32 of ISO 3309, which zlib and Ethernet use. Our own formats do not. Some HDFS
// clients can be configured for it. Crc32("123456789") is 0xcbf43926.
uint32_t Crc32(std::string_view bytes, uint32_t seed = 0);
// As JoinCrc32c.
uint32_t JoinCrc32(uint32_t first, uint32_t second, uint64_t second_bytes);

}  // namespace jfs

#endif  // CORE_BASE_CRC32C_H_
