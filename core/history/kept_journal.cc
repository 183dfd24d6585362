#include "core/history/kept_journal.h"

#include <vector>

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/mirror/journal.h"
#include "core/mirror/run_reader.h"

namespace jfs::history {
namespace {

// A page is unpacked at once, and a run can have a megabyte.
constexpr uint32_t kRunsInPage = 200;

}  // namespace

absl::StatusOr<KeptJournal> KeptJournal::Open(Ask ask, uint64_t gap, PlantedBugs bugs) {
  JFS_ASSIGN_OR_RETURN(const std::string body,
                       ask(ots::GetRow(mirror::kJournalTable, mirror::FenceKey())));
  JFS_ASSIGN_OR_RETURN(const std::optional<ots::Row> row, ots::ReadGetRow(body));
  if (!row) return absl::NotFoundError("this Tablestore instance has no mirror");
  JFS_ASSIGN_OR_RETURN(mirror::Fence fence, mirror::DecodeFence(*row));
  if (fence.filling) {
    return absl::FailedPreconditionError(
        "a backfill builds the mirror just now. The history begins anew with it");
  }
  return KeptJournal(std::move(ask), std::move(fence), gap, bugs);
}

absl::Status KeptJournal::Read(const Ask& ask,
                               absl::FunctionRef<absl::Status(const KeptJournal&)> read,
                               absl::FunctionRef<bool()> again, PlantedBugs bugs) {
  for (uint64_t gap = 0;;) {
    JFS_ASSIGN_OR_RETURN(const KeptJournal journal, Open(ask, gap, bugs));
    absl::Status status = read(journal);
    if (!absl::IsAborted(status) || !again()) return status;
    gap = journal.gap();
  }
}

absl::StatusOr<uint64_t> KeptJournal::FindOldestRun() const {
  ots::RangeRequest range;
  range.table = std::string(mirror::kJournalTable);
  range.inclusive_start = mirror::JournalKey(fence_.copy, gap_ + 1, 0);
  range.exclusive_end = mirror::JournalKey(fence_.copy, fence_.last + 1, 0);
  range.limit = 1;
  while (gap_ < fence_.last) {
    JFS_ASSIGN_OR_RETURN(const std::string body, ask_(ots::GetRange(range)));
    JFS_ASSIGN_OR_RETURN(const ots::RangePage page, ots::ReadGetRange(body));
    for (const ots::Row& row : page.rows) {
      JFS_ASSIGN_OR_RETURN(const mirror::JournalRow part, mirror::DecodeJournalRow(row));
      // The first parts of the oldest run may be deleted already.
      if (part.part == 0) return part.first;
    }
    if (!page.next_start) break;
    range.inclusive_start = *page.next_start;
  }
  return fence_.last + 1;
}

absl::Status KeptJournal::Scan(uint64_t run, Visit visit) const {
  if (run == 0) {
    JFS_ASSIGN_OR_RETURN(run, FindOldestRun());
  }
  mirror::RunReader reader(fence_.copy, run - 1, std::nullopt, mirror::kMaxRunBytes);
  while (reader.after() < fence_.last) {
    JFS_ASSIGN_OR_RETURN(const std::string body, ask_(reader.NextPage(fence_.last, kRunsInPage)));
    std::vector<mirror::JournalRun> runs;
    const absl::Status taken = reader.Take(body, &runs);
    if (absl::IsDataLoss(taken)) {
      // Runs beyond the checkpoint have changes that the data table lacks.
      if (reader.after() < fence_.checkpoint) gap_ = reader.after() + 1;
      return absl::AbortedError(taken.message());
    }
    JFS_RETURN_IF_ERROR(taken);
    for (const mirror::JournalRun& one : runs) {
      for (const outbox::OutboxRow& entry : one.rows) {
        JFS_RETURN_IF_ERROR(
            visit({mirror::PositionOf(one.lineage, entry.last), entry.wall, one.first}, entry));
      }
    }
  }
  return absl::OkStatus();
}

absl::StatusOr<mirror::DataRow> KeptJournal::ReadApplied(const std::string& key) const {
  JFS_ASSIGN_OR_RETURN(const std::string body,
                       ask_(ots::GetRow(mirror::DataTableOf(fence_.copy), mirror::DataKey(key))));
  JFS_ASSIGN_OR_RETURN(const std::optional<ots::Row> row, ots::ReadGetRow(body));
  if (!row) return mirror::DataRow{.key = key, .value = std::nullopt};
  return mirror::DecodeDataRow(*row);
}

absl::StatusOr<std::optional<std::string>> KeptJournal::ReadUnchanged(
    const std::string& key) const {
  JFS_ASSIGN_OR_RETURN(mirror::DataRow row, ReadApplied(key));
  if (mirror::SequenceOf(row.position) > fence_.last &&
      !bugs_.Has(PlantedBug::kM05HistoryTrustsNewerRow)) {
    return absl::AbortedError("the path has changed while the journal was read");
  }
  return std::move(row.value);
}

}  // namespace jfs::history
