#include <algorithm>
#include <array>
#include <initializer_list>
#include <utility>

#include "core/base/random.h"
#include "sim/cluster/run_config.h"

namespace jfs::sim {
namespace {

void SwitchOn(std::initializer_list<FaultKind> faults, RunConfig& config) {
  for (const FaultKind fault : faults) {
    if (config.options.allowed.Has(fault)) config.faults.Add(fault);
  }
}

void DoWithoutMirror(RunConfig& config) {
  config.upload = config.node.mirror.upload = config.node.mirror.wait = false;
  config.losses = 0;
}

// Logs are short, so whoever falls behind needs a snapshot.
void FocusOnSnapshots(Random& random, RunConfig& config) {
  DoWithoutMirror(config);
  config.one_long_log = random.Chance(1, 2);
  if (config.one_long_log) SwitchOn({FaultKind::kStateSlow, FaultKind::kTransfer}, config);
  config.node.raft.trailing_bytes = 2048;
  config.node.log.block_bytes = 4096;
  config.node.flush_after_log_bytes = config.node.log.segment_bytes = 64 << 10;
}

// Leases run out while calls about them wait to be committed.
void FocusOnLeases(Random& random, RunConfig& config) {
  DoWithoutMirror(config);
  config.narrow_writers = 6;
  config.node.file_leases.hard = (random.Chance(1, 2) ? 20 : 400) * kMillisecond;
  config.node.file_leases.soft = config.node.file_leases.hard / 4;
  config.node.finish_deletes_interval = 300 * kMillisecond;
  config.network.delay_high = 40 * kMillisecond;
}

// Each writer comes back to its file again and again.
void FocusOnContents(Random& random, RunConfig& config) {
  DoWithoutMirror(config);
  config.data_servers = static_cast<int>(random.Between(2, 4));
  config.own_files = true;
  SwitchOn({FaultKind::kNetReset, FaultKind::kDataServerCrash}, config);
  config.blocks.latency_high = std::min(config.blocks.latency_high, 50 * kMillisecond);
}

// A backfill outlasts leaders and tombstones.
void FocusOnBackfills(Random& random, RunConfig& config) {
  config.upload = config.node.mirror.upload = true;
  config.node.mirror.wait = false;
  config.backfill_after = random.Between(15, 40) * kSecond;
  config.clients_begin_backfills = false;
  config.tablestore.late_bound = 2 * kSecond;
  mirror::UploadLimits& upload = config.node.mirror.upload_limits;
  upload.backfill_rows_per_second = 20;
  upload.call_deadline = 2 * kSecond;
  upload.late_landing_bound = 12 * kSecond;
}

void FocusOnRecoveries(Random&, RunConfig& config) {
  config.upload = config.node.mirror.upload = true;
  config.losses = 2;
  SwitchOn({FaultKind::kTablestoreLate}, config);
  config.tablestore.late = {1, 200};
  config.safety_time = 20 * kSecond;
  config.later_safety_time = 10 * kSecond;
  // See DrawConfig.
  config.node.raft.cached_bytes = 64 << 20;
}

// Tablestore's timeouts, and those that depend on them, as parts of a few seconds.
void ShortenTablestore(Random& random, RunConfig& config) {
  TablestoreOptions& tablestore = config.tablestore;
  tablestore.latency_high = (random.Chance(1, 2) ? 2 : 30) * kMillisecond;
  tablestore.outage_slot = kSecond / 2;
  tablestore.late_bound = tablestore.transaction_lifetime = 2 * kSecond;
  for (Ratio* const rate : {&tablestore.error, &tablestore.late, &tablestore.lost}) {
    rate->denominator = std::min(rate->denominator, 30u);
  }
  mirror::UploadLimits& upload = config.node.mirror.upload_limits;
  upload.call_deadline = (random.Chance(1, 2) ? 200 : 1000) * kMillisecond;
  upload.retry_longest = kSecond;
  upload.apply_delay = random.Chance(1, 2) ? 0 : random.Between(1, 500) * kMillisecond;
  upload.late_landing_bound = 6 * upload.touch_interval + upload.call_deadline + 4 * kSecond;
  config.node.mirror.load_limits.call_deadline = upload.call_deadline;
}

void FitToMirror(Random& random, RunConfig& config) {
  ShortenTablestore(random, config);
  config.safety_time = random.Between(500, 4000) * kMillisecond;
  config.nemesis_interval = 100 * kMillisecond;
  mirror::UploadLimits& upload = config.node.mirror.upload_limits;
  upload.run_bytes = random.Between(50, 1000);
  upload.part_bytes = random.Chance(1, 3) ? 90 : 1'900'000;
  upload.memory_bytes = random.Chance(1, 2) ? random.Between(0, 500) : 1 << 20;
  upload.backfill_rows_per_second = random.Chance(1, 2) ? 1 : 100;
  upload.keep_runs = std::min(upload.keep_runs, kSecond);
  // Some runs keep much in the journal, and some outlast the timers that remove things.
  config.tablestore.slow_data_table = random.Chance(1, 3);
  if (random.Chance(1, 10)) {
    upload.tombstone_interval = kSecond;
    config.safety_time = 3 * upload.late_landing_bound;
    config.nemesis_interval = kSecond;
  }
  mirror::LoadLimits& load = config.node.mirror.load_limits;
  load.quiet_time = 2 * kSecond;
  load.give_again = load.retry_longest = kSecond;
  upload.bucket.shares_clock = random.Chance(1, 3);
}

void FitToJournal(Random& random, RunConfig& config) {
  ShortenTablestore(random, config);
  config.journal_masters = static_cast<int>(random.Between(1, 3));
  config.journal.look_interval = config.journal.lease / 4;
  config.begins_with_raft = config.search_history = config.tokens = config.follower_reads = false;
  config.losses = config.data_servers = 0;
  config.clients = static_cast<int>(random.Between(0, 1));
  config.narrow_writers = 1;
  config.think_high = kSecond;
  config.client_timeout = kSecond;
  config.client_give_up_after = 2 * kSecond;
  config.node.file_leases = {.soft = kSecond / 2, .hard = kSecond};
  config.node.limits.retry_cache_millis = random.Chance(1, 3) ? 6'000 : 600'000;
  config.safety_time = config.longest_safety_time = random.Between(2, 8) * kSecond;
  config.nemesis_interval = 125 * kMillisecond;
  config.operations = 0;
  config.progress_writes = 1;
}

void FitToPipeline(Random& random, RunConfig& config) {
  config.data_servers = static_cast<int>(random.Between(1, 4));
  config.content_writers = random.Chance(1, 4) ? 2 : 1;
  config.content_readers = random.Between(0, 1);
  config.own_files = random.Chance(3, 4);
  config.think_high = 150 * kMillisecond;
  config.safety_time = random.Between(200, 1500) * kMillisecond * (config.snapshots ? 3 : 1);
  config.data_nemesis_interval = 100 * kMillisecond;
  config.blocks.latency_high = std::min(config.blocks.latency_high, 10 * kMillisecond);
  config.blocks.outage_slot = kSecond / 4;
}

constexpr std::array kFocuses = {
    std::pair("snapshots", &FocusOnSnapshots), std::pair("leases", &FocusOnLeases),
    std::pair("contents", &FocusOnContents), std::pair("backfills", &FocusOnBackfills),
    std::pair("recoveries", &FocusOnRecoveries)};

}  // namespace

void FitToTier(Tier tier, uint64_t draw, RunConfig* config) {
  Random random(draw);
  if (tier == Tier::kMirror || tier == Tier::kSlots) FitToMirror(random, *config);
  if (tier == Tier::kJournal) FitToJournal(random, *config);
  if (tier == Tier::kOperator) config->faults.Remove(FaultKind::kStoreUnfit);
  if (tier == Tier::kPipeline) FitToPipeline(random, *config);
}

void DrawFocus(uint64_t draw, RunConfig* config) {
  Random random(draw);
  if (random.Chance(1, 2)) return;
  // All else costs little in such a run.
  config->clients = 2;
  config->data_servers = config->narrow_writers = 0;
  config->think_high = 200 * kMillisecond;
  const auto& [name, apply] = kFocuses[random.Below(kFocuses.size())];
  config->focus = name;
  apply(random, *config);
}

}  // namespace jfs::sim
