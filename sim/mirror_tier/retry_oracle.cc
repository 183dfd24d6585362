#include "sim/mirror_tier/retry_oracle.h"

#include <variant>

#include "core/base/concat.h"
#include "core/mirror/bucket/layout.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

std::string SummarizeRequest(const mirror::ObjectRequest& request) {
  constexpr const char* kVerbs[] = {"create", "read", "list", "delete"};
  return Concat(kVerbs[static_cast<int>(request.kind)], " ",
                request.names.empty() ? request.name : request.names.front());
}

}  // namespace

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
    const std::string& text = request.mapped();
    // The probe repeats its requests on purpose, and reports when all have ended.
    if (text.find(mirror::kProbeFolder) != std::string::npos) continue;
    // Other requests run in parallel, or several kinds of work send them.
    if (text.starts_with(Concat("create ", mirror::kSlotFolder)) || text.starts_with("delete") ||
        text.starts_with(Concat("list ", mirror::kCheckpointFolder)))
      failed_[text] = now;
    if (goes_on && status.failures == before_.failures)
      Violate("progress", "no metric shows the failure to " + text);
  }
  for (const mirror::Call& call : calls) {
    const auto* const request = std::get_if<mirror::ObjectRequest>(&call.request);
    if (request == nullptr) continue;
    const auto failed = failed_.find(in_flight_[call.token] = SummarizeRequest(*request));
    if (failed != failed_.end() && now < failed->second + least_pause_)
      Violate("cost", Concat("no backoff follows the failure to ", failed->first));
  }
  before_ = status;
}

}  // namespace jfs::sim
