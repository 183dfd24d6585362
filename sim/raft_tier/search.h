#ifndef SIM_RAFT_TIER_SEARCH_H_
#define SIM_RAFT_TIER_SEARCH_H_

#include <array>
#include <cstdint>
#include <optional>

#include "sim/explain/shrink.h"
#include "sim/oracle/violation.h"
#include "sim/raft_tier/script.h"
#include "sim/world/recipe.h"

namespace jfs::sim::raft_tier {

struct SearchOptions {
  Subject subject;
  uint64_t first_seed = 1;  // runs from the beginning take this seed and the next ones
  uint64_t runs = UINT64_MAX;
  OutOfTime out_of_time = [] { return false; };
  // Most runs continue an earlier one, from an abstract state that few runs have reached.
  bool splits = true;
};

struct SearchResult {
  uint64_t runs = 0;
  uint64_t abstract_states = 0;
  std::array<uint64_t, kVerbs> actions{};  // how many were done, by verb
  std::optional<Failure> failure;
};

// Makes random runs until one fails. Equal options give equal runs. Memory is bounded.
SearchResult Search(const SearchOptions& options);

// Returns the run that a recipe stands for. Its branches count actions.
Script Expand(const Recipe& recipe, const Subject& subject);

}  // namespace jfs::sim::raft_tier

#endif  // SIM_RAFT_TIER_SEARCH_H_
