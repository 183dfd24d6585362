#ifndef CORE_MIRROR_TABLESTORE_TABLESTORE_LEDGER_H_
#define CORE_MIRROR_TABLESTORE_TABLESTORE_LEDGER_H_

#include <optional>

#include "core/base/planted_bug.h"
#include "core/base/time.h"
#include "core/mirror/ledger.h"
#include "core/mirror/tablestore/rows/guarded_write.h"

namespace jfs::mirror {

// Every change is a PutRow of the whole fence that expects the previous revision. A row of the
// journal goes with it in a GuardedWrite.
class TablestoreLedger final : public Ledger {
 public:
  TablestoreLedger(const ots::CallOptions& options, PlantedBugs bugs)
      : options_(options), bugs_(bugs) {}

  AtomicWrites atomic_writes() const { return atomic_writes_; }
  void set_atomic_writes(AtomicWrites how) { atomic_writes_ = how; }

  NextCall Read() override;
  // Tablestore retains no earlier moments.
  Step Find(const Fence& fence, const RecoveryTarget&) override {
    return Result{.fence = ReadableCopy(fence)};
  }
  NextCall Write(const FenceChange& change) override;
  Step CheckLock(const Fence& fence) override;
  Step Continue(Micros now, const StoreOutcome& outcome) override;

 private:
  NextCall WriteRow(const ots::RowChange& change, bool once);
  Step ContinueAppend(const ots::Outcome& outcome);

  const ots::CallOptions options_;
  const PlantedBugs bugs_;
  AtomicWrites atomic_writes_ = AtomicWrites::kBatch;
  bool reading_ = false;
  std::optional<GuardedWrite> append_;
};

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_TABLESTORE_TABLESTORE_LEDGER_H_
