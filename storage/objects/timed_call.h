#ifndef STORAGE_OBJECTS_TIMED_CALL_H_
#define STORAGE_OBJECTS_TIMED_CALL_H_

#include <functional>
#include <future>
#include <mutex>
#include <optional>

#include "absl/status/status.h"

#include "core/base/time.h"

namespace jfs::storage {

// Gives a timeout to calls that cannot be interrupted, such as those to a share whose server is
// down. Runs one call at a time, so calls that hang do not pile up. Any thread may call Run.
class TimedCall {
 public:
  // Returns the result of `call`, or nothing if it takes too long. Then the call goes on in the
  // background, also after this object is destroyed. So it must own all that it uses.
  std::optional<absl::Status> Run(Duration timeout, std::function<absl::Status()> call);

 private:
  std::mutex mutex_;
  std::future<absl::Status> running_;  // guarded by mutex_
};

}  // namespace jfs::storage

#endif  // STORAGE_OBJECTS_TIMED_CALL_H_
