#include "core/node/node.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "gtest/gtest.h"

#include "core/node/calls.h"
#include "core/node/testing/test_cluster.h"

namespace jfs::node {
namespace {

TEST(NodeTest, AloneItServesAndRemembersAcrossARestart) {
  Cluster cluster(1);
  size_t leader = cluster.AwaitLeader();
  const ClientReply made = cluster.Call(leader, ns::Mkdirs{.path = "/a/b"});
  ASSERT_TRUE(Succeeded(made));
  EXPECT_GT(made.at.index, raft::LogIndex(0));
  cluster.Kill(0);
  cluster.Start(0);
  leader = cluster.AwaitLeader();
  const ClientReply info = cluster.Read(leader, ns::GetFileInfo{"/a/b"});
  ASSERT_TRUE(Succeeded(info));
  EXPECT_TRUE(std::holds_alternative<ns::FileStatus>(info.reply.value));
  EXPECT_TRUE(info.by_lease);
  EXPECT_GE(info.reply.position, made.reply.position);
}

// Restarts all masters again and again. Returns the most files that a log has in the end.
size_t LogFilesAfterRestarts(size_t masters, uint64_t max_log_bytes) {
  constexpr uint64_t kRestarts = 20;
  Cluster cluster(masters);
  cluster.max_log_bytes = max_log_bytes;
  for (uint64_t i = 0; i < kRestarts; ++i) {
    const ns::Mkdirs mkdirs{.path = "/d" + std::to_string(i)};
    EXPECT_TRUE(Succeeded(cluster.Call(cluster.AwaitLeader(), mkdirs)));
    cluster.Run(kSecond);
    for (size_t m = 0; m < masters; ++m) cluster.Kill(m);
    for (size_t m = 0; m < masters; ++m) cluster.Start(m);
  }
  cluster.AwaitLeader();
  cluster.Run(kSecond);
  size_t most = 0;
  for (size_t m = 0; m < masters; ++m) {
    EXPECT_EQ(cluster.node(m).state()->totals(1).directories, kRestarts + 1);
    most = std::max(most, cluster.machine(m).disk.files().size());
  }
  return most;
}

TEST(NodeTest, RestartsDoNotPileUpSegments) {
  EXPECT_GT(LogFilesAfterRestarts(1, UINT64_MAX), 6u) << "each start opens a segment";
  // Three segments, one that waits for the next flush, and two spares.
  EXPECT_LE(LogFilesAfterRestarts(1, 3 * kSegmentBytes), 6u);
  EXPECT_LE(LogFilesAfterRestarts(3, 3 * kSegmentBytes), 6u);
}

TEST(NodeTest, CommandsOfOneTurnShareAnEntry) {
  Cluster cluster(3);
  const size_t leader = cluster.AwaitLeader();
  const raft::LogIndex before = cluster.node(leader).status().raft.last_index;
  for (int i = 0; i < 10; ++i) cluster.Send(leader, ns::Mkdirs{.path = "/d" + std::to_string(i)});
  cluster.Run(50 * kMillisecond);
  EXPECT_EQ(cluster.node(leader).status().raft.last_index, before + 1);
  EXPECT_EQ(cluster.node(leader).state()->totals(1).directories, 11u);
}

TEST(NodeTest, ThreeAgreeAndGoOnWithoutTheirLeader) {
  Cluster cluster(3);
  const size_t first = cluster.AwaitLeader();
  ASSERT_TRUE(Succeeded(cluster.Call(first, ns::Mkdirs{.path = "/kept"})));
  const size_t follower = (first + 1) % 3;
  const ClientReply refused = cluster.Call(follower, ns::Mkdirs{.path = "/x"});
  EXPECT_EQ(refused.outcome, ClientReply::Outcome::kNotLeader);
  EXPECT_EQ(refused.leader, NodeId(first + 1));

  cluster.Kill(first);
  const size_t second = cluster.AwaitLeader();
  ASSERT_NE(second, first);
  EXPECT_TRUE(Succeeded(cluster.Read(second, ns::GetFileInfo{"/kept"})));
  ASSERT_TRUE(Succeeded(cluster.Call(second, ns::Mkdirs{.path = "/later"})));
  cluster.Start(first);
  cluster.Run(5 * kSecond);
  for (size_t i = 0; i < 3; ++i) {
    EXPECT_EQ(cluster.node(i).status().state_hash, cluster.node(second).status().state_hash) << i;
    EXPECT_EQ(cluster.node(i).status().raft.applied, cluster.node(second).status().raft.applied)
        << i;
  }
}

TEST(NodeTest, WhateverIsLongInACommandCountsAgainstItsLimit) {
  Cluster cluster(1);
  const size_t leader = cluster.AwaitLeader();
  const std::string name(8 << 20, 'n');
  const std::vector<ns::Operation> large = {
      ns::Append{.path = "/f", .client_name = name},
      ns::RecoverLease{"/f", name},
      ns::Truncate{.path = "/f", .client_name = name},
      ns::RemoveXAttr{"/f", {ns::XAttrNamespace::kUser, name}},
      ns::Mkdirs{.path = "/" + name},
  };
  for (const ns::Operation& operation : large) {
    EXPECT_EQ(cluster.Call(leader, operation).outcome, ClientReply::Outcome::kTooLarge)
        << operation.index();
  }
  // Many commands that just fit become many entries.
  const raft::LogIndex before = cluster.node(leader).status().raft.applied;
  std::vector<CallHandle> calls;
  for (int i = 0; i < 8; ++i) {
    calls.push_back(cluster.Send(leader, ns::RecoverLease{"/f", std::string(600 << 10, 'n')}));
  }
  for (const CallHandle call : calls) {
    EXPECT_EQ(cluster.Await(call).outcome, ClientReply::Outcome::kReply);
  }
  EXPECT_GE(cluster.node(leader).status().raft.applied, before + 8);
}

TEST(NodeTest, ManyReadsAtOnceTakeManySteps) {
  Cluster cluster(1);
  const size_t leader = cluster.AwaitLeader();
  for (int i = 0; i < 100; ++i) {
    ASSERT_TRUE(Succeeded(cluster.Call(leader, ns::Mkdirs{.path = "/d" + std::to_string(i)})));
  }
  std::vector<CallHandle> calls;
  for (int i = 0; i < 1000; ++i) calls.push_back(cluster.Ask(leader, ns::GetListing{"/"}));
  const uint64_t before = cluster.machine(leader).steps;
  for (const CallHandle call : calls) EXPECT_TRUE(Succeeded(cluster.Await(call)));
  EXPECT_GE(cluster.machine(leader).steps, before + 10);
}

TEST(NodeTest, ASilentWriterLosesItsFileToAnotherClient) {
  Cluster cluster(1);
  const size_t leader = cluster.AwaitLeader();
  ASSERT_TRUE(Succeeded(cluster.Call(leader, ns::Create{.path = "/f", .client_name = "w"})));
  const ns::Append append{.path = "/f", .client_name = "v"};
  EXPECT_EQ(cluster.Call(leader, append).reply.code, ns::Code::kAlreadyBeingCreated);
  cluster.Run(50 * kSecond);
  EXPECT_EQ(cluster.Renew(leader, {"w"}).outcome, ClientReply::Outcome::kReply);
  cluster.Run(50 * kSecond);
  // A client cannot decide itself that the lease has expired.
  ns::Append pushy = append;
  pushy.expired_lease = 1;
  EXPECT_EQ(cluster.Call(leader, pushy).reply.code, ns::Code::kAlreadyBeingCreated);
  cluster.Run(20 * kSecond);
  EXPECT_TRUE(Succeeded(cluster.Call(leader, append)));
}

TEST(NodeTest, TheMasterClosesWhatIsAbandoned) {
  Cluster cluster(3);
  size_t leader = cluster.AwaitLeader();
  const auto closed = [&](const char* path) {
    return cluster.Read(leader, ns::IsFileClosed{path}).reply.value == ns::Value(ns::Truth{true});
  };
  ASSERT_TRUE(Succeeded(cluster.Call(leader, ns::Create{.path = "/f", .client_name = "w"})));
  ASSERT_TRUE(Succeeded(cluster.Call(leader, ns::Create{.path = "/g", .client_name = "v"})));
  for (int i = 0; i < 8; ++i) {
    cluster.Run(40 * kSecond);
    EXPECT_EQ(cluster.Renew(leader, {"v"}).outcome, ClientReply::Outcome::kReply);
  }
  EXPECT_TRUE(closed("/f"));
  EXPECT_FALSE(closed("/g"));
  // A new leader does not know how long the writers have been silent.
  cluster.Run(200 * kSecond);
  cluster.Kill(leader);
  leader = cluster.AwaitLeader();
  cluster.Run(250 * kSecond);
  EXPECT_FALSE(closed("/g"));
  cluster.Run(60 * kSecond);
  EXPECT_TRUE(closed("/g"));
}

TEST(NodeTest, ReadingAFileMovesItsAccessTimeOncePerPrecision) {
  Cluster cluster(1);
  const size_t leader = cluster.AwaitLeader();
  ASSERT_TRUE(Succeeded(cluster.Call(leader, ns::ImportFile{.path = "/f"})));
  EXPECT_TRUE(Succeeded(cluster.Read(leader, ns::GetBlockLocations{"/f"})));
  cluster.Run(kSecond);
  const auto atime = [&] {
    const ns::Reply info = cluster.Read(leader, ns::GetFileInfo{"/f"}).reply;
    return std::get<ns::FileStatus>(info.value).atime.value;
  };
  EXPECT_EQ(atime(), 0u) << "not yet an hour old";
  cluster.Run(3700 * kSecond);
  cluster.Ask(leader, ns::GetBlockLocations{"/f"});
  cluster.Ask(leader, ns::GetBlockLocations{"/f"});
  cluster.Run(kSecond);
  EXPECT_GT(atime(), 3600u * 1000);
}

TEST(NodeTest, TheLaggardGetsASnapshotAndCatchesUp) {
  Cluster cluster(3);
  const size_t leader = cluster.AwaitLeader();
  const size_t laggard = (leader + 1) % 3;
  cluster.Cut(laggard, true);
  for (int i = 0; i < 3000; ++i) {
    cluster.Send(leader, ns::Mkdirs{.path = "/d" + std::to_string(i) + std::string(100, 'x')});
    if (i % 5 == 4) cluster.Run(2 * kMillisecond);
  }
  cluster.Run(kSecond);
  ASSERT_GT(cluster.node(leader).status().raft.first_index, raft::LogIndex(1))
      << "the log was not compacted";
  cluster.Cut(laggard, false);
  cluster.Run(10 * kSecond);
  EXPECT_GE(cluster.node(laggard).status().snapshots_installed, 1u);
  EXPECT_EQ(cluster.node(laggard).status().state_hash, cluster.node(leader).status().state_hash);
  EXPECT_EQ(cluster.node(laggard).status().raft.applied,
            cluster.node(leader).status().raft.applied);
  // The same is true after a restart: log and state on its disk agree.
  cluster.Kill(laggard);
  cluster.Start(laggard);
  cluster.Run(5 * kSecond);
  EXPECT_EQ(cluster.node(laggard).status().state_hash, cluster.node(leader).status().state_hash);
}

TEST(NodeTest, AnEmptyDiskIsAdmittedAgain) {
  Cluster cluster(3);
  size_t leader = cluster.AwaitLeader();
  ASSERT_TRUE(Succeeded(cluster.Call(leader, ns::Mkdirs{.path = "/kept"})));
  const size_t victim = (leader + 1) % 3;
  cluster.Kill(victim);
  cluster.machine(victim).disk.files().clear();
  *cluster.machine(victim).store = kv::MemoryStore();
  cluster.Start(victim);
  cluster.Run(10 * kSecond);
  leader = cluster.AwaitLeader();
  const NodeStatus status = cluster.node(victim).status();
  EXPECT_FALSE(status.raft.recovering);
  EXPECT_EQ(status.state_hash, cluster.node(leader).status().state_hash);
  // The repaired master votes: the cluster works without the third master.
  const size_t third = 3 - leader - victim;
  cluster.Kill(third);
  leader = cluster.AwaitLeader();
  EXPECT_TRUE(Succeeded(cluster.Call(leader, ns::Mkdirs{.path = "/after"})));
}

TEST(NodeTest, TheLogStaysShortHoweverLongItRuns) {
  Cluster cluster(1);
  const size_t leader = cluster.AwaitLeader();
  uint64_t most = 0;
  for (int i = 0; i < 6000; ++i) {
    cluster.Send(leader, ns::Mkdirs{.path = "/d" + std::to_string(i) + std::string(100, 'x')});
    if (i % 5 != 4) continue;
    cluster.Run(2 * kMillisecond);
    most = std::max(most, cluster.node(leader).status().log_bytes);
  }
  // The log that triggers a flush, the log that is kept before it, and a segment at each end.
  EXPECT_LE(most, 6 * kSegmentBytes);
}

// Deletes two subtrees quickly, so that the second one is still waiting to be removed.
void DeleteTwice(Cluster* cluster, size_t leader) {
  ASSERT_TRUE(Succeeded(cluster->Call(leader, ns::Mkdirs{.path = "/a/b"})));
  ASSERT_TRUE(Succeeded(cluster->Call(leader, ns::Mkdirs{.path = "/c/d"})));
  cluster->Send(leader, ns::Delete{.path = "/a", .recursive = true});
  cluster->Run(kMillisecond);
  cluster->Send(leader, ns::Delete{.path = "/c", .recursive = true});
  cluster->Run(kMillisecond);
  ASSERT_TRUE(cluster->node(leader).state()->deletes_pending());
}

TEST(NodeTest, WaitingForAMajorityTakesNoSteps) {
  Cluster cluster(3);
  const size_t leader = cluster.AwaitLeader();
  DeleteTwice(&cluster, leader);
  cluster.Cut(leader, true);
  const uint64_t before = cluster.machine(leader).steps;
  cluster.Run(500 * kMillisecond);
  EXPECT_LT(cluster.machine(leader).steps - before, 100u) << "heartbeats and little else";
}

TEST(NodeTest, WhatMakesRoomIsNotRefused) {
  Cluster cluster(3);
  const size_t leader = cluster.AwaitLeader();
  ASSERT_TRUE(Succeeded(cluster.Call(leader, ns::Mkdirs{.path = "/a/b"})));
  for (size_t i = 0; i < 3; ++i) cluster.machine(i).inbox.push_back(DiskSpace{true});
  cluster.Run(300 * kMillisecond);
  // They come in one step, so they would share an entry.
  const CallHandle refused = cluster.Send(leader, ns::Mkdirs{.path = "/c"});
  const CallHandle deleted = cluster.Send(leader, ns::Delete{.path = "/a", .recursive = true});
  EXPECT_EQ(cluster.Await(refused).outcome, ClientReply::Outcome::kDiskLow);
  EXPECT_TRUE(Succeeded(cluster.Await(deleted)));
  cluster.Run(3 * kSecond);
  EXPECT_FALSE(cluster.node(leader).state()->deletes_pending());
}

TEST(NodeTest, WhatMakesRoomIsNotRefusedWhileDisksBecomeLow) {
  Cluster cluster(3);
  const size_t leader = cluster.AwaitLeader();
  const size_t cut = (leader + 1) % 3;
  const size_t full = (leader + 2) % 3;
  cluster.machine(full).inbox.push_back(DiskSpace{true});
  cluster.Run(300 * kMillisecond);
  cluster.Cut(cut, true);
  // At some moment the silent follower no longer counts as one with room. A late step keeps the
  // heartbeats away from that moment, so a deletion is the first input after it.
  cluster.StepOnce(leader, 150 * kMillisecond);
  for (int i = 0; i < 500; ++i) {
    const CallHandle deleted = cluster.Send(leader, ns::Delete{.path = "/a", .recursive = true});
    ASSERT_EQ(cluster.Await(deleted).outcome, ClientReply::Outcome::kReply) << "deletion " << i;
  }
  EXPECT_EQ(cluster.Await(cluster.Send(leader, ns::Mkdirs{.path = "/c"})).outcome,
            ClientReply::Outcome::kDiskLow);
}

TEST(NodeTest, AClockThatNobodyConfirmsGivesNoTime) {
  Cluster cluster(3);
  const size_t first = cluster.AwaitLeader();
  ASSERT_TRUE(Succeeded(cluster.Call(first, ns::Mkdirs{.path = "/a"})));
  const auto mtime = [&](size_t leader, const char* path) {
    const ClientReply reply = cluster.Read(leader, ns::GetFileInfo{.path = path});
    return std::get<ns::FileStatus>(reply.reply.value).mtime.value;
  };
  const uint64_t before = mtime(first, "/a");
  // The next leader is an hour ahead, and the clocks of the others do not reach it.
  const size_t next = (first + 1) % 3;
  cluster.lose_clocks = true;
  cluster.machine(next).clock_ahead = 3'600'000;
  cluster.Kill(next);
  cluster.Start(next);
  cluster.Run(kSecond);
  cluster.machine(first).inbox.push_back(TransferLeadership{NodeId(next + 1)});
  cluster.Run(100 * kMillisecond);
  ASSERT_EQ(cluster.AwaitLeader(), next);
  ASSERT_TRUE(Succeeded(cluster.Call(next, ns::Mkdirs{.path = "/b"})));
  EXPECT_LT(mtime(next, "/b"), before + 60'000);
}

TEST(NodeTest, AReplyHasTheOwnershipRightAfterItsCommand) {
  Cluster cluster(1);
  const size_t leader = cluster.AwaitLeader();
  const CallHandle made = cluster.Send(leader, ns::Mkdirs{.path = "/a", .mode = 0750});
  const CallHandle moved = cluster.Send(leader, ns::Rename2{.source = "/a", .target = "/b"});
  const CallHandle opened = cluster.Send(leader, ns::SetPermission{"/b", 0777});
  const CallHandle deleted = cluster.Send(leader, ns::Delete{"/b"});
  EXPECT_FALSE(cluster.Await(deleted).ownership.has_value());
  EXPECT_EQ(cluster.Await(made).ownership.value().mode, 0750);
  EXPECT_EQ(cluster.Await(moved).ownership.value().mode, 0750);
  EXPECT_EQ(cluster.Await(opened).ownership.value().mode, 0777);
}

TEST(NodeTest, DutiesGoOnWhileApplyingTrailsWhatIsCommitted) {
  Cluster cluster(1, /*apply_entries_per_step=*/1);
  const size_t leader = cluster.AwaitLeader();
  ASSERT_TRUE(Succeeded(cluster.Call(leader, ns::Mkdirs{.path = "/a/b"})));
  ASSERT_TRUE(Succeeded(cluster.Call(leader, ns::Mkdirs{.path = "/c/d"})));
  bool pending = false;
  bool finished = false;
  uint64_t least_behind = UINT64_MAX;
  for (int step = 0; step < 200 && !finished; ++step) {
    // More than fit into one entry.
    for (uint32_t i = 0; i < 2 * Config().batch_commands; ++i)
      cluster.Send(leader, ns::Mkdirs{.path = "/x"});
    if (step == 20) {
      cluster.Send(leader, ns::Delete{.path = "/a", .recursive = true});
      cluster.Send(leader, ns::Delete{.path = "/c", .recursive = true});
    }
    cluster.StepOnce(leader, 20 * kMillisecond);
    if (step < 20) continue;
    const NodeStatus status = cluster.node(leader).status();
    least_behind = std::min(least_behind, status.raft.commit.value - status.raft.applied.value);
    const bool left = cluster.node(leader).state()->deletes_pending();
    finished = pending && !left;
    pending = pending || left;
  }
  EXPECT_GT(least_behind, 0u) << "the load was too small";
  EXPECT_TRUE(finished);
}

TEST(NodeTest, LowDiskSpaceSaidDuringRecoveryIsRemembered) {
  Cluster cluster(1);
  ASSERT_EQ(cluster.node(0).status().phase, Phase::kRecovering);
  cluster.machine(0).inbox.push_back(DiskSpace{true});
  cluster.Run(3 * kSecond);
  ASSERT_EQ(cluster.node(0).status().phase, Phase::kRunning);
  EXPECT_TRUE(cluster.node(0).status().raft.disk_low);
}

TEST(NodeTest, ANamespaceThatIsNotYetThereIsNoError) {
  Cluster cluster(1);
  const size_t leader = cluster.AwaitLeader();
  CallHandle call(1'000'000);
  ClientCommand command{.call = call};
  command.command.ns = 0;
  command.command.operation = ns::Mkdirs{.path = "/a"};
  cluster.machine(leader).inbox.push_back(std::move(command));
  EXPECT_EQ(cluster.Await(call).outcome, ClientReply::Outcome::kNotReady);
  ++call;
  ClientRead read{.call = call};
  read.request.ns = 0;
  read.request.query = ns::GetFileInfo{"/"};
  cluster.machine(leader).inbox.push_back(std::move(read));
  EXPECT_EQ(cluster.Await(call).outcome, ClientReply::Outcome::kNotReady);
}

TEST(CallsTest, CallsAreDecidedInTheOrderInWhichTheyCame) {
  using Fate = raft::ProposalOutcome::Fate;
  Calls calls({.commands = 2, .command_bytes = 1000});
  Output out;
  const auto add = [&](size_t bytes) {
    ClientCommand call{.call = CallHandle(calls.next_number())};
    call.command.operation = ns::Mkdirs{.path = std::string(bytes, 'x')};
    calls.Add(call, &out);
  };
  EXPECT_EQ(calls.next_number(), 1u);
  EXPECT_EQ(calls.decided_through(), 0u);
  add(2000);  // too large: refused at once
  EXPECT_EQ(calls.decided_through(), 1u);
  for (int i = 0; i < 3; ++i) add(1);
  calls.AddInternal(ns::Advance{});
  EXPECT_EQ(calls.next_number(), 6u);
  EXPECT_EQ(calls.decided_through(), 1u);
  const raft::ProposalId first = calls.NextProposal(WallMillis(1), 0).id;   // 2 and 3
  const raft::ProposalId second = calls.NextProposal(WallMillis(1), 0).id;  // 4 and 5
  add(1);                                                                   // 6
  calls.OnOutcome({.id = second, .fate = Fate::kDropped}, NodeId(1), &out);
  EXPECT_EQ(calls.decided_through(), 1u);
  calls.OnOutcome(
      {.id = first, .fate = Fate::kCommitted, .term = raft::Term(1), .first = raft::LogIndex(7)},
      NodeId(1), &out);
  EXPECT_EQ(calls.decided_through(), 1u) << "committed is not applied";
  calls.OnApplied({raft::LogIndex(7), raft::Term(1)}, std::vector<ns::Reply>(2), &out);
  EXPECT_EQ(calls.decided_through(), 5u);
  calls.RefuseWaiting(ClientReply::Outcome::kNotLeader, NodeId(2), &out);
  EXPECT_EQ(calls.decided_through(), 6u);
}

TEST(CallsTest, CallsGatherWhileManyAreUncommitted) {
  Calls calls({.commands = 8});
  const auto add_until_ready = [&] {
    int added = 0;
    for (; !calls.batch_ready(); ++added) calls.AddInternal(ns::Advance{});
    return added;
  };
  std::vector<raft::ProposalId> uncommitted;
  for (const int expected : {1, 1, 1, 3, 6, 12, 12, 8}) {
    EXPECT_EQ(add_until_ready(), expected);
    uncommitted.push_back(calls.NextProposal(WallMillis(1), 0).id);
  }
  Output out;
  for (const raft::ProposalId id : uncommitted)
    calls.OnOutcome({.id = id, .fate = raft::ProposalOutcome::Fate::kUnknown}, NodeId(1), &out);
  EXPECT_TRUE(calls.batch_ready()) << "the rest does not wait for new calls";
}

TEST(CallsTest, AnswersThatASnapshotJumpsOverAreUnknown) {
  Calls calls{BatchLimits()};
  Output out;
  std::vector<Calls::Proposal> proposals;
  for (uint64_t i = 1; i <= 2; ++i) {
    calls.Add(ClientCommand{.call = CallHandle(i), .command = {.operation = ns::Mkdirs{"/a"}}},
              &out);
    proposals.push_back(calls.NextProposal(WallMillis(1), 0));
    calls.OnOutcome({.id = proposals.back().id,
                     .fate = raft::ProposalOutcome::Fate::kCommitted,
                     .term = raft::Term(1),
                     .first = raft::LogIndex(10 * i)},
                    NodeId(1), &out);
  }
  ASSERT_TRUE(out.replies.empty());
  calls.OnInstalled({raft::LogIndex(15), raft::Term(2)}, &out);
  ASSERT_EQ(out.replies.size(), 1u);
  EXPECT_EQ(out.replies[0].call, CallHandle(1));
  EXPECT_EQ(out.replies[0].outcome, ClientReply::Outcome::kUnknown);
  calls.OnApplied({raft::LogIndex(20), raft::Term(1)}, {ns::Reply()}, &out);
  ASSERT_EQ(out.replies.size(), 2u);
  EXPECT_EQ(out.replies[1].call, CallHandle(2));
}

TEST(NodeTest, AClockThatIsYearsAheadLeavesNoTrace) {
  constexpr uint64_t kYears = uint64_t{10} * 365 * 24 * 3'600'000;
  for (size_t wrong = 0; wrong < 3; ++wrong) {
    Cluster cluster(3);
    cluster.machine(wrong).clock_ahead = kYears;
    const size_t leader = cluster.AwaitLeader();
    for (const char* const path : {"/a", "/b"}) {
      ASSERT_TRUE(Succeeded(cluster.Call(leader, ns::Mkdirs{.path = path})));
      const ns::Reply info = cluster.Read(leader, ns::GetFileInfo{path}).reply;
      EXPECT_LT(std::get<ns::FileStatus>(info.value).mtime.value, kYears) << wrong << " " << path;
      cluster.Run(20 * kSecond);
    }
    const std::string name = "the clock of master " + std::to_string(wrong + 1) + " is 315360000 s";
    EXPECT_TRUE(std::any_of(cluster.events().begin(), cluster.events().end(),
                            [&](const std::string& event) { return event.find(name) == 0; }));
  }
}

TEST(NodeTest, DrainHandsLeadershipOver) {
  Cluster cluster(3);
  const size_t first = cluster.AwaitLeader();
  ASSERT_TRUE(Succeeded(cluster.Call(first, ns::Mkdirs{.path = "/a"})));
  cluster.machine(first).inbox.push_back(Drain{});
  cluster.Run(300 * kMillisecond);
  const std::optional<size_t> second = cluster.Leader();
  ASSERT_TRUE(second.has_value()) << "handing over takes no election timeout";
  EXPECT_NE(*second, first);
}

}  // namespace
}  // namespace jfs::node
