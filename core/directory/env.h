#ifndef CORE_DIRECTORY_ENV_H_
#define CORE_DIRECTORY_ENV_H_

#include <cerrno>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/monitor.h"
#include "core/base/time.h"
#include "core/blocks/object_store.h"

// All that a store in a directory gets from outside. storage/objects implements it with system
// calls, and the simulator with a file system in memory. An `int` result is 0 or the errno of
// POSIX.
namespace jfs::directory {

struct FileInfo {
  bool is_folder = false;
  uint64_t bytes = 0;
  uint64_t device = 0, inode = 0;
  bool removed = false;  // it has no name any more
  WallMillis modified;   // by the file system's clock

  bool IsSameAs(const FileInfo& other) const {
    return device == other.device && inode == other.inode;
  }
};

// An open file. Used by one thread at a time.
class File {
 public:
  virtual ~File() = default;
  virtual int Stat(FileInfo* info) = 0;
  // Reads fewer bytes than `to` takes only at the end of the file.
  virtual int Read(uint64_t offset, std::span<char> to, uint64_t* got) = 0;
  // Computes the CRC-32C of the first `bytes` bytes. ENODATA if the file is shorter.
  virtual int Checksum(uint64_t bytes, uint32_t* crc32c) = 0;
  // REQUIRES: the file comes from Env::Create, and no Append has failed.
  virtual int Append(std::string_view bytes) = 0;
  // A hint to sync in the background, so that Sync is short. `last`: no more bytes will come.
  virtual void StartSync(bool last) = 0;
  // Makes the bytes durable, but no name. After an error they may be lost, although reads show them
  // and later syncs succeed.
  virtual int Sync() = 0;
};

// Names are relative to the root, which is "." itself. Any thread may call any function.
class Env {
 public:
  struct Entry {
    std::string name;
    bool is_folder = false;
  };

  virtual ~Env() = default;

  // Must succeed once before any call with a name. The root stays the same directory, whatever
  // happens to its path.
  virtual int OpenRoot(const std::string& path) = 0;
  virtual int Stat(const std::string& name, FileInfo* info) = 0;
  virtual int Open(const std::string& name, std::unique_ptr<File>* file) = 0;
  // Appends the entries in any order, without "." and "..".
  virtual int List(const std::string& folder, std::vector<Entry>* entries) = 0;

  // These return EEXIST instead of replacing anything.
  virtual int Create(const std::string& name, std::unique_ptr<File>* file) = 0;
  virtual int MakeFolder(const std::string& name) = 0;
  virtual int Link(const std::string& from, const std::string& to) = 0;
  // EINVAL or ENOSYS if the file system cannot rename without replacing.
  virtual int Rename(const std::string& from, const std::string& to) = 0;

  virtual int Remove(const std::string& name) = 0;
  virtual int RemoveFolder(const std::string& name) = 0;
  // Makes the entries of a folder durable, but not its own name.
  virtual int SyncFolder(const std::string& name) = 0;

  // ---- Outside the root ----

  virtual int StatPath(const std::string& path, FileInfo* info) = 0;
  virtual int OpenLocal(const blocks::LocalFile& local, std::unique_ptr<File>* file) = 0;
  virtual int LinkLocal(const blocks::LocalFile& local, const std::string& to) = 0;

  virtual std::string ErrorText(int error_number) const = 0;
  virtual uint64_t RandomNumber() = 0;
  virtual void Sleep(Duration time) = 0;
  virtual std::unique_ptr<Monitor> NewMonitor() = 0;
};

}  // namespace jfs::directory

#endif  // CORE_DIRECTORY_ENV_H_
