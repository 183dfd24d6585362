#ifndef CORE_DATA_NODE_REPLICAS_SPARE_FILES_H_
#define CORE_DATA_NODE_REPLICAS_SPARE_FILES_H_

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/blocks/disk.h"
#include "core/blocks/env.h"
#include "core/ns/api/request.h"

namespace jfs::blocks {

// Checksum files of stored blocks, which wait for new blocks. A new file costs more than a new name
// for an old one: ext4 without a journal looks at each inode that was deleted in the last minute.
// Any thread may use this class.
class SpareFiles {
 public:
  struct Spare {
    Disk* disk = nullptr;
    std::string name;
    ns::BlockId last_block = 0;
    std::unique_ptr<File> file;
  };

  explicit SpareFiles(Env* env) : monitor_(env->NewMonitor()) {}

  // Returns a number for the name of a new one. A scan of its disk removes the file but not the
  // descriptor, so with a name that is used again, a replica could write to a file that has none.
  uint64_t TakeNumber();
  // Keeps the file. If there are many, removes the oldest one.
  void Put(Spare spare);
  // Returns a file that has only served blocks with smaller ids. So after a power cut, its old
  // contents cannot pass for those of `block`.
  std::optional<Spare> Take(const Disk* disk, ns::BlockId block);
  // Removes all files.
  void Clear();

 private:
  const std::unique_ptr<Monitor> monitor_;
  uint64_t last_number_ = 0;
  std::vector<Spare> spares_;  // oldest first
};

}  // namespace jfs::blocks

#endif  // CORE_DATA_NODE_REPLICAS_SPARE_FILES_H_
