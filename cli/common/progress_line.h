#ifndef CLI_COMMON_PROGRESS_LINE_H_
#define CLI_COMMON_PROGRESS_LINE_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "absl/functional/function_ref.h"

#include "core/base/time.h"

namespace jfs::cli {

// Says on standard error how far a long command is: one line that changes on a terminal, otherwise
// a new line each time.
class ProgressLine {
 public:
  explicit ProgressLine(std::string_view command);
  // Removes the line from the terminal.
  ~ProgressLine();
  ProgressLine(const ProgressLine&) = delete;
  ProgressLine& operator=(const ProgressLine&) = delete;

  bool terminal() const { return terminal_; }
  // On a terminal, `text` follows a bar that shows `done` of `total`. There is no bar if `total` is
  // 0: not known yet.
  void Show(std::string_view text, uint64_t done, uint64_t total);

 private:
  const std::string command_;
  const bool terminal_;
};

// A progress line for work that may be over at once. It appears only after the first pause.
class PacedProgress {
 public:
  struct Pauses {
    Duration first, on_terminal;
  };
  PacedProgress(std::string_view command, Pauses pauses);

  // Shows `text()` if a pause is over, and otherwise does not call it.
  void Show(absl::FunctionRef<std::string()> text, uint64_t done = 0, uint64_t total = 0);

 private:
  const std::string command_;
  const Pauses pauses_;
  Micros due_;
  std::optional<ProgressLine> line_;
};

}  // namespace jfs::cli

#endif  // CLI_COMMON_PROGRESS_LINE_H_
