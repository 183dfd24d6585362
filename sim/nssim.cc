// nssim: the simulator on the command line. See --help and docs/simulator.md.
#include <csignal>
#include <cstdint>
#include <iostream>
#include <sstream>
#include <string>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"
#include <CLI/CLI.hpp>

#include "sim/campaign/campaign.h"
#include "sim/campaign/mutants.h"
#include "sim/cluster/process.h"
#include "sim/run/run.h"

namespace jfs::sim {
namespace {

constexpr int kInterrupted = 130;  // as a shell reports Ctrl-C

// Parses "7" or "1..5000".
bool ParseSeeds(const std::string& text, uint64_t* first, uint64_t* last) {
  const std::vector<std::string> ends = absl::StrSplit(text, "..");
  if (ends.size() > 2 || !absl::SimpleAtoi(ends.front(), first)) return false;
  *last = *first;
  if (ends.size() == 2 && !absl::SimpleAtoi(ends.back(), last)) return false;
  return *first <= *last;
}

// Parses names of faults, separated by spaces or commas.
bool ParseFaults(const std::string& text, FaultSet* faults) {
  const std::vector<std::string> names =
      absl::StrSplit(text, absl::ByAnyChar(" ,"), absl::SkipEmpty());
  for (const std::string& name : names) {
    const std::optional<FaultKind> kind = FaultByName(name);
    if (!kind.has_value()) {
      std::cerr << "nssim: there is no fault '" << name
                << "'; the faults are: " << FaultSet::All().ToString() << "\n";
      return false;
    }
    faults->Add(*kind);
  }
  return true;
}

volatile std::sig_atomic_t interrupted = 0;

// After the first signal, the seeds under way end, and the results are printed. A second one ends
// the program at once.
void AwaitInterrupt() {
  struct sigaction action = {};
  action.sa_handler = [](int) { interrupted = 1; };
  action.sa_flags = SA_RESETHAND;
  sigaction(SIGINT, &action, nullptr);
  sigaction(SIGTERM, &action, nullptr);
}

int ReplayOne(const RunOptions& options, bool trace) {
  const RunResult result = RunSeed(options, trace ? &std::cout : nullptr);
  std::cout << absl::StreamFormat(
      "seed %d: event hash %016x, %d events, %.3f virtual seconds, %d operations acknowledged, "
      "%d mutations\n",
      options.seed, result.fingerprint, result.events,
      static_cast<double>(result.virtual_time.value) / 1e6, result.acknowledged, result.mutations);
  std::cout << "  " << result.config << "\n";
  if (!result.violation.has_value()) {
    std::cout << "1 passed, 0 failed" << std::endl;
    return 0;
  }
  std::cout << "FAILED: " << result.violation->oracle << ": " << result.violation->text << "\n"
            << "0 passed, 1 failed" << std::endl;
  return 1;
}

int Main(int argc, char** argv) {
  CLI::App app{
      "Runs whole clusters of masters in a virtual world that breaks networks, disks, clocks and "
      "processes, and checks their answers. Equal seeds give equal runs.\n"
      "  nssim --seed 7 --trace        one run, with a trace of what happens\n"
      "  nssim --seeds 1..5000         a campaign\n"
      "  nssim mutants                 how fast each planted bug is found"};
  uint64_t seed = 1;
  std::string seeds;
  bool trace = false;
  std::string without;
  std::string bug;
  bool core_checks_off = false;
  CampaignOptions campaign;
  auto* seed_option = app.add_option("--seed", seed, "replay this seed");
  auto* seeds_option = app.add_option("--seeds", seeds, "run these seeds: A..B");
  seed_option->excludes(seeds_option);
  std::string backend = "raft";
  app.add_option("--backend", backend, "namespace.backend.type of the masters; the default is raft")
      ->check(CLI::IsMember({"raft", "ots"}));
  app.add_flag("--trace", trace, "with --seed: print a trace");
  app.add_option("--without", without, "names of faults that do not occur, separated by spaces");
  app.add_option("--plant", bug, "switch on this planted bug, for example R03 (docs/mutants.md)");
  app.add_flag("--core-checks-off", core_checks_off,
               "no checks of Raft's invariants; a failed CHECK ends only its process");
  bool destroy_unformed = false;
  app.add_flag("--destroy-unformed", destroy_unformed,
               "disks may also be lost before the cluster has committed anything");
  app.add_option("--minutes", campaign.minutes,
                 "with --seeds: start no new seed after this many minutes");
  app.add_option("--jobs", campaign.jobs, "with --seeds: processes at a time")
      ->check(CLI::Range(1, 256));

  MutantOptions mutants;
  std::string only;
  auto* mutants_command = app.add_subcommand("mutants", "run every planted bug");
  mutants_command->add_option("--only", only, "only these planted bugs: R03,N01");
  mutants_command->add_option("--jobs", mutants.jobs, "processes at a time")
      ->check(CLI::Range(1, 256));
  mutants_command->add_option("--bases", mutants.bases,
                              "number of bases, which are ranges of seeds");
  mutants_command->add_option("--seeds-per-base", mutants.seeds_per_base,
                              "seeds of a base before a planted bug counts as not found");
  mutants_command->add_option("--control-seeds", mutants.control_seeds,
                              "seeds for each of the two control runs");
  CLI11_PARSE(app, argc, argv);

  InstallCheckHandler();
  if (mutants_command->parsed()) {
    mutants.only = absl::StrSplit(only, ',', absl::SkipEmpty());
    return RunMutants(mutants, std::cout);
  }
  FaultSet off;
  if (!ParseFaults(without, &off)) return 2;
  RunOptions run;
  if (backend == "ots") run.backend = Backend::kOts;
  run.allowed = FaultSet::All().Without(off);
  run.core_checks = !core_checks_off;
  run.destroy_unformed = destroy_unformed;
  if (!bug.empty()) {
    const Mutant* mutant = FindMutant(bug);
    if (mutant == nullptr) {
      std::cerr << "nssim: there is no planted bug '" << bug << "'; docs/mutants.md lists them\n";
      return 2;
    }
    run.bugs = PlantedBugs(mutant->bug);
    if (mutant->backend == Backend::kOts) run.backend = Backend::kOts;
  }
  if (seeds.empty()) {
    run.seed = seed;
    return ReplayOne(run, trace);
  }
  if (!ParseSeeds(seeds, &campaign.first_seed, &campaign.last_seed)) {
    std::cerr << "nssim: --seeds wants A..B, for example 1..5000, not '" << seeds << "'\n";
    return 2;
  }
  campaign.run = run;
  campaign.stopped = [] { return interrupted != 0; };
  AwaitInterrupt();
  const CampaignResult result = RunCampaign(campaign, std::cout);
  const int code = ReportCampaign(campaign, result, std::cout);
  if (interrupted == 0) return code;
  std::cout << "interrupted: not all seeds ran" << std::endl;
  return code == 0 ? kInterrupted : code;
}

}  // namespace
}  // namespace jfs::sim

// Read by jemalloc. A run jumps through much memory, and large pages make that cheaper.
const char* malloc_conf = "thp:always";

int main(int argc, char** argv) { return jfs::sim::Main(argc, argv); }
