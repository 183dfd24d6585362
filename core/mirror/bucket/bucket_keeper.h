#ifndef CORE_MIRROR_BUCKET_BUCKET_KEEPER_H_
#define CORE_MIRROR_BUCKET_BUCKET_KEEPER_H_

#include <cstdint>
#include <optional>
#include <string>

#include "core/base/planted_bug.h"
#include "core/base/time.h"
#include "core/mirror/bucket/bucket_ledger.h"
#include "core/mirror/bucket/checkpointer.h"
#include "core/mirror/bucket/retention.h"
#include "core/mirror/bucket/store_probe.h"
#include "core/mirror/bucket/sweeper.h"
#include "core/mirror/keeper.h"

namespace jfs::mirror {

// Probes the store, and routes responses to the parts that keep checkpoints and retention.
class BucketKeeper final : public Keeper {
 public:
  BucketKeeper(const UploadLimits& limits, const Writer& writer, PlantedBugs bugs, UploadIo* io);

  Ledger& ledger() override { return ledger_; }
  // A slot has a whole run.
  uint64_t part_bytes() const override { return UINT64_MAX; }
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
  void Probe(StoreProbe::Depth depth);
  void AdvanceProbe();

  const UploadLimits limits_;
  const std::string name_;  // of the writer
  const PlantedBugs bugs_;
  UploadIo* const io_;

  BucketLedger ledger_;
  std::optional<StoreProbe> probe_;
  // An operator may turn on versioning at any time, with which some stores ignore the condition.
  Micros next_probe_;
  std::optional<Checkpointer> checkpointer_;
  std::optional<Retention> retention_;
  std::optional<Sweeper> sweeper_;
};

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_BUCKET_BUCKET_KEEPER_H_
