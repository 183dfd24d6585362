#include "server/master/status/last_hour.h"

#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace jfs::master {
namespace {

using testing::HasSubstr;
using Outcome = node::ClientReply::Outcome;

void Write(WriteTimes* writes, int count, Duration time, Outcome outcome = Outcome::kReply) {
  for (int i = 0; i < count; ++i) {
    writes->Begin(node::CallHandle(1), Micros(5));
    writes->End({.call = node::CallHandle(1), .outcome = outcome}, Micros(5 + time));
  }
}

TEST(WriteTimes, P99IsOfTheWritesSinceTheLastQuestion) {
  WriteTimes writes;
  Write(&writes, 99, 1900);
  Write(&writes, 1, 3600 * kSecond);
  EXPECT_DOUBLE_EQ(writes.TakeP99().value(), 0.002);
  Write(&writes, 98, 0);
  Write(&writes, 2, 500 * kMillisecond);
  EXPECT_DOUBLE_EQ(writes.TakeP99().value(), 0.512);
  Write(&writes, 5, 10, Outcome::kNotLeader);
  writes.End({.call = node::CallHandle(2)}, Micros(9));  // a read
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
