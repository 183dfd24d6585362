#include <string>
#include <vector>

#include "gtest/gtest.h"

#include "core/node/testing/test_cluster.h"
#include "core/ns/api/feature_level.h"

namespace jfs::node {
namespace {

const ns::OpenVolume kVolume = {.uri = "file:///blocks", .id = "0123456789abcdef"};

class UpgradeTest : public ::testing::Test {
 protected:
  // From now on, the hellos of a follower name this level.
  void RunFollowerWith(uint64_t level) {
    cluster_.machine(follower_).feature_level = level;
    cluster_.Run(kSecond);
  }
  ns::Reply Call(const ns::Operation& operation) { return cluster_.Call(leader_, operation).reply; }

  Cluster cluster_{3};
  const size_t leader_ = cluster_.AwaitLeader();
  const size_t follower_ = (leader_ + 1) % 3;
};

TEST_F(UpgradeTest, TheLeaderRefusesWhatAnOldMasterCannotApply) {
  RunFollowerWith(0);  // as release 0.2.0 does
  const std::vector<ns::Operation> newer = {
      kVolume,
      ns::AddBlock{.path = "/f", .server = "data-1"},
      ns::Append{.path = "/f", .server = "data-1"},
      ns::BeginBackfill{},
      ns::SetQuota{.path = "/", .space = 1, .storage_type = 1},
      ns::RenameNamespace{"test", "prod"}};
  const raft::LogIndex last = cluster_.node(leader_).status().raft.last_index;
  for (const ns::Operation& operation : newer) {
    const ns::Reply reply = Call(operation);
    EXPECT_EQ(reply.code, ns::Code::kMasterTooOld) << operation.index();
    EXPECT_EQ(reply.arguments, std::vector{std::to_string(follower_ + 1)});
  }
  EXPECT_EQ(cluster_.node(leader_).status().raft.last_index, last);
  EXPECT_EQ(Call(ns::Mkdirs{.path = "/old"}).code, ns::Code::kOk);
  EXPECT_NE(Call(ns::Append{.path = "/f"}).code, ns::Code::kMasterTooOld);
}

TEST_F(UpgradeTest, EachCommandWaitsOnlyForItsOwnLevel) {
  RunFollowerWith(ns::kContentsFeatureLevel);
  EXPECT_EQ(Call(kVolume).code, ns::Code::kOk);
  EXPECT_EQ(Call(ns::RenameNamespace{"test", "prod"}).code, ns::Code::kMasterTooOld);
  RunFollowerWith(ns::kKnownFeatureLevel);
  EXPECT_EQ(Call(ns::RenameNamespace{"test", "prod"}).code, ns::Code::kOk);
}

TEST_F(UpgradeTest, AnOldMasterThatIsDownCountsForAMinute) {
  RunFollowerWith(0);
  cluster_.Kill(follower_);
  cluster_.Run(50 * kSecond);
  EXPECT_EQ(Call(kVolume).code, ns::Code::kMasterTooOld);
  cluster_.Run(20 * kSecond);
  EXPECT_EQ(Call(kVolume).code, ns::Code::kOk);
}

// Otherwise an old program that somebody starts by mistake would stop all writers.
TEST_F(UpgradeTest, AnOldMasterCannotTakeAwayWhatIsInUse) {
  ASSERT_EQ(Call(kVolume).code, ns::Code::kOk);
  RunFollowerWith(0);
  EXPECT_EQ(Call(ns::ReserveStamps{}).code, ns::Code::kOk);
}

}  // namespace
}  // namespace jfs::node
