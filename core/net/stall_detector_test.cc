#include "core/net/stall_detector.h"

#include <initializer_list>

#include "gtest/gtest.h"

namespace jfs::net {
namespace {

class StallDetectorTest : public testing::Test {
 protected:
  void Hear(std::initializer_list<uint64_t> peers, bool leads, Duration time) {
    for (const Micros end = now_ + time; now_ < end;) {
      now_ = now_ + kSecond;
      for (const uint64_t peer : peers) detector_.OnHeard(NodeId(peer), leads, now_);
    }
  }
  bool Allows(uint64_t peer) const { return detector_.AllowsForwarding(NodeId(peer), now_); }

  Micros now_{1000 * kSecond};
  StallDetector detector_{now_};
};

TEST_F(StallDetectorTest, AFailoverIsNoStall) {
  Hear({1}, /*leads=*/false, 60 * kSecond);
  Hear({}, /*leads=*/false, kSecond);
  Hear({2}, /*leads=*/false, kSecond);
  EXPECT_TRUE(Allows(2));
  Hear({3}, /*leads=*/true, kSecond);
  EXPECT_TRUE(Allows(3));
}

TEST_F(StallDetectorTest, AFollowerNoticesItsOwnStall) {
  Hear({}, /*leads=*/false, 5 * kSecond);
  EXPECT_FALSE(Allows(1));
  Hear({1}, /*leads=*/false, StallDetector::kSuspension);
  EXPECT_FALSE(Allows(1));
  Hear({1}, /*leads=*/false, kSecond);
  EXPECT_TRUE(Allows(1));
}

TEST_F(StallDetectorTest, ALeaderNoticesThatOfAFollower) {
  Hear({2}, /*leads=*/true, 5 * kSecond);
  Hear({2, 3}, /*leads=*/true, StallDetector::kSuspension);
  EXPECT_TRUE(Allows(2));
  EXPECT_FALSE(Allows(3));
  Hear({2, 3}, /*leads=*/true, kSecond);
  EXPECT_TRUE(Allows(3));
}

}  // namespace
}  // namespace jfs::net
