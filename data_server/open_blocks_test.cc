#include "data_server/open_blocks.h"

#include <atomic>
#include <filesystem>
#include <fstream>
#include <memory>
#include <optional>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/concat.h"
#include "data_server/block_reader.h"
#include "data_server/testing/staged_writes.h"
#include "net/testing/patience.h"
#include "storage/testing/temporary_directory.h"

namespace jfs::data_server {
namespace {

using testing::HasSubstr;
using testing::IsEmpty;
using testing::SizeIs;

constexpr ns::BlockId kId = 1073741825;
constexpr ns::Object kObject = {.volume = 7, .stamp = 9, .bytes = 10, .crc32c = 11};

class OpenBlocksTest : public testing::Test {
 protected:
  OpenBlocksTest() {
    for (const std::string& path : options_.directories) std::filesystem::create_directory(path);
    Restart();
  }

  void Restart() {
    blocks_.reset();
    auto blocks = OpenBlocks::Open(options_);
    CHECK(blocks.ok()) << blocks.status();
    blocks_ = *std::move(blocks);
  }

  OpenBlocks::Claim Take(
      ns::BlockId id = kId, std::function<void()> interrupt = [] {}) {
    auto claim = blocks_->Take(id, std::move(interrupt));
    CHECK(claim.ok()) << claim.status();
    return *std::move(claim);
  }
  // Writes a new block with these bytes, and leaves it.
  blocks::OpenBlock Leave(const std::string& data, ns::BlockId id = kId) {
    blocks::OpenBlock block = {.file_id = 5, .id = id, .generation_stamp = 1001, .volume = 7};
    OpenBlocks::Claim claim = Take(id);
    CHECK(claim.block() == nullptr);
    CHECK(claim.Create(block, 1 << 20).ok());
    CHECK(Append(data, &block, &claim.files()).ok());
    claim.Publish(block);
    return block;
  }
  // Returns the bytes that a reader sees, or nothing if there is no such block.
  std::optional<std::string> See(ns::BlockId id = kId) {
    const auto view = blocks_->Look(id);
    if (!view.ok()) return view.status().ToString();
    if (!view->has_value()) return std::nullopt;
    std::string data((*view)->block.bytes, '\0');
    EXPECT_EQ((*view)->files->Read(0, data.size(), data.data()), absl::OkStatus());
    return data;
  }

  const storage::TemporaryDirectory root_;
  const OpenBlocks::Options options_ = {.directories = {root_.path() + "/a", root_.path() + "/b"}};
  std::unique_ptr<OpenBlocks> blocks_;
};

// ---- Directories ----

TEST_F(OpenBlocksTest, OnlyOneProcessUsesADirectory) {
  const OpenBlocks::Options second = {.directories = {options_.directories[1]}};
  const auto refused = OpenBlocks::Open(second);
  EXPECT_TRUE(absl::IsFailedPrecondition(refused.status())) << refused.status();
  EXPECT_THAT(MessageOf(refused.status()), HasSubstr(options_.directories[1]));
  blocks_.reset();
  EXPECT_TRUE(OpenBlocks::Open(second).ok());
}

TEST_F(OpenBlocksTest, OneDirectoryCannotBeNamedTwice) {
  blocks_.reset();
  const std::string path = options_.directories[0];
  EXPECT_FALSE(OpenBlocks::Open({.directories = {path, path + "/."}}).ok());
}

TEST_F(OpenBlocksTest, AMissingDirectoryIsNamed) {
  const std::string missing = root_.path() + "/missing";
  EXPECT_THAT(MessageOf(OpenBlocks::Open({.directories = {missing}}).status()), HasSubstr(missing));
}

TEST_F(OpenBlocksTest, RefusesABlockWithoutRoom) {
  OpenBlocks::Claim claim = Take();
  const absl::Status refused = claim.Create({.id = kId}, uint64_t{1} << 62);
  EXPECT_TRUE(absl::IsResourceExhausted(refused)) << refused;
  EXPECT_EQ(claim.block(), nullptr);
  EXPECT_EQ(claim.Create({.id = kId}, 1 << 20), absl::OkStatus());

  const OpenBlocks::Options greedy = {.directories = {root_.path()},
                                      .reserve_bytes = uint64_t{1} << 62};
  const auto full = OpenBlocks::Open(greedy);
  ASSERT_TRUE(full.ok()) << full.status();
  EXPECT_EQ((*full)->GetTotals().free, 0u);
  auto other = (*full)->Take(kId, [] {});
  ASSERT_TRUE(other.ok()) << other.status();
  EXPECT_TRUE(absl::IsResourceExhausted(other->Create({.id = kId}, 1)));
}

// ---- What readers see ----

TEST_F(OpenBlocksTest, ReadersSeeWhatWasPublished) {
  EXPECT_EQ(See(), std::nullopt);
  blocks::OpenBlock block = {.file_id = 5, .id = kId, .generation_stamp = 1001};
  OpenBlocks::Claim claim = Take();
  EXPECT_EQ(See(), std::nullopt);
  ASSERT_EQ(claim.Create(block, 100), absl::OkStatus());
  EXPECT_EQ(See(), "");
  ASSERT_EQ(Append("one", &block, &claim.files()), absl::OkStatus());
  EXPECT_EQ(See(), "");
  claim.Publish(block);
  EXPECT_EQ(See(), "one");
  const auto view = blocks_->Look(kId);
  ASSERT_EQ(Append(" two", &block, &claim.files()), absl::OkStatus());
  claim.Publish(block);
  EXPECT_EQ((*view)->block.bytes, 3u);
  EXPECT_EQ(See(), "one two");
  ASSERT_NE(claim.block(), nullptr);
  EXPECT_EQ(*claim.block(), block);

  claim.Remove(kObject);
  EXPECT_EQ(See(), std::nullopt);
  EXPECT_EQ(blocks_->FindStored(kId), kObject);
  // Who has begun to read can go on.
  std::string data(3, '\0');
  EXPECT_EQ((*view)->files->Read(0, 3, data.data()), absl::OkStatus());
  EXPECT_EQ(data, "one");
}

TEST_F(OpenBlocksTest, ABlockThatNobodyNeedsLeavesNothing) {
  Leave("some bytes");
  EXPECT_EQ(blocks_->FindStored(kId), std::nullopt);
  Take().Remove({});
  EXPECT_EQ(See(), std::nullopt);
  const std::optional<ns::Object> stored = blocks_->FindStored(kId);
  EXPECT_FALSE(stored.has_value() && stored->exists());
  EXPECT_THAT(blocks_->ListIdle(), IsEmpty());
  Restart();
  EXPECT_EQ(See(), std::nullopt);
}

// ---- After a restart ----

TEST_F(OpenBlocksTest, BlocksSurviveARestart) {
  const std::string data = RandomBytes(2000, 1);
  const blocks::OpenBlock block = Leave(data);
  Leave("", kId + 1);
  Leave("third", kId + 2);
  Restart();
  EXPECT_EQ(blocks_->GetTotals().blocks, 3u);
  EXPECT_EQ(See(), data);
  EXPECT_EQ(See(kId + 1), "");
  {
    // This one is taken before anybody has looked at it.
    OpenBlocks::Claim claim = Take(kId + 2);
    ASSERT_NE(claim.block(), nullptr);
    EXPECT_EQ(claim.block()->bytes, 5u);
  }
  OpenBlocks::Claim claim = Take();
  ASSERT_NE(claim.block(), nullptr);
  EXPECT_EQ(*claim.block(), block);
  blocks::OpenBlock longer = *claim.block();
  longer.generation_stamp = 2002;
  ASSERT_EQ(claim.Continue(longer), absl::OkStatus());
  ASSERT_EQ(Append("more", &longer, &claim.files()), absl::OkStatus());
  claim.Publish(longer);
  EXPECT_EQ(See(), data + "more");
}

// One file that cannot be read must not keep the server from starting, nor be taken for a block.
TEST_F(OpenBlocksTest, ADamagedBlockDoesNotHurtTheOthers) {
  Leave("damaged");
  Leave("whole", kId + 1);
  blocks_.reset();
  for (const auto& entry : std::filesystem::recursive_directory_iterator(root_.path())) {
    const std::string name = entry.path().filename();
    // The header is in the file that does not have the bytes.
    if (name.find("40000001") == std::string::npos || entry.file_size() == 7) continue;
    std::ofstream(entry.path(), std::ios::binary) << "no header";
  }
  Restart();
  EXPECT_EQ(See(kId + 1), "whole");
  EXPECT_NE(See(), "damaged");
  EXPECT_EQ(Leave("again").bytes, 5u);
  EXPECT_EQ(See(), "again");
}

// A server that copies a stored block names it only when the copy is complete.
TEST_F(OpenBlocksTest, AnUnfinishedCopyIsRemoved) {
  blocks::OpenBlock block = {.id = kId};
  auto files = StagedFiles::Create(options_.directories[1], block);
  ASSERT_TRUE(files.ok()) << files.status();
  ASSERT_EQ(files->WriteId({}), absl::OkStatus());
  ASSERT_EQ(Append("a part", &block, &*files), absl::OkStatus());
  Restart();
  EXPECT_EQ(See(), std::nullopt);
  EXPECT_FALSE(std::filesystem::exists(files->file().path));
}

// ---- Claims ----

TEST_F(OpenBlocksTest, AnIdleBlockCanBeTaken) {
  Leave("some bytes");
  ASSERT_THAT(blocks_->ListIdle(), SizeIs(1));
  EXPECT_EQ(blocks_->ListIdle()[0].id, kId);
  EXPECT_EQ(blocks_->ListIdle()[0].file_id, 5u);
  EXPECT_FALSE(blocks_->TakeIdle(kId, 3600 * kSecond).has_value());
  EXPECT_FALSE(blocks_->TakeIdle(kId + 1, 0).has_value());
  const std::optional<OpenBlocks::Claim> claim = blocks_->TakeIdle(kId, 0);
  ASSERT_TRUE(claim.has_value());
  EXPECT_EQ(claim->block()->bytes, 10u);
  EXPECT_FALSE(blocks_->TakeIdle(kId, 0).has_value());
  EXPECT_THAT(blocks_->ListIdle(), IsEmpty());
  EXPECT_EQ(blocks_->GetTotals().written, 1u);
}

TEST_F(OpenBlocksTest, AnIdleBlockIsRemovedFromTheDisk) {
  Leave("some bytes");
  Restart();
  {
    std::optional<OpenBlocks::Claim> claim = blocks_->TakeIdle(kId, 0);
    ASSERT_TRUE(claim.has_value());
    claim->Remove({});
  }
  EXPECT_EQ(See(), std::nullopt);
  Restart();
  EXPECT_EQ(See(), std::nullopt);
}

// Many writers want the same block. Each one adds a byte.
TEST_F(OpenBlocksTest, WritersTakeOverFromEachOther) {
  constexpr int kWriters = 8;
  Leave("");
  std::atomic<int> inside = 0;
  std::vector<std::thread> threads;
  for (int i = 0; i < kWriters; ++i) {
    threads.emplace_back([&] {
      OpenBlocks::Claim claim = Take();
      EXPECT_EQ(++inside, 1);
      blocks::OpenBlock block = *claim.block();
      EXPECT_EQ(Append("x", &block, &claim.files()), absl::OkStatus());
      claim.Publish(block);
      --inside;
    });
  }
  for (std::thread& thread : threads) thread.join();
  EXPECT_EQ(See(), std::string(kWriters, 'x'));
}

TEST_F(OpenBlocksTest, TheOwnerIsInterrupted) {
  std::atomic<bool> wanted = false;
  std::optional<OpenBlocks::Claim> owner(Take(kId, [&] { wanted = true; }));
  ASSERT_EQ(owner->Create({.file_id = 5, .id = kId}, 100), absl::OkStatus());
  std::atomic<bool> taken = false;
  std::thread next([&] {
    const OpenBlocks::Claim claim = Take();
    // The owner has stored the block meanwhile, so there is nothing left of it.
    EXPECT_EQ(claim.block(), nullptr);
    taken = true;
  });
  EXPECT_TRUE(Eventually([&] { return wanted.load(); }));
  EXPECT_FALSE(taken);
  owner->Remove(kObject);
  EXPECT_FALSE(taken);
  owner.reset();
  next.join();
  EXPECT_TRUE(taken);
  EXPECT_EQ(blocks_->FindStored(kId), kObject);
}

// A writer adds small pieces, mostly inside a chunk, whose checksum changes all the time.
TEST_F(OpenBlocksTest, ReadersBesideAWriterSeeRightChecksums) {
  const std::string data = RandomBytes(20'000, 1);
  Leave("");
  std::atomic<bool> done = false;
  std::vector<std::thread> readers;
  for (int i = 0; i < 2; ++i) {
    readers.emplace_back([&] {
      for (bool last = false; !last;) {
        last = done;
        const auto view = blocks_->Look(kId);
        ASSERT_TRUE(view.ok() && view->has_value());
        const uint64_t bytes = (*view)->block.bytes;
        if (bytes == 0) continue;
        BlockReader reader(**view);
        BlockReader::Piece piece;
        ASSERT_EQ(reader.Read(0, bytes, &piece), absl::OkStatus());
        ASSERT_TRUE(piece.data == data.substr(0, bytes));
        ASSERT_EQ(reader.Verify(0, piece), absl::OkStatus());
        std::string sums;
        ASSERT_EQ(reader.ReadSums(bytes, &sums), absl::OkStatus());
        ASSERT_TRUE(sums == blocks::SumsOf({}, data.substr(0, bytes)));
      }
    });
  }
  {
    OpenBlocks::Claim claim = Take();
    blocks::OpenBlock block = *claim.block();
    while (block.bytes < data.size()) {
      EXPECT_EQ(Append(std::string_view(data).substr(block.bytes, 33), &block, &claim.files()),
                absl::OkStatus());
      claim.Publish(block);
    }
  }
  done = true;
  for (std::thread& reader : readers) reader.join();
  EXPECT_EQ(See(), data);
}

}  // namespace
}  // namespace jfs::data_server
