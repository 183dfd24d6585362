#ifndef CLI_HISTORY_INQUIRY_H_
#define CLI_HISTORY_INQUIRY_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "cli/common/progress_line.h"
#include "cli/common/service.h"
#include "cli/common/target.h"
#include "core/history/path_history.h"

// What the commands that ask the mirror about a path have in common.
namespace jfs::cli {

inline constexpr PacedProgress::Pauses kInquiryPauses = {.first = 3 * kSecond,
                                                         .on_terminal = kSecond};

struct InquiryOptions {
  std::string path;
  uint64_t memory_mib = 1024;
};

struct Inquiry {
  Service service;
  Target target;
  std::string namespace_name;
  std::unique_ptr<mirror::Inspector> inspector;
  std::shared_ptr<std::optional<PacedProgress>> progress;  // set while the journal is read
  std::string_view command;
};

// The configuration file names the mirror. Errors are those of the command line.
absl::StatusOr<Inquiry> PrepareInquiry(std::string_view command, const ServiceFlags& flags,
                                       const InquiryOptions& options);
// Opens the journal for `read`. Begins again for --timeout seconds while that is disturbed.
absl::Status WithJournal(const ServiceFlags& flags, const Inquiry& inquiry,
                         absl::FunctionRef<absl::Status(const history::KeptJournal&)> read);

std::string FormatMoment(const history::Moment& moment);
std::string DescribeSpan(const history::PathHistory& history);
std::string DescribeKind(const history::PathEvent& event);
// Names come from other users, and must not control the terminal.
std::string EscapeName(std::string_view name);

}  // namespace jfs::cli

#endif  // CLI_HISTORY_INQUIRY_H_
