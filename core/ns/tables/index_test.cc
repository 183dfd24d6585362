#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "absl/strings/str_cat.h"
#include "gtest/gtest.h"

#include "core/base/random.h"
#include "core/kv/overlay.h"
#include "core/kv/watched/watched_view.h"
#include "core/ns/rows/index_rows.h"
#include "core/ns/rows/keys.h"
#include "core/ns/tables/index_builder.h"
#include "core/ns/tables/tree_indexer.h"
#include "core/ns/testing/test_world.h"

namespace jfs::ns {
namespace {

kv::MemoryStore::Map IndexRowsOf(const kv::MemoryStore& store) {
  kv::MemoryStore::Map rows = store.contents();
  std::erase_if(rows, [](auto& row) { return !IsIndexKey(row.first) || row.first == kSummaryKey; });
  return rows;
}

// Makes directories, each with a remembered call. Half of them wait for their removal.
void Grow(TestWorld* world, int count) {
  for (int i = 0; i < count; ++i) {
    const Mkdirs call{.path = absl::StrCat(i % 2 == 0 ? "/kept/" : "/gone/", i),
                      .create_parent = true};
    world->Run(call, Superuser(), {absl::StrCat("client-", i % 7), i});
  }
  world->Run(Delete{"/gone", true});
  world->Run(FinishDeletes{static_cast<uint32_t>(count / 2)});
}

TEST(IndexTest, AStartDoesNotDependOnTheSizeOfTheState) {
  const auto reads_with = [](int count) {
    TestWorld world;
    Grow(&world, count);
    const kv::WatchedView view(&world.store());
    EXPECT_TRUE(Namespace::Open(view, {}, /*cache_size=*/3).ok());
    return view.reads();
  };
  EXPECT_EQ(reads_with(20), reads_with(1000));
}

TEST(IndexTest, TheCacheKeepsItsBoundAndWhatIsUsed) {
  TestWorld world;
  Grow(&world, 1000);
  world.Make("/hot/");
  const std::unique_ptr<Namespace> state = *Namespace::Open(world.store(), {}, /*cache_size=*/20);
  for (int i = 0; i < 1000; i += 2) {
    for (const std::string& path : {absl::StrCat("/kept/", i), std::string("/hot")}) {
      Reply reply;
      ASSERT_TRUE(state->Read(world.store(), {1, Superuser(), GetFileInfo{path}}, &reply).ok());
      ASSERT_TRUE(std::holds_alternative<FileStatus>(reply.value));
      ASSERT_LE(state->directory_cache().directories, 21u);
    }
  }
  EXPECT_EQ(state->directory_cache().misses, 503u);
}

TEST(IndexTest, ADeepPathLosesOnlyWhatDoesNotFit) {
  TestWorld world;
  std::string path;
  while (path.size() < 200) path += "/d";
  world.Make(path + "/");
  const std::unique_ptr<Namespace> state = *Namespace::Open(world.store(), {}, /*cache_size=*/100);
  for (int i = 0; i < 10; ++i) {
    Reply reply;
    ASSERT_TRUE(state->Read(world.store(), {1, Superuser(), GetFileInfo{path}}, &reply).ok());
  }
  EXPECT_LE(state->directory_cache().misses, 110u);
}

TEST(IndexTest, SubdirectoriesSortByDescendingName) {
  const std::vector<std::string> names = {"\xff\xff",   "\xff",     "b", "ab",
                                          {"a\0\0", 3}, {"a\0", 2}, "a"};
  for (size_t i = 1; i < names.size(); ++i) {
    EXPECT_LT(SubdirectoryKey(1, names[i - 1], UINT64_MAX), SubdirectoryKey(1, names[i], 0)) << i;
  }
}

// An older version leaves the index rows as they were when it took over.
TEST(IndexTest, AreBuiltAgainAfterAnOlderVersionHasRun) {
  TestWorld world;
  world.Make("/a/b/c/ /a/b/f=0644,u,g,10");
  kv::MemoryStore::Map rows = world.store().contents();
  std::erase_if(rows, [](auto& row) { return !IsIndexKey(row.first); });
  world.Run(Rename{"/a/b", "/b"});
  Grow(&world, 10'000);  // more than one slice
  world.Run(Rename{"/b", "/kept/9998"});
  for (const auto& row : world.store().contents()) {
    if (!IsIndexKey(row.first)) rows.insert(row);
  }
  kv::MemoryStore store(rows);
  EXPECT_TRUE(absl::IsFailedPrecondition(Namespace::Open(store, {}).status()));
  ASSERT_EQ(EnsureIndexes(&store), absl::OkStatus());
  EXPECT_TRUE(IndexRowsOf(store) == IndexRowsOf(world.store()));
  EXPECT_EQ((*Namespace::Open(store, {}))->retry_cache().rows, 10'000u);
}

// A mirror gives rows of different ages, in which a directory may be below its own child.
TEST(IndexTest, RowsMayComeInAnyOrderAndFormCycles) {
  TestWorld world;
  world.Make("/a/b/c/d/f=0644,u,g,10 /a/e/ /g/h/=0700");
  std::vector<std::pair<std::string, std::string>> rows;
  for (const auto& row : world.TreeRows()) {
    if (row.first[0] == static_cast<char>(Prefix::kDirectory)) rows.emplace_back(row);
  }
  for (uint64_t seed = 0; seed < 300; ++seed) {
    Random random(seed);
    kv::MemoryStore store;
    std::set<InodeId> detached;
    kv::WriteBatch batch;
    const kv::Overlay view(&store, &batch);
    std::optional<TreeIndexer> indexer(std::in_place, &view, &batch, &detached);
    const auto finish = [&] {
      ASSERT_TRUE(indexer->Finish().ok() && store.Write(batch).ok());
      indexer.emplace(&view, &batch, &detached);
    };
    const auto load = [&](const std::string& key, const std::string& value) {
      ASSERT_EQ(indexer->BeforeWrite(key, value), absl::OkStatus());
      batch.Put(key, value);
      if (random.Chance(1, 3)) finish();
    };
    const auto any = [&] { return rows[random.Below(rows.size())]; };
    for (int i = 0; i < 20; ++i) {
      const auto [key, value] = any();
      DirectoryRecord record;
      ASSERT_TRUE(DecodeRecord(value, &record));
      ASSERT_TRUE(ParseInodeKey(any().first, Prefix::kDirectory, &record.parent));
      record.name = "x";
      load(key, EncodeRecord(record));
    }
    for (auto left = rows; !left.empty(); left.pop_back()) {
      std::swap(left[random.Below(left.size())], left.back());
      load(left.back().first, left.back().second);
    }
    finish();
    EXPECT_TRUE(detached.empty());
    ASSERT_EQ(IndexRowsOf(store), IndexRowsOf(world.store())) << seed;
  }
}

}  // namespace
}  // namespace jfs::ns
