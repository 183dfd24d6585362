#include "cli/fs/files/trash.h"

#include <optional>
#include <string>

#include "cli/fs/files/read_ahead.h"
#include "core/base/concat.h"
#include "core/trash/checkpoint_name.h"
#include "net/hdfs/client/trash_roots.h"
#include "os/time_zone.h"

namespace jfs::cli {
namespace {

constexpr char kIntervalKey[] = "fs.trash.interval";
constexpr char kCurrent[] = "Current";
constexpr std::string_view kSource = "fs.TrashPolicyDefault";
constexpr double kMillisInMinute = 60'000;
constexpr uint32_t kTrashMode = 0700;

HadoopPath TrashOf(const Session& session, const HadoopPath& somewhere) {
  HadoopPath out = somewhere;
  out.path = session.Home().path;
  return out.Child(".Trash");
}

bool IsOf(const Failure& failure, std::string_view exception_class) {
  return failure.exception_class == exception_class;
}

// Where a deleted item goes, and the directory that contains this place.
struct Place {
  HadoopPath directory, path;
};

// If a file has the name of a directory that the trash needs, chooses another name for the
// directory.
Result<void> AvoidFile(const Session& session, const Item& item, Place* place) {
  HadoopPath file = place->directory;
  while (true) {
    JFS_ASSIGN_OR_FAIL(const bool exists, Exists(item, file));
    if (exists || !file.Parent().has_value()) break;
    file = *file.Parent();
  }
  place->directory.path.insert(file.path.size(), std::to_string(session.now_millis()));
  place->path = place->directory.Child(place->path.Name());
  return {};
}

}  // namespace

Result<bool> MoveToTrash(const Session& session, const Item& item) {
  const Result<client::ServerDefaults> defaults = item.fs->GetServerDefaults();
  if (!defaults.ok()) {
    return IoFailure(
        Concat("Failed to get server trash configuration: ", defaults.failure().message));
  }
  const double minutes = defaults->trashinterval() != 0
                             ? static_cast<double>(defaults->trashinterval())
                             : session.Number(kIntervalKey, 0);
  if (minutes * kMillisInMinute < 1) return false;

  JFS_ASSIGN_OR_FAIL(const std::string shared,
                     client::FindSharedTrash(item.fs, *defaults, item.where(), session.user));
  HadoopPath trash = TrashOf(session, item.path);
  if (!shared.empty()) trash.path = shared;
  const std::string full = item.path.ToString();
  if (full.starts_with(trash.ToString())) return false;
  if (trash.Parent()->ToString().starts_with(full)) {
    return IoFailure(Concat("Cannot move \"", full, "\" to the trash, as it contains the trash"));
  }
  const HadoopPath current = trash.Child(kCurrent);
  Place place = {.directory = current, .path = current};
  place.path.path += item.where();
  place.directory = *place.path.Parent();

  Failure cause;
  // Try twice, because a checkpoint may be made between the two calls.
  for (int attempt = 0; attempt < 2; ++attempt) {
    JFS_ASSIGN_OR_FAIL(const uint32_t umask, session.Umask());
    const Result<bool> made =
        item.fs->Mkdirs(place.directory.path, kTrashMode & ~umask, kTrashMode);
    if (!made.ok()) {
      if (IsOf(made.failure(), "org.apache.hadoop.fs.FileAlreadyExistsException") ||
          IsOf(made.failure(), "org.apache.hadoop.fs.ParentNotDirectoryException")) {
        JFS_RETURN_IF_FAILED(AvoidFile(session, item, &place));
        --attempt;
        continue;
      }
      cause = made.failure();
      break;
    }
    if (!*made) {
      Log(session, "WARN", kSource,
          Concat("Can't create(mkdir) trash directory: ", place.directory.ToString()));
      return false;
    }
    HadoopPath target = place.path;
    while (true) {
      JFS_ASSIGN_OR_FAIL(const bool taken, Exists(item, target));
      if (!taken) break;
      target = place.path;
      target.path += std::to_string(session.now_millis());
    }
    place.path = target;
    Result<void> result = item.fs->RenameStrictly(item.where(), target.path, /*to_trash=*/true);
    if (result.ok()) {
      Log(session, "INFO", kSource, Concat("Moved: '", full, "' to trash at: ", target.ToString()));
      return true;
    }
    cause = result.failure();
  }
  return IoFailure(
      Concat("Failed to move ", full, " to trash ", place.path.ToString(), ": ", cause.message));
}

namespace {

Result<void> DeleteCheckpoints(const Session& session, client::FileSystem* fs,
                               const HadoopPath& trash, bool all) {
  // Hadoop's shell prints this line twice.
  for (int i = 0; i < 2; ++i) {
    Log(session, "INFO", kSource,
        Concat("TrashPolicyDefault#deleteCheckpoint for trashRoot: ", trash.ToString()));
  }
  const auto interval = static_cast<int64_t>(session.Number(kIntervalKey, 0) * kMillisInMinute);
  const auto now = static_cast<int64_t>(session.now_millis());
  Page entries;
  ReadAhead::Directory directory = ReadAhead::Open(nullptr, fs, trash.path);
  while (!directory.done()) {
    JFS_ASSIGN_OR_FAIL(std::optional<Page> page, directory.Next());
    if (!page.has_value()) return {};
    std::move(page->begin(), page->end(), std::back_inserter(entries));
  }
  for (const client::FileStatus& entry : entries) {
    if (entry.path() == kCurrent) continue;
    const HadoopPath path = trash.Child(entry.path());
    const auto time = jfs::trash::ParseCheckpoint(entry.path(), os::LocalZone());
    if (!time.has_value()) {
      Log(session, "WARN", kSource, Concat("Unexpected item in trash: ", path.path, ". Ignoring."));
      continue;
    }
    if (!all && now - interval <= absl::ToUnixMillis(*time)) continue;
    JFS_ASSIGN_OR_FAIL(const bool deleted, fs->Delete(path.path, /*recursive=*/true));
    if (deleted) {
      Log(session, "INFO", kSource, Concat("Deleted trash checkpoint: ", path.path));
    } else {
      Log(session, "WARN", kSource,
          Concat("Couldn't delete checkpoint: ", path.path, " Ignoring."));
    }
  }
  return {};
}

Result<void> MakeCheckpoint(const Session& session, client::FileSystem* fs,
                            const HadoopPath& trash) {
  Log(session, "INFO", kSource,
      Concat("TrashPolicyDefault#createCheckpoint for trashRoot: ", trash.ToString()));
  const HadoopPath current = trash.Child(kCurrent);
  JFS_ASSIGN_OR_FAIL(const std::optional<client::FileStatus> exists, fs->GetFileInfo(current.path));
  if (!exists.has_value()) return {};
  const absl::Time now = absl::FromUnixMillis(static_cast<int64_t>(session.now_millis()));
  const HadoopPath base = trash.Child(jfs::trash::NameCheckpoint(now, os::LocalZone()));
  HadoopPath checkpoint = base;
  constexpr int kAttempts = 1000;
  for (int attempt = 1;; ++attempt) {
    const Result<void> result =
        fs->RenameStrictly(current.path, checkpoint.path, /*to_trash=*/false);
    if (result.ok()) break;
    if (!IsOf(result.failure(), "org.apache.hadoop.fs.FileAlreadyExistsException")) return result;
    if (attempt > kAttempts) {
      return IoFailure(Concat("Failed to checkpoint trash: ", checkpoint.ToString()));
    }
    checkpoint = base;
    checkpoint.path += Concat("-", attempt);
  }
  Log(session, "INFO", kSource, Concat("Created trash checkpoint: ", checkpoint.path));
  return {};
}

Result<void> ExpungeRoot(const Session& session, client::FileSystem* fs, const HadoopPath& trash,
                         bool immediately) {
  const Result<std::optional<client::FileStatus>> exists = fs->GetFileInfo(trash.path);
  if (!exists.ok()) {
    Log(session, "WARN", "fs.FileSystem", "Cannot get all trash roots");
    return {};
  }
  if (!exists->has_value()) return {};
  if (immediately) {
    JFS_RETURN_IF_FAILED(MakeCheckpoint(session, fs, trash));
    return DeleteCheckpoints(session, fs, trash, /*all=*/true);
  }
  JFS_RETURN_IF_FAILED(DeleteCheckpoints(session, fs, trash, /*all=*/false));
  return MakeCheckpoint(session, fs, trash);
}

}  // namespace

Result<void> Expunge(const Session& session, client::FileSystem* fs, bool immediately) {
  HadoopPath trash = TrashOf(session, session.root);
  JFS_RETURN_IF_FAILED(ExpungeRoot(session, fs, trash, immediately));
  JFS_ASSIGN_OR_FAIL(const auto shared, client::ListSharedTrashes(fs, session.user));
  for (const std::string& path : shared) {
    trash.path = path;
    JFS_RETURN_IF_FAILED(ExpungeRoot(session, fs, trash, immediately));
  }
  return {};
}

}  // namespace jfs::cli
