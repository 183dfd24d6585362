#ifndef CORE_MIRROR_BUCKET_BUCKET_LEDGER_H_
#define CORE_MIRROR_BUCKET_BUCKET_LEDGER_H_

#include <cstdint>
#include <optional>
#include <string>

#include "core/base/time.h"
#include "core/mirror/bucket/target_search.h"
#include "core/mirror/ledger.h"

namespace jfs::mirror {

// Revision n of the fence is the slot n, which is created if it is absent
// (docs/internals/formats/bucket-mirror.md has the rules).
//
// Only a plain success counts at once. After any other answer the caller reads the newest slot. Its
// header has the hash of its run, so an equal fence is the own slot.
class BucketLedger final : public Ledger {
 public:
  // `list_after`: see BucketLimits.
  BucketLedger(const ots::CallOptions& options, Duration list_after)
      : options_(options), list_after_(list_after) {}

  void Stamp(const Fence& before, WallMillis wall, FenceChange* change) const override;
  NextCall Read() override;
  Step Find(const Fence& fence, const RecoveryTarget& target) override;
  NextCall Write(const FenceChange& change) override;
  // A bucket has no locks.
  Step CheckLock(const Fence&) override { return Result{Result::Kind::kRefused}; }
  Step Continue(Micros now, const StoreOutcome& outcome) override;

 private:
  enum class Stage : uint8_t { kList, kReadNewest, kReadSound, kFind, kCreate, kVerify };

  NextCall Call(Stage stage, ObjectRequest request);
  Step Dispatch(Micros now, const ObjectOutcome& object);
  Step OnListed(Micros now, const ObjectOutcome& outcome);
  Step OnNewestRead(const ObjectOutcome& outcome);
  Step OnSoundRead(const ObjectOutcome& outcome);
  Step OnSearched(const ObjectOutcome& outcome);
  Step AfterFailedSearch(const Result& read);
  Step OnCreated(Micros now, const ObjectOutcome& outcome);

  const ots::CallOptions options_;
  const Duration list_after_;

  Stage stage_ = Stage::kList;
  uint64_t revision_ = 0;  // being read or created
  bool first_ = false;     // it is a first slot
  Micros succeeded_at_;
  std::string corruption_;  // of the newest slot
  Fence searched_;
  RecoveryTarget target_;
  std::optional<TargetSearch> search_;
  std::optional<std::string> search_failure_;  // while the newest slot is read again
};

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_BUCKET_BUCKET_LEDGER_H_
