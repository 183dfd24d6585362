#include "core/node/raft/read_queue.h"

#include <string>
#include <vector>

#include "gtest/gtest.h"

#include "core/node/testing/parts.h"

namespace jfs::node {
namespace {

class ReadQueueTest : public testing::Test {
 protected:
  ReadQueueTest() { log_.Run(ns::CreateNamespace{"test"}); }

  void Add(const StepContext& step, ns::Position seen = {}) {
    reads_.Add(step, {CallHandle(1), {1, log_.config.self, ns::GetFileInfo{"/a"}}, seen});
  }
  void GrantIndex(uint64_t index) {
    reads_.OnReadIndex(leader_,
                       {reads_.RequestReadIndex().value().id, true, true, raft::LogIndex(index)});
  }
  void Serve() {
    const auto reject = [](CallHandle, const std::vector<std::string>&) { return false; };
    EXPECT_TRUE(reads_.ServeLeaderReads(leader_, reject).status.ok());
  }
  ns::Position NextPosition() const {
    const ns::Position now = log_.applier.state()->position();
    return ns::Position::Of(now.lineage(), now.sequence() + 1);
  }

  AppliedLog log_;
  Calls calls_{BatchLimits()};
  SubtreeChecker subtrees_{log_.config, &log_.applier, &calls_};
  ReadQueue reads_{log_.config, &log_.applier, &subtrees_};
  Output out_;
  StepContext leader_ = StepUnder(NodeId(1), &out_);
  StepContext follower_ = StepUnder(NodeId(2), &out_);
};

TEST_F(ReadQueueTest, AReadWaitsUntilItsIndexIsApplied) {
  Add(leader_);
  GrantIndex(2);
  Serve();
  EXPECT_TRUE(out_.replies.empty());
  log_.Run(ns::Mkdirs{.path = "/a"});
  EXPECT_EQ(reads_.NextDeadline(leader_.now), leader_.now);
  Serve();
  EXPECT_TRUE(std::holds_alternative<ns::FileStatus>(out_.replies.at(0).reply.value));
  EXPECT_TRUE(out_.replies[0].by_lease);
}

TEST_F(ReadQueueTest, AStepServesLimitedRows) {
  log_.config.read_rows_per_step = 2;
  for (int i = 0; i < 3; ++i) Add(leader_);
  reads_.Add(RenewLeases{CallHandle(2), {"writer"}});
  GrantIndex(1);
  Serve();
  EXPECT_EQ(out_.replies.size(), 1u)
      << "renewals have a turn of their own, and count their holders";
  Serve();
  EXPECT_EQ(out_.replies.size(), 3u);
  EXPECT_EQ(out_.replies.at(0).outcome, ClientReply::Outcome::kNotReady) << "the renewal failed";
}

TEST_F(ReadQueueTest, AFollowerWaitsForWhatTheClientHasSeen) {
  reads_.OnCommit(follower_.now, raft::LogIndex(1));
  Add(follower_, NextPosition());
  EXPECT_FALSE(reads_.RequestReadIndex().has_value());
  EXPECT_TRUE(reads_.ServeFollowerReads(follower_).wants_commit);
  EXPECT_TRUE(out_.replies.empty());
  log_.Run(ns::Mkdirs{.path = "/a"});
  reads_.ServeFollowerReads(follower_);
  EXPECT_TRUE(out_.replies.at(0).by_follower);
}

TEST_F(ReadQueueTest, AFollowerThatIsCutOffRedirects) {
  Add(follower_, log_.applier.state()->position());
  reads_.ServeFollowerReads(follower_);
  EXPECT_EQ(out_.replies.at(0).outcome, ClientReply::Outcome::kNotLeader);
  EXPECT_EQ(out_.replies[0].leader, NodeId(2));
}

}  // namespace
}  // namespace jfs::node
