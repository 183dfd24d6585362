#ifndef CLI_COMMON_UNFINISHED_FILES_H_
#define CLI_COMMON_UNFINISHED_FILES_H_

#include <mutex>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "cli/common/hadoop_path.h"

namespace jfs::cli {

// The temporary files that have to go if the process is interrupted. Any thread may call any
// function.
class UnfinishedFiles {
 public:
  // Adds a file before it is created.
  void Add(const HadoopPath& path) {
    const std::lock_guard<std::mutex> lock(mutex_);
    paths_.insert(KeyOf(path));
  }
  // Removes a file that is finished or deleted.
  void Remove(const HadoopPath& path) {
    const std::lock_guard<std::mutex> lock(mutex_);
    paths_.erase(KeyOf(path));
  }
  // Returns all files, by authority and path. The local disk has no authority.
  using Key = std::pair<std::string, std::string>;
  std::vector<Key> All() {
    const std::lock_guard<std::mutex> lock(mutex_);
    return {paths_.begin(), paths_.end()};
  }

 private:
  static Key KeyOf(const HadoopPath& path) { return {path.authority.value_or(""), path.path}; }
  std::mutex mutex_;
  std::set<Key> paths_;
};

}  // namespace jfs::cli

#endif  // CLI_COMMON_UNFINISHED_FILES_H_
