#include "core/base/buggify.h"

#include "gtest/gtest.h"

namespace jfs {
namespace {

int CountStrikes(Buggify buggify) {
  int strikes = 0;
  for (uint64_t occasion = 0; occasion < 300; ++occasion) {
    strikes += buggify.Draw(BuggifyPoint::kShortAppend, occasion).has_value();
  }
  return strikes;
}

TEST(BuggifyTest, ThereAreNoneByDefault) { EXPECT_EQ(CountStrikes(Buggify()), 0); }

TEST(BuggifyTest, APointIsOnInHalfOfTheRunsAndNeverFiresAlways) {
  int on = 0;
  for (uint64_t seed = 1; seed <= 200; ++seed) {
    const int strikes = CountStrikes(Buggify(seed));
    EXPECT_LT(strikes, 150);
    on += strikes > 0;
  }
  EXPECT_NEAR(on, 100, 25);
}

}  // namespace
}  // namespace jfs
