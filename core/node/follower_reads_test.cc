#include "core/node/follower_reads.h"

#include <cstddef>
#include <string>
#include <variant>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/node/testing/test_cluster.h"

namespace jfs::node {
namespace {

using Outcome = ClientReply::Outcome;
using testing::ElementsAre;
using testing::HasSubstr;

TEST(FollowerReadsTest, ReadsLeaveByPositionOrByAgeAndTheirNumberIsLimited) {
  FollowerReads reads({.timeout = 100, .waiting = 2}, {});
  EXPECT_TRUE(reads.Add(Micros(10), {.call = CallHandle(1), .seen = ns::Position::Of(1, 9)}));
  EXPECT_TRUE(reads.Add(Micros(20), {.call = CallHandle(2), .seen = ns::Position::Of(1, 5)}));
  EXPECT_FALSE(reads.Add(Micros(20), {.call = CallHandle(3), .seen = ns::Position::Of(1, 1)}));
  EXPECT_FALSE(reads.TakeReady(ns::Position::Of(1, 4)).has_value());
  EXPECT_EQ(reads.TakeReady(ns::Position::Of(1, 5)).value().call, CallHandle(2));
  EXPECT_THAT(reads.TakeLate(Micros(109)), ElementsAre());
  EXPECT_THAT(reads.TakeLate(Micros(110)), ElementsAre(CallHandle(1)));
  EXPECT_EQ(reads.NextDeadline(Micros(110), {}), kNever);
}

TEST(StateAgeTest, AFollowerThatIsAlwaysALittleBehindIsYoung) {
  StateAge age;
  EXPECT_FALSE(age.IsYoungerThan(30, Micros(1)));
  for (uint64_t i = 1; i <= 100; ++i) {
    age.HearCommit(Micros(10 * i), raft::LogIndex(i));
    age.NoteApplied(raft::LogIndex(i - 1));
  }
  EXPECT_TRUE(age.IsYoungerThan(30, Micros(1000)));
}

TEST(StateAgeTest, HeartbeatsDoNotHideThatAFollowerIsBehind) {
  StateAge age;
  age.HearCommit(Micros(10), raft::LogIndex(5));
  age.NoteApplied(raft::LogIndex(5));
  age.HearCommit(Micros(20), raft::LogIndex(900));
  age.HearCommit(Micros(100), raft::LogIndex(6));
  age.NoteApplied(raft::LogIndex(6));
  EXPECT_FALSE(age.IsYoungerThan(30, Micros(100)));
  age.NoteApplied(raft::LogIndex(900));
  EXPECT_TRUE(age.IsYoungerThan(30, Micros(100)));
}

class FollowerTest : public testing::Test {
 protected:
  FollowerTest() { cluster_.Run(kSecond); }

  ns::Position Write(const std::string& path) {
    const ClientReply reply = cluster_.Call(leader_, ns::ImportFile{.path = path});
    EXPECT_TRUE(Succeeded(reply));
    return reply.reply.position;
  }
  ClientReply Read(ns::Query query, ns::Position seen) {
    return cluster_.Await(cluster_.Ask(follower_, std::move(query), seen));
  }
  void ExpectSentOn(ns::Position seen, const std::string& why) {
    const ClientReply reply = Read(ns::GetFileInfo{"/"}, seen);
    EXPECT_EQ(reply.outcome, Outcome::kNotLeader);
    EXPECT_THAT(reply.reply.arguments, ElementsAre(HasSubstr(why)));
  }

  Cluster cluster_{3, 256, /*spare_append_interval=*/50 * kMillisecond};
  const size_t leader_ = cluster_.AwaitLeader();
  const size_t follower_ = (leader_ + 1) % 3;
};

TEST_F(FollowerTest, AClientReadsItsOwnWriteAtOnceAtTheQuickAndAtTheSpareFollower) {
  // These take about 50 ms. At most one regular heartbeat falls into that time.
  int behind = 0;
  for (size_t round = 0; round < 4; ++round) {
    const size_t follower = (leader_ + 1 + round / 2) % 3;
    const std::string path = "/" + std::to_string(round);
    const ns::Position seen = Write(path);
    if (cluster_.node(follower).status().position < seen) ++behind;
    const CallHandle call = cluster_.Ask(follower, ns::GetFileInfo{path}, seen);
    cluster_.Run(3 * kMillisecond);
    ASSERT_TRUE(cluster_.IsAnswered(call));
    const ClientReply reply = cluster_.Await(call);
    EXPECT_TRUE(reply.by_follower);
    EXPECT_TRUE(std::holds_alternative<ns::FileStatus>(reply.reply.value));
  }
  EXPECT_GE(behind, 3);
}

TEST_F(FollowerTest, OtherReadsStayWithTheLeader) {
  const ns::Position seen = Write("/a");
  EXPECT_EQ(Read(ns::GetFileInfo{"/a"}, {}).outcome, Outcome::kNotLeader);
  EXPECT_EQ(Read(ns::GetSafeMode{}, seen).outcome, Outcome::kNotLeader);
  EXPECT_EQ(Read(ns::ListUsedObjects{}, seen).outcome, Outcome::kNotLeader);
  const ClientReply reply = cluster_.Await(cluster_.Ask(leader_, ns::GetFileInfo{"/a"}, seen));
  EXPECT_TRUE(reply.by_lease);
  EXPECT_FALSE(reply.by_follower);
}

TEST_F(FollowerTest, AFollowerThatIsCutOffSendsClientsOn) {
  const ns::Position before = Write("/a");
  cluster_.Run(kSecond);
  cluster_.Cut(follower_, true);
  const ns::Position after = Write("/b");
  EXPECT_TRUE(Succeeded(Read(ns::GetFileInfo{"/a"}, before)));
  ExpectSentOn(after, "does not have yet");
  cluster_.Run(2 * kSecond);
  ExpectSentOn(before, "cut off");
  cluster_.Cut(follower_, false);
  cluster_.Run(kSecond);
  EXPECT_TRUE(Succeeded(Read(ns::GetFileInfo{"/b"}, after)));
}

TEST_F(FollowerTest, AFollowerThatGetsOnlyHeartbeatsSendsClientsOn) {
  const ns::Position before = Write("/a");
  cluster_.Run(kSecond);
  cluster_.starved = follower_;
  Write("/b");
  cluster_.Run(3 * kSecond);
  ExpectSentOn(before, "far behind");
  cluster_.starved.reset();
  cluster_.Run(3 * kSecond);
  EXPECT_TRUE(Succeeded(Read(ns::GetFileInfo{"/b"}, before)));
}

TEST_F(FollowerTest, ALaterLineageIsNotAwaited) {
  Write("/a");
  ExpectSentOn(ns::Position::Of(2, 1), "later generation");
}

TEST_F(FollowerTest, TheLeaderMovesTheAccessTimeOfAFileThatAFollowerHasOpened) {
  const ns::Position seen = Write("/f");
  cluster_.Run(3700 * kSecond);
  EXPECT_TRUE(Read(ns::GetBlockLocations{"/f"}, seen).by_follower);
  cluster_.Run(kSecond);
  const ns::Reply info = cluster_.Read(leader_, ns::GetFileInfo{"/f"}).reply;
  EXPECT_GT(std::get<ns::FileStatus>(info.value).atime.value, 3600u * 1000);
}

}  // namespace
}  // namespace jfs::node
