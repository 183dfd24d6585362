#include "core/node/raft/clock_agreement.h"

#include <string>
#include <vector>

#include "gtest/gtest.h"

namespace jfs::node {
namespace {

constexpr uint64_t kNow = 1'766'000'000'000;
constexpr uint64_t kYear = uint64_t{365} * 24 * 3'600'000;
constexpr Micros kStart{1'000'000};

struct Case {
  std::string name;
  uint64_t own;
  std::vector<uint64_t> others;
  uint64_t agreed;
  std::string complaint;  // its beginning
};

TEST(ClockAgreementTest, TheMiddleOfThemCounts) {
  const std::vector<Case> cases = {
      {"alone", kNow, {}, kNow, ""},
      {"all right", kNow, {kNow - 3, kNow + 5}, kNow, ""},
      {"own is ahead",
       kNow + kYear,
       {kNow, kNow + 1},
       kNow + 1,
       "the clock of master 1 is 31535999 s ahead, compared"},
      {"own is late", 0, {kNow, kNow + 1}, kNow, "the clock of master 1 is 1766000000 s late"},
      {"another is ahead",
       kNow,
       {kNow - 2, kNow + 60'000},
       kNow,
       "the clock of master 3 is 60 s ahead"},
      {"two that differ",
       kNow + kYear,
       {kNow},
       kNow,
       "the clock of master 1 is 31536000 s ahead, or that of the other master is wrong"},
      {"two of five",
       kNow + kYear,
       {kNow + kYear, kNow, kNow + 1, kNow + 2},
       kNow + 2,
       "the clock of master 1 is 31535999 s ahead; the clock of master 2"},
  };
  for (const Case& c : cases) {
    SCOPED_TRACE(c.name);
    ClockAgreement clocks{NodeId(1)};
    for (size_t i = 0; i < c.others.size(); ++i) {
      clocks.Hear(NodeId(i + 2), WallMillis(c.others[i]), kStart);
    }
    EXPECT_EQ(clocks.Agree(WallMillis(c.own), kStart).value, c.agreed);
    const std::string complaint = clocks.Complain(WallMillis(c.own), kStart);
    EXPECT_EQ(complaint.substr(0, c.complaint.size()), c.complaint);
    EXPECT_EQ(complaint.empty(), c.complaint.empty()) << complaint;
    EXPECT_EQ(clocks.Complain(WallMillis(c.own), kStart + kSecond), "") << "not every second";
  }
}

TEST(ClockAgreementTest, WhatWasHeardGoesOnAndGetsOld) {
  ClockAgreement clocks{NodeId(1)};
  clocks.Hear(NodeId(2), WallMillis(kNow), kStart);
  clocks.Hear(NodeId(3), WallMillis(kNow + 100), kStart);
  EXPECT_EQ(clocks.Agree(WallMillis(0), kStart + 3 * kSecond).value, kNow + 3000);
  clocks.Hear(NodeId(3), WallMillis(kNow + 70'000), kStart + 60 * kSecond);
  EXPECT_EQ(clocks.Agree(WallMillis(7), kStart + 60 * kSecond).value, 7u) << "2 is old news";
}

TEST(ClockAgreementTest, AfterALongPauseOneClockDoesNotDecide) {
  ClockAgreement clocks{NodeId(1)};
  clocks.Hear(NodeId(2), WallMillis(kNow), kStart);
  clocks.Hear(NodeId(3), WallMillis(kNow + 100), kStart);
  EXPECT_EQ(clocks.Agree(WallMillis(kNow + kYear), kStart + 60 * kSecond).value, kNow + 60'100);
}

}  // namespace
}  // namespace jfs::node
