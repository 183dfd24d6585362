#ifndef CORE_MIRROR_TABLESTORE_ROWS_RUN_READER_H_
#define CORE_MIRROR_TABLESTORE_ROWS_RUN_READER_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"

#include "core/mirror/journal.h"
#include "core/mirror/tablestore/rows/tables.h"
#include "core/ots/requests.h"
#include "core/outbox/outbox_row.h"

namespace jfs::mirror {

// Reads runs from the journal, one page at a time, and checks that they follow each other. Runs up
// to the fence's last sequence do not change.
class RunReader {
 public:
  // Begins after sequence `after` of a copy, which is the end of a run; `chain` is the chain there.
  // Without it, the first run is believed. Refuses runs that would be longer than `max_run_bytes`
  // unpacked.
  RunReader(uint64_t copy, uint64_t after, std::optional<uint64_t> chain, uint64_t max_run_bytes)
      : copy_(copy), after_(after), chain_(chain), max_run_bytes_(max_run_bytes) {}

  // Returns the request for the next page of runs up to `last`, with at most `max_rows` rows.
  // REQUIRES: after() < last.
  ots::Request NextPage(uint64_t last, uint32_t max_rows);
  // Takes the answer, and appends the runs that are complete now. Returns DataLoss if the journal
  // contradicts itself or a run is missing. Returns Unavailable if the answer cannot be read:
  // request the page again.
  absl::Status Take(const std::string& body, std::vector<JournalRun>* runs);

  // Returns the sequence up to which everything has been read.
  uint64_t after() const { return after_; }

 private:
  absl::Status AddRow(JournalRow row, std::vector<JournalRun>* runs);

  const uint64_t copy_;
  uint64_t after_ = 0;
  std::optional<uint64_t> chain_;
  const uint64_t max_run_bytes_;
  uint64_t asked_last_ = 0;
  std::optional<ots::PrimaryKey> next_;  // where the next page starts, if the last one said so
  std::optional<JournalRow> partial_;    // a run whose parts [0, part] are here
};

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_TABLESTORE_ROWS_RUN_READER_H_
