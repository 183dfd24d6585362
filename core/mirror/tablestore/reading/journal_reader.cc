#include "core/mirror/tablestore/reading/journal_reader.h"

#include <utility>

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/mirror/journal.h"

namespace jfs::mirror {
namespace {

std::string RowName(uint64_t first, uint64_t part) {
  return Concat("row (first ", first, ", part ", part, ") of table ", kJournalTable);
}

}  // namespace

JournalReader::JournalReader(const LoadLimits& limits, const Fence& sealed,
                             const JournalPlace& from, PlantedBugs bugs)
    : limits_(limits), sealed_(sealed), replay_(limits, sealed, from, bugs) {
  if (place().done < sealed_.last) next_ = JournalKey(sealed_.copy, place().run, 0);
}

std::optional<ots::RangeRequest> JournalReader::NextPage() const {
  if (!next_.has_value() || finished() || !read_.empty()) return std::nullopt;
  ots::RangeRequest range;
  range.table = std::string(kJournalTable);
  range.inclusive_start = *next_;
  range.exclusive_end = JournalKey(sealed_.copy, sealed_.last + 1, 0);
  return range;
}

absl::Status JournalReader::Add(const ots::RangePage& page) {
  for (const ots::Row& row : page.rows) {
    absl::StatusOr<JournalRow> decoded = DecodeJournalRow(row);
    if (!decoded.ok()) {
      return absl::DataLossError(
          Concat("table ", kJournalTable, ": ", ToStd(decoded.status().message())));
    }
    read_.push_back(*std::move(decoded));
  }
  next_ = page.next_start;
  return absl::OkStatus();
}

absl::StatusOr<std::optional<Chunk>> JournalReader::Take() {
  while (true) {
    JFS_ASSIGN_OR_RETURN(std::optional<Chunk> chunk, replay_.Take());
    if (chunk.has_value() || !replay_.needs_run()) return chunk;
    JFS_ASSIGN_OR_RETURN(const bool whole, PutRunTogether());
    if (!whole) return std::nullopt;
    JFS_RETURN_IF_ERROR(Unpack());
  }
}

absl::StatusOr<bool> JournalReader::PutRunTogether() {
  while (!read_.empty()) {
    const JournalRow row = std::move(read_.front());
    read_.pop_front();
    // A leader that was replaced may have left parts of an unfinished run. The next leader began
    // the run again with fewer parts.
    const bool left_over = !run_.has_value() && whole_parts_ > 0 && row.first == whole_first_ &&
                           row.part >= whole_parts_;
    if (left_over) continue;
    JFS_RETURN_IF_ERROR(AddPart(row));
    if (run_->collected == run_->parts) return true;
  }
  if (next_.has_value()) return false;
  return absl::DataLossError(
      run_.has_value()
          ? Concat(RowName(run_->first, run_->collected), " is missing: the run has ", run_->parts,
                   " parts, and the journal ends after ", run_->collected)
          : Concat(RowName(place().done + 1, 0), " is missing: the journal ends at sequence ",
                   place().done, ", and the fence says ", sealed_.last));
}

absl::Status JournalReader::AddPart(const JournalRow& row) {
  if (!run_.has_value()) {
    if (row.first != place().run) {
      return absl::DataLossError(Concat(RowName(place().run, 0),
                                        " is missing: the journal goes on ", "with ",
                                        RowName(row.first, row.part)));
    }
    if (row.part != 0) {
      return absl::DataLossError(
          Concat(RowName(row.first, 0), " is missing: there is part ", row.part, " of that run"));
    }
    if (row.parts == 0 || row.last < row.first || row.last > sealed_.last ||
        row.lineage > sealed_.lineage) {
      return absl::DataLossError(Concat(
          RowName(row.first, 0), " says: lineage ", row.lineage, ", last ", row.last, ", parts ",
          row.parts, ", which the fence contradicts (", FormatFence(sealed_), ")"));
    }
    run_ = Run{.first = row.first, .last = row.last, .parts = row.parts, .lineage = row.lineage};
  }
  if (row.first != run_->first || row.part != run_->collected) {
    return absl::DataLossError(
        Concat(RowName(run_->first, run_->collected), " is missing: the run has ", run_->parts,
               " parts, and the journal goes on with ", RowName(row.first, row.part)));
  }
  if (row.last != run_->last || row.parts != run_->parts || row.lineage != run_->lineage) {
    return absl::DataLossError(Concat(RowName(row.first, row.part), " is of another run (lineage ",
                                      row.lineage, ", last ", row.last, ", parts ", row.parts,
                                      ") than part 0 (lineage ", run_->lineage, ", last ",
                                      run_->last, ", parts ", run_->parts, ")"));
  }
  if (run_->packed.size() + row.bytes.size() > limits_.max_run_bytes) {
    return absl::DataLossError(Concat("the run that begins with ", RowName(run_->first, 0),
                                      " is longer than ", limits_.max_run_bytes, " bytes"));
  }
  run_->packed += row.bytes;
  ++run_->collected;
  return absl::OkStatus();
}

absl::Status JournalReader::Unpack() {
  const Run run = *std::move(run_);
  run_.reset();
  absl::StatusOr<std::vector<std::string>> rows = UnpackRun(run.packed, limits_.max_run_bytes);
  std::string name = Concat("the run that begins with ", RowName(run.first, 0));
  if (!rows.ok()) return absl::DataLossError(Concat(name, ": ", MessageOf(rows.status())));
  whole_first_ = run.first;
  whole_parts_ = run.parts;
  return replay_.Add({std::move(name), *std::move(rows), run.last, run.last + 1});
}

}  // namespace jfs::mirror
