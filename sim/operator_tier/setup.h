#ifndef SIM_OPERATOR_TIER_SETUP_H_
#define SIM_OPERATOR_TIER_SETUP_H_

#include "core/node/node.h"
#include "sim/cluster/run_config.h"
#include "sim/world/world.h"

namespace jfs::sim {

// What a seed decides before the first cluster is installed. Each choice is a call in the run's
// schedule. So the shrinker drops it like any other, and a new one changes no saved scenario.
struct Setup {
  static constexpr uint64_t kCaller = 101;

  // The chance of each choice below, in percent.
  struct Odds {
    uint64_t tuned = 35, dense_faults = 15, migration = 10, second_volume = 25, unfinalized = 15;
    uint64_t journal = 0, tablestore = 0, bucket = 0;
    uint64_t unsynced = 40;
  };

  // `config` must outlive the result.
  static Setup Choose(World* world, const RunConfig& config, const Odds& odds);

  // With `tuned`, these replace production's buffers, batches and pages by the seed's.
  void Tune(node::Config* master) const;
  void Tune(node::MirrorConfig* mirror) const;

  const RunConfig& config;
  bool tuned = false;
  bool dense_faults = false;   // each cluster has three masters, and most turns meet faults
  bool migration = false;      // production begins as the copy of an HDFS
  bool second_volume = false;  // for a second namespace
  bool unfinalized = false;    // production begins with the rules of the last release
  bool unsynced = false;       // the store is cached, and many writes end without a sync
  bool journal = false, tablestore = false, bucket = false;  // the mirror; with none, it is drawn
};

}  // namespace jfs::sim

#endif  // SIM_OPERATOR_TIER_SETUP_H_
