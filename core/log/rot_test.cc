#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "gtest/gtest.h"

#include "core/log/block.h"
#include "core/log/segment_header.h"
#include "core/log/testing/log_world.h"

// Disks that lose or change durable data. Either everything acknowledged is still there, or
// recovery reports the corruption with its place.
namespace jfs::log {
namespace {

constexpr size_t kBlock = 512;

// Returns a log with batches of one block and of several, in several segments. Some of the files
// were used before.
LogWorld Begin(bool idle) {
  LogWorld world(LogWorld::TinyOptions());
  EXPECT_EQ(world.Recover(), "");
  for (int i = 0; i < 6; ++i) {
    world.AppendEntries(1, 900);
    world.CompleteAll();
    world.Compact(world.oracle().next_index() - 1);
    world.CompleteAll();
  }
  for (const size_t bytes : {10, 900, 10, 1500, 300, 10, 700, 20}) {
    world.AppendEntries(2, bytes);
    world.CompleteAll();
  }
  if (idle) {
    world.Idle();
    world.CompleteAll();
  }
  world.Kill();
  return world;
}

// A block that holds part of a batch, found only by the format.
struct UsedBlock {
  std::string file;
  size_t offset = 0;
  uint64_t epoch = 0;
  uint64_t sequence = 0;
};

std::vector<UsedBlock> UsedBlocks(const LogWorld& world) {
  std::vector<UsedBlock> used;
  for (const auto& [name, bytes] : const_cast<LogWorld&>(world).disk().files()) {
    const std::optional<uint64_t> epoch = ParseSegmentFileName(name);
    if (!epoch) continue;
    for (size_t at = kBlock; at < bytes.size(); at += kBlock) {
      const DecodedBlock block = DecodeBlock(std::string_view(bytes).substr(at, kBlock), *epoch,
                                             Incarnation(11), static_cast<uint32_t>(at / kBlock));
      if (block.kind == BlockKind::kNew) used.push_back({name, at, *epoch, block.sequence});
    }
  }
  return used;
}

uint64_t LastSequence(const std::vector<UsedBlock>& used) {
  uint64_t last = 0;
  for (const UsedBlock& block : used) last = std::max(last, block.sequence);
  return last;
}

struct Outcome {
  std::string wrong;
  bool corrupt = false;
  bool complete = false;
  std::string corruption;
  bool end_known = false;
};

Outcome Look(const LogWorld& world) {
  absl::Status status;
  const RecoveredLog recovered = world.Peek(&status);
  Outcome out;
  if (!status.ok()) {
    out.wrong = std::string(status.message());
    return out;
  }
  LogOracle& oracle = const_cast<LogWorld&>(world).oracle();
  out.wrong = oracle.Check(recovered);
  out.corrupt = recovered.corrupt;
  out.corruption = recovered.corruption;
  out.complete = oracle.HoldsAcknowledged(recovered);
  out.end_known = recovered.last_index.has_value();
  if (out.end_known && *recovered.last_index + 1 != oracle.next_index()) {
    out.wrong = absl::StrCat("the log does not end with entry ", *recovered.last_index);
  }
  return out;
}

TEST(RotTest, EveryByte) {
  LogWorld world = Begin(true);
  const std::vector<UsedBlock> used = UsedBlocks(world);
  ASSERT_GE(used.size(), 15u);
  uint64_t found = 0;
  uint64_t harmless = 0;
  uint64_t end_known = 0;
  for (auto& [name, bytes] : world.disk().files()) {
    for (size_t at = 0; at < bytes.size(); ++at) {
      // A used block, or the header of a segment with one.
      bool matters = false;
      for (const UsedBlock& block : used) {
        matters |= block.file == name &&
                   (at < kBlock || (at >= block.offset && at < block.offset + kBlock));
      }
      const char flip = static_cast<char>(1 << at % 8);
      bytes[at] = static_cast<char>(bytes[at] ^ flip);
      const Outcome outcome = Look(world);
      bytes[at] = static_cast<char>(bytes[at] ^ flip);
      ASSERT_EQ(outcome.wrong, "") << name << " at " << at;
      if (!matters) {
        ASSERT_TRUE(outcome.complete) << name << " at " << at;
        ++harmless;
        continue;
      }
      ASSERT_TRUE(outcome.corrupt) << name << " at " << at;
      const std::string place = absl::StrCat(name, " at offset ", at / kBlock * kBlock, ":");
      ASSERT_TRUE(absl::StrContains(outcome.corruption, place))
          << place << " in " << outcome.corruption;
      ++found;
      if (outcome.end_known) ++end_known;
    }
  }
  EXPECT_EQ(Look(world).corrupt, false);
  EXPECT_GT(found, 8000u);
  EXPECT_GT(end_known, found / 2) << "most corruption is not near the end";
  EXPECT_GT(harmless, 2000u);
}

// A crash can leave a zero or an old block. So such a block proves nothing by itself, but the
// watermark of a later batch does.
TEST(RotTest, EveryBlockZeroOrOld) {
  for (const bool idle : {true, false}) {
    LogWorld world = Begin(idle);
    const std::vector<UsedBlock> used = UsedBlocks(world);
    const uint64_t last = LastSequence(used);
    for (const UsedBlock& block : used) {
      BatchPlace place;
      place.epoch = block.epoch - 1;
      place.incarnation = Incarnation(11);
      place.first_block = static_cast<uint32_t>(block.offset / kBlock);
      place.sequence = 1;
      const std::string old = EncodeBlocks("from an earlier life", place, kBlock).blocks;
      for (const std::string& instead : {std::string(kBlock, '\0'), old}) {
        std::string& file = world.disk().files()[block.file];
        const std::string before = file.substr(block.offset, kBlock);
        file.replace(block.offset, kBlock, instead);
        absl::Status status;
        const RecoveredLog recovered = world.Peek(&status);
        const Outcome outcome = Look(world);
        file.replace(block.offset, kBlock, before);
        ASSERT_TRUE(status.ok());
        if (block.sequence < last) {
          ASSERT_EQ(outcome.wrong, "");
          ASSERT_TRUE(outcome.corrupt) << block.file << " at " << block.offset;
        } else {
          // This looks like a batch that was never finished. If it is the empty one, nothing
          // is lost.
          ASSERT_FALSE(outcome.corrupt) << outcome.corruption;
          ASSERT_EQ(outcome.complete, idle);
        }
      }
    }
  }
}

TEST(RotTest, EveryCut) {
  LogWorld world = Begin(true);
  const std::vector<UsedBlock> used = UsedBlocks(world);
  for (auto& [name, bytes] : world.disk().files()) {
    if (!ParseSegmentFileName(name)) continue;
    const std::string whole = bytes;
    for (size_t length = 0; length < whole.size();
         length += length % kBlock == 0 ? 100 : kBlock - 100) {
      bytes = whole.substr(0, length);
      bool matters = false;
      for (const UsedBlock& block : used)
        matters |= block.file == name && block.offset + kBlock > length;
      const Outcome outcome = Look(world);
      ASSERT_EQ(outcome.wrong, "") << name << " cut to " << length;
      ASSERT_TRUE(matters ? outcome.corrupt : outcome.complete) << name << " cut to " << length;
    }
    bytes = whole;
  }
}

// Writes each block over each other one.
TEST(RotTest, EveryMisplacedBlock) {
  LogWorld world = Begin(true);
  const std::vector<UsedBlock> used = UsedBlocks(world);
  const uint64_t last = LastSequence(used);
  for (const UsedBlock& from : used) {
    const std::string block = world.disk().files()[from.file].substr(from.offset, kBlock);
    for (const UsedBlock& to : used) {
      if (from.file == to.file && from.offset == to.offset) continue;
      std::string& file = world.disk().files()[to.file];
      const std::string before = file.substr(to.offset, kBlock);
      file.replace(to.offset, kBlock, block);
      const Outcome outcome = Look(world);
      file.replace(to.offset, kBlock, before);
      ASSERT_EQ(outcome.wrong, "");
      // A block of an earlier segment over the last, empty batch looks like an earlier use of the
      // file. Nothing is lost.
      const bool found =
          outcome.corrupt || (to.sequence == last && from.epoch < to.epoch && outcome.complete);
      ASSERT_TRUE(found) << from.file << "@" << from.offset << " over " << to.file << "@"
                         << to.offset;
    }
  }
}

// Runs a log in which write number `at` ends as `fault` says: the disk lies about it, or writes
// it elsewhere.
void LiveWithFault(LogWorld& world, uint64_t at, const std::function<DiskCompletion()>& fault) {
  uint64_t request = 0;
  const auto run = [&] {
    while (!world.disk().under_way().empty()) {
      const bool write = std::holds_alternative<WriteFile>(world.disk().under_way()[0].action);
      if (write && request++ == at) {
        world.Deliver(fault());
      } else {
        world.Complete();
      }
    }
  };
  for (int i = 0; i < 12; ++i) {
    world.AppendEntries(2, i % 3 == 0 ? 900 : 20);
    run();
    if (i % 4 == 3) world.Compact(world.oracle().next_index() - 4);
    run();
  }
  world.AppendEntries(1, 20);
  run();
  world.Idle();
  run();
  world.Kill();
}

TEST(RotTest, EachWriteLostByALyingDisk) {
  uint64_t corrupt = 0;
  for (uint64_t at = 0; at < 45; ++at) {
    LogWorld world(LogWorld::TinyOptions());
    ASSERT_EQ(world.Recover(), "");
    LiveWithFault(world, at, [&] { return world.disk().LieAboutOne(0); });
    const Outcome outcome = Look(world);
    ASSERT_EQ(outcome.wrong, "") << "write " << at;
    corrupt += outcome.corrupt;
  }
  EXPECT_GT(corrupt, 4u);
}

TEST(RotTest, EachWriteMisdirected) {
  uint64_t corrupt = 0;
  for (uint64_t at = 0; at < 45; ++at) {
    for (const uint64_t distance : {1, 2, 4}) {
      LogWorld world(LogWorld::TinyOptions());
      ASSERT_EQ(world.Recover(), "");
      LiveWithFault(world, at, [&] { return world.disk().MisdirectOne(0, distance * kBlock); });
      const Outcome outcome = Look(world);
      ASSERT_EQ(outcome.wrong, "") << "write " << at << " distance " << distance;
      corrupt += outcome.corrupt;
    }
  }
  EXPECT_GT(corrupt, 10u);
}

// No watermark covers the last write. Even so, recovery notices it at a wrong place in the segment.
TEST(RotTest, LastWriteMisdirected) {
  LogWorld world(LogWorld::TinyOptions());
  ASSERT_EQ(world.Recover(), "");
  world.AppendEntries(1, 20);
  world.CompleteAll();
  world.AppendEntries(1, 20);
  world.Deliver(world.disk().MisdirectOne(0, 2 * kBlock));
  world.Kill();
  const Outcome outcome = Look(world);
  EXPECT_EQ(outcome.wrong, "");
  EXPECT_TRUE(outcome.corrupt);
}

TEST(RotTest, CorruptionIsRememberedUntilRepaired) {
  const std::vector<UsedBlock> used = UsedBlocks(Begin(true));
  for (size_t i = 0; i < used.size(); ++i) {
    for (uint64_t crash_after = 0; crash_after < 14; ++crash_after) {
      LogWorld world = Begin(true);
      world.disk().files()[used[i].file][used[i].offset + 100] ^= 1;
      ASSERT_EQ(world.Recover(), "");
      ASSERT_TRUE(world.recovered().corrupt);
      const std::string first_corruption = world.recovered().corruption;
      // The log goes on after the corruption, and crashes at some point.
      world.AppendEntries(1, 30);
      for (uint64_t step = 0; step < crash_after && !world.disk().under_way().empty(); ++step)
        world.Complete();
      Random random(i * 100 + crash_after);
      world.disk().CrashAtRandom(random);
      ASSERT_EQ(world.Recover(), "") << "block " << i << " crash after " << crash_after;
      ASSERT_TRUE(world.recovered().corrupt) << "block " << i << " crash after " << crash_after;
      world.AppendEntries(1, 30);
      world.CompleteAll();
      Batch repaired;
      repaired.corruption_repaired = true;
      world.Append(repaired);
      world.CompleteAll();
      world.AppendEntries(1, 30);
      world.CompleteAll();
      ASSERT_EQ(world.Recover(), "");
      ASSERT_FALSE(world.recovered().corrupt) << world.recovered().corruption;
    }
  }
}

TEST(RotTest, ALostHeaderIsNoticedAfterAChangeOfTheBlockSize) {
  LogWorld world(LogWorld::TinyOptions());
  world.options().segment_bytes = 64 << 10;
  world.options().block_bytes = kLargeBlockBytes;
  for (int life = 0; life < 2; ++life) {
    ASSERT_EQ(world.Recover(), "");
    world.AppendEntries(2, 20);
    world.CompleteAll();
    world.Kill();
  }
  // A segment that was made ahead would name its predecessor.
  std::erase_if(world.disk().files(), [](const auto& file) {
    return file.second.find_first_not_of('\0', kLargeBlockBytes) == std::string::npos;
  });
  world.disk().files().rbegin()->second[30] ^= 4;
  world.options().block_bytes = kSmallBlockBytes;
  ASSERT_EQ(world.Recover(), "");
  EXPECT_TRUE(world.recovered().corrupt);
}

TEST(RotTest, ReadingBackMeetsRot) {
  LogWorld world(LogWorld::TinyOptions());
  ASSERT_EQ(world.Recover(), "");
  world.AppendEntries(2, 20);
  world.CompleteAll();
  world.ReadAll();
  world.CompleteAll();
  ASSERT_TRUE(world.read_errors().empty());
  world.disk().files()["segment-0000000000000001"][2 * kBlock + 99] ^= 4;
  world.ReadAll();
  world.CompleteAll();
  ASSERT_EQ(world.read_errors().size(), 1u);
  EXPECT_TRUE(absl::StrContains(world.read_errors()[0], "segment-0000000000000001 at offset 1024"))
      << world.read_errors()[0];
}

// One destructive fault in a random life. No loss goes unnoticed, and the log goes on.
TEST(RotTest, RandomLives) {
  uint64_t corrupt = 0;
  for (uint64_t seed = 1; seed <= 1500; ++seed) {
    SCOPED_TRACE(absl::StrCat("seed ", seed));
    Random random(seed);
    LogWorld world(LogWorld::TinyOptions());
    world.options().writes_in_flight = static_cast<uint32_t>(random.Between(1, 4));
    ASSERT_EQ(world.Recover(), "");
    for (int life = 0; life < 2; ++life) {
      const uint64_t steps = 20 + random.Below(120);
      for (uint64_t i = 0; i < steps; ++i) world.RandomStep(random);
      world.disk().CrashAtRandom(random);
      if (life > 0) break;
      ASSERT_EQ(world.Recover(), "");
    }
    world.Kill();
    std::vector<std::string> names;
    for (const auto& [name, bytes] : world.disk().files()) {
      if (!bytes.empty()) names.push_back(name);
    }
    std::string& bytes = world.disk().files()[names[random.Below(names.size())]];
    const size_t at = random.Below(bytes.size());
    const uint64_t bit = random.Below(8);
    bytes[at] = static_cast<char>(bytes[at] ^ (1 << bit));
    ASSERT_EQ(world.Recover(), "");
    corrupt += world.recovered().corrupt;
    const bool was_corrupt = world.recovered().corrupt;
    const uint64_t steps = random.Below(60);
    for (uint64_t i = 0; i < steps; ++i) world.RandomStep(random);
    world.disk().CrashAtRandom(random);
    ASSERT_EQ(world.Recover(), "");
    // Corruption stays reported. It can also be noticed only now, if the changed bit was in a block
    // that was not yet in use.
    ASSERT_TRUE(world.recovered().corrupt || !was_corrupt);
  }
  EXPECT_GT(corrupt, 300u);
}

}  // namespace
}  // namespace jfs::log
