#ifndef SIM_FILE_SYSTEM_META_DISK_H_
#define SIM_FILE_SYSTEM_META_DISK_H_

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "core/directory/meta_files.h"
#include "sim/world/dice.h"

namespace jfs::sim {

// The file system of a meta directory. Unlike FileSystem, it has atomic renames of files and
// folders, and birth times. A power cut keeps any subset of the changes of names that were not
// synced.
class MetaDisk {
 public:
  // Returns the calls of a new process, which must end before this object. It dies instead of
  // making change number `dies_at`, from 0: that one and all later ones return Aborted. So does
  // read number `bad_read`, but the later ones succeed.
  std::unique_ptr<directory::MetaFiles> StartProcess(uint64_t dies_at = UINT64_MAX,
                                                     uint64_t bad_read = UINT64_MAX);
  void CutPower(Dice* dice);

 private:
  class Calls;
  using Inode = uint64_t;  // also its birth time; 0: none
  using Folders = std::map<Inode, std::map<std::string, Inode>>;
  struct Link {
    Inode folder;
    std::string name;
    Inode target;
  };
  using Change = std::vector<Link>;
  static constexpr Inode kRoot = 1;

  // Returns the link with this name. Its folder is 0 if that does not exist.
  Link Find(const std::string& name);
  static void Apply(const Change& change, Folders* to);

  Inode last_inode_ = kRoot;
  Folders visible_, durable_;
  std::vector<Change> unsynced_;
  std::map<Inode, std::string> contents_;
};

}  // namespace jfs::sim

#endif  // SIM_FILE_SYSTEM_META_DISK_H_
