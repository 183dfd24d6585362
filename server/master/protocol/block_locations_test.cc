// Data servers in the answers to Hadoop's clients.

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/concat.h"
#include "core/blocks/block_token.h"
#include "net/hdfs/proto/client_namenode.pb.h"
#include "server/master/protocol/testing/translate_testing.h"
#include "server/master/protocol/translate.h"

namespace jfs::protocol {
namespace {

using namespace ::hadoop::hdfs;  // NOLINT: message names
using testing::AnyOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::SizeIs;

constexpr Micros kNow{3600 * kSecond};
constexpr ns::NamespaceId kNamespace = 7;
constexpr char kVolumeId[] = "0123456789abcdef";
const ns::Object kStored{1, 2, 100, 4};

blocks::DataServerInfo ServerNamed(const std::string& id) {
  return {.id = id,
          .address = "10.0.0.1",
          .host_name = "host-" + id,
          .data_port = static_cast<uint16_t>(8000 + id[0]),
          .ipc_port = 1,
          .http_port = 2,
          .capacity = 30,
          .used = 10,
          .remaining = 20,
          .reported = WallMillis(1700000000000)};
}

ServiceFacts FactsWith(const std::vector<std::string>& servers) {
  ServiceFacts facts = Facts();
  facts.block_manager.SetVolumes({{.number = 1, .id = kVolumeId, .uri = "s3://b"}});
  for (const std::string& id : servers) {
    EXPECT_TRUE(facts.block_manager.servers().Report(ServerNamed(id), kNow).ok());
  }
  return facts;
}

ServiceFacts Settled(ServiceFacts facts) {
  facts.block_manager.servers().Expire(kNow + blocks::DataServerRegistry::kSettling);
  return facts;
}

// Plans a call to the port of kNamespace.
template <typename Request>
Plan PlanWith(const ServiceFacts& facts, std::string_view method, const std::string& text,
              CallHistory history = {}) {
  Request in;
  EXPECT_TRUE(google::protobuf::TextFormat::ParseFromString(text, &in)) << text;
  Plan plan =
      Translate(facts, rpc::kClientProtocol, 1, method, in.SerializePartialAsString(), {}, history);
  plan.ns = kNamespace;
  return plan;
}

std::vector<std::string> ServersAt(const LocatedBlockProto& block) {
  std::vector<std::string> ids;
  for (const DatanodeInfoProto& server : block.locs()) ids.push_back(server.id().datanodeuuid());
  // A client fails if there are not as many.
  EXPECT_EQ(block.storageids_size(), block.locs_size());
  EXPECT_EQ(block.storagetypes_size(), block.locs_size());
  std::sort(ids.begin(), ids.end());
  return ids;
}

// Without the generation stamp.
blocks::BlockToken TokenOf(const LocatedBlockProto& block) {
  blocks::BlockToken token = blocks::DecodeBlockToken(block.blocktoken().identifier()).value();
  token.generation_stamp = 0;
  return token;
}

blocks::BlockToken WriteToken(ns::InodeId file) {
  return {.cluster = blocks::ClusterOf(kVolumeId), .ns = kNamespace, .file_id = file, .open = true};
}

blocks::BlockToken ReadToken(ns::InodeId file, bool open, uint64_t bytes) {
  blocks::BlockToken token = WriteToken(file);
  token.open = open;
  token.object = kStored;
  token.volume = blocks::TagOf(kVolumeId);
  token.bytes = bytes;
  return token;
}

// Returns a DatanodeIDProto in text form.
std::string NodeText(const std::string& id) {
  return "{ ipAddr: '' hostName: '' datanodeUuid: '" + id +
         "' xferPort: 0 infoPort: 0 ipcPort: 0 }";
}

LocatedBlocksProto LocationsFor(const ServiceFacts& facts, const ns::BlockLocations& in,
                                const std::string& writer) {
  const Plan plan = PlanWith<GetBlockLocationsRequestProto>(facts, "getBlockLocations",
                                                            "src: '/f' offset: 0 length: 1");
  return Parsed<GetBlockLocationsResponseProto>(
             AnswerTo(facts, plan, {.value = in, .server = writer}))
      .locations();
}

TEST(DataServersInAnswers, ABlockIsReadAtThree) {
  const ServiceFacts facts = FactsWith({"a", "b", "c", "d"});
  ns::BlockLocations in{.file_length = 250, .file_id = 16390};
  in.blocks = {{.id = 1, .bytes = 100, .object = kStored}, {.id = 2, .bytes = 100}, {.id = 3}};
  in.last_block = in.blocks.back();
  const LocatedBlocksProto out = LocationsFor(facts, in, "");
  EXPECT_THAT(ServersAt(out.blocks(0)), SizeIs(3));
  EXPECT_EQ(TokenOf(out.blocks(0)), ReadToken(16390, false, 100));
  EXPECT_THAT(ServersAt(out.blocks(1)), IsEmpty()) << "it has only a name";
  EXPECT_THAT(ServersAt(out.blocks(2)), IsEmpty()) << "it is empty";
}

TEST(DataServersInAnswers, AServerAsClientsSeeIt) {
  const ServiceFacts facts = FactsWith({"a"});
  ns::BlockLocations in{.file_length = 100, .blocks = {{.id = 1, .bytes = 9, .object = kStored}}};
  const LocatedBlockProto block = LocationsFor(facts, in, "").blocks(0);
  ASSERT_EQ(block.locs_size(), 1);
  EXPECT_THAT(
      block.locs(0).ShortDebugString(),
      ::testing::EndsWith(
          "id { ipAddr: \"10.0.0.1\" hostName: \"host-a\" datanodeUuid: \"a\" xferPort: 8097 "
          "infoPort: 2 ipcPort: 1 infoSecurePort: 0 } capacity: 30 dfsUsed: 10 remaining: 20 "
          "blockPoolUsed: 10 lastUpdate: 1700000000000 location: \"/default-rack\" "
          "adminState: NORMAL"));
  EXPECT_THAT(block.storageids(), ElementsAre("DS-a"));
  EXPECT_THAT(block.storagetypes(), ElementsAre(DISK));
}

TEST(DataServersInAnswers, AReaderRetriesUntilANewMasterCanKnowTheWriters) {
  const ServiceFacts facts = FactsWith({"a"});
  const ns::BlockLocations in{.under_construction = true, .last_block = ns::Block{.id = 2}};
  const Plan plan = PlanWith<GetBlockLocationsRequestProto>(facts, "getBlockLocations",
                                                            "src: '/f' offset: 0 length: 1");
  const Answer answer = AnswerTo(facts, plan, {.value = in, .server = "b"});
  EXPECT_THAT(answer.error.value().exception_class, HasSubstr("RetriableException"));
  EXPECT_THAT(ServersAt(LocationsFor(facts, in, "a,b").lastblock()), ElementsAre("a"));
}

TEST(DataServersInAnswers, TheLastBlockOfAnOpenFileIsAtItsWriter) {
  const ServiceFacts facts = Settled(FactsWith({"a", "b", "c"}));
  ns::BlockLocations in{.file_length = 100, .under_construction = true, .file_id = 16390};
  in.blocks = {{.id = 1, .bytes = 100, .object = kStored}, {.id = 2, .bytes = 50}};
  in.last_block = in.blocks[1];
  const auto last = [&](const std::string& writer) {
    const LocatedBlocksProto out = LocationsFor(facts, in, writer);
    EXPECT_THAT(ServersAt(out.blocks(0)), SizeIs(3));
    EXPECT_EQ(ServersAt(out.blocks(1)), ServersAt(out.lastblock()));
    return ServersAt(out.lastblock());
  };
  EXPECT_THAT(last("b"), ElementsAre("b"));
  EXPECT_THAT(last("c,dead,b"), ElementsAre("b", "c"));
  EXPECT_THAT(last("dead"), IsEmpty());
  EXPECT_THAT(last(""), IsEmpty());
  EXPECT_FALSE(LocationsFor(facts, in, "b").islastblockcomplete());
  in.last_block->object = in.blocks[1].object = kStored;
  EXPECT_THAT(last("b"), ElementsAre("b")) << "it is appended to";
  // All of it is stored, but the file is still open.
  EXPECT_THAT(last(""), SizeIs(3));
  // After an append, the data server must not take the old object for the block.
  EXPECT_EQ(TokenOf(LocationsFor(facts, in, "b").lastblock()), ReadToken(16390, true, 50));
  in.blocks[1].bytes = 0;
  EXPECT_EQ(TokenOf(LocationsFor(facts, in, "b").blocks(1)), ReadToken(16390, true, 50));
  EXPECT_EQ(TokenOf(LocationsFor(facts, in, "b").blocks(0)), ReadToken(16390, false, 100));
  EXPECT_EQ(TokenOf(LocationsFor(facts, in, "").lastblock()), ReadToken(16390, false, 50));
  const LocatedBlocksProto stored = LocationsFor(facts, in, "");
  EXPECT_TRUE(stored.islastblockcomplete());
  EXPECT_EQ(stored.filelength(), 150u);
  EXPECT_EQ(stored.lastblock().offset(), 100u);
  // A listing does not say who writes.
  const Plan list = PlanWith<GetListingRequestProto>(facts, "getListing",
                                                     "src: '/' startAfter: '' needLocation: true");
  const ns::Listing listing{.entries = {ns::FileStatus{}}, .locations = {in}};
  const auto page = Parsed<GetListingResponseProto>(AnswerTo(facts, list, {.value = listing}));
  const LocatedBlocksProto& listed = page.dirlist().partiallisting(0).locations();
  EXPECT_THAT(ServersAt(listed.blocks(0)), SizeIs(3));
  EXPECT_THAT(ServersAt(listed.blocks(1)), IsEmpty());
}

TEST(DataServersInAnswers, AnOpenBlockWithoutReachableWritersIsNotEmpty) {
  ServiceFacts facts = Settled(FactsWith({"a", "b"}));
  blocks::DataServerInfo starting = ServerNamed("b");
  starting.ready = false;
  ASSERT_TRUE(facts.block_manager.servers().Report(starting, kNow).ok());
  const ns::BlockLocations in{.under_construction = true, .last_block = ns::Block{.id = 2}};
  const LocatedBlockProto unreachable = LocationsFor(facts, in, "b,dead").lastblock();
  EXPECT_THAT(ServersAt(unreachable), IsEmpty());
  EXPECT_EQ(unreachable.b().numbytes(), 1u);
  EXPECT_EQ(LocationsFor(facts, in, "b,a").lastblock().b().numbytes(), 0u);
  EXPECT_EQ(LocationsFor(facts, in, "").lastblock().b().numbytes(), 0u) << "it has no writers";
  const Plan add = PlanWith<AddBlockRequestProto>(facts, "addBlock", "src: '/f' clientName: 'c'");
  EXPECT_EQ(OperationOf<ns::AddBlock>(add).live_data_servers, 1u);
}

TEST(DataServersInAnswers, AnOpenBlockIsReadAtALeavingWriterIfThereIsNoOther) {
  ServiceFacts facts = FactsWith({"a", "b"});
  facts.block_manager.servers().Leave("b");
  const ns::BlockLocations in{.under_construction = true, .last_block = ns::Block{.id = 2}};
  EXPECT_THAT(ServersAt(LocationsFor(facts, in, "b").lastblock()), ElementsAre("b"));
  EXPECT_THAT(ServersAt(LocationsFor(facts, in, "b,a").lastblock()), ElementsAre("a"));
}

constexpr char kAddBlock[] = "src: '/f' clientName: 'c' fileId: 16390";

TEST(DataServersInAnswers, AddBlockChoosesTheWriter) {
  const ServiceFacts facts = FactsWith({"a", "b"});
  const auto plan = [&](const std::string& more) {
    return PlanWith<AddBlockRequestProto>(facts, "addBlock", kAddBlock + more);
  };
  const auto excluding = [&](const std::string& id) {
    return OperationOf<ns::AddBlock>(plan(" excludeNodes { id " + NodeText(id) + " }")).server;
  };
  EXPECT_EQ(OperationOf<ns::AddBlock>(plan("")).live_data_servers, 2u);
  EXPECT_THAT(OperationOf<ns::AddBlock>(plan("")).server, AnyOf("a,b", "b,a"));
  EXPECT_EQ(excluding("a"), "b");
  EXPECT_EQ(excluding("b"), "a");
  const ns::Reply reply{
      .value = ns::Block{.id = 5, .generation_stamp = 6}, .server = "b", .file_id = 16390};
  const auto added = Parsed<AddBlockResponseProto>(AnswerTo(facts, plan(""), reply));
  EXPECT_THAT(ServersAt(added.block()), ElementsAre("b"));
  const ns::Reply two{.value = ns::Block{.id = 5}, .server = "b,unknown,a"};
  const auto chain = Parsed<AddBlockResponseProto>(AnswerTo(facts, plan(""), two));
  EXPECT_THAT(ServersAt(chain.block()), ElementsAre("a", "b", "unknown"))
      << "the pipeline must have all servers that a block recovery will ask";
  EXPECT_EQ(chain.block().locs(0).id().datanodeuuid(), "b") << "the first one stores the block";
  EXPECT_EQ(TokenOf(added.block()), WriteToken(16390));
}

TEST(DataServersInAnswers, WritersWaitForADataServerThatIsExpected) {
  constexpr char kRetried[] = "org.apache.hadoop.hdfs.server.namenode.NotReplicatedYetException";
  const ns::Reply refusal{.code = ns::Code::kNoDataServers, .arguments = {"/f"}};
  const auto answer = [&](const ServiceFacts& facts, const ns::Reply& reply) {
    const Plan plan = PlanWith<AddBlockRequestProto>(facts, "addBlock", kAddBlock);
    return AnswerTo(facts, plan, reply).error.value_or(rpc::IpcError());
  };
  EXPECT_THAT(answer(Facts(), refusal).message, HasSubstr("0 of the 1 minReplication nodes"));
  ServiceFacts facts = FactsWith({"a"});
  EXPECT_EQ(answer(facts, refusal).exception_class, kRetried) << "it has reported since the plan";
  facts.block_manager.servers().Leave("a");
  EXPECT_EQ(answer(facts, refusal).exception_class, kRetried);
  EXPECT_THAT(answer(facts, refusal).message, HasSubstr("No data server is alive at present."));
  // The writer has gone. The client finds that out, and asks for another server.
  const ns::Reply added{.value = ns::Block{}, .server = "a"};
  EXPECT_EQ(answer(facts, added).exception_class, "");
  // Another master chose a server that this one has not heard of yet.
  EXPECT_EQ(answer(FactsWith({"b"}), added).exception_class, kRetried);
  facts.block_manager.servers().Expire(kNow + blocks::DataServerRegistry::kAwaited);
  EXPECT_EQ(answer(facts, refusal).exception_class, "java.io.IOException");
}

constexpr char kAppend[] = "src: '/f' clientName: 'c'";

TEST(DataServersInAnswers, WritersAreHeldWhileSilentServersCouldCompleteAPipeline) {
  // Returns whether a new block and an append are held.
  const auto held = [](const ServiceFacts& facts, CallHistory history = {}) {
    return std::vector{
        PlanWith<AddBlockRequestProto>(facts, "addBlock", kAddBlock, history).provisional,
        PlanWith<AppendRequestProto>(facts, "append", kAppend, history).provisional};
  };
  ServiceFacts facts = FactsWith({"a", "b"});
  facts.now = kNow + 2 * blocks::DataServerRegistry::kSilence;
  facts.block_manager.servers().Expire(facts.now);
  for (const uint32_t least : {1, 2}) {
    facts.options.min_replication = least;
    EXPECT_THAT(held(facts), testing::Each(true)) << least;
    EXPECT_THAT(held(facts, {.held = 75 * kSecond}), ElementsAre(false, true))
        << "not every client repeats an append, and with HDFS it would still wait";
    EXPECT_THAT(held(facts, {.held = 100 * kSecond}), testing::Each(false));
    EXPECT_THAT(held(facts, {.held = 10 * kSecond, .is_retry = true}), testing::Each(false));
  }
  facts.options.min_replication = 3;
  EXPECT_THAT(held(facts), testing::Each(false)) << "two would not be enough";
}

TEST(DataServersInAnswers, Append) {
  ServiceFacts facts = FactsWith({"a"});
  const Plan plan = PlanWith<AppendRequestProto>(facts, "append", kAppend);
  EXPECT_EQ(OperationOf<ns::Append>(plan).server, "a");
  const ns::AppendPoint point{.last_block = ns::Block{.id = 5},
                              .status = {.replication = 3, .id = 16390}};
  const auto out =
      Parsed<AppendResponseProto>(AnswerTo(facts, plan, {.value = point, .server = "a"}));
  EXPECT_THAT(ServersAt(out.block()), ElementsAre("a"));
  EXPECT_EQ(TokenOf(out.block()), WriteToken(16390));
  EXPECT_EQ(out.stat().block_replication(), 1u) << "otherwise Java asks for two more servers";
  const Answer of_three = AnswerTo(FactsWith({"a", "b", "c"}), plan, {.value = point});
  EXPECT_EQ(Parsed<AppendResponseProto>(of_three).stat().block_replication(), 3u);
  const auto new_block = Parsed<AppendResponseProto>(AnswerTo(facts, plan, {.value = point}));
  EXPECT_THAT(ServersAt(new_block.block()), IsEmpty());
  facts.options.min_replication = 2;
  EXPECT_NE(PlanWith<AppendRequestProto>(facts, "append", kAppend).action.index(),
            plan.action.index());
  // Without a server, the file must not be opened.
  facts.block_manager.servers().Leave("a");
  const auto refused = [&] {
    const Plan without = PlanWith<AppendRequestProto>(facts, "append", kAppend);
    EXPECT_TRUE(std::holds_alternative<Local>(without.action));
    return AnswerLocally(facts, without, {}).error.value_or(rpc::IpcError()).exception_class;
  };
  EXPECT_EQ(refused(), "org.apache.hadoop.ipc.RetriableException");
  facts.block_manager.servers().Expire(kNow + blocks::DataServerRegistry::kAwaited);
  EXPECT_EQ(refused(), "java.io.IOException");
}

TEST(DataServersInAnswers, ANewStampComesWithATokenForTheFile) {
  const ServiceFacts facts = FactsWith({"a"});
  const Plan plan = PlanWith<UpdateBlockForPipelineRequestProto>(
      facts, "updateBlockForPipeline",
      "block { poolId: 'BP-1' blockId: 5 generationStamp: 6 } clientName: 'c'");
  const auto out = Parsed<UpdateBlockForPipelineResponseProto>(
      AnswerTo(facts, plan, {.value = ns::Block{.id = 5}, .server = "a", .file_id = 16390}));
  EXPECT_THAT(ServersAt(out.block()), IsEmpty());
  EXPECT_EQ(TokenOf(out.block()).file_id, 16390u);
}

constexpr char kOpenBlock[] = "{ poolId: 'BP-1' blockId: 5 generationStamp: 6 numBytes: 70 }";

TEST(DataServersInAnswers, APipelineGetsAReplacement) {
  ServiceFacts facts = FactsWith({"a", "b", "c"});
  facts.now = kNow;
  const auto plan = [&](const std::string& more) {
    return PlanWith<GetAdditionalDatanodeRequestProto>(
        facts, "getAdditionalDatanode",
        Concat("src: '/f' clientName: 'c' numAdditionalNodes: 1 blk ", kOpenBlock,
               " existings { id ", NodeText("unheard"), " } existings { id ", NodeText("a"),
               " } existingStorageUuids: 'disk' excludes { id ", NodeText("b"), " }", more));
  };
  EXPECT_EQ(OperationOf<ns::UpdateBlockForPipeline>(plan("")).client_name, "c");
  const ns::Reply reply{.value = ns::Block{.id = 5, .generation_stamp = 9}, .file_id = 16390};
  const auto answer = [&](const std::string& more) {
    return Parsed<GetAdditionalDatanodeResponseProto>(AnswerTo(facts, plan(more), reply)).block();
  };
  const LocatedBlockProto block = answer("");
  EXPECT_THAT(ServersAt(block), ElementsAre("a", "c", "unheard"));
  EXPECT_THAT(block.storageids(), ElementsAre("disk", "DS-a", "DS-c"));
  EXPECT_EQ(block.b().generationstamp(), 6u);
  EXPECT_EQ(block.b().numbytes(), 70u);
  EXPECT_EQ(TokenOf(block), WriteToken(16390));
  EXPECT_EQ(blocks::DecodeBlockToken(block.blocktoken().identifier())->generation_stamp, 9u);
  const std::string without_c = " excludes { id " + NodeText("c") + " }";
  EXPECT_THAT(AnswerTo(facts, plan(without_c), reply).error.value().exception_class,
              HasSubstr("RetriableException"))
      << "a master that has just started may know too few";
  EXPECT_TRUE(plan(without_c).provisional);
  facts.now = kNow + blocks::DataServerRegistry::kSettling;
  facts.block_manager.servers().Expire(facts.now);
  EXPECT_THAT(ServersAt(answer(without_c)), ElementsAre("a", "unheard"));
  const ns::Reply refusal{.code = ns::Code::kBlockOfOtherHolder, .arguments = {"blk_5_6", "c"}};
  EXPECT_TRUE(AnswerTo(facts, plan(""), refusal).error.has_value());
}

TEST(DataServersInAnswers, APipelineKeepsServersThatThisMasterHasNotHeardOf) {
  const auto plan = [&](const std::vector<std::string>& ids) {
    std::string text = Concat("clientName: 'c' oldBlock ", kOpenBlock, " newBlock ", kOpenBlock);
    for (const std::string& id : ids) text += " newNodes " + NodeText(id);
    return PlanWith<UpdatePipelineRequestProto>(FactsWith({"a"}), "updatePipeline", text);
  };
  EXPECT_EQ(OperationOf<ns::UpdatePipeline>(
                plan({"a", "unheard", "a", "", "x,y", "x y", std::string(129, 'x')}))
                .server,
            "a,unheard");
  EXPECT_THAT(ErrorIn(plan(std::vector<std::string>(17, "a"))).message, HasSubstr("limit is 16"));
}

TEST(DataServersInAnswers, BadBlocksBecomeSuspects) {
  ReportBadBlocksRequestProto in;
  const std::string token = blocks::EncodeBlockToken(WriteToken(16390));
  const auto add = [&](const char* pool, uint64_t id, const std::string& identifier) {
    const ns::BlockLocations file{.blocks = {{.id = id}}};
    LocatedBlockProto* const block = in.add_blocks();
    *block = LocationsFor(Facts(), file, "").blocks(0);
    block->mutable_b()->set_poolid(pool);
    block->mutable_blocktoken()->set_identifier(identifier);
  };
  add("BP-1", 1, token);
  add("BP-2", 2, token);
  add("BP-1", 3, rpc::EncodeBlockAccess({.block = 3, .location = token}, WallMillis(1)));
  add("BP-1", 4, "");
  const auto suspects = [&] {
    return std::get<SuspectBlocks>(PlanOf("reportBadBlocks", in).action).suspects;
  };
  using blocks::Suspect;
  EXPECT_THAT(suspects(), ElementsAre(Suspect{16390, 1}, Suspect{16390, 3}, Suspect{0, 4}));
  for (uint64_t id = 5; id < 100; ++id) add("BP-1", id, token);
  EXPECT_THAT(suspects(), SizeIs(16));
}

TEST(DataServersInAnswers, CorruptFilesBelowAPath) {
  using ns::BlockFault;
  const ServiceFacts facts = Facts();
  const Plan plan = PlanWith<ListCorruptFileBlocksRequestProto>(facts, "listCorruptFileBlocks",
                                                                "path: '/d/' cookie: '7'");
  EXPECT_EQ(QueryOf<ns::ListBlockFaults>(plan).after, 7u);
  const auto answer = [&](const ns::BlockFaults& page) {
    const auto response =
        Parsed<ListCorruptFileBlocksResponseProto>(AnswerTo(facts, plan, {.value = page}));
    std::string text;
    for (const std::string& file : response.corrupt().files()) text += file + ", ";
    return text + "cookie " + response.corrupt().cookie();
  };
  ns::BlockFaults page{.blocks = {{kNamespace, 1, "/dd", {.id = 8}, BlockFault::kMissing},
                                  {kNamespace + 1, 2, "/d/f", {.id = 9}, BlockFault::kMissing},
                                  {kNamespace, 3, "/d/g", {.id = 10}, BlockFault::kIncomplete}}};
  EXPECT_EQ(answer(page), "cookie 7");
  EXPECT_FALSE(plan.next_page(plan, {.value = page}).has_value());
  page.next = 10;
  EXPECT_TRUE(plan.next_page(plan, {.value = page}).has_value());
  page.blocks.push_back({kNamespace, 4, "/d/h", {.id = 11}, BlockFault::kCorrupt});
  EXPECT_FALSE(plan.next_page(plan, {.value = page}).has_value());
  EXPECT_EQ(answer(page), "/d/h, cookie 11");

  const LocalState state{.missing_blocks = 1, .corrupt_blocks = 2, .incomplete_blocks = 4};
  const auto stats = Parsed<GetFsStatsResponseProto>(
      AnswerLocally(facts, PlanOf("getFsStats", GetFsStatusRequestProto()), state));
  EXPECT_EQ(stats.missing_blocks(), 3u);
  EXPECT_EQ(stats.corrupt_blocks(), 2u);
}

TEST(DataServersInAnswers, ReportsAndSums) {
  ServiceFacts facts = FactsWith({"a", "b", "c"});
  facts.block_manager.servers().Leave("b");
  const std::pair<const char*, std::vector<std::string>> reports[] = {
      {"ALL", {"a", "c", "b"}}, {"LIVE", {"a", "c"}}, {"DEAD", {"b"}}, {"DECOMMISSIONING", {}}};
  for (const auto& [type, want] : reports) {
    const std::string text = std::string("type: ") + type;
    std::vector<std::string> servers, storages;
    const Plan plan = PlanWith<GetDatanodeReportRequestProto>(facts, "getDatanodeReport", text);
    const auto out = Parsed<GetDatanodeReportResponseProto>(AnswerLocally(facts, plan, {}));
    for (const auto& server : out.di()) servers.push_back(server.id().datanodeuuid());
    EXPECT_EQ(servers, want) << type;
    const Plan disks =
        PlanWith<GetDatanodeStorageReportRequestProto>(facts, "getDatanodeStorageReport", text);
    const auto all = Parsed<GetDatanodeStorageReportResponseProto>(AnswerLocally(facts, disks, {}));
    for (const auto& report : all.datanodestoragereports()) {
      storages.push_back(report.datanodeinfo().id().datanodeuuid());
      EXPECT_EQ(report.storagereports(0).remaining(), 20u);
    }
    EXPECT_EQ(storages, want) << type;
  }
  const LocalState state{.capacity = 5, .used = 6, .remaining = 7};
  const auto stats = [&](const ServiceFacts& now) {
    const Plan plan = PlanWith<GetFsStatusRequestProto>(now, "getFsStats", "");
    const auto out = Parsed<GetFsStatsResponseProto>(AnswerLocally(now, plan, state));
    return std::vector<uint64_t>{out.capacity(), out.used(), out.remaining()};
  };
  EXPECT_THAT(stats(facts), ElementsAre(60, 20, 40));
  EXPECT_THAT(stats(Facts()), ElementsAre(5, 6, 7)) << "there has never been a data server";
}

TEST(DataServersInAnswers, AWriterIsNotSentToTheSuccessorOfItsServer) {
  // Both have one address.
  const ServiceFacts facts = FactsWith({"a1", "a2"});
  const Plan plan = PlanWith<AddBlockRequestProto>(facts, "addBlock", "src: '/f' clientName: 'c'");
  const auto out = Parsed<AddBlockResponseProto>(
      AnswerTo(facts, plan, {.value = ns::Block{1, 2}, .server = "a1"}));
  EXPECT_EQ(out.block().locs(0).id().ipaddr(), "0.0.0.0");
}

TEST(DataServersInAnswers, FavoredNodesAreChosenAndThenNamed) {
  ServiceFacts facts = FactsWith({});
  for (const char* const id : {"a", "b", "c", "d", "e", "f"}) {
    blocks::DataServerInfo server = ServerNamed(id);
    server.capacity = server.remaining = 1 << 30;
    ASSERT_TRUE(facts.block_manager.servers().Report(server, kNow).ok());
  }
  const Plan plan =
      PlanWith<AddBlockRequestProto>(facts, "addBlock",
                                     "src: '/f' clientName: 'c' favoredNodes: ['10.0.0.1:8098', "
                                     "'host-d.lan:8100', 'host-f:8102']");
  facts.block_manager.NoteFavored(
      1, std::get<ns::AddBlock>(std::get<Mutation>(plan.action).operation).server);
  const ns::BlockLocations file{.file_length = 100, .blocks = {{1, 2, 100, kStored}}};
  EXPECT_THAT(ServersAt(LocationsFor(facts, file, "").blocks(0)), ElementsAre("b", "d", "f"));
}

}  // namespace
}  // namespace jfs::protocol
