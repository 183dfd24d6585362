#include "core/blocks/extent_merge.h"

#include <algorithm>
#include <cmath>
#include <cstdint>

#include "gtest/gtest.h"

#include "core/base/random.h"
#include "core/blocks/object_format.h"

namespace jfs::blocks {
namespace {

constexpr uint64_t kMiB = 1 << 20;

// The extents of a block, and what its appends have cost.
struct AppendedBlock {
  explicit AppendedBlock(uint64_t first_bytes) : object{1, 1, first_bytes}, bytes(first_bytes) {}

  // Returns how many bytes it has copied.
  uint64_t Append(uint64_t more) {
    const uint64_t start = ChooseExtentStart(object, bytes), copy = bytes - start;
    bytes += more;
    object = object.ExtendedBy({1, object.stamp + 1, bytes, 0, start});
    EXPECT_TRUE(object.IsWellFormed());
    most_extents = std::max(most_extents, object.extents().size());
    copied += copy;
    return copy;
  }

  ns::Object object;
  uint64_t bytes, copied = 0;
  size_t most_extents = 1;
};

TEST(ExtentMergeTest, ALargeBlockIsNotCopiedForASmallAppend) {
  AppendedBlock block(100 * kMiB);
  EXPECT_EQ(block.Append(1000), kChunkBytes);
  for (int i = 0; i < 1000; ++i) EXPECT_LE(block.Append(1000), block.bytes - 100 * kMiB + 512);
}

TEST(ExtentMergeTest, EachByteIsCopiedALogarithmicNumberOfTimes) {
  for (const uint64_t step : {1, 100, 1000, 70'000, 5'000'000}) {
    SCOPED_TRACE(step);
    constexpr uint64_t kAppends = 50'000;
    AppendedBlock block(step);
    for (uint64_t i = 0; i < kAppends; ++i) block.Append(step);
    const auto doublings = static_cast<uint64_t>(std::log2(kAppends));
    EXPECT_LE(block.copied, doublings * block.bytes + 2 * kAppends * kChunkBytes);
    EXPECT_LT(block.most_extents, ns::kMaxExtents);
  }
}

TEST(ExtentMergeTest, NoOrderOfSizesMakesTooManyExtents) {
  AppendedBlock shrinking(kMaxBlockBytes / 2);
  for (uint64_t more = kMaxBlockBytes / 4; more > 0; more /= 2) shrinking.Append(more - 1);
  EXPECT_LT(shrinking.most_extents, ns::kMaxExtents);

  Random random(1);
  AppendedBlock block(1);
  for (int i = 0; i < 100'000; ++i) {
    if (random.Chance(1, 50)) block.bytes = random.Between(1, block.bytes);
    block.Append(random.Below(uint64_t{1} << random.Below(26)));
  }
  EXPECT_LT(block.most_extents, ns::kMaxExtents);
}

TEST(ExtentMergeTest, AnAppendFreesWhatATruncationHasMostlyRemoved) {
  AppendedBlock block(100 * kMiB);
  block.bytes = 60 * kMiB;
  EXPECT_EQ(block.Append(1), kChunkBytes);
  block.bytes = 10 * kMiB;
  EXPECT_EQ(block.Append(1), 10 * kMiB);
  EXPECT_TRUE(block.object.base.empty());
}

}  // namespace
}  // namespace jfs::blocks
