#ifndef CLI_ADMIN_OBJECT_HOLD_H_
#define CLI_ADMIN_OBJECT_HOLD_H_

#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <mutex>
#include <thread>

#include "net/hdfs/client/file_system.h"
#include "net/hdfs/result.h"

// Holds keep garbage collection from deleting objects. See ns::HoldObjects.
namespace jfs::cli {

uint64_t DrawHoldId();

// Places or replaces a hold. A duration of 0 releases it.
Result<void> HoldObjects(client::CallChannel* masters, uint64_t id, uint64_t since,
                         std::chrono::milliseconds duration);

// Holds all objects, garbage too, for as long as it lives. The hold is short and is renewed in the
// background, so it ends soon after the process is killed.
class RenewedHold {
 public:
  // Only this object may use `masters`. Returns when the first attempt is over.
  RenewedHold(client::CallChannel* masters, std::chrono::milliseconds duration);
  ~RenewedHold();
  RenewedHold(const RenewedHold&) = delete;
  RenewedHold& operator=(const RenewedHold&) = delete;

  // Returns a failure if the hold could not be placed, or has expired since.
  Result<void> Check() const;

 private:
  using Clock = std::chrono::steady_clock;

  void Renew();
  void KeepRenewing();

  client::CallChannel* const masters_;
  const std::chrono::milliseconds duration_;
  const uint64_t id_ = DrawHoldId();

  mutable std::mutex mutex_;  // guards all below
  std::condition_variable stop_requested_;
  bool stop_ = false;
  Clock::time_point expires_ = Clock::time_point::min();
  Failure last_failure_ = {.message = "the masters have not answered in time"};
  std::thread renewer_;  // only if the hold was placed
};

}  // namespace jfs::cli

#endif  // CLI_ADMIN_OBJECT_HOLD_H_
