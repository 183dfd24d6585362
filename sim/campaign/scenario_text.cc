#include <algorithm>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "sim/campaign/mutant_list.h"
#include "sim/campaign/scenario.h"

// Writes and reads the files of scenarios.
namespace jfs::sim {
namespace {

constexpr Duration kLongestPhase = 100'000 * kSecond;

std::string FormatScript(const raft_tier::Script& script) {
  std::string text;
  for (const raft_tier::Setting& setting : raft_tier::ListSettings()) {
    const uint64_t value = script.setup.*setting.field;
    if (value != raft_tier::Setup().*setting.field) text += Concat(setting.name, " ", value, "\n");
  }
  for (const raft_tier::Action& action : script.actions) text += FormatAction(action) + "\n";
  return script.heals ? text + "heal\n" : text;
}

std::string FormatSchedule(const Schedule& schedule) {
  std::string text = schedule.jitter == 0 ? "" : Concat("jitter ", schedule.jitter, "\n");
  for (const auto& [phase, length] : schedule.phases) {
    text += Concat("phase ", kRunPhaseNames[static_cast<size_t>(phase)], " ", length, "\n");
    for (const Incident& one : schedule.incidents) {
      if (one.phase != phase) continue;
      text += Concat("at ", one.at, " ", one.fault ? FaultName(*one.fault) : "call", " ", one.who,
                     " ", one.number, "\n");
    }
  }
  return text;
}

std::string FormatRun(const RunOptions& options) {
  std::string text = Concat("seed ", FormatRecipe({options.seed, options.branches}), "\n");
  const std::string on = options.allowed.ToString();
  const std::string off = FaultSet::All().Without(options.allowed).ToString();
  if (on.size() < off.size()) {
    text += on.empty() ? "only\n" : Concat("only ", on, "\n");
  } else if (!off.empty()) {
    text += Concat("without ", off, "\n");
  }
  if (options.destroy_unformed) text += "destroy-unformed\n";
  if (options.small_limits) text += "small-limits\n";
  return options.schedule ? text + FormatSchedule(*options.schedule) : text;
}

// A text, cut at its first space.
struct Line {
  explicit Line(const std::string& text) : whole(text), word(text.substr(0, text.find(' '))) {
    if (word != whole) rest = text.substr(word.size() + 1);
  }
  std::string whole, word, rest;
};

absl::StatusOr<uint64_t> ParseNumber(const std::string& text, uint64_t least = 0,
                                     uint64_t most = UINT64_MAX) {
  uint64_t number = 0;
  if (absl::SimpleAtoi(text, &number) && number >= least && number <= most) return number;
  return absl::InvalidArgumentError(Concat("'", text, "' is no number from ", least, " to ", most));
}

absl::Status ParseScriptLine(const Line& line, raft_tier::Script* script) {
  if (script->heals) return absl::InvalidArgumentError("nothing can follow 'heal'");
  script->heals = line.whole == "heal";
  if (script->heals) return absl::OkStatus();
  for (const auto& [name, field, least, most] : raft_tier::ListSettings()) {
    if (name != line.word) continue;
    JFS_ASSIGN_OR_RETURN(script->setup.*field, ParseNumber(line.rest, least, most));
    return absl::OkStatus();
  }
  JFS_ASSIGN_OR_RETURN(script->actions.emplace_back(), raft_tier::ParseAction(line.whole));
  return absl::OkStatus();
}

absl::Status ParsePhase(const Line& line, Schedule* schedule) {
  const auto* const name = std::find(kRunPhaseNames.begin(), kRunPhaseNames.end(), line.word);
  const auto phase = static_cast<RunPhase>(name - kRunPhaseNames.begin());
  if (name == kRunPhaseNames.end() ||
      schedule->phases.lower_bound(phase) != schedule->phases.end()) {
    return absl::InvalidArgumentError(Concat("'", line.word, "' is no phase that can follow here"));
  }
  JFS_ASSIGN_OR_RETURN(schedule->phases[phase], ParseNumber(line.rest, 0, kLongestPhase));
  return absl::OkStatus();
}

// Parses "TIME KIND WHO NUMBER".
absl::Status ParseIncident(const Line& line, Schedule* schedule) {
  if (schedule->phases.empty()) return absl::InvalidArgumentError("'at' must follow 'phase'");
  const Line kind(line.rest), numbers(kind.rest);
  Incident incident = {.phase = schedule->phases.rbegin()->first, .fault = FaultByName(kind.word)};
  if (!incident.fault && kind.word != "call") {
    return absl::InvalidArgumentError(Concat("'", kind.word, "' is neither 'call' nor a fault"));
  }
  JFS_ASSIGN_OR_RETURN(incident.at, ParseNumber(line.word, 0, kLongestPhase));
  JFS_ASSIGN_OR_RETURN(incident.who, ParseNumber(numbers.word));
  JFS_ASSIGN_OR_RETURN(incident.number, ParseNumber(numbers.rest, 0, INT32_MAX));
  schedule->incidents.push_back(incident);
  return absl::OkStatus();
}

absl::Status ParseRunLine(const Line& line, RunOptions* options) {
  const auto schedule = [&] {
    return options->schedule ? &*options->schedule : &options->schedule.emplace();
  };
  if (line.word == "phase") return ParsePhase(Line(line.rest), schedule());
  if (line.word == "at") return ParseIncident(Line(line.rest), schedule());
  if (const auto recipe = ParseRecipe(line.rest); recipe && line.word == "seed") {
    options->seed = recipe->seed;
    options->branches = recipe->branches;
  } else if (line.word == "without") {
    JFS_ASSIGN_OR_RETURN(const FaultSet off, ParseFaults(line.rest));
    options->allowed = options->allowed.Without(off);
  } else if (line.word == "only") {
    JFS_ASSIGN_OR_RETURN(options->allowed, ParseFaults(line.rest));
  } else if (line.whole == "destroy-unformed") {
    options->destroy_unformed = true;
  } else if (line.whole == "small-limits") {
    options->small_limits = true;
  } else if (line.word == "jitter") {
    JFS_ASSIGN_OR_RETURN(schedule()->jitter, ParseNumber(line.rest));
  } else {
    return absl::InvalidArgumentError(Concat("'", line.whole, "' means nothing here"));
  }
  return absl::OkStatus();
}

absl::Status ParseTier(const Line& line, Scenario* scenario) {
  const std::optional<Tier> tier = FindTier(line.rest);
  if (line.word != "tier" || !tier) {
    return absl::InvalidArgumentError("begin with 'tier' and one of these: " +
                                      absl::StrJoin(kTierNames, " ", absl::StreamFormatter()));
  }
  if (tier == Tier::kRaft) scenario->script.emplace();
  return SetTier(*tier, &scenario->options);
}

absl::Status ParseLine(const Line& line, Scenario* scenario) {
  if (line.word == "plant") {
    JFS_ASSIGN_OR_RETURN(const Mutant* mutant, FindMutant(line.rest));
    scenario->options.bugs = PlantedBugs(mutant->bug);
  } else if (line.word == "violates") {
    scenario->violates = line.rest;
  } else if (line.whole == "core-checks-off") {
    scenario->options.core_checks = false;
  } else {
    return scenario->script ? ParseScriptLine(line, &*scenario->script)
                            : ParseRunLine(line, &scenario->options);
  }
  return absl::OkStatus();
}

}  // namespace

std::string FormatScenario(const Scenario& scenario) {
  const RunOptions& options = scenario.options;
  std::string text = Concat("tier ", NameOf(scenario.script ? Tier::kRaft : TierOf(options)), "\n");
  if (!NameOf(options.bugs).empty()) text += Concat("plant ", NameOf(options.bugs), "\n");
  if (!scenario.violates.empty()) text += Concat("violates ", scenario.violates, "\n");
  if (!options.core_checks) text += "core-checks-off\n";
  return text + (scenario.script ? FormatScript(*scenario.script) : FormatRun(options));
}

absl::StatusOr<Scenario> ParseScenario(std::string_view text) {
  std::optional<Scenario> scenario;
  size_t number = 0;
  for (const absl::string_view raw : absl::StrSplit(ToAbsl(text), '\n')) {
    ++number;
    const Line line(std::string(absl::StripAsciiWhitespace(raw.substr(0, raw.find('#')))));
    if (line.whole.empty()) continue;
    const absl::Status parsed =
        scenario ? ParseLine(line, &*scenario) : ParseTier(line, &scenario.emplace());
    if (parsed.ok()) continue;
    return absl::InvalidArgumentError(Concat("line ", number, ": ", parsed.message()));
  }
  if (!scenario) return absl::InvalidArgumentError("it is empty, or is a directory");
  return *scenario;
}

}  // namespace jfs::sim
