#include "sim/campaign/campaign.h"

#include <sys/time.h>

#include <algorithm>
#include <chrono>
#include <ostream>
#include <set>
#include <utility>

#include "absl/strings/str_format.h"

#include "core/base/codec.h"
#include "core/base/hash.h"
#include "sim/campaign/failure.h"
#include "sim/campaign/fault_matrix.h"
#include "sim/campaign/fork_pool.h"
#include "sim/campaign/splitter.h"

namespace jfs::sim {
namespace {

using Clock = std::chrono::steady_clock;

// For one seed, also under sanitizers.
constexpr int kMostCpuSeconds = 180;

uint64_t MicrosSince(Clock::time_point start) {
  return static_cast<uint64_t>(
      std::chrono::duration_cast<std::chrono::microseconds>(Clock::now() - start).count());
}

// What a child process reports about one seed.
struct Record {
  RunResult result;
  std::optional<Failure> failure;
  uint64_t branches = 0;
  uint64_t run_micros = 0;
};

std::string Encode(const Record& record) {
  std::string bytes;
  Encoder out(&bytes);
  const RunResult& result = record.result;
  EncodeFailure(record.failure, &out);
  out.U64(record.branches);
  for (const uint64_t count : result.probes.counts()) out.U64(count);
  out.U64(result.virtual_time.value);
  out.U64(result.events);
  out.U64(result.acknowledged);
  out.U64(result.fingerprint);
  out.U64(record.run_micros);
  out.U64(result.probes.overlaps().size());
  for (const auto& [procedure, fault, mirror] : result.probes.overlaps()) {
    out.Bytes(procedure);
    out.Bytes(fault);
    out.Bytes(mirror);
  }
  for (const std::string& pair : result.probes.pairs()) out.Bytes(pair);
  return bytes;
}

Record DecodeRecord(const std::string& bytes) {
  Record record;
  Decoder in(bytes);
  RunResult& result = record.result;
  record.failure = DecodeFailure(&in);
  record.branches = in.U64();
  for (uint64_t& count : result.probes.counts()) count = in.U64();
  result.virtual_time = Micros(in.U64());
  result.events = in.U64();
  result.acknowledged = in.U64();
  result.fingerprint = in.U64();
  record.run_micros = in.U64();
  for (uint64_t left = in.U64(); left > 0 && in.ok(); --left) {
    const std::string procedure(in.Bytes());
    const std::string fault(in.Bytes());
    result.probes.HitOverlap({procedure, fault, std::string(in.Bytes())});
  }
  while (in.ok() && !in.rest().empty()) result.probes.HitPair(std::string(in.Bytes()));
  return record;
}

void ReportOverlaps(const std::set<Probes::Overlap>& overlaps, std::ostream& out) {
  if (overlaps.empty()) return;
  const FaultMatrix matrix(overlaps);
  out << absl::StreamFormat("%14d  different pairs of a procedure and a fault, of %d possible\n",
                            matrix.CountMet(), matrix.CountPossible());
}

bool MustReach(const RunOptions& run, Probe probe) {
  // Only a campaign over all tiers must reach each knob.
  if (probe >= Probe::kCount) return false;
  using enum Probe;
  const auto among = [&](std::initializer_list<Probe> all) {
    return std::ranges::count(all, probe) > 0;
  };
  // Only the tier pipeline has these, or has them often.
  if (among({kRollingRestarts, kCapturesRead, kFencedStreams, kFencedWriters}))
    return run.part == Tier::kPipeline;
  // Only the tier operator has these features.
  if (among({kBytesPrefetched, kObjectsPending, kPendingObjectsRead, kServersRejoined,
             kStagedCommits, kMountsIntruded}))
    return run.part == Tier::kOperator;
  if (run.part) {
    if (run.part == Tier::kMirror)
      return among({kRecoveries, kRecoveriesResumed, kBackfills, kStaleWriters});
    if (run.part == Tier::kOperator)
      return probe >= kFirstOperatorProbe || (probe >= kFirstSlotProbe && probe <= kWentBack);
    if (run.part == Tier::kSlots) return probe >= kFirstSlotProbe && probe < kFirstOperatorProbe;
    if (run.part == Tier::kJournal) return among({kFencesTaken, kFencesHandedOver, kRunsExpired});
    return run.part == Tier::kPipeline &&
           among({kBlocksStored, kBlocksRecovered, kPipelinesRecovered, kObjectsDeleted});
  }
  if (run.released != nullptr) return probe >= kFirstMixedProbe && probe < kFirstSlotProbe;
  if (run.backend == Backend::kRaft) return probe < kFirstJournalProbe;
  return probe >= kFirstJournalProbe && probe < kFirstMixedProbe;
}

// One seed in so many runs twice.
constexpr uint64_t kTracedInterval = 50;

// A failure is of use only if it replays, with a trace and a page.
void CheckReplay(const RunOptions& run, RunResult* result) {
  std::ostream discarded(nullptr);
  Timeline timeline(100);
  const RunResult again = RunSeed(run, &discarded, {.timeline = &timeline});
  if (again.violation || again.fingerprint != result->fingerprint) {
    result->violation = Violation{"replay", "the same seed gives another run with a trace"};
  }
}

}  // namespace

CampaignResult RunCampaign(const CampaignOptions& options, std::ostream& out) {
  CampaignResult total;
  const Clock::time_point start = Clock::now();
  uint64_t last_progress = 0;
  const std::vector<uint64_t>& chosen = options.chosen_seeds;
  const uint64_t seeds =
      chosen.empty() ? options.last_seed - options.first_seed + 1 : chosen.size();
  const auto seed_of = [&](uint64_t task) {
    return chosen.empty() ? options.first_seed + task : chosen[task];
  };
  Splitter splitter;  // each child has its own
  ForkPool pool;
  pool.jobs = options.jobs;
  pool.work = [&](uint64_t task) {
    const Clock::time_point begin = Clock::now();
    // An endless loop within one event ends this child, and counts as a crash.
    const itimerval watchdog = {.it_interval = {},
                                .it_value = {.tv_sec = kMostCpuSeconds, .tv_usec = 0}};
    setitimer(ITIMER_VIRTUAL, &watchdog, nullptr);
    RunOptions run = options.run;
    run.seed = seed_of(task);
    Record record;
    const uint64_t branches = splitter.branches();
    record.result = options.splits ? splitter.Run(&run) : RunSeed(run, nullptr);
    if (!record.result.violation && run.seed % kTracedInterval == 0)
      CheckReplay(run, &record.result);
    record.branches = splitter.branches() - branches;
    if (record.result.violation)
      record.failure = {{run.seed, run.branches}, *record.result.violation};
    record.run_micros = MicrosSince(begin);
    return Encode(record);
  };
  pool.done = [&](uint64_t task, std::optional<std::string> bytes) {
    const uint64_t seed = seed_of(task);
    Record record;
    if (bytes.has_value()) {
      record = DecodeRecord(*bytes);
    } else {
      record.failure = {{seed},
                        Violation{"process", "the simulator itself crashed or hung on this seed"}};
    }
    total.probes.Add(record.result.probes);
    total.virtual_micros += record.result.virtual_time.value;
    total.events += record.result.events;
    total.acknowledged += record.result.acknowledged;
    total.run_micros += record.run_micros;
    // A sum does not depend on the order in which runs end.
    total.fingerprint += HashCombine(seed, record.result.fingerprint);
    total.branches += record.branches;
    if (const auto& failure = record.failure) {
      out << "seed " << seed << " FAILED: " << failure->violation.oracle << ": "
          << failure->violation.text
          << "\n  replay: " << FormatReplay("nssim", options.run, failure->recipe) << std::endl;
      total.failures.push_back(*failure);
    } else {
      ++total.passed;
    }
    const uint64_t elapsed = MicrosSince(start);
    if (elapsed - last_progress >= 5'000'000) {
      last_progress = elapsed;
      const uint64_t ended = total.passed + total.failures.size();
      out << absl::StreamFormat("%d of %d seeds, %d failed, %.1f seeds/s, %d virtual hours", ended,
                                seeds, total.failures.size(),
                                static_cast<double>(ended) * 1e6 / static_cast<double>(elapsed),
                                total.virtual_micros / 3'600'000'000)
          << std::endl;
    }
  };
  pool.more = [&] {
    if (options.stopped()) return false;
    return options.minutes == 0 || MicrosSince(start) < options.minutes * 60'000'000;
  };
  pool.Run(seeds);
  total.wall_micros = MicrosSince(start);
  std::sort(total.failures.begin(), total.failures.end(),
            [](const auto& a, const auto& b) { return a.recipe.seed < b.recipe.seed; });
  return total;
}

int ReportCampaign(const CampaignOptions& options, const CampaignResult& result,
                   std::ostream& out) {
  const uint64_t ended = result.passed + result.failures.size();
  const bool large = ended >= options.seeds_to_hit_all_probes;
  out << (result.probes.counts() == Probes().counts() ? "" : "\nWhat the runs reached:\n");
  std::vector<std::string_view> never;
  for (int i = 0; i < kProbes; ++i) {
    const auto probe = static_cast<Probe>(i);
    const std::string_view text = kProbeTexts[static_cast<size_t>(i)];
    const bool expected = large && MustReach(options.run, probe);
    if (!expected && result.probes.count(probe) == 0) continue;
    out << absl::StreamFormat("%14d  %s\n", result.probes.count(probe), text);
    if (result.probes.count(probe) == 0) never.push_back(text);
  }
  if (const size_t pairs = result.probes.pairs().size(); pairs > 0) {
    out << absl::StreamFormat("%14d  different pairs of consecutive procedures\n", pairs);
  }
  ReportOverlaps(result.probes.overlaps(), out);
  const double run_seconds = static_cast<double>(result.run_micros) / 1e6;
  out << absl::StreamFormat(
      "\n%d runs, %d virtual seconds, %s%d events; %.1f s on the clock\n", ended,
      result.virtual_micros / kSecond,
      result.acknowledged == 0
          ? ""
          : absl::StrFormat("%d operations acknowledged, ", result.acknowledged),
      result.events, static_cast<double>(result.wall_micros) / 1e6);
  if (options.splits) out << result.branches << " more runs have branched off at rare probes\n";
  if (ended > 0 && run_seconds > 0) {
    out << absl::StreamFormat("simulated to real time per core %.0f : 1, %.3f s a seed\n",
                              static_cast<double>(result.virtual_micros) / 1e6 / run_seconds,
                              run_seconds / static_cast<double>(ended));
  }
  out << absl::StreamFormat("event hash of all runs: %016x\n", result.fingerprint);
  for (const std::string_view text : never) out << "never reached: " << text << "\n";
  for (const Failure& failure : result.failures) {
    out << "failed seed " << failure.recipe.seed << " (" << failure.violation.oracle
        << "): " << FormatReplay("nssim", options.run, failure.recipe) << "\n";
  }
  const bool probes_failed = !never.empty();
  if (probes_failed) out << "a campaign of this size must reach everything\n";
  out << result.passed << " passed, " << result.failures.size() << " failed" << std::endl;
  return result.failures.empty() && !probes_failed ? 0 : 1;
}

}  // namespace jfs::sim
