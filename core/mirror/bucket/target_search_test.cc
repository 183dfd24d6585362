#include "core/mirror/bucket/target_search.h"

#include "gtest/gtest.h"

#include "core/mirror/bucket/slot.h"

namespace jfs::mirror {
namespace {

TEST(TargetSearchTest, RefusesATimeThatTheClockHasGoneBackPast) {
  Fence newest;
  newest.slot = {.mirror = 1,
                 .first = 1,
                 .written = WallMillis(1'000'000),
                 .changed = WallMillis(9'000'000),
                 .floor = {.revision = 1, .position = 1}};
  const auto find = [&](uint64_t time) {
    return TargetSearch(newest, {.time = WallMillis(time)})
        .Take({.kind = ObjectOutcome::Kind::kDone, .body = EncodeSlotHeader(newest)})
        .status();
  };
  EXPECT_TRUE(absl::IsOutOfRange(find(8'000'000)));
  EXPECT_EQ(find(9'000'000), absl::OkStatus());
}

TEST(TargetSearchTest, RefusesOnlyTheTimesThatOccurTwice) {
  const auto at = [](uint64_t minute) { return WallMillis(minute * 60'000); };
  Fence newest;
  newest.slot = {.mirror = 1,
                 .first = 1,
                 .written = at(90),
                 .floor = {.revision = 1, .position = 1},
                 .retention = kSecond};
  // Half an hour ahead for five minutes.
  newest.slot.jumps = {{2, at(10), at(40)}, {3, at(45), at(15)}};
  ASSERT_EQ(DecodeSlotHeader(EncodeSlotHeader(newest)).value(), newest);
  for (const uint64_t minute : {5, 20, 42, 50}) {
    const auto found =
        TargetSearch(newest, {.time = at(minute)})
            .Take({.kind = ObjectOutcome::Kind::kDone, .body = EncodeSlotHeader(newest)});
    EXPECT_EQ(found.ok(), minute != 42) << minute;
  }
}

}  // namespace
}  // namespace jfs::mirror
