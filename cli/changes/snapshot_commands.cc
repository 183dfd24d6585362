#include "cli/changes/snapshot_commands.h"

#include <algorithm>
#include <cstdint>
#include <iostream>
#include <set>
#include <tuple>
#include <utility>
#include <vector>

#include "absl/time/time.h"

#include "cli/common/moment.h"
#include "cli/common/print_json.h"
#include "cli/common/shown_size.h"
#include "cli/common/target.h"
#include "cli/fs/text/text_table.h"
#include "core/base/concat.h"
#include "core/ns/api/schedule_time.h"
#include "net/hdfs/client/java_text.h"
#include "net/hdfs/client/trash_roots.h"
#include "os/wall_clock.h"

namespace jfs::cli {
namespace {

using client::WithoutUnprintable;
using ::hadoop::hdfs::SnapshotStatusProto;
using ::hadoop::hdfs::SnapshottableDirectoryStatusProto;

// Returns the time of the first scheduled snapshot that has not been taken.
WallMillis NextScheduled(const SnapshottableDirectoryStatusProto& root) {
  return ns::NextScheduledAfter(WallMillis(root.lastscheduled()), root.schedule().everyseconds());
}

bool IsOverdue(const SnapshottableDirectoryStatusProto& root) {
  // For a failover, and for clocks that differ.
  constexpr uint64_t kGraceMillis = 60'000;
  if (!root.has_lastscheduled() || root.schedule().everyseconds() == 0) return false;
  return os::WallNow() > NextScheduled(root) + kGraceMillis;
}

std::string ShownSchedule(const SnapshottableDirectoryStatusProto& root) {
  const ::hadoop::hdfs::SnapshotScheduleProto& schedule = root.schedule();
  if (schedule.everyseconds() == 0) return "none";
  std::string text = Concat("every ", absl::FormatDuration(absl::Seconds(schedule.everyseconds())),
                            ", keep ", schedule.keep());
  if (!IsOverdue(root)) return text;
  return Concat(text, "; OVERDUE, missing the one for ", FormatSecond(NextScheduled(root)));
}

std::string ShownDurability(const SnapshotStatusProto& snapshot, bool mirrored) {
  if (!snapshot.has_durable()) return "unknown";  // a NameNode
  if (snapshot.durable()) return "durable";
  if (snapshot.damaged()) return "may have lost data";
  if (snapshot.unstoredfiles() > 0)
    return Counted(snapshot.unstoredfiles(), "open file") + " not stored";
  return mirrored ? "waiting for the mirror" : "no mirror";
}

// In the order in which changes of one path are printed.
enum class DiffKind : uint8_t { kModified, kRenamed, kDeleted, kCreated };

struct DiffLine {
  DiffKind kind;
  std::string path, target;
  uint64_t inode;
};

// Pages always lead from the earlier snapshot to the later one.
void Reverse(DiffLine* line) {
  using enum DiffKind;
  if (line->kind == kRenamed) {
    line->path.swap(line->target);
  } else if (line->kind != kModified) {
    line->kind = line->kind == kCreated ? kDeleted : kCreated;
  }
}

Result<std::vector<DiffLine>> ReadDiff(client::FileSystem* fs, const std::string& path,
                                       const std::string& from, const std::string& to) {
  using enum DiffKind;
  std::vector<DiffLine> lines;
  std::set<uint64_t> renamed;
  const auto add = [&](DiffKind kind, const auto& entry) {
    lines.push_back({kind, entry.fullpath().empty() ? "." : entry.fullpath(), entry.targetpath(),
                     entry.fileid()});
    if (kind == kRenamed) renamed.insert(entry.fileid());
  };
  client::DiffPage page;
  do {
    JFS_ASSIGN_OR_FAIL(
        page, fs->DiffSnapshots(path, from, to, page.cursor().startpath(), page.cursor().index()));
    for (const auto& entry : page.modifiedentries()) add(kModified, entry);
    for (const auto& entry : page.createdentries()) add(kCreated, entry);
    for (const auto& entry : page.deletedentries())
      add(entry.targetpath().empty() ? kDeleted : kRenamed, entry);
  } while (!page.cursor().startpath().empty() || page.cursor().index() != -1);
  // A NameNode also lists the target of a rename as created.
  std::erase_if(lines, [&](const DiffLine& line) {
    return line.kind == kCreated && renamed.contains(line.inode);
  });
  if (!page.isfromearlier()) {
    for (DiffLine& line : lines) Reverse(&line);
  }
  std::ranges::sort(lines, {}, [](const DiffLine& line) { return std::tie(line.path, line.kind); });
  return lines;
}

}  // namespace

Result<void> AllowSnapshots(client::FileSystem* fs, const std::string& root, bool allow) {
  JFS_ASSIGN_OR_FAIL(const client::ServerDefaults defaults, fs->GetServerDefaults());
  const bool has_trash = defaults.snapshottrashrootenabled();
  if (has_trash && !allow) return client::DisallowSnapshotsWithTrash(fs, root);
  JFS_RETURN_IF_FAILED(fs->AllowSnapshots(root, allow));
  return has_trash ? client::ProvisionTrash(fs, root) : Result<void>();
}

Result<void> PrintSnapshottable(client::FileSystem* fs, bool json) {
  JFS_ASSIGN_OR_FAIL(const auto listing, fs->ListSnapshottable());
  JsonValue all = JsonValue::array();
  TextTable table({false, true, true, false});
  table.AddRow({"DIRECTORY", "SNAPSHOTS", "KEPT", "SCHEDULE"});
  for (const auto& root : listing.snapshottabledirlisting()) {
    const std::string& parent = root.parent_fullpath();
    const std::string path = ChildOf(parent.empty() ? "/" : parent, root.dirstatus().path());
    table.AddRow({WithoutUnprintable(path), Concat(root.snapshot_number()),
                  root.has_keptbytes() ? ShownSize(root.keptbytes()) : "unknown",
                  ShownSchedule(root)});
    all.push_back({{"path", path},
                   {"snapshots", root.snapshot_number()},
                   {"kept_bytes", root.keptbytes()},
                   {"every", uint64_t{root.schedule().everyseconds()} * 1000},
                   {"keep", root.schedule().keep()},
                   {"overdue", IsOverdue(root)}});
  }
  if (json) {
    PrintJson({{"directories", all}});
  } else {
    std::cout << table.Format();
  }
  return {};
}

Result<void> PrintSnapshots(client::FileSystem* fs, const std::string& root, bool json) {
  JFS_ASSIGN_OR_FAIL(const auto listing, fs->ListSnapshots(root));
  std::vector<const SnapshotStatusProto*> snapshots;
  for (const auto& snapshot : listing.snapshotlisting()) snapshots.push_back(&snapshot);
  std::ranges::sort(snapshots, {}, &SnapshotStatusProto::snapshotid);
  JsonValue all = JsonValue::array();
  TextTable table({false, false, false, false});
  table.AddRow({"NAME", "TAKEN", "SCHEDULED", "STATE"});
  for (const SnapshotStatusProto* const one : snapshots) {
    const client::FileStatus& status = one->dirstatus();
    table.AddRow({WithoutUnprintable(status.path()),
                  FormatSecond(WallMillis(status.modification_time())),
                  one->scheduled() ? "yes" : "no", ShownDurability(*one, listing.mirrored())});
    all.push_back({{"name", status.path()},
                   {"id", one->snapshotid()},
                   {"time", status.modification_time()},
                   {"scheduled", one->scheduled()},
                   {"unstored_files", one->unstoredfiles()},
                   {"damaged", one->damaged()},
                   {"durable", one->durable()}});
  }
  if (json) {
    PrintJson({{"mirrored", listing.mirrored()}, {"snapshots", all}});
  } else {
    std::cout << table.Format();
  }
  return {};
}

Result<void> PrintSnapshotDiff(client::FileSystem* fs, const std::string& path,
                               const std::string& from, const std::string& to, bool json) {
  constexpr const char* kKinds[] = {"modified", "renamed", "deleted", "created"};
  constexpr char kLabels[] = "MR-+";
  JFS_ASSIGN_OR_FAIL(const std::vector<DiffLine> lines, ReadDiff(fs, path, from, to));
  JsonValue all = JsonValue::array();
  for (const DiffLine& line : lines) {
    const auto kind = static_cast<size_t>(line.kind);
    const bool renamed = line.kind == DiffKind::kRenamed;
    if (json) {
      all.push_back({{"kind", kKinds[kind]}, {"path", line.path}});
      if (renamed) all.back()["target"] = line.target;
    } else {
      std::cout << kLabels[kind] << ' '
                << WithoutUnprintable(renamed ? Concat(line.path, " -> ", line.target) : line.path)
                << '\n';
    }
  }
  if (json) PrintJson({{"changes", all}});
  return {};
}

}  // namespace jfs::cli
