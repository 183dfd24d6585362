#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "gtest/gtest.h"

#include "core/node/testing/test_cluster.h"

// What a master does without the state that was on its disk.
namespace jfs::node {
namespace {

TEST(StateLossTest, StateLostTheLogBringsItBack) {
  Cluster cluster(1);
  ASSERT_TRUE(Succeeded(cluster.Call(cluster.AwaitLeader(), ns::Mkdirs{.path = "/a"})));
  const uint64_t hash = cluster.node(0).status().state_hash;
  cluster.Kill(0);
  *cluster.machine(0).store = kv::MemoryStore();
  cluster.Start(0);
  const size_t leader = cluster.AwaitLeader();
  EXPECT_EQ(cluster.node(0).status().state_hash, hash);
  EXPECT_TRUE(Succeeded(cluster.Read(leader, ns::GetFileInfo{"/a"})));
}

// Restarts a follower without its state, or with an older copy, after its log was compacted.
void LoseStateBehindACompactedLog(bool older_copy) {
  Cluster cluster(3);
  size_t leader = cluster.AwaitLeader();
  ASSERT_TRUE(Succeeded(cluster.Call(leader, ns::Mkdirs{.path = "/early"})));
  const size_t victim = (leader + 1) % 3;
  cluster.Run(kSecond);
  kv::MemoryStore::Map rows;
  if (older_copy) rows = cluster.machine(victim).store->contents();
  for (int i = 0; i < 3000; ++i) {
    cluster.Send(leader, ns::Mkdirs{.path = "/d" + std::to_string(i) + std::string(100, 'x')});
    if (i % 5 == 4) cluster.Run(2 * kMillisecond);
  }
  cluster.Run(kSecond);
  ASSERT_GT(cluster.node(victim).status().raft.first_index, raft::LogIndex(10))
      << "the log was not compacted";
  cluster.Kill(victim);
  *cluster.machine(victim).store = kv::MemoryStore(std::move(rows));
  // The log is good, so the votes and acknowledgements of this master count: it and one other are
  // a majority.
  const size_t third = 3 - leader - victim;
  cluster.Kill(third);
  cluster.Run(3 * kSecond);
  cluster.Start(victim);
  cluster.Run(1);
  EXPECT_EQ(cluster.node(victim).status().phase, Phase::kStateLost);
  EXPECT_FALSE(cluster.node(victim).status().raft.recovering);
  ASSERT_EQ(cluster.AwaitLeader(), leader);
  EXPECT_TRUE(Succeeded(cluster.Call(leader, ns::Mkdirs{.path = "/of-two"})));
  cluster.Run(10 * kSecond);
  EXPECT_EQ(cluster.node(victim).status().phase, Phase::kRunning);
  EXPECT_EQ(cluster.node(victim).status().state_corruption, "");
  EXPECT_GE(cluster.node(victim).status().snapshots_installed, 1u);
  EXPECT_EQ(cluster.node(victim).status().state_hash, cluster.node(leader).status().state_hash);
  // The state is still the same after a restart.
  cluster.Kill(victim);
  cluster.Start(victim);
  cluster.Run(5 * kSecond);
  leader = cluster.AwaitLeader();
  EXPECT_EQ(cluster.node(victim).status().state_hash, cluster.node(leader).status().state_hash);
}

// A call fails, or the store reports an error by itself.
TEST(StateLossTest, ALeaderWithACorruptStateHandsOverAndGetsANewOne) {
  Cluster cluster(3);
  const size_t first = cluster.AwaitLeader();
  ASSERT_TRUE(Succeeded(cluster.Call(first, ns::Mkdirs{.path = "/kept"})));
  cluster.machine(first).inbox.push_back(StoreFailed{absl::DataLossError("block 7 is corrupt")});
  const CallHandle late = cluster.Ask(first, ns::GetFileInfo{"/kept"});
  cluster.Run(300 * kMillisecond);
  const std::optional<size_t> second = cluster.Leader();
  ASSERT_TRUE(second.has_value()) << "handing over takes no election timeout";
  EXPECT_NE(*second, first);
  EXPECT_TRUE(cluster.machine(first).distrusted);
  EXPECT_NE(cluster.Await(late).outcome, ClientReply::Outcome::kReply);
  EXPECT_TRUE(Succeeded(cluster.Call(*second, ns::Mkdirs{.path = "/more"})));
  cluster.Run(5 * kSecond);
  const NodeStatus healed = cluster.node(first).status();
  EXPECT_EQ(healed.phase, Phase::kRunning);
  EXPECT_EQ(healed.snapshots_installed, 1u);
  EXPECT_EQ(healed.state_hash, cluster.node(*second).status().state_hash);
}

// The leader is the only one that can serve. A block that nobody reads is corrupt in its state.
TEST(StateLossTest, ALeaderKeepsACorruptStateUntilAnotherOneCanServe) {
  Cluster cluster(3);
  const size_t leader = cluster.AwaitLeader();
  const size_t lost = (leader + 1) % 3;
  const size_t third = (leader + 2) % 3;
  ASSERT_TRUE(Succeeded(cluster.Call(leader, ns::Mkdirs{.path = "/kept"})));
  cluster.Kill(third);
  cluster.Run(kSecond);
  cluster.machine(leader).cold_block_corrupt = true;
  cluster.machine(lost).inbox.push_back(StoreFailed{absl::DataLossError("block 7 is corrupt")});
  for (int i = 0; i < 40; ++i) {
    cluster.Run(kSecond);
    ASSERT_TRUE(Succeeded(cluster.Call(leader, ns::Mkdirs{.path = "/" + std::to_string(i)}))) << i;
  }
  EXPECT_EQ(cluster.node(lost).status().phase, Phase::kStateLost);
  cluster.Start(third);
  cluster.Run(60 * kSecond);
  const size_t next = cluster.AwaitLeader();
  for (size_t i = 0; i < 3; ++i) {
    EXPECT_EQ(cluster.node(i).status().state_corruption, "") << i;
    EXPECT_EQ(cluster.node(i).status().state_hash, cluster.node(next).status().state_hash) << i;
    EXPECT_FALSE(cluster.machine(i).cold_block_corrupt) << i;
  }
}

// As after a moment in which the storage of all masters did not answer.
TEST(StateLossTest, IfNoMasterHasAStateAllOfThemTryTheirOwnAgain) {
  Cluster cluster(3);
  ASSERT_TRUE(Succeeded(cluster.Call(cluster.AwaitLeader(), ns::Mkdirs{.path = "/kept"})));
  cluster.LetEnd();
  for (size_t i = 0; i < 3; ++i) {
    cluster.machine(i).inbox.push_back(StoreFailed{absl::DataLossError("input/output error")});
  }
  cluster.Run(200 * kSecond);
  for (size_t i = 0; i < 3; ++i) EXPECT_EQ(cluster.node(i).status().phase, Phase::kStateLost);
  cluster.Run(200 * kSecond);
  for (size_t i = 0; i < 3; ++i) {
    EXPECT_NE(cluster.machine(i).ended.message().find("The next start tries the old one again"),
              absl::string_view::npos);
    cluster.Start(i);
  }
  EXPECT_TRUE(Succeeded(cluster.Read(cluster.AwaitLeader(), ns::GetFileInfo{"/kept"})));
}

TEST(StateLossTest, AloneWithACorruptStateItSaysWhatHelps) {
  Cluster cluster(1);
  ASSERT_TRUE(Succeeded(cluster.Call(cluster.AwaitLeader(), ns::Mkdirs{.path = "/a"})));
  cluster.LetEnd();
  cluster.machine(0).inbox.push_back(StoreFailed{absl::DataLossError("block 7 is corrupt")});
  cluster.Run(kSecond);
  const std::string why(cluster.machine(0).ended.message());
  EXPECT_EQ(why.find("block 7 is corrupt"), 0u) << why;
  EXPECT_NE(why.find("restore a backup"), std::string::npos) << why;
}

TEST(StateLossTest, StateLostBehindACompactedLog) { LoseStateBehindACompactedLog(false); }

TEST(StateLossTest, OlderStateBehindACompactedLog) { LoseStateBehindACompactedLog(true); }

}  // namespace
}  // namespace jfs::node
