#include "core/mirror/tablestore/rows/journal_survey.h"

#include <algorithm>
#include <span>
#include <string>

#include "core/base/status_macros.h"
#include "core/mirror/tablestore/rows/fence_row.h"
#include "core/mirror/tablestore/rows/row_reader.h"
#include "core/mirror/tablestore/rows/tables.h"

namespace jfs::mirror {
namespace {

// Takes a row of which one column was read.
std::optional<int64_t> WrittenAt(const ots::Row& row) {
  return row.cells.empty() ? std::nullopt : row.cells.front().timestamp;
}

}  // namespace

JournalSurvey::JournalSurvey(const Fence& fence, Duration retention, uint64_t needed)
    : retention_millis_(static_cast<int64_t>(retention / kMillisecond)), done_(fence.last == 0) {
  range_.table = std::string(kJournalTable);
  range_.inclusive_start = JournalKey(fence.copy, 0, 0);
  range_.exclusive_end = JournalKey(fence.copy, std::min(fence.last, needed) + 1, 0);
  range_.columns = {"last"};
}

ots::Request JournalSurvey::Next() const {
  if (horizon_millis_.has_value()) return ots::GetRange(range_);
  // The leader has just written the fence, so that has Tablestore's time.
  const std::string revision = "revision";
  return ots::GetRow(kJournalTable, FenceKey(), std::span(&revision, 1));
}

absl::Status JournalSurvey::Ended(const ots::Outcome& outcome, WallMillis wall) {
  if (outcome.kind != ots::Outcome::Kind::kDone) return absl::UnavailableError(outcome.problem);
  if (!horizon_millis_.has_value()) {
    JFS_ASSIGN_OR_RETURN(const std::optional<ots::Row> fence, ots::ReadGetRow(outcome.body));
    const int64_t theirs = fence.has_value() ? WrittenAt(*fence).value_or(0) : 0;
    horizon_millis_ = std::min(theirs, static_cast<int64_t>(wall.value)) - retention_millis_;
    return absl::OkStatus();
  }
  JFS_ASSIGN_OR_RETURN(const ots::RangePage page, ots::ReadGetRange(outcome.body));
  for (const ots::Row& row : page.rows) {
    if (WrittenAt(row).value_or(INT64_MAX) > *horizon_millis_) {
      done_ = true;
      return absl::OkStatus();
    }
    // The retention of a run begins when the next one is appended.
    RowReader in(row, "a journal row");
    in.KeyText("mirror");
    in.KeyNumber("kind");
    const uint64_t first = in.KeyNumber("sequence");
    if (in.status().ok() && first > 0) expired_ = first - 1;
  }
  done_ = !page.next_start.has_value();
  if (!done_) range_.inclusive_start = *page.next_start;
  return absl::OkStatus();
}

}  // namespace jfs::mirror
