#ifndef STORAGE_OBJECTS_FILE_CHECKSUM_H_
#define STORAGE_OBJECTS_FILE_CHECKSUM_H_

#include <cstdint>

namespace jfs::storage {

struct FileChecksum {
  uint32_t crc32c = 0;  // counts only without an error
  int read_error = 0;   // an errno; ENODATA if the file is too short
};

// Returns the CRC-32C of the first `bytes` bytes of a file. Several threads read a large one.
FileChecksum ChecksumFile(int fd, uint64_t bytes);

}  // namespace jfs::storage

#endif  // STORAGE_OBJECTS_FILE_CHECKSUM_H_
