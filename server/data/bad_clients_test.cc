#include <cstdint>
#include <filesystem>
#include <fstream>
#include <limits>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/concat.h"
#include "core/base/random.h"
#include "core/blocks/block_token.h"
#include "core/digest/digest.h"
#include "net/hdfs/transfer/operation.h"
#include "os/testing/eventually.h"
#include "server/data/testing/block_client.h"
#include "server/data/testing/data_client.h"
#include "server/data/testing/server_test.h"

// Whoever reaches the data port may send anything. The others must not notice.
namespace jfs::data_server {
namespace {

using testing::HasSubstr;
using testing::IsEmpty;
using transfer::Op;
using transfer::TransferStatus;
using transfer::WriteStage;

class BadClientsTest : public ServerTest {
 protected:
  // The server still serves others, as soon as enough of the bad clients have left their places.
  ~BadClientsTest() override {
    EXPECT_TRUE(Eventually([] { return WriteNew(port(), NewBlock(), "some bytes").ok(); }));
  }

  // Returns all that the server answers before it closes.
  static std::string Answer(std::string_view bytes) {
    DataClient client(port());
    // It may close before it has everything.
    (void)client.Send(bytes);
    const auto answer = client.ReadToEnd();
    return answer.ok() ? *answer : answer.status().ToString();
  }
  // Returns the message of a refusal.
  static std::string Refusal(const transfer::Operation& operation) {
    DataClient client(port());
    const auto answer = client.Begin(operation);
    if (!answer.ok()) return answer.status().ToString();
    EXPECT_NE(answer->status, TransferStatus::kSuccess);
    return answer->message;
  }
};

// ---- Not HDFS, or not like this ----

TEST_F(BadClientsTest, OtherProtocolsGetNoAnswer) {
  for (const std::string& bytes :
       {std::string("GET / HTTP/1.1\r\nHost: x\r\n\r\n"),
        std::string("\x16\x03\x01\x02\x00\x01", 6), std::string("\xde\xad\xbe\xef", 4),
        std::string("hrpc\x09\x00\x00", 7), std::string(100'000, '\0'),
        std::string("\x00\x1c\x52", 3), std::string("\x00\x1b\x51", 3),
        std::string("\x00\x1c\x7f", 3)}) {
    EXPECT_THAT(Answer(bytes), IsEmpty());
  }
}

TEST_F(BadClientsTest, MalformedRequestsAreExplained) {
  for (const std::string& bytes :
       {std::string("\x00\x1c\x51\x00", 4), std::string("\x00\x1c\x50\x04\xff\xff\xff\xff", 8),
        // A length of 256 MiB, and one without an end.
        std::string("\x00\x1c\x51\x80\x80\x80\x80\x01", 8),
        std::string("\x00\x1c\x51\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff", 14)}) {
    DataClient client(port());
    ASSERT_EQ(client.Send(bytes), absl::OkStatus());
    const auto text = client.ReadToEnd();
    ASSERT_TRUE(text.ok()) << text.status();
    std::string_view rest = *text;
    transfer::Answer answer;
    ASSERT_TRUE(transfer::TakeAnswer(&rest, &answer).value_or(false)) << bytes.size();
    EXPECT_EQ(answer.status, TransferStatus::kError);
    EXPECT_FALSE(answer.message.empty());
  }
}

TEST_F(BadClientsTest, UnsupportedOperationsAreRefused) {
  for (const Op op :
       {Op::kReplaceBlock, Op::kCopyBlock, Op::kRequestDescriptors, Op::kBlockGroupChecksum}) {
    EXPECT_THAT(Refusal(transfer::Unsupported{op}), Not(IsEmpty())) << static_cast<int>(op);
  }
}

// Random changes of real requests. The oracle is that others are served afterwards.
TEST_F(BadClientsTest, CorruptRequests) {
  const ClientBlock block = Write("some bytes");
  std::vector<std::string> requests(4);
  transfer::AppendOperation(ReadRequest(block, 0, 10), &requests[0]);
  transfer::AppendOperation(ChecksumRequest(block, 10, transfer::DigestType::kMd5), &requests[1]);
  transfer::AppendOperation(WriteRequest(block, WriteStage::kAppend), &requests[2]);
  transfer::AppendOperation(WriteRequest(NewBlock(), WriteStage::kCreate), &requests[3]);
  transfer::AppendPacket({}, {}, "bytes", &requests[3]);
  Random random(1);
  for (int round = 0; round < 200; ++round) {
    std::string bytes = requests[random.Below(requests.size())];
    for (uint64_t changes = random.Below(4); changes > 0; --changes) {
      const size_t at = random.Between(3, bytes.size() - 1);
      bytes[at] = static_cast<char>(random.Next());
    }
    bytes.resize(random.Between(3, bytes.size()));
    DataClient client(port());
    (void)client.Send(bytes);
  }
}

// ---- Tokens ----

TEST_F(BadClientsTest, TokensThatFitNothing) {
  const ClientBlock block = Write("some bytes");
  transfer::ReadBlock read = ReadRequest(block, 0, 10);
  transfer::WriteBlock write = WriteRequest(NewBlock(), WriteStage::kCreate);
  const blocks::BlockToken good = blocks::DecodeBlockToken(read.token).value();
  const auto changed = [&](auto change) {
    blocks::BlockToken token = good;
    change(token);
    return blocks::EncodeBlockToken(token);
  };
  // No block is so large. The sum of offset and length would begin again at zero.
  const std::string endless =
      changed([](auto& token) { token.bytes = token.object.bytes = UINT64_MAX; });
  for (const std::string& bad :
       {std::string(), std::string("x"), std::string(1000, '\xff'), endless}) {
    read.token = write.token = bad;
    EXPECT_THAT(Refusal(write), HasSubstr("no block token of a master")) << bad.size();
    EXPECT_THAT(Refusal(read), HasSubstr("no block token of a master")) << bad.size();
  }
  read.token = write.token = changed([](auto& token) { token.cluster = 5; });
  EXPECT_THAT(Refusal(write), HasSubstr("of cluster CID-0000000000000005"));
  EXPECT_THAT(Refusal(read), HasSubstr("of cluster CID-0000000000000005"));

  write.token = blocks::EncodeBlockToken(good);
  EXPECT_THAT(Refusal(write), HasSubstr("not one of a block that is being written"));
  const ClientBlock open = NewBlock();
  for (const uint64_t stamp : {open.generation_stamp + 1, uint64_t{1} << 62}) {
    transfer::WriteBlock forged = WriteRequest(open, WriteStage::kCreate);
    forged.latest_generation_stamp = stamp;
    EXPECT_THAT(Refusal(forged), HasSubstr("the block token is for generation stamp"));
  }
  write.token = blocks::EncodeBlockToken({.cluster = good.cluster,
                                          .ns = 12345,
                                          .open = true,
                                          .generation_stamp = write.block.generation_stamp});
  EXPECT_THAT(Refusal(write), HasSubstr("namespace 12345"));
  read.token = changed([](auto& token) { token.object.volume = 99; });
  EXPECT_THAT(Refusal(read), HasSubstr("volume 99"));
  read.token = changed([](auto& token) { ++token.volume; });
  EXPECT_THAT(Refusal(read), HasSubstr("in another volume"));
}

// ---- Readers ----

TEST_F(BadClientsTest, RangesOutsideOfTheBlock) {
  const ClientBlock block = Write("some bytes");
  constexpr uint64_t kMost = std::numeric_limits<uint64_t>::max();
  for (const auto& [offset, length] :
       std::vector<std::pair<uint64_t, uint64_t>>{{0, 11},
                                                  {10, 1},
                                                  {11, 0},
                                                  {kMost, 1},
                                                  {1, kMost},
                                                  {kMost, kMost},
                                                  {uint64_t{1} << 63, 5}}) {
    EXPECT_THAT(Refusal(ReadRequest(block, offset, length)), HasSubstr("10 bytes"))
        << offset << " " << length;
  }
}

// The object still has them, and the file may have been made readable since.
TEST_F(BadClientsTest, TruncatedBytesCannotBeRead) {
  ClientBlock block = Write("public, secret");
  block.bytes = 6;
  EXPECT_THAT(Refusal(ReadRequest(block, 0, 14)), HasSubstr("has 6 bytes"));
  EXPECT_THAT(Refusal(ReadRequest(block, 8, 6)), HasSubstr("has 6 bytes"));
  DataClient client(port());
  const auto checksum = client.Begin(ChecksumRequest(block, 14, transfer::DigestType::kMd5));
  ASSERT_TRUE(checksum.ok()) << checksum.status();
  EXPECT_EQ(checksum->digest, *Md5(blocks::SumsOf({}, "public")));
}

TEST_F(BadClientsTest, UnknownBlocks) {
  const ClientBlock block = NewBlock();
  EXPECT_THAT(Refusal(ReadRequest(block, 0, 1)), HasSubstr(Concat(block.id)));
  EXPECT_THAT(Refusal(ChecksumRequest(block, 1, transfer::DigestType::kMd5)),
              HasSubstr(Concat(block.id)));
  for (const WriteStage stage :
       {WriteStage::kStreamingRecovery, WriteStage::kCloseRecovery, WriteStage::kAppend}) {
    ClientBlock known = block;
    known.bytes = 5;
    EXPECT_THAT(Refusal(WriteRequest(known, stage)), HasSubstr(Concat(block.id)));
  }
}

// The client gets a message, and no promise of data that never comes.
TEST_F(BadClientsTest, ABlockThatTheStoreHasLost) {
  ClientBlock block = Write(RandomBytes(3 << 20, 1));
  const std::string path = server().ObjectPath(block.id, block.object.volume, block.object.stamp);
  const std::string name = std::filesystem::path(path).filename();
  std::filesystem::resize_file(path, 1000);
  EXPECT_THAT(Refusal(ReadRequest(block, 1 << 20, 10)), HasSubstr(name));
  std::filesystem::remove(path);
  EXPECT_THAT(Refusal(ReadRequest(block, 0, 10)), HasSubstr(name));
  EXPECT_THAT(Refusal(ChecksumRequest(block, 10, transfer::DigestType::kMd5)), HasSubstr(name));
  server().Reopen(&block);
  EXPECT_THAT(Refusal(WriteRequest(block, WriteStage::kAppend)), HasSubstr(name));
}

// ---- Writers ----

TEST_F(BadClientsTest, ATransferWithoutATarget) {
  const transfer::WriteBlock write = WriteRequest(NewBlock(), WriteStage::kCreate);
  EXPECT_THAT(Refusal(transfer::TransferBlock{.block = write.block, .token = write.token}),
              HasSubstr("target"));
}

// Sends a good packet, and then these bytes. Afterwards the client goes on where it was.
void SendAfterGoodPacket(uint16_t port, const std::string& what, std::string_view bytes,
                         TransferStatus expected, ClientBlock* block) {
  SCOPED_TRACE(what);
  BlockWriting writing(port, WriteRequest(*block, WriteStage::kCreate));
  ASSERT_EQ(writing.Begin(), absl::OkStatus());
  ASSERT_EQ(writing.Write("good"), absl::OkStatus());
  (void)writing.connection().Send(bytes);
  if (expected != TransferStatus::kSuccess) {
    const auto ack = writing.connection().ReadAck();
    ASSERT_TRUE(ack.ok()) << ack.status();
    EXPECT_EQ(ack->sequence, 1);
    EXPECT_THAT(ack->replies, testing::ElementsAre(expected));
  }
  const auto rest = writing.connection().ReadToEnd();
  ASSERT_TRUE(rest.ok()) << rest.status();
  EXPECT_THAT(*rest, IsEmpty());

  block->bytes = 4;
  BlockWriting second(port, WriteRequest(*block, WriteStage::kStreamingRecovery));
  ASSERT_EQ(second.Begin(), absl::OkStatus());
  ASSERT_EQ(second.Write(", again"), absl::OkStatus());
  ASSERT_EQ(second.Finish(), absl::OkStatus());
}

std::string PacketWith(const transfer::PacketHeader& header, std::string_view body) {
  std::string packet;
  transfer::AppendPacketHeader(header, &packet);
  return Concat(packet, body);
}

TEST_F(BadClientsTest, BadPackets) {
  const transfer::PacketHeader header = {
      .offset = 4, .sequence = 1, .checksum_bytes = 4, .data_bytes = 4};
  const std::string good = PacketWith(header, blocks::SumsOf({}, "data") + "data");
  std::string gap = good, huge = good, negative = good, far = good;
  transfer::PacketHeader other = header;
  other.offset = 5;
  gap = PacketWith(other, blocks::SumsOf({}, "data") + "data");
  other.offset = uint64_t{1} << 62;
  far = PacketWith(other, blocks::SumsOf({}, "data") + "data");
  // The length of the packet is in front.
  huge.replace(0, 4, "\x7f\xff\xff\xff");
  negative.replace(0, 4, "\x80\x00\x00\x01", 4);
  struct Case {
    std::string what, bytes;
    TransferStatus expected;  // kSuccess: there is no acknowledgement
  };
  for (const Case& one : std::vector<Case>{
           {"wrong checksum", PacketWith(header, "sumsdata"), TransferStatus::kErrorChecksum},
           {"gap", gap, TransferStatus::kError},
           {"gap of many terabytes", far, TransferStatus::kError},
           {"huge length", huge, TransferStatus::kSuccess},
           {"negative length", negative, TransferStatus::kSuccess},
           {"no packet", std::string(1000, 'x'), TransferStatus::kSuccess},
       }) {
    ClientBlock block = NewBlock();
    SendAfterGoodPacket(port(), one.what, one.bytes, one.expected, &block);
    EXPECT_EQ(Stored(block), "good, again") << one.what;
  }
}

TEST_F(BadClientsTest, PacketsThatAreCut) {
  std::string packet;
  transfer::AppendPacket({.offset = 4, .sequence = 1}, {}, std::string(1000, 'x'), &packet);
  for (const size_t size : {1, 5, 30, 40, 700}) {
    const ClientBlock block = NewBlock();
    BlockWriting writing(port(), WriteRequest(block, WriteStage::kCreate));
    ASSERT_EQ(writing.Begin(), absl::OkStatus());
    ASSERT_EQ(writing.Write("good"), absl::OkStatus());
    ASSERT_EQ(writing.connection().Send(packet.substr(0, size)), absl::OkStatus());
    writing.connection().Close();
    EXPECT_EQ(Read(block, 0, 4), "good");
    EXPECT_THAT(Read(block, 0, 5), HasSubstr("4 bytes"));
  }
}

// The last packet says how long the block is.
TEST_F(BadClientsTest, AnEndAfterAGap) {
  const ClientBlock block = NewBlock();
  BlockWriting writing(port(), WriteRequest(block, WriteStage::kCreate));
  ASSERT_EQ(writing.Begin(), absl::OkStatus());
  ASSERT_EQ(writing.Write("good"), absl::OkStatus());
  ASSERT_EQ(writing.Send({.offset = 5, .sequence = 1, .last = true}, ""), absl::OkStatus());
  EXPECT_TRUE(absl::IsAborted(writing.AwaitAck(1)));
  EXPECT_FALSE(server().masters().stored(block.id).has_value());
}

// ---- Many of them ----

TEST_F(BadClientsTest, ClientsThatDoNotCompleteARequestKeepNobodyOut) {
  std::vector<std::unique_ptr<DataClient>> clients(100);
  for (auto& client : clients) {
    client = std::make_unique<DataClient>(port());
    (void)client->Send(std::string(1, '\0'));
  }
  EXPECT_TRUE(Eventually([] { return WriteNew(port(), NewBlock(), "x").ok(); }));
}

}  // namespace
}  // namespace jfs::data_server
