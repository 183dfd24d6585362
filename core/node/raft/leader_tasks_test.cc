#include "core/node/raft/leader_tasks.h"

#include <variant>

#include "gtest/gtest.h"

#include "core/node/testing/parts.h"
#include "core/ns/api/codec.h"

namespace jfs::node {
namespace {

class LeaderTasksTest : public testing::Test {
 protected:
  ns::CommandBatch Propose() {
    if (!log_.calls.waiting()) return {};
    return *ns::DecodeCommandBatch(tasks_.NextProposal(step_).payload.view());
  }
  ns::CommandBatch RunTasks() {
    EXPECT_TRUE(tasks_.Run(step_, ClusterId(9)).ok());
    return Propose();
  }

  AppliedLog log_;
  Peers peers_{log_.config};
  JobTokens tokens_;
  MirrorCoordinator mirror_{log_.config.mirror, NodeId(1), {NodeId(1)}, &tokens_, {}};
  LeaderTasks tasks_{log_.config, &log_.applier, &peers_, &mirror_, &log_.calls};
  StepContext step_ = StepUnder(NodeId(1), &log_.out);
};

TEST_F(LeaderTasksTest, LogTimeCarriesItsRemainderAndRestartsWithATerm) {
  const auto elapsed_after = [&](Duration time) {
    step_.now = step_.now + time;
    log_.calls.AddInternal(ns::Advance{});
    return Propose().elapsed_millis;
  };
  EXPECT_EQ(elapsed_after(kSecond), 0u);
  EXPECT_EQ(elapsed_after(1500), 1u);
  EXPECT_EQ(elapsed_after(1500), 2u);
  step_.raft.term = raft::Term(2);
  EXPECT_EQ(elapsed_after(kSecond), 0u);
}

TEST_F(LeaderTasksTest, LimitsComeFirstOnceTheTimeIsConfirmed) {
  log_.config.limits.max_name_bytes = 100;
  log_.Commit(raft::EntryKind::kNoop);
  ASSERT_TRUE(log_.Apply().ok());
  EXPECT_TRUE(RunTasks().commands.empty());
  peers_.OnClock(step_.now, NodeId(2), step_.wall, /*warn=*/false, &log_.out);
  EXPECT_TRUE(std::holds_alternative<ns::SetLimits>(RunTasks().commands.at(0).operation));
  EXPECT_TRUE(RunTasks().commands.empty()) << "the proposal is in flight";
  step_.now = step_.now + kSecond;
  EXPECT_EQ(RunTasks().commands.size(), 1u);
  step_.raft.term = raft::Term(2);
  EXPECT_TRUE(RunTasks().commands.empty()) << "no entry of this term is applied";
}

TEST_F(LeaderTasksTest, OnlyTheLeaderDeclaresALeaseExpired) {
  log_.Run(ns::CreateNamespace{"test"});
  ns::Create create{.path = "/f", .client_name = "writer"};
  create.expired_lease = 7;
  std::optional<ns::Command> amended;
  EXPECT_TRUE(tasks_.CheckLease(step_, {.operation = create}, &amended).value_or(false));
  EXPECT_EQ(std::get<ns::Create>(amended.value().operation).expired_lease, 0u);
}

TEST_F(LeaderTasksTest, AnAccessTimeIsProposedOnceOrForwarded) {
  for (int i = 0; i < 3; ++i) tasks_.UpdateAccessTime(step_, {1, 5, "/f"});
  EXPECT_EQ(Propose().commands.size(), 1u);
  peers_.OnVersion(step_.now, NodeId(2), ns::kNewestVersion);
  tasks_.UpdateAccessTime(StepUnder(NodeId(2), &log_.out), {1, 6, "/g"});
  EXPECT_FALSE(log_.calls.waiting());
  EXPECT_EQ(SentOf<FileAccessed>(log_.out).at(0).path, "/g");
}

}  // namespace
}  // namespace jfs::node
