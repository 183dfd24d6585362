#include "cli/history/history_commands.h"

#include <algorithm>
#include <chrono>
#include <iostream>
#include <memory>
#include <optional>
#include <utility>

#include "absl/cleanup/cleanup.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_format.h"
#include "absl/time/clock.h"

#include "cli/admin/mirror_access.h"
#include "cli/admin/object_hold.h"
#include "cli/common/complain.h"
#include "cli/common/print_json.h"
#include "cli/common/progress_line.h"
#include "cli/common/shown_size.h"
#include "cli/history/tree_restorer.h"
#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/history/deleted_rows.h"
#include "core/history/path_history.h"
#include "core/mirror/position.h"
#include "core/ns/tree/permission.h"
#include "net/hdfs/client/file_system.h"
#include "net/hdfs/result.h"
#include "net/jindo/proto/jindo.pb.h"
#include "os/time_zone.h"

namespace jfs::cli {
namespace {

using history::KeptJournal;
using history::Moment;
using history::PathEvent;
using history::PathHistory;
using Kind = PathEvent::Kind;

constexpr PacedProgress::Pauses kPauses = {.first = 3 * kSecond, .on_terminal = kSecond};
constexpr std::chrono::minutes kUndeleteHold(5);

// What both commands need before they read the journal.
struct Inquiry {
  Service service;
  Target target;
  std::string namespace_name;
  std::unique_ptr<mirror::Inspector> inspector;
  std::shared_ptr<std::optional<PacedProgress>> progress;  // set while the journal is read
  std::string_view command;
};

absl::StatusOr<Inquiry> Prepare(std::string_view command, const ServiceFlags& flags,
                                const HistoryOptions& options) {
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

// Opens the journal for `read`. Begins again for --timeout seconds while that is disturbed.
absl::Status WithJournal(const ServiceFlags& flags, const Inquiry& inquiry,
                         absl::FunctionRef<absl::Status(const KeptJournal&)> read) {
  inquiry.progress->emplace(inquiry.command, kPauses);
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

// Names come from other users, and must not control the terminal.
std::string Escape(std::string_view name) { return absl::Utf8SafeCEscape(ToAbsl(name)); }

std::string DescribeKind(const PathEvent& event) {
  const std::string with = event.ancestor.empty() ? "" : Concat(" with ", Escape(event.ancestor));
  const std::string other =
      event.other_path.empty() ? "a directory that is deleted now" : Escape(event.other_path);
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

std::string FormatEvent(const PathEvent& event) {
  const ns::FileRecord& file = event.entry.file;
  const ns::DirectoryRecord& directory = event.directory;
  const ns::Attributes inode = event.entry.type == ns::FileType::kFile
                                   ? ns::AttributesOf(file)
                                   : ns::Attributes{directory.owner, directory.group,
                                                    directory.mode, true, directory.features.acl};
  return absl::StrFormat("%s  %-11s %s %s %10d  %s%s", FormatMoment(event.moment),
                         ns::ModeText(inode) + (inode.acl.empty() ? "" : "+"), Escape(inode.owner),
                         Escape(inode.group), file.length, DescribeKind(event),
                         file.open ? ", open for writing" : "");
}

// Who the masters are, and how far they are.
struct Present {
  // The id of the masters' group, which mirrors name. Unlike that of 'nameraft status', a restore
  // changes it.
  std::string cluster;
  uint64_t position = 0;
};

absl::StatusOr<Present> AskPresent(rpc::IpcClient* masters) {
  ::hadoop::hdfs::GetFileInfoRequestProto root;
  root.set_src("/");
  // The first call finds the leader.
  const rpc::IpcClient::Result results[] = {
      masters->Call(rpc::kClientProtocol, "getFileInfo", root),
      masters->Call(rpc::kJindoProtocol, "metaStatus", ::jfs::jindo::MetaStatusRequestProto())};
  for (const rpc::IpcClient::Result& result : results) {
    if (const Result<void> call = client::CheckResponse(result); !call.ok())
      return absl::UnavailableError(call.failure().message);
  }
  ::jfs::jindo::MetaStatusResponseProto status;
  if (status.ParseFromString(results[1].response) && results[0].state_id) {
    for (const auto& master : status.masters()) {
      for (const auto& field : master.fields()) {
        if (field.name() != "cluster") continue;
        return Present{field.value(), static_cast<uint64_t>(*results[0].state_id)};
      }
    }
  }
  return absl::UnavailableError("the masters' answer cannot be read");
}

// A journal that is behind may end with an earlier deletion of the path.
absl::Status CheckCurrent(const mirror::Fence& fence, const Present& present) {
  if (present.cluster != fence.cluster) {
    return absl::FailedPreconditionError(
        Concat("the mirror belongs to cluster ", fence.cluster, ", and not to ", present.cluster));
  }
  const uint64_t mirrored = mirror::PositionOf(fence.lineage, fence.last);
  if (mirrored >= present.position) return absl::OkStatus();
  return absl::AbortedError(Concat(
      "the mirror is at ", mirror::PositionText(mirrored), ", and the masters are at ",
      mirror::PositionText(present.position), ". nameraft master status --explain says why"));
}

absl::StatusOr<PathEvent> ChooseDeletion(const PathHistory& history, std::optional<uint64_t> at) {
  for (auto event = history.events.rbegin(); event != history.events.rend(); ++event) {
    if (at && event->moment.position != *at) continue;
    if (event->kind == Kind::kDeleted) return *event;
    if (event->kind == Kind::kMovedAway) {
      return absl::FailedPreconditionError(Concat("it was not deleted, but ", DescribeKind(*event),
                                                  " at ", FormatMoment(event->moment),
                                                  ". Move it back, or undelete it there"));
    }
  }
  return absl::NotFoundError(Concat("there is no such deletion. ", DescribeSpan(history)));
}

}  // namespace

int History(const ServiceFlags& flags, const HistoryOptions& options) {
  constexpr std::string_view kCommand = "history";
  const absl::StatusOr<Inquiry> inquiry = Prepare(kCommand, flags, options);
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

int Undelete(const ServiceFlags& flags, const HistoryOptions& options) {
  constexpr std::string_view kCommand = "undelete";
  const absl::StatusOr<Inquiry> inquiry = Prepare(kCommand, flags, options);
  if (!inquiry.ok()) return Fail(kCommand, inquiry.status(), kUsageError);
  const std::optional<uint64_t> at = mirror::ParsePosition(options.at);
  if (!options.at.empty() && !at) {
    return Fail(kCommand, "-at needs a position as 'nameraft history' prints it, such as 1:96412",
                kUsageError);
  }
  absl::StatusOr<Target> to = inquiry->target;
  if (!options.to.empty()) to = ParseTarget(options.to, UserName(flags));
  if (!to.ok()) return Fail(kCommand, to.status(), kUsageError);
  if (to->namespace_name.empty()) to->namespace_name = inquiry->target.namespace_name;
  const absl::StatusOr<std::vector<net::HostPort>> masters = MastersOf(inquiry->service, *to);
  if (!masters.ok()) return Fail(kCommand, masters.status(), kUsageError);

  // The hold comes first, because reading the journal can take long.
  rpc::IpcClient hold_client(ClientOptions(flags, *masters));
  client::IpcChannel hold_channel(&hold_client);
  const RenewedHold hold(&hold_channel, kUndeleteHold);
  if (const Result<void> result = hold.Check(); !result.ok())
    return Fail(kCommand, result.failure().message);

  rpc::IpcClient client(ClientOptions(flags, *masters));
  const absl::StatusOr<Present> present = AskPresent(&client);
  if (!present.ok()) return Fail(kCommand, present.status());
  const uint64_t memory = options.memory_mib << 20;
  PathHistory history;
  PathEvent deletion;
  kv::MemoryStore rows;
  const absl::Status read = WithJournal(flags, *inquiry, [&](const KeptJournal& journal) {
    JFS_RETURN_IF_ERROR(CheckCurrent(journal.fence(), *present));
    JFS_ASSIGN_OR_RETURN(
        history, ReadPathHistory(journal, inquiry->namespace_name, inquiry->target.path, memory));
    JFS_ASSIGN_OR_RETURN(deletion, ChooseDeletion(history, at));
    JFS_ASSIGN_OR_RETURN(rows, ReadDeletedRows(journal, deletion, memory));
    return absl::OkStatus();
  });
  if (!read.ok()) return Fail(kCommand, read);

  client::IpcChannel channel(&client);
  const auto describe = [](const Restored& done) {
    return Concat(Counted(done.directories, "directory"), " and ", Counted(done.files, "file"),
                  " with ", ShownSize(done.bytes));
  };
  auto progress = std::make_optional<PacedProgress>(kCommand, kPauses);
  const Result<Restored> restored =
      RestoreTree(&channel, UserName(flags), {history.ns, rows, deletion.entry_key}, to->path,
                  [&](const Restored& done) {
                    progress->Show([&] { return describe(done); });
                    return hold.Check();
                  });
  progress.reset();
  if (!restored.ok()) return Fail(kCommand, restored.failure().message);
  std::cout << to->path << " is back as it was before " << FormatMoment(deletion.moment) << ": "
            << describe(*restored) << ".\n";
  if (restored->open_files > 0) {
    std::cout << Counted(restored->open_files, "open file")
              << " came back with the bytes that the block store had.\n";
  }
  return 0;
}

}  // namespace jfs::cli
