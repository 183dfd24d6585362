#include "core/node/startup/founding.h"

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "gtest/gtest.h"

#include "core/node/testing/recovered_disk.h"
#include "core/node/testing/test_cluster.h"
#include "core/raft/codec.h"

namespace jfs::node {
namespace {

raft::EntryId At(uint64_t index, uint64_t term) {
  return {.index = raft::LogIndex(index), .term = raft::Term(term)};
}

struct Case {
  std::string name;
  log::RecoveredLog log;
  std::optional<AppliedRow> state;
  // Expectations.
  raft::EntryId last;
  uint64_t replayed = 0;
  std::optional<log::EntryId> reset;
  std::string lost;
};

TEST(PlanFoundingTest, Table) {
  log::RecoveredLog cut_short = LogWith(0, 0, {1, 1}, TermAndVote(7, 2));
  cut_short.corrupt = true;
  cut_short.corruption = "block 3 is corrupt";
  log::RecoveredLog known = cut_short;
  known.last_index = 4;
  const std::vector<Case> cases = {
      {"log and state", LogWith(2, 1, {1, 2}, TermAndVote(7, 2)), StateAt(3, 1), At(4, 2), 1,
       std::nullopt, ""},
      {"log without a state", LogWith(0, 0, {1, 2}, TermAndVote(7, 2)), std::nullopt, At(2, 2), 2,
       std::nullopt, ""},
      {"a backup has no log", {}, StateAt(7, 3), At(7, 3), 0, log::EntryId{7, 3}, ""},
      {"state ahead of the log", LogWith(0, 0, {1}, TermAndVote(7, 2)), StateAt(7, 3), At(7, 3), 0,
       log::EntryId{7, 3}, ""},
      {"log begins after the state", LogWith(9, 3, {3}, TermAndVote(7, 2)), StateAt(7, 3), At(7, 3),
       0, log::EntryId{7, 3},
       "everything after index 7 is lost, because the log begins after index 9"},
      {"corrupt end", cut_short, StateAt(1, 1), At(2, 1), 1, std::nullopt,
       "entries after index 2 may be lost, because block 3 is corrupt"},
      {"corrupt, and the last index is known", known, StateAt(1, 1), At(2, 1), 1, std::nullopt,
       "entries 3 to 4 are lost, because block 3 is corrupt"},
      {"corrupt, and the state has it all", known, StateAt(4, 1), At(4, 1), 0, log::EntryId{4, 1},
       ""},
  };
  for (const Case& c : cases) {
    SCOPED_TRACE(c.name);
    const absl::StatusOr<Founding> got = PlanFounding(c.log, c.state, {.skip = 5});
    ASSERT_TRUE(got.ok()) << got.status();
    EXPECT_EQ(got->last, c.last);
    EXPECT_EQ(got->replayed, c.replayed);
    EXPECT_EQ(got->lost, c.lost);
    EXPECT_EQ(got->batch.reset_to, c.reset);
    EXPECT_EQ(got->batch.corruption_repaired, c.log.corrupt);
    ASSERT_EQ(got->batch.entries.size(), 1u);
    EXPECT_EQ(got->batch.entries[0].index, c.last.index.value + 1);
    const std::optional<raft::HardState> hard_state =
        raft::DecodeHardState(got->batch.hard_state.value_or(""));
    ASSERT_TRUE(hard_state.has_value());
    EXPECT_EQ(hard_state->voted_for, NodeId{});
    EXPECT_FALSE(hard_state->membership.formed());
    EXPECT_EQ(hard_state->membership.as_of, c.last.index + 1);
    EXPECT_GT(hard_state->term, c.last.term);
    if (c.log.existed) {
      EXPECT_GT(hard_state->term, raft::Term(7)) << "the node has voted in that term";
    }
  }
}

TEST(PlanFoundingTest, ADiskThatHadNotCaughtUpSaysSo) {
  log::RecoveredLog log = LogWith(0, 0, {1, 1}, TermAndVote(7, 2));
  std::optional<raft::HardState> hard_state = raft::DecodeHardState(log.hard_state);
  hard_state->recovering = true;
  log.hard_state = raft::EncodeHardState(*hard_state);
  const absl::StatusOr<Founding> got = PlanFounding(log, StateAt(1, 1), {});
  ASSERT_TRUE(got.ok()) << got.status();
  EXPECT_EQ(got->lost,
            "this disk had not caught up with the other masters, so much may be missing");
}

TEST(PlanFoundingTest, Refusals) {
  const absl::StatusOr<Founding> empty = PlanFounding({}, std::nullopt, {});
  EXPECT_EQ(empty.status().message(), "this disk has neither a state nor log entries");
  const absl::StatusOr<Founding> no_state =
      PlanFounding(LogWith(4, 1, {1}, TermAndVote(7, 2)), std::nullopt, {});
  EXPECT_EQ(no_state.status().message(),
            "the log begins after index 4, and there is no state with what was before");
}

// Makes so many directories that the log loses its beginning.
void MakeMany(Cluster* cluster, size_t leader) {
  for (int i = 0; i < 3000; ++i) {
    cluster->Send(leader, ns::Mkdirs{.path = "/d" + std::to_string(i) + std::string(100, 'x')});
    if (i % 5 == 4) cluster->Run(2 * kMillisecond);
  }
  cluster->Run(kSecond);
  ASSERT_GT(cluster->node(leader).status().raft.first_index, raft::LogIndex(10));
}

void ExpectAllAgree(Cluster* cluster) {
  cluster->Run(10 * kSecond);
  const uint64_t hash = cluster->node(cluster->AwaitLeader()).status().state_hash;
  for (size_t i = 0; i < 3; ++i) {
    EXPECT_EQ(cluster->node(i).status().state_hash, hash) << i;
    EXPECT_FALSE(cluster->node(i).status().raft.recovering) << i;
  }
}

TEST(FounderTest, TheLastDiskBecomesAClusterOfThree) {
  Cluster cluster(3);
  const size_t left = cluster.AwaitLeader();
  MakeMany(&cluster, left);
  // As after a crash: what came last is only in the log.
  const kv::MemoryStore::Map durable = cluster.machine(left).store->contents();
  ASSERT_TRUE(Succeeded(cluster.Call(left, ns::Mkdirs{.path = "/newest"})));
  for (size_t i = 0; i < 3; ++i) {
    if (i == left) {
      cluster.Kill(i);
    } else {
      cluster.Wipe(i);
    }
  }
  *cluster.machine(left).store = kv::MemoryStore(durable);
  const absl::StatusOr<Founding> founding = cluster.Found(left);
  ASSERT_TRUE(founding.ok()) << founding.status();
  EXPECT_EQ(founding->lost, "");
  EXPECT_GT(founding->replayed, 0u);

  // The two empty masters are a majority, but cannot go on without the third.
  const size_t second = (left + 1) % 3;
  cluster.Start(second);
  cluster.Start((left + 2) % 3);
  cluster.Run(20 * kSecond);
  EXPECT_EQ(cluster.Leader(), std::nullopt);
  cluster.Start(left);
  EXPECT_EQ(cluster.AwaitLeader(), left);
  EXPECT_TRUE(Succeeded(cluster.Read(left, ns::GetFileInfo{"/newest"})));
  const ClientReply made = cluster.Call(left, ns::Mkdirs{.path = "/of-the-new-cluster"});
  EXPECT_TRUE(Succeeded(made));
  EXPECT_EQ(made.reply.position.lineage(), 2);
  ExpectAllAgree(&cluster);

  // From now on it is a cluster like any other.
  cluster.Kill(left);
  const size_t next = cluster.AwaitLeader();
  EXPECT_TRUE(Succeeded(cluster.Call(next, ns::Mkdirs{.path = "/without-it"})));
  cluster.Start(left);
  ExpectAllAgree(&cluster);
}

TEST(FounderTest, ABackupBecomesACluster) {
  Cluster cluster(3);
  ASSERT_TRUE(Succeeded(cluster.Call(cluster.AwaitLeader(), ns::Mkdirs{.path = "/kept"})));
  cluster.Run(kSecond);
  const kv::MemoryStore::Map backup = cluster.machine(1).store->contents();
  ASSERT_TRUE(Succeeded(cluster.Call(cluster.AwaitLeader(), ns::Mkdirs{.path = "/later"})));
  for (int time = 0; time < 2; ++time) {
    for (size_t i = 0; i < 3; ++i) cluster.Wipe(i);
    *cluster.machine(0).store = kv::MemoryStore(backup);
    ASSERT_TRUE(cluster.Found(0).ok());
    for (size_t i = 0; i < 3; ++i) cluster.Start(i);
    const size_t leader = cluster.AwaitLeader();
    EXPECT_TRUE(Succeeded(cluster.Read(leader, ns::GetFileInfo{"/kept"})));
    const ClientReply later = cluster.Read(leader, ns::GetFileInfo{"/later"});
    EXPECT_FALSE(std::holds_alternative<ns::FileStatus>(later.reply.value));
    ExpectAllAgree(&cluster);
  }
}

TEST(FounderTest, OnlyMastersThatNeverHadAFileYield) {
  Cluster lost(1);
  ASSERT_TRUE(Succeeded(lost.Call(lost.AwaitLeader(), ns::Mkdirs{.path = "/kept"})));
  for (const bool used : {false, true}) {
    Cluster cluster(3);
    const size_t leader = cluster.AwaitLeader();
    // Not even a file that is gone, and that only the log has after a crash.
    if (used) {
      ASSERT_TRUE(Succeeded(cluster.Call(leader, ns::Mkdirs{.path = "/a"})));
      ASSERT_TRUE(Succeeded(cluster.Call(leader, ns::Delete{.path = "/a"})));
    }
    cluster.Run(kSecond);
    EXPECT_EQ(cluster.node(1).status().unused, !used);
    EXPECT_FALSE(cluster.node(1).status().yields());
    cluster.Wipe(0);
    cluster.Kill(1);
    cluster.Kill(2);
    *cluster.machine(1).store = kv::MemoryStore();
    *cluster.machine(0).store = kv::MemoryStore(lost.machine(0).store->contents());
    ASSERT_TRUE(cluster.Found(0).ok());
    cluster.Start(0);
    cluster.Start(1);
    cluster.Run(5 * kSecond);
    EXPECT_FALSE(cluster.node(0).status().yields());
    EXPECT_EQ(cluster.node(1).status().raft.founder, NodeId(1));
    EXPECT_EQ(cluster.node(1).status().yields(), !used);
  }
}

// Then its state is all that the master knows. If it named the lost cluster, the others would
// refuse the master for ever.
TEST(FounderTest, TheFirstMasterCanLoseItsLogSoon) {
  Cluster cluster(3);
  const size_t left = cluster.AwaitLeader();
  ASSERT_TRUE(Succeeded(cluster.Call(left, ns::Mkdirs{.path = "/kept"})));
  cluster.machine(left).durable = cluster.machine(left).store->contents();
  for (size_t i = 0; i < 3; ++i) {
    if (i == left) {
      cluster.Kill(i);
    } else {
      cluster.Wipe(i);
    }
  }
  ASSERT_TRUE(cluster.Found(left).ok());
  for (size_t i = 0; i < 3; ++i) cluster.Start(i);
  cluster.AwaitLeader();
  cluster.Run(10 * kSecond);

  const kv::MemoryStore::Map durable = cluster.machine(left).durable;
  cluster.Wipe(left);
  *cluster.machine(left).store = kv::MemoryStore(durable);
  cluster.Start(left);
  ExpectAllAgree(&cluster);
}

// The disk of a master that another cluster still counts on.
TEST(FounderTest, ALivingClusterGoesOnWithoutTheDiskThatWasTakenAway) {
  Cluster cluster(3);
  const size_t leader = cluster.AwaitLeader();
  ASSERT_TRUE(Succeeded(cluster.Call(leader, ns::Mkdirs{.path = "/kept"})));
  const size_t taken = (leader + 1) % 3;
  cluster.Kill(taken);
  ASSERT_TRUE(cluster.Found(taken).ok());
  cluster.Start(taken);
  cluster.Run(15 * kSecond);
  EXPECT_EQ(cluster.Leader(), leader);
  EXPECT_TRUE(
      std::any_of(cluster.events().begin(), cluster.events().end(), [](const std::string& event) {
        return event.find("belongs to another one") != std::string::npos;
      }));
  cluster.Wipe(taken);
  cluster.Start(taken);
  ExpectAllAgree(&cluster);
}

}  // namespace
}  // namespace jfs::node
