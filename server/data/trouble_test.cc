#include <filesystem>
#include <fstream>
#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/concat.h"
#include "os/testing/eventually.h"
#include "server/data/testing/block_client.h"
#include "server/data/testing/server_test.h"

// Masters, stores and disks that fail in the middle of a write. The writer gets an error, and can
// finish its block later: nothing that was acknowledged is lost.
namespace jfs::data_server {
namespace {

using testing::HasSubstr;
using transfer::WriteStage;

class TroubleTest : public ServerTest {
 protected:
  // Writes a block, whose end fails. Changes *block as the masters do for the next attempt.
  static void FailToWrite(uint16_t port, const std::string& data, ClientBlock* block) {
    BlockWriting writing(port, WriteRequest(*block, WriteStage::kCreate));
    ASSERT_EQ(writing.Begin(), absl::OkStatus());
    ASSERT_EQ(writing.WriteAll(data, 64512), absl::OkStatus());
    const absl::Status refused = writing.Finish();
    ASSERT_TRUE(absl::IsAborted(refused)) << refused;
    block->bytes = data.size();
  }
  // Ends a block whose bytes are all there.
  static absl::Status Close(uint16_t port, ClientBlock* block) {
    transfer::WriteBlock request = WriteRequest(*block, WriteStage::kCloseRecovery);
    RaiseStamp(block, &request);
    return BlockWriting(port, request).Begin();
  }
};

TEST_F(TroubleTest, MastersThatRefuseTheEnd) {
  const std::string data = RandomBytes(1300, 1);
  ClientBlock block = NewBlock();
  server().masters().Refuse("storeBlock", "no");
  FailToWrite(port(), data, &block);
  EXPECT_TRUE(Read(block, 0, 1300) == data);
  EXPECT_THAT(MessageOf(Close(port(), &block)), HasSubstr("no"));
  server().masters().Allow("storeBlock");
  EXPECT_EQ(Close(port(), &block), absl::OkStatus());
  EXPECT_TRUE(Stored(block) == data);
  // The objects of the attempts before are useless, but they must not have changed: the masters may
  // have one of them, if only their answer was lost.
  const uint64_t last = Refreshed(block).object.stamp;
  for (const uint64_t stamp : {last - 1, last - 2}) {
    ns::Object object = Refreshed(block).object;
    object.stamp = stamp;
    const auto older = server().ReadObject(block.id, object);
    EXPECT_TRUE(older.ok()) << older.status();
  }
}

// If one of these heartbeats failed, Hadoop's client would drop the first packet of its next block.
TEST_F(TroubleTest, AWriterMaySendHeartbeatsAfterASlowEnd) {
  const ClientBlock block = NewBlock();
  BlockWriting writing(port(), WriteRequest(block, WriteStage::kCreate));
  ASSERT_EQ(writing.Begin(), absl::OkStatus());
  ASSERT_EQ(writing.Write("bytes"), absl::OkStatus());
  const auto heartbeat = [&] { return writing.Send({.sequence = blocks::kHeartbeatSequence}, ""); };
  const size_t calls = server().masters().calls("storeBlock");
  server().masters().Hold("storeBlock");
  ASSERT_EQ(writing.Send({.offset = 5, .sequence = 1, .last = true}, ""), absl::OkStatus());
  ASSERT_TRUE(Eventually([&] { return server().masters().calls("storeBlock") > calls; }));
  EXPECT_EQ(heartbeat(), absl::OkStatus());
  server().masters().Allow("storeBlock");
  EXPECT_EQ(writing.AwaitAck(1), absl::OkStatus());
  EXPECT_EQ(writing.connection().ReadToEnd().status(), absl::OkStatus());
  for (int i = 0; i < 100; ++i) ASSERT_EQ(heartbeat(), absl::OkStatus());
  EXPECT_EQ(Stored(block), "bytes");
}

TEST_F(TroubleTest, AStoreThatFails) {
  const std::string data = RandomBytes(1300, 1);
  // Folders of the store are missing, and files are in their places.
  const std::string store = std::filesystem::path(server().ObjectPath(0, 7, 0)).parent_path();
  const std::string folders = std::filesystem::path(store).parent_path();
  std::filesystem::rename(folders, folders + "-away");
  std::ofstream(folders) << "not a folder";
  ClientBlock block = NewBlock();
  FailToWrite(port(), data, &block);
  EXPECT_THAT(MessageOf(Close(port(), &block)), HasSubstr(folders));
  EXPECT_TRUE(Read(block, 0, 1300) == data);
  std::filesystem::remove(folders);
  std::filesystem::rename(folders + "-away", folders);
  EXPECT_EQ(Close(port(), &block), absl::OkStatus());
  EXPECT_TRUE(Stored(block) == data);
}

// A large block goes to the store while it is written. That needs a number from the masters, but
// the packets do not.
TEST_F(TroubleTest, MastersThatAreAwayDuringTheWrite) {
  TestServer server;
  server.masters().Refuse("reserveStamps", "away");
  ASSERT_EQ(server.Serve(), absl::OkStatus());
  const std::string data = RandomBytes(10 << 20, 1);
  ClientBlock block = server.NewBlock();
  FailToWrite(server.data_port(), data, &block);
  server.masters().Allow("reserveStamps");
  EXPECT_EQ(Close(server.data_port(), &block), absl::OkStatus());
  const auto stored = server.FindStored(block);
  ASSERT_TRUE(stored.ok()) << stored.status();
  EXPECT_TRUE(stored->data == data);
}

TEST_F(TroubleTest, FullDisks) {
  TestServer server;
  server.config().node.reserve_bytes = uint64_t{1} << 60;
  ASSERT_EQ(server.Serve(), absl::OkStatus());
  BlockWriting writing(server.data_port(), WriteRequest(server.NewBlock(), WriteStage::kCreate));
  EXPECT_THAT(MessageOf(writing.Begin()), HasSubstr("storage.disk.reserve-bytes"));
  EXPECT_EQ(server.masters().heartbeat(server.id()).value().remaining, 0u);
}

}  // namespace
}  // namespace jfs::data_server
