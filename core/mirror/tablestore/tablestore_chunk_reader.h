#ifndef CORE_MIRROR_TABLESTORE_TABLESTORE_CHUNK_READER_H_
#define CORE_MIRROR_TABLESTORE_TABLESTORE_CHUNK_READER_H_

#include <cstdint>
#include <optional>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/base/planted_bug.h"
#include "core/mirror/chunk_reader.h"
#include "core/mirror/tablestore/data_reader.h"
#include "core/mirror/tablestore/journal_reader.h"

namespace jfs::mirror {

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

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_TABLESTORE_TABLESTORE_CHUNK_READER_H_
