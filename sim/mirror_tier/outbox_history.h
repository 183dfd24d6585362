#ifndef SIM_MIRROR_TIER_OUTBOX_HISTORY_H_
#define SIM_MIRROR_TIER_OUTBOX_HISTORY_H_

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "core/base/random.h"
#include "core/kv/memory_store.h"
#include "core/mirror/uploader.h"
#include "core/outbox/carried.h"
#include "core/outbox/outbox_row.h"

namespace jfs::sim {

// The history of a namespace, as in its outbox. Each entry has one to three mutations and changes a
// few rows.
class OutboxHistory {
 public:
  using Rows = kv::MemoryStore::Map;

  // `keys`: the number of different keys. A small number gives many overwrites.
  explicit OutboxHistory(uint64_t seed, uint64_t keys = 60) : random_(seed), keys_(keys) {}

  // Adds an entry with at most so many changed rows.
  void Grow(uint64_t changes);
  void GrowMany(int entries) {
    for (int i = 0; i < entries; ++i) Grow(random_.Between(1, 6));
  }

  // Begins a backfill: adds an entry that changes nothing, and begins the chain anew. Returns its
  // first sequence.
  uint64_t BeginBackfill();

  // Drops the entries after `sequence`. REQUIRES: an entry ends there, or it is 0.
  void CutAfter(uint64_t sequence) { entries_.resize(PlaceOf(sequence)); }
  // Later entries have this time.
  void set_wall(WallMillis wall) { wall_ = wall; }
  // Later entries depend on this seed instead.
  void Reseed(uint64_t seed) { random_ = Random(seed); }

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
  outbox::Carried carried() const;

 private:
  void Add(Entry entry);

  Random random_;
  const uint64_t keys_;
  WallMillis wall_;
  std::vector<Entry> entries_;
};

// What a leader reads that has the first `entries` of a history, and has trimmed its outbox up to
// the sequence `trimmed`.
class OutboxReader final : public mirror::StateReader {
 public:
  OutboxReader(const OutboxHistory& history, size_t entries, uint64_t trimmed)
      : entries_(history.entries().data(), entries), trimmed_(trimmed) {}

  mirror::OutboxEnd end() const;
  absl::Status ReadOutbox(uint64_t first, uint64_t max_bytes,
                          std::vector<std::string>* rows) override;
  absl::Status ReadRows(const std::string& after, uint32_t max_rows, uint64_t max_bytes,
                        std::vector<mirror::StateRow>* rows, bool* end) override;

 private:
  const std::span<const OutboxHistory::Entry> entries_;
  const uint64_t trimmed_;
};

}  // namespace jfs::sim

#endif  // SIM_MIRROR_TIER_OUTBOX_HISTORY_H_
