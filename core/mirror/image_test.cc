#include "core/mirror/image.h"

#include <optional>
#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/mirror/journal.h"
#include "core/mirror/position.h"
#include "core/outbox/outbox_row.h"

namespace jfs::mirror {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

// Makes fences, runs and data rows in the documented format.
class Writer {
 public:
  // One outbox row of `count` mutations.
  std::string Row(uint64_t count, std::vector<outbox::RowChange> changes) {
    outbox::OutboxRow row;
    row.first = last_ + 1;
    row.last = last_ + count;
    row.previous_chain = fence.chain;
    row.files = row.last;
    row.changes = std::move(changes);
    const std::string bytes = outbox::EncodeOutboxRow(row);
    fence.chain = outbox::NextChain(fence.chain, bytes);
    fence.carried = Carried{.files = row.files};
    last_ = row.last;
    return bytes;
  }
  JournalRun Run(const std::vector<std::string>& rows) {
    outbox::OutboxRow first;
    EXPECT_TRUE(outbox::DecodeOutboxRow(rows.front(), &first));
    JournalRun run{.first = first.first, .last = last_, .chain = first.previous_chain};
    EXPECT_TRUE(DecodeRun(rows, run.first, &run.chain, &run.rows).ok());
    fence.last = last_;
    return run;
  }
  static DataRow Data(const std::string& key, std::optional<std::string> value, uint64_t sequence) {
    return {.key = key, .value = std::move(value), .position = PositionOf(1, sequence)};
  }

  Fence fence;

 private:
  uint64_t last_ = 0;
};

void AddAll(const JournalRun& run, Image* image) {
  const absl::Status added = image->AddRun(run);
  ASSERT_TRUE(added.ok()) << added;
}

TEST(Image, IsKnownAsOfEveryPosition) {
  Writer writer;
  const auto one = writer.Run({writer.Row(2, {{"a", {}, "a2"}, {"b", {}, "b2"}})});
  writer.fence.checkpoint = writer.fence.last;
  writer.fence.checkpoint_chain = writer.fence.chain;
  Image image(writer.fence);
  const auto two = writer.Run(
      {writer.Row(1, {{"a", "a2", "a3"}}), writer.Row(3, {{"b", "b2", {}}, {"c", {}, "c6"}})});
  const auto three = writer.Run({writer.Row(1, {{"a", "a3", {}}})});

  // The table was read while later mutations were being applied to it.
  for (const DataRow& row : {Writer::Data("a", "a3", 3), Writer::Data("b", "b2", 2),
                             Writer::Data("c", "c6", 6), Writer::Data("gone", {}, 1)}) {
    image.AddData(row);
  }
  EXPECT_EQ(image.next(), 3u);
  AddAll(two, &image);
  AddAll(three, &image);
  const absl::Status checked = image.Check(writer.fence);
  ASSERT_TRUE(checked.ok()) << checked;

  EXPECT_EQ(image.begin(), 2u);
  EXPECT_EQ(image.end(), 7u);
  EXPECT_EQ(image.At("a", 2), "a2");
  EXPECT_EQ(image.At("a", 3), "a3");
  EXPECT_EQ(image.At("a", 6), "a3");
  EXPECT_EQ(image.At("a", 7), std::nullopt);
  EXPECT_EQ(image.At("b", 5), "b2");
  EXPECT_EQ(image.At("b", 6), std::nullopt);
  EXPECT_EQ(image.At("c", 3), std::nullopt);
  EXPECT_EQ(image.At("c", 6), "c6");
  EXPECT_EQ(image.At("gone", 7), std::nullopt);
  EXPECT_EQ(image.At("never", 7), std::nullopt);
  std::vector<std::string> keys;
  const auto collect = [&](const std::string& key) { keys.push_back(key); };
  image.ForEachKey("", std::nullopt, collect);
  EXPECT_THAT(keys, ElementsAre("a", "b", "c", "gone"));
  keys.clear();
  image.ForEachKey("a", "c", collect);
  EXPECT_THAT(keys, ElementsAre("b", "c"));
}

TEST(Image, KeepsOfValuesWhatItIsTold) {
  Writer writer;
  Image image(writer.fence, [](std::string_view value) { return std::to_string(value.size()); });
  AddAll(writer.Run({writer.Row(1, {{"a", {}, "four"}})}), &image);
  image.AddData(Writer::Data("b", "sixsix", 1));
  ASSERT_TRUE(image.Check(writer.fence).ok());
  EXPECT_EQ(image.At("a", 1), "4");
  EXPECT_EQ(image.At("b", 1), "6");
}

TEST(Image, WhatIsNotWholeIsNamed) {
  Writer writer;
  const Fence begun = writer.fence;
  const auto one = writer.Run({writer.Row(5, {{"a", {}, "1"}})});
  const auto two = writer.Run({writer.Row(5, {{"a", "1", "2"}})});
  {
    Image image(begun);
    EXPECT_THAT(std::string(image.AddRun(two).message()),
                HasSubstr("begins at 6 does not follow sequence 0"));
  }
  {
    Image image(begun);
    AddAll(one, &image);
    EXPECT_THAT(std::string(image.Check(writer.fence).message()),
                HasSubstr("ends at 5, and the fence says 10"));
    AddAll(two, &image);
    EXPECT_TRUE(image.Check(writer.fence).ok());
    Fence other = writer.fence;
    ++other.chain;
    EXPECT_THAT(std::string(image.Check(other).message()), HasSubstr("chain"));
    other = writer.fence;
    ++other.carried.files;
    EXPECT_THAT(std::string(image.Check(other).message()), HasSubstr("totals"));
  }
  {
    // A run of another history.
    Fence elsewhere = begun;
    ++elsewhere.checkpoint_chain;
    Image image(elsewhere);
    EXPECT_THAT(std::string(image.AddRun(one).message()), HasSubstr("does not follow sequence 0"));
  }
}

TEST(Image, WhatWasWrittenAfterTheSealIsNone) {
  Writer writer;
  Image image(writer.fence);
  AddAll(writer.Run({writer.Row(1, {{"a", {}, "1"}})}), &image);
  image.AddData(Writer::Data("late", "x", 2));
  ASSERT_TRUE(image.Check(writer.fence).ok());
  EXPECT_EQ(image.At("late", 1), std::nullopt);
}

}  // namespace
}  // namespace jfs::mirror
