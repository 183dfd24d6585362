#include "core/mirror/tablestore/writing/table_writer.h"

#include "gtest/gtest.h"

#include "core/mirror/journal.h"
#include "core/mirror/testing/upload_fixture.h"

namespace jfs::mirror {
namespace {

class TableWriterTest : public UploadFixture {
 protected:
  TableWriterTest() { writer_.Start(fence_); }
  JournalRun Append(const std::string& key) {
    const JournalRun run = Mutate(key);
    fence_.last = run.last;
    fence_.chain = run.chain;
    return run;
  }
  std::string Advance(Duration later = 0, bool confirmed = true) {
    writer_.Advance(fence_, confirmed);
    return NextStep(later);
  }

  Fence fence_;
  TableWriter writer_{{.apply_rows = 1, .apply_calls = 2}, {}, &io_};
};

TEST_F(TableWriterTest, WritesAfterTheDelayAndOnlyWithAConfirmedFence) {
  writer_.OnAppended(fence_, Append("a"));
  EXPECT_EQ(Advance(kSecond), "");
  EXPECT_EQ(Advance(0, /*confirmed=*/false), "");
  ASSERT_EQ(Advance(), "BatchWriteRow");
  EXPECT_EQ(writer_.applied().last, 0u);
  writer_.OnWritten(EndCall(), Written(1));
  EXPECT_EQ(writer_.applied().last, 1u);
}

TEST_F(TableWriterTest, ThrottlingHalvesTheWindowAndHoldsTheCheckpoint) {
  for (const char* key : {"a", "b", "c"}) writer_.OnAppended(fence_, Append(key));
  NextStep(kSecond);
  ASSERT_EQ(Advance(), "BatchWriteRow BatchWriteRow");
  writer_.OnWritten(EndCall(1), Written(1));
  writer_.OnWritten(EndCall(0), Written(0, 1));
  EXPECT_EQ(writer_.applied().last, 0u);
  EXPECT_EQ(Advance(kSecond), "");
  ASSERT_EQ(Advance(), "BatchWriteRow");
  writer_.OnWritten(EndCall(), Written(1));
  EXPECT_EQ(writer_.applied().last, 2u);
}

TEST_F(TableWriterTest, ReadsAPredecessorsRunsFromTheJournal) {
  Append("a");
  writer_.Start(fence_);
  ASSERT_EQ(Advance(), "GetRange");
  EndCall();
  writer_.OnJournalRead(
      fence_,
      Page({EncodeJournalRow({.first = 1, .last = 1, .lineage = 1, .bytes = PackRun(outbox_)})}));
  EXPECT_EQ(Advance(), "BatchWriteRow");
}

TEST_F(TableWriterTest, AMissingRunIsCorruptionOnlyIfTheFenceIsHeldAfterwards) {
  Append("a");
  const Micros before = now_;
  ASSERT_EQ(Advance(kSecond), "GetRange");
  EndCall();
  writer_.OnJournalRead(fence_, Page({}));
  EXPECT_TRUE(writer_.suspects_corruption());
  writer_.OnFenceConfirmed(before);
  EXPECT_FALSE(io_.stopped());
  writer_.OnFenceConfirmed(now_);
  EXPECT_EQ(io_.status().phase, UploadPhase::kRefused);
}

}  // namespace
}  // namespace jfs::mirror
