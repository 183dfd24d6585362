#include "core/block_manager/cache_map.h"

#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace jfs::blocks {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

TEST(CacheMap, AGapInTheReportsIsRejected) {
  CacheMap map(100);
  EXPECT_FALSE(map.Apply("a", {.sequence = 2, .added = {5}}));
  EXPECT_TRUE(map.Apply("a", {.sequence = 1, .added = {6, 7}}));
  EXPECT_TRUE(map.Apply("a", {.sequence = 2, .removed = {6}}));
  EXPECT_FALSE(map.Apply("a", {.sequence = 4, .added = {5}}));
  EXPECT_THAT(map.Find(5), IsEmpty());
  EXPECT_THAT(map.Find(6), IsEmpty());
  EXPECT_THAT(map.Find(7), ElementsAre("a"));
}

TEST(CacheMap, RestartedAndDeadServersFreeTheirMemory) {
  CacheMap map(/*limit=*/3);
  EXPECT_TRUE(map.Apply("a", {.sequence = 1, .added = {1, 2}}));
  EXPECT_TRUE(map.Apply("b", {.sequence = 1, .added = {1, 2}}));
  EXPECT_EQ(map.size(), 3u);
  EXPECT_TRUE(map.Apply("a", {.sequence = 1}));
  EXPECT_THAT(map.Find(1), ElementsAre("b"));
  map.Sweep([](const std::string& server) { return server != "b"; });
  EXPECT_EQ(map.size(), 0u);
}

}  // namespace
}  // namespace jfs::blocks
