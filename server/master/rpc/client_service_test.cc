#include "server/master/rpc/client_service.h"

#include <string>
#include <utility>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "net/hdfs/proto/client_namenode.pb.h"
#include "net/hdfs/proto/user_mappings.pb.h"
#include "server/master/rpc/testing/client_service_testing.h"

namespace jfs::master {
namespace {

using node::ClientReply;
using rpc::kClientProtocol;
using rpc::kJindoProtocol;
using testing::ElementsAre;
using testing::HasSubstr;

TEST_F(ClientServiceTest, MutationGoesToTheNodeAndBackWithItsPosition) {
  auto client = Client("alice");
  const int32_t id = client->Submit(kClientProtocol, "mkdirs", Mkdirs());
  ASSERT_TRUE(Until(client.get(), [&] { return host_.commands.size() == 1; }));
  const ns::Command& command = host_.commands[0].command;
  EXPECT_EQ(command.ns, 11u);
  EXPECT_EQ(command.caller.user, "alice");
  EXPECT_THAT(command.caller.groups, ElementsAre("alice-group"));
  EXPECT_FALSE(command.caller.superuser);
  EXPECT_EQ(command.caller.address, "127.0.0.1");
  EXPECT_EQ(command.call.client, client->client_id());
  EXPECT_EQ(command.call.call, id);
  EXPECT_EQ(std::get<ns::Mkdirs>(command.operation).path, "/d");
  service_.OnReply({.call = host_.commands[0].call, .reply = Done(9)});
  ASSERT_TRUE(Result(client.get()));
  ASSERT_TRUE(results_[0].ok());
  EXPECT_EQ(results_[0].state_id, static_cast<int64_t>(ns::Position::Of(1, 9).packed));
  ::hadoop::hdfs::MkdirsResponseProto response;
  ASSERT_TRUE(response.ParseFromString(results_[0].response));
  EXPECT_TRUE(response.result());
  EXPECT_EQ(service_.pending(), 0u);
  EXPECT_EQ(service_.stats().at("mkdirs").calls, 1u);
}

TEST_F(ClientServiceTest, EveryOutcomeBecomesWhatTheClientActsOn) {
  auto client = Client("alice");
  // After each of these outcomes the client asks again. The last answer is final.
  const ClientReply::Outcome again[] = {
      ClientReply::Outcome::kNotLeader, ClientReply::Outcome::kNotReady,
      ClientReply::Outcome::kBusy, ClientReply::Outcome::kUnknown};
  client->Submit(kClientProtocol, "mkdirs", Mkdirs());
  for (size_t i = 0; i < 4; ++i) {
    ASSERT_TRUE(Until(client.get(), [&] { return host_.commands.size() == i + 1; }));
    EXPECT_EQ(host_.commands[i].command.call, host_.commands[0].command.call);
    service_.OnReply({.call = host_.commands[i].call, .outcome = again[i]});
  }
  ASSERT_TRUE(Until(client.get(), [&] { return host_.commands.size() == 5; }));
  service_.OnReply({.call = host_.commands[4].call, .outcome = ClientReply::Outcome::kDiskLow});
  ASSERT_TRUE(Result(client.get()));
  EXPECT_EQ(results_[0].error->exception_class, "java.io.IOException");
  EXPECT_THAT(results_[0].error->message, HasSubstr("disk space"));
  EXPECT_EQ(client->failovers(), 2u);
}

TEST_F(ClientServiceTest, MsyncAnswersOnlyThePosition) {
  auto client = Client("alice");
  client->Submit(kClientProtocol, "msync", ::hadoop::hdfs::MsyncRequestProto());
  ASSERT_TRUE(Until(client.get(), [&] { return host_.reads.size() == 1; }));
  service_.OnReply(
      {.call = host_.reads[0].call,
       .reply = {.code = ns::Code::kPermissionDenied, .position = ns::Position::Of(1, 3)}});
  ASSERT_TRUE(Result(client.get()));
  EXPECT_TRUE(results_[0].ok());
  EXPECT_EQ(results_[0].state_id, static_cast<int64_t>(ns::Position::Of(1, 3).packed));
}

TEST_F(ClientServiceTest, LocalCallsAreTheLeadersUnlessUnchecked) {
  auto client = Client("alice");
  host_.serving = false;
  client->Submit(kClientProtocol, "getHAServiceState",
                 ::hadoop::hdfs::HAServiceStateRequestProto());
  ASSERT_TRUE(Result(client.get()));
  ::hadoop::hdfs::HAServiceStateResponseProto state;
  ASSERT_TRUE(state.ParseFromString(results_[0].response));
  EXPECT_EQ(state.state(), ::hadoop::common::STANDBY);
  results_.clear();
  ::hadoop::hdfs::RenewLeaseRequestProto renew;
  renew.set_clientname("c");
  client->Submit(kClientProtocol, "renewLease", renew);
  ASSERT_TRUE(Until(client.get(), [&] { return client->failovers() > 1; }));
  EXPECT_TRUE(results_.empty());
  host_.serving = true;
  ASSERT_TRUE(Result(client.get()));
  EXPECT_TRUE(results_[0].ok());
}

// A master that reads its log knows neither its block pool nor any data server.
TEST_F(ClientServiceTest, AStartingMasterMakesWritersFailOver) {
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
  host_.serving = false;
  auto closing = Client("alice"), abandoning = Client("alice");
  closing->Submit(kClientProtocol, "complete", complete);
  abandoning->Submit(kClientProtocol, "abandonBlock", abandon);
  for (IpcClient* client : {closing.get(), abandoning.get()}) {
    ASSERT_TRUE(Until(client, [&] {
      return client->failovers() > 1 || !results_.empty() || !host_.commands.empty();
    }));
  }
  ASSERT_TRUE(results_.empty());
  ASSERT_TRUE(host_.commands.empty());

  service_.facts().block_pool_id = "BP-1";
  host_.serving = true;
  ASSERT_TRUE(Until(abandoning.get(), [&] {
    closing->Poll(0, &results_);
    return host_.commands.size() == 2;
  }));
  for (const node::ClientCommand& call : host_.commands) {
    if (const auto* op = std::get_if<ns::AbandonBlock>(&call.command.operation); op != nullptr) {
      EXPECT_EQ(op->block.id, 11u);
    }
    service_.OnReply({.call = call.call, .reply = Done(1)});
  }
}

TEST_F(ClientServiceTest, SuperuserCallsAreRefusedToOthers) {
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

TEST_F(ClientServiceTest, CallsWaitForTheGroupsOfTheirCaller) {
  auto client = Client("slow");
  client->Submit(kClientProtocol, "mkdirs", Mkdirs());
  ASSERT_TRUE(Until(client.get(), [&] { return host_.waiting.size() == 1; }));
  EXPECT_TRUE(host_.commands.empty());
  host_.slow_known = true;
  host_.waiting[0]();
  ASSERT_EQ(host_.commands.size(), 1u);
  EXPECT_THAT(host_.commands[0].command.caller.groups, ElementsAre("slow-group"));
  service_.OnReply({.call = host_.commands[0].call, .reply = Done(1)});
}

::jfs::jindo::ImportBatchRequestProto Batch(uint32_t first_call_id, uint32_t count = 3) {
  ::jfs::jindo::ImportBatchRequestProto out;
  for (uint32_t i = 0; i < count; ++i) {
    auto* operation = out.add_operations();
    operation->set_callid(first_call_id + i);
    operation->mutable_mkdirs()->set_path("/d" + std::to_string(i));
    operation->mutable_mkdirs()->set_mode(0755);
  }
  return out;
}

TEST_F(ClientServiceTest, BatchIsAnsweredWhenAllOfItIs) {
  auto client = Client("alice");
  const auto first = static_cast<uint32_t>(client->ReserveCallIds(3));
  client->Submit(kJindoProtocol, "importBatch", Batch(first));
  ASSERT_TRUE(Until(client.get(), [&] { return host_.commands.size() == 3; }));
  for (uint32_t i = 0; i < 3; ++i) {
    EXPECT_EQ(host_.commands[i].command.call.call, static_cast<int32_t>(first + i));
  }
  ClientReply refused{.call = host_.commands[1].call};
  refused.reply = {.code = ns::Code::kFileExists,
                   .arguments = {"/d1", "127.0.0.1"},
                   .position = ns::Position::Of(1, 4)};
  refused.at = {.index = raft::LogIndex(30), .term = raft::Term(2)};
  refused.ordinal = 1;
  service_.OnReply(refused);
  service_.OnReply({.call = host_.commands[2].call, .reply = Done(6)});
  service_.OnReply({.call = host_.commands[0].call, .reply = Done(5)});
  ASSERT_TRUE(Result(client.get()));
  ASSERT_TRUE(results_[0].ok());
  ::jfs::jindo::ImportBatchResponseProto response;
  ASSERT_TRUE(response.ParseFromString(results_[0].response));
  ASSERT_EQ(response.results_size(), 3);
  EXPECT_FALSE(response.results(0).has_exceptionclass());
  EXPECT_TRUE(response.results(0).result());
  EXPECT_EQ(response.results(1).exceptionclass(),
            "org.apache.hadoop.fs.FileAlreadyExistsException");
  EXPECT_EQ(response.results(1).logindex(), 30u);
  EXPECT_EQ(response.results(1).ordinal(), 1u);
  EXPECT_EQ(results_[0].state_id, static_cast<int64_t>(ns::Position::Of(1, 6).packed));
}

TEST_F(ClientServiceTest, ALargeBatchTakesSeveralTurnsAndKeepsItsOrder) {
  constexpr size_t kTurn = ClientService::kImportedPerTurn, kAll = 3 * kTurn + 1;
  auto client = Client("alice");
  client->Submit(kJindoProtocol, "importBatch",
                 Batch(static_cast<uint32_t>(client->ReserveCallIds(kAll)), kAll));
  ASSERT_TRUE(Until(client.get(), [&] { return !host_.commands.empty(); }));
  ASSERT_EQ(host_.commands.size(), kTurn);
  const ns::CallId first = host_.commands[0].command.call;
  for (const auto& command : std::exchange(host_.commands, {})) {
    service_.OnReply({.call = command.call, .outcome = ClientReply::Outcome::kBusy});
  }
  ASSERT_TRUE(Until(client.get(), [&] { return host_.commands.size() == kAll; }));
  EXPECT_EQ(host_.commands[0].command.call, first) << "the rest has passed the refused part";
  for (const auto& one : host_.commands) service_.OnReply({.call = one.call, .reply = Done(1)});
  ASSERT_TRUE(Result(client.get()));
  ::jfs::jindo::ImportBatchResponseProto response;
  ASSERT_TRUE(response.ParseFromString(results_[0].response));
  EXPECT_EQ(response.results_size(), static_cast<int>(kAll));
}

TEST_F(ClientServiceTest, FilesWithManyBlocksAreImportedFewAtATime) {
  auto client = Client("alice");
  auto batch = Batch(static_cast<uint32_t>(client->ReserveCallIds(6)), 6);
  for (auto& operation : *batch.mutable_operations()) {
    auto* const file = operation.mutable_importfile();
    file->set_path("/f");
    file->set_mode(0644);
    file->set_mtime(1);
    file->set_atime(1);
    file->set_replication(1);
    file->set_blocksize(1);
    file->set_length(ClientService::kImportedBlocksAtOnce / 2 + 1);
  }
  client->Submit(kJindoProtocol, "importBatch", batch);
  for (int round = 0; round < 3; ++round) {
    ASSERT_TRUE(Until(client.get(), [&] { return !host_.commands.empty(); }));
    EXPECT_FALSE(service_.SubmitImports());
    ASSERT_EQ(host_.commands.size(), 2u);
    for (const auto& one : std::exchange(host_.commands, {})) {
      service_.OnReply({.call = one.call, .reply = Done(1)});
    }
  }
  ASSERT_TRUE(Result(client.get()));
  EXPECT_TRUE(results_[0].ok());
}

TEST_F(ClientServiceTest, BatchWithAnUncertainPartIsAskedForAgainAsAWhole) {
  auto client = Client("alice");
  client->Submit(kJindoProtocol, "importBatch",
                 Batch(static_cast<uint32_t>(client->ReserveCallIds(3))));
  size_t expected = 0;
  for (const auto outcome : {ClientReply::Outcome::kUnknown, ClientReply::Outcome::kNotLeader,
                             ClientReply::Outcome::kBusy}) {
    expected += 3;
    ASSERT_TRUE(Until(client.get(), [&] { return host_.commands.size() == expected; }));
    service_.OnReply({.call = host_.commands[expected - 3].call, .reply = Done(1)});
    service_.OnReply({.call = host_.commands[expected - 2].call, .outcome = outcome});
    service_.OnReply({.call = host_.commands[expected - 1].call, .reply = Done(2)});
  }
  EXPECT_TRUE(results_.empty());
  ASSERT_TRUE(Until(client.get(), [&] { return host_.commands.size() == 12; }));
  EXPECT_EQ(host_.commands[9].command.call, host_.commands[0].command.call);
  for (size_t i = 9; i < 12; ++i)
    service_.OnReply({.call = host_.commands[i].call, .reply = Done(3)});
  ASSERT_TRUE(Result(client.get()));
  EXPECT_TRUE(results_[0].ok());
}

TEST_F(ClientServiceTest, CallsThatWaitForGroupsAreBounded) {
  auto client = Client("slow");
  // A request that has not been parsed yet can have any size.
  auto large = Mkdirs();
  large.set_src('/' + std::string(7 << 20, 'x'));
  for (int i = 0; i < 10; ++i) client->Submit(kClientProtocol, "mkdirs", large);
  ASSERT_TRUE(Until(client.get(), [&] {
    const auto stats = service_.stats().find("(unknown)");
    return stats != service_.stats().end() && stats->second.errors > 0;
  }));
  EXPECT_LE(host_.waiting.size(), ClientService::kMaxParkedBytes / (7 << 20));
  // The clients try again, and there is room for them when the groups are known.
  host_.slow_known = true;
  for (const auto& done : std::exchange(host_.waiting, {})) done();
  EXPECT_TRUE(Until(client.get(), [&] { return host_.commands.size() == 10; }));
}

TEST_F(ClientServiceTest, GroupsThatDoNotBecomeKnownAreAskedForAgain) {
  auto client = Client("slow");
  client->Submit(kClientProtocol, "mkdirs", Mkdirs());
  ASSERT_TRUE(Until(client.get(), [&] { return host_.waiting.size() == 1; }));
  for (const auto& done : std::exchange(host_.waiting, {})) done();
  ASSERT_TRUE(Until(client.get(), [&] { return host_.waiting.size() == 1; })) << "it came again";
  EXPECT_TRUE(results_.empty());
  EXPECT_EQ(service_.stats().find("(unknown)")->second.errors, 1u);
}

TEST_F(ClientServiceTest, AdministrationOverTheJindoProtocol) {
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
  EXPECT_EQ(results_[0].error->message, "bad:1 is no master");
  results_.clear();
  host_.transferred_to = "nobody";
  ExpectSuperusersOnly("transferLeadership", ::jfs::jindo::TransferLeadershipRequestProto());
  EXPECT_EQ(host_.transferred_to, "nobody");
  auto alice = Client("alice");
  alice->Submit(kJindoProtocol, "nothing", "");
  ASSERT_TRUE(Result(alice.get()));
  EXPECT_THAT(results_[0].error->exception_class, HasSubstr("RpcNoSuchMethodException"));
}

TEST_F(ClientServiceTest, ABackfillBeginsWithTheLimitsOfTheMaster) {
  ::jfs::jindo::BackfillMirrorRequestProto backfill;
  backfill.set_replaces("00c0ffee");
  ExpectSuperusersOnly("backfillMirror", backfill);

  auto root = Client("root");
  root->Submit(kJindoProtocol, "backfillMirror", backfill);
  ASSERT_TRUE(Until(root.get(), [&] { return host_.commands.size() == 1; }));
  const auto& operation = std::get<ns::BeginBackfill>(host_.commands[0].command.operation);
  EXPECT_EQ(operation.outbox_bytes, 12345u);
  EXPECT_EQ(operation.replaces, "00c0ffee");
  EXPECT_FALSE(operation.only_if_stale);
  service_.OnReply({.call = host_.commands[0].call, .reply = {}});
  ASSERT_TRUE(Result(root.get()));
  EXPECT_TRUE(results_[0].ok());
  results_.clear();

  host_.keeps_mirror = false;
  root->Submit(kJindoProtocol, "backfillMirror", backfill);
  ASSERT_TRUE(Result(root.get()));
  EXPECT_EQ(results_[0].error->message, "no mirror is configured");
}

TEST_F(ClientServiceTest, GivingUpTheMirrorIsAMutationOfASuperuser) {
  ExpectSuperusersOnly("disableMirror", ::jfs::jindo::DisableMirrorRequestProto());

  auto root = Client("root");
  root->Submit(kJindoProtocol, "disableMirror", ::jfs::jindo::DisableMirrorRequestProto());
  ASSERT_TRUE(Until(root.get(), [&] { return host_.commands.size() == 1; }));
  EXPECT_TRUE(std::holds_alternative<ns::DisableMirror>(host_.commands[0].command.operation));
  EXPECT_TRUE(host_.commands[0].command.call.remembered());
  service_.OnReply({.call = host_.commands[0].call, .reply = {}});
  ASSERT_TRUE(Result(root.get()));
  EXPECT_TRUE(results_[0].ok());
  results_.clear();

  // It is also refused like any other change.
  root->Submit(kJindoProtocol, "disableMirror", ::jfs::jindo::DisableMirrorRequestProto());
  ASSERT_TRUE(Until(root.get(), [&] { return host_.commands.size() == 2; }));
  service_.OnReply(
      {.call = host_.commands[1].call, .reply = {.code = ns::Code::kRecoveryMode, .value = {}}});
  ASSERT_TRUE(Result(root.get()));
  EXPECT_EQ(results_[0].error->exception_class, "java.io.IOException");
  EXPECT_EQ(results_[0].error->message,
            "ErrorCode : 25021 , ErrorMsg: Namespace is under recovery mode, and is read-only.");
}

TEST_F(ClientServiceTest, RenamingANamespaceIsAMutationOfASuperuser) {
  ::jfs::jindo::RenameNamespaceRequestProto request;
  request.set_from("test");
  request.set_to("prod");
  ExpectSuperusersOnly("renameNamespace", request);
  auto root = Client("root");
  root->Submit(kJindoProtocol, "renameNamespace", std::string("\xff\xff"));
  ASSERT_TRUE(Result(root.get()));
  EXPECT_FALSE(results_[0].ok());
  EXPECT_TRUE(host_.commands.empty());
  results_.clear();

  for (const bool changed : {true, false}) {
    root->Submit(kJindoProtocol, "renameNamespace", request);
    ASSERT_TRUE(Until(root.get(), [&] { return !host_.commands.empty(); }));
    const ns::Command& command = host_.commands[0].command;
    const auto& rename = std::get<ns::RenameNamespace>(command.operation);
    EXPECT_EQ(rename.from + " " + rename.to, "test prod");
    EXPECT_TRUE(command.caller.superuser && command.call.remembered());
    service_.OnReply({.call = host_.commands[0].call, .reply = {.value = ns::Truth{changed}}});
    ASSERT_TRUE(Result(root.get()));
    ::jfs::jindo::RenameNamespaceResponseProto response;
    ASSERT_TRUE(response.ParseFromString(results_[0].response));
    EXPECT_EQ(response.changed(), changed);
    results_.clear();
    host_.commands.clear();
  }
}

TEST_F(ClientServiceTest, MirroredRowsAreForSuperusersAndFromAServingMaster) {
  ::jfs::jindo::MirroredRowsRequestProto request;
  request.set_startafter("a");
  ExpectSuperusersOnly("mirroredRows", request);
  auto root = Client("root");
  root->Submit(kJindoProtocol, "mirroredRows", request);
  ASSERT_TRUE(Result(root.get()));
  ::jfs::jindo::MirroredRowsResponseProto rows;
  ASSERT_TRUE(rows.ParseFromString(results_[0].response));
  EXPECT_EQ(rows.rows(0).key(), "ak");
}

TEST_F(ClientServiceTest, BackupsAreForSuperusersAndFromAnyMaster) {
  host_.serving = false;
  ::jfs::jindo::BeginBackupRequestProto begin;
  begin.set_backup(7);
  ExpectSuperusersOnly("beginBackup", begin);
  auto root = Client("root");
  root->Submit(kJindoProtocol, "beginBackup", begin);
  ASSERT_TRUE(Result(root.get()));
  EXPECT_TRUE(results_[0].ok());
  EXPECT_EQ(host_.backup_of, "root at 127.0.0.1");
  results_.clear();
  begin.set_backup(0);
  root->Submit(kJindoProtocol, "beginBackup", begin);
  ASSERT_TRUE(Result(root.get()));
  EXPECT_EQ(results_[0].error->message, "somebody else takes one");
}

TEST_F(ClientServiceTest, PartsOfABackupAreAnsweredLater) {
  ::jfs::jindo::ReadBackupRequestProto read;
  read.set_backup(7);
  read.set_file(0);
  read.set_offset(0);
  read.set_bytes(4);
  auto root = Client("root");
  const auto asked = [&](size_t reads) { return host_.backup_reads.size() == reads; };
  root->Submit(kJindoProtocol, "readBackup", read);
  ASSERT_TRUE(Until(root.get(), [&] { return asked(1); }));
  host_.backup_reads[0]("data");
  ASSERT_TRUE(Result(root.get()));
  ::jfs::jindo::ReadBackupResponseProto part;
  ASSERT_TRUE(part.ParseFromString(results_[0].response));
  EXPECT_EQ(part.data(), "data");
  results_.clear();
  root->Submit(kJindoProtocol, "readBackup", read);
  ASSERT_TRUE(Until(root.get(), [&] { return asked(2); }));
  host_.backup_reads[1](absl::NotFoundError("no such backup"));
  ASSERT_TRUE(Result(root.get()));
  EXPECT_EQ(results_[0].error->message, "no such backup");
  // A client may go while the master reads.
  root->Submit(kJindoProtocol, "readBackup", read);
  ASSERT_TRUE(Until(root.get(), [&] { return asked(3); }));
  root.reset();
  auto other = Client("root");
  results_.clear();
  ::jfs::jindo::EndBackupRequestProto end;
  end.set_backup(7);
  other->Submit(kJindoProtocol, "endBackup", end);
  ASSERT_TRUE(Result(other.get()));
  EXPECT_TRUE(results_[0].ok());
  host_.backup_reads[2]("data");
}

// Calls like those of `hdfs dfsadmin -report`, and reads, while the leader still loads its
// namespaces.
TEST_F(ClientServiceTest, WhatIsAnsweredLocallyHearsOfARecovery) {
  host_.serving = false;
  host_.recovering =
      ns::Reply{.code = ns::Code::kRecoveryFailed, .arguments = {"it broke"}, .value = {}};
  auto client = Client("alice");
  client->Submit(kClientProtocol, "getServerDefaults",
                 ::hadoop::hdfs::GetServerDefaultsRequestProto());
  ASSERT_TRUE(Result(client.get()));
  EXPECT_EQ(results_[0].error->exception_class, "java.io.IOException");
  EXPECT_THAT(results_[0].error->message, HasSubstr("it broke"));
}

TEST_F(ClientServiceTest, BrokenRequestIsAnErrorOfItsCall) {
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

TEST_F(ClientServiceTest, NamesThatNobodyServesAreCountedTogether) {
  auto client = Client("alice");
  for (const char* method : {"a", "b"}) {
    client->Submit(kClientProtocol, method, "");
    ASSERT_TRUE(Result(client.get()));
    results_.clear();
    client->Submit("x.Y", method, "");
    ASSERT_TRUE(Result(client.get()));
    results_.clear();
  }
  EXPECT_EQ(service_.stats().size(), 1u);
  EXPECT_EQ(service_.stats().at("(unknown)").errors, 4u);
}

TEST_F(ClientServiceTest, SuperusersAreToldWhyBeforeOthersAreToldWhat) {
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

TEST_F(ClientServiceTest, LeasesAreRenewedByTheHostIfItTakesThem) {
  auto client = Client("alice");
  ::hadoop::hdfs::RenewLeaseRequestProto renew;
  renew.set_clientname("c1");
  client->Submit(kClientProtocol, "renewLease", renew);
  ASSERT_TRUE(Result(client.get()));
  EXPECT_TRUE(results_[0].ok());
  results_.clear();
  host_.takes_renewals = true;
  client->Submit(kClientProtocol, "renewLease", renew);
  ASSERT_TRUE(Until(client.get(), [&] { return host_.renewals.size() == 1; }));
  EXPECT_EQ(host_.renewals[0].second, std::vector<std::string>{"c1"});
  EXPECT_TRUE(results_.empty());
  service_.OnReply({.call = host_.renewals[0].first, .reply = Done(4)});
  ASSERT_TRUE(Result(client.get()));
  EXPECT_TRUE(results_[0].ok());
  EXPECT_EQ(results_[0].state_id, static_cast<int64_t>(ns::Position::Of(1, 4).packed));
  EXPECT_EQ(service_.pending(), 0u);
}

TEST_F(ClientServiceTest, ReadsOfOneCallAreAnsweredTogether) {
  auto client = Client("alice");
  ::hadoop::hdfs::GetBatchedListingRequestProto request;
  request.add_paths("/a");
  request.add_paths("/b");
  request.set_startafter("");
  request.set_needlocation(false);
  client->Submit(kClientProtocol, "getBatchedListing", request);
  ASSERT_TRUE(Until(client.get(), [&] { return host_.reads.size() == 2; }));
  // If one read must be repeated, the client repeats all of them.
  service_.OnReply({.call = host_.reads[0].call, .reply = {.value = ns::Absent{}}});
  service_.OnReply({.call = host_.reads[1].call, .outcome = ClientReply::Outcome::kNotLeader});
  ASSERT_TRUE(Until(client.get(), [&] { return host_.reads.size() == 4; }));
  service_.OnReply({.call = host_.reads[3].call,
                    .reply = {.value = ns::Listing(), .position = ns::Position::Of(1, 8)}});
  service_.OnReply({.call = host_.reads[2].call,
                    .reply = {.value = ns::Absent{}, .position = ns::Position::Of(1, 7)}});
  ASSERT_TRUE(Result(client.get()));
  ::hadoop::hdfs::GetBatchedListingResponseProto response;
  ASSERT_TRUE(response.ParseFromString(results_[0].response));
  EXPECT_EQ(response.listings(0).exception().message(), "Path /a does not exist");
  EXPECT_FALSE(response.listings(1).has_exception());
  EXPECT_EQ(results_[0].state_id, static_cast<int64_t>(ns::Position::Of(1, 8).packed));
  EXPECT_EQ(service_.pending(), 0u);
}

TEST_F(ClientServiceTest, WhoOwnsADirectoryIsAskedInTheCallersName) {
  auto client = Client("carol");
  ::hadoop::hdfs::CreateSnapshotRequestProto request;
  request.set_snapshotroot("/d");
  client->Submit(kClientProtocol, "createSnapshot", request);
  ASSERT_TRUE(Until(client.get(), [&] { return host_.reads.size() == 1; }));
  service_.OnReply(
      {.call = host_.reads[0].call,
       .reply = {.value = ns::FileStatus{.type = ns::FileType::kDirectory, .owner = "alice"}}});
  ASSERT_TRUE(Result(client.get()));
  EXPECT_EQ(results_[0].error->message,
            "Permission denied. user=carol is not the owner of inode=/d");
}

TEST_F(ClientServiceTest, GroupsOfAUserAndTheirRefresh) {
  auto client = Client("alice");
  ::hadoop::common::GetGroupsForUserRequestProto request;
  request.set_user("bob");
  ::hadoop::common::GetGroupsForUserResponseProto response;
  host_.serving = false;  // any master answers
  client->Submit(rpc::kGetUserMappingsProtocol, "getGroupsForUser", request);
  ASSERT_TRUE(Result(client.get()));
  ASSERT_TRUE(response.ParseFromString(results_[0].response));
  EXPECT_THAT(response.groups(), ElementsAre("bob-group"));
  results_.clear();
  request.set_user("slow");
  client->Submit(rpc::kGetUserMappingsProtocol, "getGroupsForUser", request);
  ASSERT_TRUE(Until(client.get(), [&] { return host_.waiting.size() == 1; }));
  EXPECT_TRUE(results_.empty());
  host_.slow_known = true;
  host_.waiting[0]();
  ASSERT_TRUE(Result(client.get()));
  ASSERT_TRUE(response.ParseFromString(results_[0].response));
  EXPECT_THAT(response.groups(), ElementsAre("slow-group"));
  results_.clear();
  client->Submit(rpc::kRefreshUserMappingsProtocol, "refreshUserToGroupsMappings", "");
  ASSERT_TRUE(Result(client.get()));
  EXPECT_FALSE(results_[0].ok());
  EXPECT_EQ(host_.refreshes, 0);
  results_.clear();
  auto root = Client("root");
  root->Submit(rpc::kRefreshUserMappingsProtocol, "refreshUserToGroupsMappings", "");
  ASSERT_TRUE(Result(root.get()));
  EXPECT_TRUE(results_[0].ok());
  EXPECT_EQ(host_.refreshes, 1);
}

TEST_F(ClientServiceTest, AMasterThatDoesNotLeadSaysWhatItKnowsOfSafeMode) {
  auto client = Client("alice");
  ::hadoop::hdfs::SetSafeModeRequestProto request;
  ::hadoop::hdfs::SetSafeModeResponseProto response;
  request.set_action(::hadoop::hdfs::SAFEMODE_GET);
  host_.serving = false;
  client->Submit(kClientProtocol, "setSafeMode", request);
  ASSERT_TRUE(Result(client.get()));
  ASSERT_TRUE(response.ParseFromString(results_[0].response));
  EXPECT_TRUE(response.result());
  EXPECT_TRUE(host_.reads.empty());
  // For a change, the client is sent to another master.
  results_.clear();
  auto root = Client("root");
  request.set_action(::hadoop::hdfs::SAFEMODE_ENTER);
  root->Submit(kClientProtocol, "setSafeMode", request);
  ASSERT_TRUE(Until(root.get(), [&] { return host_.commands.size() == 1; }));
  service_.OnReply(
      {.call = host_.commands[0].call, .outcome = ClientReply::Outcome::kNotLeader, .reply = {}});
  ASSERT_TRUE(Until(root.get(), [&] { return root->failovers() == 1; }));
  EXPECT_TRUE(results_.empty());
  ASSERT_TRUE(Until(root.get(), [&] { return host_.commands.size() == 2; }));
  service_.OnReply({.call = host_.commands[1].call, .reply = Done(1)});
  ASSERT_TRUE(Result(root.get()));
  // A leader asks the namespace.
  host_.serving = true;
  request.set_action(::hadoop::hdfs::SAFEMODE_GET);
  client->Submit(kClientProtocol, "setSafeMode", request);
  ASSERT_TRUE(Until(client.get(), [&] { return host_.reads.size() == 1; }));
  service_.OnReply({.call = host_.reads[0].call, .reply = {.value = ns::Truth{false}}});
}

}  // namespace
}  // namespace jfs::master
