#include "core/block_manager/block_manager.h"

#include <map>
#include <string>
#include <variant>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/concat.h"
#include "core/block_manager/file_locator.h"
#include "core/ns/api/cluster_version.h"
#include "core/ns/testing/test_world.h"

namespace jfs::blocks {
namespace {

using testing::_;
using testing::AllOf;
using testing::Each;
using testing::ElementsAre;
using testing::IsEmpty;
using testing::Lt;
using testing::Pair;
using testing::SizeIs;
using Action = RecoveryTask::Action;

class BlockManagerTest : public testing::Test {
 protected:
  BlockManagerTest() {
    manager_.SetVolumes({{1, std::string(16, 'v')}, {2, std::string(16, 'w')}});
  }

  void Heartbeat(const std::string& id, VolumeStatus volume = {.number = 1}) {
    EXPECT_TRUE(manager_
                    .OnHeartbeat({.id = id,
                                  .address = id,
                                  .host_name = id,
                                  .cluster = manager_.cluster(),
                                  .volumes = {volume}},
                                 now_)
                    .ok());
  }
  // Polls while the servers a and b have a block in recovery.
  Tasks PollAs(const std::string& server, const std::vector<ReplicaReport>& replicas = {}) {
    const ns::BlockState state{.file_id = 1, .block = {2, 3}, .recovering = true, .writers = "a,b"};
    const MasterRequest request{manager_.cluster(), Poll{server, 0, replicas}};
    return std::get<Tasks>(
        manager_.Respond(request, {.value = ns::BlockRecoveries{{state}}}, now_).value);
  }
  Action ActionAfter(const std::string& server, uint64_t bytes, uint64_t stamp = 3) {
    return PollAs(server, {{2, stamp, ReplicaReport::State::kComplete, bytes}})
        .recoveries.at(0)
        .action;
  }
  void Pass(Duration time, std::initializer_list<const char*> alive) {
    for (const Micros end = now_ + time; now_ < end; manager_.servers().Expire(now_)) {
      now_ = now_ + kSecond;
      for (const char* const id : alive) Heartbeat(id);
    }
  }
  // Only the server c is alive meanwhile.
  Duration TimeUntilForced() {
    const Micros began = now_;
    while (PollAs("c").recoveries.empty() && now_ < began + 3600 * kSecond) {
      now_ = now_ + kSecond;
      Heartbeat("c");
    }
    return now_ - began;
  }

  BlockManager manager_;
  Micros now_{kSecond};
};

TEST_F(BlockManagerTest, ServersOfAnotherClusterAreRefused) {
  EXPECT_TRUE(absl::IsFailedPrecondition(manager_.OnHeartbeat({.cluster = 5}, now_)));
  for (const uint64_t cluster : {uint64_t{0}, uint64_t{5}, manager_.cluster()}) {
    EXPECT_TRUE(manager_.PlanCall({cluster, ns::ListVolumes{}}).ok());
    EXPECT_EQ(manager_.PlanCall({cluster, ns::OpenVolume{}}).ok(), cluster != 5);
    EXPECT_EQ(manager_.PlanCall({cluster, ns::StoreBlock{}}).ok(), cluster == manager_.cluster());
  }
}

// Servers a1 to a3 are in rack /a, and b1 to b3 in /b.
class LocalityTest : public BlockManagerTest {
 protected:
  LocalityTest() {
    for (const std::string id : {"a1", "a2", "a3", "b1", "b2", "b3"}) {
      EXPECT_TRUE(manager_
                      .OnHeartbeat({.id = id,
                                    .address = id,
                                    .host_name = id,
                                    .cluster = manager_.cluster(),
                                    .remaining = uint64_t{1} << 40,
                                    .rack = "/" + id.substr(0, 1)},
                                   now_)
                      .ok());
    }
  }
  std::vector<std::string> Locate(const NetworkPlace& reader, bool for_scheduler) {
    std::vector<std::string> ids;
    for (const DataServerInfo* server :
         manager_.Locate({.id = 1, .object = {.volume = 1, .stamp = 9}}, reader, for_scheduler))
      ids.push_back(server->id);
    return ids;
  }
  // So many hosts without a data server open a file, whose first block only a1 has cached. Returns
  // how many are sent to each server.
  std::map<std::string, int> OpenFrom(int hosts, uint64_t blocks, ns::InodeId id = 7) {
    manager_.caches().Apply("a1", {.sequence = 1, .added = {9}});
    const ns::BlockLocations file{
        .file_length = blocks * 100,
        .block_size = 100,
        .blocks = {{.id = 1, .bytes = 100, .object = {.volume = 1, .stamp = 9}}},
        .file_id = id};
    std::map<std::string, int> readers;
    for (int host = 0; host < hosts; ++host) {
      const LocatedFile located =
          LocateFile(manager_, 1, file, "", {Concat("10.0.0.", host), "/c"});
      ++readers[located.blocks.at(0).servers.at(0)->id];
    }
    return readers;
  }
};

TEST_F(LocalityTest, PipelinesBeginAtTheWriterAndSpanTwoRacks) {
  using testing::MatchesRegex;
  for (uint64_t i = 0; i < 50; ++i) {
    EXPECT_THAT(manager_.ChoosePipeline({}, i, {{"a2", "/a"}}), MatchesRegex("a2,b.,b."));
    EXPECT_THAT(manager_.ChoosePipeline({}, i, {{"b9", "/b"}}), MatchesRegex("b.,a.,a."));
    EXPECT_THAT(manager_.ChoosePipeline({"a2"}, i, {{"a2", "/a"}}), MatchesRegex("a[13],b.,b."));
    EXPECT_THAT(manager_.ChoosePipeline({}, i, {{"a2", "/a"}, /*avoids_local=*/true}),
                MatchesRegex("a[13],b.,b."));
    EXPECT_THAT(manager_.ChoosePipeline({}, i, {.favored = {"b3"}}), MatchesRegex("b3,a.,a."));
  }
}

TEST_F(LocalityTest, CachedCopiesComeFirstAndTheNearestOfThem) {
  EXPECT_EQ(Locate({}, /*for_scheduler=*/true).size(), 3u);
  for (const char* id : {"a1", "b2"}) manager_.caches().Apply(id, {.sequence = 1, .added = {9}});
  EXPECT_THAT(Locate({"a3", "/a"}, /*for_scheduler=*/true), ElementsAre("a1", "b2"));
  EXPECT_THAT(Locate({"b2", "/a"}, /*for_scheduler=*/false), ElementsAre("b2", "a1", _));
  manager_.servers().Leave("a1");
  EXPECT_THAT(Locate({"a1", "/a"}, /*for_scheduler=*/true), ElementsAre("b2"));
}

TEST_F(LocalityTest, AFileThatManyHostsReadSpreads) {
  OpenFrom(120, /*blocks=*/1);
  EXPECT_THAT(OpenFrom(120, /*blocks=*/1), AllOf(SizeIs(6), Each(Pair(_, Lt(40)))));
  EXPECT_THAT(Locate({}, /*for_scheduler=*/true), ElementsAre("a1"));
}

TEST_F(LocalityTest, FewHostsAndTheTasksOfALargeFileStayWithTheCachedCopy) {
  for (int i = 0; i < 100; ++i) EXPECT_THAT(OpenFrom(7, /*blocks=*/1), ElementsAre(Pair("a1", 7)));
  EXPECT_THAT(OpenFrom(120, /*blocks=*/120, /*id=*/8), ElementsAre(Pair("a1", 120)));
}

TEST_F(BlockManagerTest, AServerCannotChooseItsLimits) {
  const auto plan = manager_.PlanCall({manager_.cluster(), ns::ListDeadObjects{UINT32_MAX, 0}});
  const auto& list = std::get<ns::ListDeadObjects>(std::get<ns::Query>(plan.value()));
  EXPECT_EQ(list.limit, 10'000u);
  EXPECT_EQ(list.dead_for_millis, 600'000u);
}

TEST_F(BlockManagerTest, ARecoveryAsksAllReplicas) {
  for (const char* id : {"a", "b", "c"}) Heartbeat(id);
  EXPECT_THAT(PollAs("c").recoveries, IsEmpty());
  EXPECT_EQ(ActionAfter("a", 5), Action::kReport);
  EXPECT_EQ(ActionAfter("b", 9, /*stamp=*/2), Action::kReport) << "that is of an older recovery";
  EXPECT_EQ(ActionAfter("b", 9), Action::kStore);
  EXPECT_EQ(ActionAfter("a", 5), Action::kReport);
  // The chosen server dies.
  manager_.servers().Leave("b");
  now_ = now_ + 6 * kSecond;
  EXPECT_EQ(ActionAfter("a", 5), Action::kStore);
}

TEST_F(BlockManagerTest, NobodyForcesBeforeAServerThatHasReturnedCouldReport) {
  for (int absence = 0; absence < 2; ++absence) {
    TimeUntilForced();
    EXPECT_EQ(PollAs("a").recoveries.at(0).action, Action::kReport) << absence;
    EXPECT_THAT(PollAs("c").recoveries, IsEmpty()) << absence;
    Pass(DataServerRegistry::kSilence + kSecond, {"c"});
  }
  EXPECT_EQ(ActionAfter("a", 5), Action::kStore);
}

TEST_F(BlockManagerTest, AServerThatCannotReportForcesAfterAll) {
  TimeUntilForced();
  PollAs("a");
  now_ = now_ + RecoveryTimeouts().straggler;
  EXPECT_EQ(PollAs("a").recoveries.at(0).action, Action::kClose);
}

// With the backend `ots`, a follower learns its cluster only when it takes over.
TEST_F(BlockManagerTest, RefusedHeartbeatsAreNoSilence) {
  const uint64_t cluster = manager_.cluster();
  manager_.SetVolumes({});
  for (int second = 0; second < 3600; ++second) {
    now_ = now_ + kSecond;
    manager_.servers().Expire(now_);
    ASSERT_FALSE(manager_.OnHeartbeat({.id = "a", .cluster = cluster}, now_).ok());
  }
  manager_.SetVolumes({{1, std::string(16, 'v')}});
  EXPECT_FALSE(manager_.servers().settled());
  EXPECT_EQ(TimeUntilForced(), RecoveryTimeouts().gone);
}

TEST_F(BlockManagerTest, AMasterThatLearnsItsClusterKnowsTheServersAtOnce) {
  ns::TestWorld world;
  world.Run(ns::OpenVolume{"file:///store", std::string(16, 'v'), 1});
  const uint64_t cluster = manager_.cluster();
  manager_.SetVolumes({});
  for (const std::string id : {"gone", "foreign", "own"}) {
    const DataServerInfo server{
        .id = id, .address = id, .host_name = id, .cluster = id == "foreign" ? 5 : cluster};
    ASSERT_FALSE(manager_.OnHeartbeat(server, now_).ok());
    if (id == "gone") now_ = now_ + DataServerRegistry::kSettling;
  }
  ASSERT_TRUE(manager_.Follow(&world.ns(), now_));
  EXPECT_THAT(manager_.servers().live(), ElementsAre(testing::Field(&DataServerInfo::id, "own")));
}

TEST_F(BlockManagerTest, OnlyWritersWithARecentHeartbeatAreLive) {
  Heartbeat("frozen");
  now_ = now_ + kSecond;
  Heartbeat("live");
  ns::BlockState state;
  state.writers = "unknown,frozen,live";
  const MasterResponse response =
      manager_.Respond({.call = FindLiveWriters{.period = kSecond / 2}}, {.value = state}, now_);
  EXPECT_EQ(std::get<ns::BlockState>(response.value).writers, "live");
}

TEST_F(BlockManagerTest, SilenceCountsFromTheTakeover) {
  for (const char* id : {"a", "b"}) Heartbeat(id);
  // In the second round, this master still remembers the recovery from its earlier term.
  for (const int seconds_as_follower : {3600, 60}) {
    for (int second = 0; second < seconds_as_follower; ++second) {
      now_ = now_ + kSecond;
      Heartbeat("c");
      manager_.servers().Expire(now_);
    }
    EXPECT_EQ(TimeUntilForced(), RecoveryTimeouts().gone) << seconds_as_follower;
  }
}

TEST_F(BlockManagerTest, AnOldDataServerBlocksTheFinalization) {
  const auto check = [this](uint64_t version) {
    DataServerInfo server{.id = "a", .address = "a", .host_name = "a"};
    server.feature_level = version;
    EXPECT_TRUE(manager_.OnHeartbeat(server, now_).ok());
    return manager_.CheckVersions();
  };
  EXPECT_TRUE(absl::IsUnavailable(check(ns::kNewestVersion)));
  now_ = now_ + DataServerRegistry::kSettling;
  EXPECT_TRUE(absl::IsFailedPrecondition(check(ns::kNewestVersion - 1)));
  EXPECT_THAT(manager_.CheckVersions().ToString(), testing::HasSubstr("runs an older version"));
  EXPECT_TRUE(check(ns::kNewestVersion).ok());
}

TEST_F(BlockManagerTest, APauseOfTheMasterHidesNoServerFromTheFinalization) {
  Heartbeat("a");
  manager_.servers().Expire(now_ + kSecond);
  ASSERT_EQ(manager_.servers().Expire(now_ + DataServerRegistry::kSilence).size(), 1u);
  EXPECT_TRUE(absl::IsUnavailable(manager_.CheckVersions()));
}

TEST_F(BlockManagerTest, OneServerThatReachesAVolumeMaintainsIt) {
  Heartbeat("a", {.number = 1, .readable = false});
  Heartbeat("b");
  Heartbeat("c");
  manager_.Suspect(7, 8);
  EXPECT_THAT(PollAs("a").maintained, IsEmpty());
  EXPECT_THAT(PollAs("c").maintained, IsEmpty());
  const Tasks tasks = PollAs("b");
  EXPECT_THAT(tasks.maintained, ElementsAre(1u));
  EXPECT_THAT(tasks.suspects, ElementsAre(Suspect{7, 8}));
}

TEST_F(BlockManagerTest, AServerThatCannotWriteMaintainsOnlyIfNoneCan) {
  Heartbeat("a", {.number = 1, .writable = false});
  Heartbeat("b", {.number = 1, .writable = false});
  EXPECT_THAT(PollAs("a").maintained, ElementsAre(1u));
  EXPECT_THAT(PollAs("b").maintained, IsEmpty());
  Heartbeat("c");
  EXPECT_THAT(PollAs("a").maintained, IsEmpty());
  EXPECT_THAT(PollAs("c").maintained, ElementsAre(1u));
}

TEST_F(BlockManagerTest, AClaimNamesTheMarkersThatWereSeen) {
  Heartbeat("a");
  EXPECT_TRUE(absl::IsFailedPrecondition(manager_.ClaimVolumes(now_).status()));
  Heartbeat("b", {.number = 1, .role = StoreRole::kGuest, .claims = 2});
  ASSERT_TRUE(manager_.ClaimVolumes(now_).ok());
  EXPECT_THAT(PollAs("a").claims, ElementsAre(Tasks::Claim{1, 2}));
  EXPECT_THAT(PollAs("b").claims, IsEmpty());
}

TEST_F(BlockManagerTest, PipelinesAndReplacements) {
  EXPECT_EQ(manager_.ChoosePipeline({}, 0, {}), "");
  Heartbeat("a");
  Heartbeat("b");
  EXPECT_EQ(manager_.ChoosePipeline({}, 0, {}), "a,b");
  EXPECT_EQ(manager_.ChoosePipeline({"a", "b"}, 0, {}), "a");
  EXPECT_EQ(manager_.ChooseReplacement({{.id = "a"}}, {"b"}, true, 0, now_, now_).server, nullptr);
  EXPECT_EQ(manager_.WritersReplication(3), 1u);
  Heartbeat("c");
  Heartbeat("d");
  EXPECT_EQ(manager_.ChoosePipeline({}, 0, {}), "a,b,c");
  EXPECT_EQ(manager_.ChoosePipeline({"b"}, 0, {}), "a,c,d");
  EXPECT_EQ(
      manager_.ChooseReplacement({{.id = "a"}, {.id = "b"}}, {"c"}, true, 0, now_, now_).server->id,
      "d");
  EXPECT_EQ(manager_.WritersReplication(10), 3u);
  DataServerInfo predecessor = *manager_.servers().Find("d");
  predecessor.id = "never heard of";
  EXPECT_EQ(
      manager_
          .ChooseReplacement({{.id = "a"}, {.id = "b"}, predecessor}, {"c"}, true, 0, now_, now_)
          .server,
      nullptr);
}

TEST_F(BlockManagerTest, AWriterWaitsOnlyForAServerThatHasLeftAsPlanned) {
  Micros asked;
  const auto replace = [&] {
    return manager_.ChooseReplacement({{.id = "a"}, {.id = "b"}}, {"c"}, true, 0, asked, now_);
  };
  Pass(2 * DataServerRegistry::kAwaited, {"a", "b", "c"});
  asked = now_;
  EXPECT_FALSE(replace().expected);

  manager_.servers().Leave("c");
  Pass(60 * kSecond, {"a", "b"});
  EXPECT_TRUE(replace().expected);
  Pass(kSecond, {"a", "b", "c"});
  EXPECT_EQ(replace().server->id, "c");

  manager_.servers().Leave("c");
  Pass(DataServerRegistry::kAwaited, {"a", "b"});
  EXPECT_FALSE(replace().expected);
}

TEST_F(BlockManagerTest, ASilentServerIsTheLastResortUntilItIsGone) {
  const auto last_resort = [&](const std::set<std::string>& failed = {}, bool needed = true) {
    const DataServerInfo* const server =
        manager_.ChooseReplacement({{.id = "a"}, {.id = "b"}}, failed, needed, 0, now_, now_)
            .server;
    return server == nullptr ? "" : server->id;
  };
  Pass(2 * DataServerRegistry::kAwaited, {"a", "b", "c", "d"});
  Pass(DataServerRegistry::kSilence, {"a", "b", "d"});
  EXPECT_EQ(last_resort(), "d") << "a live one comes first";
  Pass(DataServerRegistry::kSilence, {"a", "b"});
  EXPECT_EQ(manager_.ChoosePipeline({}, 0, {}), "a,b");
  EXPECT_EQ(last_resort(), "c");
  EXPECT_EQ(last_resort({}, /*needed=*/false), "");
  EXPECT_EQ(last_resort({"c"}), "d");
  EXPECT_EQ(last_resort({"c", "d"}), "");
  Pass(RecoveryTimeouts().gone, {"a", "b"});
  EXPECT_EQ(last_resort(), "");
}

TEST_F(BlockManagerTest, ReadersOfAnOpenBlockTryASilentServerLast) {
  Pass(kSecond, {"a", "b"});
  Pass(DataServerRegistry::kSilence, {"b"});
  const ns::BlockLocations file{.under_construction = true, .last_block = ns::Block{.id = 1}};
  const auto id = [](const char* wanted) { return testing::Field(&DataServerInfo::id, wanted); };
  EXPECT_THAT(LocateFile(manager_, 1, file, "a,b", {"a"}).last->servers,
              ElementsAre(id("b"), id("a")));
}

TEST_F(BlockManagerTest, DrainsByOrderOrExcludeList) {
  Heartbeat("a");
  EXPECT_TRUE(absl::IsFailedPrecondition(manager_.Drain("a", true, now_).status()));
  Heartbeat("b");
  EXPECT_TRUE(absl::IsNotFound(manager_.Drain("x", true, now_).status()));
  ASSERT_TRUE(manager_.Drain("a", true, now_).ok());
  EXPECT_EQ(PollAs("b").order, Tasks::Order::kNone);
  EXPECT_EQ(PollAs("a").order, Tasks::Order::kDrain);
  EXPECT_EQ(PollAs("a").order, Tasks::Order::kNone);

  manager_.Exclude({"b:0"});
  Heartbeat("b");
  EXPECT_TRUE(PollAs("b").excluded);
  EXPECT_EQ(manager_.ChoosePipeline({}, 0, {}), "a");
  EXPECT_FALSE(manager_.Drain("b", false, now_).ok());
}

TEST_F(BlockManagerTest, ATokenNamesClusterAndVolume) {
  const ns::Object object{2, 3, 100, 4};
  const BlockToken expected{ClusterOf("vvvvvvvv"), 5, 6, true, object, TagOf("wwwwwwww"), 70};
  EXPECT_EQ(manager_.MakeToken(5, 6, {.bytes = 70, .object = object}, /*open=*/true), expected);
}

}  // namespace
}  // namespace jfs::blocks
