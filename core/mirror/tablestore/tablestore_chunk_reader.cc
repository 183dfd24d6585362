#include "core/mirror/tablestore/tablestore_chunk_reader.h"

#include <variant>

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/ots/error.h"

namespace jfs::mirror {

TablestoreChunkReader::TablestoreChunkReader(const LoadLimits& limits, const Fence& sealed,
                                             const std::string& cursor, PlantedBugs bugs)
    : limits_(limits), sealed_(sealed), bugs_(bugs) {
  const std::optional<LoadPlace> place = DecodeCursor(cursor);
  CHECK(place.has_value()) << "cannot decode the replicated cursor of " << cursor.size()
                           << " bytes";
  if (const auto* data = std::get_if<DataPlace>(&*place)) {
    data_.emplace(limits, sealed, *data, bugs);
  } else {
    journal_.emplace(limits, sealed, std::get<JournalPlace>(*place), bugs);
  }
}

std::optional<ChunkReader::Read> TablestoreChunkReader::NextRead() {
  if (data_.has_value()) {
    const std::optional<TableSlices::Request> page = data_->StartPage();
    if (!page.has_value()) return std::nullopt;
    return Read{page->slice, ots::GetRange(page->range)};
  }
  const std::optional<ots::RangeRequest> range =
      journal_busy_ ? std::nullopt : journal_->NextPage();
  if (!range.has_value()) return std::nullopt;
  journal_busy_ = true;
  return Read{.request = ots::GetRange(*range)};
}

absl::StatusOr<ots::RangePage> TablestoreChunkReader::PageOf(const ots::Outcome& outcome) const {
  if (outcome.kind != ots::Outcome::Kind::kDone) {
    if (!ots::Is(outcome.error, ots::ErrorCode::kObjectNotExist)) {
      return absl::UnavailableError(outcome.problem);
    }
    return absl::NotFoundError(
        Concat("table ", data_.has_value() ? DataTableOf(sealed_.copy) : std::string(kJournalTable),
               " does not exist"));
  }
  absl::StatusOr<ots::RangePage> page = ots::ReadGetRange(outcome.body);
  if (!page.ok()) return absl::UnavailableError(page.status().message());
  return page;
}

absl::Status TablestoreChunkReader::Add(uint64_t tag, const StoreOutcome& outcome) {
  journal_busy_ = false;
  const absl::StatusOr<ots::RangePage> page = PageOf(std::get<ots::Outcome>(outcome));
  if (page.ok()) return data_.has_value() ? data_->Add(tag, *page) : journal_->Add(*page);
  if (data_.has_value()) data_->Repeat(tag);
  return page.status();
}

absl::StatusOr<std::optional<Chunk>> TablestoreChunkReader::Take() {
  if (data_.has_value()) {
    std::optional<Chunk> chunk = data_->Take();
    if (chunk.has_value() || !data_->finished()) return chunk;
    data_.reset();
    journal_.emplace(limits_, sealed_, JournalStart(sealed_), bugs_);
  }
  return journal_->Take();
}

std::optional<std::string> TablestoreChunkReader::end() const {
  if (!journal_.has_value() || !journal_->finished()) return std::nullopt;
  return journal_->place().Encode();
}

}  // namespace jfs::mirror
