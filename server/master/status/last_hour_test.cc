#include "server/master/status/last_hour.h"

#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace jfs::master {
namespace {

using testing::HasSubstr;

void Write(WriteTimes* writes, int count, Duration time) {
  for (int i = 0; i < count; ++i) writes->Add(time);
}

TEST(WriteTimes, P99IsOfTheWritesSinceTheLastQuestion) {
  WriteTimes writes;
  Write(&writes, 99, 1900);
  Write(&writes, 1, 3600 * kSecond);
  EXPECT_DOUBLE_EQ(writes.TakeP99().value(), 0.002);
  Write(&writes, 98, 0);
  Write(&writes, 2, 500 * kMillisecond);
  EXPECT_DOUBLE_EQ(writes.TakeP99().value(), 0.512);
  EXPECT_EQ(writes.TakeP99(), std::nullopt);
  const net::Metric metric = writes.Describe();
  EXPECT_EQ(metric.buckets[2].samples, 197u);
  EXPECT_EQ(metric.buckets.back().samples, 200u);
}

TEST(LastHour, StepHasTheRateOfWritesAndTheHighestLag) {
  LastHour hour;
  WriteTimes writes;
  for (uint64_t second = 0; second <= 10; ++second) {
    hour.Note(Micros(second * kSecond),
              {.commands = 500 + 7 * second, .mirror_lag = second == 4 ? 30 : 1}, &writes);
  }
  EXPECT_THAT(hour.plots()->at(0).Render(), HasSubstr("<b>7</b>"));
  EXPECT_THAT(hour.plots()->at(2).Render(), HasSubstr("<b>30</b>"));
}

}  // namespace
}  // namespace jfs::master
