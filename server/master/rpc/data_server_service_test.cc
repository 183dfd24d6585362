#include "server/master/rpc/data_server_service.h"

#include <utility>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "os/wall_clock.h"
#include "server/master/auth/data_server_calls.h"
#include "server/master/rpc/testing/rpc_testing.h"

namespace jfs::master {
namespace {

using namespace ::jfs::jindo;  // NOLINT: message names
using rpc::kJindoProtocol;
using testing::HasSubstr;

using DataServerServiceTest = RpcTest;

DataServerMessageProto Wrapped(const blocks::MasterRequest& request) {
  DataServerMessageProto message;
  message.set_encoded(blocks::EncodeMasterRequest(request));
  return message;
}

TEST_F(DataServerServiceTest, EveryMasterTakesReports) {
  const WallMillis before = os::WallNow();
  node_.leads = false;
  const IpcClient::Result reported = Call("root", "reportDataServer", Report("a"));
  ReportDataServerResponseProto out;
  ASSERT_TRUE(reported.ok() && out.ParseFromString(reported.response));
  const blocks::DataServerRegistry& servers = services_.facts.block_manager.servers();
  ASSERT_EQ(servers.live().size(), 1u);
  EXPECT_EQ(servers.live()[0].address, "127.0.0.1") << "it is where the call comes from";
  EXPECT_EQ(servers.live()[0].host_name, "host-a");
  EXPECT_EQ(servers.live()[0].ipc_port, 8106);
  EXPECT_EQ(servers.live()[0].remaining, 20u);
  EXPECT_GE(servers.live()[0].reported, before);
  ReportDataServerRequestProto report = Report("a");
  report.set_address("10.1.2.3");
  EXPECT_TRUE(Call("root", "reportDataServer", report).ok());
  EXPECT_EQ(servers.live()[0].address, "10.1.2.3");
  report.set_leaving(true);
  EXPECT_TRUE(Call("root", "reportDataServer", report).ok());
  EXPECT_TRUE(servers.live().empty());
}

TEST_F(DataServerServiceTest, ReportsThatCannotBeRight) {
  const auto fault = [&](const ReportDataServerRequestProto& report) {
    return Call("root", "reportDataServer", report).error->message;
  };
  ReportDataServerRequestProto report = Report("a");
  report.set_dataport(0);
  EXPECT_EQ(fault(report), "A data server has ports from 1 to 65535.");
  report = Report("a");
  report.set_address("emr-worker-1");
  EXPECT_EQ(fault(report), "The address of a data server is a number, not a name.");
  report = Report("a");
  report.set_featurelevel(ns::kNewestVersion - 1);
  EXPECT_THAT(fault(report), HasSubstr("older than the cluster version"));
  EXPECT_THAT(fault(Report("a b")), HasSubstr("The id of a data server"));
  EXPECT_THAT(Call("alice", "reportDataServer", Report("a")).error->message,
              HasSubstr("Superuser privilege is required for operation reportDataServer"));
  EXPECT_TRUE(services_.facts.block_manager.servers().live().empty());
}

TEST_F(DataServerServiceTest, CallsGoToTheNode) {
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

TEST_F(DataServerServiceTest, OldServersAreToldToUpgrade) {
  ReportDataServerRequestProto report = Report("a");
  report.clear_cluster();
  for (const char* method : {"reportDataServer", "openVolume", "reserveStamps", "storeBlock",
                             "listBlockRecoveries", "endBlockRecovery", "findLastBlock",
                             "listDeadObjects", "forgetObjects", "listUsedObjects"}) {
    EXPECT_TRUE(IsDataServerCall(method));
    EXPECT_THAT(Call("root", method, report).error->message, HasSubstr("Upgrade nameraft-data"));
  }
  EXPECT_THAT(Call("root", "storeBlock", Wrapped({0, ns::ListVolumes{}})).error->message,
              HasSubstr("cannot decode"));
}

TEST_F(DataServerServiceTest, OnlyAServingMasterSaysThatAServerIsForeign) {
  const uint64_t other = AddVolume() + 1;
  ReportDataServerRequestProto report = Report("a");
  report.set_cluster(other);
  const auto request = Wrapped({other, ns::ReserveStamps{5}});
  EXPECT_EQ(Call("root", "reportDataServer", report).error->exception_class, "java.io.IOException");
  EXPECT_EQ(Call("root", "reserveStamps", request).error->exception_class, "java.io.IOException");
  node_.leads = false;
  EXPECT_TRUE(FailsOver("reportDataServer", report));
  EXPECT_TRUE(FailsOver("reserveStamps", request));
  EXPECT_TRUE(node_.commands.empty());
}

TEST_F(DataServerServiceTest, TheFirstVolumeNamesTheCluster) {
  const protocol::ServiceFacts& facts = services_.facts;
  services_.data_servers.SetCluster(ClusterId(0xc1));
  EXPECT_EQ(facts.cluster_id, blocks::ClusterName(0xc1));
  node_.world.Run(ns::OpenVolume{"s3://b/", kVolumeId});
  services_.data_servers.UpdateVolumes();
  EXPECT_TRUE(facts.block_manager.servers().exist());
  services_.data_servers.SetCluster(ClusterId(0xc2));
  EXPECT_EQ(facts.cluster_id, blocks::ClusterName(facts.block_manager.cluster()));
  EXPECT_EQ(facts.block_pool_id, "BP-00000000000000c2");
}

}  // namespace
}  // namespace jfs::master
