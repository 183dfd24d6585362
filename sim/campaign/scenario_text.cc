#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "sim/campaign/mutant_list.h"
#include "sim/campaign/scenario.h"

// Writes and reads the files of scenarios.
namespace jfs::sim {
namespace {

std::string FormatScript(const raft_tier::Script& script) {
  std::string text;
  for (const raft_tier::Setting& setting : raft_tier::ListSettings()) {
    const uint64_t value = script.setup.*setting.field;
    if (value != raft_tier::Setup().*setting.field) text += Concat(setting.name, " ", value, "\n");
  }
  for (const raft_tier::Action& action : script.actions) text += FormatAction(action) + "\n";
  return script.heals ? text + "heal\n" : text;
}

std::string FormatRun(const RunOptions& options) {
  std::string text = Concat("seed ", FormatRecipe({options.seed, options.branches}), "\n");
  const FaultSet off = FaultSet::All().Without(options.allowed);
  if (!off.empty()) text += Concat("without ", off.ToString(), "\n");
  if (options.destroy_unformed) text += "destroy-unformed\n";
  if (options.only_strikes) {
    text += "only faults\n";
    for (const auto& [kind, key] : *options.only_strikes) {
      text += Concat("fault ", FaultName(kind), " ", key, "\n");
    }
  }
  if (options.only_calls) {
    text += "only calls\n";
    for (const auto& [client, call] : *options.only_calls) {
      text += Concat("call ", client, " ", call, "\n");
    }
  }
  return text;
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

absl::Status ParseRunLine(const Line& line, RunOptions* options) {
  const Line values(line.rest);
  if (const auto recipe = ParseRecipe(line.rest); recipe && line.word == "seed") {
    options->seed = recipe->seed;
    options->branches = recipe->branches;
  } else if (line.word == "without") {
    JFS_ASSIGN_OR_RETURN(const FaultSet off, ParseFaults(line.rest));
    options->allowed = options->allowed.Without(off);
  } else if (line.whole == "destroy-unformed") {
    options->destroy_unformed = true;
  } else if (line.whole == "only faults") {
    options->only_strikes.emplace();
  } else if (line.whole == "only calls") {
    options->only_calls.emplace();
  } else if (line.word == "fault" && options->only_strikes && FaultByName(values.word)) {
    JFS_ASSIGN_OR_RETURN(const uint64_t key, ParseNumber(values.rest));
    options->only_strikes->push_back({*FaultByName(values.word), key});
  } else if (line.word == "call" && options->only_calls) {
    JFS_ASSIGN_OR_RETURN(const uint64_t client, ParseNumber(values.word));
    JFS_ASSIGN_OR_RETURN(const uint64_t call, ParseNumber(values.rest));
    options->only_calls->push_back({client, call});
  } else {
    return absl::InvalidArgumentError(Concat("'", line.whole, "' means nothing here"));
  }
  return absl::OkStatus();
}

absl::Status ParseTier(const Line& line, Scenario* scenario) {
  if (line.whole == "tier raft") {
    scenario->script.emplace();
    return absl::OkStatus();
  }
  for (const Tier tier : {Tier::kCluster, Tier::kOts, Tier::kMixed}) {
    if (line.whole == Concat("tier ", NameOf(tier))) return SetTier(tier, &scenario->options);
  }
  return absl::InvalidArgumentError(
      "begin with 'tier raft', 'tier cluster', 'tier ots' or 'tier mixed'");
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
  Tier whole = options.backend == Backend::kOts ? Tier::kOts : Tier::kCluster;
  if (options.released != nullptr) whole = Tier::kMixed;
  std::string text = Concat("tier ", NameOf(scenario.script ? Tier::kRaft : whole), "\n");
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
  if (!scenario) return absl::InvalidArgumentError("it is empty");
  return *scenario;
}

}  // namespace jfs::sim
