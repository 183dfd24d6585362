#ifndef CORE_MIRROR_JOURNAL_H_
#define CORE_MIRROR_JOURNAL_H_

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"

#include "core/outbox/outbox_row.h"

// Packs runs of outbox rows for the journal. A packed run is one zstd frame with the number of rows
// as a varint, then each row as bytes (core/base/codec.h).
namespace jfs::mirror {

// The default limit for an unpacked run. It is larger than any log entry, and so than any outbox
// row.
inline constexpr uint64_t kMaxRunBytes = uint64_t{1} << 30;

// One part of a run of mutations; most runs have one. `first` is the first sequence of the run.
struct JournalRow {
  uint64_t first = 0, last = 0;
  uint64_t part = 0, parts = 1;
  uint64_t lineage = 0;
  uint64_t copy = 1;  // the kind of the row
  std::string bytes;  // of the packed run, journal.h
  friend bool operator==(const JournalRow&, const JournalRow&) = default;
};
// A complete run of the journal with its decoded outbox rows. It has at least one.
struct JournalRun {
  uint64_t first = 0, last = 0;
  uint64_t chain = 0;  // after it
  uint64_t lineage = 0;
  std::vector<outbox::OutboxRow> rows;
};

// Decodes the outbox rows of a run and checks their chain. The rows must begin at sequence `first`,
// and `*chain` must be the chain before them. Sets `*chain` to the chain after them. Returns
// DataLoss if a row does not follow the previous one, and names it.
absl::Status DecodeRun(const std::vector<std::string>& rows, uint64_t first, uint64_t* chain,
                       std::vector<outbox::OutboxRow>* decoded);

std::string PackRun(std::span<const std::string> rows);
// Returns DataLoss if the bytes are not a whole run, or would be longer than `max_bytes` unpacked.
// Never allocates more than that.
absl::StatusOr<std::vector<std::string>> UnpackRun(std::string_view packed, uint64_t max_bytes);

// Cuts a packed run into parts of at most `part_bytes`. Returns at least one part.
std::vector<std::string_view> CutIntoParts(std::string_view packed, uint64_t part_bytes);

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_JOURNAL_H_
