#include "core/mirror/tablestore/tablestore.h"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <variant>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/base/planted_bug.h"
#include "core/mirror/chunk_reader.h"
#include "core/mirror/tablestore/reading/data_reader.h"
#include "core/mirror/tablestore/reading/journal_reader.h"
#include "core/mirror/tablestore/rows/terms.h"
#include "core/mirror/tablestore/tablestore_keeper.h"
#include "core/mirror/tablestore/tablestore_ledger.h"
#include "core/ots/error.h"

namespace jfs::mirror {
namespace {

// Reads the data table of a sealed mirror, several pages at once, and then its journal.
class TablestoreChunkReader final : public ChunkReader {
 public:
  TablestoreChunkReader(const LoadLimits& limits, const Fence& sealed, const std::string& cursor,
                        PlantedBugs bugs);

  std::optional<Read> NextRead() override;
  absl::Status Add(uint64_t tag, const StoreOutcome& outcome) override;
  absl::StatusOr<std::optional<Chunk>> Take() override;
  bool in_journal() const override { return journal_.has_value(); }
  std::optional<std::string> end() const override;

 private:
  absl::StatusOr<ots::RangePage> PageOf(const ots::Outcome& outcome) const;

  const LoadLimits limits_;
  const Fence sealed_;
  const PlantedBugs bugs_;
  std::optional<DataReader> data_;        // while the data table is read
  std::optional<JournalReader> journal_;  // afterwards
  bool journal_busy_ = false;
};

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

class TablestoreDestination final : public Destination {
 public:
  const Terms& terms() const override { return kTablestoreTerms; }
  bool IsSameSeal(const Fence& a, const Fence& b) const override {
    return a.state == b.state && a.cluster == b.cluster && a.lineage == b.lineage &&
           a.last == b.last && a.chain == b.chain && a.carried == b.carried &&
           a.checkpoint == b.checkpoint && a.checkpoint_chain == b.checkpoint_chain;
  }
  std::unique_ptr<Ledger> NewLedger(const ots::CallOptions& options,
                                    PlantedBugs bugs) const override {
    return std::make_unique<TablestoreLedger>(options, bugs);
  }
  std::unique_ptr<Keeper> NewKeeper(const UploadLimits& limits, const Writer& writer,
                                    PlantedBugs bugs, UploadIo* io) const override {
    return std::make_unique<TablestoreKeeper>(limits, writer, bugs, io);
  }
  std::unique_ptr<ChunkReader> NewChunkReader(const LoadLimits& limits, const Fence& sealed,
                                              const std::string& cursor,
                                              PlantedBugs bugs) const override {
    return std::make_unique<TablestoreChunkReader>(limits, sealed, cursor, bugs);
  }
};

constexpr TablestoreDestination kTablestoreDestination;

}  // namespace

const Destination& InTablestore() { return kTablestoreDestination; }

}  // namespace jfs::mirror
