// nssim: the simulator on the command line. See --help and docs/internals/simulator/README.md.
#include <algorithm>
#include <csignal>
#include <cstdint>
#include <iostream>
#include <random>
#include <string>
#include <thread>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"
#include <CLI/CLI.hpp>

#include "core/base/status_macros.h"
#include "sim/campaign/campaign.h"
#include "sim/campaign/mutants.h"
#include "sim/campaign/one_run.h"
#include "sim/campaign/raft_campaign.h"
#include "sim/campaign/unattended.h"
#include "sim/raft_tier/exhaust.h"
#include "sim/raft_tier/search.h"
#include "sim/released/released.h"

namespace jfs::sim {
namespace {

constexpr int kFirstPart = static_cast<int>(Tier::kNamespace);
constexpr int kMisused = 2;
constexpr int kInterrupted = 130;  // as a shell reports Ctrl-C

// Parses "7" or "1..5000".
bool ParseSeeds(const std::string& text, uint64_t* first, uint64_t* last) {
  const std::vector<std::string> ends = absl::StrSplit(text, "..");
  if (ends.size() > 2 || !absl::SimpleAtoi(ends.front(), first)) return false;
  *last = *first;
  if (ends.size() == 2 && !absl::SimpleAtoi(ends.back(), last)) return false;
  return *first <= *last;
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

bool IsInterrupted() { return interrupted != 0; }

// All options of all commands.
struct Arguments {
  std::string recipe = "1", seeds, backend, without, bug;
  bool core_checks_off = false, destroy_unformed = false, blind = false, mixed = false;
  CampaignOptions campaign = {.stopped = IsInterrupted};
  Explanation explanation = {.stopped = IsInterrupted};
  raft_tier::Bound bound;
  uint64_t most_states = 200'000'000;
  MutantOptions mutants = {.stopped = IsInterrupted};
  UnattendedOptions unattended = {.stopped = IsInterrupted};
  std::vector<std::string> only, files, tiers;
  std::string tier, file;
};

void AddChecksOption(CLI::App* app, Arguments* in) {
  app->add_flag("--core-checks-off", in->core_checks_off,
                "the masters do not check Raft's invariants themselves");
}

void AddSubjectOptions(CLI::App* app, Arguments* in) {
  app->add_option(
      "--plant", in->bug,
      "switch on this planted bug, for example R03 (docs/internals/simulator/planted-bugs.md)");
  AddChecksOption(app, in);
}

std::vector<CLI::Option*> AddExplanationOptions(CLI::App* app, Explanation* how) {
  return {app->add_flag("--trace", how->trace, "print what happens"),
          app->add_option("--shrink", how->shrunk_file,
                          "make a failing run short, and write it to this file"),
          app->add_option("--shrink-seconds", how->shrink_seconds, "CPU time for that")
              ->check(CLI::PositiveNumber),
          app->add_option("--page", how->page_file, "draw the run in this HTML file")};
}

void AddRunOptions(CLI::App* app, Arguments* in) {
  auto* seeds = app->add_option("--seeds", in->seeds, "a campaign: A..B");
  app->add_option("--minutes", in->campaign.minutes, "start no new run after this time")
      ->needs(seeds);
  app->add_option("--jobs", in->campaign.jobs, "processes at a time")
      ->check(CLI::Range(1, 256))
      ->needs(seeds);
  app->add_option("--seed", in->recipe, "one run: a seed, or a recipe like 7/120:3")
      ->excludes(seeds);
  for (CLI::Option* option : AddExplanationOptions(app, &in->explanation)) option->excludes(seeds);
  AddSubjectOptions(app, in);
}

void AddClusterOptions(CLI::App* app, Arguments* in) {
  AddRunOptions(app, in);
  auto* const backend =
      app->add_option("--backend", in->backend,
                      "whole clusters with this namespace.backend.type; the default is raft")
          ->check(CLI::IsMember({"raft", "ots"}));
  app->add_option("--tier", in->tier,
                  "run only this part of the system; for Raft alone, see the command 'raft'")
      ->excludes(backend)
      ->check(CLI::IsMember(
          std::vector<std::string>(kTierNames.begin() + kFirstPart, kTierNames.end())));
  app->add_option("--without", in->without,
                  "names of faults that do not occur, separated by spaces");
  app->add_flag("--destroy-unformed", in->destroy_unformed,
                "disks may also be lost before the cluster has committed anything");
  app->add_flag("--mixed", in->mixed,
                "upgrade masters of the last release, and go back; needs //sim:nssim_mixed");
  app->add_flag("--split", in->campaign.splits, "continue runs in several ways at rare probes")
      ->needs("--seeds");
}

void AddExhaustOptions(CLI::App* app, Arguments* in) {
  raft_tier::Bound& bound = in->bound;
  const CLI::Range few(0, 20);
  app->add_option("--masters", bound.masters)
      ->check(CLI::Range(uint64_t{1}, raft_tier::kMostMasters));
  app->add_option("--ticks", bound.ticks, "campaigns and rounds of heartbeats")->check(few);
  app->add_option("--commands", bound.commands)->check(few);
  app->add_option("--crashes", bound.crashes)->check(few);
  app->add_option("--duplicates", bound.duplicates, "messages that arrive twice")->check(few);
  app->add_option("--lost-disks", bound.lost_disks)->check(few);
  app->add_option("--joining", bound.joining, "more masters, which are about to get their votes")
      ->check(CLI::Range(0, 3));
  app->add_option("--leaving", bound.leaving, "masters that are about to be removed")->check(few);
  app->add_option("--link-messages", bound.link_messages, "under way from one master to another")
      ->check(CLI::Range(1, 20));
  app->add_flag("--instant-disks", bound.instant_disks, "each write ends at once");
  app->add_option("--most-states", in->most_states, "give up then; each takes up to 30 bytes");
  AddExplanationOptions(app, &in->explanation);
  AddSubjectOptions(app, in);
}

void AddMutantOptions(CLI::App* app, Arguments* in) {
  MutantOptions& mutants = in->mutants;
  app->add_option("--only", in->only, "only these planted bugs: R03,N01")->delimiter(',');
  app->add_option("--tier", in->tier, "only those of this tier; with --only: look in this tier")
      ->check(CLI::IsMember(std::vector<std::string>(kTierNames.begin(), kTierNames.end())));
  app->add_option("--jobs", mutants.jobs, "processes at a time")->check(CLI::Range(1, 256));
  app->add_option("--bases", mutants.bases, "searches for each bug, with different seeds")
      ->check(CLI::Range(1, 1000));
  app->add_option("--seconds", mutants.seconds, "CPU time until a search gives up");
  app->add_flag("--blind", in->blind, "do not split runs");
  app->add_flag("--unexposed", mutants.unexposed,
                "whole clusters without the faults that expose the bug: it should survive");
  AddChecksOption(app, in);
}

std::vector<std::string> ListCampaignTiers() {
  std::vector<std::string> tiers = {"cluster", "ots"};
  tiers.insert(tiers.end(), kTierNames.begin() + kFirstPart, kTierNames.end());
  return tiers;
}

void AddCampaignOptions(CLI::App* app, Arguments* in) {
  UnattendedOptions& options = in->unattended;
  options.jobs = std::max(1, static_cast<int>(std::thread::hardware_concurrency()));
  in->tiers = ListCampaignTiers();
  app->add_option("--dir", options.directory, "keeps the results; a later campaign goes on there")
      ->required();
  app->add_option("--hours", options.hours, "0 only replays the open failures")
      ->check(CLI::Range(0.0, 10000.0));
  app->add_option("--jobs", options.jobs, "processes at a time")->check(CLI::Range(1, 256));
  app->add_option("--tier", in->tiers, "only these tiers: operator,ots")
      ->delimiter(',')
      ->check(CLI::IsMember(in->tiers));
  app->add_option("--shrink-seconds", options.shrink_seconds, "CPU time for each group of failures")
      ->check(CLI::PositiveNumber);
}

absl::StatusOr<int> RunCampaignCommand(const Arguments& in) {
  UnattendedOptions options = in.unattended;
  options.first_seed = uint64_t{std::random_device()()} << 16;
  for (const std::string& name : in.tiers) options.tiers.push_back(*FindTier(name));
  options.all_tiers = in.tiers == ListCampaignTiers();
  return RunUnattended(options, std::cout);
}

absl::StatusOr<RunOptions> MakeRunOptions(const Arguments& in) {
  const std::optional<Recipe> recipe = ParseRecipe(in.recipe);
  if (!recipe) {
    return absl::InvalidArgumentError("--seed wants a number, or a recipe like 7/120:3, not '" +
                                      in.recipe + "'");
  }
  JFS_ASSIGN_OR_RETURN(const FaultSet off, ParseFaults(in.without));
  RunOptions run = {.seed = recipe->seed,
                    .branches = recipe->branches,
                    .backend = in.backend == "ots" ? Backend::kOts : Backend::kRaft,
                    .allowed = FaultSet::All().Without(off),
                    .core_checks = !in.core_checks_off,
                    .destroy_unformed = in.destroy_unformed};
  if (!in.bug.empty()) {
    JFS_ASSIGN_OR_RETURN(const Mutant* mutant, FindMutant(in.bug));
    run.bugs = PlantedBugs(mutant->bug);
    if (in.tier.empty() && in.backend.empty()) JFS_RETURN_IF_ERROR(SetTier(mutant->tier, &run));
  }
  if (!in.tier.empty()) JFS_RETURN_IF_ERROR(SetTier(*FindTier(in.tier), &run));
  if (in.mixed) JFS_RETURN_IF_ERROR(SetTier(Tier::kMixed, &run));
  if (run.released != nullptr && run.backend == Backend::kOts) {
    return absl::InvalidArgumentError("the last release does not have the backend ots");
  }
  return run;
}

absl::StatusOr<int> RunSeeds(const Arguments& in, bool raft_alone) {
  CampaignOptions campaign = in.campaign;
  JFS_ASSIGN_OR_RETURN(campaign.run, MakeRunOptions(in));
  if (in.seeds.empty()) {
    const RunOptions& run = campaign.run;
    Scenario scenario = {run};
    if (raft_alone) scenario.script = raft_tier::Expand({run.seed, run.branches}, SubjectOf(run));
    return ExplainRun(scenario, in.explanation, std::cout);
  }
  if (!ParseSeeds(in.seeds, &campaign.first_seed, &campaign.last_seed)) {
    return absl::InvalidArgumentError("--seeds wants A..B, for example 1..5000, not '" + in.seeds +
                                      "'");
  }
  if (!raft_alone) return ReportCampaign(campaign, RunCampaign(campaign, std::cout), std::cout);
  campaign.splits = !in.blind;
  return RunRaftCampaign(campaign, std::cout);
}

absl::StatusOr<int> Exhaust(const Arguments& in) {
  JFS_ASSIGN_OR_RETURN(const RunOptions run, MakeRunOptions(in));
  uint64_t millions = 0;
  const auto go_on = [&](uint64_t states) {
    if (states / 1'000'000 > millions) std::cout << ++millions << " million states" << std::endl;
    return !IsInterrupted() && states < in.most_states;
  };
  const raft_tier::Exhausted result = raft_tier::Exhaust(in.bound, SubjectOf(run), go_on);
  std::cout << absl::StreamFormat("%d states, %d transitions, digest %016x\n", result.states,
                                  result.transitions, result.digest);
  if (result.failing) {
    JFS_ASSIGN_OR_RETURN(const int code,
                         ExplainRun({run, result.failing}, in.explanation, std::cout));
    if (code == 0)
      std::cout << "but the search itself has failed after this run\n0 passed, 1 failed\n";
    return 1;
  }
  std::cout << (result.complete
                    ? "these are all within the bound\n1 passed, 0 failed\n"
                    : "given up: there are more within the bound\n0 passed, 1 failed\n");
  return result.complete ? 0 : 1;
}

absl::StatusOr<int> HuntMutants(const Arguments& in) {
  MutantOptions options = in.mutants;
  options.splits = !in.blind;
  options.core_checks = !in.core_checks_off;
  if (!in.only.empty()) options.tier = FindTier(in.tier);
  for (const std::string& name : in.only) {
    JFS_ASSIGN_OR_RETURN(options.mutants.emplace_back(), FindMutant(name));
  }
  for (const Mutant& mutant : Mutants()) {
    const bool wanted = in.only.empty() && (in.tier.empty() || in.tier == NameOf(mutant.tier));
    if (wanted && mutant.bug != PlantedBug::kCanary) options.mutants.push_back(&mutant);
  }
  if (const absl::Status released = FindReleasedMaster().status(); !released.ok()) {
    const size_t left_out =
        std::erase_if(options.mutants, [](const Mutant* one) { return one->tier == Tier::kMixed; });
    if (left_out > 0 && (!in.only.empty() || !in.tier.empty())) return released;
    if (left_out > 0) std::cout << "without the tier mixed: " << released.message() << "\n\n";
  }
  return RunMutants(options, std::cout);
}

absl::StatusOr<int> RunCommand(const CLI::App& app, const Arguments& in) {
  if (!app.get_subcommands().empty() && !app.parse_order().empty()) {
    return absl::InvalidArgumentError("write options after the name of the command");
  }
  if (app.got_subcommand("campaign")) return RunCampaignCommand(in);
  if (app.got_subcommand("exhaust")) return Exhaust(in);
  if (app.got_subcommand("mutants")) return HuntMutants(in);
  if (app.got_subcommand("check")) return CheckScenarioFiles(in.files, std::cout);
  if (!app.got_subcommand("play")) return RunSeeds(in, app.got_subcommand("raft"));
  JFS_ASSIGN_OR_RETURN(const Scenario scenario, ReadScenario(in.file));
  return ExplainRun(scenario, in.explanation, std::cout);
}

int Main(int argc, char** argv) {
  CLI::App app{
      "Runs whole clusters of masters in a virtual world that breaks networks, disks, clocks and "
      "processes, and checks their answers. Equal seeds give equal runs.\n"
      "  nssim campaign --hours 1 --dir D               fresh seeds of many tiers, unattended\n"
      "  nssim --seeds 1..5000                          these seeds\n"
      "  nssim --seed 7 --trace                         one run, with all that happens\n"
      "  nssim --seed 7 --shrink s.txt --page s.html    make a failing run short, and draw it\n"
      "  nssim raft --seeds 1..1000000                  a campaign of Raft alone"};
  app.option_defaults()->always_capture_default();
  app.require_subcommand(0, 1);
  Arguments in;
  AddClusterOptions(&app, &in);
  CLI::App* const raft = app.add_subcommand("raft", "run Raft alone, thousands of times a second");
  AddRunOptions(raft, &in);
  raft->add_flag("--blind", in.blind, "do not split runs");
  AddCampaignOptions(
      app.add_subcommand("campaign", "try fresh seeds, and group and shrink failures"), &in);
  AddExhaustOptions(app.add_subcommand("exhaust", "visit all states of Raft within a bound"), &in);
  AddMutantOptions(app.add_subcommand("mutants", "measure how fast planted bugs are found"), &in);
  CLI::App* const play = app.add_subcommand("play", "make the run of a scenario");
  play->add_option("file", in.file)->required();
  AddExplanationOptions(play, &in.explanation);
  app.add_subcommand("check", "check that scenarios end as they say")
      ->add_option("files", in.files)
      ->required();
  CLI11_PARSE(app, argc, argv);

  InstallCheckHandler();
  AwaitInterrupt();
  const absl::StatusOr<int> code = RunCommand(app, in);
  if (!code.ok()) {
    std::cerr << "nssim: " << code.status().message() << "\n";
    return kMisused;
  }
  if (!IsInterrupted()) return *code;
  std::cout << "interrupted: not everything ran" << std::endl;
  return *code == 0 ? kInterrupted : *code;
}

}  // namespace
}  // namespace jfs::sim

// Read by jemalloc. A run jumps through much memory, and large pages make that cheaper.
const char* malloc_conf = "thp:always";

int main(int argc, char** argv) { return jfs::sim::Main(argc, argv); }
