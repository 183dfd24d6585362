#ifndef CORE_S3_ENV_H_
#define CORE_S3_ENV_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"

#include "core/base/monitor.h"
#include "core/base/time.h"
#include "core/s3/http.h"
#include "core/s3/signature.h"

namespace jfs::s3 {

// All that the client of a bucket gets from outside. storage/s3 implements it with threads and
// libcurl, and the simulator with fibers. Any thread may call any function.
class Env {
 public:
  // Ends the tasks of RunInBackground.
  virtual ~Env() = default;

  virtual Micros Now() = 0;  // monotonic
  virtual WallMillis WallNow() = 0;
  virtual uint64_t RandomNumber() = 0;
  virtual void Sleep(Duration time) = 0;

  virtual std::unique_ptr<Monitor> NewMonitor() = 0;
  // Tasks begin in their order.
  virtual void RunInBackground(std::function<void()> task) = 0;
  // Calls `task` with each number below `count`, on up to `threads` threads, and waits for all.
  virtual void RunInParallel(size_t count, size_t threads,
                             absl::FunctionRef<void(size_t)> task) = 0;

  // Returns another descriptor of the file, which closes with its last owner. Null if the process
  // has too many.
  virtual std::shared_ptr<const int> Duplicate(int fd) = 0;
  // Returns the number of bytes read, which is 0 at the end of the file and after an error.
  virtual size_t ReadFile(int fd, uint64_t offset, std::span<char> to) = 0;

  // Unavailable says why there are none.
  virtual absl::StatusOr<Credentials> GetCredentials() = 0;
  // The store has rejected them. Returns false if they are fixed, and a retry is pointless.
  virtual bool RefreshCredentials() = 0;
  virtual std::string CredentialSource() const = 0;

  // Sends the request and waits for the answer. Returns DeadlineExceeded or Unavailable if no
  // complete answer came, though the request may still take effect, and DataLoss if its file could
  // not be read. Adds the time in which bytes were moving to `*moving`, unless null.
  virtual absl::StatusOr<HttpAnswer> Exchange(const OutgoingRequest& request,
                                              const Deadline& deadline, Duration* moving) = 0;
  // Returns whether a request may still begin or go on at `when`.
  virtual bool MayGoOn(const Deadline& deadline, Micros when) const = 0;
};

}  // namespace jfs::s3

#endif  // CORE_S3_ENV_H_
