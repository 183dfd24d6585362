#include "sim/world/recipe.h"

#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"

#include "core/base/concat.h"

namespace jfs::sim {

std::string FormatRecipe(const Recipe& recipe) {
  std::string text = Concat(recipe.seed);
  for (const auto& [at, salt] : recipe.branches) text += Concat("/", at, ":", salt);
  return text;
}

std::optional<Recipe> ParseRecipe(std::string_view text) {
  const std::vector<std::string> parts = absl::StrSplit(ToAbsl(text), '/');
  Recipe recipe;
  if (parts.empty() || !absl::SimpleAtoi(parts[0], &recipe.seed)) return std::nullopt;
  for (size_t i = 1; i < parts.size(); ++i) {
    const std::vector<std::string> numbers = absl::StrSplit(parts[i], ':');
    Branch branch;
    if (numbers.size() != 2 || !absl::SimpleAtoi(numbers[0], &branch.at) ||
        !absl::SimpleAtoi(numbers[1], &branch.salt)) {
      return std::nullopt;
    }
    if (i > 1 && branch.at < recipe.branches.back().at) return std::nullopt;
    recipe.branches.push_back(branch);
  }
  return recipe;
}

}  // namespace jfs::sim
