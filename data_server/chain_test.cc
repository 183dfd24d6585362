#include <filesystem>
#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/concat.h"
#include "data_server/testing/block_client.h"
#include "data_server/testing/staged_writes.h"
#include "data_server/testing/test_server.h"
#include "net/hadoop/proto/hdfs.pb.h"
#include "net/testing/patience.h"

// Blocks that two data servers write. What was acknowledged survives the loss of either.
namespace jfs::data_server {
namespace {

using net::data::TransferStatus;
using net::data::WriteStage;
using testing::ElementsAre;
using testing::HasSubstr;

net::data::Target TargetAt(uint16_t port) {
  ::hadoop::hdfs::DatanodeInfoProto info;
  info.mutable_id()->set_ipaddr("127.0.0.1");
  info.mutable_id()->set_hostname("localhost");
  info.mutable_id()->set_datanodeuuid("second");
  info.mutable_id()->set_xferport(port);
  info.mutable_id()->set_infoport(0);
  info.mutable_id()->set_ipcport(0);
  return {.address = Concat("127.0.0.1:", port), .info = info.SerializeAsString()};
}

class ChainTest : public testing::Test {
 protected:
  void SetUp() override {
    ASSERT_EQ(first_.Serve(), absl::OkStatus());
    ASSERT_EQ(second_.Serve(), absl::OkStatus());
  }
  net::data::WriteBlock Request(const ClientBlock& block, WriteStage stage) {
    net::data::WriteBlock request = WriteRequest(block, stage);
    request.targets = {TargetAt(second_.data_port())};
    return request;
  }
  // Sends bytes, and returns the replies of both servers.
  static std::vector<TransferStatus> Replies(BlockWriting* writing, int64_t sequence,
                                             uint64_t offset, std::string_view data,
                                             bool last = false) {
    const net::data::PacketHeader header{.offset = offset, .sequence = sequence, .last = last};
    if (!writing->Send(header, data).ok()) return {};
    const auto ack = writing->connection().ReadAck();
    return ack.ok() ? ack->replies : std::vector<TransferStatus>();
  }
  static size_t BlocksIn(const std::string& directory) {
    size_t blocks = 0;
    for (const auto& file : std::filesystem::directory_iterator(directory)) {
      if (file.path().extension() == ".data") ++blocks;
    }
    return blocks;
  }
  static std::string StoredAt(TestServer* server, const ClientBlock& block) {
    const auto stored = server->FindStored(block);
    return stored.ok() ? stored->data : stored.status().ToString();
  }

  TestServer first_, second_;
};

const std::vector<TransferStatus> kBoth = {TransferStatus::kSuccess, TransferStatus::kSuccess};

TEST_F(ChainTest, TheSecondServerHasACopyUntilTheBlockIsStored) {
  const std::string data = RandomBytes(1500, 1);
  const ClientBlock block = NewBlock();
  BlockWriting writing(first_.data_port(), Request(block, WriteStage::kCreate));
  ASSERT_EQ(writing.Begin(), absl::OkStatus());
  EXPECT_EQ(Replies(&writing, 0, 0, data.substr(0, 700)), kBoth);
  DataClient reader(second_.data_port());
  EXPECT_EQ(ReadRange(ReadRequest(block, 100, 600), &reader).value_or(""), data.substr(100, 600));
  EXPECT_EQ(Replies(&writing, 1, 700, data.substr(700)), kBoth);
  EXPECT_EQ(Replies(&writing, 2, 1500, "", /*last=*/true), kBoth);
  EXPECT_EQ(StoredAt(&first_, block), data);
  EXPECT_TRUE(Eventually([&] { return BlocksIn(second_.staging_path()) == 0; }));
  EXPECT_EQ(second_.masters().calls("storeBlock"), 0u) << "only the first one stores it";
}

TEST_F(ChainTest, ThreeServersWriteABlock) {
  TestServer third;
  ASSERT_EQ(third.Serve(), absl::OkStatus());
  const std::string data = RandomBytes(1500, 5);
  ClientBlock block = NewBlock();
  net::data::WriteBlock request = Request(block, WriteStage::kCreate);
  request.targets.push_back(TargetAt(third.data_port()));
  BlockWriting writing(first_.data_port(), request);
  ASSERT_EQ(writing.Begin(), absl::OkStatus());
  const std::vector<TransferStatus> all(3, TransferStatus::kSuccess);
  EXPECT_EQ(Replies(&writing, 0, 0, data), all);
  // The last of them has everything, too.
  DataClient reader(third.data_port());
  EXPECT_EQ(ReadRange(ReadRequest(block, 0, 1500), &reader).value_or(""), data);
  EXPECT_EQ(Replies(&writing, 1, 1500, "", /*last=*/true), all);
  EXPECT_EQ(StoredAt(&first_, block), data);
  EXPECT_TRUE(Eventually([&] {
    return BlocksIn(second_.staging_path()) == 0 && BlocksIn(third.staging_path()) == 0;
  }));
}

// A large block goes to the store while it is written, but only once.
TEST_F(ChainTest, OnlyTheFirstServerUploads) {
  const std::string data = RandomBytes(10 << 20, 4);
  const ClientBlock block = NewBlock();
  BlockWriting writing(first_.data_port(), Request(block, WriteStage::kCreate));
  ASSERT_EQ(writing.Begin(), absl::OkStatus());
  EXPECT_EQ(Replies(&writing, 0, 0, data), kBoth);
  EXPECT_EQ(Replies(&writing, 1, data.size(), "", /*last=*/true), kBoth);
  EXPECT_EQ(first_.masters().calls("reserveStamps"), 1u);
  EXPECT_EQ(second_.masters().calls("reserveStamps"), 0u);
}

TEST_F(ChainTest, WithoutTheSecondServerTheWriterGoesOn) {
  const std::string data = RandomBytes(1500, 2);
  ClientBlock block = NewBlock();
  BlockWriting writing(first_.data_port(), Request(block, WriteStage::kCreate));
  ASSERT_EQ(writing.Begin(), absl::OkStatus());
  EXPECT_EQ(Replies(&writing, 0, 0, data.substr(0, 700)), kBoth);
  second_.Stop();
  EXPECT_THAT(Replies(&writing, 1, 700, data.substr(700, 100)),
              ElementsAre(TransferStatus::kSuccess, TransferStatus::kError));
  block.bytes = 700;
  net::data::WriteBlock rest = WriteRequest(block, WriteStage::kStreamingRecovery);
  rest.max_bytes = 800;
  BlockWriting alone(first_.data_port(), rest);
  ASSERT_EQ(alone.Begin(), absl::OkStatus());
  ASSERT_EQ(alone.Write(data.substr(700)), absl::OkStatus());
  ASSERT_EQ(alone.Finish(), absl::OkStatus());
  EXPECT_EQ(StoredAt(&first_, block), data);
}

TEST_F(ChainTest, WithoutTheFirstServerTheSecondOneStoresTheBlock) {
  const std::string data = RandomBytes(1500, 3);
  ClientBlock block = NewBlock();
  BlockWriting writing(first_.data_port(), Request(block, WriteStage::kCreate));
  ASSERT_EQ(writing.Begin(), absl::OkStatus());
  EXPECT_EQ(Replies(&writing, 0, 0, data), kBoth);
  first_.Kill();
  block.bytes = data.size();
  net::data::WriteBlock rest = WriteRequest(block, WriteStage::kStreamingRecovery);
  rest.max_bytes = data.size();
  BlockWriting alone(second_.data_port(), rest);
  ASSERT_EQ(alone.Begin(), absl::OkStatus());
  ASSERT_EQ(alone.Finish(), absl::OkStatus());
  EXPECT_EQ(StoredAt(&second_, block), data);
}

TEST_F(ChainTest, ASecondServerThatCannotBeReachedIsNamed) {
  const ClientBlock block = NewBlock();
  const net::data::WriteBlock request = Request(block, WriteStage::kCreate);
  second_.Stop();
  DataClient client(first_.data_port());
  const auto answer = client.Begin(request);
  ASSERT_TRUE(answer.ok()) << answer.status();
  EXPECT_EQ(answer->status, TransferStatus::kError);
  EXPECT_EQ(answer->bad_target, request.targets[0].address);
  EXPECT_THAT(answer->message, HasSubstr("connect"));
  EXPECT_TRUE(Eventually([&] { return BlocksIn(first_.staging_path()) == 0; }));
}

}  // namespace
}  // namespace jfs::data_server
