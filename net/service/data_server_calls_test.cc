#include "net/service/data_server_calls.h"

#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "gmock/gmock.h"
#include "google/protobuf/text_format.h"
#include "gtest/gtest.h"

#include "core/ns/codec.h"
#include "net/jindo/proto/jindo.pb.h"
#include "net/service/testing/client_service_testing.h"

namespace jfs::net {
namespace {

using namespace ::jfs::jindo;  // NOLINT: message names
using hadoop::kJindoProtocol;
using testing::ElementsAre;
using testing::HasSubstr;

hadoop::DataServer DataServerNamed(const std::string& id) {
  return {.id = id, .address = "address-" + id, .host_name = "host-" + id, .data_port = 8105};
}

template <typename Request>
hadoop::Plan PlanOf(const hadoop::ServiceFacts& facts, std::string_view method,
                    const std::string& text) {
  Request in;
  EXPECT_TRUE(google::protobuf::TextFormat::ParseFromString(text, &in)) << text;
  const auto plan = PlanDataServerCall(facts, method, in.SerializeAsString());
  EXPECT_TRUE(plan.has_value());
  return plan.value_or(hadoop::Plan());
}

template <typename Response>
std::string AnswerText(const hadoop::Plan& plan, const ns::Reply& reply) {
  const hadoop::Answer answer = hadoop::AnswerTo({}, plan, reply);
  if (answer.error.has_value()) return answer.error->message;
  Response out;
  EXPECT_TRUE(out.ParseFromString(answer.response));
  return out.ShortDebugString();
}

// Returns the command as it is in the log.
std::string Logged(ns::Operation operation) {
  ns::CommandBatch batch;
  batch.commands.push_back({.operation = std::move(operation)});
  return ns::EncodeCommandBatch(batch);
}
std::string Logged(const hadoop::Plan& plan) {
  return Logged(std::get<hadoop::Mutation>(plan.action).operation);
}

constexpr char kObjectText[] = "object { volume: 1 stamp: 2 bytes: 3 crc32c: 4 }";
const ns::Object kObject{1, 2, 3, 4};

TEST(PlanDataServerCall, Commands) {
  const auto volume = PlanOf<OpenVolumeRequestProto>({}, "openVolume", "uri: 's3://b' id: 'i'");
  EXPECT_EQ(Logged(volume), Logged(ns::OpenVolume{"s3://b", "i"}));
  EXPECT_EQ(AnswerText<OpenVolumeResponseProto>(volume, {.value = ns::Volume{7, "i", "s3://b"}}),
            "number: 7 id: \"i\"");

  const auto stamps = PlanOf<ReserveStampsRequestProto>({}, "reserveStamps", "count: 5");
  EXPECT_EQ(Logged(stamps), Logged(ns::ReserveStamps{5}));
  EXPECT_EQ(AnswerText<ReserveStampsResponseProto>(stamps, {.value = ns::NewStamps{1001, 5}}),
            "first: 1001 count: 5");

  const std::string block = "fileId: 10 block: 11 ";
  const auto store = PlanOf<StoreBlockRequestProto>({}, "storeBlock",
                                                    block + "generationStamp: 12 " + kObjectText);
  EXPECT_EQ(Logged(store), Logged(ns::StoreBlock{10, 11, 12, kObject}));
  EXPECT_EQ(AnswerText<StoreBlockResponseProto>(store, {}), "");
  EXPECT_EQ(AnswerText<StoreBlockResponseProto>(
                store, {.code = ns::Code::kBlockNotWritten, .arguments = {"11", "10"}}),
            "Block 11 of file 10 is not being written any more, so nothing more is stored for it.");
  const auto empty =
      PlanOf<StoreBlockRequestProto>({}, "storeBlock", block + "generationStamp: 12");
  EXPECT_EQ(Logged(empty), Logged(ns::StoreBlock{10, 11, 12, {}}));

  const auto end = PlanOf<EndBlockRecoveryRequestProto>(
      {}, "endBlockRecovery", block + "generationStamp: 12 " + kObjectText);
  EXPECT_EQ(Logged(end), Logged(ns::EndBlockRecovery{10, 11, kObject, "", 12}));
  const auto forget = PlanOf<ForgetObjectsRequestProto>(
      {}, "forgetObjects",
      "objects { died: 1 block: 2 stamp: 3 } objects { died: 4 block: 5 stamp: 6 volume: 7 }");
  EXPECT_EQ(Logged(forget), Logged(ns::ForgetObjects{{{1, 2, 3}, {4, 5, 6}}}));
}

TEST(PlanDataServerCall, RecoveriesGoToOthersOnlyIfAServerIsGoneForGood) {
  hadoop::ServiceFacts facts;
  const Micros start{3600 * kSecond};
  const auto query = [&] {
    const auto plan = PlanOf<ListBlockRecoveriesRequestProto>(facts, "listBlockRecoveries",
                                                              "server: 'a' limit: 4000000000");
    EXPECT_EQ(AnswerText<ListBlockRecoveriesResponseProto>(
                  plan, {.value = ns::BlockRecoveries{{{10, {.id = 11, .generation_stamp = 12}}}}}),
              "recoveries { fileId: 10 block: 11 generationStamp: 12 }");
    return std::get<ns::ListBlockRecoveries>(std::get<hadoop::Read>(plan.action).query);
  };
  EXPECT_TRUE(facts.data_servers.Report(DataServerNamed("a"), start).ok());
  EXPECT_EQ(query().server, "a");
  EXPECT_LE(query().limit, 10'000u);
  EXPECT_THAT(query().live, ElementsAre("a"));
  EXPECT_THAT(query().not_gone, ElementsAre()) << "this master does not know enough yet";
  for (Micros now = start; now < start + hadoop::DataServers::kGone; now = now + kSecond) {
    facts.data_servers.Expire(now + kSecond);
  }
  EXPECT_TRUE(
      facts.data_servers.Report(DataServerNamed("a"), start + hadoop::DataServers::kGone).ok());
  EXPECT_THAT(query().not_gone, ElementsAre("a"));
}

TEST(PlanDataServerCall, OneServerDeletesObjects) {
  hadoop::ServiceFacts facts;
  for (const char* id : {"b", "a"}) {
    EXPECT_TRUE(facts.data_servers.Report(DataServerNamed(id), Micros(1)).ok());
  }
  const auto plan = [&](const std::string& id) {
    return PlanOf<ListDeadObjectsRequestProto>(facts, "listDeadObjects",
                                               "limit: 9 server: '" + id + "'");
  };
  const auto query = std::get<ns::ListDeadObjects>(std::get<hadoop::Read>(plan("a").action).query);
  EXPECT_EQ(query.limit, 9u);
  EXPECT_EQ(query.dead_for_millis, 600'000u);
  EXPECT_EQ(AnswerText<ListDeadObjectsResponseProto>(
                plan("a"), {.value = ns::DeadObjects{{{{1, 2, 3}, kObject}}}}),
            "objects { died: 1 block: 2 stamp: 3 volume: 1 }");
  for (const char* other : {"b", "unknown"}) {
    EXPECT_TRUE(std::holds_alternative<hadoop::Local>(plan(other).action));
    EXPECT_EQ(hadoop::AnswerLocally(facts, plan(other), {}).response, "");
  }
}

TEST(PlanDataServerCall, TheLastBlockOfAFile) {
  const auto plan =
      PlanOf<FindLastBlockRequestProto>({}, "findLastBlock", "namespaceId: 2 fileId: 16390");
  EXPECT_EQ(plan.ns, 2u);
  EXPECT_EQ(std::get<ns::GetLocatedFileInfo>(std::get<hadoop::Read>(plan.action).query).path,
            "/.reserved/.inodes/16390");
  const ns::Block block{11, 12, 3, kObject};
  ns::LocatedStatus file;
  const auto answer = [&](const std::string& server) {
    return AnswerText<FindLastBlockResponseProto>(plan, {.value = file, .server = server});
  };
  EXPECT_EQ(answer(""), "") << "a directory";
  file.locations = ns::BlockLocations();
  EXPECT_EQ(answer(""), "") << "an empty file";
  file.locations->last_block = block;
  file.locations->last_block_complete = true;
  const std::string stored = "block: 11 generationStamp: 12 bytes: 3 " + std::string(kObjectText);
  EXPECT_EQ(answer(""), stored + " beingWritten: false");
  file.locations->last_block_complete = false;
  EXPECT_EQ(answer("s"), stored + " beingWritten: true server: \"s\"");
  file.locations->last_block->object = {};
  EXPECT_EQ(answer("s"), "block: 11 generationStamp: 12 bytes: 3 beingWritten: true server: \"s\"");
  const auto refused = [&](ns::Code code) {
    return AnswerText<FindLastBlockResponseProto>(plan, {.code = code, .arguments = {"x"}});
  };
  EXPECT_EQ(refused(ns::Code::kInodePathNotFound), "");
  EXPECT_EQ(refused(ns::Code::kNoSuchNamespace), "Namespace x does not exist on this cluster.");
}

TEST(PlanDataServerCall, BrokenRequestsAndOtherMethods) {
  EXPECT_FALSE(PlanDataServerCall({}, "importBatch", "").has_value());
  const auto plan = PlanDataServerCall({}, "storeBlock", "");
  ASSERT_TRUE(plan.has_value());
  EXPECT_THAT(std::get<hadoop::Refusal>(plan->action).error.exception_class,
              HasSubstr("InvalidProtocolBufferException"));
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
    return in;
  }
  template <typename Request>
  IpcClient::Result Call(const std::string& user, std::string_view method, const Request& request) {
    auto client = Client(user);
    client->Submit(kJindoProtocol, method, request);
    EXPECT_TRUE(Result(client.get()));
    return std::exchange(results_, {}).at(0);
  }
};

TEST_F(DataServerCallsTest, EveryMasterTakesReports) {
  host_.serving = false;
  const IpcClient::Result reported = Call("root", "reportDataServer", Report("a"));
  ReportDataServerResponseProto out;
  ASSERT_TRUE(reported.ok() && out.ParseFromString(reported.response));
  EXPECT_EQ(out.ShortDebugString(), "namespaces { id: 11 name: \"test\" }");
  const hadoop::DataServers& servers = service_.facts().data_servers;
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
  EXPECT_TRUE(service_.facts().data_servers.live().empty());
}

TEST_F(DataServerCallsTest, TheOthersGoToTheNode) {
  ReserveStampsRequestProto request;
  request.set_count(5);
  EXPECT_THAT(Call("alice", "reserveStamps", request).error->message,
              HasSubstr("Superuser privilege is required for operation reserveStamps"));
  auto client = Client("root");
  client->Submit(kJindoProtocol, "reserveStamps", request);
  ASSERT_TRUE(Until(client.get(), [&] { return host_.commands.size() == 1; }));
  EXPECT_EQ(std::get<ns::ReserveStamps>(host_.commands[0].command.operation).count, 5u);
  service_.OnReply({.call = host_.commands[0].call, .reply = {.value = ns::NewStamps{1, 5}}});
  ASSERT_TRUE(Result(client.get()));
  EXPECT_TRUE(results_[0].ok());
  FindLastBlockRequestProto find;
  find.set_namespaceid(3);
  find.set_fileid(16390);
  client->Submit(kJindoProtocol, "findLastBlock", find);
  ASSERT_TRUE(Until(client.get(), [&] { return host_.reads.size() == 1; }));
  EXPECT_EQ(host_.reads[0].request.ns, 3u) << "not the one whose port was called";
  service_.OnReply({.call = host_.reads[0].call, .reply = {.value = ns::Absent{}}});
}

}  // namespace
}  // namespace jfs::net
