#include "core/node/raft/peers.h"

#include "gtest/gtest.h"

#include "core/node/testing/parts.h"

namespace jfs::node {
namespace {

raft::Message MessageTo2(raft::Body body) {
  return {.from = {NodeId(1), Incarnation(1)}, .to = NodeId(2), .body = std::move(body)};
}

TEST(PeersTest, AnOldMasterCountsUntilItIsSilent) {
  const Config config = FirstOfThree();
  Peers peers(config);
  peers.OnVersion(Micros(0), NodeId(2), ns::kNewestVersion);
  peers.OnVersion(Micros(0), NodeId(3), ns::kNewestVersion - 1);
  EXPECT_EQ(peers.FindTooOld(Micros(1), ns::kNewestVersion), NodeId(3));
  EXPECT_EQ(peers.FindTooOld(Micros(Peers::kOldMasterTimeout), ns::kNewestVersion), NodeId());
}

TEST(PeersTest, ThereIsNoTimeUntilAnotherClockIsHeard) {
  const Config config = FirstOfThree();
  Peers peers(config);
  Output out;
  peers.SetOwnClock(Micros(1), WallMillis(900'000));
  EXPECT_EQ(peers.wall(), WallMillis());
  peers.OnClock(Micros(1), NodeId(2), WallMillis(5000), /*warn=*/true, &out);
  EXPECT_EQ(peers.wall(), WallMillis(5000));
  EXPECT_EQ(out.events.size(), 1u);
}

TEST(PeersTest, AClockReadingPrecedesEveryVoteButFewHeartbeats) {
  const Config config = FirstOfThree();
  Peers peers(config);
  Output out;
  for (int i = 0; i < 3; ++i) peers.SendRaft(Micros(1), MessageTo2(raft::Heartbeat{}), {}, &out);
  EXPECT_EQ(SentOf<ClockReading>(out).size(), 1u);
  peers.SendRaft(Micros(1), MessageTo2(raft::VoteReply{}), {}, &out);
  EXPECT_EQ(SentOf<ClockReading>(out).size(), 2u);
  EXPECT_EQ(SentOf<raft::Message>(out).size(), 4u);
}

TEST(PeersTest, AFollowerHearsThatItIsBehind) {
  const Config config = FirstOfThree();
  Peers peers(config);
  Output out;
  peers.OnVersion(Micros(1), NodeId(2), ns::kNewestVersion);
  peers.SendRaft(Micros(1), MessageTo2(raft::Heartbeat{}), raft::LogIndex(7), &out);
  EXPECT_EQ(SentOf<CommitReached>(out).at(0).commit, raft::LogIndex(7));
}

}  // namespace
}  // namespace jfs::node
