#ifndef CORE_MIRROR_TABLESTORE_READING_JOURNAL_READER_H_
#define CORE_MIRROR_TABLESTORE_READING_JOURNAL_READER_H_

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/base/planted_bug.h"
#include "core/mirror/loader.h"
#include "core/mirror/replay.h"
#include "core/mirror/tablestore/rows/tables.h"
#include "core/ots/requests.h"

namespace jfs::mirror {

// Reads the journal table of a sealed mirror from a place on, and puts the parts of its runs
// together for a Replay. All errors are DataLoss, and name the row.
//
// REQUIRES: the writer's runs follow each other, and its checkpoint is the end of a run.
class JournalReader {
 public:
  JournalReader(const LoadLimits& limits, const Fence& sealed, const JournalPlace& from,
                PlantedBugs bugs);

  // Returns the next page to request, or nothing if the journal is read or enough is read ahead.
  std::optional<ots::RangeRequest> NextPage() const;
  // Adds a page.
  absl::Status Add(const ots::RangePage& page);
  // Returns the next complete chunk, if enough has been read for one.
  absl::StatusOr<std::optional<Chunk>> Take();
  // Returns whether everything up to the fence's last sequence was read, verified and taken.
  bool finished() const { return replay_.finished(); }
  // Returns where the last chunk ended. REQUIRES: finished().
  const JournalPlace& place() const { return replay_.place(); }

 private:
  // A run whose parts are being collected. The numbers come from part 0.
  struct Run {
    uint64_t first = 0, last = 0, parts = 0, lineage = 0;
    uint64_t collected = 0;
    std::string packed;
  };

  // Collects rows of the journal until a run is complete. Returns false if more pages are needed.
  absl::StatusOr<bool> PutRunTogether();
  absl::Status AddPart(const JournalRow& row);
  absl::Status Unpack();

  const LoadLimits limits_;
  const Fence sealed_;
  std::optional<ots::PrimaryKey> next_;         // start of the next page; unset at the range's end
  std::deque<JournalRow> read_;                 // rows that belong to no run yet
  std::optional<Run> run_;                      // being put together
  uint64_t whole_first_ = 0, whole_parts_ = 0;  // of the last complete run
  Replay replay_;
};

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_TABLESTORE_READING_JOURNAL_READER_H_
