#include "sim/raft_tier/search.h"

#include <algorithm>
#include <bit>
#include <cstdint>
#include <unordered_map>
#include <utility>
#include <vector>

#include "core/base/hash.h"
#include "core/base/random.h"
#include "sim/raft_tier/explorer.h"
#include "sim/raft_tier/group.h"
#include "sim/raft_tier/heal.h"

namespace jfs::sim::raft_tier {
namespace {

// Returns a number that is equal for groups in a similar situation. It tells for each master
// whether it leads or is corrupt, and how the end of its log relates to the committed entries and
// to the other logs. Names of masters, values of terms and indices, times and messages do not
// count. It knows nothing of any bug.
uint64_t AbstractStateOf(const Group& group) {
  const raft::EntryId committed = group.oracle().CommittedAt(group.oracle().committed());
  // A bit for each term that matters. Runs hardly ever have 64 terms.
  const auto bit = [](raft::Term term) { return uint64_t{1} << term.value % 64; };
  uint64_t terms = bit(committed.term);
  for (const auto& peer : group.peers()) {
    terms |= bit(peer->disk.last().term);
    if (peer->leads()) terms |= bit(peer->memory->role.term);
  }
  const auto rank = [&](raft::Term term) { return 1 + std::popcount(terms & (bit(term) - 1)); };

  const raft::Configuration& configuration = group.oracle().configuration();
  uint64_t state = rank(committed.term) + 16 * configuration.switched;
  for (const auto& peer : group.peers()) {
    const raft::EntryId last = peer->disk.last();
    uint64_t digits = 0;
    const auto add = [&](uint64_t digit) { digits = digits << 4 | digit; };
    add(peer->leads() ? rank(peer->memory->role.term) : 0);
    add(peer->destroyed || peer->state_lost);
    add(rank(last.term));
    // Does it have all that is committed? Does it have anything else?
    add(peer->disk.Holds(committed));
    add(last != group.oracle().CommittedAt(std::min(last.index, committed.index)));
    if (const raft::Server* const server = configuration.Find(peer->id)) {
      add(1 + server->voter + 2 * static_cast<uint64_t>(server->transition));
      add(peer->disk.hard_state.membership.configuration.revision == configuration.revision);
    }
    // A sum does not depend on the order of the masters.
    state += Mix64(digits);
  }
  return state;
}

// Actions for each master: from the beginning of a run, and after its last branch.
constexpr uint64_t kFirstActions = 80;
constexpr uint64_t kBranchActions = 40;
// No run branches later. To come back there would cost too much.
constexpr uint64_t kLatestBranch = 1500;
// One run in so many ends with Heal.
constexpr uint64_t kHealInterval = 8;
// One run in so many is played again from its script, as a failing one would be.
constexpr uint64_t kReplayInterval = 200;
// A round of the search: so many runs from the beginning, and so many from one rare state.
constexpr int kFreshRuns = 4;
constexpr int kBranches = 12;
// The rarest of so many states is continued.
constexpr int kContestants = 8;
constexpr size_t kMostStates = 500'000;

// A run under way. A copy can branch off.
class Walk {
 public:
  // `script` can be null. Otherwise it gets all that happens.
  Walk(uint64_t seed, const Subject& subject, Script* script)
      : recipe_{seed},
        group_(DrawSetup(seed), subject, nullptr),
        explorer_(seed, group_.setup()),
        script_(script) {
    Plan(seed, kFirstActions);
  }

  Verb Step() {
    while (true) {
      const Action action = explorer_.Pick(group_);
      if (script_ != nullptr) script_->actions.push_back(action);
      if (group_.Do(action)) {
        ++done_;
        return action.verb;
      }
      if (script_ != nullptr) script_->actions.pop_back();
    }
  }
  void GoTo(uint64_t actions) {
    while (done_ < actions && !over()) Step();
  }
  void BranchOff(uint64_t salt) {
    recipe_.branches.push_back({done_, salt});
    const uint64_t seed = HashCombine(HashCombine(recipe_.seed, done_), salt);
    explorer_ = Explorer(seed, group_.setup());
    Plan(seed, kBranchActions);
  }
  void Follow(const std::vector<Branch>& branches) {
    for (const auto& [at, salt] : branches) {
      GoTo(at);
      BranchOff(salt);
    }
  }
  void End() {
    GoTo(end_);
    if (script_ != nullptr) script_->heals = heals_;
    if (heals_) Heal(&group_);
  }

  bool over() const { return done_ == end_; }
  uint64_t done() const { return done_; }
  const Recipe& recipe() const { return recipe_; }
  const Group& group() const { return group_; }

 private:
  void Plan(uint64_t seed, uint64_t actions) {
    end_ = done_ + actions * group_.peers().size();
    heals_ = seed % kHealInterval == 0;
  }

  Recipe recipe_;
  Group group_;
  Explorer explorer_;
  Script* script_;
  uint64_t done_ = 0;
  uint64_t end_ = 0;
  bool heals_ = false;
};

// The abstract states that runs have reached, each with a way there.
class Archive {
 public:
  struct Cell {
    Recipe recipe;
    uint64_t actions = 0;
    uint64_t visits = 0;
  };

  void Note(uint64_t state, const Walk& walk, Random& random) {
    if (walk.done() > kLatestBranch || (size() == kMostStates && !cells_.contains(state))) return;
    Cell& cell = cells_[state];
    if (++cell.visits == 1) by_kind_[KindOf(walk.group().setup())].push_back(&cell);
    // Each visit has the same chance to be kept. So the hidden parts of the state vary.
    if (!random.Chance(1, cell.visits)) return;
    cell.recipe = walk.recipe();
    cell.actions = walk.done();
  }

  // Returns null if there is nothing to choose from.
  const Cell* ChooseRare(Random& random) {
    // Five masters and changes have far more states, and must not take all the time.
    const std::vector<Cell*>& cells = by_kind_[random.Chance(1, 3) ? 2 : random.Chance(1, 3)];
    if (cells.empty()) return nullptr;
    Cell* rarest = nullptr;
    for (int i = 0; i < kContestants; ++i) {
      Cell* const cell = cells[random.Below(cells.size())];
      if (rarest == nullptr || cell->visits < rarest->visits) rarest = cell;
    }
    rarest->visits += kBranches;
    return rarest;
  }

  size_t size() const { return cells_.size(); }

 private:
  static size_t KindOf(const Setup& setup) { return setup.changes ? 2 : setup.masters > 3; }

  std::unordered_map<uint64_t, Cell> cells_;
  std::array<std::vector<Cell*>, 3> by_kind_;
};

class Searcher {
 public:
  explicit Searcher(const SearchOptions& options)
      : options_(options), random_(options.first_seed) {}

  SearchResult Run() {
    for (uint64_t seed = options_.first_seed; more() && !options_.out_of_time();) {
      for (int i = 0; i < kFreshRuns && more(); ++i)
        Finish(Walk(seed++, options_.subject, nullptr));
      if (options_.splits) Split();
    }
    result_.abstract_states = archive_.size();
    return result_;
  }

 private:
  bool more() const { return !result_.failure && result_.runs < options_.runs; }

  void Split() {
    const Archive::Cell* const cell = archive_.ChooseRare(random_);
    if (cell == nullptr) return;
    Walk trunk(cell->recipe.seed, options_.subject, nullptr);
    trunk.Follow(cell->recipe.branches);
    trunk.GoTo(cell->actions);
    for (int i = 0; i < kBranches && more(); ++i) {
      Walk branch = trunk;
      branch.BranchOff(random_.Below(10'000));
      Finish(std::move(branch));
    }
  }

  void Finish(Walk walk) {
    ++result_.runs;
    const std::optional<Violation> violation = CatchViolation([&] {
      uint64_t state = AbstractStateOf(walk.group());
      while (!walk.over()) {
        const Verb verb = walk.Step();
        ++result_.actions[static_cast<size_t>(verb)];
        if (verb == Verb::kDrop || verb == Verb::kApply) continue;
        const uint64_t before = std::exchange(state, AbstractStateOf(walk.group()));
        if (state != before) archive_.Note(state, walk, random_);
      }
      walk.End();
    });
    if (violation) result_.failure = {walk.recipe(), *violation};
    if (violation || result_.runs % kReplayInterval != 0) return;
    Timeline timeline(100);
    if (Play(Expand(walk.recipe(), options_.subject), options_.subject, &timeline).violation) {
      result_.failure = {walk.recipe(), {"replay", "the script of a run that has passed fails"}};
    }
  }

  const SearchOptions& options_;
  Random random_;
  Archive archive_;
  SearchResult result_;
};

}  // namespace

SearchResult Search(const SearchOptions& options) { return Searcher(options).Run(); }

Script Expand(const Recipe& recipe, const Subject& subject) {
  Script script = {DrawSetup(recipe.seed)};
  // A violation only ends the script. Whoever plays it meets the violation again.
  CatchViolation([&] {
    Walk walk(recipe.seed, subject, &script);
    walk.Follow(recipe.branches);
    walk.End();
  });
  return script;
}

}  // namespace jfs::sim::raft_tier
