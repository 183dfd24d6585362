#include "storage/objects/file_copy.h"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <memory>

#include "os/posix.h"

namespace jfs::storage {
namespace {

constexpr uint64_t kBufferBytes = uint64_t{1} << 20;

// Returns how far the kernel got. It refuses many pairs of file systems.
uint64_t CopyInKernel(int from, int to, uint64_t begin, uint64_t end) {
  while (begin < end) {
    auto source = static_cast<loff_t>(begin);
    loff_t target = source;
    const ssize_t copied = copy_file_range(from, &source, to, &target, end - begin, 0);
    if (copied < 0 && errno == EINTR) continue;
    if (copied <= 0) break;
    begin += static_cast<uint64_t>(copied);
  }
  return begin;
}

}  // namespace

int CopyRange(int from, int to, uint64_t begin, uint64_t end) {
  begin = CopyInKernel(from, to, begin, end);
  if (begin == end) return 0;
  // If a real problem stopped the kernel, it shows here again.
  const auto buffer = std::make_unique<char[]>(std::min(kBufferBytes, end - begin));
  while (begin < end) {
    const uint64_t bytes = std::min(kBufferBytes, end - begin);
    uint64_t got = 0;
    if (const int error = os::ReadAt(from, begin, buffer.get(), bytes, &got)) return error;
    if (got < bytes) return ENODATA;
    if (const int error = os::WriteAt(to, begin, buffer.get(), bytes)) return error;
    begin += bytes;
  }
  return 0;
}

}  // namespace jfs::storage
