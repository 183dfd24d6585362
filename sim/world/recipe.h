#ifndef SIM_WORLD_RECIPE_H_
#define SIM_WORLD_RECIPE_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace jfs::sim {

// From `at` on, a run draws other random numbers, which `salt` chooses. In the Raft tier, `at`
// counts actions. In whole clusters it is a virtual time in microseconds.
struct Branch {
  uint64_t at = 0;
  uint64_t salt = 0;
};

// Names a run: a seed, and where the run has branched off.
struct Recipe {
  uint64_t seed = 1;
  std::vector<Branch> branches;  // earliest first
};

// For example "7", or "7/120:3/400:9".
std::string FormatRecipe(const Recipe& recipe);
std::optional<Recipe> ParseRecipe(std::string_view text);

}  // namespace jfs::sim

#endif  // SIM_WORLD_RECIPE_H_
