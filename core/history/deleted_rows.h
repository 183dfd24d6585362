#ifndef CORE_HISTORY_DELETED_ROWS_H_
#define CORE_HISTORY_DELETED_ROWS_H_

#include <cstdint>

#include "absl/status/statusor.h"

#include "core/history/deletion_start.h"
#include "core/history/kept_journal.h"
#include "core/history/path_history.h"
#include "core/kv/memory_store.h"

namespace jfs::history {

// Returns the rows of what a deletion has removed: the entry of the event, and all directories,
// entries, blocks and extended attributes below it, also those that have gone since `start`.
//
// The masters remove these rows in steps, after they have answered. Returns Aborted if the journal
// does not have the last step yet, and ResourceExhausted if the rows need more than `most_bytes`.
// REQUIRES: the event is of the kind kDeleted.
absl::StatusOr<kv::MemoryStore> ReadDeletedRows(const KeptJournal& journal,
                                                const PathEvent& deletion,
                                                const DeletionStart& start, uint64_t most_bytes);

}  // namespace jfs::history

#endif  // CORE_HISTORY_DELETED_ROWS_H_
