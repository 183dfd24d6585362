#include "cli/history/inquiry.h"

#include <algorithm>

#include "absl/cleanup/cleanup.h"
#include "absl/strings/escaping.h"
#include "absl/time/clock.h"

#include "cli/admin/mirror_access.h"
#include "cli/common/shown_size.h"
#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/mirror/position.h"
#include "os/time_zone.h"

namespace jfs::cli {

using history::KeptJournal;
using history::Moment;
using history::PathEvent;
using history::PathHistory;

absl::StatusOr<Inquiry> PrepareInquiry(std::string_view command, const ServiceFlags& flags,
                                       const InquiryOptions& options) {
  Inquiry out;
  out.command = command;
  out.progress = std::make_shared<std::optional<PacedProgress>>();
  const auto on_read = [progress = out.progress, total = uint64_t{0}](uint64_t bytes) mutable {
    total += bytes;
    (*progress)->Show([&] { return Concat("has read ", ShownSize(total), " of the journal"); });
  };
  JFS_ASSIGN_OR_RETURN(out.inspector, InspectMirror(flags, on_read));
  JFS_ASSIGN_OR_RETURN(out.service, FindService(flags));
  JFS_ASSIGN_OR_RETURN(out.target, ParseTarget(options.path, UserName(flags)));
  if (out.target.master) {
    return absl::InvalidArgumentError("the mirror knows no addresses: write jfs://NAMESPACE/path");
  }
  out.namespace_name = out.target.namespace_name;
  if (out.namespace_name.empty() && !out.service.namespaces.empty()) {
    out.namespace_name = out.service.namespaces.front();
  }
  return out;
}

absl::Status WithJournal(const ServiceFlags& flags, const Inquiry& inquiry,
                         absl::FunctionRef<absl::Status(const KeptJournal&)> read) {
  inquiry.progress->emplace(inquiry.command, kInquiryPauses);
  const absl::Cleanup end_progress = [&] { inquiry.progress->reset(); };
  absl::Time end = absl::InfiniteFuture();
  return KeptJournal::Read(inquiry.inspector.get(), read, [&] {
    if (absl::Now() >= end) return false;
    end = std::min(end, absl::Now() + absl::Seconds(flags.timeout_seconds));
    absl::SleepFor(absl::Milliseconds(300));
    return true;
  });
}

std::string FormatMoment(const Moment& moment) {
  const absl::Time time = absl::FromUnixMillis(static_cast<int64_t>(moment.wall.value));
  return Concat(absl::FormatTime("%Y-%m-%d %H:%M:%S", time, os::LocalZone()), " (",
                mirror::PositionText(moment.position), ")");
}

std::string DescribeSpan(const PathHistory& history) {
  if (!history.first)
    return "The journal is empty; see namespace.mirror.retention-minutes or "
           "namespace.ots.history-minutes.";
  return Concat("The journal goes from ", FormatMoment(*history.first), " to ",
                FormatMoment(*history.last), ".");
}

std::string EscapeName(std::string_view name) { return absl::Utf8SafeCEscape(ToAbsl(name)); }

std::string DescribeKind(const PathEvent& event) {
  using Kind = PathEvent::Kind;
  const std::string with =
      event.ancestor.empty() ? "" : Concat(" with ", EscapeName(event.ancestor));
  const std::string other =
      event.other_path.empty() ? "a directory that is deleted now" : EscapeName(event.other_path);
  switch (event.kind) {
    case Kind::kCreated:
      return "created";
    case Kind::kMovedHere:
      return Concat("moved here", with, " from ", other);
    case Kind::kChanged:
      return "changed";
    case Kind::kMovedAway:
      return Concat("moved", with, " to ", other);
    case Kind::kDeleted:
      break;
  }
  return Concat("deleted", with);
}

}  // namespace jfs::cli
