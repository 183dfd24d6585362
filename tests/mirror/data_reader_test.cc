// Reads a data table with several pages at once: order, requests, memory, and cursors.

#include "core/mirror/tablestore/reading/data_reader.h"

#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "gtest/gtest.h"

#include "core/base/concat.h"
#include "core/mirror/tablestore/rows/tables.h"
#include "tests/mirror/virtual_service.h"

namespace jfs::mirror {
namespace {

constexpr size_t kTableRows = 3000;

class DataReaderTest : public testing::Test {
 protected:
  DataReaderTest() {
    limits_.chunk_rows = 100;
    limits_.page_rows = 100;
    limits_.pages_at_once = 4;
    limits_.window_bytes = 50'000;
    sealed_.lineage = 1;
    sealed_.last = sealed_.checkpoint = 1;
    service_.Do(ots::CreateTable(TableDefinitions()[1]));
    for (size_t i = 0; i < kTableRows; ++i) {
      const DataRow row{.key = Concat("e", i), .value = "v", .position = PositionOf(1, 1)};
      service_.Do(ots::WriteRow(kDataTable, TableChange(row)));
    }
  }

  ots::RangePage Read(const ots::RangeRequest& range) {
    return ots::ReadGetRange(service_.Do(ots::GetRange(range))).value();
  }

  // Answers all requests that the reader has now, the last one first. Returns how many there were.
  size_t AnswerAll(DataReader* reader) {
    std::vector<TableSlices::Request> requests;
    while (const auto request = reader->StartPage()) requests.push_back(*request);
    EXPECT_LE(requests.size(), limits_.pages_at_once);
    std::reverse(requests.begin(), requests.end());
    for (const TableSlices::Request& request : requests) {
      const ots::RangePage page = Read(request.range);
      rows_read_ += page.rows.size();
      EXPECT_TRUE(reader->Add(request.slice, page).ok());
    }
    return requests.size();
  }

  std::vector<Chunk> LoadFrom(const DataPlace& from) {
    DataReader reader(limits_, sealed_, from, {});
    std::vector<Chunk> chunks;
    while (!reader.finished()) {
      ++round_trips_;
      requests_ += AnswerAll(&reader);
      while (std::optional<Chunk> chunk = reader.Take()) chunks.push_back(*std::move(chunk));
    }
    return chunks;
  }

  static DataPlace PlaceOf(const std::string& cursor) {
    return std::get<DataPlace>(DecodeCursor(cursor).value());
  }

  VirtualService service_;
  LoadLimits limits_;
  Fence sealed_;
  size_t rows_read_ = 0, requests_ = 0, round_trips_ = 0;
};

TEST_F(DataReaderTest, NeedsFewRoundTripsAndReadsNoRowTwice) {
  LoadFrom({});
  const size_t pages = kTableRows / limits_.page_rows;
  EXPECT_EQ(rows_read_, kTableRows);
  EXPECT_LE(requests_, pages * 3 / 2);
  EXPECT_LE(round_trips_, pages * 2 / 3);
}

TEST_F(DataReaderTest, StopsReadingIfNobodyTakesChunks) {
  DataReader reader(limits_, sealed_, {}, {});
  while (AnswerAll(&reader) > 0) {
  }
  // A row takes at least 96 bytes of a window.
  EXPECT_LE(rows_read_, limits_.window_bytes / 96 + (limits_.pages_at_once + 1) * 100);
}

TEST_F(DataReaderTest, AWindowIsSortedAndTheCursorPassesOnlyWhatIsLoaded) {
  std::map<std::string, int> loaded;
  std::string last_key;
  size_t windows = 1;
  const std::vector<Chunk> chunks = LoadFrom({});
  for (const Chunk& chunk : chunks) {
    for (const LoadedRow& row : chunk.rows) {
      EXPECT_LT(std::exchange(last_key, row.key), row.key);
      EXPECT_EQ(++loaded[row.key], 1);
    }
    if (&chunk == &chunks.back()) break;
    if (HashOf(PlaceOf(chunk.to)) != HashOf(PlaceOf(chunk.from))) {
      last_key.clear();
      ++windows;
    }
    // Earlier versions go on at exactly this key.
    ots::RangeRequest below = WholeTable(kDataTable);
    below.exclusive_end = PlaceOf(chunk.to).next.value();
    for (const ots::Row& row : Read(below).rows) {
      ASSERT_TRUE(loaded.contains(DecodeDataRow(row)->key));
    }
  }
  EXPECT_EQ(loaded.size(), kTableRows);
  EXPECT_GT(windows, 3u);
  EXPECT_GT(chunks.size(), 3 * windows);
}

TEST_F(DataReaderTest, GoesOnAtTheCursorOfAnEarlierVersion) {
  const std::vector<ots::Row> table = Read(WholeTable(kDataTable)).rows;
  const DataPlace from{table[kTableRows - 700].primary_key};
  const std::vector<Chunk> chunks = LoadFrom(from);
  EXPECT_EQ(chunks.front().from, EncodeCursor(from));
  size_t rows = 0;
  for (const Chunk& chunk : chunks) rows += chunk.rows.size();
  EXPECT_EQ(rows, 700u);
}

TEST_F(DataReaderTest, APageThatLeadsBackIsCorruption) {
  DataReader reader(limits_, sealed_, PlaceBefore(0, 1), {});
  const ots::RangePage page{.rows = {}, .next_start = PlaceBefore(-1, 1).next};
  EXPECT_TRUE(absl::IsDataLoss(reader.Add(reader.StartPage()->slice, page)));
}

}  // namespace
}  // namespace jfs::mirror
