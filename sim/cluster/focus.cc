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
void FocusOnSnapshots(Random&, RunConfig& config) {
  DoWithoutMirror(config);
  config.node.raft.trailing_bytes = 2048;
  config.node.log.block_bytes = config.disk.block_bytes = 4096;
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

constexpr std::array kFocuses = {
    std::pair("snapshots", &FocusOnSnapshots), std::pair("leases", &FocusOnLeases),
    std::pair("contents", &FocusOnContents), std::pair("backfills", &FocusOnBackfills),
    std::pair("recoveries", &FocusOnRecoveries)};

}  // namespace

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
