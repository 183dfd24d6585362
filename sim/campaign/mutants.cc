#include "sim/campaign/mutants.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <ostream>
#include <set>
#include <string>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"

#include "core/base/check.h"
#include "sim/campaign/failure.h"
#include "sim/campaign/fork_pool.h"
#include "sim/campaign/scenario.h"
#include "sim/campaign/stopwatch.h"
#include "sim/raft_tier/search.h"

namespace jfs::sim {
namespace {

// The bases are so far apart that they share no seeds.
constexpr uint64_t kBaseDistance = 10'000'000;

// The search for one planted bug in one base. It ends at the first run that fails.
struct Hunt {
  uint64_t runs = 0;
  double seconds = 0;
  std::optional<Failure> failure;
  std::string fails_anyway;  // the command of that run, if the planted bug is not the cause

  bool killed() const { return failure && fails_anyway.empty(); }
};

Tier TierOf(const Mutant& mutant, const MutantOptions& how) {
  if (how.tier.has_value()) return *how.tier;
  return how.unexposed && mutant.tier == Tier::kRaft ? Tier::kCluster : mutant.tier;
}

Hunt HuntInRaft(const RunOptions& run, const MutantOptions& how) {
  const Stopwatch stopwatch;
  const raft_tier::SearchResult result =
      raft_tier::Search({.subject = SubjectOf(run),
                         .first_seed = run.seed,
                         .out_of_time = [&] { return stopwatch.seconds() > how.seconds; },
                         .splits = how.splits});
  Hunt hunt = {result.runs, stopwatch.seconds(), result.failure};
  if (!hunt.failure) return hunt;
  const raft_tier::Script script = raft_tier::Expand(hunt.failure->recipe, SubjectOf(run));
  if (raft_tier::Play(script, {.core_checks = run.core_checks}, nullptr).violation) {
    hunt.fails_anyway = FormatReplay("nssim raft", run, hunt.failure->recipe);
  }
  return hunt;
}

// Returns false if the run does not even have the part that the bug is in.
bool MayShow(std::string_view bug, const RunConfig& config) {
  if (bug.starts_with('D')) return config.data_servers > 0;
  if (!bug.starts_with('M')) return true;
  if (bug >= "M07") return config.zones;
  return bug <= "M02" ? config.trash : config.history;
}

Hunt HuntInClusters(RunOptions run, std::string_view bug, const MutantOptions& how) {
  const Stopwatch stopwatch;
  Splitter splitter;
  Hunt hunt;
  for (; hunt.seconds <= how.seconds; ++run.seed) {
    if (!run.part && !MayShow(bug, DrawConfig(run))) continue;
    const RunResult result = how.run(&run, how.splits && !run.part ? &splitter : nullptr);
    ++hunt.runs;
    hunt.seconds = stopwatch.seconds();
    if (!result.violation) continue;
    hunt.runs += splitter.branches();
    hunt.failure = {{run.seed, run.branches}, *result.violation};
    const bool own_fault = result.violation->oracle == "process";
    if (!own_fault) run.bugs = {};
    if (own_fault || how.run(&run, nullptr).violation) {
      hunt.fails_anyway = FormatReplay("nssim", run, hunt.failure->recipe);
    }
    break;
  }
  return hunt;
}

Hunt HuntMutant(const Mutant& mutant, uint64_t base, const MutantOptions& how) {
  RunOptions run = {.seed = base * kBaseDistance + 1,
                    .bugs = PlantedBugs(mutant.bug),
                    .core_checks = how.core_checks};
  CHECK(SetTier(TierOf(mutant, how), &run).ok());
  if (how.unexposed) {
    for (const FaultKind fault : mutant.exposed_by) run.allowed.Remove(fault);
  }
  if (TierOf(mutant, how) == Tier::kRaft) return HuntInRaft(run, how);
  return HuntInClusters(run, mutant.name, how);
}

std::string EncodeHunt(const Hunt& hunt) {
  std::string bytes;
  Encoder out(&bytes);
  out.U64(hunt.runs);
  out.U64(static_cast<uint64_t>(hunt.seconds * kSecond));
  EncodeFailure(hunt.failure, &out);
  out.Bytes(hunt.fails_anyway);
  return bytes;
}

Hunt DecodeHunt(const std::string& bytes) {
  Decoder in(bytes);
  return {.runs = in.U64(),
          .seconds = static_cast<double>(in.U64()) / kSecond,
          .failure = DecodeFailure(&in),
          .fails_anyway = std::string(in.Bytes())};
}

// By base.
using Hunts = std::map<uint64_t, Hunt>;

void PrintRow(const Mutant& mutant, Tier tier, const Hunts& hunts, std::ostream& out) {
  std::vector<std::string> seconds, runs;
  std::set<std::string> oracles;
  std::string recipe = "-";
  for (const auto& [base, hunt] : hunts) {
    seconds.push_back(hunt.killed() ? absl::StrFormat("%.1f", hunt.seconds) : "-");
    runs.push_back(hunt.killed() ? std::to_string(hunt.runs) : "-");
    if (!hunt.killed()) continue;
    const std::string own = FormatRecipe(hunt.failure->recipe);
    if (oracles.empty() || own.size() < recipe.size()) recipe = own;
    oracles.insert(hunt.failure->violation.oracle);
  }
  out << absl::StreamFormat("| %s | %s | %s | %s | %s | %s |", mutant.name, NameOf(tier),
                            absl::StrJoin(seconds, " "), absl::StrJoin(runs, " "),
                            oracles.empty() ? "SURVIVES" : absl::StrJoin(oracles, ", "), recipe)
      << std::endl;
}

// Returns whether all were killed.
bool PrintSummary(const std::vector<Hunts>& all, uint64_t bases, std::ostream& out) {
  out << "\n";
  size_t killed = 0;
  std::vector<double> seconds;
  for (const Hunts& hunts : all) {
    uint64_t kills = 0;
    for (const auto& [base, hunt] : hunts) {
      kills += hunt.killed();
      seconds.push_back(hunt.killed() ? hunt.seconds : INFINITY);
      if (!hunt.fails_anyway.empty()) out << "counts as no kill: " << hunt.fails_anyway << "\n";
    }
    killed += kills == bases;
  }
  std::sort(seconds.begin(), seconds.end());
  if (!seconds.empty()) {
    out << absl::StreamFormat("CPU seconds to kill: median %.1f, most %.1f\n",
                              seconds[seconds.size() / 2], seconds.back());
  }
  out << killed << " of " << all.size() << " planted bugs killed in every base" << std::endl;
  return killed == all.size();
}

}  // namespace

int RunMutants(const MutantOptions& options, std::ostream& out) {
  out << "| bug | tier | CPU seconds to kill | runs | seen by | a recipe |\n"
      << "| --- | --- | --- | --- | --- | --- |" << std::endl;
  const uint64_t bases = options.bases;
  std::vector<Hunts> all(options.mutants.size());
  ForkPool pool;
  pool.jobs = options.jobs;
  pool.more = [&] { return !options.stopped(); };
  pool.work = [&](uint64_t task) {
    return EncodeHunt(HuntMutant(*options.mutants[task / bases], task % bases + 1, options));
  };
  pool.done = [&](uint64_t task, const std::optional<std::string>& bytes) {
    const Mutant& mutant = *options.mutants[task / bases];
    Hunts& hunts = all[task / bases];
    const Hunt crashed = {.fails_anyway = "the simulator crashed with " + std::string(mutant.name)};
    hunts[task % bases] = bytes ? DecodeHunt(*bytes) : crashed;
    if (hunts.size() == bases) PrintRow(mutant, TierOf(mutant, options), hunts, out);
  };
  pool.Run(all.size() * bases);
  return PrintSummary(all, bases, out) ? 0 : 1;
}

}  // namespace jfs::sim
