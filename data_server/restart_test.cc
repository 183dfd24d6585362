#include <filesystem>
#include <fstream>
#include <string>
#include <thread>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/concat.h"
#include "data_server/testing/block_client.h"
#include "data_server/testing/staged_writes.h"
#include "data_server/testing/test_server.h"
#include "net/testing/patience.h"

// Data servers that end, start again, or cannot start.
namespace jfs::data_server {
namespace {

using net::data::TransferStatus;
using net::data::WriteStage;
using testing::HasSubstr;

class RestartTest : public testing::Test {
 protected:
  std::string Stored(const ClientBlock& block) {
    const auto stored = server_.FindStored(block);
    return stored.ok() ? stored->data : stored.status().ToString();
  }
  // Writes a new block, and leaves it before its end.
  void Leave(ClientBlock* block, const std::string& data) const {
    BlockWriting writing(server_.data_port(), WriteRequest(*block, WriteStage::kCreate));
    ASSERT_EQ(writing.Begin(), absl::OkStatus());
    ASSERT_EQ(writing.Write(data), absl::OkStatus());
    block->bytes = data.size();
  }

  TestServer server_;
};

// ---- In the middle of a write ----

// Java clients wait for the server if they get the notice. Otherwise the write fails.
TEST_F(RestartTest, WritersAreToldAndGoOn) {
  ASSERT_EQ(server_.Serve(), absl::OkStatus());
  const std::string data = RandomBytes(3000, 1);
  ClientBlock block = NewBlock();
  BlockWriting first(server_.data_port(), WriteRequest(block, WriteStage::kCreate));
  ASSERT_EQ(first.Begin(), absl::OkStatus());
  ASSERT_EQ(first.Write(data.substr(0, 700)), absl::OkStatus());
  server_.BeginStop();
  const auto notice = first.connection().ReadAck();
  ASSERT_TRUE(notice.ok()) << notice.status();
  EXPECT_EQ(notice->sequence, -2);
  EXPECT_THAT(notice->replies, testing::ElementsAre(TransferStatus::kRestart));
  EXPECT_TRUE(first.connection().ReadToEnd().ok());
  first.connection().Close();
  server_.Stop();

  ASSERT_EQ(server_.Serve(), absl::OkStatus());
  block.bytes = 700;
  net::data::WriteBlock request = WriteRequest(block, WriteStage::kStreamingRecovery);
  request.latest_generation_stamp = ++block.generation_stamp;
  BlockWriting second(server_.data_port(), request);
  ASSERT_EQ(second.Begin(), absl::OkStatus());
  ASSERT_EQ(second.Write(data.substr(700)), absl::OkStatus());
  ASSERT_EQ(second.Finish(), absl::OkStatus());
  EXPECT_TRUE(Stored(block) == data);
}

TEST_F(RestartTest, ABlockThatIsBeingStoredIsFinishedFirst) {
  ASSERT_EQ(server_.Serve(), absl::OkStatus());
  const ClientBlock block = NewBlock();
  BlockWriting writing(server_.data_port(), WriteRequest(block, WriteStage::kCreate));
  ASSERT_EQ(writing.Begin(), absl::OkStatus());
  ASSERT_EQ(writing.Write("some bytes"), absl::OkStatus());
  server_.masters().Hold("storeBlock");
  ASSERT_EQ(writing.Send({.offset = 10, .sequence = 1, .last = true}, ""), absl::OkStatus());
  ASSERT_TRUE(Eventually([&] { return server_.masters().calls("storeBlock") > 0; }));
  server_.BeginStop();
  server_.masters().Allow("storeBlock");
  EXPECT_EQ(writing.AwaitAck(1), absl::OkStatus());
  EXPECT_EQ(Stored(block), "some bytes");
}

// A killed process leaves its files as they are at that moment. All that was acknowledged is there.
TEST_F(RestartTest, NothingAcknowledgedIsLostWithTheProcess) {
  ASSERT_EQ(server_.Serve(), absl::OkStatus());
  const std::string data = RandomBytes(3000, 1);
  ClientBlock block = NewBlock();
  BlockWriting first(server_.data_port(), WriteRequest(block, WriteStage::kCreate));
  ASSERT_EQ(first.Begin(), absl::OkStatus());
  for (size_t at = 0; at < 1300; at += 100) {
    ASSERT_EQ(first.Write(data.substr(at, 100)), absl::OkStatus());
  }
  TestServer next;
  std::filesystem::copy(server_.staging_path(), next.staging_path());
  const std::string staging = next.staging_path();
  next.config() = server_.config();
  next.config().staging_dirs = {staging};
  ASSERT_EQ(next.Serve(), absl::OkStatus());
  block.bytes = 1300;
  BlockWriting second(next.data_port(), WriteRequest(block, WriteStage::kStreamingRecovery));
  ASSERT_EQ(second.Begin(), absl::OkStatus());
  ASSERT_EQ(second.Write(data.substr(1300)), absl::OkStatus());
  ASSERT_EQ(second.Finish(), absl::OkStatus());
  EXPECT_TRUE(Stored(block) == data);
}

// The administrator has changed the address of the store while a block was being written.
TEST_F(RestartTest, ABlockGoesToTheStoreOfTheDay) {
  ASSERT_EQ(server_.Serve(), absl::OkStatus());
  ClientBlock block = NewBlock(), lost = NewBlock();
  Leave(&block, "some bytes");
  Leave(&lost, "lost bytes");
  server_.Stop();
  server_.masters().Recover(lost.file_id, lost.id, lost.generation_stamp);
  const std::string store = server_.store_path() + "2";
  std::filesystem::create_directory(store);
  server_.config().namespaces[0].uri = "file://" + store;
  ASSERT_EQ(server_.Serve(), absl::OkStatus());
  BlockWriting writing(server_.data_port(), WriteRequest(block, WriteStage::kStreamingRecovery));
  ASSERT_EQ(writing.Begin(), absl::OkStatus());
  ASSERT_EQ(writing.Finish(), absl::OkStatus());
  EXPECT_EQ(Stored(block), "some bytes");
  // The writer of this one does not come back.
  ASSERT_TRUE(Eventually([&] { return server_.masters().recovered(lost.id).has_value(); }));
  const auto stored = server_.ReadObject(lost.id, server_.masters().recovered(lost.id)->object());
  EXPECT_TRUE(stored.ok() && stored->data == "lost bytes") << stored.status();
}

// The masters have renamed the namespace, and nobody has changed this configuration yet.
TEST_F(RestartTest, AnOldNameOfTheNamespaceIsGoodEnough) {
  server_.config().namespaces[0].name = FakeMasters::kFormerName;
  ASSERT_EQ(server_.Serve(), absl::OkStatus());
  ClientBlock block = NewBlock();
  Leave(&block, "some bytes");
  BlockWriting writing(server_.data_port(), WriteRequest(block, WriteStage::kStreamingRecovery));
  ASSERT_EQ(writing.Begin(), absl::OkStatus());
  ASSERT_EQ(writing.Finish(), absl::OkStatus());
  EXPECT_EQ(Stored(block), "some bytes");
}

TEST_F(RestartTest, AClientThatDoesNotReadDoesNotHoldTheServer) {
  ASSERT_EQ(server_.Serve(), absl::OkStatus());
  ClientBlock block = NewBlock();
  const std::string data(24 << 20, 'x');
  server_.StoreElsewhere(data, &block);
  DataClient client(server_.data_port());
  ASSERT_TRUE(client.Begin(ReadRequest(block, 0, data.size())).ok());
  server_.BeginStop();
  std::atomic<bool> ended = false;
  std::thread stopping([&] {
    server_.Stop();
    ended = true;
  });
  EXPECT_TRUE(Eventually([&] { return ended.load(); }));
  client.Close();
  stopping.join();
}

// While a server ends, nobody else can use it. So one client with a large block must not delay
// that.
TEST_F(RestartTest, AReaderDoesNotGetItsWholeBlockFirst) {
  ASSERT_EQ(server_.Serve(), absl::OkStatus());
  ClientBlock block = NewBlock();
  const std::string data(24 << 20, 'x');
  server_.StoreElsewhere(data, &block);
  DataClient client(server_.data_port());
  ASSERT_TRUE(client.Begin(ReadRequest(block, 0, data.size())).ok());
  const net::HostPort address{.host = "127.0.0.1", .port = server_.data_port()};
  server_.BeginStop();
  ASSERT_TRUE(Eventually([&] { return !net::data::Connection::Open(address, 30 * kSecond).ok(); }));
  const auto rest = client.ReadToEnd();
  ASSERT_TRUE(rest.ok()) << rest.status();
  EXPECT_LT(rest->size(), data.size());
}

// ---- At the start ----

TEST_F(RestartTest, WaitsForTheMasters) {
  server_.masters().Hold("reportDataServer");
  ASSERT_EQ(server_.Start(), absl::OkStatus());
  EXPECT_THAT(MessageOf(server_.TryToWrite()), HasSubstr("has not reached a master yet"));
  EXPECT_THAT(server_.Page("/health"), HasSubstr(" 503 "));
  EXPECT_THAT(server_.Page("/health"), HasSubstr("no master has answered yet"));
  server_.masters().Allow("reportDataServer");
  EXPECT_TRUE(
      Eventually([&] { return server_.Page("/health").find(" 200 ") != std::string::npos; }));
  EXPECT_EQ(WriteNew(server_.data_port(), NewBlock(), "some bytes"), absl::OkStatus());
  EXPECT_EQ(server_.masters().last_report().dataport(), server_.data_port());
  EXPECT_EQ(server_.masters().last_report().hostname(), "box");
  EXPECT_FALSE(server_.masters().last_report().leaving());
  server_.Stop();
  EXPECT_TRUE(server_.masters().last_report().leaving());
}

// An unmounted disk looks like an empty store.
TEST_F(RestartTest, AnEmptyStoreIsNotTheOldOne) {
  ASSERT_EQ(server_.Serve(), absl::OkStatus());
  server_.Stop();
  std::filesystem::remove_all(server_.store_path());
  EXPECT_THAT(MessageOf(server_.Start()), HasSubstr(server_.store_path()));
  std::filesystem::create_directory(server_.store_path());
  ASSERT_EQ(server_.Start(), absl::OkStatus());
  EXPECT_TRUE(Eventually([&] {
    return server_.Page("/health").find("lacks the files") != std::string::npos;
  })) << server_.Page("/health");
  EXPECT_FALSE(WriteNew(server_.data_port(), NewBlock(), "some bytes").ok());
}

TEST_F(RestartTest, TwoServersCannotShareTheirDisks) {
  ASSERT_EQ(server_.Start(), absl::OkStatus());
  TestServer second;
  second.config().staging_dirs = {server_.staging_path()};
  EXPECT_THAT(MessageOf(second.Start()), HasSubstr("in use by another data server"));
}

TEST_F(RestartTest, APortInUseIsNamed) {
  ASSERT_EQ(server_.Start(), absl::OkStatus());
  TestServer second;
  second.config().data_port = server_.data_port();
  EXPECT_THAT(MessageOf(second.Start()), HasSubstr(Concat("127.0.0.1:", server_.data_port())));
}

}  // namespace
}  // namespace jfs::data_server
