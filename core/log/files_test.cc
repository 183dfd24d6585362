#include <string>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "gtest/gtest.h"

#include "core/log/batch_record.h"
#include "core/log/block.h"
#include "core/log/segment_header.h"
#include "core/log/testing/log_world.h"

// How recovery handles whole files that are lost, foreign, renamed, or of another size.
namespace jfs::log {
namespace {

using Files = std::map<std::string, std::string>;

LogWorld Begin() {
  LogWorld world(LogWorld::TinyOptions());
  world.options().spare_segments = 2;
  EXPECT_EQ(world.Recover(), "");
  world.FillSegmentsAndKill();
  return world;
}

// Returns the names of segments that hold batches, in order. Leaves out the one that was
// made ahead.
std::vector<std::string> Segments(LogWorld& world) {
  std::vector<std::string> names;
  for (const auto& [name, bytes] : world.disk().files()) {
    if (ParseSegmentFileName(name) && bytes.substr(512, 512) != std::string(512, '\0'))
      names.push_back(name);
  }
  return names;
}

TEST(FilesTest, EachSegmentLost) {
  LogWorld world = Begin();
  const Files all = world.disk().files();
  const std::vector<std::string> segments = Segments(world);
  ASSERT_GE(segments.size(), 3u);
  for (const std::string& name : segments) {
    world.disk().files() = all;
    world.disk().files().erase(name);
    absl::Status status;
    const RecoveredLog recovered = world.Peek(&status);
    ASSERT_TRUE(status.ok()) << status;
    EXPECT_TRUE(recovered.existed);
    EXPECT_TRUE(recovered.corrupt) << name;
    EXPECT_TRUE(absl::StrContains(recovered.corruption, name)) << recovered.corruption;
    EXPECT_EQ(world.oracle().Check(recovered), "");
  }
}

TEST(FilesTest, EverySegmentLostButSparesTell) {
  LogWorld world = Begin();
  for (auto file = world.disk().files().begin(); file != world.disk().files().end();) {
    file = ParseSegmentFileName(file->first) ? world.disk().files().erase(file) : std::next(file);
  }
  ASSERT_FALSE(world.disk().files().empty());
  absl::Status status;
  const RecoveredLog recovered = world.Peek(&status);
  ASSERT_TRUE(status.ok()) << status;
  EXPECT_TRUE(recovered.existed);
  EXPECT_TRUE(recovered.corrupt);
  EXPECT_EQ(recovered.identity.incarnation, Incarnation(11));
}

TEST(FilesTest, EverythingLostIsAnEmptyDisk) {
  LogWorld world = Begin();
  world.disk().files().clear();
  world.disk().files()["lock"] = "not ours";
  world.options().identity.incarnation = Incarnation(12);
  absl::Status status;
  const RecoveredLog recovered = world.Peek(&status);
  ASSERT_TRUE(status.ok()) << status;
  EXPECT_FALSE(recovered.existed);
  EXPECT_FALSE(recovered.corrupt);
  EXPECT_EQ(recovered.identity.incarnation, Incarnation(12));
}

// The rename that made a segment was lost. Its contents still show that it is one.
TEST(FilesTest, EachRenameLost) {
  LogWorld world = Begin();
  const Files all = world.disk().files();
  for (const std::string& name : Segments(world)) {
    for (const std::string old_name : {"spare-00000000000000ff", "segment-0000000000000000"}) {
      world.disk().files() = all;
      world.disk().files()[old_name] = world.disk().files()[name];
      world.disk().files().erase(name);
      if (!ParseSegmentFileName(old_name) && !ParseSpareFileName(old_name)) continue;
      LogWorld copy = Begin();
      copy.disk().files() = world.disk().files();
      ASSERT_EQ(copy.Recover(), "") << name;
      EXPECT_FALSE(copy.recovered().corrupt) << copy.recovered().corruption;
      copy.AppendEntries(2, 900);
      copy.CompleteAll();
      copy.Compact(copy.oracle().next_index() - 1);
      copy.AppendEntries(2, 900);
      copy.CompleteAll();
      ASSERT_EQ(copy.Recover(), "") << name;
      EXPECT_FALSE(copy.recovered().corrupt) << copy.recovered().corruption;
    }
  }
}

// A disk lost the name and the header of a segment, although it had called them durable. A batch in
// that file must not look like one of a later segment.
TEST(FilesTest, ASpareWithABatchOfALostSegment) {
  LogWorld world(LogWorld::TinyOptions());
  world.options().spare_segments = 3;
  ASSERT_EQ(world.Recover(), "");
  world.FillSegmentsAndKill();
  const uint64_t epoch = *ParseSegmentFileName(Segments(world).back());
  world.disk().files().erase(SegmentFileName(epoch + 1));
  // The next recovery opens a segment, and makes another one ahead from a spare.
  const EncodedBatch lost = EncodeBlocks(EncodeRecord(BatchRecord{}),
                                         {.epoch = epoch + 2,
                                          .incarnation = Incarnation(11),
                                          .first_block = 1,
                                          .sequence = 1000,
                                          .watermark = 999},
                                         512);
  size_t spares = 0;
  for (auto& [name, bytes] : world.disk().files()) {
    if (!ParseSpareFileName(name)) continue;
    bytes.replace(512, 512, lost.blocks);
    ++spares;
  }
  ASSERT_GT(spares, 1u);
  for (int i = 0; i < 3; ++i) {
    ASSERT_EQ(world.Recover(), "");
    EXPECT_FALSE(world.recovered().corrupt) << world.recovered().corruption;
    world.AppendEntries(1, 100);
    world.CompleteAll();
    world.Kill();
  }
}

TEST(FilesTest, HeaderOfTheSegmentMadeAhead) {
  LogWorld world = Begin();
  const std::vector<std::string> used = Segments(world);
  for (auto& [name, bytes] : world.disk().files()) {
    if (std::find(used.begin(), used.end(), name) != used.end()) continue;
    bytes[20] = static_cast<char>(bytes[20] ^ 1);
  }
  ASSERT_EQ(world.Recover(), "");
  EXPECT_FALSE(world.recovered().corrupt) << world.recovered().corruption;
  world.AppendEntries(2, 900);
  world.CompleteAll();
  ASSERT_EQ(world.Recover(), "");
  EXPECT_FALSE(world.recovered().corrupt) << world.recovered().corruption;
}

TEST(FilesTest, AnotherNodesDirectoryIsRefused) {
  LogWorld world = Begin();
  world.options().identity.node = NodeId(3);
  absl::Status status;
  (void)world.Peek(&status);
  EXPECT_TRUE(absl::IsFailedPrecondition(status)) << status;
  EXPECT_TRUE(absl::StrContains(std::string(status.message()), "belongs to node 1, this is node 3"))
      << status;
}

TEST(FilesTest, FilesOfTwoDisksAreRefused) {
  LogWorld world = Begin();
  SegmentHeader header;
  auto last = std::prev(world.disk().files().end());
  ASSERT_TRUE(DecodeSegmentHeader(last->second, &header).ok());
  header.identity.incarnation = Incarnation(99);
  last->second.replace(0, 512, EncodeSegmentHeader(header));
  absl::Status status;
  (void)world.Peek(&status);
  EXPECT_TRUE(absl::IsFailedPrecondition(status)) << status;
}

TEST(FilesTest, OtherSizesAfterAChangeOfConfiguration) {
  for (const uint32_t block_bytes : {512u, 4096u}) {
    for (const uint64_t segment_bytes : {uint64_t{8192}, uint64_t{65536}}) {
      if (segment_bytes / block_bytes < 8) continue;
      LogWorld world = Begin();
      world.options().block_bytes = block_bytes;
      world.options().segment_bytes = segment_bytes;
      for (int i = 0; i < 3; ++i) {
        ASSERT_EQ(world.Recover(), "");
        ASSERT_FALSE(world.recovered().corrupt) << world.recovered().corruption;
        world.ReadAll();
        world.AppendEntries(3, 3000);
        world.CompleteAll();
        ASSERT_TRUE(world.read_errors().empty()) << world.read_errors()[0];
      }
      world.Compact(world.oracle().next_index() - 1);
      world.CompleteAll();
      world.AppendEntries(3, 3000);
      world.CompleteAll();
      ASSERT_EQ(world.Recover(), "");
      ASSERT_FALSE(world.recovered().corrupt) << world.recovered().corruption;
    }
  }
}

TEST(FilesTest, RestartsDoNotFillTheDisk) {
  LogWorld world = Begin();
  for (int i = 0; i < 50; ++i) {
    ASSERT_EQ(world.Recover(), "");
    world.AppendEntries(1, 10);
    world.CompleteAll();
    world.Compact(world.oracle().next_index() - 1);
    world.CompleteAll();
  }
  EXPECT_LE(world.disk().files().size(), 6u);
}

// The disk is full, but the log has spare files. It uses them, and makes new ones when there is
// room.
TEST(FilesTest, AFullDiskEndsTheLogOnlyWhenItNeedsAFile) {
  LogWorld world(LogWorld::TinyOptions());
  world.options().spare_segments = 3;
  ASSERT_EQ(world.Recover(), "");
  world.AppendEntries(1, 100);
  world.CompleteAll();
  const auto spares = [&] {
    size_t count = 0;
    for (const auto& [name, bytes] : world.disk().files())
      count += ParseSpareFileName(name) ? 1 : 0;
    return count;
  };
  const size_t before = spares();
  ASSERT_GE(before, 2u);
  bool full = true;
  size_t refused = 0;
  const auto complete = [&] {
    while (!world.disk().under_way().empty()) {
      if (full && std::holds_alternative<CreateFile>(world.disk().under_way()[0].action)) {
        ++refused;
        world.Deliver(world.disk().FailOne(0, DiskError::kNoSpace));
      } else {
        world.Complete();
      }
    }
  };
  // Two entries fill a segment.
  for (int i = 0; i < 2; ++i) {
    world.AppendEntries(1, 1500);
    complete();
  }
  EXPECT_GT(refused, 0u);
  EXPECT_LT(spares(), before);
  full = false;
  for (int i = 0; i < 4; ++i) {
    world.AppendEntries(1, 1500);
    complete();
  }
  EXPECT_GE(spares(), before);
  world.Kill();
  EXPECT_EQ(world.Recover(), "");
  EXPECT_FALSE(world.recovered().corrupt);
}

}  // namespace
}  // namespace jfs::log
