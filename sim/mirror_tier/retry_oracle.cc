#include "sim/mirror_tier/retry_oracle.h"

#include <variant>

#include "core/mirror/bucket/layout.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {

void RetryOracle::AfterStep(Micros now, std::span<const mirror::CallEnded> ended,
                            std::span<const mirror::Call> calls,
                            const mirror::UploadStatus& status) {
  // With another phase, it may have given up the work that the request was for.
  const bool goes_on =
      status.phase == before_.phase && status.phase < mirror::UploadPhase::kRefused;
  for (const mirror::CallEnded& one : ended) {
    const auto request = in_flight_.extract(one.token);
    const auto* const outcome = std::get_if<mirror::ObjectOutcome>(&one.outcome);
    if (outcome == nullptr || outcome->kind != mirror::ObjectOutcome::Kind::kFailed) continue;
    using enum mirror::ObjectRequest::Kind;
    const auto& [kind, name] = request.mapped();
    // The probe repeats its requests on purpose, and reports when all have ended.
    if (name.starts_with(mirror::kProbeFolder)) continue;
    // Other requests run in parallel, or several kinds of work send them.
    if ((kind == kCreate && name.starts_with(mirror::kSlotFolder)) || kind == kDelete ||
        (kind == kList && name == mirror::kCheckpointFolder))
      failed_[request.mapped()] = now;
    if (goes_on && status.failures == before_.failures)
      Violate("progress", "no metric shows the failure of a request for " + name);
  }
  for (const mirror::Call& call : calls) {
    const auto* const request = std::get_if<mirror::ObjectRequest>(&call.request);
    if (request == nullptr) continue;
    const std::string& name = request->names.empty() ? request->name : request->names.front();
    const auto failed = failed_.find(in_flight_[call.token] = {request->kind, name});
    if (failed != failed_.end() && now < failed->second + least_pause_)
      Violate("cost", "no backoff follows the failure of a request for " + name);
  }
  before_ = status;
}

}  // namespace jfs::sim
