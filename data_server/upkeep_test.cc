#include "data_server/upkeep.h"

#include <filesystem>
#include <fstream>
#include <optional>
#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/concat.h"
#include "data_server/testing/block_client.h"
#include "data_server/testing/data_client.h"
#include "data_server/testing/staged_writes.h"
#include "data_server/testing/test_server.h"
#include "net/testing/patience.h"

// What data servers do for the masters.
namespace jfs::data_server {
namespace {

using net::data::WriteStage;
using testing::HasSubstr;

class UpkeepTest : public testing::Test {
 protected:
  UpkeepTest() { EXPECT_EQ(server_.Serve(), absl::OkStatus()); }

  // Writes a new block, and leaves it before its end.
  ClientBlock Leave(const std::string& data) const {
    const ClientBlock block = NewBlock();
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
    if (!report.has_value() || !report->has_object()) return std::nullopt;
    EXPECT_EQ(report->fileid(), block.file_id);
    EXPECT_NE(report->generationstamp(), 0u) << "the masters could not refuse a late report";
    const auto stored = server_.ReadObject(block.id, report->object());
    return stored.ok() ? stored->data : stored.status().ToString();
  }

  TestServer server_;
};

// ---- Blocks whose writers have lost their files ----

TEST_F(UpkeepTest, StoresWhatTheWriterHasLeft) {
  const std::string data = RandomBytes(1300, 1);
  const ClientBlock left = Leave(data), empty = Leave(""), unknown = NewBlock();
  // This writer is still there, and sends a heartbeat now and then.
  const ClientBlock held = NewBlock();
  BlockWriting writing(server_.data_port(), WriteRequest(held, WriteStage::kCreate));
  ASSERT_EQ(writing.Begin(), absl::OkStatus());
  ASSERT_EQ(writing.Write("held"), absl::OkStatus());
  // Another server has written this one, and is gone for good. What is here is from before that.
  ClientBlock old = Leave("old bytes");
  server_.StoreElsewhere("old bytes, and new ones", &old);
  server_.masters().Recover(old.file_id, old.id, old.generation_stamp, "another server");
  for (const ClientBlock& block : {left, empty, unknown, held}) {
    server_.masters().Recover(block.file_id, block.id, block.generation_stamp);
  }
  EXPECT_EQ(Recovered(left), data);
  EXPECT_EQ(Recovered(empty), std::nullopt);
  EXPECT_EQ(Recovered(unknown), std::nullopt);
  EXPECT_EQ(Recovered(held), "held");
  EXPECT_EQ(Recovered(old), std::nullopt);
  EXPECT_TRUE(writing.connection().ReadToEnd().ok());
  // Nobody can go on with these blocks.
  for (const ClientBlock& block : {left, empty, held}) {
    BlockWriting late(server_.data_port(), WriteRequest(block, WriteStage::kStreamingRecovery));
    EXPECT_TRUE(absl::IsFailedPrecondition(late.Begin()));
  }
}

// The disk can keep the checksum of the last chunk, and lose bytes that it covers.
TEST_F(UpkeepTest, AfterAPowerCutTheChecksumsFitTheBytes) {
  const std::string data = RandomBytes(700, 1);
  const ClientBlock block = NewBlock();
  BlockWriting writing(server_.data_port(), WriteRequest(block, WriteStage::kCreate));
  ASSERT_EQ(writing.Begin(), absl::OkStatus());
  ASSERT_EQ(writing.Write(data.substr(0, 600), /*sync=*/true), absl::OkStatus());
  ASSERT_EQ(writing.Write(data.substr(600)), absl::OkStatus());
  server_.Kill();
  for (const auto& file : std::filesystem::directory_iterator(server_.staging_path())) {
    if (file.path().extension() == ".data") std::filesystem::resize_file(file.path(), 600);
  }
  ASSERT_EQ(server_.Serve(), absl::OkStatus());
  server_.masters().Recover(block.file_id, block.id, block.generation_stamp);
  EXPECT_EQ(Recovered(block), data.substr(0, 600));
}

// The disk has changed bytes that were synced. Another server has them, too.
TEST_F(UpkeepTest, ADamagedCopyDoesNotReplaceAGoodOne) {
  const std::string data = RandomBytes(3000, 1);
  const ClientBlock two = NewBlock(), alone = NewBlock();
  for (const ClientBlock& block : {two, alone}) {
    BlockWriting writing(server_.data_port(), WriteRequest(block, WriteStage::kCreate));
    ASSERT_EQ(writing.Begin(), absl::OkStatus());
    ASSERT_EQ(writing.Write(data, /*sync=*/true), absl::OkStatus());
  }
  server_.Kill();
  for (const auto& file : std::filesystem::directory_iterator(server_.staging_path())) {
    if (file.path().extension() != ".data") continue;
    const char wrong = static_cast<char>(data[1100] ^ 1);
    std::fstream(file.path(), std::ios::in | std::ios::out).seekp(1100).put(wrong);
  }
  ASSERT_EQ(server_.Serve(), absl::OkStatus());
  const std::string self = server_.masters().last_report().id();
  server_.masters().Recover(two.file_id, two.id, two.generation_stamp, self + ",other");
  EXPECT_EQ(Recovered(two), std::nullopt);
  // Nobody else has this one.
  server_.masters().Recover(alone.file_id, alone.id, alone.generation_stamp);
  EXPECT_EQ(Recovered(alone), data.substr(0, 1024));
}

// This server was lost while it wrote the block, and the writer went on with another one. Then an
// append named this server again, but its client died before it came here.
TEST_F(UpkeepTest, AnOldCopyIsNotTheBlock) {
  ClientBlock block = Leave("old bytes");
  server_.StoreElsewhere("old bytes, and new ones", &block);
  server_.masters().Recover(block.file_id, block.id, block.generation_stamp);
  EXPECT_EQ(Recovered(block), std::nullopt);
  EXPECT_TRUE(server_.masters().recovered(block.id)->has_server()) << "others may have more";
}

// A concat can give the block to another file.
TEST_F(UpkeepTest, TheMastersKnowToWhichFileABlockBelongs) {
  ClientBlock block = Leave("some bytes");
  ++block.file_id;
  server_.masters().Recover(block.file_id, block.id, block.generation_stamp);
  EXPECT_EQ(Recovered(block), "some bytes") << "the report names the new file";
}

// The masters do not answer at first, or refuse. The block must stay until they do.
TEST_F(UpkeepTest, TriesAgainUntilTheMastersAgree) {
  const ClientBlock block = Leave("some bytes");
  server_.masters().Refuse("endBlockRecovery", "not yet");
  server_.masters().Recover(block.file_id, block.id, block.generation_stamp);
  ASSERT_TRUE(Eventually([&] { return server_.masters().calls("endBlockRecovery") > 0; }));
  server_.masters().Allow("endBlockRecovery");
  EXPECT_EQ(Recovered(block), "some bytes");
}

// An append begins with a copy of the stored block. If that fails, the copy has fewer bytes than
// the file. It must never replace the stored block.
TEST_F(UpkeepTest, AnIncompleteCopyIsNotTheBlock) {
  const std::string data = RandomBytes(3 << 20, 1);
  ClientBlock block = NewBlock();
  server_.StoreElsewhere(data, &block);
  const std::string path = server_.ObjectPath(block.id, block.object.volume, block.object.stamp);
  std::fstream(path, std::ios::in | std::ios::out).seekp(5 << 19).write("damage", 6);
  const absl::Status refused =
      BlockWriting(server_.data_port(), WriteRequest(block, WriteStage::kAppend)).Begin();
  EXPECT_THAT(MessageOf(refused), HasSubstr("damaged"));

  ASSERT_EQ(server_.Serve(), absl::OkStatus());
  server_.masters().Recover(block.file_id, block.id, block.generation_stamp);
  EXPECT_EQ(Recovered(block), std::nullopt);

  // Somebody repairs the object.
  std::fstream(path, std::ios::in | std::ios::out).seekp(5 << 19).write(&data[5 << 19], 6);
  BlockWriting writing(server_.data_port(), WriteRequest(block, WriteStage::kAppend));
  ASSERT_EQ(writing.Begin(), absl::OkStatus());
}

// ---- Objects that no block needs ----

TEST_F(UpkeepTest, DeletesDeadObjects) {
  ClientBlock dead = NewBlock(), living = NewBlock();
  server_.StoreElsewhere("dead", &dead);
  server_.StoreElsewhere("living", &living);
  const std::string path = server_.ObjectPath(dead.id, dead.object.volume, dead.object.stamp);
  ASSERT_TRUE(std::filesystem::exists(path));
  server_.Stop();
  jindo::DeadObjectProto object;
  object.set_died(1);
  object.set_block(dead.id);
  object.set_stamp(dead.object.stamp);
  object.set_volume(dead.object.volume);
  server_.masters().Kill(object);
  // This one is deleted already: the last server has ended before it could say so.
  object.set_died(2);
  object.set_stamp(12345);
  server_.masters().Kill(object);
  // Nobody here knows the volume of this one. It must not be forgotten.
  object.set_volume(99);
  object.set_died(3);
  server_.masters().Kill(object);
  ASSERT_EQ(server_.Serve(), absl::OkStatus());
  EXPECT_TRUE(Eventually([&] { return server_.masters().dead_objects() == 1; }));
  EXPECT_FALSE(std::filesystem::exists(path));
  DataClient client(server_.data_port());
  EXPECT_EQ(*ReadRange(ReadRequest(living, 0, 6), &client), "living");
}

}  // namespace
}  // namespace jfs::data_server
