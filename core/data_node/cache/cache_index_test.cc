#include "core/data_node/cache/cache_index.h"

#include <cstdint>

#include "gtest/gtest.h"

namespace jfs::blocks {
namespace {

constexpr uint64_t kPage = 4096, kObject = 16 * kPage;

// Its watermarks have room for 20 and 10 objects.
class CacheIndexTest : public testing::Test {
 protected:
  static CacheKey Key(ns::BlockId block) {
    return {.block = block, .stamp = block, .bytes = kObject};
  }

  // Reads a whole object, page by page.
  void Read(ns::BlockId block) {
    const CacheIndex::Entry* const entry = index_.Add(Key(block), 1);
    for (uint64_t page = 0; page < kObject / kPage; ++page) {
      const bool hit = entry->pages[page];
      index_.AddPages(entry, page, page + 1);
      index_.NoteRead(entry, kPage, hit);
    }
    if (index_.bytes() <= index_.high_bytes()) return;
    while (const CacheIndex::Entry* const victim = index_.FindVictim(index_.low_bytes()))
      index_.Remove(victim);
  }
  void Scan(int passes) {
    for (ns::BlockId block = 100; block < 200; ++block) {
      for (int i = 0; i < passes; ++i) Read(block);
    }
  }
  bool Has(ns::BlockId block) const { return index_.Find(Key(block)) != nullptr; }

  CacheIndex index_{kPage, 21 * kObject, 21 * kObject / 2};
};

TEST_F(CacheIndexTest, AScanDoesNotEvictTheHotSet) {
  for (const ns::BlockId block : {1, 2, 3, 1, 2}) Read(block);
  Scan(/*passes=*/1);
  EXPECT_TRUE(Has(1) && Has(2) && Has(199));
  EXPECT_FALSE(Has(3) || Has(100));
  EXPECT_LE(index_.bytes(), index_.high_bytes());
}

TEST_F(CacheIndexTest, ANewHotSetReplacesTheOldOneButNotPinnedObjects) {
  for (const ns::BlockId block : {1, 1, 2}) Read(block);
  index_.SetTier(index_.Find(Key(2)), CacheTier::kPinned);
  Scan(/*passes=*/2);
  EXPECT_FALSE(Has(1));
  EXPECT_TRUE(Has(2));
}

TEST_F(CacheIndexTest, PinnedObjectsStayBelowTheLowWatermark) {
  for (ns::BlockId block = 1; block < 50; ++block) {
    Read(block);
    if (Has(block)) index_.SetTier(index_.Find(Key(block)), CacheTier::kPinned);
  }
  EXPECT_LE(index_.pinned_bytes(), index_.low_bytes());
  EXPECT_EQ(index_.FindAfter({}, /*pinned_only=*/true)->key.block, 1u);
  EXPECT_EQ(index_.FindAfter(Key(10), /*pinned_only=*/true), nullptr);
}

TEST_F(CacheIndexTest, AnEmptyIndexHasNoBytes) {
  Scan(/*passes=*/2);
  while (const CacheIndex::Entry* const victim = index_.FindVictim(0)) index_.Remove(victim);
  EXPECT_EQ(index_.size(), 0u);
  EXPECT_EQ(index_.bytes(), 0u);
}

}  // namespace
}  // namespace jfs::blocks
