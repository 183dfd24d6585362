#include "cli/common/progress_line.h"

#include <unistd.h>

#include <algorithm>
#include <iostream>

#include "absl/strings/str_format.h"

#include "net/event_loop.h"

namespace jfs::cli {

ProgressLine::ProgressLine(std::string_view command)
    : command_(command), terminal_(isatty(STDERR_FILENO) != 0) {}

ProgressLine::~ProgressLine() {
  if (terminal_) std::cerr << "\r\033[K" << std::flush;
}

void ProgressLine::Show(std::string_view text, uint64_t done, uint64_t total) {
  if (!terminal_) {
    std::cerr << command_ << ": " << text << std::endl;
    return;
  }
  std::string bar;
  if (total > 0) {
    constexpr uint64_t kWidth = 40;
    const double share = std::min(1.0, static_cast<double>(done) / static_cast<double>(total));
    const uint64_t full = static_cast<uint64_t>(share * kWidth);
    bar = absl::StrFormat("[%s%s] %3.0f%% ", std::string(full, '='),
                          std::string(kWidth - full, ' '), share * 100);
  }
  std::cerr << "\r\033[K" << bar << text << std::flush;
}

PacedProgress::PacedProgress(std::string_view command, Pauses pauses)
    : command_(command), pauses_(pauses), due_(net::EventLoop::Now() + pauses.first) {}

void PacedProgress::Show(absl::FunctionRef<std::string()> text, uint64_t done, uint64_t total) {
  const Micros now = net::EventLoop::Now();
  if (now < due_) return;
  if (!line_.has_value()) line_.emplace(command_);
  constexpr Duration kPauseInLog = 10 * kSecond;
  due_ = now + (line_->terminal() ? pauses_.on_terminal : kPauseInLog);
  line_->Show(text(), done, total);
}

}  // namespace jfs::cli
