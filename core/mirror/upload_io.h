#ifndef CORE_MIRROR_UPLOAD_IO_H_
#define CORE_MIRROR_UPLOAD_IO_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/mirror/ledger.h"
#include "core/mirror/uploader.h"

namespace jfs::mirror {

// Says which part of the uploader gets the response to a call.
enum class CallPurpose : uint8_t {
  kPrepare,
  kReadFence,
  kTakeFence,
  kWriteFence,
  kApply,
  kReadJournal,
  kTrim,
  kTombstones,
  kBackfill,
  kOldCopies,
  kCheckpoint,
  kRaiseFloor,
  kSweep,
};

inline bool IsAboutFence(CallPurpose purpose) {
  return purpose == CallPurpose::kReadFence || purpose == CallPurpose::kTakeFence ||
         purpose == CallPurpose::kWriteFence;
}

struct PendingCall {
  CallPurpose purpose = CallPurpose::kPrepare;
  Micros sent_at;
  uint64_t batch = 0;  // these two are for the part that has sent it
  size_t rows = 0;
};

// The world as the parts of an uploader see it: the inputs and the output of the current step, the
// calls in flight, and the status. It knows none of the parts, and outlives them.
class UploadIo {
 public:
  explicit UploadIo(Duration call_deadline) : call_deadline_(call_deadline) {}

  void BeginStep(Micros now, OutboxEnd end, StateReader* state, WallMillis wall = {});
  UploadOutput EndStep();

  Micros now() const { return now_; }
  WallMillis wall() const { return wall_; }
  OutboxEnd outbox_end() const { return end_; }
  StateReader& state() const { return *state_; }
  // Records the first failed read of the state as UploadOutput::fatal, and returns state_ok().
  bool CheckState(absl::Status status);
  bool state_ok() const { return out_.fatal.ok(); }

  // See Uploader::RetainAtLeast.
  Duration least_retention() const { return least_retention_; }
  bool expiry_paused() const { return expiry_paused_; }
  void RetainAtLeast(Duration retention, bool paused) {
    least_retention_ = retention;
    expiry_paused_ = paused;
  }

  void WakeAt(Micros at);
  // Returns whether `at` has come. If not, asks for a step at that time.
  bool Due(Micros at);

  // Without options, a call is repeatable and has the usual deadline.
  void Send(CallPurpose purpose, StoreRequest request, uint64_t batch = 0, size_t rows = 0);
  PendingCall& Send(CallPurpose purpose, StoreRequest request, const ots::CallOptions& options);
  void Send(CallPurpose purpose, Ledger::NextCall call) {
    Send(purpose, std::move(call.request), call.options);
  }
  // Removes a call from those in flight. Returns nothing if it was abandoned.
  std::optional<PendingCall> TakeCall(CallToken token);
  void AbandonCalls() { in_flight_.clear(); }
  size_t InFlight(CallPurpose purpose) const;
  // Returns whether a read or write of the fence is in flight. There is at most one.
  bool FenceBusy() const;

  // These report how a call went. Failures are logged at a limited rate.
  void Succeeded();
  void Failed(std::string_view doing, std::string_view problem);
  void Log(Event::Severity severity, std::string text);
  void ReportAdmitted() { out_.admitted = true; }
  void ReportProgress(uint64_t sequence) { out_.progress = sequence; }
  // Shows in the status how far the mirror goes.
  void ReportFence(const Fence& fence);

  // These stop the uploader for good, in phase kRefused or kDone.
  void Refuse(const std::string& problem, Event::Severity severity);
  void Finish() { status_.phase = UploadPhase::kDone; }
  bool stopped() const {
    return status_.phase == UploadPhase::kRefused || status_.phase == UploadPhase::kDone;
  }

  // Each part adds to its own counters. `phase` is valid only once stopped().
  UploadStatus& status() { return status_; }
  const UploadStatus& status() const { return status_; }

 private:
  const Duration call_deadline_;
  Duration least_retention_ = 0;
  bool expiry_paused_ = false;
  Micros now_;
  WallMillis wall_;
  OutboxEnd end_;
  StateReader* state_ = nullptr;
  UploadOutput out_;
  uint64_t next_token_ = 1;
  std::map<uint64_t, PendingCall> in_flight_;
  UploadStatus status_;
  std::optional<Micros> last_warning_;
};

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_UPLOAD_IO_H_
