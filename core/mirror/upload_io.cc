#include "core/mirror/upload_io.h"

#include <algorithm>
#include <span>
#include <utility>

#include "core/base/concat.h"
#include "core/mirror/tables.h"
#include "core/ots/error.h"

namespace jfs::mirror {
namespace {

// During an outage, the log gets one warning in this time, not one for each call.
constexpr Duration kWarningPause = 60 * kSecond;

}  // namespace

void UploadIo::BeginStep(Micros now, OutboxEnd end, StateReader* state) {
  now_ = now;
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

void UploadIo::Send(CallPurpose purpose, ots::Request request) {
  Send(purpose, std::move(request), {.repeatable = true, .deadline = call_deadline_});
}

PendingCall& UploadIo::Send(CallPurpose purpose, ots::Request request,
                            const ots::CallOptions& options) {
  const uint64_t token = next_token_++;
  out_.calls.push_back(
      {.token = CallToken(token), .request = std::move(request), .options = options});
  return in_flight_[token] = {.purpose = purpose, .sent_at = now_};
}

void UploadIo::SendRows(CallPurpose purpose, uint64_t copy, uint64_t batch,
                        std::vector<ots::RowChange> rows) {
  const ots::TableChanges changes{.table = DataTableOf(copy), .rows = std::move(rows)};
  PendingCall& call = Send(purpose, ots::BatchWriteRow(std::span(&changes, 1)),
                           {.repeatable = true, .deadline = call_deadline_});
  call.batch = batch;
  call.rows = changes.rows.size();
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
  return InFlight(CallPurpose::kWriteFence) > 0 || InFlight(CallPurpose::kReadFence) > 0 ||
         InFlight(CallPurpose::kTakeFence) > 0;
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
  status_.mirrored = fence.last;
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

std::vector<bool> RowsWritten(const ots::Outcome& outcome, size_t rows, PlantedBugs bugs,
                              std::string* problem) {
  std::vector<bool> done(rows, false);
  *problem = outcome.problem;
  if (outcome.kind != ots::Outcome::Kind::kDone) return done;
  const absl::StatusOr<std::vector<std::vector<ots::RowResult>>> tables =
      ots::ReadBatchWriteRow(outcome.body);
  if (!tables.ok()) {
    *problem = MessageOf(tables.status());
    return done;
  }
  if (tables->size() != 1 || tables->front().size() != rows) {
    *problem = "BatchWriteRow: the answer is not about the rows that were sent";
    return done;
  }
  for (size_t i = 0; i < rows; ++i) {
    const ots::RowResult& row = tables->front()[i];
    // If the condition failed, the table has the same or a later position: the row is done.
    done[i] = !row.has_value() || ots::Is(*row, ots::ErrorCode::kConditionCheckFail) ||
              bugs.Has(PlantedBug::kA04PartialBatchIgnored);
    if (!done[i]) *problem = FormatError(*row);
  }
  return done;
}

}  // namespace jfs::mirror
