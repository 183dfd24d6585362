#include "core/directory/temporary_file.h"

#include <vector>

#include "core/base/concat.h"

namespace jfs::directory {

absl::StatusOr<std::unique_ptr<TemporaryFile>> TemporaryFile::Create(
    const StoreDirectory* directory) {
  Env& env = directory->env();
  if (const int error = env.MakeFolder(kTemporaryFolder); error != 0 && error != EEXIST) {
    return directory->Error(error, "create", kTemporaryFolder);
  }
  std::string name = Concat(kTemporaryFolder, "/");
  for (int i = 0; i < 2; ++i) name += Concat(absl::Hex(env.RandomNumber(), absl::kZeroPad16));
  std::unique_ptr<File> file;
  if (const int error = env.Create(name, &file)) return directory->Error(error, "create", name);
  return std::unique_ptr<TemporaryFile>(
      new TemporaryFile(directory, std::move(name), std::move(file)));
}

TemporaryFile::~TemporaryFile() {
  // First, because NFS only renames an open file that is removed.
  file_.reset();
  directory_->env().Remove(name_);
}

int TemporaryFile::BecomeObject(const std::string& object) const {
  const int error = directory_->env().Rename(name_, object);
  if (error != EINVAL && error != ENOSYS) return error;
  // NFS cannot rename without replacing. A second name does the same there. The destructor removes
  // the first one.
  return directory_->env().Link(name_, object);
}

void RemoveLeftOvers(const StoreDirectory& directory) {
  Env& env = directory.env();
  std::vector<Env::Entry> entries;
  if (env.List(kTemporaryFolder, &entries) != 0 || entries.empty()) return;
  // On a share, the files' times come from the file server's clock. So a new file tells the time.
  const auto clock = TemporaryFile::Create(&directory);
  FileInfo now;
  if (!clock.ok() || (*clock)->file().Stat(&now) != 0) return;
  for (const Env::Entry& entry : entries) {
    const std::string name = Concat(kTemporaryFolder, "/", entry.name);
    FileInfo info;
    if (env.Stat(name, &info) == 0 && info.modified + kLeftOverSeconds * 1000 < now.modified) {
      env.Remove(name);
    }
  }
}

}  // namespace jfs::directory
