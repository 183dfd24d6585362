#include "core/block_manager/prefetch_planner.h"

#include <algorithm>
#include <numeric>
#include <set>

#include "gtest/gtest.h"

#include "core/base/concat.h"
#include "core/base/hash.h"

namespace jfs::blocks {
namespace {

// A directory whose files and blocks have the ids 1 to kFiles, and three servers.
class PrefetchPlannerTest : public testing::Test {
 protected:
  static constexpr uint64_t kFiles = 5000;

  void Read(uint64_t file, uint64_t client = 1) {
    const std::string* const assigned = follows_ ? planner_.FindServer(file, now_) : nullptr;
    const std::string server = assigned != nullptr ? *assigned : Concat("d", Mix64(file) % 3);
    const bool missed = fetched_.emplace(file, server).second;
    misses_ += missed ? 1 : 0;
    if (triggers_.erase({file, server}) == 0 && !missed) return;
    const PlanPrefetch call{file, file, server, client, 32 << 20};
    std::vector<ns::BlockState> next;
    for (uint64_t id = file + 1; id <= std::min(kFiles, file + planner_.CountEntriesFor(call));
         ++id)
      next.push_back({.file_id = id, .block = {id, 1, bytes_, {1, id, bytes_}}, .policy = policy_});
    const Prefetch prefetch = planner_.Plan(
        call, next, [this](const ns::Block& block) { return cached_.contains(block.id); }, now_);
    ++calls_;
    for (const ns::BlockState& one : prefetch.blocks) fetched_.emplace(one.block.id, server);
    triggers_.emplace(prefetch.trigger, server);
  }

  void Scan(uint64_t first, uint64_t last) {
    for (uint64_t file = first; file <= last; ++file) Read(file);
  }

  PrefetchPlanner planner_;
  Micros now_;
  uint64_t bytes_ = 10'000;
  ns::StoragePolicy policy_ = ns::StoragePolicy::kNone;
  bool follows_ = true;
  std::set<uint64_t> cached_;
  std::set<std::pair<uint64_t, std::string>> fetched_, triggers_;
  size_t misses_ = 0, calls_ = 0;
};

TEST_F(PrefetchPlannerTest, AScanMissesThreeFilesAndFetchesEachOnce) {
  Scan(1, 1000);
  EXPECT_EQ(misses_, 3u);
  EXPECT_LE(fetched_.size(), 1000u + 128);
  EXPECT_LT(calls_, 50u);
}

TEST_F(PrefetchPlannerTest, TheWindowFollowsWhatWasReadAndIsBoundedInBytes) {
  bytes_ = 1 << 20;
  Scan(1, 3);
  EXPECT_EQ(fetched_.size(), 3u + 9);
  Scan(4, 500);
  EXPECT_EQ(misses_, 3u);
  EXPECT_LE(fetched_.size(), 500u + 32);
}

TEST_F(PrefetchPlannerTest, RandomOrderPaysNothing) {
  std::vector<uint64_t> files(kFiles);
  std::iota(files.begin(), files.end(), 1);
  std::ranges::sort(files, {}, [](uint64_t file) { return Mix64(file); });
  for (size_t i = 0; i < 2000; ++i) Read(files[i]);
  EXPECT_EQ(fetched_.size(), 2000u);
}

TEST_F(PrefetchPlannerTest, SeveralScansOfOneClientAndOfOthersDoNotDisturbEachOther) {
  for (uint64_t i = 1; i <= 200; ++i) {
    for (uint64_t scan = 0; scan < 12; ++scan) Read(scan * 400 + i, /*client=*/scan % 2);
  }
  EXPECT_EQ(misses_, 12u * 3);
}

TEST_F(PrefetchPlannerTest, SkipsColdLargeAndCachedFiles) {
  policy_ = ns::StoragePolicy::kCold;
  Scan(1, 20);
  policy_ = ns::StoragePolicy::kNone;
  bytes_ = (1 << 20) + 1;
  Scan(21, 40);
  EXPECT_EQ(misses_, 40u);
  bytes_ = 1;
  cached_ = {46};
  Scan(41, 43);
  EXPECT_EQ(fetched_.size(), 43u + 8);
  EXPECT_EQ(planner_.FindServer(46, now_), nullptr);
}

TEST_F(PrefetchPlannerTest, StopsForAClientThatReadsElsewhere) {
  follows_ = false;
  Scan(1, 1000);
  EXPECT_LT(fetched_.size(), 1100u);
  follows_ = true;
  now_ = now_ + 7 * kSecond;
  misses_ = 0;
  Scan(2001, 2100);
  EXPECT_EQ(misses_, 3u);
}

TEST_F(PrefetchPlannerTest, ALongScanBeginsAgainAndAssignmentsEnd) {
  Scan(1, kFiles);
  EXPECT_EQ(misses_, 6u);
  EXPECT_NE(planner_.FindServer(10, now_), nullptr);
  EXPECT_EQ(planner_.FindServer(10, now_ + 10 * kSecond), nullptr);
}

}  // namespace
}  // namespace jfs::blocks
