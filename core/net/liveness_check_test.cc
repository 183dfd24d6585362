#include "core/net/liveness_check.h"

#include "gtest/gtest.h"

namespace jfs::net {
namespace {

using Action = LivenessCheck::Action;

class LivenessCheckTest : public testing::Test {
 protected:
  // Returns how long `master` may be silent.
  Duration TimeToFailOver(const HostPort& master) {
    const Micros start = now_;
    check_.Reset(now_);
    while (check_.Check(master, now_) != Action::kFailOver) now_ = check_.deadline();
    return now_ - start;
  }

  const HostPort first_{"first", 1}, second_{"second", 1};
  LivenessCheck check_{kSecond};
  Micros now_;
};

TEST_F(LivenessCheckTest, AMasterThatRespondsToPingsIsKept) {
  for (int i = 0; i < 100; ++i) {
    check_.Reset(now_);
    EXPECT_EQ(check_.Check(first_, now_ + (kSecond - 1)), Action::kWait);
    now_ = now_ + kSecond;
    EXPECT_EQ(check_.Check(first_, now_), Action::kPing);
  }
}

TEST_F(LivenessCheckTest, APauseOfTheClientDoesNotCountAgainstTheMaster) {
  check_.Reset(now_);
  now_ = now_ + 60 * kSecond;
  EXPECT_EQ(check_.Check(first_, now_), Action::kPing);
  EXPECT_EQ(check_.Check(first_, now_ + (kSecond - 1)), Action::kWait);
  EXPECT_EQ(check_.Check(first_, now_ + kSecond), Action::kFailOver);
}

TEST_F(LivenessCheckTest, AMasterThatWasLeftByMistakeGetsMoreTime) {
  for (const Duration seconds : {2, 4, 8, 16, 16}) {
    EXPECT_EQ(TimeToFailOver(first_), seconds * kSecond);
    check_.OnServed(first_);
  }
  check_.OnServed(second_);
  EXPECT_EQ(TimeToFailOver(second_), 2 * kSecond);
}

}  // namespace
}  // namespace jfs::net
