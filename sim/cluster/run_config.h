#ifndef SIM_CLUSTER_RUN_CONFIG_H_
#define SIM_CLUSTER_RUN_CONFIG_H_

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/planted_bug.h"
#include "core/base/time.h"
#include "core/node/node.h"
#include "sim/block_store/block_store.h"
#include "sim/disk/virtual_disk.h"
#include "sim/master/master.h"
#include "sim/network/network.h"
#include "sim/state/state_device.h"
#include "sim/tablestore/tablestore.h"
#include "sim/world/fault.h"
#include "sim/world/recipe.h"
#include "sim/world/schedule.h"

namespace jfs::sim {

// Where the log of a cluster is: on the disks of its masters, or in Tablestore.
enum class Backend : uint8_t { kRaft, kOts };

// A kind of run: Raft alone; whole clusters with the backend raft or ots, or with mixed versions;
// or one part of the system.
enum class Tier : uint8_t {
  kRaft,
  kCluster,
  kOts,
  kMixed,
  kNamespace,
  kMirror,
  kJournal,
  kPipeline,
  kBucket,
  kSlots,     // as kMirror, in a bucket
  kOperator,  // several clusters, and an operator who follows the manual
  kDirectory,
  kMigration,
};
inline constexpr std::array<std::string_view, 13> kTierNames = {
    "raft",     "cluster", "ots",   "mixed",    "namespace", "mirror",   "journal",
    "pipeline", "bucket",  "slots", "operator", "directory", "migration"};
constexpr std::string_view NameOf(Tier tier) { return kTierNames[static_cast<size_t>(tier)]; }

// What the caller decides about a run. Everything else follows from the seed.
struct RunOptions {
  uint64_t seed = 1;
  std::vector<Branch> branches;  // see Recipe
  Backend backend = Backend::kRaft;
  std::optional<Tier> part;  // set: the run is no ordinary cluster
  // Set: the cluster begins with masters of the last release, and an operator changes their version
  // again and again (upgrader.h). Only with Backend::kRaft.
  MasterFactory released = nullptr;
  // Faults that may occur. The seed chooses among them.
  FaultSet allowed = FaultSet::All();
  PlantedBugs bugs;
  // If false, core does not check its own invariants, and a failed CHECK ends only the process that
  // it is in. This shows which oracles see a planted bug without help.
  bool core_checks = true;
  // Allows destroying faults from the first moment, not only after the cluster has formed.
  bool destroy_unformed = false;
  // Segments, pages and chunks are so small that a few calls fill them. For the shrinker.
  bool small_limits = false;
  // Set: the run is a replay, with these calls and faults in place of those of the seed.
  std::optional<Schedule> schedule;
};

// Everything that distinguishes one run from another, drawn from the seed: which faults occur, how
// often, and how the nodes are configured. Each fault is off in about half of the seeds.
struct RunConfig {
  RunOptions options;
  FaultSet faults;
  std::string focus;  // see DrawFocus; empty: none
  int nodes = 3;
  node::Config node;                        // without decision
  std::vector<Duration> election_timeouts;  // see ProcessOptions
  bool one_long_log = false;  // the last master has entries where others need a snapshot
  NetworkOptions network;
  DiskOptions disk;
  StateOptions state;
  Duration turn_high = 200;
  Duration reply_high = 100;

  // Time between rounds of the nemesis, and how likely each kind is to strike a node in a round.
  Duration nemesis_interval = 500 * kMillisecond;
  Duration data_nemesis_interval = 500 * kMillisecond;
  Ratio nemesis_rate{1, 40};
  Ratio send_crash{1, 1000};
  bool pounces = false;  // see Nemesis::Pounce
  Buggify buggify;       // of the data servers; `node` has the same ones

  // What the cluster is told about the mirror. If `upload` is false, this run has no Tablestore.
  bool upload = false;
  // How often all masters are lost for good and another cluster recovers the tree.
  int losses = 0;
  TablestoreOptions tablestore;
  // How long faults strike a cluster that recovers, and the limit for the whole recovery.
  Duration recovery_danger = 30 * kSecond;
  Duration recovery_bound = 600 * kSecond;
  Duration later_safety_time = 20 * kSecond;

  // With Backend::kOts: the masters, and whether they go on with the mirror of a cluster with Raft.
  // After one of the `losses`, masters with Raft go on.
  int journal_masters = 3;
  mirror::FollowLimits journal;
  bool begins_with_raft = false;

  // Without data servers, files have no contents.
  int data_servers = 0;
  uint64_t content_writers = 5, content_readers = 2;
  BlockStoreOptions blocks;

  int clients = 4;
  Duration think_high = 300 * kMillisecond;
  Duration client_timeout = 2 * kSecond;
  Duration client_give_up_after = 20 * kSecond;
  uint32_t read_percent = 40;
  bool follower_reads = false;                         // half of the clients read from any master
  bool loyal_reader = false;                           // one more client: see LoyalReader
  int narrow_writers = 0;                              // more clients: see NarrowWriter
  bool tokens = false;                                 // two more clients: see TokenUser
  bool snapshots = false;                              // one more client: see SnapshotUser
  bool own_files = false;                              // see ContentWriter
  bool trash = false, history = false, zones = false;  // see Maintenance
  // An operator begins one backfill at this time. 0: never.
  Duration backfill_after = 0;
  bool clients_begin_backfills = true;
  bool clients_finalize = false;  // the upgrade
  bool search_history = false;    // small histories are also checked by search

  // The safety phase lasts at least this long. It goes on until this many operations are
  // acknowledged, up to the longest time.
  Duration safety_time = 60 * kSecond;
  uint64_t operations = 300;
  Duration longest_safety_time = 240 * kSecond;
  // Limits for a healed majority: for making progress, and then for coming to rest.
  uint64_t progress_writes = 20;
  Duration progress_bound = 60 * kSecond;
  Duration rest_bound = 60 * kSecond;

  // Returns one line for people.
  std::string ToString() const;
};

RunConfig DrawConfig(const RunOptions& options);
// Some situations need five or six settings at once, and independent draws hardly ever give that.
// This changes a drawn configuration so that one part of the system is busy all the time. `draw` is
// a random number; half of them change nothing.
void DrawFocus(uint64_t draw, RunConfig* config);
// Makes a drawn configuration that of a small tier: few clients, a short time and dense faults.
void FitToTier(Tier tier, uint64_t draw, RunConfig* config);
// Returns the configuration for a cluster of this run whose log is in Tablestore.
RunConfig WithJournal(RunConfig config);

}  // namespace jfs::sim

#endif  // SIM_CLUSTER_RUN_CONFIG_H_
