#include "core/node/raft/applier.h"

#include <string>

#include "gtest/gtest.h"

#include "core/node/raft/settings_agreement.h"
#include "core/node/testing/parts.h"
#include "core/node/testing/recovered_disk.h"

namespace jfs::node {
namespace {

TEST(ApplierTest, AppliesALimitedBatchAndRecordsItsEnd) {
  AppliedLog log;
  log.config.apply_entries_per_step = 2;
  log.Commit(ns::CreateNamespace{"test"});
  log.Commit(ns::Mkdirs{.path = "/a"});
  log.Commit(ns::Mkdirs{.path = "/b"});
  ASSERT_TRUE(log.Apply().ok());
  EXPECT_TRUE(log.applier.has_backlog());

  Applier restarted(log.config, &log.store);
  EXPECT_EQ(restarted.Open()->value().at.index, raft::LogIndex(2));
  EXPECT_EQ(restarted.state()->totals(1).directories, 2u);

  ASSERT_TRUE(log.Apply().ok());
  EXPECT_FALSE(log.applier.has_backlog());
  EXPECT_EQ(log.applier.commands_applied(), 3u);
}

TEST(ApplierTest, AFailedBatchWritesNothing) {
  AppliedLog log;
  log.Commit(ns::CreateNamespace{"test"});
  log.Commit(raft::EntryKind::kCommand, SharedBytes(std::string("garbage")));
  EXPECT_TRUE(
      std::string(log.Apply().message()).starts_with("cannot apply log entry 2 of term 1: "));
  EXPECT_TRUE(log.store.contents().empty());
}

TEST(ApplierTest, TheMembersOfAnEarlierClusterAreReplacedAtTheStart) {
  AppliedLog log;
  raft::Recovered begin{.hard_state = TermAndVote(1, 1)};
  begin.hard_state.membership.cluster = ClusterId(10);
  ASSERT_TRUE(log.applier.Start(StateAt(5, 1), begin).ok());
  EXPECT_EQ(ReadAppliedRow(log.store)->value().membership.cluster, ClusterId(10));
}

// Without a quorum it would never catch up, and meanwhile hand out a backup of its state.
TEST(ApplierTest, ASafeguardHoldsBeforeTheLogIsApplied) {
  for (const Safeguard& safeguard : kSafeguards) {
    AppliedLog log;
    log.Run(ns::CreateNamespace{"test"});
    log.Run(ns::SetSettings{{{std::string(safeguard.name), 1}}});
    ASSERT_EQ(log.applier.state()->setting(safeguard.name), 1u);
    log.config.unnamed_safeguards = {safeguard.name};
    Applier restarted(log.config, &log.store);
    raft::Recovered begin;
    begin.entries.resize(log.entries.size() + 1);
    ASSERT_TRUE(restarted.Start(restarted.Open()->value(), begin).ok());
    EXPECT_EQ(restarted.CheckConfig(&log.out).message(), safeguard.refusal);
  }
}

TEST(ApplierTest, ASnapshotKeepsLaterCommits) {
  AppliedLog log;
  log.applier.Commit({raft::LogIndex(1), raft::LogIndex(8)});
  log.applier.SkipTo(StateAt(5, 1));
  EXPECT_EQ(log.applier.commit_end(), raft::LogIndex(8));
  log.applier.SkipTo(StateAt(20, 1));
  EXPECT_EQ(log.applier.commit_end(), raft::LogIndex(21));
}

}  // namespace
}  // namespace jfs::node
