#ifndef NET_HDFS_CLIENT_FILE_CHECKSUM_H_
#define NET_HDFS_CLIENT_FILE_CHECKSUM_H_

#include <cstdint>
#include <string>

#include "net/hdfs/client/file_system.h"
#include "net/hdfs/result.h"

namespace jfs::client {

// The checksum of a file, which HDFS makes from the checksums of its blocks.
struct FileChecksum {
  std::string algorithm;  // "MD5-of-0MD5-of-512CRC32C"
  std::string bytes;
};

// Asks the data servers for the checksum. By default, equal files have equal checksums only if
// their blocks are equally large. With `composite`, it is the CRC-32C of the bytes, whatever the
// blocks are.
Result<FileChecksum> GetFileChecksum(FileSystem* fs, const std::string& path, bool composite);

// The length of a file, and the CRC-32C of its bytes. Equal contents have equal ones.
struct ContentsChecksum {
  uint64_t bytes = 0;
  uint32_t crc32c = 0;
  friend bool operator==(const ContentsChecksum&, const ContentsChecksum&) = default;
};
// Asks the data servers for it.
Result<ContentsChecksum> GetContentsChecksum(FileSystem* fs, const std::string& path);

}  // namespace jfs::client

#endif  // NET_HDFS_CLIENT_FILE_CHECKSUM_H_
