#include "core/data_node/replicas/replica_files.h"

#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <map>
#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/concat.h"
#include "core/base/crc32c.h"
#include "core/base/status_macros.h"
#include "core/blocks/object_format.h"
#include "core/blocks/packet.h"
#include "os/testing/temporary_directory.h"
#include "server/data/posix_disk.h"
#include "server/data/testing/staged_writes.h"

namespace jfs::data_server {
namespace {

using blocks::ReplicaFiles;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::UnorderedElementsAre;

constexpr uint64_t kStamp = 77;

std::string ReadFile(const std::string& path) {
  std::ifstream in(path, std::ios::binary);
  return {std::istreambuf_iterator<char>(in), {}};
}

// Returns the object that stores these bytes, as docs/internals/formats/objects.md has it.
std::string ObjectOf(const std::string& data, const blocks::OpenBlock& block) {
  return data + blocks::SumsOf({}, data) + blocks::EncodeFooter(blocks::FooterOf(block, kStamp));
}

class ReplicaFilesTest : public testing::Test {
 protected:
  blocks::OpenBlock NewBlock(ns::BlockId id = 1073741825) const {
    return {.file_id = 16386, .id = id, .generation_stamp = 1001, .volume = 7};
  }
  ReplicaFiles Create(const blocks::OpenBlock& block) const {
    auto files = ReplicaFiles::Create(disk_.get(), block.id, block, nullptr);
    CHECK(files.ok()) << files.status();
    return *std::move(files);
  }
  // Opens and checks the files as a new process does.
  absl::StatusOr<blocks::OpenBlock> Find(ns::BlockId id = 1073741825) const {
    JFS_ASSIGN_OR_RETURN(ReplicaFiles files, ReplicaFiles::Open(disk_.get(), id));
    JFS_ASSIGN_OR_RETURN(const blocks::OpenBlock head, files.ReadHeader());
    EXPECT_EQ(head.local_bytes(), 0u);
    auto found = files.Recover();
    EXPECT_TRUE(!found.ok() || found->generation_stamp == head.generation_stamp);
    return found;
  }
  std::vector<ns::BlockId> List() const {
    auto ids = ReplicaFiles::List(disk_.get());
    EXPECT_TRUE(ids.ok()) << ids.status();
    return ids.ok() ? *ids : std::vector<ns::BlockId>{};
  }
  std::vector<std::string> Names() const {
    std::vector<std::string> names;
    for (const auto& entry : std::filesystem::directory_iterator(path())) {
      names.push_back(entry.path().filename());
    }
    std::sort(names.begin(), names.end());
    return names;
  }
  // Returns the path of the file with the checksums.
  std::string SumsPath(const ReplicaFiles& files) const {
    for (const std::string& name : Names()) {
      if (os::JoinPath(path(), name) != files.file().path) return path() + "/" + name;
    }
    return "";
  }
  std::string path() const { return staging_.path(); }

  const os::TemporaryDirectory directory_, staging_;
  const std::unique_ptr<PosixDisk> disk_ = PosixDisk::Lock(path()).value();
};

TEST_F(ReplicaFilesTest, ReadsWhatWasWritten) {
  const std::string data = RandomBytes(3000, 1);
  const std::string sums = blocks::SumsOf({}, data);
  blocks::OpenBlock block = NewBlock();
  ReplicaFiles files = Create(block);
  for (size_t at = 0; at < data.size(); at += 170) {
    ASSERT_EQ(Append(std::string_view(data).substr(at, 170), &block, &files), absl::OkStatus());
  }
  std::string out(1000, '\0');
  EXPECT_EQ(files.Read(1234, 1000, out.data()), absl::OkStatus());
  EXPECT_EQ(out, data.substr(1234, 1000));
  out.assign(12, '\0');
  EXPECT_EQ(files.ReadSums(3, 3, out.data()), absl::OkStatus());
  EXPECT_EQ(out, sums.substr(12));

  std::string large(3001, '\0');
  EXPECT_TRUE(absl::IsDataLoss(files.Read(0, 3001, large.data())));
  EXPECT_TRUE(absl::IsDataLoss(files.Read(5000, 1, large.data())));
  EXPECT_TRUE(absl::IsDataLoss(files.ReadSums(0, 7, large.data())));
}

TEST_F(ReplicaFilesTest, AllBytesSurviveTheProcess) {
  for (const size_t size : {0, 1, 511, 512, 513, 1024, 5000}) {
    SCOPED_TRACE(size);
    blocks::OpenBlock block = NewBlock();
    {
      ReplicaFiles files = Create(block);
      ASSERT_EQ(Append(RandomBytes(size, size), &block, &files), absl::OkStatus());
    }
    const auto found = Find();
    ASSERT_TRUE(found.ok()) << found.status();
    EXPECT_EQ(*found, block);
  }
}

TEST_F(ReplicaFilesTest, TheStampSurvivesToo) {
  blocks::OpenBlock block = NewBlock();
  ReplicaFiles files = Create(block);
  ASSERT_EQ(Append("some bytes", &block, &files), absl::OkStatus());
  block.generation_stamp = 2002;
  ASSERT_EQ(files.EndCopy(&block), absl::OkStatus());
  const auto found = Find();
  ASSERT_TRUE(found.ok()) << found.status();
  EXPECT_EQ(*found, block);
}

// ---- Objects that are the same file ----

// A store on the same disk keeps the local file itself, under a second name.
TEST_F(ReplicaFilesTest, AnObjectNeverChanges) {
  const std::string object = directory_.path() + "/object";
  for (const size_t size : {1, 512, 700, 1024}) {
    SCOPED_TRACE(size);
    const std::string data = RandomBytes(size, size);
    blocks::OpenBlock block = NewBlock();
    ReplicaFiles first = Create(block);
    ASSERT_EQ(Append(data, &block, &first), absl::OkStatus());
    ASSERT_EQ(first.AddFooter(blocks::FooterOf(block, kStamp)).status(), absl::OkStatus());
    const std::string expected = ObjectOf(data, block);
    EXPECT_TRUE(ReadFile(first.file().path) == expected);
    ASSERT_EQ(link(first.file().path.c_str(), object.c_str()), 0);

    // A server that starts now cannot know whether the file is an object.
    const auto found = Find();
    ASSERT_TRUE(found.ok()) << found.status();
    EXPECT_EQ(*found, block);

    auto second = first.Continue(block);
    ASSERT_TRUE(second.ok()) << second.status();
    ASSERT_EQ(Append("more", &block, &*second), absl::OkStatus());
    block.generation_stamp = 3003;
    ASSERT_EQ(second->EndCopy(&block), absl::OkStatus());
    EXPECT_TRUE(ReadFile(object) == expected);
    std::string old(size, '\0');
    EXPECT_EQ(first.Read(0, size, old.data()), absl::OkStatus());
    EXPECT_TRUE(old == data);

    ASSERT_EQ(second->AddFooter(blocks::FooterOf(block, kStamp)).status(), absl::OkStatus());
    EXPECT_TRUE(ReadFile(second->file().path) == ObjectOf(data + "more", block));

    // Somebody writes the block again from its beginning.
    ReplicaFiles third = Create(NewBlock());
    EXPECT_TRUE(ReadFile(object) == expected);
    ASSERT_EQ(ReplicaFiles::Remove(disk_.get(), block.id), absl::OkStatus());
    EXPECT_TRUE(ReadFile(object) == expected);
    unlink(object.c_str());
  }
}

TEST_F(ReplicaFilesTest, ANewBlockDoesNotChangeTheObjectOfTheOldOne) {
  const std::string object = directory_.path() + "/object";
  blocks::OpenBlock block = NewBlock();
  ReplicaFiles first = Create(block);
  ASSERT_EQ(Append("old bytes", &block, &first), absl::OkStatus());
  ASSERT_EQ(link(first.file().path.c_str(), object.c_str()), 0);
  blocks::OpenBlock again = NewBlock();
  ReplicaFiles second = Create(again);
  ASSERT_EQ(Append("new", &again, &second), absl::OkStatus());
  EXPECT_EQ(ReadFile(object), "old bytes");
  std::string old(9, '\0');
  EXPECT_EQ(first.Read(0, 9, old.data()), absl::OkStatus());
  EXPECT_EQ(old, "old bytes");
  unlink(object.c_str());
  const auto found = Find();
  ASSERT_TRUE(found.ok()) << found.status();
  EXPECT_EQ(*found, again);
}

TEST_F(ReplicaFilesTest, ContinuesWithFewerBytes) {
  const std::string data = RandomBytes(1500, 1);
  for (const size_t size : {0, 1, 512, 600, 1024, 1499}) {
    SCOPED_TRACE(size);
    blocks::OpenBlock all = NewBlock();
    ReplicaFiles files = [&] {
      ReplicaFiles created = Create(all);
      CHECK(Append(data, &all, &created).ok());
      return created;
    }();
    blocks::OpenBlock block = NewBlock();
    blocks::Addition unused;
    ASSERT_EQ(blocks::AddPacket({blocks::SumType::kNone},
                                {.data = std::string_view(data).substr(0, size)}, &block, &unused),
              blocks::PacketError::kNone);
    auto shorter = files.Continue(block);
    ASSERT_TRUE(shorter.ok()) << shorter.status();
    ASSERT_EQ(Append("other bytes", &block, &*shorter), absl::OkStatus());
    const auto found = Find();
    ASSERT_TRUE(found.ok()) << found.status();
    EXPECT_EQ(*found, block);
  }
}

// ---- After a loss of power, or with a bad disk ----

// Cuts both files everywhere. What is found is always a beginning of the block, and has everything
// that was synced.
TEST_F(ReplicaFilesTest, FindsAllThatIsWholeInCutFiles) {
  const std::string data = RandomBytes(1300, 3);
  constexpr size_t kSynced = 700;
  for (size_t cut = kSynced; cut <= data.size(); cut += 23) {
    for (const bool cut_sums : {false, true}) {
      SCOPED_TRACE(Concat(cut, cut_sums ? " bytes, old sums" : " bytes"));
      blocks::OpenBlock block = NewBlock();
      ReplicaFiles files = Create(block);
      ASSERT_EQ(Append(data.substr(0, kSynced), &block, &files), absl::OkStatus());
      ASSERT_EQ(files.Sync(&block), absl::OkStatus());
      const auto sums_size = std::filesystem::file_size(SumsPath(files));
      ASSERT_EQ(Append(data.substr(kSynced), &block, &files), absl::OkStatus());
      std::filesystem::resize_file(files.file().path, cut);
      if (cut_sums) std::filesystem::resize_file(SumsPath(files), sums_size);

      const auto found = Find();
      ASSERT_TRUE(found.ok()) << found.status();
      ASSERT_GE(found->bytes, kSynced);
      ASSERT_LE(found->bytes, cut);
      EXPECT_EQ(found->crc32c, Crc32c(data.substr(0, found->bytes)));

      // The server goes on, and is interrupted again.
      auto left = ReplicaFiles::Open(disk_.get(), block.id);
      ASSERT_TRUE(left.ok()) << left.status();
      ASSERT_TRUE(left->Continue(*found).ok());
      const auto again = Find();
      ASSERT_TRUE(again.ok()) << again.status();
      EXPECT_GE(again->bytes, kSynced);
      EXPECT_EQ(again->crc32c, Crc32c(data.substr(0, again->bytes)));
    }
  }
}

TEST_F(ReplicaFilesTest, ACorruptChunkEndsTheBlock) {
  blocks::OpenBlock block = NewBlock();
  ReplicaFiles files = Create(block);
  std::string data = RandomBytes(2000, 4);
  ASSERT_EQ(Append(data, &block, &files), absl::OkStatus());
  std::fstream(files.file().path, std::ios::in | std::ios::out).seekp(1100).put('!').put('?');
  const auto found = Find();
  ASSERT_TRUE(found.ok()) << found.status();
  EXPECT_EQ(found->bytes, 1024u);
}

TEST_F(ReplicaFilesTest, FilesThatDoNotSayWhoseTheyAreAreNotUsed) {
  blocks::OpenBlock block = NewBlock();
  const ReplicaFiles files = Create(block);
  const std::string sums = SumsPath(files);
  const std::string whole = ReadFile(sums);
  for (const size_t at : {0, 10, 20, 30, 39}) {
    SCOPED_TRACE(at);
    std::string corrupt = whole;
    corrupt[at] = static_cast<char>(corrupt[at] ^ 1);
    std::ofstream(sums, std::ios::binary) << corrupt;
    EXPECT_TRUE(absl::IsDataLoss(Find().status())) << Find().status();
  }
  // A header that was never complete has promised nothing.
  std::ofstream(sums, std::ios::binary) << whole.substr(0, 30);
  EXPECT_TRUE(absl::IsNotFound(Find().status())) << Find().status();
  std::ofstream(sums, std::ios::binary) << "";
  EXPECT_TRUE(absl::IsNotFound(Find().status())) << Find().status();

  // These are the files of another block.
  blocks::OpenBlock other = NewBlock(5);
  const ReplicaFiles others = Create(other);
  std::ofstream(sums, std::ios::binary) << whole;
  for (const std::string& name : Names()) {
    const std::string there = path() + "/" + name;
    if (there != others.file().path && there != files.file().path && there != sums) {
      std::filesystem::copy_file(sums, there, std::filesystem::copy_options::overwrite_existing);
    }
  }
  EXPECT_TRUE(absl::IsNotFound(Find(5).status())) << Find(5).status();
}

// ---- The directory ----

TEST_F(ReplicaFilesTest, ListsBlocksAndRemovesHalves) {
  EXPECT_THAT(List(), IsEmpty());
  constexpr ns::BlockId kLargest = 0x7fffffffffffffff;
  const ReplicaFiles one = Create(NewBlock(1));
  const ReplicaFiles largest = Create(NewBlock(kLargest));
  EXPECT_THAT(List(), UnorderedElementsAre(1u, kLargest));

  // After a crash, one of the two names can be missing.
  ReplicaFiles half = Create(NewBlock(10));
  ASSERT_EQ(unlink(half.file().path.c_str()), 0);
  EXPECT_THAT(List(), UnorderedElementsAre(1u, kLargest));
  EXPECT_EQ(Names().size(), 4u);
  ASSERT_EQ(unlink(one.file().path.c_str()), 0);
  EXPECT_THAT(List(), ElementsAre(kLargest));
  EXPECT_EQ(Names().size(), 2u);
}

TEST_F(ReplicaFilesTest, LeavesFilesOfOthersAlone) {
  const ReplicaFiles files = Create(NewBlock(0x1a));
  std::ofstream(path() + "/README") << "text";
  std::ofstream(path() + "/0000000000000000000001a") << "text";
  std::ofstream(files.file().path + "~") << "text";
  std::ofstream(path() + "/my.copy") << "text";
  std::filesystem::create_directory(path() + "/lost+found");
  std::vector<std::string> names = Names();
  EXPECT_THAT(List(), ElementsAre(0x1au));
  EXPECT_EQ(Names(), names);
}

TEST_F(ReplicaFilesTest, RemovedBlocksAreGone) {
  blocks::OpenBlock block = NewBlock();
  ReplicaFiles files = Create(block);
  ASSERT_EQ(Append("some bytes", &block, &files), absl::OkStatus());
  ASSERT_EQ(ReplicaFiles::Remove(disk_.get(), block.id), absl::OkStatus());
  EXPECT_THAT(Names(), IsEmpty());
  std::string out(10, '\0');
  EXPECT_EQ(files.Read(0, 10, out.data()), absl::OkStatus());
  EXPECT_EQ(out, "some bytes");
  EXPECT_FALSE(Find().ok());
}

TEST_F(ReplicaFilesTest, ErrorsNameThePath) {
  const std::string missing = path() + "/missing";
  EXPECT_THAT(MessageOf(PosixDisk::Lock(missing).status()), HasSubstr(missing));
  EXPECT_THAT(MessageOf(Find().status()), HasSubstr(path()));
}

// ---- The journal ----

class JournalTest : public ReplicaFilesTest {
 protected:
  // Appends and syncs, and returns whether that has used the journal.
  bool SyncMore(size_t bytes) {
    const bool mark = block_.second_mark_next;
    EXPECT_EQ(Append(RandomBytes(bytes, block_.bytes), &block_, &files_), absl::OkStatus());
    EXPECT_EQ(files_.Sync(&block_, 8 << 10), absl::OkStatus());
    if (mark == block_.second_mark_next) return true;
    for (auto& [name, durable] : durable_) durable = ReadFile(name);
    return false;
  }
  // Leaves the two files of the replica as they were when they were synced themselves.
  void LosePower(const std::string& kept_suffix = "none") {
    for (const auto& [name, durable] : durable_) {
      if (!name.ends_with(kept_suffix)) std::ofstream(name, std::ios::binary) << durable;
    }
  }
  std::string PathOf(const char* suffix) const { return path() + "/0000000040000001" + suffix; }

  blocks::OpenBlock block_ = NewBlock();
  ReplicaFiles files_ = Create(block_);
  std::map<std::string, std::string> durable_ = {{PathOf(".data"), ""}, {PathOf(".sums"), ""}};
};

TEST_F(JournalTest, RestoresEverySyncAlsoAfterItHasWrapped) {
  int journaled = 0;
  for (size_t i = 0; i < 200; ++i) {
    journaled += SyncMore(i == 100 ? 5000 : 1 + i * 7 % 600) ? 1 : 0;
    const std::string sums = ReadFile(PathOf(".sums"));
    LosePower();
    const auto found = Find();
    ASSERT_TRUE(found.ok()) << found.status();
    ASSERT_EQ(found->bytes, block_.bytes);
    ASSERT_EQ(found->crc32c, block_.crc32c);
    ASSERT_FALSE(found->corrupt);
    std::ofstream(PathOf(".sums"), std::ios::binary) << sums;
  }
  EXPECT_GT(journaled, 170);
  EXPECT_LE(std::filesystem::file_size(PathOf(".journal")), 8u << 10);
}

TEST_F(JournalTest, TakesNoFlushedBytesAwayAfterACrash) {
  SyncMore(100);
  ASSERT_TRUE(SyncMore(100));
  ASSERT_EQ(Append("flushed", &block_, &files_), absl::OkStatus());
  EXPECT_EQ(Find()->bytes, 207u);
}

TEST_F(JournalTest, TheMarkRevealsItsCorruption) {
  SyncMore(100);
  ASSERT_TRUE(SyncMore(1000));
  LosePower(".sums");
  FlipByte(PathOf(".journal"), 300);
  EXPECT_TRUE(Find()->corrupt);
}

TEST_F(JournalTest, GoesWithTheNextStampAndWithItsReplica) {
  SyncMore(100);
  ASSERT_TRUE(SyncMore(100));
  ++block_.generation_stamp;
  files_ = *files_.Continue(block_);
  EXPECT_FALSE(std::filesystem::exists(PathOf(".journal")));
  ASSERT_FALSE(SyncMore(100));
  ASSERT_TRUE(SyncMore(100));
  ASSERT_EQ(files_.Retire(nullptr), absl::OkStatus());
  EXPECT_THAT(Names(), IsEmpty());
}

TEST_F(JournalTest, ACopyOfACorruptReplicaHasItsBytes) {
  SyncMore(2000);
  ASSERT_TRUE(SyncMore(1000));
  ASSERT_TRUE(SyncMore(1000));
  const std::string synced = ReadFile(PathOf(".data"));
  LosePower();
  FlipByte(PathOf(".data"), 600);
  auto files = ReplicaFiles::Open(disk_.get(), block_.id);
  const auto found = files->Recover();
  ASSERT_TRUE(found.ok() && found->corrupt);
  const auto copy = files->QuarantineCopy(*found, nullptr);
  ASSERT_TRUE(copy.ok()) << copy.status();
  EXPECT_TRUE(ReadFile(*copy).substr(601) == synced.substr(601));
}

TEST_F(ReplicaFilesTest, TheNameSaysIfACorruptHeaderHidesThePrefix) {
  blocks::OpenBlock block = NewBlock();
  block.BeginCopy(1024);
  Create(block);
  EXPECT_THAT(*ReplicaFiles::Quarantine(disk_.get(), {.id = block.id}),
              testing::EndsWith("_0_from_unknown.data"));
}

}  // namespace
}  // namespace jfs::data_server
