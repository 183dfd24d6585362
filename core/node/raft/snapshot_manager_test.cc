#include "core/node/raft/snapshot_manager.h"

#include <variant>

#include "gtest/gtest.h"

#include "core/node/testing/parts.h"

namespace jfs::node {
namespace {

class SnapshotManagerTest : public testing::Test {
 protected:
  static SnapshotManager::LocalState At(uint64_t index) {
    return {{raft::LogIndex(index), raft::Term(1)}, raft::LogIndex(index + 1)};
  }
  // Stages a snapshot at index 9, whose file an earlier attempt has left.
  void Stage() {
    snapshots_.OnOffer(step_, NodeId(2), offer_, At(3));
    snapshots_.Handle(step_,
                      StagingPrepared{std::get<PrepareStaging>(out_.jobs.at(0)).token, {}, {4}});
    ASSERT_TRUE(snapshots_.staged());
  }

  const Config config_ = FirstOfThree();
  JobTokens tokens_;
  SnapshotManager snapshots_{config_, &tokens_};
  Output out_;
  const StepContext step_ = StepUnder(NodeId(2), &out_);
  SnapshotOffer offer_{1, raft::Term(1), At(9).applied, {{"rows", 4, 0}}};
};

TEST_F(SnapshotManagerTest, RaftHearsNothingOfAReplacedTransfer) {
  for (const uint64_t to : {2, 3, 2}) snapshots_.Send(step_, NodeId(to));
  EXPECT_FALSE(snapshots_.TakeEnded(&out_).has_value());
  snapshots_.AbortSending("test");
  EXPECT_EQ(snapshots_.TakeEnded(&out_).value().to, NodeId(3));
  EXPECT_EQ(snapshots_.TakeEnded(&out_).value().to, NodeId(2));
  EXPECT_FALSE(snapshots_.TakeEnded(&out_).has_value());
  EXPECT_EQ(snapshots_.sent(), 0u);
}

TEST_F(SnapshotManagerTest, AnOfferOfAnUnknownTermIsIgnored) {
  offer_.at.term = raft::Term(2);
  snapshots_.OnOffer(step_, NodeId(2), offer_, At(3));
  EXPECT_FALSE(snapshots_.receiving());
  EXPECT_TRUE(out_.send.empty());
}

TEST_F(SnapshotManagerTest, ASnapshotThatTheStateHasOvertakenIsDeclined) {
  Stage();
  EXPECT_FALSE(snapshots_.Install(step_, At(9)));
  EXPECT_EQ(SentOf<SnapshotDone>(out_).at(0).at, At(9).applied);
  EXPECT_EQ(snapshots_.installed(), 0u);
}

TEST_F(SnapshotManagerTest, AnInstallationIsReportedToTheSender) {
  Stage();
  ASSERT_TRUE(snapshots_.Install(step_, At(8)));
  EXPECT_FALSE(snapshots_.FinishInstall(tokens_.Next()).has_value());
  EXPECT_EQ(snapshots_.FinishInstall(std::get<InstallStaged>(out_.jobs.back()).token), offer_.at);
  snapshots_.ReportInstall(absl::OkStatus(), offer_.at, &out_);
  EXPECT_TRUE(SentOf<SnapshotDone>(out_).at(0).installed);
  EXPECT_EQ(snapshots_.installed(), 1u);
}

}  // namespace
}  // namespace jfs::node
