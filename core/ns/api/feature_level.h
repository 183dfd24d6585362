#ifndef CORE_NS_API_FEATURE_LEVEL_H_
#define CORE_NS_API_FEATURE_LEVEL_H_

#include <cstdint>

#include "core/ns/api/request.h"

// A feature level says which version of the software is needed (docs/operating/upgrades.md). A
// state has one, which only rises. A master does not open a state of a level that it does not know,
// and it cannot apply a command of such a level.
namespace jfs::ns {

inline constexpr uint64_t kFirstFeatureLevel = 1;
inline constexpr uint64_t kRecoveryFeatureLevel = 2;  // all that release 0.2.0 knows
inline constexpr uint64_t kContentsFeatureLevel = 3;
inline constexpr uint64_t kBackfillFeatureLevel = 4;
inline constexpr uint64_t kRenamesFeatureLevel = 5;  // namespaces with former names
inline constexpr uint64_t kWholeFeatureLevel = 6;    // MirrorRecord::whole
inline constexpr uint64_t kExactFeatureLevel = 7;    // kExactRules, storage types
inline constexpr uint64_t kTokensFeatureLevel = 8;
// Volumes that are bound to namespaces, holds, and block faults.
inline constexpr uint64_t kOwnershipFeatureLevel = 9;
inline constexpr uint64_t kIsolationFeatureLevel = 10;  // kIsolationRules
inline constexpr uint64_t kBucketFeatureLevel = 11;     // a mirror in a bucket
inline constexpr uint64_t kPolicyFeatureLevel = 12;     // storage policies
// Changes of the set of masters. Servers announce this level, but no state has it.
inline constexpr uint64_t kMembershipFeatureLevel = 13;
inline constexpr uint64_t kAuthorityFeatureLevel = 14;  // kAuthorityRules, AuthorityRecord
inline constexpr uint64_t kExtentFeatureLevel = 15;     // kExtentRules, Object::has_extras
inline constexpr uint64_t kSnapshotFeatureLevel = 16;   // kSnapshotRules
inline constexpr uint64_t kZoneFeatureLevel = 17;       // kZoneRules
inline constexpr uint64_t kMigrationFeatureLevel = 18;
inline constexpr uint64_t kKnownFeatureLevel = kMigrationFeatureLevel;

// Returns a level whose masters can all apply `operation`. It is kRecoveryFeatureLevel at least,
// because no older master was ever released.
uint64_t FeatureLevelOf(const Operation& operation);

}  // namespace jfs::ns

#endif  // CORE_NS_API_FEATURE_LEVEL_H_
