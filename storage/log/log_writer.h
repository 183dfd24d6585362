#ifndef STORAGE_LOG_LOG_WRITER_H_
#define STORAGE_LOG_LOG_WRITER_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/statusor.h"

#include "core/base/bytes.h"
#include "core/log/disk.h"
#include "os/posix.h"
#include "os/unique_fd.h"

namespace jfs::storage {

// How much unused memory a writer keeps for its next writes.
inline constexpr size_t kKeptBufferBytes = 8 << 20;

// One durable write that is under way.
struct LogWrite {
  log::DiskToken token;
  std::shared_ptr<const os::UniqueFd> file;
  std::string name;  // for messages
  uint64_t offset = 0;
  SharedBytes data;
};

struct LogWriteDone {
  LogWrite write;
  int error = 0;  // errno, 0: all of it is durable
};

// Writes durably to the device. The loop thread uses it. Several writes may be under way at once,
// and complete in any order. The destructor waits for writes under way.
class LogWriter {
 public:
  virtual ~LogWriter() = default;
  // Queues a write. It begins at once, or at the latest with Submit().
  virtual void Add(LogWrite write) = 0;
  virtual void Submit() = 0;
  // Appends the completed writes.
  virtual void Take(std::vector<LogWriteDone>* done) = 0;
};

// Creates a writer with a thread. It calls `notify`, from any thread, when Take has something. With
// `direct`, it copies data into aligned memory before it writes.
std::unique_ptr<LogWriter> NewThreadLogWriter(std::function<void()> notify, bool direct);

// Creates a writer with io_uring. The kernel signals `event_fd` when Take has something. Returns an
// error if the kernel has no io_uring or forbids it.
absl::StatusOr<std::unique_ptr<LogWriter>> NewIoUringLogWriter(int event_fd, bool direct);

}  // namespace jfs::storage

#endif  // STORAGE_LOG_LOG_WRITER_H_
