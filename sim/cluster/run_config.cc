#include "sim/cluster/run_config.h"

#include <algorithm>
#include <vector>

#include "absl/strings/str_cat.h"

#include "sim/world/world.h"

namespace jfs::sim {
namespace {

// Draws each setting by its own number, so that a new setting does not change the others.
class Swarm {
 public:
  explicit Swarm(uint64_t seed) : world_(seed, FaultSet(), nullptr) {}
  uint64_t Between(uint64_t setting, uint64_t low, uint64_t high) const {
    return world_.Between(Stream::kSwarm, DecisionKey::Of(setting), low, high);
  }
  uint64_t OneOf(uint64_t setting, const std::vector<uint64_t>& values) const {
    return values[Between(setting, 0, values.size() - 1)];
  }
  bool Coin(uint64_t setting) const { return Between(setting, 0, 1) == 1; }

 private:
  World world_;
};

constexpr uint64_t kUsuallyWaiting = 256 << 10;

void DrawNode(const Swarm& swarm, RunConfig& config) {
  raft::Config& raft = config.node.raft;
  raft.election_timeout = swarm.OneOf(100, {300, 500, 1000}) * kMillisecond;
  raft.heartbeat_interval = raft.election_timeout / swarm.OneOf(101, {5, 8, 10});
  if (swarm.Coin(150)) {
    config.election_timeouts = {300 * kMillisecond, 500 * kMillisecond, 1000 * kMillisecond};
    raft.heartbeat_interval = config.election_timeouts.front() / swarm.OneOf(101, {5, 8, 10});
  }
  raft.slow_disk = swarm.OneOf(102, {200, 500, 1000}) * kMillisecond;
  raft.spare_append_interval = swarm.OneOf(151, {0, 5, 40}) * kMillisecond;
  raft.append_bytes = swarm.OneOf(103, {256, 2048, 65536, 1 << 20});
  raft.in_flight_messages = swarm.OneOf(104, {1, 4, 64});
  raft.in_flight_bytes = swarm.OneOf(105, {4096, 65536, 8 << 20});
  raft.cached_bytes = swarm.OneOf(106, {16384, 65536, 262144, 64 << 20});
  raft.uncommitted_bytes = swarm.OneOf(107, {8192, 65536, 64 << 20});
  raft.unapplied_bytes = swarm.OneOf(108, {8192, 65536, 64 << 20});
  raft.unstable_bytes = swarm.OneOf(109, {16384, 65536, 64 << 20});
  raft.snapshot_pin_bytes = swarm.OneOf(110, {16384, 262144, 256 << 20});
  // Small enough for followers to fall behind the log.
  raft.trailing_bytes = swarm.OneOf(152, {2048, 32768, 1 << 20});

  log::Options& log = config.node.log;
  log.block_bytes = static_cast<uint32_t>(swarm.OneOf(111, {512, 512, 4096}));
  log.segment_bytes = swarm.OneOf(112, {64, 64, 128, 256}) << 10;
  log.spare_segments = static_cast<uint32_t>(swarm.Between(113, 1, 3));
  log.writes_in_flight = static_cast<uint32_t>(swarm.OneOf(114, {1, 2, 4}));

  node::Config& node = config.node;
  node.flush_after_log_bytes = log.segment_bytes * swarm.OneOf(115, {1, 2, 4});
  node.batch_bytes = swarm.OneOf(116, {512, 4096, 16384});
  node.batch_commands = static_cast<uint32_t>(swarm.OneOf(117, {1, 4, 128}));
  node.max_command_bytes = 8 << 10;
  node.apply_entries_per_step = static_cast<uint32_t>(swarm.OneOf(118, {1, 8, 256}));
  node.apply_commands_per_step = static_cast<uint32_t>(swarm.OneOf(296, {1, 16, 128}));
  if (swarm.Between(363, 0, 5) == 0) {
    node.apply_bytes_per_step = node.apply_row_bytes_per_step = 300;
    node.read_rows_per_step = 1;
  }
  node.snapshot_chunk_bytes = swarm.OneOf(119, {512, 4096, 65536});
  node.snapshot_chunks_in_flight = static_cast<uint32_t>(swarm.OneOf(120, {1, 2, 4}));
  node.snapshot_retry = swarm.OneOf(121, {300, 1000, 2000}) * kMillisecond;
  node.snapshot_timeout = swarm.OneOf(122, {5, 10, 20}) * kSecond;
  node.removal_delay = swarm.OneOf(391, {0, 3}) * kSecond;
  raft.promotion_delay = swarm.OneOf(392, {0, 2}) * kSecond;
  node.idle_watermark_delay = swarm.OneOf(123, {20, 200}) * kMillisecond;
  node.finish_deletes_rows = static_cast<uint32_t>(swarm.OneOf(124, {3, 20, 1000}));
  node.finish_deletes_interval = swarm.OneOf(125, {5, 50}) * kMillisecond;
  // Longer than any call or message lives, but short enough for rows to expire within a run.
  node.limits.retry_cache_millis = swarm.OneOf(126, {45'000, 600'000});
  // Short enough for leases to run out within a run, and for other clients to take files over
  // before that.
  node.file_leases.hard = swarm.OneOf(129, {10, 20}) * kSecond;
  node.file_leases.soft = swarm.OneOf(130, {3, 8}) * kSecond;
  node.limits.max_directory_items = swarm.OneOf(127, {12, 1048576});
  node.subtree_rows_per_step = static_cast<uint32_t>(swarm.OneOf(353, {1, 1, 4, 256}));
  node.directory_cache_size = swarm.OneOf(390, {1, 2, 3, 6});
  node.file_leases.release_files = swarm.OneOf(350, {1, 3, 500});
}

}  // namespace

namespace {

void DrawMirror(const Swarm& swarm, RunConfig& config) {
  TablestoreOptions& tablestore = config.tablestore;
  tablestore.latency_high = swarm.OneOf(260, {2, 20, 300}) * kMillisecond;
  tablestore.throttle = Ratio{1, static_cast<uint32_t>(swarm.OneOf(261, {5, 30, 200}))};
  tablestore.error = Ratio{1, static_cast<uint32_t>(swarm.OneOf(262, {8, 40, 200}))};
  tablestore.late = Ratio{1, static_cast<uint32_t>(swarm.OneOf(263, {8, 40, 200}))};
  tablestore.lost = Ratio{1, static_cast<uint32_t>(swarm.OneOf(264, {8, 40, 200}))};
  tablestore.partial = Ratio{1, static_cast<uint32_t>(swarm.OneOf(265, {3, 20, 200}))};
  tablestore.outage = Ratio{1, static_cast<uint32_t>(swarm.OneOf(266, {3, 8, 50}))};
  tablestore.late_bound = swarm.OneOf(267, {5, 30, 60}) * kSecond;
  tablestore.atomic_batches = swarm.Between(268, 0, 3) != 0;

  node::MirrorConfig& mirror = config.node.mirror;
  mirror.upload = config.upload;
  mirror.wait = config.upload && swarm.Between(283, 0, 3) == 0;
  mirror.instance = "simulated";
  mirror.endpoint = "http://simulated";
  // Small enough to be exceeded now and then in a run with a long outage.
  mirror.outbox_bytes = swarm.OneOf(270, {64 << 10, 1 << 20, 1 << 30});
  mirror::UploadLimits& upload = mirror.upload_limits;
  upload.run_bytes = swarm.OneOf(271, {500, 10'000, 1'000'000});
  upload.part_bytes = swarm.OneOf(272, {200, 2'000, 1'900'000});
  upload.apply_rows = static_cast<uint32_t>(swarm.OneOf(273, {2, 20, 200}));
  upload.apply_calls = static_cast<uint32_t>(swarm.OneOf(274, {1, 3, 8}));
  upload.memory_bytes = swarm.OneOf(275, {1'000, 20'000, 32 << 20});
  upload.keep_runs = swarm.OneOf(287, {0, 0, 3}) * kSecond;
  upload.touch_interval = kSecond;
  upload.retry_first = 200 * kMillisecond;
  upload.retry_longest = 3 * kSecond;
  upload.call_deadline = swarm.OneOf(276, {2, 10}) * kSecond;
  // Longer than any late request needs to take effect.
  upload.late_landing_bound = tablestore.late_bound + 30 * kSecond;
  upload.tombstone_interval = 3 * kSecond;
  upload.backfill_rows_per_second = swarm.OneOf(281, {20, 500, 20'000});
  upload.backfill_calls = static_cast<uint32_t>(swarm.OneOf(282, {1, 4}));
  mirror::LoadLimits& load = mirror.load_limits;
  load.quiet_time = 4 * kSecond;
  load.look_interval = 500 * kMillisecond;
  load.chunk_bytes = swarm.OneOf(277, {500, 4'000});
  load.chunk_rows = static_cast<uint32_t>(swarm.OneOf(278, {3, 30, 4096}));
  load.chunks_ahead = static_cast<uint32_t>(swarm.OneOf(279, {1, 4}));
  load.pages_at_once = static_cast<uint32_t>(swarm.OneOf(284, {1, 3, 8}));
  load.page_rows = static_cast<uint32_t>(swarm.OneOf(285, {4, 20, 5000}));
  load.window_bytes = swarm.OneOf(286, {1, 3'000, 32 << 20});
  load.retry_first = 200 * kMillisecond;
  load.retry_longest = 3 * kSecond;
  load.call_deadline = upload.call_deadline;
  mirror.recount_rows_per_step = static_cast<uint32_t>(swarm.OneOf(280, {5, 20'000}));
}

// Retention lasts seconds, and tables have a few rows.
void DrawBucketMirror(const Swarm& swarm, RunConfig& config) {
  config.upload = config.node.mirror.upload = config.node.mirror.bucket = true;
  const bool alone = config.options.part == Tier::kSlots;
  mirror::UploadLimits& upload = config.node.mirror.upload_limits;
  upload.append_interval = swarm.OneOf(370, {0, 10, 200}) * kMillisecond;
  upload.bucket = {
      .retention = swarm.OneOf(371, {0, 1, 1, 3, 3600}) * kSecond,
      .table_bytes =
          alone ? swarm.OneOf(372, {1, 100, 10'000}) : swarm.OneOf(372, {500, 4'000, 1 << 20}),
      .block_rows = static_cast<uint32_t>(alone ? swarm.OneOf(373, {1, 2, 1024})
                                                : swarm.OneOf(373, {4, 1024})),
      .checkpoint_pause = swarm.OneOf(374, {1, 10, 30}) * (alone ? 100 : 500) * kMillisecond,
      .checkpoint_slots = swarm.OneOf(375, {4, 20, 10'000}),
      .probe_interval = swarm.OneOf(376, {5, 3600}) * kSecond,
      .list_after = swarm.OneOf(377, {2, 60}) * kSecond};
  config.node.mirror.load_limits.tables_at_once = static_cast<uint32_t>(swarm.OneOf(378, {1, 4}));
  config.node.mirror.load_limits.slots_at_once = static_cast<uint32_t>(swarm.OneOf(379, {2, 32}));
  if (!alone) return;
  config.safety_time = swarm.Between(380, 1, 15) * kSecond;
  config.nemesis_interval = swarm.OneOf(381, {100, 500}) * kMillisecond;
  config.tablestore.late_bound = 8 * kSecond;
}

// Changes what was drawn for a run with Raft.
void DrawJournal(const Swarm& swarm, RunConfig& config) {
  config.upload = config.node.mirror.upload = true;
  config.journal_masters = static_cast<int>(swarm.OneOf(300, {1, 2, 3, 3, 4}));
  config.journal.page_rows = static_cast<uint32_t>(swarm.OneOf(301, {20, 200}));
  if (swarm.Between(340, 0, 1) == 0) {
    config.journal.lease = 3 * kSecond;
    config.journal.look_interval = 500 * kMillisecond;
  }
  config.begins_with_raft = swarm.Between(302, 0, 4) == 0;
  config.losses = swarm.Between(303, 0, 7) == 0 ? 1 : 0;
  config.node.raft.cached_bytes = 64 << 20;
  // The journal keeps its runs a little longer than this. They must expire within a run.
  config.node.limits.retry_cache_millis = swarm.OneOf(304, {35'000, 35'000, 600'000});
  // These runs are about changes of the leader, and each write costs a request to Tablestore.
  config.think_high = swarm.OneOf(305, {200, 1000, 2000, 3000}) * kMillisecond;
  config.operations = 100;
  // Each answer waits for requests to Tablestore. If those are slow, they must carry many rows.
  mirror::UploadLimits& upload = config.node.mirror.upload_limits;
  if (config.tablestore.latency_high >= 100 * kMillisecond) {
    upload.run_bytes = std::max<uint64_t>(upload.run_bytes, 100'000);
    upload.part_bytes = std::max<uint64_t>(upload.part_bytes, 10'000);
  } else if (config.tablestore.latency_high >= 20 * kMillisecond && config.data_servers > 0) {
    // Otherwise the clients, which retry twice a second, can ask for more than the journal takes.
    upload.part_bytes = std::max<uint64_t>(upload.part_bytes, 2'000);
    upload.run_bytes = std::max<uint64_t>(upload.run_bytes, 10'000);
  }
}

// By the seed's remainder, so that it is easy to choose a kind. The pinned seeds have other
// remainders.
void DrawStoreKind(const Swarm& swarm, uint64_t seed, BlockStoreOptions& blocks) {
  const uint64_t rest = seed % 20;
  if (rest == 6 || rest == 7) blocks.kind = BlockStoreOptions::Kind::kBucket;
  if (rest == 12 || rest == 13) blocks.kind = BlockStoreOptions::Kind::kDirectory;
  if (rest == 5 || rest == 7 || rest == 13)
    blocks.capacity = uint64_t{500} << swarm.Between(2950, 0, 8);
}

void MakeLimitsSmall(node::Config& node) {
  node.log.block_bytes = 4096;
  node.flush_after_log_bytes = node.log.segment_bytes = 8 * node.log.block_bytes;
  node.raft.trailing_bytes = std::min<uint64_t>(node.raft.trailing_bytes, 2048);
  node.finish_deletes_rows = 1;
  node.mirror.load_limits.chunk_rows = node.mirror.load_limits.chunks_ahead = 1;
  node.mirror.load_limits.page_rows = node.mirror.upload_limits.apply_rows = 2;
}

// Leaves out what the adapter of the last release does not convert.
void LimitToRelease(const Swarm& swarm, RunConfig& config) {
  config.data_servers = 0;
  config.tokens = config.snapshots = false;
  config.node.mirror.wait = false;
  config.backfill_after = 0;
  // A master with an empty disk then gets the first entries of the log, which may be too old.
  if (swarm.Between(351, 0, 2) == 0) {
    config.node.raft.trailing_bytes = 4 << 20;
    if (config.options.allowed.Has(FaultKind::kDiskLost)) config.faults.Add(FaultKind::kDiskLost);
  }
  // It ends the way back.
  config.clients_finalize = swarm.Between(352, 0, 3) == 0;
  for (const FaultKind fault :
       {FaultKind::kTablestoreGarbled, FaultKind::kStateRot, FaultKind::kStateError,
        FaultKind::kOldCopy, FaultKind::kLastDisk, FaultKind::kSmallLimit}) {
    config.faults.Remove(fault);
  }
}

}  // namespace

RunConfig WithJournal(RunConfig config) {
  config.nodes = config.journal_masters;
  config.node.journal = config.journal;
  // A change of the leader takes several times as long as with Raft.
  config.nemesis_interval *= 2;
  return config;
}

RunConfig DrawConfig(const RunOptions& options) {
  RunConfig config;
  config.options = options;
  const Swarm swarm(options.seed);
  for (int kind = 0; kind < kFaultKinds; ++kind) {
    const auto fault = static_cast<FaultKind>(kind);
    if (swarm.Coin(static_cast<uint64_t>(kind)) && options.allowed.Has(fault)) {
      config.faults.Add(fault);
    }
  }
  config.nodes = swarm.Between(200, 0, 4) == 0 ? 5 : 3;
  DrawNode(swarm, config);
  config.node.bugs = options.bugs;
  config.node.raft.check_invariants = options.core_checks;

  config.network.delay_high = swarm.OneOf(210, {200, 2'000, 20'000});
  config.network.drop = Ratio{1, static_cast<uint32_t>(swarm.OneOf(211, {20, 100, 500}))};
  config.network.duplicate = Ratio{1, static_cast<uint32_t>(swarm.OneOf(212, {10, 50, 200}))};
  config.network.reorder = Ratio{1, static_cast<uint32_t>(swarm.OneOf(213, {10, 50, 200}))};
  config.network.reset = Ratio{1, static_cast<uint32_t>(swarm.OneOf(214, {100, 500, 2000}))};
  config.network.corrupt = Ratio{1, static_cast<uint32_t>(swarm.OneOf(215, {100, 500, 2000}))};
  config.network.late = swarm.OneOf(216, {50, 500, 3000}) * kMillisecond;
  config.disk.latency_high = swarm.OneOf(220, {200, 1'000, 10'000});
  config.state.flush_high = swarm.OneOf(221, {10, 100, 500}) * kMillisecond;
  config.state.file_bytes = swarm.OneOf(222, {1 << 10, 8 << 10, 1 << 20});
  config.turn_high = swarm.OneOf(223, {20, 200, 2000});
  config.reply_high = swarm.OneOf(224, {20, 500});
  config.nemesis_rate = Ratio{1, static_cast<uint32_t>(swarm.OneOf(230, {20, 40, 80}))};
  config.send_crash = Ratio{1, static_cast<uint32_t>(swarm.OneOf(232, {200, 1000, 5000}))};
  config.nemesis_interval = swarm.OneOf(231, {250, 500, 1000}) * kMillisecond;

  // A third of the runs have no mirror, a third have one, and a third also lose their masters and
  // need it.
  const uint64_t mirror = swarm.Between(250, 0, 5);
  config.upload = mirror >= 2;
  if (mirror >= 4) config.losses = swarm.Between(251, 0, 2) == 0 ? 2 : 1;
  // The oracle does not see entries that leave the memory in the step that commits them. So there
  // must be room for all that can wait to be committed, at least for what is usual. A recovery
  // commits several chunks of some KiB at a time.
  raft::Config& raft = config.node.raft;
  const uint64_t waiting = config.losses > 0 ? kUsuallyWaiting : raft.uncommitted_bytes;
  raft.cached_bytes = std::max<uint64_t>(raft.cached_bytes, std::min(waiting, kUsuallyWaiting));
  DrawMirror(swarm, config);

  if (swarm.Coin(290)) config.data_servers = static_cast<int>(swarm.Between(291, 1, 4));
  BlockStoreOptions& blocks = config.blocks;
  blocks.latency_high = swarm.OneOf(292, {2, 50, 500}) * kMillisecond;
  blocks.late = Ratio{1, static_cast<uint32_t>(swarm.OneOf(293, {8, 40, 200}))};
  blocks.lost = Ratio{1, static_cast<uint32_t>(swarm.OneOf(294, {8, 40, 200}))};
  blocks.outage = Ratio{1, static_cast<uint32_t>(swarm.OneOf(295, {3, 8, 50}))};
  DrawStoreKind(swarm, options.seed, blocks);

  config.clients = static_cast<int>(swarm.Between(240, 2, 8));
  config.think_high = swarm.OneOf(241, {50, 200, 600}) * kMillisecond;
  config.client_timeout = swarm.OneOf(242, {500, 1000, 3000}) * kMillisecond;
  config.read_percent = static_cast<uint32_t>(swarm.OneOf(243, {10, 40, 60}));
  config.search_history = swarm.Between(244, 0, 49) == 0;
  config.safety_time = swarm.Between(245, 60, 75) * kSecond;
  config.loyal_reader = swarm.Between(246, 0, 3) == 0;
  config.follower_reads = swarm.Between(330, 0, 2) == 0;
  config.node.follower_reads.timeout = swarm.OneOf(331, {20, 500}) * kMillisecond;
  config.node.follower_reads.waiting = swarm.OneOf(332, {1, 10'000, 10'000});
  config.narrow_writers = static_cast<int>(swarm.OneOf(247, {0, 0, 0, 1}));
  config.tokens = swarm.Between(248, 0, options.backend == Backend::kOts ? 19 : 4) == 0;
  config.snapshots = swarm.Between(393, 0, 3) == 0;
  config.pounces = swarm.Between(233, 0, 2) == 0;
  if (swarm.Coin(310)) config.buggify = Buggify(options.seed);
  raft.buggify = config.node.log.buggify = config.node.mirror.upload_limits.buggify =
      config.buggify;
  const bool whole = !options.part;
  if (options.backend == Backend::kOts) {
    DrawJournal(swarm, config);
  } else if (whole) {
    DrawFocus(swarm.Between(311, 0, UINT64_MAX), &config);
  }
  if (options.backend == Backend::kOts || config.node.mirror.wait) {
    // Each answer waits for several requests to the mirror.
    config.client_timeout = std::max(config.client_timeout, 25 * config.tablestore.latency_high);
  }
  if (options.part) FitToTier(*options.part, swarm.Between(312, 0, UINT64_MAX), &config);
  if (options.part == Tier::kSlots || options.part == Tier::kOperator)
    DrawBucketMirror(swarm, config);
  if (whole && options.released == nullptr) {
    config.trash = swarm.Between(360, 0, 4) == 0;
    config.zones = swarm.Between(470, 0, 4) == 0;
    config.history = config.upload && swarm.Between(362, 0, 3) == 0;
  }
  if (options.small_limits) MakeLimitsSmall(config.node);
  config.disk.block_bytes = config.node.log.block_bytes;
  if (options.released != nullptr) LimitToRelease(swarm, config);
  return config;
}

std::string RunConfig::ToString() const {
  return absl::StrCat(
      options.backend == Backend::kOts
          ? absl::StrCat(journal_masters, " masters with the backend ots",
                         begins_with_raft ? ", after a cluster with raft" : "", "; for raft: ")
          : "",
      options.released != nullptr ? "mixed versions, " : "", nodes, " nodes, election timeout ",
      election_timeouts.empty() ? absl::StrCat(node.raft.election_timeout / kMillisecond, " ms")
                                : "drawn at each start",
      ", segments ", node.log.segment_bytes, " B in blocks of ", node.log.block_bytes,
      ", flush after ", node.flush_after_log_bytes, " B, cached ", node.raft.cached_bytes, " B, ",
      clients + narrow_writers, " clients", follower_reads ? ", reads from followers" : "",
      search_history ? ", history searched" : "", tokens ? ", tokens" : "",
      snapshots ? ", snapshots" : "", trash ? ", trash" : "", history ? ", history" : "",
      zones ? ", zones" : "",
      data_servers > 0 ? absl::StrCat(", ", data_servers, " data servers") : "",
      upload ? absl::StrCat(
                   ", mirror",
                   node.mirror.bucket
                       ? absl::StrCat(" for ", node.mirror.upload_limits.bucket.retention / kSecond,
                                      " s in a bucket")
                       : "",
                   node.mirror.wait ? " that answers wait for" : "", ", ", losses, " losses")
             : "",
      focus.empty() ? "" : ", focus on " + focus,
      "; faults: ", faults.empty() ? "none" : faults.ToString());
}

}  // namespace jfs::sim
