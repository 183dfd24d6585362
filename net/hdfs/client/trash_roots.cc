#include "net/hdfs/client/trash_roots.h"

#include <string>
#include <vector>

namespace jfs::client {
namespace {

std::string WithSlash(const std::string& path) { return path.ends_with('/') ? path : path + "/"; }

std::string TrashRootIn(const std::string& directory, const std::string& user) {
  return WithSlash(directory) + ".Trash/" + user;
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
  for (const std::string& directory : directories) {
    if (path.starts_with(WithSlash(directory)) && directory.size() > nearest.size())
      nearest = directory;
  }
  return nearest.empty() ? nearest : TrashRootIn(nearest, user);
}

Result<std::vector<std::string>> ListSharedTrashes(FileSystem* fs, const std::string& user) {
  JFS_ASSIGN_OR_FAIL(const ServerDefaults defaults, fs->GetServerDefaults());
  JFS_ASSIGN_OR_FAIL(std::vector<std::string> paths, ListSnapshottableWithTrash(fs, defaults));
  for (std::string& path : paths) path = TrashRootIn(path, user);
  return paths;
}

Result<void> ProvisionTrash(FileSystem* fs, const std::string& directory) {
  constexpr uint32_t kSticky = 01777;
  const Result<bool> made = fs->Mkdirs(WithSlash(directory) + ".Trash", kSticky, kSticky);
  if (!made.ok()) return made.failure();
  return {};
}

}  // namespace jfs::client
