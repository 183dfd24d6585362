#ifndef CORE_MIRROR_TABLESTORE_ROWS_TABLES_H_
#define CORE_MIRROR_TABLESTORE_ROWS_TABLES_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"

#include "core/mirror/io.h"
#include "core/mirror/journal.h"
#include "core/mirror/position.h"
#include "core/ots/requests.h"
#include "core/ots/row.h"

// The tables of a mirror and the keys and cells of their rows (docs/internals/formats/mirror.md).
namespace jfs::mirror {

// The fence and the journals. They have one partition key, so that they can change atomically.
inline constexpr std::string_view kJournalTable = "jfs_journal";
// The mirrored rows of the state, as of the checkpoint or later. Each copy has its own table. This
// is the table of copy 1.
inline constexpr std::string_view kDataTable = "jfs_data";

// Returns the name of the data table of a copy, and the other way round. CopyOfTable returns
// nothing for any other table.
std::string DataTableOf(uint64_t copy);
std::optional<uint64_t> CopyOfTable(std::string_view table);

// Returns the journal's table and the data table of a copy.
std::vector<ots::TableDefinition> TableDefinitions(uint64_t copy = 1);
// Returns a range that covers a whole table of a mirror.
ots::RangeRequest WholeTable(std::string_view table);
// Returns the partition key of fence and journal, for local transactions.
ots::KeyColumn JournalPartition();

// JournalTableKey returns any key of the journal table. `mirror` is the value of JournalPartition,
// except in rows that try out whether an instance writes atomically.
inline constexpr uint64_t kFenceKind = 0;
ots::PrimaryKey JournalTableKey(std::string_view mirror, uint64_t kind, uint64_t sequence,
                                uint64_t part);

// ---- Journal ----

ots::PrimaryKey JournalKey(uint64_t copy, uint64_t first, uint64_t part);
ots::Row EncodeJournalRow(const JournalRow& row);
absl::StatusOr<JournalRow> DecodeJournalRow(const ots::Row& row);

// ---- Data ----

// Returns the primary key of a row. It begins with a hash of the key, so that neighbours go to
// different partitions. If the key is too long for a column, the column ends with a digest, and a
// cell has the whole key.
ots::PrimaryKey DataKey(std::string_view key);
absl::StatusOr<DataRow> DecodeDataRow(const ots::Row& row);
// Returns the change that puts the row, unless the table has the same or a later position of it. A
// tombstone also replaces itself.
ots::RowChange TableChange(const DataRow& row);

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_TABLESTORE_ROWS_TABLES_H_
