#ifndef CLI_IMPORT_IMPORT_PROGRESS_H_
#define CLI_IMPORT_IMPORT_PROGRESS_H_

#include <atomic>
#include <condition_variable>
#include <cstdint>
#include <functional>
#include <mutex>
#include <string>
#include <thread>

#include "cli/common/progress_line.h"
#include "cli/import/walker.h"
#include "core/base/time.h"

namespace jfs::cli {

// Shows the progress of an import on standard error, in a thread of its own: a bar on a terminal,
// otherwise a line now and then.
class ImportProgress {
 public:
  struct Amounts {
    uint64_t entries = 0, bytes = 0;  // done
  };
  enum class Measure { kEntries, kBytes };

  // `done` is called by another thread. The tree is walked a second time, to know how much there is
  // to do.
  ImportProgress(const std::string& source, const WalkOptions& walk, Measure measure,
                 std::function<Amounts()> done);
  ~ImportProgress();
  ImportProgress(const ImportProgress&) = delete;
  ImportProgress& operator=(const ImportProgress&) = delete;

 private:
  void Run();
  void Show();

  const Measure measure_;
  const std::function<Amounts()> done_;
  ProgressLine line_{"import"};
  const Micros begun_;
  std::mutex mutex_;
  std::condition_variable wake_;
  std::atomic<bool> ended_ = false;
  std::atomic<uint64_t> total_ = 0;  // of what `measure_` says. 0: not known yet
  std::thread thread_, census_thread_;
};

}  // namespace jfs::cli

#endif  // CLI_IMPORT_IMPORT_PROGRESS_H_
