#include "core/node/raft/subtree_checker.h"

#include <string>
#include <vector>

#include "gtest/gtest.h"

#include "core/base/concat.h"
#include "core/node/testing/test_cluster.h"

namespace jfs::node {
namespace {

// Alice owns /t, which has 2,000 directories in it.
class SubtreeCheckerTest : public testing::Test {
 protected:
  SubtreeCheckerTest() {
    cluster_.Call(leader_, ns::SetPermission{"/", 0777});
    CallHandle last;
    for (int i = 1000; i < 3000; ++i) {
      const ns::Mkdirs op{.path = Concat("/t/", i), .mode = 0700, .create_parent = true};
      last = cluster_.Send(leader_, op, "alice");
    }
    cluster_.Await(last);
  }
  // Steps each master once.
  void Round() {
    for (size_t i = 0; i < 3; ++i) cluster_.StepOnce(i, 1);
  }

  Cluster cluster_{3};
  const size_t leader_ = cluster_.AwaitLeader();
};

TEST_F(SubtreeCheckerTest, OtherCallsGoOnDuringACheck) {
  for (const CallHandle large : {cluster_.Ask(leader_, ns::GetContentSummary{"/t"}, {}, "alice"),
                                 cluster_.Ask(leader_, ns::GetQuotaUsage{"/t"}, {}, "alice"),
                                 cluster_.Send(leader_, ns::Delete{"/t"}, "alice")}) {
    const CallHandle write = cluster_.Send(leader_, ns::Mkdirs{.path = "/b"}, "bob");
    while (!cluster_.IsAnswered(write)) Round();
    EXPECT_FALSE(cluster_.IsAnswered(large));
  }
  EXPECT_TRUE(Succeeded(cluster_.Await(cluster_.Send(leader_, ns::Delete{"/t", true}, "alice"))));
}

TEST_F(SubtreeCheckerTest, ADeleteSeesEveryChangeThatPrecedesItInTheLog) {
  // The directory that is visited first is locked at each moment of the check in turn.
  ASSERT_TRUE(Succeeded(cluster_.Call(leader_, ns::Mkdirs{.path = "/t/2999/kept"})));
  int denied = 0;
  for (;; ++denied) {
    const CallHandle remove = cluster_.Send(leader_, ns::Delete{"/t", true}, "alice");
    for (int round = 0; round < denied; ++round) Round();
    const ClientReply lock = cluster_.Call(leader_, ns::SetPermission{"/t/2999", 0500});
    if (!Succeeded(lock)) {
      EXPECT_TRUE(Succeeded(cluster_.Await(remove)));
      break;
    }
    const ns::Reply reply = cluster_.Await(remove).reply;
    ASSERT_EQ(reply.code, ns::Code::kPermissionDenied) << denied;
    EXPECT_EQ(reply.arguments[2], "/t/2999");
    cluster_.Call(leader_, ns::SetPermission{"/t/2999", 0700});
  }
  EXPECT_GE(denied, 7);
}

TEST_F(SubtreeCheckerTest, ChecksAndTheWritesBehindThemEndWithTheLeadership) {
  cluster_.Cut(leader_, true);
  std::vector<CallHandle> calls = {cluster_.Send(leader_, ns::Mkdirs{.path = "/before"}),
                                   cluster_.Send(leader_, ns::Delete{"/t", true}, "alice"),
                                   cluster_.Send(leader_, ns::Delete{"/t", true}, "alice")};
  cluster_.Run(10 * kMillisecond);
  calls.push_back(cluster_.Send(leader_, ns::Mkdirs{.path = "/behind"}));
  cluster_.Run(10 * kSecond);
  cluster_.Cut(leader_, false);
  cluster_.Run(10 * kSecond);
  for (const CallHandle call : calls) EXPECT_FALSE(Succeeded(cluster_.Await(call)));
}

TEST_F(SubtreeCheckerTest, OnlySoManyChecksOfOneUserWait) {
  CallHandle last;
  for (size_t i = 0; i < 2 * SubtreeChecker::kMaxWaitingPerUser; ++i) {
    last = cluster_.Send(leader_, ns::Delete{"/t"}, "alice");
  }
  EXPECT_EQ(cluster_.Await(last).outcome, ClientReply::Outcome::kBusy);
}

TEST_F(SubtreeCheckerTest, ACancelledCommandNeverTakesEffect) {
  const CallHandle active = cluster_.Send(leader_, ns::Delete{"/t", true}, "alice");
  const CallHandle queued = cluster_.Send(leader_, ns::Delete{"/t", true}, "alice");
  const CallHandle kept = cluster_.Send(leader_, ns::Delete{"/t", false}, "alice");
  Round();
  const CallHandle unproposed = cluster_.Send(leader_, ns::Delete{"/t", true});
  cluster_.machine(leader_).inbox.push_back(CancelCommands{{active, queued, unproposed}});
  for (const CallHandle call : {active, queued, unproposed}) {
    EXPECT_EQ(cluster_.Await(call).outcome, ClientReply::Outcome::kBusy);
  }
  EXPECT_EQ(cluster_.Await(kept).outcome, ClientReply::Outcome::kReply);
  EXPECT_TRUE(Succeeded(cluster_.Call(leader_, ns::SetPermission{"/t/2999", 0700})));
}

TEST_F(SubtreeCheckerTest, OnePurgeIsInFlightAtATime) {
  const uint64_t before = cluster_.node(leader_).status().commands_applied;
  cluster_.Send(leader_, ns::Delete{"/t", true});
  constexpr int kWrites = 100;
  for (int i = 0; i < kWrites; ++i) {
    cluster_.Send(leader_, ns::Mkdirs{.path = Concat("/w", i)});
    for (size_t master = 0; master < 3; ++master) cluster_.StepOnce(master, 5 * kMillisecond);
  }
  cluster_.Run(100 * kMillisecond);
  ASSERT_FALSE(cluster_.node(leader_).state()->deletes_pending());
  // There are 4,001 rows to remove.
  EXPECT_EQ(cluster_.node(leader_).status().commands_applied - before, 1u + kWrites + 5u);
}

TEST_F(SubtreeCheckerTest, AReadDoesNotWaitForTheBacklogOfAnotherUser) {
  std::vector<CallHandle> listings;
  for (int i = 0; i < 100; ++i) {
    listings.push_back(cluster_.Ask(leader_, ns::GetListing{"/t"}, {}, "alice"));
  }
  const CallHandle read = cluster_.Ask(leader_, ns::GetFileInfo{"/t"}, {}, "bob");
  while (!cluster_.IsAnswered(read)) Round();
  EXPECT_FALSE(cluster_.IsAnswered(listings[5]));
  EXPECT_TRUE(Succeeded(cluster_.Await(listings.back())));
}

}  // namespace
}  // namespace jfs::node
