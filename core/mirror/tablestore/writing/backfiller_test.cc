#include "core/mirror/tablestore/writing/backfiller.h"

#include "gtest/gtest.h"

#include "core/mirror/testing/upload_fixture.h"

namespace jfs::mirror {
namespace {

class BackfillerTest : public UploadFixture {
 protected:
  BackfillerTest() {
    Mutate("a");
    Mutate("b");
    fence_.filling.emplace();
    backfiller_.Start(fence_);
  }
  std::string Advance(Duration later = 0) {
    backfiller_.Advance(fence_);
    return NextStep(later);
  }

  Fence fence_;
  Backfiller backfiller_{{.apply_rows = 1, .backfill_rows_per_second = 1}, 1, &io_};
};

TEST_F(BackfillerTest, SlowsDownWhileClientsWrite) {
  ASSERT_EQ(Advance(), "BatchWriteRow");
  EXPECT_EQ(out_.next_deadline, now_ + 4 * kSecond);
  EXPECT_EQ(Advance(4 * kSecond), "");
  ASSERT_EQ(Advance(), "BatchWriteRow");
  EXPECT_EQ(out_.next_deadline, now_ + kSecond);
}

TEST_F(BackfillerTest, TheCursorWaitsForAFailedRow) {
  ASSERT_EQ(Advance(4 * kSecond), "BatchWriteRow");
  const PendingCall first = EndCall();
  ASSERT_EQ(Advance(), "BatchWriteRow");
  backfiller_.OnWritten(EndCall(), Written(1));
  backfiller_.OnWritten(first, Timeout());
  EXPECT_EQ(backfiller_.NextFilling(fence_).value().through, "");
  EXPECT_EQ(Advance(kSecond), "");
  ASSERT_EQ(Advance(), "BatchWriteRow");
  backfiller_.OnWritten(EndCall(), Written(1));
  EXPECT_EQ(backfiller_.NextFilling(fence_).value().through, "b");
}

TEST_F(BackfillerTest, ResumesAndIsCompleteOnceTheJournalHasCaughtUp) {
  fence_.filling = Filling{.through = "a", .rows = 1};
  backfiller_.Start(fence_);
  ASSERT_EQ(Advance(), "BatchWriteRow");
  backfiller_.OnWritten(EndCall(), Written(1));
  EXPECT_EQ(backfiller_.NextFilling(fence_).value().rows, 2u);
  EXPECT_FALSE(backfiller_.OnFenceChanged(fence_).has_value());
  fence_.last = 2;
  fence_.filling = backfiller_.NextFilling(fence_);
  EXPECT_EQ(backfiller_.OnFenceChanged(fence_).value_or(0), 2u);
  EXPECT_FALSE(backfiller_.OnFenceChanged(fence_).has_value());
}

}  // namespace
}  // namespace jfs::mirror
