#include "core/mirror/journal_writer.h"

#include "gtest/gtest.h"

#include "core/mirror/tablestore/tablestore_keeper.h"
#include "core/mirror/testing/upload_fixture.h"

namespace jfs::mirror {
namespace {

class JournalWriterTest : public UploadFixture {
 protected:
  JournalWriterTest() {
    writer_.Start({.fence = {}, .confirmed_at = now_, .renewed_at = now_});
    keeper_.Start({});
  }

  std::string Advance(Duration later = 0) {
    writer_.Advance();
    return NextStep(later);
  }
  std::optional<Commit> Respond(const ots::Outcome& outcome) {
    return writer_.OnWritten(std::get<Ledger::Result>(keeper_.ledger().Continue(now_, outcome)),
                             EndCall().sent_at);
  }

  Backoff backoff_{kSecond, 10 * kSecond};
  TablestoreKeeper keeper_{{}, {}, {}, &io_};
  JournalWriter writer_{{}, {}, {}, &keeper_, &backoff_, &io_};
};

TEST_F(JournalWriterTest, MutationsWithinTheAppendIntervalShareARun) {
  Mutate("a");
  ASSERT_EQ(Advance(), "BatchWriteRow");
  EXPECT_EQ(Respond(Written(2)).value().run.value().last, 1u);
  Mutate("b");
  Mutate("c");
  EXPECT_EQ(Advance(10 * kMillisecond), "");
  ASSERT_EQ(Advance(), "BatchWriteRow");
  EXPECT_EQ(Respond(Written(2)).value().run.value().rows.size(), 2u);
  EXPECT_EQ(writer_.fence().chain, end_.chain);
  EXPECT_EQ(io_.status().mirrored, 3u);
}

TEST_F(JournalWriterTest, AnAppendThatTimedOutIsRetriedUnmodifiedAfterARead) {
  Mutate("a");
  ASSERT_EQ(Advance(), "BatchWriteRow");
  const ots::Request first = std::get<ots::Request>(out_.calls[0].request);
  EXPECT_FALSE(Respond(Timeout()).has_value());
  Mutate("b");
  ASSERT_EQ(Advance(), "GetRow");
  EXPECT_FALSE(writer_.OnRead(Fence(), EndCall().sent_at).has_value());
  EXPECT_EQ(Advance(kSecond), "");
  ASSERT_EQ(Advance(), "BatchWriteRow");
  EXPECT_TRUE(std::get<ots::Request>(out_.calls[0].request) == first);
}

TEST_F(JournalWriterTest, ARivalsFenceWithTheNextRevisionIsNotACommit) {
  Mutate("a");
  Advance();
  Respond(Timeout());
  Advance();
  Fence rival;
  rival.revision = 2;
  rival.term = 9;
  EXPECT_FALSE(writer_.OnRead(rival, EndCall().sent_at).has_value());
  EXPECT_FALSE(writer_.holds_fence());
  EXPECT_EQ(io_.status().mirrored, 0u);
}

TEST_F(JournalWriterTest, AHeartbeatRenewsTheLeaseFromItsRequest) {
  EXPECT_EQ(Advance(60 * kSecond), "");
  EXPECT_FALSE(writer_.Confirmed());
  const Micros sent_at = now_;
  ASSERT_EQ(Advance(kSecond), "PutRow");
  Respond(Done());
  EXPECT_EQ(writer_.fence().touches, 1u);
  EXPECT_EQ(writer_.renewed_at(), sent_at);
  EXPECT_TRUE(writer_.Confirmed());
}

TEST_F(JournalWriterTest, GivesUpOnlyAfterTheLastAppend) {
  Mutate("a");
  writer_.GiveUp();
  ASSERT_EQ(Advance(), "BatchWriteRow");
  Respond(Written(2));
  EXPECT_FALSE(io_.stopped());
  ASSERT_EQ(Advance(), "PutRow");
  Respond(Done());
  EXPECT_TRUE(writer_.fence().vacant);
  EXPECT_EQ(io_.status().phase, UploadPhase::kDone);
}

}  // namespace
}  // namespace jfs::mirror
