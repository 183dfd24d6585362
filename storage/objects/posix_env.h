#ifndef STORAGE_OBJECTS_POSIX_ENV_H_
#define STORAGE_OBJECTS_POSIX_ENV_H_

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "core/directory/env.h"
#include "os/unique_fd.h"

namespace jfs::storage {

// The system calls of a store in a directory.
class PosixEnv final : public directory::Env {
 public:
  // For openat and the like.
  int root() const { return root_.get(); }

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
  os::UniqueFd root_;
};

}  // namespace jfs::storage

#endif  // STORAGE_OBJECTS_POSIX_ENV_H_
