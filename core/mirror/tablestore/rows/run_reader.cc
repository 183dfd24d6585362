#include "core/mirror/tablestore/rows/run_reader.h"

#include <utility>

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/mirror/journal.h"

namespace jfs::mirror {
ots::Request RunReader::NextPage(uint64_t last, uint32_t max_rows) {
  CHECK_LT(after_, last);
  asked_last_ = last;
  ots::RangeRequest range;
  range.table = std::string(kJournalTable);
  range.inclusive_start =
      next_.has_value()
          ? *next_
          : JournalKey(copy_, after_ + 1, partial_.has_value() ? partial_->part + 1 : 0);
  range.exclusive_end = JournalKey(copy_, last + 1, 0);
  range.limit = static_cast<int32_t>(max_rows);
  return ots::GetRange(range);
}

absl::Status RunReader::Take(const std::string& body, std::vector<JournalRun>* runs) {
  absl::StatusOr<ots::RangePage> page = ots::ReadGetRange(body);
  if (!page.ok()) return absl::UnavailableError(page.status().message());
  for (const ots::Row& row : page->rows) {
    JFS_ASSIGN_OR_RETURN(JournalRow decoded, DecodeJournalRow(row));
    JFS_RETURN_IF_ERROR(AddRow(std::move(decoded), runs));
  }
  next_ = std::move(page->next_start);
  if (!next_.has_value() && after_ < asked_last_) {
    return absl::DataLossError(Concat("the journal should have every run up to sequence ",
                                      asked_last_, " and has none that follows ", after_));
  }
  // The place of the next page is this reader's own again once all that was asked for is there.
  if (after_ >= asked_last_) next_.reset();
  return absl::OkStatus();
}

absl::Status RunReader::AddRow(JournalRow row, std::vector<JournalRun>* runs) {
  // A part that another writer left behind: it began the same run in more parts, then lost the
  // fence.
  if (row.first <= after_) return absl::OkStatus();
  const uint64_t part = partial_.has_value() ? partial_->part + 1 : 0;
  if (row.first != after_ + 1 || row.part != part) {
    return absl::DataLossError(Concat("the journal has a run that begins at sequence ", row.first,
                                      ", part ", row.part, ", where sequence ", after_ + 1,
                                      ", part ", part, " should follow"));
  }
  if (partial_.has_value()) {
    if (row.last != partial_->last || row.parts != partial_->parts ||
        row.lineage != partial_->lineage) {
      return absl::DataLossError(Concat("parts ", part - 1, " and ", part,
                                        " of the journal run of sequence ", row.first,
                                        " are not of one run"));
    }
    partial_->bytes += row.bytes;
    row.bytes = std::move(partial_->bytes);
  }
  if (row.part + 1 < row.parts) {
    partial_ = std::move(row);
    return absl::OkStatus();
  }
  partial_.reset();
  JFS_ASSIGN_OR_RETURN(const std::vector<std::string> rows, UnpackRun(row.bytes, max_run_bytes_));
  if (outbox::OutboxRow first;
      !chain_.has_value() && !rows.empty() && outbox::DecodeOutboxRow(rows.front(), &first)) {
    chain_ = first.previous_chain;
  }
  JournalRun run{
      .first = row.first, .last = row.last, .chain = chain_.value_or(0), .lineage = row.lineage};
  JFS_RETURN_IF_ERROR(DecodeRun(rows, row.first, &run.chain, &run.rows));
  if (run.rows.empty() || run.rows.back().last != row.last) {
    return absl::DataLossError(Concat("the journal run of sequence ", row.first,
                                      " does not end at ", row.last, ", as its key says"));
  }
  after_ = row.last;
  chain_ = run.chain;
  runs->push_back(std::move(run));
  return absl::OkStatus();
}

}  // namespace jfs::mirror
