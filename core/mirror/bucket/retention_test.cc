#include "core/mirror/bucket/retention.h"

#include <map>
#include <string>
#include <variant>

#include "gtest/gtest.h"

#include "core/mirror/bucket/layout.h"
#include "core/mirror/bucket/slot.h"

namespace jfs::mirror {
namespace {

// A directory with the leader's own clock, one slot a minute, and a retention of ten minutes.
class RetentionTest : public ::testing::Test {
 protected:
  RetentionTest() {
    newest_.revision = 0;
    newest_.slot.mirror = 1;
    newest_.slot.floor = {.revision = 1, .position = 1};
  }

  // A leader begins with its clock at this minute.
  void Lead(uint64_t minute, uint64_t slots) {
    newest_.slot.first = newest_.revision + 1;
    for (uint64_t i = 0; i < slots; ++i) {
      newest_.slot.written = WallMillis((minute + i) * 60'000);
      ++newest_.revision;
      store_[SlotName(newest_.revision)] = newest_;
    }
  }

  uint64_t FindFloor(Duration at_least = 0) {
    UploadIo io(kSecond);
    io.RetainAtLeast(at_least, /*paused=*/false);
    Retention retention({.bucket = {.retention = 600 * kSecond, .shares_clock = true}}, {}, &io);
    io.BeginStep(Micros(kSecond), {}, nullptr, newest_.slot.written);
    retention.Advance(newest_);
    for (UploadOutput out = io.EndStep(); !out.calls.empty(); out = io.EndStep()) {
      const Fence& slot = store_.at(std::get<ObjectRequest>(out.calls[0].request).name);
      ObjectOutcome read{.kind = ObjectOutcome::Kind::kDone, .body = EncodeSlotHeader(slot)};
      read.modified = slot.slot.written;
      io.BeginStep(Micros(kSecond), {}, nullptr, newest_.slot.written);
      retention.OnResponse(newest_, read);
    }
    Fence next = newest_;
    retention.Record(&next);
    return next.slot.floor.revision;
  }

  Fence newest_;
  std::map<std::string, Fence> store_;
};

TEST_F(RetentionTest, TheLongerRetentionHolds) {
  Lead(1, 30);
  EXPECT_EQ(FindFloor(), 20u);
  EXPECT_EQ(FindFloor(1200 * kSecond), 10u);
}

TEST_F(RetentionTest, TheGracePeriodOfAnEarlierLeaderHolds) {
  Lead(1, 30);
  newest_.slot.retention = newest_.slot.grace = kSecond;
  EXPECT_EQ(FindFloor(), 1u);
}

TEST_F(RetentionTest, RestartsWithAClockThatIsAheadExpireNothing) {
  Lead(1, 8);
  Lead(500'000, 3);
  EXPECT_EQ(FindFloor(), 1u);
  Lead(500'003, 3);
  EXPECT_EQ(FindFloor(), 1u);
  Lead(500'006, 5);
  EXPECT_EQ(FindFloor(), 9u) << "the retention has really passed";
}

}  // namespace
}  // namespace jfs::mirror
