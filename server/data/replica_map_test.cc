#include "core/data_node/replicas/replica_map.h"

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
#include "core/data_node/pipeline/block_reader.h"
#include "os/testing/eventually.h"
#include "os/testing/temporary_directory.h"
#include "server/data/posix_disk.h"
#include "server/data/testing/staged_writes.h"
#include "server/data/thread_env.h"

namespace jfs::data_server {
namespace {

using blocks::BlockReader;
using blocks::ReplicaMap;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::SizeIs;

constexpr ns::BlockId kId = 1073741825;

class ReplicaMapTest : public testing::Test {
 protected:
  ReplicaMapTest() { Restart(); }

  void Restart(uint64_t reserve_bytes = 0) {
    blocks_ = ReplicaMap::Open(&env_, {first_.get(), second_.get()}, reserve_bytes).value();
  }

  ReplicaMap::Claim Take(ns::BlockId id = kId, std::function<void()> interrupt = [] {}) {
    auto claim = blocks_->Take(id, {{{.id = id}, std::move(interrupt)}});
    CHECK(claim.ok()) << claim.status();
    return *std::move(claim);
  }
  // Writes a new block with these bytes, and leaves it.
  blocks::OpenBlock Leave(const std::string& data, ns::BlockId id = kId) {
    blocks::OpenBlock block = {.file_id = 5, .id = id, .generation_stamp = 1001, .volume = 7};
    ReplicaMap::Claim claim = Take(id);
    CHECK(!claim.header().has_value());
    CHECK(claim.Create(block, 1 << 20, /*hidden=*/false).ok());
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

  const os::TemporaryDirectory first_path_, second_path_;
  ThreadEnv env_;
  std::unique_ptr<PosixDisk> first_ = PosixDisk::Lock(first_path_.path()).value();
  const std::unique_ptr<PosixDisk> second_ = PosixDisk::Lock(second_path_.path()).value();
  std::unique_ptr<ReplicaMap> blocks_;
};

// ---- Directories ----

TEST_F(ReplicaMapTest, OnlyOneProcessUsesADirectory) {
  const auto refused = PosixDisk::Lock(first_path_.path() + "/.");
  EXPECT_TRUE(absl::IsAlreadyExists(refused.status())) << refused.status();
  EXPECT_THAT(MessageOf(refused.status()), HasSubstr(first_path_.path()));
  first_.reset();
  EXPECT_TRUE(PosixDisk::Lock(first_path_.path()).ok());
}

TEST_F(ReplicaMapTest, RefusesABlockWithoutRoom) {
  EXPECT_TRUE(
      absl::IsResourceExhausted(Take().Create({.id = kId}, uint64_t{1} << 62, /*hidden=*/false)));
  EXPECT_EQ(See(), std::nullopt);
  Restart(/*reserve_bytes=*/uint64_t{1} << 62);
  EXPECT_EQ(blocks_->disks().all()[0].free, 0u);
  EXPECT_TRUE(absl::IsResourceExhausted(Take().Create({.id = kId}, 1, /*hidden=*/false)));
}

// ---- What readers see ----

TEST_F(ReplicaMapTest, ReadersSeeWhatWasPublished) {
  EXPECT_EQ(See(), std::nullopt);
  blocks::OpenBlock block = {.file_id = 5, .id = kId, .generation_stamp = 1001};
  ReplicaMap::Claim claim = Take();
  EXPECT_EQ(See(), std::nullopt);
  ASSERT_EQ(claim.Create(block, 100, /*hidden=*/false), absl::OkStatus());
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
  EXPECT_EQ(claim.header(), block);

  claim.Remove(7);
  EXPECT_EQ(See(), std::nullopt);
  EXPECT_EQ(blocks_->FindFinalLength(kId, 0), 7u);
  // Who has begun to read can go on.
  std::string data(3, '\0');
  EXPECT_EQ((*view)->files->Read(0, 3, data.data()), absl::OkStatus());
  EXPECT_EQ(data, "one");
}

// ---- After a restart ----

TEST_F(ReplicaMapTest, BlocksSurviveARestart) {
  const std::string data = RandomBytes(2000, 1);
  const blocks::OpenBlock block = Leave(data);
  Leave("", kId + 1);
  Leave("third", kId + 2);
  Restart();
  EXPECT_EQ(blocks_->GetTotals().replicas, 3u);
  EXPECT_EQ(See(), data);
  EXPECT_EQ(See(kId + 1), "");
  {
    // This one is taken before anybody has looked at it.
    ReplicaMap::Claim claim = Take(kId + 2);
    EXPECT_EQ(claim.Look().value().value().block.bytes, 5u);
  }
  ReplicaMap::Claim claim = Take();
  EXPECT_EQ(claim.header().value(), block);
  blocks::OpenBlock longer = claim.header().value();
  longer.generation_stamp = 2002;
  ASSERT_EQ(claim.Continue(longer), absl::OkStatus());
  ASSERT_EQ(Append("more", &longer, &claim.files()), absl::OkStatus());
  claim.Publish(longer);
  EXPECT_EQ(See(), data + "more");
}

// One file that cannot be read must not keep the server from starting, nor be taken for a block.
TEST_F(ReplicaMapTest, ACorruptHeaderGoesToLostAndFound) {
  Leave("corrupt");
  Leave("whole", kId + 1);
  FlipByte(first_path_.path() + "/0000000040000001.sums", 20);
  Restart();
  EXPECT_EQ(See(kId + 1), "whole");
  EXPECT_EQ(See(), std::nullopt);
  EXPECT_EQ(blocks_->disks().all()[0].quarantined, 1u);
  Leave("again");
  EXPECT_EQ(See(), "again");
}

// The tests may run as root, which can use any directory. So a file has the name here.
TEST_F(ReplicaMapTest, AForeignLostAndFoundIsLeftAlone) {
  std::ofstream(first_path_.path() + "/lost+found") << "not ours";
  Leave("corrupt");
  FlipByte(first_path_.path() + "/0000000040000001.sums", 20);
  Restart();
  const blocks::DiskHealth::Status disk = blocks_->disks().all()[0];
  EXPECT_EQ(disk.problem(), "");
  EXPECT_EQ(disk.quarantined, 1u);
  EXPECT_FALSE(std::filesystem::is_empty(first_path_.path() + "/lost+found.nameraft"));
}

TEST_F(ReplicaMapTest, AnUnreadableReplicaCostsOnlyItsBlock) {
  Leave("synced");
  Leave("on the second disk", kId + 1);
  Leave("whole", kId + 2);
  const std::string file = first_path_.path() + "/0000000040000001.data";
  std::filesystem::rename(file, file + "-aside");
  std::filesystem::create_directory(file);
  Restart();
  EXPECT_EQ(See(kId + 2), "whole");
  EXPECT_EQ(blocks_->disks().all()[0].staging(), blocks::Staging::kGood);
  EXPECT_FALSE(blocks_->disks().all()[0].complete());
  EXPECT_THAT(blocks_->disks().all()[0].problem(), HasSubstr(file));
  // Neither a writer nor a block recovery may conclude that there is no replica.
  EXPECT_THAT(MessageOf(blocks_->Take(kId).status()), HasSubstr(file));

  std::filesystem::remove(file);
  std::filesystem::rename(file + "-aside", file);
  ASSERT_EQ(blocks_->Scan(first_.get()), absl::OkStatus());
  EXPECT_TRUE(blocks_->disks().all()[0].complete());
  EXPECT_EQ(Take().Look().value().value().block.bytes, 6u);
}

// A replica has moved off the second disk, which returns when the first one has failed.
TEST_F(ReplicaMapTest, AnUnreadableDuplicateCostsOnlyItsBlock) {
  const blocks::OpenBlock block = Leave("synced");
  const std::string name = "/0000000040000001", file = first_path_.path() + name + ".data";
  for (const char* const suffix : {".data", ".sums"})
    std::filesystem::copy(first_path_.path() + name + suffix, second_path_.path() + name + suffix);
  std::filesystem::rename(file, file + "-aside");
  std::filesystem::create_directory(file);
  blocks_->disks().SetScanned(second_.get(), false);
  ASSERT_TRUE(Eventually([&] {
    EXPECT_EQ(blocks_->Scan(second_.get()), absl::OkStatus());
    return !blocks_->ListIdle(200 * kMillisecond).empty();
  })) << "the cleaner must get its turn";
  EXPECT_EQ(blocks_->disks().all()[1].staging(), blocks::Staging::kGood);
  EXPECT_FALSE(blocks_->disks().all()[1].complete());
  EXPECT_THAT(MessageOf(blocks_->Take(kId).status()), HasSubstr(file));
  blocks_->disks().SetScanned(first_.get(), false);
  blocks_->TakeIdle(block).value().Continue(block).IgnoreError();
  EXPECT_EQ(blocks_->GetTotals(second_.get()).replicas, 0u) << "it has replaced the other copy";

  std::filesystem::remove(file);
  std::filesystem::rename(file + "-aside", file);
  ASSERT_EQ(blocks_->Scan(second_.get()), absl::OkStatus());
  EXPECT_TRUE(blocks_->disks().all()[1].complete());
  EXPECT_EQ(Take().Look().value().value().block.bytes, 6u);
  EXPECT_FALSE(std::filesystem::exists(second_path_.path() + name + ".data"));
}

TEST_F(ReplicaMapTest, AnUnfinishedCopyDoesNotExist) {
  blocks::OpenBlock block = {.id = kId};
  ReplicaMap::Claim claim = Take();
  ASSERT_EQ(claim.Create(block, 100, /*hidden=*/true), absl::OkStatus());
  ASSERT_EQ(Append("a part", &block, &claim.files()), absl::OkStatus());
  claim.Publish(block);
  EXPECT_EQ(See(), std::nullopt);
  EXPECT_EQ(ReplicaMap::Open(&env_, {first_.get()}, 0).value()->GetTotals().replicas, 0u);
  EXPECT_FALSE(std::filesystem::exists(claim.files().file().path));
}

// ---- Claims ----

TEST_F(ReplicaMapTest, AnIdleBlockCanBeTaken) {
  Leave("some bytes");
  ASSERT_THAT(blocks_->ListIdle(0), SizeIs(1));
  EXPECT_EQ(blocks_->ListIdle(0)[0].id, kId);
  EXPECT_EQ(blocks_->ListIdle(0)[0].file_id, 5u);
  EXPECT_THAT(blocks_->ListIdle(3600 * kSecond), IsEmpty());
  EXPECT_FALSE(blocks_->TakeIdle({.id = kId, .generation_stamp = 1000}).has_value());
  EXPECT_FALSE(blocks_->TakeIdle({.id = kId + 1, .generation_stamp = 1001}).has_value());
  const std::optional<ReplicaMap::Claim> claim =
      blocks_->TakeIdle({.id = kId, .generation_stamp = 1001});
  ASSERT_TRUE(claim.has_value());
  EXPECT_EQ(claim->header().value().bytes, 10u);
  EXPECT_FALSE(blocks_->TakeIdle({.id = kId, .generation_stamp = 1001}).has_value());
  EXPECT_THAT(blocks_->ListIdle(0), IsEmpty());
  EXPECT_EQ(blocks_->GetTotals().written, 1u);
}

TEST_F(ReplicaMapTest, AnIdleBlockIsRemovedFromTheDisk) {
  Leave("some bytes");
  Restart();
  {
    std::optional<ReplicaMap::Claim> claim =
        blocks_->TakeIdle({.id = kId, .generation_stamp = 1001});
    ASSERT_TRUE(claim.has_value());
    claim->Remove(std::nullopt);
  }
  EXPECT_EQ(See(), std::nullopt);
  Restart();
  EXPECT_EQ(See(), std::nullopt);
}

// Many writers want the same block. Each one adds a byte.
TEST_F(ReplicaMapTest, WritersTakeOverFromEachOther) {
  constexpr int kWriters = 8;
  Leave("");
  std::atomic<int> inside = 0;
  std::vector<std::thread> threads;
  for (int i = 0; i < kWriters; ++i) {
    threads.emplace_back([&] {
      ReplicaMap::Claim claim = Take();
      EXPECT_EQ(++inside, 1);
      blocks::OpenBlock block = claim.header().value();
      EXPECT_EQ(Append("x", &block, &claim.files()), absl::OkStatus());
      claim.Publish(block);
      --inside;
    });
  }
  for (std::thread& thread : threads) thread.join();
  EXPECT_EQ(See(), std::string(kWriters, 'x'));
}

TEST_F(ReplicaMapTest, TheOwnerIsInterrupted) {
  std::atomic<bool> wanted = false;
  std::optional<ReplicaMap::Claim> owner(Take(kId, [&] { wanted = true; }));
  ASSERT_EQ(owner->Create({.file_id = 5, .id = kId}, 100, /*hidden=*/false), absl::OkStatus());
  std::atomic<bool> taken = false;
  std::thread next([&] {
    const ReplicaMap::Claim claim = Take();
    // The owner has stored the block meanwhile, so there is nothing left of it.
    EXPECT_EQ(claim.header(), std::nullopt);
    taken = true;
  });
  EXPECT_TRUE(Eventually([&] { return wanted.load(); }));
  EXPECT_FALSE(taken);
  owner->Remove(7);
  EXPECT_FALSE(taken);
  owner.reset();
  next.join();
  EXPECT_TRUE(taken);
  EXPECT_EQ(blocks_->FindFinalLength(kId, 0), 7u);
}

// A writer adds small pieces, mostly inside a chunk, whose checksum changes all the time.
TEST_F(ReplicaMapTest, ReadersBesideAWriterSeeRightChecksums) {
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
        BlockReader reader = BlockReader::OfReplica(**view);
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
    ReplicaMap::Claim claim = Take();
    blocks::OpenBlock block = claim.header().value();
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
