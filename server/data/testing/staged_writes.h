#ifndef SERVER_DATA_TESTING_STAGED_WRITES_H_
#define SERVER_DATA_TESTING_STAGED_WRITES_H_

#include <cstddef>
#include <cstdint>
#include <fstream>
#include <string>
#include <string_view>

#include "absl/status/status.h"

#include "core/base/check.h"
#include "core/base/random.h"
#include "core/blocks/open_block.h"
#include "core/data_node/replicas/replica_files.h"

// What a writer does with the local files of a block.
namespace jfs::data_server {

inline std::string RandomBytes(size_t size, uint64_t seed) {
  Random random(seed);
  std::string bytes(size, '\0');
  for (char& byte : bytes) byte = static_cast<char>(random.Next());
  return bytes;
}

// Adds bytes to the block and its files.
inline absl::Status Append(std::string_view data, blocks::OpenBlock* block,
                           blocks::ReplicaFiles* files) {
  const uint64_t offset = block->bytes;
  blocks::Addition addition;
  CHECK(blocks::AddPacket({blocks::SumType::kNone}, {.offset = offset, .data = data}, block,
                          &addition) == blocks::PacketError::kNone);
  return files->Write(offset, {&addition, 1});
}

// Changes one byte of a file, as a bad disk does.
inline void FlipByte(const std::string& path, uint64_t at) {
  std::fstream file(path, std::ios::in | std::ios::out | std::ios::binary);
  const int old = file.seekg(static_cast<std::streamoff>(at)).get();
  file.seekp(static_cast<std::streamoff>(at)).put(static_cast<char>(old ^ 0x10));
  CHECK(file.good()) << path;
}

}  // namespace jfs::data_server

#endif  // SERVER_DATA_TESTING_STAGED_WRITES_H_
