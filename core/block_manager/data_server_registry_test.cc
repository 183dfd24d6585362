#include "core/block_manager/data_server_registry.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace jfs::blocks {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

constexpr Duration kMinute = 60 * kSecond;

DataServerInfo Server(const std::string& id, uint64_t remaining = 100) {
  return {.id = id,
          .address = "address-" + id,
          .host_name = "host-" + id,
          .data_port = 8105,
          .remaining = remaining};
}

std::vector<std::string> IdsOf(const std::vector<DataServerInfo>& servers) {
  std::vector<std::string> ids;
  ids.reserve(servers.size());
  for (const DataServerInfo& server : servers) ids.push_back(server.id);
  return ids;
}

class DataServerRegistryTest : public testing::Test {
 protected:
  void Report(const DataServerInfo& server) { EXPECT_TRUE(servers_.Report(server, now_).ok()); }
  void ReportAll(const std::vector<std::string>& ids) {
    for (const std::string& id : ids) Report(Server(id));
  }
  // Lets time pass, as the timer of a master sees it.
  void Wait(Duration time) {
    for (const Micros end = now_ + time; now_ < end;) {
      now_ = now_ + kSecond;
      for (const DataServerInfo& server : servers_.Expire(now_)) expired_.push_back(server.id);
    }
  }

  DataServerRegistry servers_;
  Micros now_{kMinute};
  std::vector<std::string> expired_;
};

TEST_F(DataServerRegistryTest, ThoseThatReportAreAlive) {
  ReportAll({"b", "c", "a"});
  EXPECT_THAT(IdsOf(servers_.live()), ElementsAre("a", "b", "c"));
  Wait(15 * kSecond);
  ReportAll({"a"});
  Wait(5 * kSecond);
  EXPECT_THAT(expired_, ElementsAre("b", "c"));
  EXPECT_THAT(IdsOf(servers_.live()), ElementsAre("a"));
  EXPECT_THAT(IdsOf(servers_.dead()), ElementsAre("b", "c"));
  EXPECT_EQ(servers_.FindLive("b"), nullptr);
  ASSERT_NE(servers_.Find("b"), nullptr);
  EXPECT_EQ(servers_.Find("b")->host_name, "host-b");
  EXPECT_EQ(servers_.Find("d"), nullptr);
  ReportAll({"b"});
  servers_.Leave("a");
  servers_.Leave("unknown");
  EXPECT_THAT(IdsOf(servers_.live()), ElementsAre("b"));
  EXPECT_THAT(IdsOf(servers_.dead()), ElementsAre("a", "c"));
  Wait(DataServerRegistry::kRemembered);
  EXPECT_THAT(servers_.dead(), IsEmpty());
}

TEST_F(DataServerRegistryTest, ANewIdAtTheSameAddressReplacesTheOldOne) {
  DataServerInfo server = Server("old");
  Report(server);
  server.id = "new";
  Report(server);
  EXPECT_THAT(IdsOf(servers_.live()), ElementsAre("new"));
  EXPECT_THAT(IdsOf(servers_.dead()), ElementsAre("old"));
  EXPECT_EQ(servers_.SilenceOf("old"), DataServerRegistry::kForever);
}

TEST_F(DataServerRegistryTest, ASuccessorRemindsARestartedMasterUntilTheOldServerReturns) {
  DataServerInfo old = Server("old"), successor = old;
  successor.id = "new";
  Report(old);
  Report(successor);
  successor.predecessors = servers_.SuccessionOf("new").replaced;
  servers_ = {};
  Report(successor);
  EXPECT_EQ(servers_.SilenceOf("old"), 0u);
  Wait(DataServerRegistry::kSettling);
  EXPECT_EQ(servers_.SilenceOf("old"), DataServerRegistry::kForever);
  EXPECT_THAT(servers_.SuccessionOf("new").returned, IsEmpty());
  ++old.data_port;
  Report(old);
  servers_.Leave("old");
  EXPECT_EQ(servers_.SilenceOf("old"), 0u);
  EXPECT_THAT(servers_.SuccessionOf("new").returned, ElementsAre("old"));
}

TEST_F(DataServerRegistryTest, WhatTheySayIsBounded) {
  for (const std::string& id : {std::string(), std::string("a b"), std::string("a\n"),
                                std::string("\xc3\xa4"), std::string(129, 'a')}) {
    EXPECT_EQ(servers_.Report(Server(id), now_).code(), absl::StatusCode::kInvalidArgument) << id;
  }
  DataServerInfo nameless = Server("a");
  nameless.host_name.clear();
  EXPECT_EQ(servers_.Report(nameless, now_).message(),
            "The host name of a data server has 1 to 255 visible characters of ASCII.");
  EXPECT_FALSE(servers_.exist());
  DataServerInfo server = Server("a", UINT64_MAX);
  Report(server);
  EXPECT_LE(servers_.live()[0].remaining, INT64_MAX / DataServerRegistry::kMaxServers);
}

TEST_F(DataServerRegistryTest, TheirNumberIsBounded) {
  for (size_t i = 0; i < DataServerRegistry::kMaxServers; ++i) {
    Report(Server(std::to_string(i)));
  }
  EXPECT_EQ(servers_.Report(Server("more"), now_).code(), absl::StatusCode::kResourceExhausted);
  // A dead one is forgotten first.
  servers_.Leave("77");
  ReportAll({"more"});
  EXPECT_THAT(servers_.dead(), IsEmpty());
}

TEST_F(DataServerRegistryTest, NewBlocksAreSpreadByFreeSpace) {
  EXPECT_EQ(servers_.ChooseWriter({}, 0), nullptr);
  Report(Server("a", 1000));
  Report(Server("b", 1000));
  Report(Server("c", 2000));
  Report(Server("full", 0));
  std::map<std::string, int> chosen;
  for (uint64_t sequence = 0; sequence < 400; ++sequence)
    ++chosen[servers_.ChooseWriter({}, sequence)->id];
  EXPECT_NEAR(chosen["a"], 100, 5);
  EXPECT_NEAR(chosen["b"], 100, 5);
  EXPECT_NEAR(chosen["c"], 200, 5);
  EXPECT_LE(chosen["full"], 1);
  for (uint64_t sequence = 0; sequence < 100; ++sequence) {
    EXPECT_EQ(servers_.ChooseWriter({"a", "c", "full", "unknown"}, sequence)->id, "b");
  }
  // If all are excluded, the client has to try one of them again.
  EXPECT_NE(servers_.ChooseWriter({"a", "b", "c", "full"}, 0), nullptr);
}

TEST_F(DataServerRegistryTest, ABlockIsReadAtTheSameServersEachTime) {
  ReportAll({"a", "b", "c", "d", "e"});
  const auto ranked = [&](uint64_t block) {
    std::vector<std::string> ids;
    for (const DataServerInfo* server : servers_.RankFor(block, 3)) ids.push_back(server->id);
    return ids;
  };
  std::map<std::string, int> first;
  std::vector<std::vector<std::string>> before;
  for (uint64_t block = 0; block < 500; ++block) {
    before.push_back(ranked(block));
    ASSERT_EQ(std::set<std::string>(before[block].begin(), before[block].end()).size(), 3u);
    ++first[before[block][0]];
  }
  for (const auto& [id, blocks] : first) EXPECT_NEAR(blocks, 100, 40) << id;
  // When a server goes, the others keep their blocks.
  servers_.Leave("c");
  for (uint64_t block = 0; block < 500; ++block) {
    std::vector<std::string> rest = before[block];
    std::erase(rest, "c");
    std::vector<std::string> now = ranked(block);
    now.resize(rest.size());
    EXPECT_EQ(now, rest);
  }
  EXPECT_EQ(servers_.RankFor(1, 9).size(), 4u);
}

TEST_F(DataServerRegistryTest, AreAwaitedForAWhile) {
  EXPECT_FALSE(servers_.exist());
  EXPECT_FALSE(servers_.awaited());
  servers_.Expect(now_);
  EXPECT_TRUE(servers_.awaited());
  ReportAll({"a"});
  EXPECT_TRUE(servers_.awaited());
  servers_.Leave("a");
  EXPECT_TRUE(servers_.awaited());
  Wait(DataServerRegistry::kAwaited);
  EXPECT_FALSE(servers_.awaited());
  EXPECT_TRUE(servers_.exist());
}

// Otherwise a recovery would give up on a server, and on its bytes, too early.
TEST_F(DataServerRegistryTest, SilenceCountsOnlyWhileTheMasterListens) {
  ReportAll({"a"});
  Wait(kMinute);
  ReportAll({"b"});
  Wait(kMinute);
  EXPECT_EQ(servers_.SilenceOf("a"), 2 * kMinute);
  EXPECT_EQ(servers_.SilenceOf("b"), kMinute);
  EXPECT_EQ(servers_.SilenceOf("unknown"), 2 * kMinute);
  // The master is paused.
  now_ = now_ + 10 * kMinute;
  ReportAll({"c"});
  EXPECT_EQ(servers_.SilenceOf("a"), 0u);
}

TEST_F(DataServerRegistryTest, AServerWhoseStoreFailsIsTheLastChoice) {
  DataServerInfo failing = Server("a"), starting = Server("b");
  failing.volumes = {{.number = 1, .writable = false}};
  starting.ready = false;
  for (const DataServerInfo& server : {failing, starting, Server("c")}) Report(server);
  EXPECT_EQ(servers_.ChooseWriter({}, 0)->id, "c");
  EXPECT_EQ(servers_.ChooseWriter({"c"}, 0)->id, "a");
  EXPECT_EQ(servers_.RankFor(1, 3).size(), 2u);
}

TEST(SlowServersTest, TheLikelyCauseOfASlowLinkIsAvoided) {
  DataServerRegistry servers;
  Micros now(kSecond);
  const auto slow_after = [&](const std::map<std::string, std::vector<std::string>>& reports) {
    for (int round = 0; round < 2; ++round) {
      servers.Expire(now = now + kSecond);
      for (const std::string id : {"a", "b", "c"}) {
        DataServerInfo server = Server(id);
        if (reports.contains(id)) server.slow_peers = reports.at(id);
        EXPECT_TRUE(servers.Report(server, now).ok());
      }
    }
    std::string slow;
    for (const DataServerInfo& server : servers.live()) slow += server.healthy() ? "" : server.id;
    return slow;
  };
  EXPECT_EQ(slow_after({{"a", {"address-c:8105", "stranger:1", "stranger:2"}}}), "c");
  EXPECT_EQ(slow_after({{"a", {"address-b:8105", "address-c:8105"}}}), "a");
  EXPECT_EQ(slow_after({{"a", {"address-c:8105"}}, {"b", {"address-c:8105"}}}), "c");
  for (uint64_t i = 0; i < 20; ++i) EXPECT_NE(servers.ChooseWriter({}, i)->id, "c");
  EXPECT_EQ(slow_after({}), "");
}

}  // namespace
}  // namespace jfs::blocks
