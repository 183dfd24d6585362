#include "server/master/status/trouble_watch.h"

#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace jfs::master {
namespace {

TEST(TroubleWatchTest, OneStallIsNoTroubleAndTroubleEndsAfterAMinute) {
  TroubleWatch watch;
  TroubleWatch::Counts counts{.slow_log_writes = 1000};
  watch.Note(counts);
  EXPECT_THAT(watch.List(), testing::IsEmpty());
  for (int second = 0; second < 4; ++second) {
    ++counts.slow_log_writes;
    watch.Note(counts);
  }
  EXPECT_THAT(watch.List(), testing::ElementsAre("its disk is slow"));
  ++counts.kms_failures;
  for (int second = 0; second < 60; ++second) watch.Note(counts);
  EXPECT_THAT(watch.List(), testing::ElementsAre("requests to the KMS fail"));
  watch.Note(counts);
  EXPECT_THAT(watch.List(), testing::IsEmpty());
}

}  // namespace
}  // namespace jfs::master
