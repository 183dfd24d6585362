#ifndef TESTS_MIRROR_WRITTEN_MIRROR_H_
#define TESTS_MIRROR_WRITTEN_MIRROR_H_

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "core/base/random.h"
#include "core/mirror/fence.h"
#include "core/mirror/journal.h"
#include "core/mirror/tablestore/rows/tables.h"
#include "core/outbox/outbox_row.h"
#include "sim/mirror_tier/outbox_history.h"
#include "tests/mirror/virtual_service.h"

// Writes mirrors row by row, without an uploader. So tests of the loader do not depend on the
// uploader.
namespace jfs::mirror {

using Rows = sim::OutboxHistory::Rows;
using History = sim::OutboxHistory;

// Describes the mirror that is written.
struct MirrorShape {
  uint64_t seed = 1;
  uint64_t lineage = 3;
  uint64_t term = 7;
  std::string cluster = "00c0ffee00c0ffee";
  // The largest number of entries in a run. The first `applied_runs` runs are applied. Some rows of
  // later entries are applied too, as if the writer had ended before it moved the checkpoint.
  uint64_t run_entries = 5;
  size_t applied_runs = 3;
  // The size of the parts of a packed run. Some runs also have parts of an earlier attempt.
  uint64_t part_bytes = 200;
  bool keep_applied_runs = false;  // not trimmed yet
};

// Creates the tables, and writes an open mirror of `history` into them. Returns its fence.
Fence WriteMirror(const History& history, const MirrorShape& shape, VirtualService* service);

Fence ReadFence(VirtualService* service);
// These write or delete a row without a condition.
void ForceFence(const Fence& fence, VirtualService* service);
void ForceRow(std::string_view table, const ots::Row& row, VirtualService* service);
void DeleteRow(std::string_view table, const ots::PrimaryKey& key, VirtualService* service);

}  // namespace jfs::mirror

#endif  // TESTS_MIRROR_WRITTEN_MIRROR_H_
