#include "core/node/raft/state_flusher.h"

#include <variant>

#include "gtest/gtest.h"

#include "core/node/testing/parts.h"
#include "core/node/testing/recovered_disk.h"

namespace jfs::node {
namespace {

class StateFlusherTest : public testing::Test {
 protected:
  StateFlusherTest() { flusher_.Reset(StateAt(1, 1)); }

  // Returns the flush that is started, or JobToken{}.
  JobToken Flush(const AppliedRow& written, LogUsage log) {
    Output out;
    flusher_.MaybeFlush(written, log, &out);
    return out.jobs.empty() ? JobToken() : std::get<FlushState>(out.jobs[0]).token;
  }

  const Config config_{.flush_after_log_bytes = 100};
  JobTokens tokens_;
  StateFlusher flusher_{config_, &tokens_};
};

TEST_F(StateFlusherTest, OneFlushStartsWhenTheLogHasGrown) {
  EXPECT_EQ(Flush(StateAt(5, 1), {99}), JobToken());
  EXPECT_EQ(Flush(StateAt(1, 1), {100}), JobToken()) << "nothing new was applied";
  const JobToken job = Flush(StateAt(5, 1), {100});
  EXPECT_EQ(Flush(StateAt(9, 1), {500}), JobToken());
  ASSERT_TRUE(flusher_.Finish(job));
  EXPECT_EQ(flusher_.OnFlushed(StateAt(5, 1).at, StateAt(9, 1).at, {}).value().through,
            StateAt(5, 1).at);
}

TEST_F(StateFlusherTest, AnOversizedLogIsFlushedOnceItsExcessIsApplied) {
  EXPECT_EQ(Flush(StateAt(5, 1), {1, raft::LogIndex(6)}), JobToken());
  EXPECT_NE(Flush(StateAt(6, 1), {1, raft::LogIndex(6)}), JobToken());
}

TEST_F(StateFlusherTest, ANewClusterIsFlushedAtOnceAndAgainAfterACancel) {
  AppliedRow row = StateAt(1, 1);
  row.membership.cluster = ClusterId(10);
  const JobToken cancelled = Flush(row, {});
  flusher_.Cancel();
  const JobToken job = Flush(row, {});
  EXPECT_FALSE(flusher_.Finish(cancelled));
  ASSERT_TRUE(flusher_.Finish(job));
  EXPECT_FALSE(flusher_.OnFlushed(row.at, row.at, {}).has_value());
  EXPECT_EQ(Flush(row, {}), JobToken());
}

}  // namespace
}  // namespace jfs::node
