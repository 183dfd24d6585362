#ifndef CORE_NS_ROWS_INDEX_ROWS_H_
#define CORE_NS_ROWS_INDEX_ROWS_H_

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"

#include "core/kv/view.h"
#include "core/kv/write_batch.h"
#include "core/ns/api/request.h"
#include "core/ns/rows/records.h"

// Index rows are derived from the other rows, so that a master need not read all of those to start
// (docs/internals/formats/state.md, "Indexes"). They are not part of the state hash or of a mirror.
// Older versions ignore them. Statuses are read errors or corrupt rows.
namespace jfs::ns {

enum class IndexPrefix : char {
  kCalls = 'C',         // call id / 32, client -> where these calls are in the retry cache
  kSummary = 'M',       //                      -> IndexSummary
  kSubdirectory = 'S',  // parent, name, id     -> nothing
  kTotals = 'T',        // directory id         -> the totals of its subdirectories, if it has any
};
inline bool IsIndexKey(std::string_view key) {
  return !key.empty() && key[0] >= 'A' && key[0] <= 'Z';
}

// Sums over a directory and everything below it. All arithmetic is modulo 2^64, so that differences
// can be represented too.
struct RecursiveTotals {
  uint64_t directories = 0;  // the directory itself included
  uint64_t files = 0;
  uint64_t bytes = 0;
  uint64_t space = 0;  // bytes times replication
  // Directories that some users may not list and enter: owner, group or others lack READ_EXECUTE,
  // or there is an access ACL. If this is 0, a content summary need not check permissions.
  uint64_t restricted = 0;
  SnapshotCounts snapshots = {};

  RecursiveTotals& operator+=(const RecursiveTotals& other);
  RecursiveTotals& operator-=(const RecursiveTotals& other);
  friend bool operator==(const RecursiveTotals&, const RecursiveTotals&) = default;
};

// Returns what a directory and its files add to the totals, without its subdirectories.
RecursiveTotals OwnTotals(const DirectCounts& counts, uint16_t mode,
                          const DirectoryFeatures& features);

std::string TotalsKey(InodeId directory);
std::string EncodeTotals(const RecursiveTotals& below);
// Read and write the sum of the totals of a directory's subdirectories. Zero has no row.
absl::StatusOr<RecursiveTotals> ReadTotalsBelow(const kv::View& view, InodeId directory);
void WriteTotalsBelow(InodeId directory, const RecursiveTotals& below, kv::WriteBatch* batch);

// These keys sort by descending name, the order of HDFS's recursive permission checks.
std::string SubdirectoryKey(InodeId parent, std::string_view name, InodeId id);
// Returns the ids and names of at most `limit` subdirectories, the greatest name first. Unless
// `before` is empty, their names are less than it.
absl::StatusOr<std::vector<std::pair<InodeId, std::string>>> ReadSubdirectories(
    const kv::View& view, InodeId parent, std::string_view before, size_t limit);

struct RetryTotals {
  uint64_t rows = 0, bytes = 0;  // see RetryRowBytes
  uint64_t from_index = 0;       // no row has a lower log index
};

// Written with every change of the state.
struct IndexSummary {
  uint64_t state_hash = 0;  // of the state that the index rows describe
  RetryTotals retries = {};
  // Directories that are left out of their parents' totals, because they would close a cycle. Rows
  // that come from a mirror can form one until all of them are loaded.
  std::set<InodeId> detached = {};
};
inline constexpr std::string_view kSummaryKey = "M";

std::optional<IndexSummary> DecodeSummary(std::string_view value);
// Writes the row of the state hash, and the summary.
void WriteHashAndSummary(const IndexSummary& summary, kv::WriteBatch* batch);
// Returns the stored state hash, or 0 for an empty state.
absl::StatusOr<uint64_t> ReadStateHash(const kv::View& view);
// Returns nothing if the index rows are stale: a version without them has changed the state.
absl::StatusOr<std::optional<IndexSummary>> ReadSummary(const kv::View& view);
// Does the same, but returns FailedPrecondition then.
absl::StatusOr<IndexSummary> RequireSummary(const kv::View& view);

}  // namespace jfs::ns

#endif  // CORE_NS_ROWS_INDEX_ROWS_H_
