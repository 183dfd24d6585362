#include "core/base/whims.h"

#include "gtest/gtest.h"

namespace jfs {
namespace {

int CountStrikes(Whims whims) {
  int strikes = 0;
  for (uint64_t occasion = 0; occasion < 300; ++occasion) {
    strikes += whims.Draw(Whim::kShortAppend, occasion).has_value();
  }
  return strikes;
}

TEST(WhimsTest, ThereAreNoneByDefault) { EXPECT_EQ(CountStrikes(Whims()), 0); }

TEST(WhimsTest, AWhimIsOnInHalfOfTheRunsAndNeverStrikesAlways) {
  int on = 0;
  for (uint64_t seed = 1; seed <= 200; ++seed) {
    const int strikes = CountStrikes(Whims(seed));
    EXPECT_LT(strikes, 150);
    on += strikes > 0;
  }
  EXPECT_NEAR(on, 100, 25);
}

}  // namespace
}  // namespace jfs
