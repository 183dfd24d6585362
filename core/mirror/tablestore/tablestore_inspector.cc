#include "core/mirror/tablestore/tablestore_inspector.h"

#include <algorithm>
#include <optional>
#include <vector>

#include "core/base/status_macros.h"
#include "core/mirror/tablestore/rows/fence_row.h"
#include "core/mirror/tablestore/rows/run_reader.h"
#include "core/mirror/tablestore/rows/tables.h"

namespace jfs::mirror {
namespace {

// A page is unpacked at once, and a run can have a megabyte.
constexpr uint32_t kRunsInPage = 200;

}  // namespace

absl::StatusOr<Fence> TablestoreInspector::ReadFence() {
  JFS_ASSIGN_OR_RETURN(const std::string body, ask_(ots::GetRow(kJournalTable, FenceKey())));
  JFS_ASSIGN_OR_RETURN(const std::optional<ots::Row> row, ots::ReadGetRow(body));
  if (!row) return absl::NotFoundError("this Tablestore instance has no mirror");
  return DecodeFence(*row);
}

absl::StatusOr<uint64_t> TablestoreInspector::FindOldestRun(const Fence& fence) const {
  const uint64_t gap = std::max(gap_, fence.kept_after);
  ots::RangeRequest range;
  range.table = std::string(kJournalTable);
  range.inclusive_start = JournalKey(fence.copy, gap + 1, 0);
  range.exclusive_end = JournalKey(fence.copy, fence.last + 1, 0);
  range.limit = 1;
  while (gap < fence.last) {
    JFS_ASSIGN_OR_RETURN(const std::string body, ask_(ots::GetRange(range)));
    const absl::StatusOr<ots::RangePage> page = ots::ReadGetRange(body);
    if (!page.ok()) return absl::UnavailableError(page.status().message());
    for (const ots::Row& row : page->rows) {
      JFS_ASSIGN_OR_RETURN(const JournalRow part, DecodeJournalRow(row));
      // The first parts of the oldest run may be deleted already.
      if (part.part == 0) return part.first;
    }
    if (!page->next_start) break;
    range.inclusive_start = *page->next_start;
  }
  return fence.last + 1;
}

absl::Status TablestoreInspector::ScanJournal(const Fence& fence, uint64_t first, VisitRun visit) {
  if (first == 0) {
    JFS_ASSIGN_OR_RETURN(first, FindOldestRun(fence));
  }
  RunReader reader(fence.copy, first - 1, std::nullopt, kMaxRunBytes);
  while (reader.after() < fence.last) {
    JFS_ASSIGN_OR_RETURN(const std::string body, ask_(reader.NextPage(fence.last, kRunsInPage)));
    std::vector<JournalRun> runs;
    const absl::Status taken = reader.Take(body, &runs);
    // Runs beyond the checkpoint have changes that the data table lacks.
    if (absl::IsDataLoss(taken) && reader.after() < fence.checkpoint) gap_ = reader.after() + 1;
    JFS_RETURN_IF_ERROR(taken);
    for (const JournalRun& run : runs) JFS_RETURN_IF_ERROR(visit(run));
  }
  return absl::OkStatus();
}

absl::StatusOr<DataRow> TablestoreInspector::ReadBaseRow(const Fence& fence,
                                                         const std::string& key) {
  JFS_ASSIGN_OR_RETURN(const std::string body,
                       ask_(ots::GetRow(DataTableOf(fence.copy), DataKey(key))));
  JFS_ASSIGN_OR_RETURN(const std::optional<ots::Row> row, ots::ReadGetRow(body));
  if (!row) return DataRow{.key = key, .value = std::nullopt};
  return DecodeDataRow(*row);
}

absl::Status TablestoreInspector::ScanBase(const Fence& fence, VisitRows visit) {
  for (ots::RangeRequest range = WholeTable(DataTableOf(fence.copy));;) {
    JFS_ASSIGN_OR_RETURN(const std::string body, ask_(ots::GetRange(range)));
    JFS_ASSIGN_OR_RETURN(const ots::RangePage page, ots::ReadGetRange(body));
    std::vector<DataRow> rows;
    for (const ots::Row& row : page.rows) {
      JFS_ASSIGN_OR_RETURN(rows.emplace_back(), DecodeDataRow(row));
    }
    JFS_RETURN_IF_ERROR(visit(std::move(rows)));
    if (!page.next_start.has_value()) return absl::OkStatus();
    range.inclusive_start = *page.next_start;
  }
}

}  // namespace jfs::mirror
