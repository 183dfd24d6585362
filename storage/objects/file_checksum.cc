#include "storage/objects/file_checksum.h"

#include <algorithm>
#include <cerrno>
#include <future>
#include <string>
#include <string_view>

#include "core/base/crc32c.h"
#include "os/posix.h"

namespace jfs::storage {
namespace {

// Small enough to stay in the CPU's cache between the read and the checksum.
constexpr uint64_t kChecksumBufferBytes = 256 << 10;
// A thread is worth its start for so many bytes.
constexpr uint64_t kMinBytesPerReader = uint64_t{8} << 20;
constexpr int kMaxReaders = 4;

FileChecksum Scan(int fd, uint64_t begin, uint64_t end) {
  std::string buffer(std::min(kChecksumBufferBytes, end - begin), '\0');
  uint32_t crc32c = 0;
  while (begin < end) {
    const uint64_t bytes = std::min(kChecksumBufferBytes, end - begin);
    uint64_t got = 0;
    if (const int error = os::ReadAt(fd, begin, buffer.data(), bytes, &got)) {
      return {.read_error = error};
    }
    if (got < bytes) return {.read_error = ENODATA};
    crc32c = Crc32c(std::string_view(buffer.data(), bytes), crc32c);
    begin += bytes;
  }
  return {.crc32c = crc32c};
}

FileChecksum ScanInParallel(int fd, uint64_t begin, uint64_t end, int readers) {
  const uint64_t half = (end - begin) / 2;
  if (readers == 1 || half < kMinBytesPerReader) return Scan(fd, begin, end);
  // With the default policy, get() does the work if there is no thread for it.
  auto other = std::async(&ScanInParallel, fd, end - half, end, readers / 2);
  const FileChecksum first = ScanInParallel(fd, begin, end - half, readers / 2);
  const FileChecksum second = other.get();
  return {.crc32c = JoinCrc32c(first.crc32c, second.crc32c, half),
          .read_error = first.read_error != 0 ? first.read_error : second.read_error};
}

}  // namespace

FileChecksum ChecksumFile(int fd, uint64_t bytes) {
  return ScanInParallel(fd, 0, bytes, kMaxReaders);
}

}  // namespace jfs::storage
