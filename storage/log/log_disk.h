#ifndef STORAGE_LOG_LOG_DISK_H_
#define STORAGE_LOG_LOG_DISK_H_

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"

#include "core/log/disk.h"
#include "os/notified_queue.h"
#include "os/thread_pool.h"
#include "os/unique_fd.h"
#include "storage/log/log_files.h"
#include "storage/log/log_writer.h"

namespace jfs::storage {

// Executes the log's requests in a directory of a real file system. The loop thread uses it, and
// never waits for it. Writes go through io_uring or through a thread of their own. Everything slow
// (zero-filling, listing, reading, renaming) goes through background threads.
//
// A write is one pwritev2(RWF_DSYNC), or the same through io_uring, with O_DIRECT if the file
// system supports it. It completes when the device reports that the data is on stable storage. An
// error belongs to exactly this write. Nothing is retried.
class LogDisk {
 public:
  enum class Writer : uint8_t {
    // io_uring if the kernel allows it, else the thread. io_uring is faster for several writes at
    // once. The thread is faster for a single write on an overloaded machine, because io_uring's
    // workers in the kernel then wait for a CPU. bench/log_disk_benchmark.cc measures both.
    kAuto,
    kIoUring,  // submitted by the loop thread
    kThread,   // one thread, one write after the other
  };

  struct Options {
    std::string directory;  // exists, and only this object uses it
    Writer writer = Writer::kAuto;
    uint32_t block_bytes = 0;  // 0: the device's
    bool allow_direct = true;  // false: use the page cache even if O_DIRECT works
  };

  // Opens the directory, and removes unfinished files of an earlier run. Returns FailedPrecondition
  // if kIoUring was requested and the kernel does not offer it.
  static absl::StatusOr<std::unique_ptr<LogDisk>> Open(const Options& options);

  // Waits for the requests under way. Requests that have not completed may or may not take effect.
  ~LogDisk();
  LogDisk(const LogDisk&) = delete;
  LogDisk& operator=(const LogDisk&) = delete;

  // Starts the requests in order. A request for a file waits until earlier requests that create,
  // rename or remove this file have ended. REQUIRES: tokens of unfinished requests are distinct;
  // names are plain; offset and size of a write are multiples of block_bytes().
  void Start(std::vector<log::DiskRequest> requests);

  // Returns what has completed since the last call. Never blocks.
  std::vector<log::DiskCompletion> Take();

  // Returns a descriptor for epoll, which is readable when Take has completions.
  int event_fd() const { return queue_.event_fd(); }

  // Returns the value for log::Options::block_bytes.
  uint32_t block_bytes() const { return block_bytes_; }
  // Returns a line for the log of the process: the device, its blocks, the way of writing, and why
  // it is not the faster one.
  const std::string& description() const { return description_; }

 private:
  LogDisk(LogFiles files, uint32_t block_bytes)
      : files_(std::move(files)), block_bytes_(block_bytes) {}

  bool MustWait(const log::DiskAction& action) const;
  void Begin(log::DiskRequest request);
  void BeginWrite(log::DiskToken token, const log::WriteFile& write);
  void BeginChange(log::DiskRequest request);

  const LogFiles files_;
  const uint32_t block_bytes_;
  std::string description_;
  // Open files by name. Names that are being changed are not in it.
  std::map<std::string, std::shared_ptr<const os::UniqueFd>, std::less<>> open_;
  // Names that a request under way creates, renames or removes.
  std::map<log::DiskToken, std::vector<std::string>> changing_;
  std::deque<log::DiskRequest> waiting_;  // in the order given
  // The threads are the last members, so that they end before the members that they use.
  os::NotifiedQueue<log::DiskCompletion> queue_;
  std::unique_ptr<LogWriter> writer_;
  os::ThreadPool changes_{{.name = "log-files"}};
  os::ThreadPool reads_{{.name = "log-reads"}};
};

}  // namespace jfs::storage

#endif  // STORAGE_LOG_LOG_DISK_H_
