#include "cli/recovery/sources.h"

#include <algorithm>
#include <filesystem>
#include <iostream>

#include "absl/strings/str_format.h"
#include "absl/time/time.h"

#include "cli/admin/mirror_access.h"
#include "cli/common/moment.h"
#include "cli/common/print_json.h"
#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/mirror/position.h"
#include "core/ns/rows/keys.h"
#include "core/ns/rows/rows.h"
#include "os/posix.h"
#include "os/wall_clock.h"
#include "server/master/admin/new_cluster.h"
#include "server/master/config/storage_options.h"
#include "storage/meta_directory.h"
#include "storage/state/rocksdb_state.h"
#include "storage/state/state_directory.h"

namespace jfs::cli {
namespace {

absl::Status ReadMirrorSpan(const ServiceFlags& flags, const daemon::Settings& settings,
                            RecoverySource* out) {
  JFS_ASSIGN_OR_RETURN(const auto inspector, InspectMirror(flags, settings, [](uint64_t) {}));
  // Only a valid URI is sure to contain no secret.
  const daemon::ConfigReader reader(settings, master::kNamespaced.keys);
  out->place = reader.Text("namespace.mirror.uri");
  if (out->place.empty())
    out->place = "Tablestore instance " + reader.Text("namespace.ots.instance");
  JFS_ASSIGN_OR_RETURN(const mirror::Fence fence, inspector->ReadFence());
  const std::optional<mirror::Fence> copy = mirror::ReadableCopy(fence);
  if (!copy.has_value()) return absl::NotFoundError("its first backfill has not finished");
  out->position = mirror::PositionOf(copy->lineage, copy->last);
  out->time = copy->carried.wall;
  if (copy->carried.files == 0) out->note = "it has no files at its latest position";
  out->oldest_position = fence.slot.floor.position;
  out->oldest_time = fence.slot.floor.changed;
  return absl::OkStatus();
}

// The times of the files say nothing: a master that starts on an empty disk writes a log, too.
absl::Status ReadFlushedPosition(RecoverySource* out) {
  std::error_code error;
  const bool empty = std::filesystem::is_empty(out->place + "/state", error) || error;
  if (error == std::errc::permission_denied)
    return absl::PermissionDeniedError("permission denied");
  if (empty || !storage::MetaDirectory(out->place).HasLog())
    return absl::NotFoundError("it has no log or no state");
  const storage::StateDirectoryOptions options = master::StateOptions({});
  JFS_ASSIGN_OR_RETURN(const std::string current,
                       storage::StateDirectory::FindCurrent(options, out->place + "/state"));
  JFS_ASSIGN_OR_RETURN(const auto rows,
                       storage::RocksdbState::OpenReadOnly(options.state, current));
  JFS_ASSIGN_OR_RETURN(const auto row, ns::ReadRow(*rows, ns::MetaKey(ns::MetaRow::kCounters)));
  ns::CountersRecord counters;
  if (!row.has_value() || !ns::DecodeRecord(*row, &counters) || counters.sequence == 0) {
    out->note = "its state is empty. Use it only if this master has served from this disk";
    return absl::OkStatus();
  }
  out->position = mirror::PositionOf(counters.lineage, counters.sequence);
  out->time = counters.wall;
  out->note = "after a crash, its log has later changes";
  return absl::OkStatus();
}

absl::Status VerifyBackup(RecoverySource* out) {
  JFS_ASSIGN_OR_RETURN(const storage::BackupManifest manifest, master::ReadManifest(out->place));
  const std::string files = os::JoinPath(out->place, storage::kBackupFiles);
  JFS_ASSIGN_OR_RETURN(const auto at,
                       storage::RocksdbState::Verify(master::StateOptions({}).state, files));
  if (at != manifest.at) return absl::DataLossError("its files do not match its manifest");
  out->position = manifest.position;
  out->time = manifest.taken;
  out->note = "all checksums match";
  return absl::OkStatus();
}

std::string DescribePoint(uint64_t position, WallMillis time) {
  const uint64_t age = (std::max(os::WallNow(), time).value - time.value) / 1000;
  return Concat(FormatSecond(time), " (",
                age == 0 ? "0s" : absl::FormatDuration(absl::Seconds(age)), " ago)",
                ", position " + mirror::PositionText(position));
}

JsonValue SourceAsJson(const RecoverySource& source) {
  JsonValue out = {
      {"name", source.name}, {"place", source.place}, {"usable", source.problem.empty()}};
  if (!source.problem.empty()) out["problem"] = source.problem;
  if (!source.note.empty()) out["note"] = source.note;
  if (source.position != 0) out["time"] = source.time.value;
  if (source.position != 0) out["position"] = mirror::PositionText(source.position);
  if (source.oldest_position == 0) return out;
  out["oldest_time"] = source.oldest_time.value;
  out["oldest_position"] = mirror::PositionText(source.oldest_position);
  return out;
}

std::string SourceAsText(const RecoverySource& source) {
  std::string out = absl::StrFormat("%-7s %s\n", source.name, source.place);
  if (!source.problem.empty()) return Concat(out, "        not usable: ", source.problem, "\n");
  if (source.position != 0)
    out += Concat("        latest: ", DescribePoint(source.position, source.time), "\n");
  if (!source.note.empty()) out += Concat("        ", source.note, "\n");
  if (source.oldest_position == 0) return out;
  return Concat(out, "        oldest: ", DescribePoint(source.oldest_position, source.oldest_time),
                "\n");
}

}  // namespace

RecoverySource ExamineMirror(const ServiceFlags& flags, const daemon::Settings& settings) {
  RecoverySource out{.name = "mirror"};
  out.problem = MessageOf(ReadMirrorSpan(flags, settings, &out));
  return out;
}

RecoverySource ExamineDisk(const daemon::Settings& settings) {
  RecoverySource out{
      .name = "disk",
      .place = daemon::ConfigReader(settings, master::kNamespaced.keys).Text("namespace.meta-dir")};
  out.problem = MessageOf(ReadFlushedPosition(&out));
  return out;
}

RecoverySource ExamineBackup(const std::string& directory) {
  RecoverySource out{.name = "backup", .place = directory};
  out.problem = MessageOf(VerifyBackup(&out));
  return out;
}

int PrintSources(const std::vector<RecoverySource>& sources, bool json) {
  JsonValue list = JsonValue::array();
  for (const RecoverySource& source : sources) {
    list.push_back(SourceAsJson(source));
    if (!json) std::cout << SourceAsText(source);
  }
  if (json) PrintJson(sources.size() == 1 ? list[0] : JsonValue{{"sources", list}});
  return std::ranges::count(sources, std::string(), &RecoverySource::problem) > 0 ? 0 : 1;
}

}  // namespace jfs::cli
