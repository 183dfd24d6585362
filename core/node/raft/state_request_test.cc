#include "core/node/raft/state_request.h"

#include "gtest/gtest.h"

#include "core/node/testing/parts.h"

namespace jfs::node {
namespace {

TEST(StateRequestTest, BacksOffUntilTheLeaderChanges) {
  Output out;
  StepContext step = StepUnder(NodeId(2), &out);
  StateRequest request(NodeId(1), "bit rot", step.now);
  for (const Duration seconds : {2, 4, 8, 16, 20, 20}) {
    ASSERT_TRUE(request.Step(step).ok());
    ASSERT_TRUE(request.Step(step).ok());
    step.now = step.now + seconds * kSecond;
    EXPECT_EQ(request.NextDeadline(step.now, NodeId(2)), step.now);
  }
  EXPECT_EQ(SentOf<StateWanted>(out).size(), 6u);
  step.raft.leader = NodeId(3);
  ASSERT_TRUE(request.Step(step).ok());
  EXPECT_EQ(request.NextDeadline(step.now, NodeId(3)), step.now + 2 * kSecond);
}

TEST(StateRequestTest, TimesOutOnlyWhileThereIsALeader) {
  Output out;
  StepContext step = StepUnder(NodeId(), &out);
  StateRequest request(NodeId(1), "bit rot", step.now);
  step.now = step.now + StateRequest::kTimeout;
  EXPECT_TRUE(request.Step(step).ok());
  EXPECT_TRUE(out.send.empty());
  step.raft.leader = NodeId(2);
  EXPECT_TRUE(request.Step(step).ok());
  step.now = step.now + StateRequest::kTimeout;
  EXPECT_TRUE(absl::IsUnavailable(request.Step(step)));
}

}  // namespace
}  // namespace jfs::node
