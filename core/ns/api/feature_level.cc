#include "core/ns/api/feature_level.h"

#include <type_traits>
#include <variant>

namespace jfs::ns {
namespace {

static_assert(std::variant_size_v<Operation> == 75, "a new operation needs a new feature level");

template <typename Op>
uint64_t FindLevel(const Op& op) {
  if constexpr (kIsOneOf<Op, StoreBlock, EndBlockRecovery, DiscardObject>) {
    if (op.object.has_extras()) return kExtentFeatureLevel;
  } else if constexpr (kIsOneOf<Op, ClaimRecovered>) {
    if (op.skip != 0) return kAuthorityFeatureLevel;
  }
  if constexpr (kIsOneOf<Op, SetFencingToken, Supersede, Reinstate, SetSettings, DiscardObject>) {
    return kAuthorityFeatureLevel;
  } else if constexpr (kIsOneOf<Op, AllowSnapshots, CreateSnapshot, DeleteSnapshot, RenameSnapshot,
                                ScheduleSnapshots, RunSchedule, StoreCapture>) {
    return kSnapshotFeatureLevel;
  } else if constexpr (kIsOneOf<Op, SetStoragePolicy>) {
    return kPolicyFeatureLevel;
  } else if constexpr (kIsOneOf<Op, CreateZone, ReencryptZone, ReplaceEdeks>) {
    return kZoneFeatureLevel;
  } else if constexpr (kIsOneOf<Op, Migrate>) {
    return kMigrationFeatureLevel;
  } else if constexpr (kIsOneOf<Op, Create>) {
    if (op.key.has_value()) return kZoneFeatureLevel;
    return op.policy != StoragePolicy::kNone ? kPolicyFeatureLevel : kRecoveryFeatureLevel;
  } else if constexpr (kIsOneOf<Op, MirrorProgress>) {
    return op.floor.has_value() ? kBucketFeatureLevel : kRecoveryFeatureLevel;
  } else if constexpr (kIsOneOf<Op, BeginRecovery>) {
    return op.slot.empty() ? kRecoveryFeatureLevel : kBucketFeatureLevel;
  } else if constexpr (kIsOneOf<Op, ReleaseLease>) {
    return op.max_files != 0 ? kIsolationFeatureLevel : kRecoveryFeatureLevel;
  } else if constexpr (kIsOneOf<Op, Delete, Rename2>) {
    return op.subtree.top != 0 ? kIsolationFeatureLevel : kRecoveryFeatureLevel;
  } else if constexpr (kIsOneOf<Op, MarkBlock, MoveVolume, HoldObjects>) {
    return kOwnershipFeatureLevel;
  } else if constexpr (kIsOneOf<Op, OpenVolume>) {
    return op.ns != 0 ? kOwnershipFeatureLevel : kContentsFeatureLevel;
  } else if constexpr (kIsOneOf<Op, EndBlockRecovery>) {
    return op.forced ? kOwnershipFeatureLevel : kContentsFeatureLevel;
  } else if constexpr (kIsOneOf<Op, ReserveStamps, StoreBlock, ForgetObjects>) {
    return kContentsFeatureLevel;
  } else if constexpr (kIsOneOf<Op, AddBlock, Append, UpdatePipeline>) {
    return op.server.empty() ? kRecoveryFeatureLevel : kContentsFeatureLevel;
  } else if constexpr (kIsOneOf<Op, BeginLineage, BeginBackfill, FinishBackfill>) {
    return kBackfillFeatureLevel;
  } else if constexpr (kIsOneOf<Op, RenameNamespace>) {
    return kRenamesFeatureLevel;
  } else if constexpr (kIsOneOf<Op, SetMirror, ClaimRecovered>) {
    return op.whole ? kWholeFeatureLevel : kRecoveryFeatureLevel;
  } else if constexpr (kIsOneOf<Op, SetLimits, FinalizeUpgrade>) {
    if (op.rules >= kZoneRules) return kZoneFeatureLevel;
    if (op.rules >= kSnapshotRules) return kSnapshotFeatureLevel;
    if (op.rules >= kExtentRules) return kExtentFeatureLevel;
    if (op.rules >= kAuthorityRules) return kAuthorityFeatureLevel;
    if (op.rules >= kIsolationRules) return kIsolationFeatureLevel;
    return op.rules == kExactRules ? kExactFeatureLevel : kRecoveryFeatureLevel;
  } else if constexpr (kIsOneOf<Op, IssueToken, RenewToken, CancelToken>) {
    return kTokensFeatureLevel;
  } else if constexpr (kIsOneOf<Op, SetQuota>) {
    return op.storage_type != 0 ? kExactFeatureLevel : kRecoveryFeatureLevel;
  } else {
    return kRecoveryFeatureLevel;
  }
}

}  // namespace

uint64_t FeatureLevelOf(const Operation& operation) {
  return std::visit([](const auto& op) { return FindLevel(op); }, operation);
}

}  // namespace jfs::ns
