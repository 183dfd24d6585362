#include "core/directory/mirror_store.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <vector>

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/directory/temporary_file.h"

namespace jfs::directory {
namespace {

using mirror::ObjectOutcome;
using mirror::ObjectRequest;

constexpr uint64_t kMaxFileBytes = 256 << 20;

absl::Status CreateFile(StoreDirectory* directory, const ObjectRequest& request,
                        ObjectOutcome* out) {
  JFS_ASSIGN_OR_RETURN(const auto file, TemporaryFile::Create(directory));
  int error = file->file().Append(request.body.view());
  if (error == 0) error = file->file().Sync();
  if (error != 0) return directory->Error(error, "write", request.name);
  directory->env().Sleep(request.hold);
  JFS_RETURN_IF_ERROR(directory->MakeFoldersOf(request.name));
  error = file->BecomeObject(request.name);
  if (error == ENOENT) directory->ForgetFolders();
  if (error == EEXIST) {
    *out = {.kind = ObjectOutcome::Kind::kExists, .problem = request.name + " exists"};
  } else if (error != 0) {
    return directory->Error(error, "create", request.name);
  }
  // Also if it exists: an earlier attempt may have ended before its sync.
  return directory->SyncName(request.name);
}

absl::Status ReadFile(const StoreDirectory& directory, const ObjectRequest& request,
                      ObjectOutcome* out) {
  std::unique_ptr<File> file;
  FileInfo info;
  int error = directory.env().Open(request.name, &file);
  if (error == 0) error = file->Stat(&info);
  if (error != 0) return directory.Error(error, "read", request.name);
  out->modified = info.modified;
  out->body.resize(std::min({info.bytes, request.limit, kMaxFileBytes}));
  uint64_t got = 0;
  error = file->Read(0, out->body, &got);
  out->body.resize(got);
  return error == 0 ? absl::OkStatus() : directory.Error(error, "read", request.name);
}

// Returns the names in `folder`, sorted. Those of folders end with '/', as `folder` does.
absl::StatusOr<std::vector<std::string>> ReadFolder(const StoreDirectory& directory,
                                                    const std::string& folder) {
  std::vector<std::string> names;
  std::vector<Env::Entry> entries;
  if (const int error = directory.env().List(folder + ".", &entries)) {
    const absl::Status failed = directory.Error(error, "list", folder);
    if (absl::IsNotFound(failed)) return names;
    return failed;
  }
  for (const Env::Entry& entry : entries) {
    if (!entry.name.starts_with('.'))
      names.push_back(Concat(folder, entry.name, entry.is_folder ? "/" : ""));
  }
  std::ranges::sort(names);
  return names;
}

absl::Status ListFiles(const StoreDirectory& directory, const std::string& folder,
                       const ObjectRequest& request, ObjectOutcome* out) {
  JFS_ASSIGN_OR_RETURN(const std::vector<std::string> names, ReadFolder(directory, folder));
  for (const std::string& name : names) {
    const bool is_folder = name.ends_with('/');
    const bool later = name > request.after || (is_folder && request.after.starts_with(name));
    if (!later || !name.starts_with(request.name)) continue;
    out->more = out->listed.size() == request.limit;
    if (out->more) break;
    FileInfo info;
    if (is_folder) {
      JFS_RETURN_IF_ERROR(ListFiles(directory, name, request, out));
    } else if (const int error = directory.env().Stat(name, &info); error == 0) {
      out->listed.push_back({name, info.bytes, info.modified});
    } else if (error != ENOENT) {
      return directory.Error(error, "list", name);
    }
  }
  return absl::OkStatus();
}

absl::Status SyncListed(StoreDirectory* directory,
                        const std::vector<mirror::ListedObject>& listed) {
  std::set<std::string> folders;
  for (const mirror::ListedObject& object : listed) {
    if (folders.insert(FolderOf(object.name)).second)
      JFS_RETURN_IF_ERROR(directory->SyncSeen(object.name));
  }
  return absl::OkStatus();
}

absl::Status DeleteFiles(StoreDirectory* directory, const std::vector<std::string>& names) {
  std::map<std::string, std::string> folders;  // with one of their names
  for (const std::string& name : names) {
    if (const int error = directory->env().Remove(name); error != 0 && error != ENOENT)
      return directory->Error(error, "delete", name);
    folders.emplace(FolderOf(name), name);
  }
  for (const auto& [folder, name] : folders) {
    // Only an empty folder can be removed.
    if (!IsPermanent(folder)) directory->env().RemoveFolder(folder);
    // No sweep returns to slots that it has passed.
    JFS_RETURN_IF_ERROR(directory->SyncName(name));
  }
  // Only here, because a clone must not write, and a leader may run for years.
  RemoveLeftOvers(*directory);
  return absl::OkStatus();
}

absl::Status ExecuteIn(StoreDirectory* directory, const ObjectRequest& request,
                       ObjectOutcome* out) {
  switch (request.kind) {
    case ObjectRequest::Kind::kCreate:
      return CreateFile(directory, request, out);
    case ObjectRequest::Kind::kRead:
      JFS_RETURN_IF_ERROR(ReadFile(*directory, request, out));
      return directory->SyncSeen(request.name);
    case ObjectRequest::Kind::kList:
      JFS_RETURN_IF_ERROR(
          ListFiles(*directory, request.name.substr(0, request.name.rfind('/') + 1), request, out));
      return SyncListed(directory, out->listed);
    case ObjectRequest::Kind::kDelete:
      break;
  }
  return DeleteFiles(directory, request.names);
}

}  // namespace

absl::Status MirrorStore::Open() {
  JFS_RETURN_IF_ERROR(directory_.Open());
  // Commands and other masters would use another directory than this process.
  if (!directory_.IsReachedBy(directory_.path())) {
    return absl::UnavailableError(Concat("the directory of the mirror, ", directory_.path(),
                                         ", was removed, replaced, or covered by a mount. Bring it "
                                         "back, or restart the masters to use the new one"));
  }
  return absl::OkStatus();
}

ObjectOutcome MirrorStore::Execute(const ObjectRequest& request) {
  const absl::Status opened = Open();
  ObjectOutcome out{.kind = ObjectOutcome::Kind::kDone};
  const absl::Status status = opened.ok() ? ExecuteIn(&directory_, request, &out) : opened;
  if (status.ok()) return out;
  const bool missing =
      opened.ok() && request.kind == ObjectRequest::Kind::kRead && absl::IsNotFound(status);
  return {.kind = missing ? ObjectOutcome::Kind::kMissing : ObjectOutcome::Kind::kFailed,
          .problem = std::string(status.message()),
          .full = absl::IsResourceExhausted(status)};
}

}  // namespace jfs::directory
