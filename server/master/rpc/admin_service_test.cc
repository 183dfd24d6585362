#include "server/master/rpc/admin_service.h"

#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/blocks/block_token.h"
#include "net/hdfs/proto/client_namenode.pb.h"
#include "server/master/rpc/testing/rpc_testing.h"

namespace jfs::master {
namespace {

using namespace ::jfs::jindo;  // NOLINT: message names
using rpc::kJindoProtocol;
using testing::ElementsAre;
using testing::HasSubstr;

using AdminServiceTest = RpcTest;

TEST_F(AdminServiceTest, TheStatusHasTheMinimumReplication) {
  services_.facts.options.min_replication = 2;
  auto root = Client("root");
  root->Submit(kJindoProtocol, "metaStatus", MetaStatusRequestProto());
  ASSERT_TRUE(Result(root.get()));
  MetaStatusResponseProto status;
  ASSERT_TRUE(status.ParseFromString(results_[0].response));
  ASSERT_EQ(status.masters(0).fields_size(), 1);
  EXPECT_EQ(status.masters(0).fields(0).name(), "min_replication");
  EXPECT_EQ(status.masters(0).fields(0).value(), "2");
}

TEST_F(AdminServiceTest, AdministrationOverTheJindoProtocol) {
  auto root = Client("root");
  root->Submit(kJindoProtocol, "metaStatus", ::jfs::jindo::MetaStatusRequestProto());
  ASSERT_TRUE(Result(root.get()));
  ::jfs::jindo::MetaStatusResponseProto status;
  ASSERT_TRUE(status.ParseFromString(results_[0].response));
  EXPECT_EQ(status.masters(0).role(), "LEADER");
  results_.clear();
  root->Submit(kJindoProtocol, "stateHash", ::jfs::jindo::StateHashRequestProto());
  ASSERT_TRUE(Result(root.get()));
  ::jfs::jindo::StateHashResponseProto hash;
  ASSERT_TRUE(hash.ParseFromString(results_[0].response));
  EXPECT_EQ(hash.statehash(), 3u);
  results_.clear();
  ExpectSuperusersOnly("stateHash", ::jfs::jindo::StateHashRequestProto());
  ::jfs::jindo::TransferLeadershipRequestProto transfer;
  transfer.set_address("bad:1");
  root->Submit(kJindoProtocol, "transferLeadership", transfer);
  ASSERT_TRUE(Result(root.get()));
  EXPECT_EQ(results_[0].error->message, "'bad:1' is not in the set of masters");
  results_.clear();
  ExpectSuperusersOnly("transferLeadership", ::jfs::jindo::TransferLeadershipRequestProto());
  EXPECT_FALSE(node_.successor.has_value());
  EXPECT_TRUE(Call("root", "transferLeadership", TransferLeadershipRequestProto()).ok());
  EXPECT_EQ(node_.successor, NodeId{});
  auto alice = Client("alice");
  alice->Submit(kJindoProtocol, "nothing", "");
  ASSERT_TRUE(Result(alice.get()));
  EXPECT_THAT(results_[0].error->exception_class, HasSubstr("RpcNoSuchMethodException"));
}

TEST_F(AdminServiceTest, ABackfillBeginsWithTheLimitsOfTheMaster) {
  services_.config.mirror.upload = true;
  services_.config.mirror.outbox_bytes = 12345;
  ::jfs::jindo::BackfillMirrorRequestProto backfill;
  backfill.set_replaces("00c0ffee");
  ExpectSuperusersOnly("backfillMirror", backfill);

  auto root = Client("root");
  root->Submit(kJindoProtocol, "backfillMirror", backfill);
  ASSERT_TRUE(Until(root.get(), [&] { return node_.commands.size() == 1; }));
  const auto& operation = std::get<ns::BeginBackfill>(node_.commands[0].command.operation);
  EXPECT_EQ(operation.outbox_bytes, 12345u);
  EXPECT_EQ(operation.replaces, "00c0ffee");
  EXPECT_FALSE(operation.only_if_stale);
  node_.Reply({.call = node_.commands[0].call, .reply = {}});
  ASSERT_TRUE(Result(root.get()));
  EXPECT_TRUE(results_[0].ok());
  results_.clear();

  services_.config.mirror.upload = false;
  root->Submit(kJindoProtocol, "backfillMirror", backfill);
  ASSERT_TRUE(Result(root.get()));
  EXPECT_THAT(results_[0].error->message, HasSubstr("where the mirror should be"));
}

TEST_F(AdminServiceTest, GivingUpTheMirrorIsAMutationOfASuperuser) {
  ExpectSuperusersOnly("disableMirror", ::jfs::jindo::DisableMirrorRequestProto());

  auto root = Client("root");
  root->Submit(kJindoProtocol, "disableMirror", ::jfs::jindo::DisableMirrorRequestProto());
  ASSERT_TRUE(Until(root.get(), [&] { return node_.commands.size() == 1; }));
  EXPECT_TRUE(std::holds_alternative<ns::DisableMirror>(node_.commands[0].command.operation));
  EXPECT_TRUE(node_.commands[0].command.call.remembered());
  node_.Reply({.call = node_.commands[0].call, .reply = {}});
  ASSERT_TRUE(Result(root.get()));
  EXPECT_TRUE(results_[0].ok());
  results_.clear();

  // It is also refused like any other change.
  root->Submit(kJindoProtocol, "disableMirror", ::jfs::jindo::DisableMirrorRequestProto());
  ASSERT_TRUE(Until(root.get(), [&] { return node_.commands.size() == 2; }));
  node_.Reply(
      {.call = node_.commands[1].call, .reply = {.code = ns::Code::kRecoveryMode, .value = {}}});
  ASSERT_TRUE(Result(root.get()));
  EXPECT_EQ(results_[0].error->exception_class, "java.io.IOException");
  EXPECT_EQ(results_[0].error->message,
            "ErrorCode : 25021 , ErrorMsg: Namespace is under recovery mode, and is read-only.");
}

TEST_F(AdminServiceTest, RenamingANamespaceIsAMutationOfASuperuser) {
  ::jfs::jindo::RenameNamespaceRequestProto request;
  request.set_from("test");
  request.set_to("prod");
  ExpectSuperusersOnly("renameNamespace", request);
  auto root = Client("root");
  root->Submit(kJindoProtocol, "renameNamespace", std::string("\xff\xff"));
  ASSERT_TRUE(Result(root.get()));
  EXPECT_FALSE(results_[0].ok());
  EXPECT_TRUE(node_.commands.empty());
  results_.clear();

  for (const bool changed : {true, false}) {
    root->Submit(kJindoProtocol, "renameNamespace", request);
    ASSERT_TRUE(Until(root.get(), [&] { return !node_.commands.empty(); }));
    const ns::Command& command = node_.commands[0].command;
    const auto& rename = std::get<ns::RenameNamespace>(command.operation);
    EXPECT_EQ(rename.from + " " + rename.to, "test prod");
    EXPECT_TRUE(command.caller.superuser && command.call.remembered());
    node_.Reply({.call = node_.commands[0].call, .reply = {.value = ns::Truth{changed}}});
    ASSERT_TRUE(Result(root.get()));
    ::jfs::jindo::RenameNamespaceResponseProto response;
    ASSERT_TRUE(response.ParseFromString(results_[0].response));
    EXPECT_EQ(response.changed(), changed);
    results_.clear();
    node_.commands.clear();
  }
}

TEST_F(AdminServiceTest, MirroredRowsAreForSuperusersAndFromAServingMaster) {
  node_.world.Make("/a/ /b/");
  ::jfs::jindo::MirroredRowsRequestProto request;
  request.set_limit(1);
  ExpectSuperusersOnly("mirroredRows", request);
  auto root = Client("root");
  root->Submit(kJindoProtocol, "mirroredRows", request);
  ASSERT_TRUE(Result(root.get()));
  ::jfs::jindo::MirroredRowsResponseProto rows;
  ASSERT_TRUE(rows.ParseFromString(results_[0].response));
  EXPECT_EQ(rows.rows_size(), 1);
  EXPECT_TRUE(rows.more());
  EXPECT_EQ(rows.position(), node_.state()->position().packed);
  results_.clear();
  node_.leads = false;
  EXPECT_TRUE(FailsOver("mirroredRows", request));
}

TEST_F(AdminServiceTest, TheClusterReportIsForEverybody) {
  services_.facts.cluster_id = "CID-7";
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
  EXPECT_GT(out.dataservers(1).reported(), 1'700'000'000'000u);

  CountDeadObjectsRequestProto count;
  CountDeadObjectsResponseProto counted;
  ASSERT_TRUE(counted.ParseFromString(Call("alice", "countDeadObjects", count).response));
  EXPECT_EQ(counted.oldest(), CountDeadObjectsResponseProto::NOTHING_WAITS);
  node_.leads = false;
  node_.recovering =
      ns::Reply{.code = ns::Code::kRecoveryFailed, .arguments = {"it broke"}, .value = {}};
  EXPECT_THAT(Call("alice", "clusterReport", ClusterReportRequestProto()).error->message,
              HasSubstr("it broke"));
}

TEST_F(AdminServiceTest, TheReportHasVolumesAndFaults) {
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
  EXPECT_THAT(
      report().volumes(0).ShortDebugString(),
      ::testing::EndsWith(
          "number: 1 uri: \"s3://b/\" id: \"0123456789abcdef\" role: ROLE_OWNER readable: true "
          "writable: false servers: 3 marker_position: 0"));
}

TEST_F(AdminServiceTest, AClaimReachesTheDataServers) {
  AddVolume();
  ExpectSuperusersOnly("claimStore", ClaimStoreRequestProto());
  EXPECT_FALSE(Call("root", "claimStore", ClaimStoreRequestProto()).ok());
  ReportVolume("a", {.number = 1, .role = blocks::StoreRole::kGuest, .claims = 2});
  EXPECT_TRUE(Call("root", "claimStore", ClaimStoreRequestProto()).ok());
  EXPECT_THAT(TasksOf("a").claims, ElementsAre(blocks::Tasks::Claim{1, 2}));
}

TEST_F(AdminServiceTest, AVolumeMovesOnlyWhileNoServerHasIt) {
  AddVolume();
  MoveVolumeRequestProto request;
  request.set_fromuri("s3://other");
  request.set_touri("s3://new");
  ExpectSuperusersOnly("moveVolume", request);
  EXPECT_THAT(Call("root", "moveVolume", request).error->message, HasSubstr("No volume is at"));
  request.set_fromuri("s3://b");
  ReportVolume("a", {.number = 1});
  EXPECT_THAT(Call("root", "moveVolume", request).error->message, HasSubstr("Stop them"));
  services_.facts.block_manager.servers().Leave("a");
  auto client = Client("root");
  client->Submit(kJindoProtocol, "moveVolume", request);
  const auto move = AwaitCommand<ns::MoveVolume>(client.get(), {});
  EXPECT_EQ(move.number, 1u);
  EXPECT_EQ(move.uri, "s3://new");
  results_.clear();
  node_.world.Run(move);
  EXPECT_TRUE(Call("root", "moveVolume", request).ok()) << "the call is repeated";
}

TEST_F(AdminServiceTest, HoldsAreCommands) {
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

TEST_F(AdminServiceTest, AnOldBlockGetsClusterAndVolume) {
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

TEST_F(AdminServiceTest, FaultsAreThoseOfThePortsNamespace) {
  const ns::BlockFaults::One ours{11, 1, "/f", {8, 9, 10}, ns::BlockFault::kCorrupt, 5};
  const ns::BlockFaults::One foreign{12, 2, "/g", {7, 9, 10}, ns::BlockFault::kMissing};
  ExpectSuperusersOnly("listBlockFaults", ListBlockFaultsRequestProto());
  auto client = Client("root");
  client->Submit(kJindoProtocol, "listBlockFaults", ListBlockFaultsRequestProto());
  AnswerRead<ns::ListBlockFaults>(client.get(), ns::BlockFaults{{foreign, ours}, 8});
  ASSERT_TRUE(Result(client.get()));
  ListBlockFaultsResponseProto page;
  ASSERT_TRUE(page.ParseFromString(std::exchange(results_, {})[0].response));
  EXPECT_THAT(
      page.ShortDebugString(),
      ::testing::EndsWith(
          "faults { path: \"/f\" fileId: 1 block: 8 generationStamp: 9 bytes: 10 fault: CORRUPT "
          "objectStamp: 5 } next: 8"));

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

}  // namespace
}  // namespace jfs::master
