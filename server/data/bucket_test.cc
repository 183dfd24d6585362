#include <sys/socket.h>

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/concat.h"
#include "core/blocks/object_format.h"
#include "net/hdfs/transfer/block_reader.h"
#include "server/data/testing/block_client.h"
#include "server/data/testing/data_client.h"
#include "server/data/testing/staged_writes.h"
#include "server/data/testing/test_server.h"
#include "storage/s3/testing/fake_s3.h"

// Whole data servers with a bucket as block store. Its requests can take long, and can fail.
namespace jfs::data_server {
namespace {

using storage::FakeS3;
using transfer::WriteStage;

class BucketTest : public testing::Test {
 protected:
  BucketTest() {
    server_.UseBucket(service_.endpoint(), FakeS3::credentials());
    EXPECT_EQ(server_.Serve(), absl::OkStatus());
  }
  // Returns the object with the contents of a block, and changes *block to what the masters know.
  std::string Stored(ClientBlock* block) {
    const auto known = server_.masters().stored(block->id);
    if (!known.has_value()) return "the masters do not know that it is stored";
    block->object = known->object;
    block->bytes = block->object.bytes;
    block->open = false;
    const auto objects = service_.Objects();
    const auto at = objects.find(
        "/bucket/dir/" + server_.ObjectName(block->id, known->object.volume, known->object.stamp));
    return at == objects.end() ? "there is no object" : at->second;
  }
  std::string Read(const ClientBlock& block, uint64_t offset, uint64_t length) const {
    DataClient client(server_.data_port());
    const auto data = ReadRange(ReadRequest(block, offset, length), &client);
    return data.ok() ? *data : data.status().ToString();
  }

  FakeS3 service_;
  TestServer server_;
};

// The parts of a large block are stored while it is written. Some requests fail, or are done twice.
TEST_F(BucketTest, LargeBlocksAndFaults) {
  const std::string data = RandomBytes((9 << 20) + 700, 1);
  for (const FakeS3::Fault fault : {FakeS3::Fault::kLostAnswer, FakeS3::Fault::kTwice}) {
    service_.Inject(fault, "PUT /bucket/dir");
    service_.Inject(fault, "POST /bucket/dir");
  }
  ClientBlock block = server_.NewBlock();
  ASSERT_EQ(WriteNew(server_.data_port(), block, data), absl::OkStatus());
  const std::string object = Stored(&block);
  ASSERT_EQ(object.size(), blocks::ObjectBytes(data.size()));
  EXPECT_TRUE(std::string_view(object).substr(0, data.size()) == data);
  EXPECT_TRUE(Read(block, (8 << 20) - 700, 1000) == data.substr((8 << 20) - 700, 1000));

  server_.Reopen(&block);
  BlockWriting writing(server_.data_port(), WriteRequest(block, WriteStage::kAppend));
  ASSERT_EQ(writing.Begin(), absl::OkStatus());
  ASSERT_EQ(writing.Write("more"), absl::OkStatus());
  ASSERT_EQ(writing.Finish(), absl::OkStatus());
  const std::string extent = Stored(&block);
  EXPECT_TRUE(extent.starts_with(data.substr(block.object.start) + "more"));
  EXPECT_TRUE(Read(block, 0, data.size() + 4) == data + "more");
}

TEST_F(BucketTest, TheCacheHidesNeitherCorruptionNorItsRepair) {
  const std::string data = RandomBytes(10'000, 3);
  ClientBlock block = server_.NewBlock();
  ASSERT_EQ(WriteNew(server_.data_port(), block, data), absl::OkStatus());
  const std::string good = Stored(&block);
  const std::string path =
      "/bucket/dir/" + server_.ObjectName(block.id, block.object.volume, block.object.stamp);
  std::string flipped = good;
  flipped[5] ^= 1;
  for (const std::string& bad : {flipped, good.substr(0, 5000)}) {
    ASSERT_TRUE(Read(block, 0, data.size()) == data);
    service_.Put(path, bad);
    transfer::ReadBlock check = ReadRequest(block, 0, data.size());
    check.client_name = transfer::kFsckClient;
    DataClient client(server_.data_port());
    EXPECT_FALSE(ReadRange(check, &client).ok());
    service_.Put(path, good);
  }
  EXPECT_TRUE(Read(block, 0, data.size()) == data);
}

// Attempts can take nearly a minute, and the writer waits for them.
TEST_F(BucketTest, WritersGoOnWithoutTheStore) {
  const std::string data = RandomBytes(12 << 20, 2);
  // An upload is tried with CRC-32C, and then with MD5.
  for (int i = 0; i < 2; ++i) service_.Refuse("POST /bucket/dir", 403, "AccessDenied");
  ClientBlock block = server_.NewBlock();
  BlockWriting writing(server_.data_port(), WriteRequest(block, WriteStage::kCreate));
  ASSERT_EQ(writing.Begin(), absl::OkStatus());
  for (size_t at = 0; at < data.size(); at += 1 << 20) {
    ASSERT_EQ(writing.Write(data.substr(at, 1 << 20)), absl::OkStatus());
  }
  const auto begun = [&] {
    const std::vector<std::string> requests = service_.Requests();
    return std::count_if(requests.begin(), requests.end(), [](const std::string& request) {
      return request.starts_with("POST /bucket/dir") && request.ends_with("?uploads");
    });
  };
  EXPECT_EQ(begun(), 2);
  ASSERT_EQ(writing.Finish(), absl::OkStatus());
  EXPECT_EQ(begun(), 3);
  EXPECT_TRUE(std::string_view(Stored(&block)).substr(0, data.size()) == data);
}

TEST_F(BucketTest, AStreamThatShutsDownItsSendingSideAfterASeekGetsAllBytes) {
  const std::string data = RandomBytes(3 << 20, 4);
  ClientBlock block = server_.NewBlock();
  ASSERT_EQ(WriteNew(server_.data_port(), block, data), absl::OkStatus());
  ASSERT_EQ(Stored(&block).size(), blocks::ObjectBytes(data.size()));
  server_.Stop();
  server_.config().cache_dirs.clear();
  ASSERT_EQ(server_.Serve(), absl::OkStatus());

  const std::string_view rest = std::string_view(data).substr(1024);
  DataClient client(server_.data_port());
  auto reader = transfer::BlockReader::Begin(ReadRequest(block, 1024, rest.size()), &client);
  ASSERT_EQ(reader.status(), absl::OkStatus());
  ASSERT_EQ(shutdown(client.descriptor(), SHUT_WR), 0);
  std::string read;
  while (read.size() < rest.size()) {
    const absl::StatusOr<std::string_view> piece = reader->Next();
    ASSERT_EQ(piece.status(), absl::OkStatus());
    read += *piece;
  }
  EXPECT_TRUE(read == rest);
}

TEST_F(BucketTest, AReaderWithoutChecksumsGetsCorruptBytesButNotThoseOfAnotherObject) {
  server_.config().cache_dirs.clear();
  ASSERT_EQ(server_.Serve(), absl::OkStatus());
  ClientBlock block = server_.NewBlock(), other = server_.NewBlock();
  ASSERT_EQ(WriteNew(server_.data_port(), block, RandomBytes(1 << 20, 5)), absl::OkStatus());
  ASSERT_EQ(WriteNew(server_.data_port(), other, RandomBytes(1 << 20, 6)), absl::OkStatus());
  std::string object = Stored(&block);
  const auto read_at = [&](uint64_t offset) {
    transfer::ReadBlock request = ReadRequest(block, offset, 512);
    request.send_checksums = false;
    DataClient client(server_.data_port());
    return ReadRange(request, &client);
  };
  // From then on, the server keeps the checksums, and does not read the footer again.
  for (uint64_t i = 1; i <= 3; ++i) ASSERT_TRUE(read_at(i << 17).ok());

  const std::string path =
      "/bucket/dir/" + server_.ObjectName(block.id, block.object.volume, block.object.stamp);
  object[4 << 17] ^= 1;
  service_.Put(path, object);
  EXPECT_TRUE(read_at(4 << 17).value_or("") == object.substr(4 << 17, 512));
  service_.Put(path, Stored(&other));
  EXPECT_FALSE(read_at(5 << 17).ok());
}

// The key lost its rights for a moment.
TEST_F(BucketTest, ARefusedUpload) {
  ClientBlock block = server_.NewBlock();
  service_.Refuse("PUT /bucket/dir", 403, "AccessDenied");
  EXPECT_TRUE(absl::IsAborted(WriteNew(server_.data_port(), block, "some bytes")));
  EXPECT_EQ(Read(block, 0, 10), "some bytes");
  block.bytes = 10;
  BlockWriting again(server_.data_port(), WriteRequest(block, WriteStage::kCloseRecovery));
  EXPECT_EQ(again.Begin(), absl::OkStatus());
  EXPECT_EQ(Stored(&block).substr(0, 10), "some bytes");
}

}  // namespace
}  // namespace jfs::data_server
