#ifndef TESTS_MIRROR_WRITTEN_MIRROR_H_
#define TESTS_MIRROR_WRITTEN_MIRROR_H_

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "core/base/random.h"
#include "core/mirror/fence.h"
#include "core/mirror/journal.h"
#include "core/mirror/tables.h"
#include "core/outbox/outbox_row.h"
#include "tests/mirror/virtual_service.h"

// Writes mirrors row by row, without an uploader. So tests of the loader do not depend on the
// uploader.
namespace jfs::mirror {

using Rows = std::map<std::string, std::string>;

// The history of a namespace, as in its outbox. Each entry has one to three mutations and changes a
// few rows.
class History {
 public:
  // `keys`: the number of different keys. A small number gives many overwrites.
  explicit History(uint64_t seed, uint64_t keys = 60) : random_(seed), keys_(keys) {}

  // Adds an entry with at most so many changed rows.
  void Grow(uint64_t changes);
  void GrowMany(int entries) {
    for (int i = 0; i < entries; ++i) Grow(random_.Between(1, 6));
  }

  // Begins a backfill: adds an entry that changes nothing, and begins the chain anew. Returns its
  // first sequence.
  uint64_t BeginBackfill();

  struct Entry {
    outbox::OutboxRow row;
    std::string bytes;
    uint64_t chain = 0;  // after it
    Rows state;          // after it
  };
  const std::vector<Entry>& entries() const { return entries_; }
  // Returns the place of the entry that ends with `sequence`, counted from 1. Returns 0 for
  // sequence 0.
  size_t PlaceOf(uint64_t sequence) const;
  uint64_t last() const { return entries_.empty() ? 0 : entries_.back().row.last; }
  uint64_t chain() const { return entries_.empty() ? 0 : entries_.back().chain; }
  Rows state() const { return entries_.empty() ? Rows() : entries_.back().state; }
  Carried carried() const;

 private:
  void Add(Entry entry);

  Random random_;
  const uint64_t keys_;
  std::vector<Entry> entries_;
};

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
