#include "server/master/status/status_page.h"

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/ns/testing/test_world.h"
#include "server/master/status/status_overview.h"

namespace jfs::master {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

TEST(StatusPage, DataServers) {
  const auto settings = daemon::ParseFile("test.cfg", "namespace.meta-dir=/d\n", kNamespaced.keys);
  ASSERT_TRUE(settings.ok()) << settings.status();
  const auto config = Interpret(*settings, "box");
  ASSERT_TRUE(config.ok()) << config.status();
  blocks::DataServerRegistry servers;
  const node::NodeStatus node;
  const auto page = [&] {
    return DescribeStatus({.config = *config, .node = node, .data_servers = &servers});
  };
  EXPECT_THAT(net::RenderMetrics(*page()), HasSubstr("jfs_data_servers_live 0"));
  EXPECT_THAT(net::RenderHtml(*page()), Not(HasSubstr("<h2>Data servers")));

  for (const char* id : {"a", "b", "c"}) {
    const blocks::DataServerInfo server{.id = id,
                                        .address = "10.0.0.1",
                                        .host_name = "worker",
                                        .data_port = static_cast<uint16_t>(8000 + id[0]),
                                        .capacity = 30,
                                        .used = 10,
                                        .remaining = 20};
    ASSERT_TRUE(servers.Report(server, Micros(1)).ok());
  }
  servers.Leave("b");
  EXPECT_THAT(net::RenderMetrics(*page()), AllOf(HasSubstr("jfs_data_servers_live 2"),
                                                 HasSubstr("jfs_data_servers_capacity_bytes 60"),
                                                 HasSubstr("jfs_data_servers_used_bytes 20"),
                                                 HasSubstr("jfs_data_servers_remaining_bytes 40")));
  EXPECT_THAT(net::RenderHtml(*page()),
              AllOf(HasSubstr("<h2>Data servers</h2>"), HasSubstr("<b>2 alive</b>"),
                    HasSubstr("1 data server has stopped sending heartbeats."),
                    HasSubstr(R"(>a</td><td data-column="state">alive</td>)"),
                    HasSubstr(R"(>b</td><td data-column="state">dead</td>)")));
}

TEST(StatusPage, TheStoreAndItsOwner) {
  const auto settings = daemon::ParseFile("test.cfg", "namespace.meta-dir=/d\n", kNamespaced.keys);
  ASSERT_TRUE(settings.ok()) << settings.status();
  const auto config = Interpret(*settings, "box");
  ASSERT_TRUE(config.ok()) << config.status();
  ns::TestWorld world;
  world.Run(ns::OpenVolume{"s3://b", std::string(16, 'v')});
  blocks::DataServerRegistry servers;
  const node::NodeStatus node;
  const auto page = [&](const blocks::VolumeStatus& volume) {
    const blocks::DataServerInfo server{.id = "a",
                                        .address = "10.0.0.1",
                                        .host_name = "worker",
                                        .lost_and_found = 2,
                                        .volumes = {volume}};
    EXPECT_TRUE(servers.Report(server, Micros(1)).ok());
    return DescribeStatus(
        {.config = *config, .node = node, .state = &world.ns(), .data_servers = &servers});
  };
  const auto guest = page({.number = 1, .writable = false, .role = blocks::StoreRole::kGuest});
  EXPECT_THAT(
      net::RenderMetrics(*guest),
      AllOf(HasSubstr("jfs_missing_blocks 0"), HasSubstr("jfs_data_servers_lost_and_found 2"),
            HasSubstr("jfs_data_servers_unhealthy 1"), HasSubstr(R"(jfs_store_role{volume="1"} 2)"),
            HasSubstr(R"(jfs_store_readable{volume="1"} 1)"),
            HasSubstr(R"(jfs_store_writable{volume="1"} 0)")));
  EXPECT_THAT(net::RenderHtml(*guest),
              AllOf(HasSubstr("nameraft store claim"), HasSubstr("2 replicas wait"),
                    HasSubstr("cannot write to the block store s3://b")));
  EXPECT_THAT(net::RenderHtml(*page({.number = 1, .role = blocks::StoreRole::kSuperseded})),
              AllOf(HasSubstr("Another cluster has claimed"), Not(HasSubstr("store claim"))));
}

TEST(StatusPage, TheLeaderSaysWhatIsWrong) {
  const auto settings = daemon::ParseFile("test.cfg",
                                          "namespace.meta-dir=/d\nnamespace.backend.type=raft\n"
                                          "namespace.backend.raft.initial-conf=a:1:0,b:1:0,c:1:0\n",
                                          kNamespaced.keys);
  ASSERT_TRUE(settings.ok()) << settings.status();
  const auto config = Interpret(*settings, "a");
  ASSERT_TRUE(config.ok()) << config.status();
  node::NodeStatus node{.phase = node::Phase::kRunning, .serving = true};
  node.raft.role = raft::Role::kLeader;
  node.raft.leader = NodeId(1);
  node.raft.disk_low = true;
  const auto page = DescribeStatus({.config = *config, .node = node, .in_safe_mode = {"test"}});
  EXPECT_THAT(net::RenderHtml(*page),
              AllOf(HasSubstr("is nearly full"), HasSubstr("Namespace test is in safe mode"),
                    HasSubstr("no connection to master c:1"), Not(HasSubstr("Healthy"))));
  EXPECT_THAT(net::RenderJson(*page), Not(HasSubstr("safe mode")));

  // The same masters, if they are connected.
  net::StatusSnapshot connected = *page;
  connected.tables[0].rows[1][1] = "FOLLOWER";
  connected.tables[0].rows[2][1] = "LEARNER";
  node.raft.followers = {{.node = NodeId(2), .counts = true, .snapshotting = true},
                         {.node = NodeId(3), .counts = false}};
  connected.overview = DescribeOverview({.config = *config, .node = node}, connected);
  EXPECT_THAT(net::RenderHtml(connected),
              AllOf(HasSubstr("Catching up: master b:1 is receiving a snapshot."),
                    HasSubstr("Catching up: master c:1 has an empty or corrupt disk")));
}

}  // namespace
}  // namespace jfs::master
