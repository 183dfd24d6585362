#include "storage/state/write_buffer.h"

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "gtest/gtest.h"

#include "core/base/random.h"
#include "core/kv/memory_store.h"
#include "core/kv/write_batch.h"

namespace jfs::storage {
namespace {

using Rows = std::vector<std::pair<std::string, std::string>>;

Rows Collect(const std::unique_ptr<kv::Iterator>& at) {
  Rows rows;
  for (; at->Valid(); at->Next()) rows.emplace_back(at->key(), at->value());
  return rows;
}

// Keys that the first 16 bytes do not tell apart, and keys that differ only in zeros at their end.
std::string DrawKey(Random& random) {
  constexpr char kBytes[] = {'\0', 'a', '\xff'};
  std::string key;
  for (uint64_t i = random.Below(3); i > 0; --i) key.push_back(kBytes[random.Below(3)]);
  if (random.Chance(1, 2)) key.append(14, '\0');
  for (uint64_t i = random.Below(4); i > 0; --i) key.push_back(kBytes[random.Below(3)]);
  return key;
}

kv::WriteBatch DrawBatch(Random& random) {
  kv::WriteBatch batch;
  for (uint64_t i = random.Below(12); i > 0; --i) {
    const std::string key = DrawKey(random);
    const char fill = static_cast<char>('a' + random.Below(26));
    if (random.Chance(1, 4)) {
      batch.Delete(key);
    } else {
      batch.Put(key, std::string(random.Below(40), fill));
    }
  }
  return batch;
}

TEST(WriteBufferTest, ShowsWhatAMapWouldShow) {
  for (uint64_t seed = 1; seed <= 10; ++seed) {
    Random random(seed);
    kv::MemoryStore below, expected;
    const auto buffer = std::make_shared<WriteBuffer>();
    for (int step = 0; step < 200; ++step) {
      const kv::WriteBatch batch = DrawBatch(random);
      if (step < 40) {
        ASSERT_TRUE(below.Write(batch).ok());
      } else {
        buffer->Add(batch);
      }
      ASSERT_TRUE(expected.Write(batch).ok());

      const std::string lower = DrawKey(random), upper = DrawKey(random);
      std::string wanted, got;
      bool exists = false, found = false;
      ASSERT_TRUE(expected.Get(lower, &wanted, &exists).ok());
      if (std::optional<std::string> value; buffer->Find(lower, &value)) {
        found = value.has_value();
        got = value.value_or("");
      } else {
        ASSERT_TRUE(below.Get(lower, &got, &found).ok());
      }
      ASSERT_EQ(std::pair(found, got), std::pair(exists, wanted));

      if (random.Chance(2, 3)) continue;
      buffer->Sort();
      uint64_t passed = 0;
      ASSERT_EQ(Collect(ScanThrough(buffer, below.Scan(lower, upper), lower, upper, &passed)),
                Collect(expected.Scan(lower, upper)))
          << "seed " << seed << ", step " << step;
    }
  }
}

TEST(WriteBufferTest, ARowThatChangesAgainTakesNoMoreRoom) {
  WriteBuffer buffer;
  EXPECT_TRUE(buffer.empty());
  kv::WriteBatch batch;
  batch.Put("counter", "1000");
  buffer.Add(batch);
  buffer.Sort();
  const uint64_t once = buffer.bytes();
  batch.Delete("counter");
  batch.Put("counter", "999");
  buffer.Add(batch);
  buffer.Sort();
  EXPECT_EQ(buffer.bytes(), once);
  std::optional<std::string> value;
  EXPECT_TRUE(buffer.Find("counter", &value));
  EXPECT_EQ(value, "999");
  for (int i = 0; i < 100'000; ++i) buffer.Add(batch);
  EXPECT_LT(buffer.bytes(), 50'000u) << "it sorts by itself";
}

TEST(WriteBufferTest, TheNewestChangeIsFoundWhileAnotherThreadInserts) {
  Random random(1);
  WriteBuffer buffer;
  std::map<std::string, std::string> expected;
  const std::jthread inserter([&buffer](std::stop_token stop) {
    for (; !stop.stop_requested(); std::this_thread::yield()) buffer.InsertFull();
  });
  const auto draw_key = [&] { return "k" + std::to_string(random.Below(5'000)); };
  int handed_over = 0;
  for (int step = 0; step < 5'000; ++step) {
    kv::WriteBatch batch;
    for (int i = 0; i < 16; ++i) {
      const std::string key = draw_key();
      batch.Put(key, expected[key] = std::to_string(step));
    }
    handed_over += buffer.Add(batch);
    const std::string key = draw_key();
    std::optional<std::string> value;
    ASSERT_EQ(buffer.Find(key, &value), expected.contains(key));
    if (value.has_value()) {
      ASSERT_EQ(*value, expected[key]);
    }
  }
  EXPECT_GT(handed_over, 10);
  buffer.Sort();
  EXPECT_EQ(buffer.rows(), expected.size());
}

TEST(WriteBufferDeathTest, AScanMustNotOutliveAWrite) {
  WriteBuffer buffer;
  kv::WriteBatch batch;
  batch.Put("a", "1");
  buffer.Add(batch);
  buffer.Sort();
  WriteBuffer::Cursor cursor(&buffer, "");
  buffer.Add(batch);
  EXPECT_DEATH(cursor.Next(), "written during a scan");
}

}  // namespace
}  // namespace jfs::storage
