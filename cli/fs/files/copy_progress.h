#ifndef CLI_FS_FILES_COPY_PROGRESS_H_
#define CLI_FS_FILES_COPY_PROGRESS_H_

#include <atomic>
#include <cstdint>

#include "cli/fs/files/session.h"

namespace jfs::cli {

// Shows on standard error how much is copied, in one line that changes. It appears only if that
// takes more than a second, and if session->shows_progress.
class CopyProgress {
 public:
  explicit CopyProgress(const Session* session)
      : session_(session), begun_(session->shows_progress ? session->now_millis() : 0) {}
  ~CopyProgress() { Clear(); }
  CopyProgress(const CopyProgress&) = delete;
  CopyProgress& operator=(const CopyProgress&) = delete;

  // Any thread may call these.
  void AddBytes(uint64_t bytes) { bytes_ += bytes; }
  void AddFile() { ++files_; }

  // Writes the line again. Only for the thread that writes messages, as is Clear.
  void Show();
  // Removes the line, so that a message can follow.
  void Clear();

 private:
  const Session* const session_;
  const uint64_t begun_;  // milliseconds, as are the others
  uint64_t shown_ = 0;
  bool visible_ = false;
  std::atomic<uint64_t> bytes_ = 0, files_ = 0;
};

}  // namespace jfs::cli

#endif  // CLI_FS_FILES_COPY_PROGRESS_H_
