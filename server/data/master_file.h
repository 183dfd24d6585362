#ifndef SERVER_DATA_MASTER_FILE_H_
#define SERVER_DATA_MASTER_FILE_H_

#include <string>
#include <vector>

#include "core/net/master_list.h"

namespace jfs::data_server {

// Keeps the set of masters that a data server has learned, in each of its staging directories. So
// it finds them after a restart even if all configured ones are gone. A file that is missing or
// corrupt, or was written with other configured addresses, is ignored.
class MasterFile {
 public:
  // Gives `list` what the files have. `list` must outlive this object.
  MasterFile(std::vector<std::string> directories, net::MasterList* list);

  // Writes the files if `list` has learned something since. Failures are logged.
  void Update();

 private:
  const std::vector<std::string> directories_;
  const net::MasterList* const list_;
  net::MasterSet stored_;
  uint64_t confirmed_revision_ = 0;  // as stored
  bool outdated_ = false;            // the files are those of an earlier run
};

}  // namespace jfs::data_server

#endif  // SERVER_DATA_MASTER_FILE_H_
