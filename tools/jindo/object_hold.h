#ifndef TOOLS_JINDO_OBJECT_HOLD_H_
#define TOOLS_JINDO_OBJECT_HOLD_H_

#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <mutex>
#include <thread>

#include "tools/jindo/answer.h"
#include "tools/jindo/file_system.h"

// Holds keep garbage collection from deleting objects. See ns::HoldObjects.
namespace jfs::tools {

uint64_t DrawHoldId();

// Places or replaces a hold. A duration of 0 releases it.
Outcome HoldObjects(CallChannel* masters, uint64_t id, uint64_t since,
                    std::chrono::milliseconds duration);

// Holds all objects, garbage too, for as long as it lives. The hold is short and is renewed in the
// background, so it ends soon after the process is killed.
class RenewedHold {
 public:
  // Only this object may use `masters`. Returns when the first attempt is over.
  RenewedHold(CallChannel* masters, std::chrono::milliseconds duration);
  ~RenewedHold();
  RenewedHold(const RenewedHold&) = delete;
  RenewedHold& operator=(const RenewedHold&) = delete;

  // Returns a failure if the hold could not be placed, or has expired since.
  Outcome Check() const;

 private:
  using Clock = std::chrono::steady_clock;

  void Renew();
  void KeepRenewing();

  CallChannel* const masters_;
  const std::chrono::milliseconds duration_;
  const uint64_t id_ = DrawHoldId();

  mutable std::mutex mutex_;  // guards all below
  std::condition_variable stop_requested_;
  bool stop_ = false;
  Clock::time_point expires_ = Clock::time_point::min();
  Failure last_failure_ = {.message = "the masters have not answered in time"};
  std::thread renewer_;  // only if the hold was placed
};

}  // namespace jfs::tools

#endif  // TOOLS_JINDO_OBJECT_HOLD_H_
