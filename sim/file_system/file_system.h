#ifndef SIM_FILE_SYSTEM_FILE_SYSTEM_H_
#define SIM_FILE_SYSTEM_FILE_SYSTEM_H_

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/base/time.h"
#include "sim/world/dice.h"
#include "sim/world/world.h"

namespace jfs::sim {

struct FileSystemOptions {
  // As NFS: changes of names are durable at once, a rename cannot refuse to replace, and clients
  // outlive a power cut of the server.
  bool share = false;
  Ratio fault_rate{1, 400};  // per call
  // Is asked before anything takes space.
  std::function<bool(uint64_t bytes)> has_room = [](uint64_t) { return true; };
  // Hears of each name that a call gives to a file, or with null takes from one, unless it begins
  // with a dot.
  std::function<void(const std::string& name, const std::string* bytes)> on_change =
      [](const std::string&, const std::string*) {};
};

// A tree of folders and append-only files with hard links, which promises no more than POSIX does.
// A power cut keeps any subset of the changes of names whose own folder was not synced, and any
// part of the bytes that were not. Programs use it through DirectoryEnv.
class FileSystem {
 public:
  struct Inode;
  using InodePtr = std::shared_ptr<Inode>;
  struct Inode {
    uint64_t number = 0;
    bool is_folder = false;
    WallMillis modified;
    std::string bytes, durable;
    uint64_t failed_syncs = 0;
    std::map<std::string, InodePtr> entries;
    // What else a name can mean after a power cut. Null: nothing.
    std::map<std::string, std::vector<InodePtr>> earlier;
  };
  // Of a file. Unset: there is none.
  using Content = std::optional<std::string>;

  // `who` is unique in the run.
  FileSystem(World* world, DecisionKey who, FileSystemOptions options)
      : world_(world), dice_(world, who), options_(std::move(options)) {}

  World* world() const { return world_; }
  const FileSystemOptions& options() const { return options_; }
  WallMillis now() const;

  InodePtr NewInode(bool is_folder);
  // Returns null if there is no such name.
  InodePtr Find(const std::string& name) const;
  // These return 0 or an errno.
  int Link(const InodePtr& inode, const std::string& name);
  int Unlink(const std::string& name, bool is_folder);

  void CutPower();
  uint64_t power_cuts() const { return power_cuts_; }

  // For oracles: returns whether `name` has this content now, and after any power cut.
  bool IsDurable(const std::string& name, const Content& content) const;

 private:
  void SetEntry(const std::string& name, const InodePtr& inode);
  void LoseUnsynced(Inode* inode);

  World* const world_;
  Dice dice_;
  const FileSystemOptions options_;
  uint64_t inodes_ = 0, power_cuts_ = 0;
  const InodePtr root_ = NewInode(/*is_folder=*/true);
};

}  // namespace jfs::sim

#endif  // SIM_FILE_SYSTEM_FILE_SYSTEM_H_
