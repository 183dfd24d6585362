#include "core/mirror/tablestore/writing/journal_trimmer.h"

#include "gtest/gtest.h"

#include "core/mirror/tablestore/rows/tables.h"
#include "core/mirror/testing/upload_fixture.h"

namespace jfs::mirror {
namespace {

class JournalTrimmerTest : public UploadFixture {
 protected:
  JournalTrimmerTest() { fence_.last = fence_.checkpoint = 5; }
  std::string Advance(JournalTrimmer* trimmer, Duration later = 0) {
    trimmer->Advance(fence_);
    return NextStep(later);
  }
  // Returns whether the last step has searched for the runs up to this sequence.
  bool SearchedUpTo(uint64_t last) const {
    return std::get<ots::Request>(out_.calls[0].request) ==
           JournalTrim().Start(JournalKey(1, 0, 0), JournalKey(1, last + 1, 0));
  }

  Fence fence_;
};

TEST_F(JournalTrimmerTest, TrimsUpToTheCheckpointOnce) {
  JournalTrimmer trimmer({}, /*leased=*/false, &io_);
  fence_.checkpoint = 3;
  ASSERT_EQ(Advance(&trimmer), "GetRange");
  EXPECT_TRUE(SearchedUpTo(3));
  EndCall();
  trimmer.OnResponse(Page({}), AtomicWrites::kBatch);
  NextStep(60 * kSecond);
  EXPECT_EQ(Advance(&trimmer), "");
}

TEST_F(JournalTrimmerTest, KeepsRunsForTheirRetention) {
  JournalTrimmer trimmer({.keep_runs = 60 * kSecond}, /*leased=*/false, &io_);
  trimmer.OnAppendedAfter(4);
  EXPECT_EQ(Advance(&trimmer, 60 * kSecond), "");
  ASSERT_EQ(Advance(&trimmer), "GetRange");
  EXPECT_TRUE(SearchedUpTo(4));
}

TEST_F(JournalTrimmerTest, ALogIsTrimmedOnlyAfterTheFenceSaysSo) {
  JournalTrimmer trimmer({.keep_runs = kSecond}, /*leased=*/true, &io_);
  trimmer.OnAppendedAfter(4);
  NextStep(kSecond);
  EXPECT_EQ(Advance(&trimmer), "");
  fence_.kept_after = trimmer.expired();
  ASSERT_EQ(Advance(&trimmer), "GetRange");
  EXPECT_TRUE(SearchedUpTo(4));
}

TEST_F(JournalTrimmerTest, ANewLeaderOfALogSurveysTheRunsBeforeTheOldestCall) {
  JournalTrimmer trimmer({.keep_runs = kSecond, .oldest_call = 3}, /*leased=*/true, &io_);
  trimmer.Start(fence_);
  ASSERT_EQ(Advance(&trimmer), "GetRow");
  EndCall();
  trimmer.OnResponse(Page({}), AtomicWrites::kBatch);
  ASSERT_EQ(Advance(&trimmer), "GetRange");
  ots::RangeRequest range{.table = std::string(kJournalTable)};
  range.inclusive_start = JournalKey(1, 0, 0);
  range.exclusive_end = JournalKey(1, 4, 0);
  range.columns = {"last"};
  EXPECT_TRUE(std::get<ots::Request>(out_.calls[0].request) == ots::GetRange(range));
}

TEST_F(JournalTrimmerTest, WithTransactionsDeletionsAndAppendsTakeTurns) {
  JournalTrimmer trimmer({}, /*leased=*/false, &io_);
  io_.Send(CallPurpose::kWriteFence, ots::ListTable());
  ASSERT_EQ(Advance(&trimmer), "ListTable GetRange");
  const CallToken append = out_.calls[0].token;
  EndCall(1);
  trimmer.OnResponse(Page({EncodeJournalRow({.first = 1, .last = 5, .lineage = 1})}),
                     AtomicWrites::kTransaction);
  EXPECT_TRUE(trimmer.blocks_appends());
  EXPECT_EQ(Advance(&trimmer), "");
  io_.TakeCall(append);
  ASSERT_EQ(Advance(&trimmer), "BatchWriteRow");
  EXPECT_TRUE(trimmer.blocks_appends());
  EndCall();
  trimmer.OnResponse(Written(1), AtomicWrites::kTransaction);
  EXPECT_FALSE(trimmer.blocks_appends());
}

}  // namespace
}  // namespace jfs::mirror
