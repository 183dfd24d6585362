#include "core/directory/store.h"

#include <map>

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/base/crc32c.h"
#include "core/base/status_macros.h"
#include "core/blocks/object_name.h"
#include "core/directory/temporary_file.h"
#include "core/directory/upload.h"

namespace jfs::directory {
namespace {

using Found = absl::FunctionRef<void(const std::string& name, uint64_t bytes)>;

// Walks through a folder and all below it. `folder` is empty, or ends with '/'.
absl::Status Walk(StoreDirectory* directory, const std::string& folder, std::string_view prefix,
                  Found found) {
  std::vector<Env::Entry> entries;
  if (const int error = directory->env().List(folder + ".", &entries)) {
    return directory->Error(error, "list", folder);
  }
  bool synced = false;
  for (const Env::Entry& entry : entries) {
    const std::string name = folder + entry.name;
    // The prefix may end inside a name.
    if (!blocks::IsObjectName(name) || !name.starts_with(prefix)) continue;
    FileInfo info;
    const int error = directory->env().Stat(name, &info);
    if (error == ENOENT) continue;  // deleted meanwhile
    if (error != 0) return directory->Error(error, "look at", name);
    if (info.is_folder) {
      JFS_RETURN_IF_ERROR(Walk(directory, name + "/", prefix, found));
    } else {
      if (!std::exchange(synced, true)) JFS_RETURN_IF_ERROR(directory->SyncSeen(name));
      found(name, info.bytes);
    }
  }
  return absl::OkStatus();
}

absl::Status UnlessNotFound(const absl::Status& status) {
  return absl::IsNotFound(status) ? absl::OkStatus() : status;
}

}  // namespace

absl::Status Store::Start() {
  JFS_RETURN_IF_ERROR(directory_->Open());
  RemoveLeftOvers(*directory_);
  return absl::OkStatus();
}

std::unique_ptr<Store::Upload> Store::StartUpload(const std::string& name,
                                                  const blocks::LocalFile& file) {
  CHECK(blocks::IsObjectName(name)) << name;
  return std::make_unique<FileUpload>(directory_.get(), name, file, piece_bytes_);
}

absl::Status Store::Put(const std::string& name, std::string_view bytes) {
  CHECK(blocks::IsObjectName(name)) << name;
  absl::Status stored = TryPut(name, bytes);
  if (!absl::IsNotFound(stored)) return stored;
  // Somebody removed an empty folder.
  directory_->ForgetFolders();
  return TryPut(name, bytes);
}

absl::Status Store::TryPut(const std::string& name, std::string_view bytes) {
  JFS_RETURN_IF_ERROR(directory_->MakeFoldersOf(name));
  JFS_ASSIGN_OR_RETURN(const auto temporary, TemporaryFile::Create(directory_.get()));
  int error = temporary->file().Append(bytes);
  if (error == 0) error = temporary->file().Sync();
  if (error == 0) error = temporary->BecomeObject(name);
  if (error == EEXIST) {
    JFS_RETURN_IF_ERROR(directory_->CheckExisting(name, bytes.size(), Crc32c(bytes)));
  } else if (error != 0) {
    return directory_->Error(error, "write", name);
  }
  return directory_->SyncName(name);
}

absl::Status Store::Read(const std::string& name, uint64_t offset, uint64_t length, char* to) {
  CHECK(blocks::IsObjectName(name)) << name;
  std::unique_ptr<File> file;
  if (const int error = directory_->env().Open(name, &file)) {
    return directory_->Error(error, "open", name);
  }
  uint64_t got = 0;
  if (const int error = file->Read(offset, {to, length}, &got)) {
    return directory_->Error(error, "read", name);
  }
  if (got == length) return absl::OkStatus();
  return absl::OutOfRangeError(Concat("cannot read ", length, " bytes at ", offset, " of ", name,
                                      ": it ends ", length - got, " bytes too early"));
}

absl::StatusOr<uint64_t> Store::SizeOf(const std::string& name) {
  CHECK(blocks::IsObjectName(name)) << name;
  JFS_ASSIGN_OR_RETURN(const FileInfo info, directory_->StatFile(name));
  return info.bytes;
}

absl::Status Store::Probe(const std::string& name) {
  CHECK(blocks::IsObjectName(name)) << name;
  return directory_->Probe(name);
}

std::vector<absl::Status> Store::Delete(std::span<const std::string> names) {
  std::vector<absl::Status> statuses;
  statuses.reserve(names.size());
  for (const std::string& name : names) {
    CHECK(blocks::IsObjectName(name)) << name;
    const int error = directory_->env().Remove(name);
    statuses.push_back(error == 0 ? absl::OkStatus()
                                  : UnlessNotFound(directory_->Error(error, "delete", name)));
  }
  // Also for objects that were missing: an earlier call may have removed them and failed to sync.
  std::map<std::string, absl::Status> synced;
  for (size_t i = 0; i < names.size(); ++i) {
    if (!statuses[i].ok()) continue;
    const auto [folder, is_new] = synced.try_emplace(FolderOf(names[i]));
    if (is_new) folder->second = directory_->SyncName(names[i]);
    statuses[i] = folder->second;
  }
  return statuses;
}

bool Store::IsAt(std::string_view uri) const {
  constexpr std::string_view kScheme = "file://";
  return uri.starts_with("file:///") && directory_->IsAt(std::string(uri.substr(kScheme.size())));
}

absl::Status Store::List(const std::string& prefix, Found found) {
  CHECK(prefix.empty() || blocks::IsObjectName(prefix + "a")) << prefix;
  // Begin in the folder that the prefix names. It may be missing: then there are no objects.
  const size_t slash = prefix.rfind('/');
  const std::string folder = slash == std::string::npos ? "" : prefix.substr(0, slash + 1);
  FileInfo info;
  if (const int error = directory_->env().Stat(folder + ".", &info)) {
    return UnlessNotFound(directory_->Error(error, "look at", folder));
  }
  JFS_RETURN_IF_ERROR(Walk(directory_.get(), folder, prefix, found));
  // A removed directory looks empty.
  return directory_->CheckExists();
}

}  // namespace jfs::directory
