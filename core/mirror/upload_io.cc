#include "core/mirror/upload_io.h"

#include <algorithm>
#include <span>
#include <utility>

#include "core/base/concat.h"

namespace jfs::mirror {
namespace {

// During an outage, the log gets one warning in this time, not one for each call.
constexpr Duration kWarningPause = 60 * kSecond;

}  // namespace

void UploadIo::BeginStep(Micros now, OutboxEnd end, StateReader* state, WallMillis wall) {
  now_ = now;
  wall_ = wall;
  end_ = end;
  state_ = state;
}

UploadOutput UploadIo::EndStep() { return std::exchange(out_, UploadOutput()); }

bool UploadIo::CheckState(absl::Status status) {
  out_.fatal.Update(std::move(status));
  return state_ok();
}

void UploadIo::WakeAt(Micros at) { out_.next_deadline = std::min(out_.next_deadline, at); }

bool UploadIo::Due(Micros at) {
  if (now_ < at) WakeAt(at);
  return now_ >= at;
}

void UploadIo::Send(CallPurpose purpose, StoreRequest request, uint64_t batch, size_t rows) {
  PendingCall& call =
      Send(purpose, std::move(request), {.repeatable = true, .deadline = call_deadline_});
  call.batch = batch;
  call.rows = rows;
}

PendingCall& UploadIo::Send(CallPurpose purpose, StoreRequest request,
                            const ots::CallOptions& options) {
  const uint64_t token = next_token_++;
  out_.calls.push_back(
      {.token = CallToken(token), .request = std::move(request), .options = options});
  return in_flight_[token] = {.purpose = purpose, .sent_at = now_};
}

std::optional<PendingCall> UploadIo::TakeCall(CallToken token) {
  const auto node = in_flight_.extract(token.value);
  if (node.empty()) return std::nullopt;
  return node.mapped();
}

size_t UploadIo::InFlight(CallPurpose purpose) const {
  size_t count = 0;
  for (const auto& [token, call] : in_flight_) count += call.purpose == purpose ? 1 : 0;
  return count;
}

bool UploadIo::FenceBusy() const {
  return std::ranges::any_of(in_flight_,
                             [](const auto& one) { return IsAboutFence(one.second.purpose); });
}

void UploadIo::Succeeded() {
  status_.problem.clear();
  status_.last_success = now_;
}

void UploadIo::Failed(std::string_view doing, std::string_view problem) {
  ++status_.failures;
  status_.problem = Concat(doing, ": ", problem);
  if (last_warning_.has_value() && now_ < *last_warning_ + kWarningPause) return;
  last_warning_ = now_;
  Log(Event::Severity::kWarning, Concat(status_.problem, "; trying again"));
}

void UploadIo::Log(Event::Severity severity, std::string text) {
  out_.events.push_back({.severity = severity, .text = std::move(text)});
}

void UploadIo::ReportFence(const Fence& fence) {
  status_.revision = fence.revision;
  status_.mirrored = fence.last;
  if (fence.in_bucket()) {
    const Floor& floor = fence.slot.floor;
    status_.retained = {floor.position, floor.changed, fence.slot.stored - floor.stored};
  }
  status_.applied = fence.checkpoint;
  status_.complete = !fence.filling.has_value();
  status_.backfilled_rows = status_.backfill_total = 0;
  if (!fence.filling.has_value()) return;
  status_.backfilled_rows = fence.filling->rows;
  // A directory has a row and an entry, a file only an entry. Other rows are rare.
  status_.backfill_total =
      std::max(fence.filling->rows, 2 * fence.carried.directories + fence.carried.files);
}

void UploadIo::Refuse(const std::string& problem, Event::Severity severity) {
  status_.phase = UploadPhase::kRefused;
  status_.problem = problem;
  Log(severity, problem);
}

}  // namespace jfs::mirror
