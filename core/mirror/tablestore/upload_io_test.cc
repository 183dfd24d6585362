#include "core/mirror/upload_io.h"

#include "gtest/gtest.h"

#include "core/mirror/tablestore/rows/row_batch.h"
#include "core/mirror/testing/upload_fixture.h"

namespace jfs::mirror {
namespace {

using UploadIoTest = UploadFixture;

TEST_F(UploadIoTest, WakesAtTheEarliestTimeThatIsNotDue) {
  EXPECT_TRUE(io_.Due(now_));
  EXPECT_FALSE(io_.Due(now_ + 5));
  EXPECT_FALSE(io_.Due(now_ + 9));
  NextStep();
  EXPECT_EQ(out_.next_deadline, now_ + 5);
  NextStep();
  EXPECT_EQ(out_.next_deadline, kNever);
}

TEST_F(UploadIoTest, ALaterReadDoesNotHideAFatalError) {
  EXPECT_FALSE(io_.CheckState(absl::DataLossError("the outbox")));
  EXPECT_FALSE(io_.CheckState(absl::OkStatus()));
  EXPECT_EQ(io_.EndStep().fatal, absl::DataLossError("the outbox"));
}

TEST_F(UploadIoTest, AnAbandonedCallHasNoReceiver) {
  io_.Send(CallPurpose::kReadFence, ots::ListTable());
  EXPECT_TRUE(io_.FenceBusy());
  io_.AbandonCalls();
  io_.Send(CallPurpose::kTrim, ots::ListTable());
  NextStep();
  EXPECT_FALSE(io_.FenceBusy());
  EXPECT_FALSE(io_.TakeCall(out_.calls[0].token).has_value());
  EXPECT_EQ(EndCall(1).purpose, CallPurpose::kTrim);
  EXPECT_EQ(io_.InFlight(CallPurpose::kTrim), 0u);
}

TEST_F(UploadIoTest, AnOutageLogsOneWarningAMinute) {
  size_t warnings = 0;
  for (int second = 0; second <= 60; ++second) {
    io_.Failed("cannot write", "timeout");
    NextStep(kSecond);
    warnings += out_.events.size();
  }
  EXPECT_EQ(warnings, 2u);
  EXPECT_EQ(io_.status().failures, 61u);
  EXPECT_EQ(io_.status().problem, "cannot write: timeout");
  io_.Succeeded();
  EXPECT_EQ(io_.status().problem, "");
}

TEST_F(UploadIoTest, EachRowOfABatchHasItsOwnResult) {
  std::string problem;
  EXPECT_EQ(RowsWritten(Written(1, 1), 2, &problem), (std::vector<bool>{true, false}));
  EXPECT_NE(problem, "");
  EXPECT_EQ(RowsWritten(Written(1), 2, &problem), (std::vector<bool>{false, false}));
  EXPECT_EQ(RowsWritten(Timeout(), 1, &problem), std::vector<bool>{false});
}

}  // namespace
}  // namespace jfs::mirror
