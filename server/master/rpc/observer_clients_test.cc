#include "server/master/rpc/observer_clients.h"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "gtest/gtest.h"

#include "net/hdfs/proto/client_namenode.pb.h"
#include "server/master/rpc/testing/rpc_testing.h"

namespace jfs::master {
namespace {

using namespace ::hadoop::hdfs;  // NOLINT: many message names of one package

constexpr ns::Position kSeen = ns::Position::Of(1, 7);

rpc::IpcCall CallOf(size_t client, std::optional<int64_t> state_id = kSeen.packed) {
  return {.identity = {.client_id = std::to_string(client)}, .state_id = state_id};
}

TEST(ObserverClientsTest, OnlyAClientThatHasLookedAndHasSeenSomethingCounts) {
  ObserverClients clients;
  EXPECT_FALSE(clients.Add(CallOf(1, std::nullopt)));
  EXPECT_EQ(clients.FindSeen(CallOf(1)), ns::Position{});
  EXPECT_TRUE(clients.Add(CallOf(1)));
  EXPECT_EQ(clients.FindSeen(CallOf(1)), kSeen);
  EXPECT_EQ(clients.FindSeen(CallOf(1, std::nullopt)), ns::Position{});
  EXPECT_EQ(clients.FindSeen(CallOf(1, INT64_MIN)), ns::Position{});
}

TEST(ObserverClientsTest, SilentClientsAreForgotten) {
  ObserverClients clients;
  for (size_t i = 0; i <= 2 * ObserverClients::kRemembered; ++i) {
    clients.Add(CallOf(i));
    ASSERT_EQ(clients.FindSeen(CallOf(0)), kSeen);
  }
  EXPECT_EQ(clients.FindSeen(CallOf(1)), ns::Position{});
}

TEST(KnowsLocationsTest, NeedsSomeServerAndAllWriters) {
  ns::Reply reply{.value = ns::BlockLocations{.last_block = ns::Block{}}};
  blocks::DataServerRegistry servers;
  EXPECT_TRUE(KnowsLocations(servers, reply)) << "a cluster without data servers";
  servers.Expect(Micros(kSecond));
  EXPECT_FALSE(KnowsLocations(servers, reply));
  EXPECT_TRUE(KnowsLocations(servers, {.value = ns::BlockLocations{}})) << "an empty file";
  const blocks::DataServerInfo one = {
      .id = "one", .address = "127.0.0.1", .host_name = "box", .data_port = 1, .ipc_port = 2};
  ASSERT_TRUE(servers.Report(one, Micros(kSecond)).ok());
  EXPECT_TRUE(KnowsLocations(servers, reply));
  reply.server = "one,two";
  EXPECT_FALSE(KnowsLocations(servers, reply));
}

// The service of a follower. Our own client sends no state id, so this adds one to its calls.
class ObserverServiceTest : public RpcTest, public rpc::CallHandler {
 protected:
  ObserverServiceTest() : front_(loop_.get(), this, {}) {
    node_.leads = false;
    services_.router.set_server(&front_);
    EXPECT_TRUE(front_.Listen({.host = "127.0.0.1", .port = 0}, 1).ok());
    client_ = std::make_unique<IpcClient>(IpcClient::Options{
        .addresses = {{.host = "127.0.0.1", .port = front_.port(1)}}, .user = "alice"});
  }
  void OnCall(const rpc::IncomingCall& in) override {
    in.call.state_id = state_id_;
    services_.router.OnCall(in);
  }

  ::hadoop::common::HAServiceStateProto AskForRole() {
    client_->Submit(rpc::kClientProtocol, "getHAServiceState", HAServiceStateRequestProto());
    EXPECT_TRUE(Result(client_.get()));
    HAServiceStateResponseProto response;
    EXPECT_TRUE(response.ParseFromString(results_.at(0).response));
    results_.clear();
    return response.state();
  }
  // Makes a call, and returns the read that the node gets for it.
  node::ClientRead Call(const char* method, const google::protobuf::MessageLite& request) {
    node_.reads.clear();
    client_->Submit(rpc::kClientProtocol, method, request);
    EXPECT_TRUE(Until(client_.get(), [&] { return !node_.reads.empty(); }));
    return node_.reads.at(0);
  }
  node::ClientRead Stat() {
    GetFileInfoRequestProto request;
    request.set_src("/");
    return Call("getFileInfo", request);
  }

  rpc::IpcServer front_;
  std::unique_ptr<IpcClient> client_;
  std::optional<int64_t> state_id_ = kSeen.packed;
};

TEST(RouterObserver, WaitsUntilNoRouterCanTakeItForTheLeader) {
  const rpc::IpcCall read{.state_id = kSeen.packed};
  RouterObserver observer(10, Micros(100));
  EXPECT_EQ(observer.OnCall(read, true, Micros(109)), ns::Position{});
  EXPECT_EQ(observer.OnCall(read, true, Micros(110)), kSeen);
  EXPECT_EQ(observer.OnCall({.state_id = INT64_MIN}, true, Micros(110)), ns::Position{});
  EXPECT_EQ(observer.OnCall(read, false, Micros(120)), ns::Position{});
  EXPECT_EQ(observer.OnCall(read, true, Micros(129)), ns::Position{});
  EXPECT_EQ(observer.OnCall(read, true, Micros(130)), kSeen);
}

TEST_F(ObserverServiceTest, AStateIdAloneAsksForNothing) {
  EXPECT_EQ(Stat().seen, ns::Position{});
  EXPECT_EQ(AskForRole(), ::hadoop::common::OBSERVER);
  EXPECT_EQ(Stat().seen, kSeen);
  EXPECT_EQ(Call("msync", MsyncRequestProto()).seen, ns::Position{});
}

TEST_F(ObserverServiceTest, OthersSeeAStandby) {
  node_.observes = false;
  EXPECT_EQ(AskForRole(), ::hadoop::common::STANDBY);
  node_.observes = true;
  state_id_.reset();
  EXPECT_EQ(AskForRole(), ::hadoop::common::STANDBY);
}

TEST_F(ObserverServiceTest, WhatAMasterKnowsItselfWaitsForThePositionToo) {
  AskForRole();
  const node::ClientRead read = Call("getServerDefaults", GetServerDefaultsRequestProto());
  EXPECT_EQ(read.seen, kSeen);
  node_.Reply({.call = read.call, .reply = Done(8), .by_follower = true});
  ASSERT_TRUE(Result(client_.get()));
  EXPECT_TRUE(GetServerDefaultsResponseProto().ParseFromString(results_[0].response));
  EXPECT_EQ(results_[0].state_id, static_cast<int64_t>(ns::Position::Of(1, 8).packed));
}

TEST_F(ObserverServiceTest, AFollowerThatHearsNoDataServerSendsTheClientOn) {
  AskForRole();
  services_.facts.block_manager.servers().Expect(net::EventLoop::Now());
  GetBlockLocationsRequestProto request;
  request.set_src("/f");
  request.set_offset(0);
  request.set_length(1);
  node_.Reply({.call = Call("getBlockLocations", request).call,
               .reply = {.value = ns::BlockLocations{.last_block = ns::Block{}}},
               .by_follower = true});
  EXPECT_TRUE(Until(client_.get(), [&] { return client_->failovers() > 0; }));
  EXPECT_TRUE(results_.empty());
}

}  // namespace
}  // namespace jfs::master
