#ifndef DATA_SERVER_SPARE_FILES_H_
#define DATA_SERVER_SPARE_FILES_H_

#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "core/ns/request.h"
#include "storage/posix.h"

namespace jfs::data_server {

// Checksum files of stored blocks, which wait for new blocks. A new file costs more than a new name
// for an old one: ext4 without a journal looks at each inode that was deleted in the last minute.
// Any thread may use this class.
class SpareFiles {
 public:
  struct File {
    std::string directory, path;
    ns::BlockId last_block = 0;
    storage::UniqueFd fd;
  };

  // Removes the files.
  ~SpareFiles();

  // Keeps the file. If there are many, removes the oldest one.
  void Put(File file);
  // Returns a file that has only served blocks with smaller ids. So after a power cut, its old
  // contents cannot pass for those of `block`.
  std::optional<File> Take(const std::string& directory, ns::BlockId block);

 private:
  std::mutex mutex_;
  std::vector<File> files_;  // oldest first
};

}  // namespace jfs::data_server

#endif  // DATA_SERVER_SPARE_FILES_H_
