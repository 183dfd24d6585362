#include "cli/history/history_command.h"

#include <iostream>

#include "absl/strings/str_format.h"

#include "cli/admin/mirror_access.h"
#include "cli/common/complain.h"
#include "cli/common/print_json.h"
#include "core/base/status_macros.h"
#include "core/mirror/position.h"
#include "core/ns/tree/permission.h"

namespace jfs::cli {
namespace {

using history::KeptJournal;
using history::PathEvent;
using history::PathHistory;

std::string FormatEvent(const PathEvent& event) {
  const ns::FileRecord& file = event.entry.file;
  const ns::DirectoryRecord& directory = event.directory;
  const ns::Attributes inode = event.entry.type == ns::FileType::kFile
                                   ? ns::AttributesOf(file)
                                   : ns::Attributes{directory.owner, directory.group,
                                                    directory.mode, true, directory.features.acl};
  return absl::StrFormat("%s  %-11s %s %s %10d  %s%s", FormatMoment(event.moment),
                         ns::ModeText(inode) + (inode.acl.empty() ? "" : "+"),
                         EscapeName(inode.owner), EscapeName(inode.group), file.length,
                         DescribeKind(event), file.open ? ", open for writing" : "");
}

}  // namespace

int History(const ServiceFlags& flags, const InquiryOptions& options) {
  constexpr std::string_view kCommand = "history";
  const absl::StatusOr<Inquiry> inquiry = PrepareInquiry(kCommand, flags, options);
  if (!inquiry.ok()) return Fail(kCommand, inquiry.status(), kUsageError);
  WarnOfOutdatedMirror(kCommand, flags);
  PathHistory history;
  const absl::Status read = WithJournal(flags, *inquiry, [&](const KeptJournal& journal) {
    JFS_ASSIGN_OR_RETURN(history, ReadPathHistory(journal, inquiry->namespace_name,
                                                  inquiry->target.path, options.memory_mib << 20));
    return absl::OkStatus();
  });
  if (!read.ok()) return Fail(kCommand, read);
  if (flags.json) {
    JsonValue events = JsonValue::array();
    for (const PathEvent& event : history.events) {
      events.push_back({{"time", event.moment.wall.value},
                        {"position", mirror::PositionText(event.moment.position)},
                        {"event", DescribeKind(event)},
                        {"length", event.entry.file.length},
                        {"open", event.entry.file.open}});
    }
    PrintJson({{"events", events}});
    return 0;
  }
  std::cout << DescribeSpan(history) << '\n';
  for (const PathEvent& event : history.events) std::cout << FormatEvent(event) << '\n';
  if (history.events.empty()) std::cout << "Nothing has happened at this path in that time.\n";
  return 0;
}

}  // namespace jfs::cli
