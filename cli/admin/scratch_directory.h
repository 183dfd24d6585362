#ifndef CLI_ADMIN_SCRATCH_DIRECTORY_H_
#define CLI_ADMIN_SCRATCH_DIRECTORY_H_

#include <string>
#include <string_view>

#include "cli/common/interrupt_handler.h"

namespace jfs::cli {

// Removes a temporary directory when the command ends or is interrupted.
class ScratchDirectory {
 public:
  // Returns an unused path. An empty `parent` means TMPDIR, or else /tmp.
  static std::string NewName(std::string parent, std::string_view command);

  // Does not create it.
  explicit ScratchDirectory(std::string path);
  ~ScratchDirectory() { Remove(); }

  const std::string& path() const { return path_; }

 private:
  void Remove() const;

  const std::string path_;
  const InterruptHandler on_interrupt_;
};

}  // namespace jfs::cli

#endif  // CLI_ADMIN_SCRATCH_DIRECTORY_H_
