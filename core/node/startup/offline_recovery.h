#ifndef CORE_NODE_STARTUP_OFFLINE_RECOVERY_H_
#define CORE_NODE_STARTUP_OFFLINE_RECOVERY_H_

#include <cstdint>
#include <memory>
#include <vector>

#include "absl/status/statusor.h"

#include "core/kv/state_store.h"
#include "core/node/calls.h"
#include "core/node/io.h"
#include "core/node/mirror_coordinator.h"
#include "core/ns/namespace.h"

namespace jfs::node {

// Loads a mirror into an empty state store and recounts it, with the code of a leader but without a
// log or peers. Unless it is a clone, it seals the mirror first. Masters that begin with the result
// (founding.h) claim the mirror like any recovered cluster.
class OfflineRecovery {
 public:
  struct Options {
    MirrorConfig mirror;   // with `recovery`, and without `upload`
    ns::SetLimits limits;  // of the new cluster
    Duration store_timeout = 60 * kSecond;
  };

  // `store` must outlive the result.
  static absl::StatusOr<std::unique_ptr<OfflineRecovery>> Create(Options options,
                                                                 kv::StateStore* store, Micros now);

  // Start the calls in Output::mirror, and step again with an answer or at Output::next_deadline.
  //   DataLoss            the mirror is missing or corrupt, or lacks the target
  //   FailedPrecondition  a cluster keeps writing the mirror, which is not sealed
  //   Unavailable         the store has failed for `store_timeout`
  absl::StatusOr<Output> Step(Micros now, WallMillis wall, std::vector<MirrorAnswered> answers);

  bool finished() const { return state_->recovery().state == ns::RecoveryState::kFinished; }
  mirror::LoadStatus status() const;
  const ns::Namespace& state() const { return *state_; }

 private:
  OfflineRecovery(Options options, kv::StateStore* store, Micros now);
  absl::Status ApplyProposals();
  absl::Status CheckProgress(Micros now);

  const Options options_;
  kv::StateStore* const store_;
  std::unique_ptr<ns::Namespace> state_;
  uint64_t applied_ = 0;
  Calls calls_;
  JobTokens tokens_;
  MirrorCoordinator coordinator_;
  Micros store_answered_;
  Micros waiting_since_ = kNever;
};

}  // namespace jfs::node

#endif  // CORE_NODE_STARTUP_OFFLINE_RECOVERY_H_
