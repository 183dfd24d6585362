#include "net/hdfs/client/trash_roots.h"

#include <string>
#include <vector>

namespace jfs::client {
namespace {

std::string WithSlash(const std::string& path) { return path.ends_with('/') ? path : path + "/"; }

std::string SharedTrashIn(const std::string& directory) { return WithSlash(directory) + ".Trash"; }

std::string TrashRootIn(const std::string& directory, const std::string& user) {
  return SharedTrashIn(directory) + "/" + user;
}

Result<std::vector<std::string>> ListSnapshottableWithTrash(FileSystem* fs,
                                                            const ServerDefaults& defaults) {
  std::vector<std::string> paths;
  if (!defaults.snapshottrashrootenabled()) return paths;
  JFS_ASSIGN_OR_FAIL(const auto listing, fs->ListSnapshottable());
  for (const auto& root : listing.snapshottabledirlisting())
    paths.push_back(WithSlash(root.parent_fullpath()) + root.dirstatus().path());
  return paths;
}

}  // namespace

Result<std::string> FindSharedTrash(FileSystem* fs, const ServerDefaults& defaults,
                                    const std::string& path, const std::string& user) {
  JFS_ASSIGN_OR_FAIL(const auto directories, ListSnapshottableWithTrash(fs, defaults));
  std::string nearest;
  if (!defaults.keyprovideruri().empty()) {
    // The root of a zone goes to the trash above it. Unlike the parent, the missing name "." in it
    // needs no permission to read.
    JFS_ASSIGN_OR_FAIL(const auto zone, fs->GetZone(path.substr(0, path.rfind('/')) + "/."));
    nearest = zone.path();
  }
  for (const std::string& directory : directories) {
    if (path.starts_with(WithSlash(directory)) && directory.size() > nearest.size())
      nearest = directory;
  }
  return nearest.empty() ? nearest : TrashRootIn(nearest, user);
}

Result<std::vector<std::string>> ListSharedTrashes(FileSystem* fs, const std::string& user) {
  JFS_ASSIGN_OR_FAIL(const ServerDefaults defaults, fs->GetServerDefaults());
  JFS_ASSIGN_OR_FAIL(std::vector<std::string> paths, ListSnapshottableWithTrash(fs, defaults));
  if (!defaults.keyprovideruri().empty()) {
    // As with Hadoop's shell, only a superuser finds these.
    if (const auto zones = fs->ListZones(); zones.ok())
      paths.insert(paths.end(), zones->begin(), zones->end());
  }
  for (std::string& path : paths) path = TrashRootIn(path, user);
  return paths;
}

Result<void> DisallowSnapshotsWithTrash(FileSystem* fs, const std::string& directory) {
  const std::string path = SharedTrashIn(directory);
  JFS_ASSIGN_OR_FAIL(const auto trash, fs->GetFileInfo(path));
  JFS_ASSIGN_OR_FAIL(const auto zone, fs->GetZone(directory));
  const bool needless =
      trash && trash->filetype() == FileStatus::IS_DIR && zone.path() != directory;
  if (needless && trash->childrennum() > 0)
    return IoFailure(path + " would never be emptied. Rename or delete it first");
  JFS_RETURN_IF_FAILED(fs->AllowSnapshots(directory, false));
  if (!needless) return {};
  const Result<bool> deleted = fs->Delete(path, /*recursive=*/false);
  return deleted.ok() ? Result<void>() : deleted.failure();
}

Result<void> ProvisionTrash(FileSystem* fs, const std::string& directory) {
  constexpr uint32_t kSticky = 01777;
  const std::string path = SharedTrashIn(directory);
  const Result<bool> made = fs->Mkdirs(path, kSticky, kSticky);
  if (!made.ok()) return made.failure();
  JFS_ASSIGN_OR_FAIL(const auto trash, fs->GetFileInfo(path));
  JFS_ASSIGN_OR_FAIL(const auto above, fs->GetFileInfo(directory));
  // The owner of a home directory has a private trash there.
  if (!trash || !above || trash->owner() == above->owner() || trash->permission().perm() == kSticky)
    return {};
  return IoFailure("snapshots are allowed, but " + path + " needs the mode 1777");
}

}  // namespace jfs::client
