#include "server/master/audit/audit_file.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <chrono>
#include <condition_variable>
#include <cstdio>
#include <mutex>
#include <string>
#include <thread>
#include <utility>

#include "absl/time/time.h"

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "os/posix.h"
#include "os/time_zone.h"
#include "os/wall_clock.h"
#include "server/master/audit/audit_line.h"
#include "spdlog/spdlog.h"

namespace jfs::master {
namespace {

uint64_t CountLines(std::string_view text) {
  return static_cast<uint64_t>(std::count(text.begin(), text.end(), '\n'));
}

// The file that has the configured name at present, and those before it.
class RotatedFile {
 public:
  explicit RotatedFile(AuditConfig config) : config_(std::move(config)) {}

  absl::Status Open() {
    // Without O_NONBLOCK, to open a pipe that nobody reads would never return.
    constexpr int kFlags = O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC | O_NONBLOCK;
    fd_ = os::UniqueFd(open(config_.path.c_str(), kFlags, 0640));
    if (!fd_.valid() || fcntl(fd_.get(), F_SETFL, O_APPEND) != 0) {
      return os::ErrnoStatus(errno, "open", config_.path);
    }
    return absl::OkStatus();
  }

  // Takes what it has written off the front of `text`.
  absl::Status Write(std::string_view* text) {
    if (text->empty()) return absl::OkStatus();
    JFS_RETURN_IF_ERROR(Prepare());
    if (torn_) {
      std::string_view end_of_line = "\n";
      JFS_RETURN_IF_ERROR(WriteAll(&end_of_line));
    }
    return WriteAll(text);
  }

  std::atomic<bool> short_of_space = false;  // any thread may set it

 private:
  absl::Status WriteAll(std::string_view* text) {
    while (!text->empty()) {
      const ssize_t done = write(fd_.get(), text->data(), text->size());
      if (done < 0 && errno == EINTR) continue;
      if (done <= 0) return os::ErrnoStatus(errno, "write", config_.path);
      torn_ = (*text)[static_cast<size_t>(done) - 1] != '\n';
      text->remove_prefix(static_cast<size_t>(done));
    }
    return absl::OkStatus();
  }

  // Makes sure that the open file has the configured name, and room.
  absl::Status Prepare() {
    struct stat named, opened;
    if (lstat(config_.path.c_str(), &named) == 0 && S_ISREG(named.st_mode) &&
        config_.file_bytes != 0 && static_cast<uint64_t>(named.st_size) >= config_.file_bytes) {
      Rotate();
    }
    const bool same = stat(config_.path.c_str(), &named) == 0 && fstat(fd_.get(), &opened) == 0 &&
                      named.st_dev == opened.st_dev && named.st_ino == opened.st_ino;
    if (same) return absl::OkStatus();
    torn_ = false;
    return Open();
  }

  std::string NameOld(uint64_t number) const { return Concat(config_.path, ".", number); }

  void Rotate() const {
    // This comes first: if the file cannot be moved, it grows, and the old ones stay.
    if (rename(config_.path.c_str(), NameOld(0).c_str()) != 0) return;
    uint64_t last = config_.old_files;
    while (short_of_space && last > 1 && access(NameOld(last).c_str(), F_OK) != 0) --last;
    for (; last > 0; --last) (void)rename(NameOld(last - 1).c_str(), NameOld(last).c_str());
  }

  const AuditConfig config_;
  os::UniqueFd fd_;
  bool torn_ = false;  // the file ends inside a line, because the disk was full
};

}  // namespace

class AuditFile::Writer {
 public:
  Writer(const AuditConfig& config, const Limits& limits) : limits_(limits), file_(config) {}

  absl::Status Open() { return file_.Open(); }
  void SetShortOfSpace(bool is_short) { file_.short_of_space = is_short; }

  void Add(std::string_view line) {
    const std::lock_guard lock(mutex_);
    if (waiting_.size() + line.size() > limits_.waiting_bytes) {
      ++counts_.dropped;
      return;
    }
    if (waiting_.empty()) changed_.notify_all();
    waiting_ += line;
  }

  Counts counts() const {
    const std::lock_guard lock(mutex_);
    return counts_;
  }

  void Run() {
    std::unique_lock lock(mutex_);
    std::string lines;
    while (!stops_ || !waiting_.empty()) {
      changed_.wait(lock, [this] { return stops_ || !waiting_.empty(); });
      changed_.wait_for(lock, std::chrono::microseconds(limits_.gather), [this] { return stops_; });
      lines.clear();
      lines.swap(waiting_);
      const uint64_t dropped = counts_.dropped;
      lock.unlock();
      const uint64_t lost = Write(lines, dropped);
      const uint64_t all = CountLines(lines);
      lock.lock();
      counts_.written += all - lost;
      counts_.dropped += lost;
    }
    ended_ = true;
    changed_.notify_all();
  }

  void Stop() {
    std::unique_lock lock(mutex_);
    stops_ = true;
    changed_.notify_all();
    changed_.wait_for(lock, std::chrono::microseconds(limits_.timeout), [this] { return ended_; });
  }

 private:
  // Returns how many of the lines were lost. `dropped` counts all that were lost before.
  uint64_t Write(std::string_view lines, uint64_t dropped) {
    absl::Status status = file_.Write(&lines);
    if (status.ok() && dropped > told_dropped_) {
      std::string gap;
      format_.AppendGap(os::WallNow(), dropped - told_dropped_, &gap);
      std::string_view rest = gap;
      status = file_.Write(&rest);
      if (status.ok()) told_dropped_ = dropped;
    }
    const std::lock_guard lock(mutex_);
    // After Stop, the log of the process may be gone.
    if (!status.ok() && !fails_ && !stops_) {
      spdlog::error(Concat("dropping audit log lines: ", MessageOf(status)));
    }
    fails_ = !status.ok();
    return CountLines(lines);
  }

  const Limits limits_;

  // Only for the thread.
  RotatedFile file_;
  AuditLineFormat format_{os::LocalZone()};
  uint64_t told_dropped_ = 0;
  bool fails_ = false;

  mutable std::mutex mutex_;  // for all below
  std::condition_variable changed_;
  std::string waiting_;
  Counts counts_;
  bool stops_ = false, ended_ = false;
};

absl::StatusOr<std::unique_ptr<AuditFile>> AuditFile::Open(const AuditConfig& config,
                                                           const Limits& limits) {
  auto writer = std::make_shared<Writer>(config, limits);
  if (const absl::Status opened = writer->Open(); !opened.ok()) {
    return absl::Status(opened.code(), Concat(MessageOf(opened),
                                              ". Set namespace.audit.file to a file that this "
                                              "user may write, in a directory that exists"));
  }
  std::thread([writer] { writer->Run(); }).detach();
  return std::unique_ptr<AuditFile>(new AuditFile(std::move(writer)));
}

AuditFile::~AuditFile() { writer_->Stop(); }

void AuditFile::Add(std::string_view line) { writer_->Add(line); }

void AuditFile::SetShortOfSpace(bool is_short) { writer_->SetShortOfSpace(is_short); }

AuditFile::Counts AuditFile::counts() const { return writer_->counts(); }

}  // namespace jfs::master
