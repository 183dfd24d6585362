#ifndef CORE_NS_API_CLUSTER_VERSION_H_
#define CORE_NS_API_CLUSTER_VERSION_H_

#include <cstdint>

// The cluster version says which commands a cluster may use, and with what effects
// (docs/operating/upgrades.md). A new cluster has the newest one. After that only FinalizeUpgrade
// raises it, so all masters apply a command alike, whichever release they run. A release adds at
// most one version, with a mark in the Fields of SetLimits and FinalizeUpgrade.
namespace jfs::ns {

// Of a finalized 0.4.0, which is the oldest cluster that this release can take over.
inline constexpr uint64_t kVersion040 = 6;
inline constexpr uint64_t kVersion050 = 19;
inline constexpr uint64_t kNewestVersion = kVersion050;

// What to do with a cluster that is older.
inline constexpr char kUpgradeAdvice[] =
    "Run 0.4.0 on all masters, run 'hdfs dfsadmin -finalizeUpgrade', stop this master with "
    "SIGTERM, and upgrade it then (docs/operating/upgrades.md)";

// Up to 0.4.0, the schema row and the handshakes had a number of their own, the feature level. From
// kVersion050 on they have the cluster version, which is why it skips to 19.
inline constexpr uint64_t kFeatureLevel040 = 17;
// What 0.4.0 announces, and what its state has once a migration has begun.
inline constexpr uint64_t kMigrationFeatureLevel = 18;

}  // namespace jfs::ns

#endif  // CORE_NS_API_CLUSTER_VERSION_H_
