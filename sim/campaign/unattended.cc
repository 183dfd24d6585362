#include "sim/campaign/unattended.h"

#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <filesystem>
#include <map>
#include <ostream>

#include "absl/cleanup/cleanup.h"
#include "absl/strings/str_format.h"

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "sim/campaign/fault_matrix.h"
#include "sim/campaign/fork_pool.h"
#include "sim/campaign/ledger.h"
#include "sim/campaign/mutant_list.h"
#include "sim/campaign/one_run.h"
#include "sim/campaign/text_file.h"
#include "sim/operator_tier/operator.h"

namespace jfs::sim {
namespace {

constexpr double kRoundSeconds = 10;
// The operator tier gets this many times the share of another one. So does a tier after a round
// that has reached something new.
constexpr double kPreference = 4;

class UnattendedCampaign {
 public:
  UnattendedCampaign(const UnattendedOptions& options, std::ostream& out)
      : options_(options), out_(out) {}

  absl::StatusOr<int> Run() {
    JFS_RETURN_IF_ERROR(Load());
    JFS_RETURN_IF_ERROR(ReplayOpenGroups());
    JFS_RETURN_IF_ERROR(Save());
    out_ << "the next seed is " << ledger_.next_seed << std::endl;
    std::map<Tier, double> charged;  // seconds, divided by the tier's preference
    // Otherwise a series of short campaigns would run only the first tiers.
    for (const auto& [tier, totals] : ledger_.tiers) {
      charged[tier] = static_cast<double>(totals.run_micros) / kSecond / options_.jobs /
                      (tier == Tier::kOperator ? kPreference : 1);
    }
    while (!IsOver()) {
      const Tier tier =
          std::ranges::min(options_.tiers, {}, [&](Tier one) { return charged[one]; });
      JFS_ASSIGN_OR_RETURN(const bool new_ground, RunRound(tier));
      charged[tier] += kRoundSeconds / (new_ground ? kPreference : 1) /
                       (tier == Tier::kOperator ? kPreference : 1);
    }
    const bool thorough = CheckLimitsReached();
    const uint64_t open = ledger_.CountOpenGroups();
    out_ << "open groups of failures: " << open << "; see " << PathOf("index.html") << "\n"
         << passed_ << " passed, " << failed_ << " failed" << std::endl;
    return open == 0 && thorough ? 0 : 1;
  }

 private:
  double Elapsed() const {
    return std::chrono::duration<double>(std::chrono::steady_clock::now() - began_).count();
  }
  bool IsOver() const { return options_.stopped() || Elapsed() >= options_.hours * 3600; }
  std::string PathOf(const std::string& name) const { return options_.directory + "/" + name; }

  // Judges only a campaign in which every tier has had its time.
  bool CheckLimitsReached() const {
    const auto has_run = [](const auto& tier) { return tier.second.run_micros >= 60 * kSecond; };
    if (!options_.all_tiers || ledger_.tiers.size() < options_.tiers.size() ||
        !std::ranges::all_of(ledger_.tiers, has_run))
      return true;
    const std::vector<std::string> unreached = ledger_.ListUnreachedLimits();
    for (const std::string& limit : unreached) out_ << "never reached: " << limit << "\n";
    return unreached.empty();
  }

  absl::Status Load() {
    const std::string file = PathOf("ledger.tsv");
    const absl::StatusOr<std::string> text = ReadText(file);
    if (absl::IsNotFound(text.status()) && options_.hours > 0) return absl::OkStatus();
    JFS_RETURN_IF_ERROR(text.status());
    absl::StatusOr<Ledger> parsed = ParseLedger(*text);
    if (!parsed.ok()) {
      return absl::InvalidArgumentError(Concat(file, ": ", parsed.status().message(),
                                               ". Remove the file, or use another directory"));
    }
    ledger_ = *std::move(parsed);
    return absl::OkStatus();
  }

  absl::Status Save() const {
    const std::string file = PathOf("ledger.tsv"), next = file + ".new";
    JFS_RETURN_IF_ERROR(WriteText(next, FormatLedger(ledger_)));
    if (std::rename(next.c_str(), file.c_str()) != 0)
      return absl::ErrnoToStatus(errno, "cannot replace " + file);
    return WriteText(PathOf("index.html"), RenderLedger(ledger_));
  }

  absl::StatusOr<CampaignOptions> PlanSeeds(Tier tier, uint64_t first, uint64_t count) const {
    CampaignOptions plan{.first_seed = first,
                         .last_seed = first + count - 1,
                         .run = {.bugs = options_.bugs},
                         .jobs = options_.jobs};
    JFS_RETURN_IF_ERROR(SetTier(tier, &plan.run));
    return plan;
  }

  absl::Status ReplayOpenGroups() {
    for (auto& [name, group] : ledger_.groups) {
      if (!group.open) continue;
      JFS_ASSIGN_OR_RETURN(const CampaignOptions plan, PlanSeeds(group.tier, group.seed, 1));
      group.open = !RunCampaign(plan, discarded_).failures.empty();
      Report(group.open ? "known" : "gone", name);
      ++(group.open ? failed_ : passed_);
      // The last campaign may have been interrupted before this.
      if (group.open && !std::filesystem::exists(PathOf(name + ".html")))
        JFS_RETURN_IF_ERROR(Explain(plan.run, {name}));
    }
    return absl::OkStatus();
  }

  // Returns fresh seeds of the operator tier that aim at pairs which have not met.
  std::vector<uint64_t> ChooseAimedSeeds(RunOptions run) {
    constexpr size_t kEnoughForRound = 64;
    const auto unmet = FaultMatrix(ledger_.overlaps).ListUnmet();
    std::vector<uint64_t> seeds;
    for (int left = 2'000'000; left > 0 && !unmet.empty() && seeds.size() < kEnoughForRound;
         --left) {
      run.seed = ledger_.next_seed++;
      const std::optional<Aim> aim = FindAim(run.seed);
      if (aim.has_value() &&
          unmet.contains({std::string(aim->activity), std::string(FaultName(aim->fault))}) &&
          CanStrike(*aim, DrawConfig(run)))
        seeds.push_back(run.seed);
    }
    return seeds;
  }

  // Returns whether it has reached something new.
  absl::StatusOr<bool> RunRound(Tier tier) {
    JFS_ASSIGN_OR_RETURN(CampaignOptions plan, PlanSeeds(tier, ledger_.next_seed, UINT32_MAX));
    if (tier == Tier::kOperator && ++operator_rounds_ % 2 == 0)
      plan.chosen_seeds = ChooseAimedSeeds(plan.run);
    plan.stopped = [this, end = Elapsed() + kRoundSeconds] { return IsOver() || Elapsed() > end; };
    const CampaignResult round = RunCampaign(plan, discarded_);
    const bool new_ground = ledger_.AddRound(tier, round);
    passed_ += round.passed;
    failed_ += round.failures.size();
    out_ << absl::StreamFormat("%5.0f s  %-10s %6d seeds, %d of them failing%s", Elapsed(),
                               NameOf(tier), round.passed + round.failures.size(),
                               round.failures.size(), new_ground ? "; new situations" : "")
         << std::endl;

    std::vector<std::string> opened;
    for (const Failure& failure : round.failures) {
      if (ledger_.AddFailure(tier, failure))
        Report("new", opened.emplace_back(NameGroup(tier, failure.violation)));
    }
    JFS_RETURN_IF_ERROR(Save());
    JFS_RETURN_IF_ERROR(Explain(plan.run, opened));
    return new_ground;
  }

  // Writes the scenario and the page of each group. Child processes shrink, since a run may crash.
  absl::Status Explain(RunOptions run, const std::vector<std::string>& names) {
    std::vector<Scenario> scenarios;
    for (const std::string& name : names) {
      const Ledger::Group& group = ledger_.groups.at(name);
      run.seed = group.seed;
      scenarios.push_back({.options = run, .violates = group.violation.oracle});
      JFS_RETURN_IF_ERROR(WriteText(PathOf(name + ".txt"), FormatScenario(scenarios.back())));
    }
    ForkPool pool{.jobs = options_.jobs, .more = [this] { return !options_.stopped(); }};
    pool.work = [&](uint64_t task) -> std::string {
      if (scenarios[task].violates == "process") return "its run crashes or hangs";
      const Explanation how{.shrunk_file = PathOf(names[task] + ".txt"),
                            .shrink_seconds = options_.shrink_seconds,
                            .page_file = PathOf(names[task] + ".html"),
                            .stopped = options_.stopped};
      return MessageOf(ExplainRun(scenarios[task], how, discarded_).status());
    };
    pool.done = [&](uint64_t task, const std::optional<std::string>& error) {
      if (error != "")
        out_ << "cannot shrink " << names[task] << ": " << error.value_or("a run has crashed")
             << std::endl;
    };
    pool.Run(names.size());
    return absl::OkStatus();
  }

  void Report(const char* state, const std::string& name) {
    const Ledger::Group& group = ledger_.groups.at(name);
    out_ << state << " " << name << ", seed " << group.seed << ": " << group.violation.oracle
         << ": " << group.violation.text << "\n  replay: nssim play " << PathOf(name + ".txt")
         << " --trace" << std::endl;
  }

  const UnattendedOptions& options_;
  std::ostream& out_;
  std::ostream discarded_{nullptr};
  const std::chrono::steady_clock::time_point began_ = std::chrono::steady_clock::now();
  Ledger ledger_{.next_seed = options_.first_seed};
  uint64_t passed_ = 0, failed_ = 0;  // in this invocation
  uint64_t operator_rounds_ = 0;
};

}  // namespace

absl::StatusOr<int> RunUnattended(const UnattendedOptions& options, std::ostream& out) {
  std::error_code error;
  std::filesystem::create_directories(options.directory, error);
  if (error) return absl::ErrnoToStatus(error.value(), "cannot create " + options.directory);
  const int lock = open(options.directory.c_str(), O_RDONLY | O_CLOEXEC);
  if (lock < 0) return absl::ErrnoToStatus(errno, "cannot open " + options.directory);
  const absl::Cleanup unlock = [lock] { close(lock); };
  if (flock(lock, LOCK_EX | LOCK_NB) != 0) {
    return errno == EWOULDBLOCK
               ? absl::UnavailableError("another campaign is using " + options.directory)
               : absl::ErrnoToStatus(errno, "cannot lock " + options.directory);
  }
  return UnattendedCampaign(options, out).Run();
}

}  // namespace jfs::sim
