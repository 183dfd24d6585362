#include <filesystem>
#include <fstream>
#include <string>
#include <thread>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/concat.h"
#include "os/testing/eventually.h"
#include "server/data/testing/block_client.h"
#include "server/data/testing/captured_log.h"
#include "server/data/testing/staged_writes.h"
#include "server/data/testing/test_server.h"

// Data servers that end, start again, or cannot start.
namespace jfs::data_server {
namespace {

using testing::Contains;
using testing::HasSubstr;
using transfer::TransferStatus;
using transfer::WriteStage;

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
  // Waits until /health has this text.
  testing::AssertionResult HealthSays(std::string_view text) const {
    std::string page;
    if (Eventually(
            [&] { return (page = server_.Page("/health")).find(text) != std::string::npos; })) {
      return testing::AssertionSuccess();
    }
    return testing::AssertionFailure() << page;
  }

  TestServer server_;
};

// ---- In the middle of a write ----

// Java clients wait for the server if they get the notice. Otherwise the write fails.
TEST_F(RestartTest, WritersAreToldAndGoOn) {
  ASSERT_EQ(server_.Serve(), absl::OkStatus());
  const std::string data = RandomBytes(3000, 1);
  ClientBlock block = server_.NewBlock();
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
  transfer::WriteBlock request = WriteRequest(block, WriteStage::kStreamingRecovery);
  RaiseStamp(&block, &request);
  BlockWriting second(server_.data_port(), request);
  ASSERT_EQ(second.Begin(), absl::OkStatus());
  server_.masters().UpdatePipeline(block.id, block.generation_stamp, server_.id());
  ASSERT_EQ(second.Write(data.substr(700)), absl::OkStatus());
  ASSERT_EQ(second.Finish(), absl::OkStatus());
  EXPECT_TRUE(Stored(block) == data);
}

TEST_F(RestartTest, ABlockThatIsBeingStoredIsFinishedFirst) {
  ASSERT_EQ(server_.Serve(), absl::OkStatus());
  const ClientBlock block = server_.NewBlock();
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

// Earlier builds left no id of the cluster, and did not bind volumes to namespaces.
TEST_F(RestartTest, GoesOnWithTheDirectoryOfAnEarlierBuild) {
  ASSERT_EQ(server_.Serve(), absl::OkStatus());
  const std::string id = server_.id();
  ClientBlock block = server_.NewBlock();
  Leave(&block, "some");
  server_.Kill();
  ASSERT_TRUE(std::filesystem::remove(server_.staging_path() + "/cluster-id"));
  std::filesystem::remove(server_.staging_path() + "/scrub-progress");
  std::vector<ns::VolumeInfo> volumes = server_.masters().volumes();
  volumes[0].namespaces.clear();
  server_.masters().SetVolumes(volumes);

  ASSERT_EQ(server_.Serve(), absl::OkStatus());
  EXPECT_EQ(server_.id(), id);
  EXPECT_EQ(server_.masters().volumes().size(), 1u);
  BlockWriting second(server_.data_port(), WriteRequest(block, WriteStage::kStreamingRecovery));
  ASSERT_EQ(second.Begin(), absl::OkStatus());
  ASSERT_EQ(second.Write(" bytes"), absl::OkStatus());
  ASSERT_EQ(second.Finish(), absl::OkStatus());
  EXPECT_EQ(Stored(block), "some bytes");
}

// The masters have renamed the namespace, and nobody has changed this configuration yet.
TEST_F(RestartTest, AnOldNameOfTheNamespaceIsGoodEnough) {
  server_.config().namespaces[0].name = FakeMasters::kFormerName;
  ASSERT_EQ(server_.Serve(), absl::OkStatus());
  ClientBlock block = server_.NewBlock();
  Leave(&block, "some bytes");
  BlockWriting writing(server_.data_port(), WriteRequest(block, WriteStage::kStreamingRecovery));
  ASSERT_EQ(writing.Begin(), absl::OkStatus());
  ASSERT_EQ(writing.Finish(), absl::OkStatus());
  EXPECT_EQ(Stored(block), "some bytes");
}

TEST_F(RestartTest, AClientThatDoesNotReadDoesNotHoldTheServer) {
  ASSERT_EQ(server_.Serve(), absl::OkStatus());
  ClientBlock block = server_.NewBlock();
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
  ClientBlock block = server_.NewBlock();
  const std::string data(24 << 20, 'x');
  server_.StoreElsewhere(data, &block);
  DataClient client(server_.data_port());
  ASSERT_TRUE(client.Begin(ReadRequest(block, 0, data.size())).ok());
  const net::HostPort address{.host = "127.0.0.1", .port = server_.data_port()};
  server_.BeginStop();
  ASSERT_TRUE(Eventually([&] { return !transfer::Connection::Open(address, 30 * kSecond).ok(); }));
  const auto rest = client.ReadToEnd();
  ASSERT_TRUE(rest.ok()) << rest.status();
  EXPECT_LT(rest->size(), data.size());
}

// Their position has not fallen, and they deny the block.
TEST_F(RestartTest, MastersThatWereRolledBackDoNotMakeADiskExpendable) {
  const CapturedLog log;
  server_.masters().SetLastStamp(9000);
  ASSERT_EQ(server_.Serve(), absl::OkStatus());
  ClientBlock block = server_.NewBlock();
  Leave(&block, "acknowledged");
  server_.masters().SetLastStamp(8000);
  server_.masters().SetBlock({.block = {.id = block.id}, .open = true});
  server_.Stop();
  EXPECT_THAT(log.lines(), Contains(AllOf(HasSubstr("keep the disks"),
                                          HasSubstr("the masters have gone back"))));
}

// ---- At the start ----

TEST_F(RestartTest, WaitsForTheMasters) {
  server_.masters().Hold("listVolumes");
  ASSERT_EQ(server_.Start(), absl::OkStatus());
  EXPECT_THAT(MessageOf(WriteNew(server_.data_port(), {.id = 1}, "")), HasSubstr("is not ready"));
  EXPECT_THAT(server_.Page("/health"), HasSubstr(" 503 "));
  EXPECT_THAT(server_.Page("/health"), HasSubstr("no master has answered yet"));
  server_.masters().Allow("listVolumes");
  EXPECT_TRUE(HealthSays(" 200 "));
  EXPECT_EQ(WriteNew(server_.data_port(), server_.NewBlock(), "some bytes"), absl::OkStatus());
  const blocks::DataServerInfo heartbeat = server_.masters().heartbeat(server_.id()).value();
  EXPECT_EQ(heartbeat.data_port, server_.data_port());
  EXPECT_EQ(heartbeat.host_name, "box");
  server_.Stop();
  EXPECT_FALSE(server_.masters().heartbeat(server_.id()).has_value());
}

TEST_F(RestartTest, MastersOfAnotherClusterAreNotServed) {
  ASSERT_EQ(server_.Serve(), absl::OkStatus());
  server_.Stop();
  server_.masters().SetVolumes({});
  ASSERT_EQ(server_.Start(), absl::OkStatus());
  EXPECT_TRUE(HealthSays("but the masters to a cluster without data"));
  EXPECT_THAT(server_.masters().volumes(), testing::IsEmpty());
}

TEST_F(RestartTest, HealthShowsAStoreThatIsAway) {
  ASSERT_EQ(server_.Serve(), absl::OkStatus());
  ASSERT_TRUE(HealthSays(" 200 "));
  const std::filesystem::path volume =
      std::filesystem::path(server_.ObjectPath(0, FakeMasters::kFirstVolume, 0))
          .parent_path()
          .parent_path();
  const std::string away = server_.store_path() + "-away";
  // Not the whole folder, which a write that is under way would create again.
  std::filesystem::rename(volume / "volume", away);
  EXPECT_TRUE(HealthSays(" 503 "));
  EXPECT_TRUE(HealthSays(server_.store_path()));
  std::filesystem::rename(away, volume / "volume");
  EXPECT_TRUE(HealthSays(" 200 "));
}

// An unmounted disk looks like an empty store.
TEST_F(RestartTest, AnEmptyStoreIsNotTheOldOne) {
  ASSERT_EQ(server_.Serve(), absl::OkStatus());
  server_.Stop();
  std::filesystem::remove_all(server_.store_path());
  EXPECT_THAT(MessageOf(server_.Start()), HasSubstr(server_.store_path()));
  std::filesystem::create_directory(server_.store_path());
  ASSERT_EQ(server_.Start(), absl::OkStatus());
  EXPECT_TRUE(HealthSays("lacks the files"));
  EXPECT_FALSE(WriteNew(server_.data_port(), server_.NewBlock(), "some bytes").ok());
}

TEST_F(RestartTest, WarnsOfAStagingDirectoryThatMayHaveLostItsMount) {
  const CapturedLog log;
  const auto warning = Contains(HasSubstr("check that it is mounted"));
  ASSERT_EQ(server_.Serve(), absl::OkStatus());
  server_.Stop();
  const std::string empty = server_.staging_path() + "-2";
  server_.config().staging_dirs.push_back(empty);
  ASSERT_EQ(server_.Serve(), absl::OkStatus());
  server_.Stop();
  EXPECT_THAT(log.lines(), Contains(HasSubstr("failed disk " + empty)));
  EXPECT_THAT(log.lines(), Not(warning));
  std::filesystem::create_directory(empty);
  ASSERT_EQ(server_.Serve(), absl::OkStatus());
  server_.Stop();
  EXPECT_THAT(log.lines(), warning);
  EXPECT_THAT(log.lines(), Contains(HasSubstr(empty + " has no server-id")));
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
