#include "server/master/rpc/namenode_service.h"

#include <atomic>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "net/hdfs/proto/client_namenode.pb.h"
#include "net/hdfs/proto/user_mappings.pb.h"
#include "server/master/rpc/testing/rpc_testing.h"

namespace jfs::master {
namespace {

using node::ClientReply;
using rpc::kClientProtocol;
using testing::ElementsAre;
using testing::HasSubstr;

using NameNodeServiceTest = RpcTest;

TEST_F(NameNodeServiceTest, MutationGoesToTheNodeAndBackWithItsPosition) {
  auto client = Client("alice");
  const int32_t id = client->Submit(kClientProtocol, "mkdirs", Mkdirs());
  ASSERT_TRUE(Until(client.get(), [&] { return node_.commands.size() == 1; }));
  const ns::Command& command = node_.commands[0].command;
  EXPECT_EQ(command.ns, 11u);
  EXPECT_EQ(command.caller.user, "alice");
  EXPECT_THAT(command.caller.groups, ElementsAre("alice-group"));
  EXPECT_FALSE(command.caller.superuser);
  EXPECT_EQ(command.caller.address, "127.0.0.1");
  EXPECT_EQ(command.call.client, client->client_id());
  EXPECT_EQ(command.call.call, id);
  EXPECT_EQ(std::get<ns::Mkdirs>(command.operation).path, "/d");
  node_.Reply({.call = node_.commands[0].call, .reply = Done(9)});
  ASSERT_TRUE(Result(client.get()));
  ASSERT_TRUE(results_[0].ok());
  EXPECT_EQ(results_[0].state_id, static_cast<int64_t>(ns::Position::Of(1, 9).packed));
  ::hadoop::hdfs::MkdirsResponseProto response;
  ASSERT_TRUE(response.ParseFromString(results_[0].response));
  EXPECT_TRUE(response.result());
  EXPECT_EQ(node_.open.size(), 0u);
  EXPECT_EQ(services_.router.counts().at("mkdirs").calls, 1u);
}

TEST_F(NameNodeServiceTest, EveryOutcomeBecomesWhatTheClientActsOn) {
  auto client = Client("alice");
  // After each of these outcomes the client asks again. The last answer is final.
  const ClientReply::Outcome again[] = {
      ClientReply::Outcome::kNotLeader, ClientReply::Outcome::kNotReady,
      ClientReply::Outcome::kBusy, ClientReply::Outcome::kUnknown};
  client->Submit(kClientProtocol, "mkdirs", Mkdirs());
  for (size_t i = 0; i < 4; ++i) {
    ASSERT_TRUE(Until(client.get(), [&] { return node_.commands.size() == i + 1; }));
    EXPECT_EQ(node_.commands[i].command.call, node_.commands[0].command.call);
    node_.Reply({.call = node_.commands[i].call, .outcome = again[i]});
  }
  ASSERT_TRUE(Until(client.get(), [&] { return node_.commands.size() == 5; }));
  node_.Reply({.call = node_.commands[4].call, .outcome = ClientReply::Outcome::kDiskLow});
  ASSERT_TRUE(Result(client.get()));
  EXPECT_EQ(results_[0].error->exception_class, "java.io.IOException");
  EXPECT_THAT(results_[0].error->message, HasSubstr("disk space"));
  EXPECT_EQ(client->failovers(), 2u);
}

TEST_F(NameNodeServiceTest, AFinalizationWaitsForTheHeartbeats) {
  node_.world.ReplaceRow(ns::MetaKey(ns::MetaRow::kLimits),
                         ns::EncodeRecord(ns::SetLimits{.version = ns::kNewestVersion - 1}));
  node_.world.Reopen();
  blocks::DataServerRegistry& servers = services_.facts.block_manager.servers();
  servers.Expire(Micros(1));
  auto client = Client("root");
  client->Submit(kClientProtocol, "finalizeUpgrade", ::hadoop::hdfs::FinalizeUpgradeRequestProto());
  ASSERT_TRUE(
      Until(client.get(), [&] { return services_.router.counts().contains("finalizeUpgrade"); }));
  EXPECT_EQ(node_.commands.size(), 0u);
  servers.Expire(Micros(1) + blocks::DataServerRegistry::kSettling);
  ASSERT_TRUE(Until(client.get(), [&] { return node_.commands.size() == 1; }));
  node_.Reply({.call = node_.commands[0].call, .reply = Done(9)});
}

TEST_F(NameNodeServiceTest, AnOldDataServerFailsAFinalization) {
  node_.world.ReplaceRow(ns::MetaKey(ns::MetaRow::kLimits),
                         ns::EncodeRecord(ns::SetLimits{.version = ns::kNewestVersion - 1}));
  node_.world.Reopen();
  blocks::DataServerInfo server{.id = "a", .address = "a", .host_name = "a"};
  server.feature_level = ns::kNewestVersion - 1;
  ASSERT_TRUE(services_.facts.block_manager.OnHeartbeat(server, Micros(1)).ok());
  auto client = Client("root");
  client->Submit(kClientProtocol, "finalizeUpgrade", ::hadoop::hdfs::FinalizeUpgradeRequestProto());
  ASSERT_TRUE(Result(client.get()));
  EXPECT_NE(results_[0].error.value().message.find("runs an older version"), std::string::npos);
  EXPECT_EQ(node_.commands.size(), 0u);
}

// The cluster's only data server is silent.
class HeldCallsTest : public RpcTest {
 protected:
  HeldCallsTest() { AddSilentServer(); }
  // Returns when the service has got the call.
  void Append(IpcClient* client, const std::string& path) {
    client->Submit(kClientProtocol, "append", AppendRequest(path));
    ASSERT_TRUE(Until(client, [&] { return services_.router.counts().contains("append"); }));
  }
  // Returns the paths that are appended to once the server is back.
  std::vector<std::string> Release() {
    Heartbeat(net::EventLoop::Now());
    services_.namenode.RetryHeldCalls();
    std::vector<std::string> paths;
    for (const node::ClientCommand& command : node_.commands) {
      const auto& append = std::get<ns::Append>(command.command.operation);
      EXPECT_EQ(append.server, "a");
      paths.push_back(append.path);
    }
    return paths;
  }
  uint64_t errors() const { return services_.router.counts().at("append").errors; }
};

TEST_F(HeldCallsTest, TheCallItselfSucceedsWhenTheServerIsBack) {
  auto client = Client("alice");
  Append(client.get(), "/f");
  services_.namenode.RetryHeldCalls();
  EXPECT_THAT(Release(), ElementsAre("/f"));
  EXPECT_EQ(services_.router.counts().at("append").calls, 1u);
  EXPECT_EQ(errors(), 0u);
}

TEST_F(HeldCallsTest, AClientThatHasLeftOpensNoFile) {
  Append(Client("alice").get(), "/f");
  ASSERT_TRUE(Until(Client("bob").get(), [&] {
    services_.namenode.RetryHeldCalls();
    return errors() > 0;
  }));
  EXPECT_THAT(Release(), ElementsAre());
}

TEST_F(HeldCallsTest, AFormerLeaderSendsTheClientAway) {
  auto client = Client("alice");
  Append(client.get(), "/f");
  node_.leads = false;
  services_.namenode.RetryHeldCalls();
  EXPECT_TRUE(Until(client.get(), [&] { return client->failovers() > 0; }));
}

TEST_F(HeldCallsTest, OneUserLeavesRoomForOthers) {
  // Through sockets, so many calls would have to come from several addresses.
  struct : rpc::ReplySink {
    void Reply(rpc::IpcHandle, std::optional<int64_t>, std::string_view) override {}
    void ReplyError(rpc::IpcHandle, std::optional<int64_t>, const rpc::IpcError&) override {}
    void Abandon(rpc::IpcHandle) override {}
  } sink;
  MethodCounts counts;
  for (int i = 0; i < 20'000; ++i) {
    RpcCall call{.ipc = {.protocol = std::string(kClientProtocol),
                         .protocol_version = 1,
                         .method = "append",
                         .request = AppendRequest("/flood").SerializeAsString()},
                 .listener = 1,
                 .caller = {.user = "mallory"},
                 .closed = std::make_shared<std::atomic<bool>>(false),
                 .responder = Responder(&sink, {}, &counts)};
    services_.namenode.Handle(call);
  }
  EXPECT_EQ(counts["append"].errors, 16'000u);
  auto client = Client("alice");
  Append(client.get(), "/f");
  services_.namenode.RetryHeldCalls();
  EXPECT_EQ(errors(), 0u);
}

TEST_F(NameNodeServiceTest, MsyncAnswersOnlyThePosition) {
  auto client = Client("alice");
  client->Submit(kClientProtocol, "msync", ::hadoop::hdfs::MsyncRequestProto());
  ASSERT_TRUE(Until(client.get(), [&] { return node_.reads.size() == 1; }));
  node_.Reply({.call = node_.reads[0].call,
               .reply = {.code = ns::Code::kPermissionDenied, .position = ns::Position::Of(1, 3)}});
  ASSERT_TRUE(Result(client.get()));
  EXPECT_TRUE(results_[0].ok());
  EXPECT_EQ(results_[0].state_id, static_cast<int64_t>(ns::Position::Of(1, 3).packed));
}

TEST_F(NameNodeServiceTest, LocalCallsAreTheLeadersUnlessUnchecked) {
  auto client = Client("alice");
  node_.leads = false;
  client->Submit(kClientProtocol, "getHAServiceState",
                 ::hadoop::hdfs::HAServiceStateRequestProto());
  ASSERT_TRUE(Result(client.get()));
  ::hadoop::hdfs::HAServiceStateResponseProto state;
  ASSERT_TRUE(state.ParseFromString(results_[0].response));
  EXPECT_EQ(state.state(), ::hadoop::common::STANDBY);
  results_.clear();
  client->Submit(kClientProtocol, "getServerDefaults",
                 ::hadoop::hdfs::GetServerDefaultsRequestProto());
  ASSERT_TRUE(Until(client.get(), [&] { return client->failovers() > 1; }));
  EXPECT_TRUE(results_.empty());
  node_.leads = true;
  ASSERT_TRUE(Result(client.get()));
  EXPECT_TRUE(results_[0].ok());
}

// A master that reads its log knows neither its block pool nor any data server.
TEST_F(NameNodeServiceTest, AStartingMasterMakesWritersFailOver) {
  ::hadoop::hdfs::ExtendedBlockProto block;
  block.set_poolid("BP-1");
  block.set_blockid(11);
  block.set_generationstamp(12);
  ::hadoop::hdfs::CompleteRequestProto complete;
  complete.set_src("/f");
  complete.set_clientname("c");
  *complete.mutable_last() = block;
  ::hadoop::hdfs::AbandonBlockRequestProto abandon;
  abandon.set_src("/f");
  abandon.set_holder("c");
  *abandon.mutable_b() = block;
  node_.leads = false;
  auto closing = Client("alice"), abandoning = Client("alice");
  closing->Submit(kClientProtocol, "complete", complete);
  abandoning->Submit(kClientProtocol, "abandonBlock", abandon);
  for (IpcClient* client : {closing.get(), abandoning.get()}) {
    ASSERT_TRUE(Until(client, [&] {
      return client->failovers() > 1 || !results_.empty() || !node_.commands.empty();
    }));
  }
  ASSERT_TRUE(results_.empty());
  ASSERT_TRUE(node_.commands.empty());

  services_.facts.block_pool_id = "BP-1";
  node_.leads = true;
  ASSERT_TRUE(Until(abandoning.get(), [&] {
    closing->Poll(0, &results_);
    return node_.commands.size() == 2;
  }));
  for (const node::ClientCommand& call : node_.commands) {
    if (const auto* op = std::get_if<ns::AbandonBlock>(&call.command.operation); op != nullptr) {
      EXPECT_EQ(op->block.id, 11u);
    }
    node_.Reply({.call = call.call, .reply = Done(1)});
  }
}

TEST_F(NameNodeServiceTest, SuperuserCallsAreRefusedToOthers) {
  auto client = Client("alice");
  ::hadoop::hdfs::GetDatanodeReportRequestProto report;
  report.set_type(::hadoop::hdfs::ALL);
  client->Submit(kClientProtocol, "getDatanodeReport", report);
  ASSERT_TRUE(Result(client.get()));
  EXPECT_EQ(results_[0].error->exception_class,
            "org.apache.hadoop.security.AccessControlException");
  EXPECT_EQ(results_[0].error->message,
            "Access denied for user alice. Superuser privilege is required for operation "
            "datanodeReport");
  results_.clear();
  auto root = Client("root");
  root->Submit(kClientProtocol, "getDatanodeReport", report);
  ASSERT_TRUE(Result(root.get()));
  EXPECT_TRUE(results_[0].ok());
}

// Calls like those of `hdfs dfsadmin 'nameraft status'`, and reads, while the leader still loads
// its namespaces.
TEST_F(NameNodeServiceTest, WhatIsAnsweredLocallyHearsOfARecovery) {
  node_.leads = false;
  node_.recovering =
      ns::Reply{.code = ns::Code::kRecoveryFailed, .arguments = {"it broke"}, .value = {}};
  auto client = Client("alice");
  client->Submit(kClientProtocol, "getServerDefaults",
                 ::hadoop::hdfs::GetServerDefaultsRequestProto());
  ASSERT_TRUE(Result(client.get()));
  EXPECT_EQ(results_[0].error->exception_class, "java.io.IOException");
  EXPECT_THAT(results_[0].error->message, HasSubstr("it broke"));
}

TEST_F(NameNodeServiceTest, BrokenRequestIsAnErrorOfItsCall) {
  auto client = Client("alice");
  client->Submit(kClientProtocol, "mkdirs", std::string("\xff\xff"));
  ASSERT_TRUE(Result(client.get()));
  EXPECT_EQ(results_[0].error->detail, ::hadoop::common::RpcResponseHeaderProto::ERROR_APPLICATION);
  results_.clear();
  client->Submit(kClientProtocol, "getHAServiceState",
                 ::hadoop::hdfs::HAServiceStateRequestProto());
  ASSERT_TRUE(Result(client.get()));
  EXPECT_EQ(client->failovers(), 0u);
}

TEST_F(NameNodeServiceTest, SuperusersAreToldWhyBeforeOthersAreToldWhat) {
  auto alice = Client("alice");
  alice->Submit(kClientProtocol, "rollEdits", "");
  ASSERT_TRUE(Result(alice.get()));
  EXPECT_EQ(results_[0].error->message,
            "Access denied for user alice. Superuser privilege is required for operation "
            "rollEditLog");
  results_.clear();
  auto root = Client("root");
  root->Submit(kClientProtocol, "rollEdits", "");
  ASSERT_TRUE(Result(root.get()));
  EXPECT_EQ(results_[0].error->exception_class, "java.lang.UnsupportedOperationException");
}

TEST_F(NameNodeServiceTest, ReadsOfOneCallAreAnsweredTogether) {
  auto client = Client("alice");
  ::hadoop::hdfs::GetBatchedListingRequestProto request;
  request.add_paths("/a");
  request.add_paths("/b");
  request.set_startafter("");
  request.set_needlocation(false);
  client->Submit(kClientProtocol, "getBatchedListing", request);
  ASSERT_TRUE(Until(client.get(), [&] { return node_.reads.size() == 2; }));
  // If one read must be repeated, the client repeats all of them.
  node_.Reply({.call = node_.reads[0].call, .reply = {.value = ns::Absent{}}});
  node_.Reply({.call = node_.reads[1].call, .outcome = ClientReply::Outcome::kNotLeader});
  ASSERT_TRUE(Until(client.get(), [&] { return node_.reads.size() == 4; }));
  node_.Reply({.call = node_.reads[3].call,
               .reply = {.value = ns::Listing(), .position = ns::Position::Of(1, 8)}});
  node_.Reply({.call = node_.reads[2].call,
               .reply = {.value = ns::Absent{}, .position = ns::Position::Of(1, 7)}});
  ASSERT_TRUE(Result(client.get()));
  ::hadoop::hdfs::GetBatchedListingResponseProto response;
  ASSERT_TRUE(response.ParseFromString(results_[0].response));
  EXPECT_EQ(response.listings(0).exception().message(), "Path /a does not exist");
  EXPECT_FALSE(response.listings(1).has_exception());
  EXPECT_EQ(results_[0].state_id, static_cast<int64_t>(ns::Position::Of(1, 8).packed));
  EXPECT_EQ(node_.open.size(), 0u);
}

TEST_F(NameNodeServiceTest, GroupsOfAUserAndTheirRefresh) {
  auto client = Client("alice");
  ::hadoop::common::GetGroupsForUserRequestProto request;
  request.set_user("bob");
  ::hadoop::common::GetGroupsForUserResponseProto response;
  node_.leads = false;  // any master answers
  client->Submit(rpc::kGetUserMappingsProtocol, "getGroupsForUser", request);
  ASSERT_TRUE(Result(client.get()));
  ASSERT_TRUE(response.ParseFromString(results_[0].response));
  EXPECT_THAT(response.groups(), ElementsAre("bob-group"));
  results_.clear();
  request.set_user("slow");
  client->Submit(rpc::kGetUserMappingsProtocol, "getGroupsForUser", request);
  ASSERT_TRUE(Until(client.get(), [&] { return resolver_.waiting.size() == 1; }));
  EXPECT_TRUE(results_.empty());
  resolver_.slow_known = true;
  resolver_.waiting[0]();
  ASSERT_TRUE(Result(client.get()));
  ASSERT_TRUE(response.ParseFromString(results_[0].response));
  EXPECT_THAT(response.groups(), ElementsAre("slow-group"));
  results_.clear();
  client->Submit(rpc::kRefreshUserMappingsProtocol, "refreshUserToGroupsMappings", "");
  ASSERT_TRUE(Result(client.get()));
  EXPECT_FALSE(results_[0].ok());
  EXPECT_EQ(resolver_.refreshes, 0);
  results_.clear();
  auto root = Client("root");
  root->Submit(rpc::kRefreshUserMappingsProtocol, "refreshUserToGroupsMappings", "");
  ASSERT_TRUE(Result(root.get()));
  EXPECT_TRUE(results_[0].ok());
  EXPECT_EQ(resolver_.refreshes, 1);
}

TEST_F(NameNodeServiceTest, AMasterThatDoesNotLeadSaysWhatItKnowsOfSafeMode) {
  auto client = Client("alice");
  ::hadoop::hdfs::SetSafeModeRequestProto request;
  ::hadoop::hdfs::SetSafeModeResponseProto response;
  request.set_action(::hadoop::hdfs::SAFEMODE_GET);
  node_.leads = false;
  client->Submit(kClientProtocol, "setSafeMode", request);
  ASSERT_TRUE(Result(client.get()));
  ASSERT_TRUE(response.ParseFromString(results_[0].response));
  EXPECT_TRUE(response.result());
  EXPECT_TRUE(node_.reads.empty());
  // For a change, the client is sent to another master.
  results_.clear();
  auto root = Client("root");
  request.set_action(::hadoop::hdfs::SAFEMODE_ENTER);
  root->Submit(kClientProtocol, "setSafeMode", request);
  ASSERT_TRUE(Until(root.get(), [&] { return node_.commands.size() == 1; }));
  node_.Reply(
      {.call = node_.commands[0].call, .outcome = ClientReply::Outcome::kNotLeader, .reply = {}});
  ASSERT_TRUE(Until(root.get(), [&] { return root->failovers() == 1; }));
  EXPECT_TRUE(results_.empty());
  ASSERT_TRUE(Until(root.get(), [&] { return node_.commands.size() == 2; }));
  node_.Reply({.call = node_.commands[1].call, .reply = Done(1)});
  ASSERT_TRUE(Result(root.get()));
  // A leader asks the namespace.
  node_.leads = true;
  request.set_action(::hadoop::hdfs::SAFEMODE_GET);
  client->Submit(kClientProtocol, "setSafeMode", request);
  ASSERT_TRUE(Until(client.get(), [&] { return node_.reads.size() == 1; }));
  node_.Reply({.call = node_.reads[0].call, .reply = {.value = ns::Truth{false}}});
}

TEST_F(NameNodeServiceTest, ABadBlockWithoutATokenIsFoundThroughItsLocations) {
  AddVolume();
  ReportVolume("a", {.number = 1, .role = blocks::StoreRole::kOwner});
  auto client = Client("alice");
  ::hadoop::hdfs::GetBlockLocationsRequestProto open;
  open.set_src("/f");
  open.set_offset(0);
  open.set_length(1);
  client->Submit(rpc::kClientProtocol, "getBlockLocations", open);
  AnswerRead<ns::GetBlockLocations>(client.get(),
                                    ns::BlockLocations{.blocks = {{.id = 5}}, .file_id = 16390});
  ASSERT_TRUE(Result(client.get()));
  ::hadoop::hdfs::GetBlockLocationsResponseProto located;
  ASSERT_TRUE(located.ParseFromString(std::exchange(results_, {})[0].response));
  ::hadoop::hdfs::ReportBadBlocksRequestProto report;
  for (const uint64_t id : {uint64_t{5}, 5 + uint64_t{RecentBlocks::kSlots}}) {
    ::hadoop::hdfs::LocatedBlockProto* const block = report.add_blocks();
    *block = located.locations().blocks(0);
    block->mutable_b()->set_blockid(id);
    block->mutable_blocktoken()->set_identifier("");
  }
  client->Submit(rpc::kClientProtocol, "reportBadBlocks", report);
  ASSERT_TRUE(Result(client.get()));
  EXPECT_THAT(TasksOf("a").suspects, ElementsAre(blocks::Suspect{16390, 5}));
}

TEST_F(NameNodeServiceTest, LeasesAreRenewedByTheNode) {
  auto client = Client("alice");
  ::hadoop::hdfs::RenewLeaseRequestProto renew;
  renew.set_clientname("c1");
  client->Submit(kClientProtocol, "renewLease", renew);
  ASSERT_TRUE(Until(client.get(), [&] { return node_.renewals.size() == 1; }));
  EXPECT_EQ(node_.renewals[0].holders, std::vector<std::string>{"c1"});
  EXPECT_TRUE(results_.empty());
  node_.Reply({.call = node_.renewals[0].call, .reply = Done(4)});
  ASSERT_TRUE(Result(client.get()));
  EXPECT_TRUE(results_[0].ok());
  EXPECT_EQ(results_[0].state_id, static_cast<int64_t>(ns::Position::Of(1, 4).packed));
  EXPECT_EQ(node_.open.size(), 0u);
}

}  // namespace
}  // namespace jfs::master
