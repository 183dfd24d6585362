#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/node/startup/startup.h"
#include "core/node/testing/test_cluster.h"
#include "core/ns/api/cluster_version.h"
#include "core/ns/api/codec.h"
#include "core/ns/rows/keys.h"
#include "core/ns/rows/records.h"

namespace jfs::node {
namespace {

constexpr uint64_t kVersion030 = 1;

Cluster ClusterOfVersion(size_t masters, uint64_t version) {
  return Cluster(masters, /*apply_entries_per_step=*/256, /*spare_append_interval=*/0, version);
}

void ExpectAdvice(const absl::Status& status) {
  EXPECT_TRUE(absl::IsFailedPrecondition(status)) << status;
  EXPECT_THAT(std::string(status.message()), ::testing::HasSubstr(ns::kUpgradeAdvice));
}

class UpgradeTest : public ::testing::Test {
 protected:
  // From now on, the hellos of a follower name this version.
  void RunFollowerWith(uint64_t version) {
    cluster_.machine(follower_).feature_level = version;
    cluster_.Run(kSecond);
  }
  ns::Reply Call(const ns::Operation& operation) { return cluster_.Call(leader_, operation).reply; }
  auto VersionOf(size_t master) { return cluster_.node(master).state()->cluster_version(); }

  Cluster cluster_ = ClusterOfVersion(3, ns::kVersion040);
  const size_t leader_ = cluster_.AwaitLeader();
  const size_t follower_ = (leader_ + 1) % 3;
};

TEST_F(UpgradeTest, TheFinalizationWaitsForTheLastMaster) {
  RunFollowerWith(ns::kMigrationFeatureLevel);
  const raft::LogIndex last = cluster_.node(leader_).status().raft.last_index;
  const ns::Reply reply = Call(ns::FinalizeUpgrade{});
  EXPECT_EQ(reply.code, ns::Code::kMasterTooOld);
  EXPECT_EQ(reply.arguments, std::vector{std::to_string(follower_ + 1)});
  EXPECT_EQ(cluster_.node(leader_).status().raft.last_index, last);
  EXPECT_EQ(Call(ns::Mkdirs{.path = "/old"}).code, ns::Code::kOk);
  EXPECT_EQ(VersionOf(leader_), ns::kVersion040);

  RunFollowerWith(ns::kNewestVersion);
  EXPECT_EQ(Call(ns::FinalizeUpgrade{}).code, ns::Code::kOk);
  // An old program that somebody starts by mistake holds nothing back any more.
  RunFollowerWith(ns::kMigrationFeatureLevel);
  EXPECT_EQ(Call(ns::FinalizeUpgrade{}).code, ns::Code::kOk);
  EXPECT_EQ(VersionOf(follower_), ns::kNewestVersion);
}

TEST_F(UpgradeTest, AnOldMasterThatIsDownCountsForAMinute) {
  RunFollowerWith(ns::kMigrationFeatureLevel);
  cluster_.Kill(follower_);
  cluster_.Run(50 * kSecond);
  EXPECT_EQ(Call(ns::FinalizeUpgrade{}).code, ns::Code::kMasterTooOld);
  cluster_.Run(20 * kSecond);
  EXPECT_EQ(Call(ns::FinalizeUpgrade{}).code, ns::Code::kOk);
}

TEST_F(UpgradeTest, ChangedLimitsDoNotRaiseTheVersion) {
  cluster_.machine(leader_).inbox.push_back(LimitsReloaded{.limits = {.max_name_bytes = 9}});
  cluster_.Run(2 * kSecond);
  EXPECT_EQ(cluster_.node(follower_).state()->limits().max_name_bytes, 9u);
  EXPECT_EQ(VersionOf(follower_), ns::kVersion040);
}

TEST_F(UpgradeTest, AnEmptyMasterReplaysTheLogOfAClusterThat040Created) {
  cluster_.Wipe(follower_);
  cluster_.Start(follower_);
  cluster_.Run(5 * kSecond);
  const NodeStatus status = cluster_.node(follower_).status();
  EXPECT_EQ(status.state_hash, cluster_.node(leader_).status().state_hash);
  EXPECT_EQ(status.snapshots_installed, 0u);
}

TEST_F(UpgradeTest, AnUnfinalizedStateIsRefusedUnchanged) {
  cluster_.LetEnd();
  cluster_.Kill(follower_);
  Machine& machine = cluster_.machine(follower_);
  kv::WriteBatch batch;
  batch.Put(ns::MetaKey(ns::MetaRow::kSchema),
            ns::EncodeRecord(ns::SchemaRecord{.feature_level = ns::kFeatureLevel040 - 1}));
  ASSERT_TRUE(machine.store->Write(batch).ok());
  const auto files = machine.disk.files();
  const auto rows = machine.store->contents();
  cluster_.Start(follower_);
  cluster_.Run(kSecond);
  ExpectAdvice(machine.ended);
  EXPECT_TRUE(machine.disk.files() == files);
  EXPECT_EQ(machine.store->contents(), rows);
}

TEST(OldLogTest, ANewClusterHasTheNewestVersion) {
  Cluster cluster(3);
  EXPECT_EQ(cluster.node(cluster.AwaitLeader()).state()->cluster_version(), ns::kNewestVersion);
}

TEST(OldLogTest, OnlyTheFirstEntryOf040OrLaterBeginsAState) {
  const auto is_old = [](ns::Operation first) {
    const raft::Entry entry{
        .term = raft::Term(1),
        .index = raft::LogIndex(1),
        .kind = raft::EntryKind::kCommand,
        .payload = SharedBytes(ns::EncodeCommandBatch({.commands = {{.operation = first}}}))};
    return BeginsBeforeUpgrade([&](raft::LogIndex) { return &entry; },
                               {entry.index, entry.index + 1});
  };
  EXPECT_TRUE(is_old(ns::CreateNamespace{"test"})) << "release 0.2.0 with the default limits";
  EXPECT_TRUE(is_old(ns::SetLimits{.version = 0}));
  EXPECT_TRUE(is_old(ns::SetLimits{.version = kVersion030}));
  EXPECT_FALSE(is_old(ns::SetLimits{.version = ns::kVersion040}));
  EXPECT_FALSE(is_old(ns::SetLimits{}));
}

TEST(OldLogTest, ASingleMasterAndARescueRefuseItUnchanged) {
  Cluster cluster = ClusterOfVersion(1, kVersion030);
  cluster.LetEnd();
  cluster.Run(5 * kSecond);
  Machine& machine = cluster.machine(0);
  ExpectAdvice(machine.ended);

  const auto files = machine.disk.files();
  const auto rows = machine.store->contents();
  cluster.Start(0);
  cluster.Run(5 * kSecond);
  ExpectAdvice(machine.ended);
  ExpectAdvice(cluster.Found(0).status());
  EXPECT_TRUE(machine.disk.files() == files);
  EXPECT_EQ(machine.store->contents(), rows);
}

TEST(OldLogTest, AMasterThatNeedsItGetsASnapshot) {
  Cluster cluster = ClusterOfVersion(3, kVersion030);
  cluster.Run(5 * kSecond);
  for (size_t i = 0; i < 3; ++i) {
    ASSERT_EQ(cluster.node(i).status().phase, Phase::kStateLost);
    EXPECT_FALSE(cluster.machine(i).store->contents().contains(ns::MetaKey(ns::MetaRow::kSchema)));
    EXPECT_FALSE(cluster.machine(i).distrusted) << "release 0.4.0 can still go on with this disk";
  }
  // Two masters get the state that release 0.4.0 has after this log and a finalization.
  const raft::Status raft = cluster.node(0).status().raft;
  const AppliedRow applied{{raft.commit, cluster.node(0).entry(raft.commit)->term},
                           raft.membership};
  for (size_t i = 0; i < 2; ++i) {
    cluster.Kill(i);
    kv::MemoryStore& store = *cluster.machine(i).store;
    const ns::CommandBatch finalized{
        .commands = {{.operation = ns::SetLimits{.version = ns::kVersion040}}}};
    kv::WriteBatch batch;
    std::vector<ns::Reply> replies;
    ASSERT_TRUE(ns::Namespace::Open(store, {})
                    .value()
                    ->Apply(store, 1, ns::EncodeCommandBatch(finalized), &batch, &replies)
                    .ok());
    batch.Put(kAppliedKey, EncodeAppliedRow(applied));
    ASSERT_TRUE(store.Write(batch).ok());
    cluster.Start(i);
  }
  const size_t leader = cluster.AwaitLeader();
  cluster.Run(5 * kSecond);
  EXPECT_EQ(cluster.node(2).status().snapshots_installed, 1u);
  EXPECT_EQ(cluster.node(2).status().state_hash, cluster.node(leader).status().state_hash);
}

}  // namespace
}  // namespace jfs::node
