#include "core/mirror/tablestore/reading/table_slices.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/mirror/tablestore/rows/tables.h"

namespace jfs::mirror {
namespace {

// The table sorts hashes as signed integers. Without this bit they count from the smallest one.
constexpr uint64_t kSignBit = uint64_t{1} << 63;

uint64_t RankOf(const ots::PrimaryKey& key) {
  return static_cast<uint64_t>(key[0].value.integer()) ^ kSignBit;
}

ots::PrimaryKey MakeBound(uint64_t rank, ots::Value second) {
  ots::PrimaryKey key = DataKey("");
  key[0].value = ots::Value::Integer(static_cast<int64_t>(rank ^ kSignBit));
  key[1].value = std::move(second);
  return key;
}

// An empty page may go on where it was asked to begin.
bool CanBeginPage(const ots::PrimaryKey& key) {
  return key.size() == 2 && key[0].value.is(ots::ValueType::kInteger) &&
         (key[1].value.is(ots::ValueType::kBlob) || key[1].value.is(ots::ValueType::kInfMin));
}

}  // namespace

TableSlices::TableSlices(const LoadLimits& limits, std::string table, int64_t first,
                         PlantedBugs bugs)
    : table_(std::move(table)),
      pages_at_once_(limits.pages_at_once),
      page_rows_(limits.page_rows),
      bugs_(bugs) {
  CHECK_GT(pages_at_once_, 0u);
  CHECK_GT(page_rows_, 0u);
  slices_[UINT64_MAX].start =
      MakeBound(static_cast<uint64_t>(first) ^ kSignBit, ots::Value::InfMin());
}

std::optional<TableSlices::Request> TableSlices::StartNext() {
  const auto unread = [](const auto& one) { return one.second.state == Slice::State::kUnread; };
  const auto next = std::find_if(slices_.begin(), slices_.end(), unread);
  if (next == slices_.end()) return std::nullopt;
  // One place is kept for the first slice, because all the others wait for it.
  const auto behind = std::count_if(std::next(slices_.begin()), slices_.end(),
                                    [&](const auto& one) { return !unread(one); });
  if (next != slices_.begin() && behind + 1 >= pages_at_once_) return std::nullopt;
  const uint64_t first = RankOf(next->second.start);
  if (next->first - first <= width_) return Start(next);
  const uint64_t last = first + width_;
  Slice part;
  part.start = std::exchange(next->second.start, MakeBound(last + 1, ots::Value::InfMin()));
  return Start(slices_.emplace(last, std::move(part)).first);
}

TableSlices::Request TableSlices::Start(std::map<Id, Slice>::iterator slice) {
  slice->second.state = Slice::State::kUnderWay;
  Request request;
  request.slice = slice->first;
  request.range.table = table_;
  request.range.inclusive_start = slice->second.start;
  request.range.exclusive_end = MakeBound(slice->first, ots::Value::InfMax());
  request.range.limit = static_cast<int32_t>(page_rows_);
  return request;
}

absl::Status TableSlices::Add(Id id, const ots::RangePage& page, std::vector<LoadedRow> rows) {
  Slice& slice = slices_.at(id);
  CHECK(slice.state == Slice::State::kUnderWay);
  const uint64_t first = RankOf(slice.start);
  const std::optional<ots::PrimaryKey>& next = page.next_start;
  if (next.has_value() && (!CanBeginPage(*next) || RankOf(*next) < first)) {
    return absl::DataLossError(Concat("table ", table_, " goes on at ", ots::FormatKey(*next),
                                      ", which is no key of such a table after ",
                                      ots::FormatKey(slice.start)));
  }
  slice.state = Slice::State::kRead;
  slice.rows = std::move(rows);
  if (!next.has_value() || RankOf(*next) > id) {
    const bool too_narrow = id - first >= width_ && page.rows.size() * 2 <= page_rows_;
    if (too_narrow) width_ = std::min(id - first, UINT64_MAX / 2) * 2 + 1;
    return absl::OkStatus();
  }
  if (page.rows.empty() && bugs_.Has(PlantedBug::kA19EmptyPageEndsLoad)) return absl::OkStatus();
  if (id != UINT64_MAX && bugs_.Has(PlantedBug::kA24ShortPageEndsRange)) return absl::OkStatus();
  // With an eighth to spare, nearly every slice fits into one page.
  const uint64_t reached = RankOf(*next) - first;
  if (!page.rows.empty()) width_ = reached - reached / 8;
  slice.rest = next;
  return absl::OkStatus();
}

void TableSlices::Repeat(Id slice) { slices_.at(slice).state = Slice::State::kUnread; }

std::optional<std::vector<LoadedRow>> TableSlices::Take() {
  if (finished() || slices_.begin()->second.state != Slice::State::kRead) return std::nullopt;
  Slice& slice = slices_.begin()->second;
  std::vector<LoadedRow> rows = std::move(slice.rows);
  if (slice.rest.has_value()) {
    Slice rest;
    rest.start = *std::move(slice.rest);
    slice = std::move(rest);
  } else {
    slices_.erase(slices_.begin());
  }
  return rows;
}

}  // namespace jfs::mirror
