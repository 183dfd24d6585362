#ifndef CORE_NS_TABLES_HOLD_TABLE_H_
#define CORE_NS_TABLES_HOLD_TABLE_H_

#include <cstdint>
#include <map>
#include <string_view>

#include "core/base/time.h"
#include "core/ns/rows/records.h"
#include "core/ns/rows/rows.h"

namespace jfs::ns {

// Returns for how much longer a hold lasts. That is measured in log time, which no clock can speed
// up. A later lineage has another log, and keeps the promise through kInheritedHold.
uint64_t MillisLeft(const HoldRecord& hold, const CountersRecord& now);

// The holds on dead objects (HoldObjects), as rows and in memory. The rows are mirrored, so only a
// mutation may change them. An expired hold therefore keeps its row until the next Put.
class HoldTable {
 public:
  // Beyond Knob::kHolds, the oldest holds are merged into one with this id, which covers all that
  // they covered. It ends with the last of them, even if they are released earlier.
  static constexpr uint64_t kMergedId = UINT64_MAX;

  // Takes in a stored row. Returns false if it cannot be decoded.
  bool Restore(std::string_view key, std::string_view value);

  // Adds or replaces a hold, and removes all that have expired, which may include this one.
  void Put(uint64_t id, const HoldRecord& hold, const CountersRecord& now, RowWriter* rows);
  void Clear(RowWriter* rows);
  // Converts the holds of release 0.3.0, which end by the wall clock.
  void MoveToLogTime(const CountersRecord& now, RowWriter* rows);

  // By id, with expired ones.
  const std::map<uint64_t, HoldRecord>& holds() const { return holds_; }
  bool AnyActive(const CountersRecord& now) const;
  // Returns the time that kInheritedHold has left, or 0.
  uint64_t InheritedMillis(const CountersRecord& now) const;

 private:
  void Insert(uint64_t id, const HoldRecord& hold, RowWriter* rows);
  void Remove(uint64_t id, RowWriter* rows);
  void MergeOldest(const CountersRecord& now, RowWriter* rows);

  std::map<uint64_t, HoldRecord> holds_;
};

}  // namespace jfs::ns

#endif  // CORE_NS_TABLES_HOLD_TABLE_H_
