#include "cli/fs/files/copy_progress.h"

#include "cli/fs/text/human_size.h"

namespace jfs::cli {
namespace {

constexpr uint64_t kShowAfterMillis = 1000;
constexpr uint64_t kShowEveryMillis = 500;
// What terminals take for: begin the line again, and remove what is after the cursor.
constexpr char kNewLineText[] = "\r\x1b[K";

}  // namespace

void CopyProgress::Show() {
  if (!session_->shows_progress) return;
  const uint64_t now = session_->now_millis();
  if (now < begun_ + kShowAfterMillis || now < shown_ + kShowEveryMillis) return;
  shown_ = now;
  visible_ = true;
  const uint64_t bytes = bytes_;
  const uint64_t speed = bytes / ((now - begun_) / 1000 + 1);
  *session_->err << kNewLineText << files_ << " files, " << HumanSize(static_cast<int64_t>(bytes))
                 << ", " << HumanSize(static_cast<int64_t>(speed)) << "/s" << std::flush;
}

void CopyProgress::Clear() {
  if (visible_) *session_->err << kNewLineText << std::flush;
  visible_ = false;
}

}  // namespace jfs::cli
