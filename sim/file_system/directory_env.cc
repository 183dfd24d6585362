#include "sim/file_system/directory_env.h"

#include <algorithm>
#include <cerrno>
#include <span>
#include <string_view>

#include "core/base/concat.h"
#include "core/base/crc32c.h"
#include "core/base/hash.h"
#include "core/directory/temporary_file.h"
#include "sim/world/threads.h"

namespace jfs::sim {
namespace {

directory::FileInfo InfoOf(const FileSystem::Inode& inode) {
  return {.is_folder = inode.is_folder,
          .bytes = inode.bytes.size(),
          .device = 1,
          .inode = inode.number,
          .modified = inode.modified};
}

}  // namespace

class DirectoryEnv::Handle final : public directory::File {
 public:
  Handle(DirectoryEnv* env, std::string name, OpenFile file)
      : env_(env),
        name_(std::move(name)),
        file_(std::move(file)),
        power_cuts_(env->files_->power_cuts()),
        failed_syncs_(file_.inode == nullptr ? 0 : file_.inode->failed_syncs) {}

  int Stat(directory::FileInfo* info) override {
    *info = file_.inode == nullptr ? directory::FileInfo{.bytes = file_.bytes->size()}
                                   : InfoOf(*file_.inode);
    return 0;
  }

  int Read(uint64_t offset, std::span<char> to, uint64_t* got) override {
    if (const int error = Begin("read")) return error;
    if (file_.inode != nullptr && file_.inode->is_folder) return EISDIR;
    *got = offset >= file_.bytes->size() ? 0 : file_.bytes->copy(to.data(), to.size(), offset);
    return 0;
  }

  int Checksum(uint64_t bytes, uint32_t* crc32c) override {
    if (const int error = Begin("read")) return error;
    *crc32c = Crc32c(std::string_view(*file_.bytes).substr(0, bytes));
    return bytes > file_.bytes->size() ? ENODATA : 0;
  }

  int Append(std::string_view bytes) override {
    int error = Begin("write");
    if (error == 0 && !env_->files_->options().has_room(bytes.size())) error = ENOSPC;
    file_.inode->bytes +=
        error == 0 ? bytes : bytes.substr(0, env_->dice_.Between(0, bytes.size()));
    file_.inode->modified = env_->files_->now();
    return error;
  }

  void StartSync(bool) override {}

  int Sync() override {
    if (file_.inode == nullptr) return 0;
    const int error = Begin("sync");
    std::string& durable = file_.inode->durable;
    if (error == 0) durable.append(*file_.bytes, durable.size());
    // As in Linux, a failed sync drops the dirty pages, and each open file reports that once.
    durable.resize(file_.bytes->size());
    if (error != 0) ++file_.inode->failed_syncs;
    const uint64_t known = std::exchange(failed_syncs_, file_.inode->failed_syncs);
    return known == failed_syncs_ ? 0 : EIO;
  }

 private:
  int Begin(const char* call) {
    if (file_.inode == nullptr) return 0;
    const int error = env_->Begin(call, name_);
    return env_->files_->power_cuts() == power_cuts_ ? error : ESTALE;
  }

  DirectoryEnv* const env_;
  const std::string name_;
  const OpenFile file_;
  const uint64_t power_cuts_;  // before it was opened
  uint64_t failed_syncs_;      // that it need not report
};

void DirectoryEnv::Wait() {
  before_call_();
  Sleep(dice_.Between(1, dice_.Percent(10) ? 5 * kMillisecond : 100));
  if (files_->options().share && Strikes(FaultKind::kStoreOutage)) files_->CutPower();
}

int DirectoryEnv::Begin(const char* call, const std::string& name) {
  Wait();
  const bool fails = Strikes(FaultKind::kStoreError);
  World* const world = files_->world();
  world->Note(Hash64(name, fails));
  if (world->tracing())
    world->Trace(fails ? "!fs" : "fs", Concat(call, " ", name, fails ? " fails" : ""));
  if (!fails) return 0;
  // A share can refuse for a while. For a sync, EROFS would mean that there is nothing to write.
  constexpr int kErrors[] = {EIO, EIO, EIO, ESTALE, EACCES, EPERM, EDQUOT, EROFS};
  const int error = kErrors[Hash64(name, world->now().value) % std::size(kErrors)];
  return files_->options().share && std::string_view(call) != "sync" ? error : EIO;
}

int DirectoryEnv::End(int error) {
  Wait();
  if (error != 0 || !files_->options().share || !Strikes(FaultKind::kStoreLost)) return error;
  // The client of the share sends the request again, or gives up.
  return dice_.Percent(50) ? EEXIST : EIO;
}

int DirectoryEnv::OpenRoot(const std::string& path) {
  mount_point_ = path;
  return 0;
}

int DirectoryEnv::Stat(const std::string& name, directory::FileInfo* info) {
  const FileSystem::InodePtr inode = files_->Find(name);
  // At once, or no search through the 256 folders of a volume would come to its end.
  if (inode == nullptr) return ENOENT;
  *info = InfoOf(*inode);
  return name == "." ? 0 : Begin("stat", name);
}

int DirectoryEnv::Open(const std::string& name, std::unique_ptr<directory::File>* file) {
  if (const int error = Begin("open", name)) return error;
  const FileSystem::InodePtr inode = files_->Find(name);
  if (inode == nullptr) return ENOENT;
  *file = std::make_unique<Handle>(this, name, OpenFile{{inode, &inode->bytes}, inode});
  return 0;
}

int DirectoryEnv::List(const std::string& folder, std::vector<Entry>* entries) {
  if (const int error = Begin("list", folder)) return error;
  const FileSystem::InodePtr inode = files_->Find(folder);
  if (inode == nullptr) return ENOENT;
  if (!inode->is_folder) return ENOTDIR;
  for (const auto& [name, child] : inode->entries) entries->push_back({name, child->is_folder});
  if (dice_.Percent(50)) std::ranges::reverse(*entries);
  return 0;
}

int DirectoryEnv::Create(const std::string& name, std::unique_ptr<directory::File>* file) {
  if (const int error = Begin("create", name)) return error;
  const FileSystem::InodePtr inode = files_->NewInode(/*is_folder=*/false);
  if (const int error = files_->Link(inode, name)) return error;
  *file = std::make_unique<Handle>(this, name, OpenFile{{inode, &inode->bytes}, inode});
  return 0;
}

int DirectoryEnv::MakeFolder(const std::string& name) {
  if (const int error = Begin("mkdir", name)) return error;
  return files_->Link(files_->NewInode(/*is_folder=*/true), name);
}

int DirectoryEnv::Link(const std::string& from, const std::string& to) {
  if (const int error = Begin("link", to)) return error;
  return End(files_->Link(files_->Find(from), to));
}

int DirectoryEnv::Rename(const std::string& from, const std::string& to) {
  if (files_->options().share) return EINVAL;
  if (const int error = Begin("rename to", to)) return error;
  const int error = files_->Link(files_->Find(from), to);
  return End(error != 0 ? error : files_->Unlink(from, /*is_folder=*/false));
}

int DirectoryEnv::Remove(const std::string& name) {
  // Destructors remove temporary files. They must not wait, and a dead process changes nothing.
  if (!name.starts_with(directory::kTemporaryFolder)) {
    if (const int error = Begin("unlink", name)) return error;
  } else if (Unwinding() || Strikes(FaultKind::kStoreError)) {
    return EIO;
  }
  return files_->Unlink(name, /*is_folder=*/false);
}

int DirectoryEnv::RemoveFolder(const std::string& name) {
  if (const int error = Begin("rmdir", name)) return error;
  return files_->Unlink(name, /*is_folder=*/true);
}

int DirectoryEnv::SyncFolder(const std::string& name) {
  // The folder is opened first, and may have been replaced when it is synced.
  Wait();
  const FileSystem::InodePtr folder = files_->Find(name);
  if (folder == nullptr) return ENOENT;
  if (const int error = Begin("sync", name)) return error;
  folder->earlier.clear();
  return 0;
}

int DirectoryEnv::StatPath(const std::string& path, directory::FileInfo* info) {
  return path == mount_point_ ? Stat(".", info) : ENOENT;
}

int DirectoryEnv::OpenLocal(const blocks::LocalFile& local,
                            std::unique_ptr<directory::File>* file) {
  *file = std::make_unique<Handle>(this, local.path, find_local_(local.fd));
  return 0;
}

int DirectoryEnv::LinkLocal(const blocks::LocalFile& local, const std::string& to) {
  if (const int error = Begin("link", to)) return error;
  const FileSystem::InodePtr inode = find_local_(local.fd).inode;
  return inode == nullptr ? EXDEV : End(files_->Link(inode, to));
}

std::string DirectoryEnv::ErrorText(int error_number) const {
  return Concat("errno ", error_number);
}

uint64_t DirectoryEnv::RandomNumber() { return dice_.Between(0, UINT64_MAX); }

void DirectoryEnv::Sleep(Duration time) { sim::Sleep(time); }

std::unique_ptr<Monitor> DirectoryEnv::NewMonitor() { return std::make_unique<FiberMonitor>(); }

}  // namespace jfs::sim
