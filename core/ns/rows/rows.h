#ifndef CORE_NS_ROWS_ROWS_H_
#define CORE_NS_ROWS_ROWS_H_

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/base/status_macros.h"
#include "core/kv/view.h"
#include "core/kv/write_batch.h"
#include "core/ns/rows/entry_changes.h"
#include "core/ns/rows/keys.h"
#include "core/ns/rows/records.h"

namespace jfs::ns {

// Returns the error for a row that cannot be decoded. Either the disk is corrupt, or a newer
// version wrote the row. The node must not go on with it.
absl::Status CorruptRow(std::string_view key);

// Returns the value of a row, or nothing if there is none.
absl::StatusOr<std::optional<std::string>> ReadRow(const kv::View& view, std::string_view key);

struct CopiedRow {
  std::string key, value;
};
// Returns the first `limit` rows of [lower, upper), for a caller that changes them as it goes.
absl::StatusOr<std::vector<CopiedRow>> CopyRows(const kv::View& view, std::string_view lower,
                                                std::string_view upper, uint64_t limit);

// A decoded row, with its hash.
template <typename Record>
struct Hashed {
  Record record;
  uint64_t hash = 0;
};

// Returns nothing if there is no such row. A status is a read error or a corrupt row, and is
// terminal.
template <typename Record>
absl::StatusOr<std::optional<Hashed<Record>>> ReadRecord(const kv::View& view,
                                                         std::string_view key) {
  JFS_ASSIGN_OR_RETURN(const std::optional<std::string> value, ReadRow(view, key));
  if (!value.has_value()) return std::nullopt;
  Hashed<Record> row;
  if (!DecodeRecord(*value, &row.record)) return CorruptRow(key);
  row.hash = RowHash(key, *value);
  return row;
}

// Returns FailedPrecondition if a newer release has written the state, or if it is older than
// kVersion040.
absl::Status CheckSchema(const kv::View& view);

using EntryRow = Hashed<EntryRecord>;
absl::StatusOr<std::optional<EntryRow>> ReadEntry(const kv::View& view, InodeId directory,
                                                  std::string_view name);

// Returns nothing if no file has this id. A file in a deleted directory has a place until it is
// removed.
absl::StatusOr<std::optional<FilePlaceRecord>> ReadFilePlace(const kv::View& view, InodeId file);

// Reads block `index` of a file, from its record or from the block's own row. *row_hash is the hash
// of that row, or 0 if it has none.
absl::StatusOr<Block> ReadBlock(const kv::View& view, const FileRecord& file, uint64_t index,
                                uint64_t* row_hash);

// Writes rows into a batch, and keeps the sum of row hashes up to date. A caller that changes a row
// must know the old hash: it has read the row or has kept the hash.
class RowWriter {
 public:
  // `changes` gets to know what the rows were before. It may be null.
  RowWriter(kv::WriteBatch* batch, uint64_t* state_hash, EntryChanges* changes)
      : batch_(batch), hash_(state_hash), changes_(changes) {}

  // From here on `changes` gets to know what the rows were before.
  void Watch(EntryChanges* changes) { changes_ = changes; }

  // Write or remove one row. They return the hash of the new row, which the next change needs.
  uint64_t Insert(std::string_view key, std::string_view value);
  uint64_t Replace(std::string_view key, uint64_t old_hash, std::string_view value);
  void Remove(std::string_view key, uint64_t old_hash);

  // For index rows, which are neither hashed nor mirrored.
  kv::WriteBatch* batch() { return batch_; }

 private:
  void Write(const kv::WriteBatch::Change& change, bool exists);

  kv::WriteBatch* batch_;
  uint64_t* hash_;
  EntryChanges* changes_;
};

}  // namespace jfs::ns

#endif  // CORE_NS_ROWS_ROWS_H_
