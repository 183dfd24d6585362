#include "sim/world/recipe.h"

#include "gtest/gtest.h"

#include "sim/world/world.h"

namespace jfs::sim {
namespace {

TEST(RecipeTest, Text) {
  for (const char* good : {"7", "7/120:3", "7/120:3/120:9/400:0"}) {
    EXPECT_EQ(FormatRecipe(ParseRecipe(good).value()), good);
  }
  for (const char* bad : {"", "x", "-1", "7/", "7/1", "7/1:", "7/1:2:3", "7/9:1/8:1"}) {
    EXPECT_FALSE(ParseRecipe(bad).has_value()) << bad;
  }
}

TEST(RecipeTest, ABranchChangesDrawsFromItsTimeOn) {
  World world(7, FaultSet(), nullptr);
  const auto draw_at = [&](uint64_t time) {
    world.At(Micros(time), [] {});
    world.RunNext();
    return world.Draw(Stream::kWorkload, DecisionKey::Of(1));
  };
  const uint64_t first = draw_at(1);
  world.AddBranch({.at = 100, .salt = 3});
  EXPECT_EQ(draw_at(99), first);
  EXPECT_NE(draw_at(100), first);
}

}  // namespace
}  // namespace jfs::sim
