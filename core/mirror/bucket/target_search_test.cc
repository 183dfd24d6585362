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

}  // namespace
}  // namespace jfs::mirror
