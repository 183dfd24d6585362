#include "os/thread_pool.h"

#include <atomic>
#include <future>
#include <memory>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "os/testing/eventually.h"

namespace jfs::os {
namespace {

TEST(ThreadPoolTest, OneThreadKeepsTheOrderAndDrains) {
  std::vector<int> ran;
  {
    ThreadPool pool({.name = "test", .drain = true});
    for (int i = 0; i < 4; ++i) pool.Run([&ran, i] { ran.push_back(i); });
  }
  EXPECT_THAT(ran, testing::ElementsAre(0, 1, 2, 3));
}

TEST(ThreadPoolTest, TryRunRefusesOnlyWhileAllThreadsAreBusy) {
  std::promise<void> release;
  std::atomic<int> running = 0;
  const auto block = [&running, released = release.get_future().share()] {
    ++running;
    released.wait();
  };
  ThreadPool pool({.name = "test", .max_threads = 3});
  for (int i = 0; i < 3; ++i) EXPECT_TRUE(pool.TryRun(block));
  EXPECT_FALSE(pool.TryRun(block));
  EXPECT_TRUE(Eventually([&] { return running == 3; }));
  release.set_value();
  EXPECT_TRUE(Eventually([&] { return pool.TryRun([] {}); }));
}

TEST(ThreadPoolTest, StopDropsTheQueueAndLeavesAStuckTaskBehind) {
  std::promise<void> release;
  const auto steps = std::make_shared<std::atomic<int>>(0);
  {
    ThreadPool pool({.name = "test", .stop_timeout = kMillisecond});
    pool.Run([steps, released = release.get_future().share()] {
      ++*steps;
      released.wait();
      ++*steps;
    });
    pool.Run([steps] { *steps += 100; });
    ASSERT_TRUE(Eventually([&] { return *steps == 1; }));
  }
  release.set_value();
  ASSERT_TRUE(Eventually([&] { return steps.use_count() == 1; }));
  EXPECT_EQ(*steps, 2);
}

}  // namespace
}  // namespace jfs::os
