#ifndef CORE_MIRROR_TABLESTORE_TABLESTORE_KEEPER_H_
#define CORE_MIRROR_TABLESTORE_TABLESTORE_KEEPER_H_

#include <cstdint>
#include <optional>

#include "core/base/planted_bug.h"
#include "core/mirror/keeper.h"
#include "core/mirror/tablestore/tablestore_ledger.h"
#include "core/mirror/tablestore/writing/backfiller.h"
#include "core/mirror/tablestore/writing/journal_trimmer.h"
#include "core/mirror/tablestore/writing/old_copies.h"
#include "core/mirror/tablestore/writing/preparation.h"
#include "core/mirror/tablestore/writing/table_writer.h"
#include "core/mirror/tablestore/writing/tombstones.h"

namespace jfs::mirror {

// Routes responses to the parts that keep the data table, and the results of one to the others.
class TablestoreKeeper final : public Keeper {
 public:
  TablestoreKeeper(const UploadLimits& limits, const Writer& writer, PlantedBugs bugs,
                   UploadIo* io);

  Ledger& ledger() override { return ledger_; }
  uint64_t part_bytes() const override { return limits_.part_bytes; }
  void Prepare(uint64_t copy, bool may_create) override;
  std::optional<Prepared> AdvancePreparation() override;
  void Start(const Fence& fence) override;
  Wishes wishes(const Fence& fence) const override;
  void Record(const Fence& fence, Fence* next) const override;
  void Advance(const Fence& fence, bool confirmed) override;
  void OnCommitted(const Fence& fence, const Commit& commit) override;
  void OnResponse(const Fence& fence, const PendingCall& call,
                  const StoreOutcome& outcome) override;

 private:
  void SendPreparationStep(std::optional<ots::Request> request);

  const UploadLimits limits_;
  const Writer writer_;
  UploadIo* const io_;

  TablestoreLedger ledger_;
  std::optional<Preparation> preparation_;
  uint64_t preparations_ = 0;
  TableWriter table_;
  JournalTrimmer trimmer_;
  TombstoneSweep tombstones_;
  Backfiller backfiller_;
  OldCopies old_copies_;
};

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_TABLESTORE_TABLESTORE_KEEPER_H_
