#ifndef SIM_FILE_SYSTEM_DIRECTORY_ENV_H_
#define SIM_FILE_SYSTEM_DIRECTORY_ENV_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "core/directory/env.h"
#include "sim/file_system/file_system.h"
#include "sim/world/dice.h"

namespace jfs::sim {

// The calls of one process to a FileSystem. They take time and can fail, so only fibers may make
// them.
class DirectoryEnv final : public directory::Env {
 public:
  struct OpenFile {
    std::shared_ptr<const std::string> bytes;
    FileSystem::InodePtr inode;  // null: it is on another disk, which never fails
  };
  using FindLocal = std::function<OpenFile(int descriptor)>;

  // `who` is unique in the run. Uploads need `find_local`. `before_call` runs before each call that
  // takes time.
  DirectoryEnv(
      FileSystem* files, DecisionKey who, FindLocal find_local = nullptr,
      std::function<void()> before_call = [] {})
      : files_(files),
        dice_(files->world(), who),
        find_local_(std::move(find_local)),
        before_call_(std::move(before_call)) {}

  int OpenRoot(const std::string& path) override;
  int Stat(const std::string& name, directory::FileInfo* info) override;
  int Open(const std::string& name, std::unique_ptr<directory::File>* file) override;
  int List(const std::string& folder, std::vector<Entry>* entries) override;
  int Create(const std::string& name, std::unique_ptr<directory::File>* file) override;
  int MakeFolder(const std::string& name) override;
  int Link(const std::string& from, const std::string& to) override;
  int Rename(const std::string& from, const std::string& to) override;
  int Remove(const std::string& name) override;
  int RemoveFolder(const std::string& name) override;
  int SyncFolder(const std::string& name) override;
  int StatPath(const std::string& path, directory::FileInfo* info) override;
  int OpenLocal(const blocks::LocalFile& local, std::unique_ptr<directory::File>* file) override;
  int LinkLocal(const blocks::LocalFile& local, const std::string& to) override;
  std::string ErrorText(int error_number) const override;
  uint64_t RandomNumber() override;
  void Sleep(Duration time) override;
  std::unique_ptr<Monitor> NewMonitor() override;

 private:
  class Handle;

  // Lets other threads run, and the power fail.
  void Wait();
  // Takes the time of a call. Returns an error number if it fails.
  int Begin(const char* call, const std::string& name);
  // Returns what the caller hears of a link or rename with this result.
  int End(int error);
  bool Strikes(FaultKind kind) {
    return dice_.Fault(kind, files_->options().fault_rate, /*target=*/300);
  }

  FileSystem* const files_;
  Dice dice_;
  const FindLocal find_local_;
  const std::function<void()> before_call_;
  std::string mount_point_;  // wherever the process has looked for the root
};

}  // namespace jfs::sim

#endif  // SIM_FILE_SYSTEM_DIRECTORY_ENV_H_
