#include "core/data_node/maintenance/replica_recovery.h"

#include <fcntl.h>
#include <unistd.h>

#include <chrono>
#include <filesystem>
#include <optional>
#include <string>
#include <thread>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/concat.h"
#include "os/testing/eventually.h"
#include "os/unique_fd.h"
#include "server/data/testing/block_client.h"
#include "server/data/testing/data_client.h"
#include "server/data/testing/staged_writes.h"
#include "server/data/testing/test_server.h"

// What data servers do for the masters: block recovery, cleaning and garbage collection.
namespace jfs::data_server {
namespace {

using testing::HasSubstr;
using transfer::WriteStage;

class ReplicaRecoveryTest : public testing::Test {
 protected:
  ReplicaRecoveryTest() { EXPECT_EQ(server_.Serve(), absl::OkStatus()); }

  // Writes a new block, and leaves it before its end.
  ClientBlock Leave(const std::string& data) {
    const ClientBlock block = server_.NewBlock();
    BlockWriting writing(server_.data_port(), WriteRequest(block, WriteStage::kCreate));
    EXPECT_EQ(writing.Begin(), absl::OkStatus());
    EXPECT_EQ(writing.Write(data), absl::OkStatus());
    return block;
  }
  // Waits for the end of a recovery. Returns the data that the file has then, or nothing if the
  // server had nothing that was not stored.
  std::optional<std::string> Recovered(const ClientBlock& block) {
    EXPECT_TRUE(Eventually([&] { return server_.masters().recovered(block.id).has_value(); }));
    const auto report = server_.masters().recovered(block.id);
    if (!report.has_value() || !report->object.exists()) return std::nullopt;
    EXPECT_EQ(report->file_id, block.file_id);
    EXPECT_NE(report->generation_stamp, 0u) << "the masters could not refuse a late report";
    const auto stored = server_.ReadObject(block.id, report->object);
    return stored.ok() ? stored->data : stored.status().ToString();
  }

  TestServer server_;
};

// ---- Blocks whose writers have lost their files ----

TEST_F(ReplicaRecoveryTest, StoresWhatTheWriterHasLeft) {
  const std::string data = RandomBytes(1300, 1);
  const ClientBlock left = Leave(data), empty = Leave(""), unknown = server_.NewBlock();
  // This writer is still there, and sends a heartbeat now and then.
  const ClientBlock held = server_.NewBlock();
  BlockWriting writing(server_.data_port(), WriteRequest(held, WriteStage::kCreate));
  ASSERT_EQ(writing.Begin(), absl::OkStatus());
  ASSERT_EQ(writing.Write("held"), absl::OkStatus());
  for (const ClientBlock& block : {left, empty, unknown, held}) {
    server_.Recover(block);
  }
  EXPECT_EQ(Recovered(left), data);
  EXPECT_EQ(Recovered(empty), std::nullopt);
  EXPECT_EQ(Recovered(unknown), std::nullopt);
  EXPECT_EQ(Recovered(held), "held");
  EXPECT_TRUE(writing.connection().ReadToEnd().ok());
  // Nobody can go on with these blocks.
  for (const ClientBlock& block : {left, held}) {
    BlockWriting late(server_.data_port(), WriteRequest(block, WriteStage::kStreamingRecovery));
    EXPECT_TRUE(absl::IsFailedPrecondition(late.Begin()));
  }
}

// The disk can keep the checksum of the last chunk, and lose bytes that it covers.
TEST_F(ReplicaRecoveryTest, AfterAPowerCutTheChecksumsFitTheBytes) {
  const std::string data = RandomBytes(700, 1);
  const ClientBlock block = server_.NewBlock();
  {
    BlockWriting writing(server_.data_port(), WriteRequest(block, WriteStage::kCreate));
    ASSERT_EQ(writing.Begin(), absl::OkStatus());
    ASSERT_EQ(writing.Write(data.substr(0, 600), /*sync=*/true), absl::OkStatus());
    ASSERT_EQ(writing.Write(data.substr(600)), absl::OkStatus());
  }
  server_.Kill();
  std::filesystem::resize_file(server_.ReplicaPath(block), 600);
  ASSERT_EQ(server_.Serve(), absl::OkStatus());
  server_.Recover(block);
  EXPECT_EQ(Recovered(block), data.substr(0, 600));
}

// The disk has changed bytes that were synced.
TEST_F(ReplicaRecoveryTest, ACorruptReplicaDoesNotReplaceAGoodOne) {
  TestServer other(&server_);
  ASSERT_EQ(other.Serve(), absl::OkStatus());
  const std::string data = RandomBytes(3000, 1);
  const ClientBlock two = server_.NewBlock(), alone = server_.NewBlock();
  for (const auto& [server, block] : {std::pair(&server_, two), {&other, two}, {&server_, alone}}) {
    transfer::WriteBlock request = WriteRequest(block, WriteStage::kCreate);
    request.target_id = server->id();
    BlockWriting writing(server->data_port(), request);
    ASSERT_EQ(writing.Begin(), absl::OkStatus());
    ASSERT_EQ(writing.Write(data, /*sync=*/true), absl::OkStatus());
  }
  for (const ClientBlock& block : {two, alone}) FlipByte(server_.ReplicaPath(block), 1100);
  server_.Recover(two, Concat(server_.id(), ",", other.id()));
  EXPECT_EQ(Recovered(two), data);
  EXPECT_FALSE(server_.masters().recovered(two.id).value().forced);

  // Nobody else has this one. The bytes behind the corruption are kept for an operator.
  server_.Recover(alone);
  EXPECT_EQ(Recovered(alone), data.substr(0, 1024));
  EXPECT_TRUE(server_.masters().recovered(alone.id).value().forced);
  EXPECT_FALSE(std::filesystem::is_empty(server_.staging_path() + "/lost+found"));
}

// A recovery has closed the file without this server.
TEST_F(ReplicaRecoveryTest, ALateReplicaGoesToLostAndFound) {
  const ClientBlock late = Leave("acknowledged"), deleted = Leave("deleted"), open = Leave("open");
  server_.Kill();
  server_.masters().SetBlock(
      {.file_id = late.file_id, .block = {.id = late.id}, .forced_stamp = late.generation_stamp});
  server_.masters().SetBlock({.block = {.id = deleted.id}});
  server_.config().node.cleanup_interval = 50 * kMillisecond;
  ASSERT_EQ(server_.Serve(), absl::OkStatus());
  EXPECT_TRUE(Eventually([&] {
    const blocks::DataServerInfo heartbeat = server_.masters().heartbeat(server_.id()).value();
    return heartbeat.lost_and_found == 1 && heartbeat.open_blocks == 1;
  }));
  EXPECT_TRUE(std::filesystem::exists(server_.ReplicaPath(open)));
}

class UnreadableReplicaTest : public ReplicaRecoveryTest {
 protected:
  UnreadableReplicaTest() {
    server_.Kill();
    server_.config().node.cleanup_interval = 50 * kMillisecond;
    server_.masters().StartMirror();
    EXPECT_EQ(server_.Serve(), absl::OkStatus());
    block_ = Leave("acknowledged");
    path_ = server_.ReplicaPath(block_);
  }

  void ExpectQuarantineAfterDeletion() {
    server_.masters().SetBlock({.block = {.id = block_.id}});
    EXPECT_TRUE(Eventually([&] { return !std::filesystem::exists(path_); }));
    EXPECT_TRUE(
        Eventually([&] { return server_.masters().heartbeat(server_.id())->lost_and_found == 1; }));
  }

  ClientBlock block_;
  std::string path_;
};

TEST_F(UnreadableReplicaTest, ItIsKeptAlthoughARestartHasForgottenItsLength) {
  server_.Kill();
  ASSERT_EQ(server_.Serve(), absl::OkStatus());
  const auto sums = std::filesystem::path(path_).replace_extension(".sums");
  ASSERT_TRUE(std::filesystem::remove(sums));
  std::filesystem::create_directory(sums);
  ExpectQuarantineAfterDeletion();
}

TEST_F(UnreadableReplicaTest, ItIsNotUploadedForever) {
  // Reads through the server's descriptor fail. A second link makes it copy the file through that
  // descriptor, instead of opening it again.
  std::filesystem::create_hard_link(path_, path_ + ".link");
  const os::UniqueFd unreadable(open(path_.c_str(), O_WRONLY | O_CLOEXEC));
  for (const auto& link : std::filesystem::directory_iterator("/proc/self/fd")) {
    std::error_code closed;
    if (std::filesystem::equivalent(link, path_, closed))
      dup2(unreadable.get(), std::stoi(link.path().filename()));
  }
  ExpectQuarantineAfterDeletion();
}

// Their position has not fallen, and they deny the block before the server's next refresh.
TEST_F(ReplicaRecoveryTest, MastersThatWereJustRolledBackCostNoReplica) {
  const ClientBlock block = Leave("acknowledged");
  const std::string path = server_.ReplicaPath(block);
  FakeMasters& masters = server_.masters();
  server_.Kill();
  masters.SetLastStamp(9000);
  server_.config().node.cleanup_interval = 50 * kMillisecond;
  ASSERT_EQ(server_.Serve(), absl::OkStatus());

  masters.Hold("listVolumes");
  masters.SetLastStamp(8000);
  masters.SetBlock({.block = {.id = block.id}});
  // Time for a wrong removal. A slow machine makes the test weaker, not wrong.
  std::this_thread::sleep_for(std::chrono::milliseconds(200));
  masters.Allow("listVolumes");
  const size_t asked = masters.calls("findBlock");
  EXPECT_TRUE(Eventually([&] { return masters.calls("findBlock") >= asked + 2; }));
  EXPECT_TRUE(std::filesystem::exists(path));

  masters.SetLastStamp(9000);
  EXPECT_TRUE(Eventually([&] { return !std::filesystem::exists(path); }));
}

// This server was lost while it wrote the block, and the writer went on with another one. Then an
// append named this server again, but its client died before it came here.
TEST_F(ReplicaRecoveryTest, AnOldCopyIsNotTheBlock) {
  ClientBlock block = Leave("old bytes");
  server_.StoreElsewhere("old bytes, and new ones", &block);
  server_.Reopen(&block);
  server_.Recover(block);
  EXPECT_EQ(Recovered(block), std::nullopt);
}

// A concat can give the block to another file.
TEST_F(ReplicaRecoveryTest, TheMastersKnowToWhichFileABlockBelongs) {
  ClientBlock block = Leave("some bytes");
  ++block.file_id;
  server_.Recover(block);
  EXPECT_EQ(Recovered(block), "some bytes") << "the report names the new file";
}

// The masters do not answer at first, or refuse. The block must stay until they do.
TEST_F(ReplicaRecoveryTest, TriesAgainUntilTheMastersAgree) {
  const ClientBlock block = Leave("some bytes");
  server_.masters().Refuse("endBlockRecovery", "not yet");
  server_.Recover(block);
  ASSERT_TRUE(Eventually([&] { return server_.masters().calls("endBlockRecovery") > 0; }));
  server_.masters().Allow("endBlockRecovery");
  EXPECT_EQ(Recovered(block), "some bytes");
}

// An append to a block that was cut by more than half begins with a copy of the rest. If that
// fails, the copy has fewer bytes than the file. It must never replace the stored block.
TEST_F(ReplicaRecoveryTest, AnIncompleteCopyIsNotTheBlock) {
  const std::string data = RandomBytes(7 << 20, 1);
  ClientBlock block = server_.NewBlock();
  server_.StoreElsewhere(data, &block);
  block.bytes = 3 << 20;
  const std::string path = server_.ObjectPath(block.id, block.object.volume, block.object.stamp);
  FlipByte(path, 5 << 19);
  server_.Reopen(&block);
  const absl::Status refused =
      BlockWriting(server_.data_port(), WriteRequest(block, WriteStage::kAppend)).Begin();
  EXPECT_THAT(MessageOf(refused), HasSubstr("corrupt"));

  ASSERT_EQ(server_.Serve(), absl::OkStatus());
  server_.Recover(block);
  EXPECT_EQ(Recovered(block), std::nullopt);

  // Somebody repairs the object.
  FlipByte(path, 5 << 19);
  server_.Reopen(&block);
  BlockWriting writing(server_.data_port(), WriteRequest(block, WriteStage::kAppend));
  ASSERT_EQ(writing.Begin(), absl::OkStatus());
}

// ---- Objects that no block needs ----

TEST_F(ReplicaRecoveryTest, DeletesDeadObjects) {
  ClientBlock dead = server_.NewBlock(), living = server_.NewBlock();
  server_.StoreElsewhere("dead", &dead);
  server_.StoreElsewhere("living", &living);
  const std::string path = server_.ObjectPath(dead.id, dead.object.volume, dead.object.stamp);
  ASSERT_TRUE(std::filesystem::exists(path));
  // Nobody here knows the volume of this one. It must not be forgotten, nor hide the others.
  server_.masters().AddGarbage(dead.id, {.volume = 99, .stamp = 1});
  // This one is deleted already: the last server has ended before it could say so.
  server_.masters().AddGarbage(dead.id, {.volume = dead.object.volume, .stamp = 2});
  server_.masters().AddGarbage(dead.id, dead.object);
  EXPECT_TRUE(Eventually([&] { return server_.masters().garbage() == 1; }));
  EXPECT_FALSE(std::filesystem::exists(path));
  DataClient client(server_.data_port());
  EXPECT_EQ(*ReadRange(ReadRequest(living, 0, 6), &client), "living");
}

TEST_F(ReplicaRecoveryTest, AnObjectThatAReaderMissesIsMarked) {
  ClientBlock block = server_.NewBlock();
  server_.StoreElsewhere("lost", &block);
  std::filesystem::remove(server_.ObjectPath(block.id, block.object.volume, block.object.stamp));
  DataClient client(server_.data_port());
  EXPECT_THAT(MessageOf(ReadRange(ReadRequest(block, 0, 4), &client).status()),
              HasSubstr("is missing from"));
  EXPECT_TRUE(Eventually([&] { return server_.masters().calls("markBlock") > 0; }));
}

}  // namespace
}  // namespace jfs::data_server
