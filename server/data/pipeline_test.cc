#include <filesystem>
#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/concat.h"
#include "net/hdfs/proto/hdfs.pb.h"
#include "os/testing/eventually.h"
#include "server/data/testing/block_client.h"
#include "server/data/testing/staged_writes.h"
#include "server/data/testing/test_server.h"

// Blocks that several data servers write. What was acknowledged survives the loss of any.
namespace jfs::data_server {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using transfer::TransferStatus;
using transfer::WriteStage;

transfer::Target TargetOf(const TestServer& server) {
  const uint16_t port = server.data_port();
  ::hadoop::hdfs::DatanodeInfoProto info;
  info.mutable_id()->set_ipaddr("127.0.0.1");
  info.mutable_id()->set_hostname("localhost");
  info.mutable_id()->set_datanodeuuid(server.id());
  info.mutable_id()->set_xferport(port);
  info.mutable_id()->set_infoport(0);
  info.mutable_id()->set_ipcport(0);
  return {.address = Concat("127.0.0.1:", port), .info = info.SerializeAsString()};
}

class PipelineTest : public testing::Test {
 protected:
  void SetUp() override {
    ASSERT_EQ(first_.Serve(), absl::OkStatus());
    ASSERT_EQ(second_.Serve(), absl::OkStatus());
  }
  transfer::WriteBlock Request(const ClientBlock& block, WriteStage stage) {
    transfer::WriteBlock request = WriteRequest(block, stage);
    request.targets = {TargetOf(second_)};
    return request;
  }
  // Sends bytes, and returns the replies of both servers.
  static std::vector<TransferStatus> Replies(BlockWriting* writing, int64_t sequence,
                                             uint64_t offset, std::string_view data,
                                             bool last = false) {
    const transfer::PacketHeader header{.offset = offset, .sequence = sequence, .last = last};
    if (!writing->Send(header, data).ok()) return {};
    const auto ack = writing->connection().ReadAck();
    return ack.ok() ? ack->replies : std::vector<TransferStatus>();
  }
  static size_t FilesIn(const std::string& directory, std::string_view extension = ".data") {
    size_t files = 0;
    for (const auto& file : std::filesystem::recursive_directory_iterator(directory)) {
      const std::string folder = file.path().parent_path().filename();
      if (folder == "position" || folder == "schedule") continue;  // they come and go
      if (file.path().extension() == extension && !file.is_directory()) ++files;
    }
    return files;
  }
  // The other file is the volume's marker. Probes and uploads of markers add more for a moment.
  bool StoreHasOneObject() const {
    return Eventually([this] { return FilesIn(first_.store_path(), "") == 2; });
  }
  static std::string StoredAt(TestServer* server, const ClientBlock& block) {
    const auto stored = server->FindStored(block);
    return stored.ok() ? stored->data : stored.status().ToString();
  }

  TestServer first_, second_{&first_};
};

const std::vector<TransferStatus> kBoth = {TransferStatus::kSuccess, TransferStatus::kSuccess};

TEST_F(PipelineTest, TheSecondServerHasACopyUntilTheBlockIsStored) {
  const std::string data = RandomBytes(1500, 1);
  const ClientBlock block = first_.NewBlock();
  BlockWriting writing(first_.data_port(), Request(block, WriteStage::kCreate));
  ASSERT_EQ(writing.Begin(), absl::OkStatus());
  EXPECT_EQ(Replies(&writing, 0, 0, data.substr(0, 700)), kBoth);
  DataClient reader(second_.data_port());
  EXPECT_EQ(ReadRange(ReadRequest(block, 100, 600), &reader).value_or(""), data.substr(100, 600));
  EXPECT_EQ(Replies(&writing, 1, 700, data.substr(700)), kBoth);
  EXPECT_EQ(Replies(&writing, 2, 1500, "", /*last=*/true), kBoth);
  EXPECT_EQ(StoredAt(&first_, block), data);
  EXPECT_TRUE(Eventually([&] { return FilesIn(second_.staging_path()) == 0; }));
  EXPECT_EQ(second_.masters().calls("storeBlock"), 1u) << "only the first one stores it";
}

TEST_F(PipelineTest, ThreeServersWriteABlock) {
  TestServer third(&first_);
  ASSERT_EQ(third.Serve(), absl::OkStatus());
  const std::string data = RandomBytes(1500, 5);
  ClientBlock block = first_.NewBlock();
  transfer::WriteBlock request = Request(block, WriteStage::kCreate);
  request.targets.push_back(TargetOf(third));
  BlockWriting writing(first_.data_port(), request);
  ASSERT_EQ(writing.Begin(), absl::OkStatus());
  const std::vector<TransferStatus> all(3, TransferStatus::kSuccess);
  EXPECT_EQ(Replies(&writing, 0, 0, data), all);
  // The last of them has everything, too.
  DataClient reader(third.data_port());
  EXPECT_EQ(ReadRange(ReadRequest(block, 0, 1500), &reader).value_or(""), data);
  EXPECT_EQ(Replies(&writing, 1, 1500, "", /*last=*/true), all);
  EXPECT_EQ(StoredAt(&first_, block), data);
  EXPECT_TRUE(Eventually(
      [&] { return FilesIn(second_.staging_path()) == 0 && FilesIn(third.staging_path()) == 0; }));
}

// As if the second server had taken the address of the first, which the masters have chosen.
TEST_F(PipelineTest, AServerRefusesABlockThatIsMeantForAnother) {
  for (const std::string& named : {first_.id(), std::string()}) {
    transfer::WriteBlock request = WriteRequest(first_.NewBlock(), WriteStage::kCreate);
    request.target_id = named;
    const auto refused = DataClient(second_.data_port()).Begin(request);
    ASSERT_TRUE(refused.ok()) << refused.status();
    EXPECT_EQ(refused->message, "this data server is not in the pipeline of the block");
    EXPECT_EQ(BlockWriting(first_.data_port(), request).Begin(), absl::OkStatus());
  }
}

// A large block goes to the store while it is written, but only once.
TEST_F(PipelineTest, OnlyTheFirstServerUploads) {
  const std::string data = RandomBytes(10 << 20, 4);
  const ClientBlock block = first_.NewBlock();
  BlockWriting writing(first_.data_port(), Request(block, WriteStage::kCreate));
  ASSERT_EQ(writing.Begin(), absl::OkStatus());
  EXPECT_EQ(Replies(&writing, 0, 0, data), kBoth);
  EXPECT_EQ(Replies(&writing, 1, data.size(), "", /*last=*/true), kBoth);
  EXPECT_TRUE(StoreHasOneObject());
}

TEST_F(PipelineTest, WithoutTheSecondServerTheWriterGoesOn) {
  const std::string data = RandomBytes(1500, 2);
  ClientBlock block = first_.NewBlock();
  BlockWriting writing(first_.data_port(), Request(block, WriteStage::kCreate));
  ASSERT_EQ(writing.Begin(), absl::OkStatus());
  EXPECT_EQ(Replies(&writing, 0, 0, data.substr(0, 700)), kBoth);
  second_.Stop();
  EXPECT_THAT(Replies(&writing, 1, 700, data.substr(700, 100)),
              ElementsAre(TransferStatus::kSuccess, TransferStatus::kRestart));
  block.bytes = 700;
  transfer::WriteBlock rest = WriteRequest(block, WriteStage::kStreamingRecovery);
  rest.max_bytes = 800;
  BlockWriting alone(first_.data_port(), rest);
  ASSERT_EQ(alone.Begin(), absl::OkStatus());
  first_.masters().UpdatePipeline(block.id, block.generation_stamp, first_.id());
  ASSERT_EQ(alone.Write(data.substr(700)), absl::OkStatus());
  ASSERT_EQ(alone.Finish(), absl::OkStatus());
  EXPECT_EQ(StoredAt(&first_, block), data);
}

TEST_F(PipelineTest, WithoutTheFirstServerTheSecondOneStoresTheBlock) {
  const std::string data = RandomBytes(1500, 3);
  ClientBlock block = first_.NewBlock();
  BlockWriting writing(first_.data_port(), Request(block, WriteStage::kCreate));
  ASSERT_EQ(writing.Begin(), absl::OkStatus());
  EXPECT_EQ(Replies(&writing, 0, 0, data), kBoth);
  first_.Stop();
  ns::BlockState state = first_.masters().block(block.id);
  state.writers = second_.id();
  first_.masters().SetBlock(state);
  block.bytes = data.size();
  transfer::WriteBlock rest = WriteRequest(block, WriteStage::kStreamingRecovery);
  rest.max_bytes = data.size();
  BlockWriting alone(second_.data_port(), rest);
  ASSERT_EQ(alone.Begin(), absl::OkStatus());
  ASSERT_EQ(alone.Finish(), absl::OkStatus());
  EXPECT_EQ(StoredAt(&second_, block), data);
}

TEST_F(PipelineTest, ASecondServerThatCannotBeReachedIsNamed) {
  const ClientBlock block = first_.NewBlock();
  const transfer::WriteBlock request = Request(block, WriteStage::kCreate);
  second_.Stop();
  DataClient client(first_.data_port());
  const auto answer = client.Begin(request);
  ASSERT_TRUE(answer.ok()) << answer.status();
  EXPECT_EQ(answer->status, TransferStatus::kError);
  EXPECT_EQ(answer->bad_target, request.targets[0].address);
  EXPECT_THAT(answer->message, HasSubstr("connect"));
  EXPECT_TRUE(Eventually([&] { return FilesIn(first_.staging_path()) == 0; }));
}

TEST_F(PipelineTest, AThirdServerThatRefusesIsNamed) {
  TestServer third(&first_);
  third.config().node.reserve_bytes = uint64_t{1} << 60;
  ASSERT_EQ(third.Serve(), absl::OkStatus());
  transfer::WriteBlock request = Request(first_.NewBlock(), WriteStage::kCreate);
  request.targets.push_back(TargetOf(third));
  const auto answer = DataClient(first_.data_port()).Begin(request);
  ASSERT_TRUE(answer.ok()) << answer.status();
  EXPECT_EQ(answer->status, TransferStatus::kError);
  EXPECT_EQ(answer->bad_target, request.targets[1].address);
  EXPECT_THAT(answer->message, HasSubstr("no room"));
}

TEST_F(PipelineTest, AThirdServerThatFailsIsNamed) {
  TestServer third(&first_);
  ASSERT_EQ(third.Serve(), absl::OkStatus());
  transfer::WriteBlock request = Request(first_.NewBlock(), WriteStage::kCreate);
  request.targets.push_back(TargetOf(third));
  BlockWriting writing(first_.data_port(), request);
  ASSERT_EQ(writing.Begin(), absl::OkStatus());
  ASSERT_EQ(writing.Write("some"), absl::OkStatus());
  // The stream breaks without a notice.
  third.Kill();
  EXPECT_THAT(
      Replies(&writing, 1, 4, " bytes"),
      ElementsAre(TransferStatus::kSuccess, TransferStatus::kSuccess, TransferStatus::kError));
}

TEST_F(PipelineTest, AReplacementGetsTheReplicaAndJoins) {
  const std::string data = RandomBytes(200'000, 6);
  ClientBlock block = first_.NewBlock();
  block.bytes = 150'100;
  transfer::WriteBlock request = Request(block, WriteStage::kStreamingRecovery);
  request.max_bytes = data.size();
  ClientBlock renewed = block;
  RaiseStamp(&renewed, &request);
  block.bytes = 0;
  BlockWriting alone(first_.data_port(), WriteRequest(block, WriteStage::kCreate));
  ASSERT_EQ(alone.Begin(), absl::OkStatus());
  // The client has not heard of the last bytes.
  ASSERT_EQ(alone.WriteAll(data.substr(0, 160'000), 64512), absl::OkStatus());
  alone.connection().Close();

  const auto copied = DataClient(first_.data_port())
                          .Begin(transfer::TransferBlock{.block = request.block,
                                                         .token = request.token,
                                                         .min_bytes = request.min_bytes,
                                                         .targets = request.targets});
  ASSERT_TRUE(copied.ok()) << copied.status();
  ASSERT_EQ(copied->status, TransferStatus::kSuccess) << copied->message;

  BlockWriting both(first_.data_port(), request);
  ASSERT_EQ(both.Begin(), absl::OkStatus());
  ASSERT_EQ(both.Write(data.substr(request.min_bytes)), absl::OkStatus());
  ++block.generation_stamp;
  DataClient reader(second_.data_port());
  EXPECT_TRUE(ReadRange(ReadRequest(block, 0, data.size()), &reader).value_or("") == data);
  ASSERT_EQ(both.Finish(), absl::OkStatus());
  EXPECT_TRUE(StoredAt(&first_, block) == data);
}

TEST_F(PipelineTest, TheSecondServerStoresTheBlockIfTheFirstReplicaIsCorrupt) {
  const std::string data = RandomBytes(1500, 7);
  const ClientBlock block = first_.NewBlock();
  BlockWriting writing(first_.data_port(), Request(block, WriteStage::kCreate));
  ASSERT_EQ(writing.Begin(), absl::OkStatus());
  ASSERT_EQ(writing.Write(data), absl::OkStatus());
  FlipByte(first_.ReplicaPath(block), 600);
  ASSERT_EQ(writing.Finish(), absl::OkStatus());
  EXPECT_EQ(StoredAt(&first_, block), data);
  EXPECT_TRUE(StoreHasOneObject());
}

// HBase sends each packet to all servers by itself.
TEST_F(PipelineTest, AFanOutWriterStoresOneObject) {
  const ClientBlock block = first_.NewBlock();
  ns::BlockState state = first_.masters().block(block.id);
  state.writers = Concat(first_.id(), ",", second_.id());
  first_.masters().SetBlock(state);
  BlockWriting one(first_.data_port(), WriteRequest(block, WriteStage::kCreate));
  BlockWriting other(second_.data_port(), WriteRequest(block, WriteStage::kCreate));
  for (BlockWriting* const writing : {&other, &one}) {
    ASSERT_EQ(writing->Begin(), absl::OkStatus());
    ASSERT_EQ(writing->Write("some bytes"), absl::OkStatus());
    ASSERT_EQ(writing->Send({.offset = 10, .sequence = 1, .last = true}, ""), absl::OkStatus());
  }
  EXPECT_EQ(one.AwaitAck(1), absl::OkStatus());
  EXPECT_EQ(other.AwaitAck(1), absl::OkStatus());
  EXPECT_EQ(StoredAt(&first_, block), "some bytes");
  EXPECT_EQ(first_.masters().calls("storeBlock"), 1u);
}

}  // namespace
}  // namespace jfs::data_server
