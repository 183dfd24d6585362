#include "server/master/auth/data_server_calls.h"

#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/blocks/block_token.h"
#include "net/jindo/proto/jindo.pb.h"
#include "server/master/rpc/testing/client_service_testing.h"

namespace jfs::master {
namespace {

using namespace ::jfs::jindo;  // NOLINT: message names
using rpc::kJindoProtocol;
using testing::ElementsAre;
using testing::HasSubstr;

constexpr char kVolumeId[] = "0123456789abcdef";

DataServerMessageProto Wrapped(const blocks::MasterRequest& request) {
  DataServerMessageProto message;
  message.set_encoded(blocks::EncodeMasterRequest(request));
  return message;
}

class DataServerCallsTest : public ClientServiceTest {
 protected:
  static ReportDataServerRequestProto Report(const std::string& id) {
    ReportDataServerRequestProto in;
    in.set_id(id);
    in.set_hostname("host-" + id);
    in.set_dataport(8105);
    in.set_ipcport(8106);
    in.set_httpport(8107);
    in.set_capacity(30);
    in.set_used(10);
    in.set_remaining(20);
    in.set_cluster(0);
    return in;
  }
  template <typename Request>
  IpcClient::Result Call(const std::string& user, std::string_view method, const Request& request) {
    auto client = Client(user);
    client->Submit(kJindoProtocol, method, request);
    EXPECT_TRUE(Result(client.get()));
    return std::exchange(results_, {}).at(0);
  }
  bool FailsOver(std::string_view method, const google::protobuf::MessageLite& request) {
    auto client = Client("root");
    client->Submit(kJindoProtocol, method, request);
    Until(client.get(), [&] { return client->failovers() > 0 || !results_.empty(); });
    return std::exchange(results_, {}).empty() && client->failovers() > 0;
  }
  // Returns the id of the cluster.
  uint64_t AddVolume() {
    host_.volumes = {{.number = 1, .id = kVolumeId, .uri = "s3://b/"}};
    service_.facts().block_manager.SetVolumes(host_.volumes);
    return service_.facts().block_manager.cluster();
  }
  void ReportVolume(const std::string& id, const blocks::VolumeStatus& volume) {
    ReportDataServerRequestProto report;
    jindo::FillHeartbeat({.id = id,
                          .host_name = "host",
                          .data_port = static_cast<uint16_t>(8000 + id[0]),
                          .ipc_port = 1,
                          .cluster = service_.facts().block_manager.cluster(),
                          .volumes = {volume}},
                         &report);
    EXPECT_TRUE(Call("root", "reportDataServer", report).ok());
  }
  blocks::Tasks TasksOf(const std::string& server) {
    blocks::BlockManager& manager = service_.facts().block_manager;
    return std::get<blocks::Tasks>(manager
                                       .Respond({manager.cluster(), blocks::Poll{.server = server}},
                                                {.value = ns::BlockRecoveries{}}, host_.now)
                                       .value);
  }
  // Gives the next command this reply, and returns it when the client has its result.
  template <typename Operation>
  Operation AwaitCommand(IpcClient* client, const ns::Reply& reply) {
    EXPECT_TRUE(Until(client, [&] { return !host_.commands.empty(); }));
    const node::ClientCommand command = std::exchange(host_.commands, {}).at(0);
    service_.OnReply({.call = command.call, .reply = reply});
    EXPECT_TRUE(Result(client));
    return std::get<Operation>(command.command.operation);
  }
  // Answers the next read, and returns it.
  template <typename Query>
  Query AnswerRead(IpcClient* client, ns::Value value) {
    EXPECT_TRUE(Until(client, [&] { return !host_.reads.empty(); }));
    const node::ClientRead read = std::exchange(host_.reads, {}).at(0);
    service_.OnReply({.call = read.call, .reply = {.value = std::move(value)}});
    return std::get<Query>(read.request.query);
  }
};

TEST_F(DataServerCallsTest, EveryMasterTakesReports) {
  host_.serving = false;
  const IpcClient::Result reported = Call("root", "reportDataServer", Report("a"));
  ReportDataServerResponseProto out;
  ASSERT_TRUE(reported.ok() && out.ParseFromString(reported.response));
  const blocks::DataServerRegistry& servers = service_.facts().block_manager.servers();
  ASSERT_EQ(servers.live().size(), 1u);
  EXPECT_EQ(servers.live()[0].address, "127.0.0.1") << "it is where the call comes from";
  EXPECT_EQ(servers.live()[0].host_name, "host-a");
  EXPECT_EQ(servers.live()[0].ipc_port, 8106);
  EXPECT_EQ(servers.live()[0].remaining, 20u);
  EXPECT_EQ(servers.live()[0].reported, host_.WallTime());
  ReportDataServerRequestProto report = Report("a");
  report.set_address("10.1.2.3");
  EXPECT_TRUE(Call("root", "reportDataServer", report).ok());
  EXPECT_EQ(servers.live()[0].address, "10.1.2.3");
  report.set_leaving(true);
  EXPECT_TRUE(Call("root", "reportDataServer", report).ok());
  EXPECT_TRUE(servers.live().empty());
}

TEST_F(DataServerCallsTest, TheClusterReportIsForEverybody) {
  service_.facts().cluster_id = "CID-7";
  ReportDataServerRequestProto report = Report("a");
  report.set_openblocks(3);
  report.set_writtenblocks(2);
  report.set_ready(false);
  EXPECT_TRUE(Call("root", "reportDataServer", report).ok());
  EXPECT_TRUE(Call("root", "reportDataServer", Report("b")).ok());
  report = Report("b");
  report.set_leaving(true);
  EXPECT_TRUE(Call("root", "reportDataServer", report).ok());
  ClusterReportResponseProto out;
  ASSERT_TRUE(
      out.ParseFromString(Call("alice", "clusterReport", ClusterReportRequestProto()).response));
  EXPECT_EQ(out.cluster(), "CID-7");
  EXPECT_TRUE(out.safemode());
  EXPECT_EQ(out.namespaces(0), "test");
  // Two servers with one address: the second one has replaced the first.
  ASSERT_EQ(out.dataservers_size(), 2);
  EXPECT_EQ(out.dataservers(0).id(), "a");
  EXPECT_FALSE(out.dataservers(0).alive());
  EXPECT_FALSE(out.dataservers(0).ready());
  EXPECT_EQ(out.dataservers(0).openblocks(), 3u);
  EXPECT_EQ(out.dataservers(0).writtenblocks(), 2u);
  EXPECT_EQ(out.dataservers(1).used(), 10u);
  EXPECT_TRUE(out.dataservers(1).ready());
  EXPECT_EQ(out.dataservers(1).reported(), 1'700'000'000'000u);

  CountDeadObjectsRequestProto count;
  count.set_startafter("four");
  CountDeadObjectsResponseProto counted;
  ASSERT_TRUE(counted.ParseFromString(Call("alice", "countDeadObjects", count).response));
  EXPECT_EQ(counted.objects(), 4u);
  host_.serving = false;
  host_.recovering =
      ns::Reply{.code = ns::Code::kRecoveryFailed, .arguments = {"it broke"}, .value = {}};
  EXPECT_THAT(Call("alice", "clusterReport", ClusterReportRequestProto()).error->message,
              HasSubstr("it broke"));
}

TEST_F(DataServerCallsTest, ReportsThatCannotBeRight) {
  const auto fault = [&](const ReportDataServerRequestProto& report) {
    return Call("root", "reportDataServer", report).error->message;
  };
  ReportDataServerRequestProto report = Report("a");
  report.set_dataport(0);
  EXPECT_EQ(fault(report), "A data server has ports from 1 to 65535.");
  report = Report("a");
  report.set_address("emr-worker-1");
  EXPECT_EQ(fault(report), "The address of a data server is a number, not a name.");
  EXPECT_THAT(fault(Report("a b")), HasSubstr("The id of a data server"));
  EXPECT_THAT(Call("alice", "reportDataServer", Report("a")).error->message,
              HasSubstr("Superuser privilege is required for operation reportDataServer"));
  EXPECT_TRUE(service_.facts().block_manager.servers().live().empty());
}

TEST_F(DataServerCallsTest, CallsGoToTheNode) {
  const auto request = Wrapped({AddVolume(), ns::ReserveStamps{5}});
  ExpectSuperusersOnly("reserveStamps", request);
  auto client = Client("root");
  const auto run = [&](const ns::Reply& reply) {
    client->Submit(kJindoProtocol, "reserveStamps", request);
    EXPECT_EQ(AwaitCommand<ns::ReserveStamps>(client.get(), reply).count, 5u);
    return std::exchange(results_, {}).at(0);
  };
  const ns::Position position = ns::Position::Of(1, 9);
  DataServerMessageProto out;
  ASSERT_TRUE(
      out.ParseFromString(run({.value = ns::NewStamps{1, 5}, .position = position}).response));
  EXPECT_EQ(blocks::DecodeMasterResponse(out.encoded()),
            (blocks::MasterResponse{position, ns::NewStamps{1, 5}}));
  EXPECT_FALSE(run({.code = ns::Code::kBlockNotWritten, .arguments = {"11", "10"}}).ok());

  const blocks::MasterRequest list{0, ns::ListVolumes{}};
  client->Submit(kJindoProtocol, blocks::MethodOf(list.call), Wrapped(list));
  AnswerRead<ns::ListVolumes>(client.get(), ns::VolumeList{});
  ASSERT_TRUE(Result(client.get()));
  EXPECT_TRUE(results_[0].ok());
}

TEST_F(DataServerCallsTest, OldServersAreToldToUpgrade) {
  ReportDataServerRequestProto report = Report("a");
  report.clear_cluster();
  for (const char* method : {"reportDataServer", "openVolume", "reserveStamps", "storeBlock",
                             "listBlockRecoveries", "endBlockRecovery", "findLastBlock",
                             "listDeadObjects", "forgetObjects", "listUsedObjects"}) {
    EXPECT_TRUE(IsDataServerCall(method));
    EXPECT_THAT(Call("root", method, report).error->message, HasSubstr("Upgrade storaged"));
  }
  EXPECT_THAT(Call("root", "storeBlock", Wrapped({0, ns::ListVolumes{}})).error->message,
              HasSubstr("cannot decode"));
}

TEST_F(DataServerCallsTest, OnlyAServingMasterSaysThatAServerIsForeign) {
  const uint64_t other = AddVolume() + 1;
  ReportDataServerRequestProto report = Report("a");
  report.set_cluster(other);
  const auto request = Wrapped({other, ns::ReserveStamps{5}});
  EXPECT_EQ(Call("root", "reportDataServer", report).error->exception_class, "java.io.IOException");
  EXPECT_EQ(Call("root", "reserveStamps", request).error->exception_class, "java.io.IOException");
  host_.serving = false;
  EXPECT_TRUE(FailsOver("reportDataServer", report));
  EXPECT_TRUE(FailsOver("reserveStamps", request));
  EXPECT_TRUE(host_.commands.empty());
}

TEST_F(DataServerCallsTest, TheReportHasVolumesAndFaults) {
  AddVolume();
  const auto report = [&] {
    ClusterReportResponseProto out;
    EXPECT_TRUE(
        out.ParseFromString(Call("alice", "clusterReport", ClusterReportRequestProto()).response));
    return out;
  };
  EXPECT_EQ(report().corruptblocks(), 2u);
  EXPECT_FALSE(report().volumes(0).readable());
  ReportVolume("a", {.number = 1, .role = blocks::StoreRole::kGuest});
  ReportVolume("b",
               {.number = 1, .writable = false, .role = blocks::StoreRole::kOwner, .claims = 1});
  ReportVolume("c", {.number = 1, .claims = 2});
  EXPECT_EQ(report().volumes(0).ShortDebugString(),
            "number: 1 uri: \"s3://b/\" id: \"0123456789abcdef\" role: ROLE_OWNER readable: true "
            "writable: false servers: 3");
}

TEST_F(DataServerCallsTest, AClaimReachesTheDataServers) {
  AddVolume();
  ExpectSuperusersOnly("claimStore", ClaimStoreRequestProto());
  EXPECT_FALSE(Call("root", "claimStore", ClaimStoreRequestProto()).ok());
  ReportVolume("a", {.number = 1, .role = blocks::StoreRole::kGuest, .claims = 2});
  EXPECT_TRUE(Call("root", "claimStore", ClaimStoreRequestProto()).ok());
  EXPECT_THAT(TasksOf("a").claims, ElementsAre(blocks::Tasks::Claim{1, 2}));
}

TEST_F(DataServerCallsTest, AVolumeMovesOnlyWhileNoServerHasIt) {
  AddVolume();
  MoveVolumeRequestProto request;
  request.set_fromuri("s3://other");
  request.set_touri("s3://new");
  ExpectSuperusersOnly("moveVolume", request);
  EXPECT_THAT(Call("root", "moveVolume", request).error->message, HasSubstr("No volume is at"));
  request.set_fromuri("s3://b");
  ReportVolume("a", {.number = 1});
  EXPECT_THAT(Call("root", "moveVolume", request).error->message, HasSubstr("Stop them"));
  service_.facts().block_manager.servers().Leave("a");
  auto client = Client("root");
  client->Submit(kJindoProtocol, "moveVolume", request);
  const auto move = AwaitCommand<ns::MoveVolume>(client.get(), {});
  EXPECT_EQ(move.number, 1u);
  EXPECT_EQ(move.uri, "s3://new");
  results_.clear();
  host_.volumes[0].uri = "s3://new";
  EXPECT_TRUE(Call("root", "moveVolume", request).ok()) << "the call is repeated";
}

TEST_F(DataServerCallsTest, HoldsAreCommands) {
  HoldObjectsRequestProto request;
  request.set_id(1);
  request.set_since(2);
  request.set_millis(3);
  ExpectSuperusersOnly("holdObjects", request);
  auto client = Client("root");
  client->Submit(kJindoProtocol, "holdObjects", request);
  const auto hold = AwaitCommand<ns::HoldObjects>(client.get(), {});
  EXPECT_THAT((std::vector{hold.id, hold.since, hold.millis}), ElementsAre(1, 2, 3));
}

TEST_F(DataServerCallsTest, AnOldBlockGetsClusterAndVolume) {
  const uint64_t cluster = AddVolume();
  GrantOldBlockRequestProto request;
  request.set_block(5);
  request.set_location("nonsense");
  EXPECT_FALSE(Call("root", "grantOldBlock", request).ok());
  const ns::Object object{1, 2, 3, 4};
  request.set_location(blocks::EncodeBlockToken({.ns = 11, .object = object}));
  GrantOldBlockResponseProto out;
  ASSERT_TRUE(out.ParseFromString(Call("root", "grantOldBlock", request).response));
  EXPECT_EQ(blocks::DecodeBlockToken(out.identifier()),
            (blocks::BlockToken{cluster, 11, 0, false, object, blocks::TagOf(kVolumeId), 3}));
}

TEST_F(DataServerCallsTest, FaultsAreThoseOfThePortsNamespace) {
  const ns::BlockFaults::One ours{11, 1, "/f", {8, 9, 10}, ns::BlockFault::kCorrupt};
  const ns::BlockFaults::One foreign{12, 2, "/g", {7, 9, 10}, ns::BlockFault::kMissing};
  ExpectSuperusersOnly("listBlockFaults", ListBlockFaultsRequestProto());
  auto client = Client("root");
  client->Submit(kJindoProtocol, "listBlockFaults", ListBlockFaultsRequestProto());
  AnswerRead<ns::ListBlockFaults>(client.get(), ns::BlockFaults{{foreign, ours}, 8});
  ASSERT_TRUE(Result(client.get()));
  ListBlockFaultsResponseProto page;
  ASSERT_TRUE(page.ParseFromString(std::exchange(results_, {})[0].response));
  EXPECT_EQ(page.ShortDebugString(),
            "faults { path: \"/f\" fileId: 1 block: 8 generationStamp: 9 bytes: 10 fault: CORRUPT "
            "} next: 8");

  // Hadoop's clients would stop at an empty page.
  ::hadoop::hdfs::ListCorruptFileBlocksRequestProto request;
  request.set_path("/");
  client->Submit(rpc::kClientProtocol, "listCorruptFileBlocks", request);
  AnswerRead<ns::ListBlockFaults>(client.get(), ns::BlockFaults{{foreign}, 7});
  EXPECT_EQ(AnswerRead<ns::ListBlockFaults>(client.get(), ns::BlockFaults{{ours}}).after, 7u);
  ASSERT_TRUE(Result(client.get()));
  ::hadoop::hdfs::ListCorruptFileBlocksResponseProto out;
  ASSERT_TRUE(out.ParseFromString(results_[0].response));
  EXPECT_THAT(out.corrupt().files(), ElementsAre("/f"));
}

TEST_F(DataServerCallsTest, ABadBlockWithoutATokenIsFoundThroughItsLocations) {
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

}  // namespace
}  // namespace jfs::master
