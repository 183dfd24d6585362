#include "server/master/latency/step_times.h"

#include "gtest/gtest.h"

namespace jfs::master {
namespace {

TEST(StepTimes, EachBucketHasTheShorterStepsToo) {
  StepTimes times;
  for (const Duration time :
       {Duration{0}, Duration{1000}, Duration{1001}, 50 * kMillisecond, 60 * kSecond}) {
    times.Add(time);
  }
  const net::Metric metric = times.Describe();
  EXPECT_EQ(times.count(), 5u);
  EXPECT_DOUBLE_EQ(metric.value, 60.052001);
  ASSERT_EQ(metric.buckets.size(), 9u);
  const uint64_t expected[] = {2, 3, 3, 3, 4, 4, 4, 4, 5};
  for (size_t i = 0; i < metric.buckets.size(); ++i) {
    EXPECT_EQ(metric.buckets[i].samples, expected[i]) << metric.buckets[i].at_most;
  }
}

}  // namespace
}  // namespace jfs::master
