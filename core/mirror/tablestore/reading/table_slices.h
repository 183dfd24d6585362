#ifndef CORE_MIRROR_TABLESTORE_READING_TABLE_SLICES_H_
#define CORE_MIRROR_TABLESTORE_READING_TABLE_SLICES_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"

#include "core/base/planted_bug.h"
#include "core/mirror/loader.h"
#include "core/ots/requests.h"

namespace jfs::mirror {

// Reads a data table with several requests at once, and gives the pages out in the table's order.
//
// Only a page tells where the next one begins. But the keys begin with hashes, which are spread
// evenly. So this class cuts the hashes into slices that are a little smaller than a page. It
// learns that size from the pages. If a page ends early, the rest of its slice is a new slice.
class TableSlices {
 public:
  // Names a slice as long as it is being read.
  using Id = uint64_t;
  struct Request {
    Id slice = 0;
    ots::RangeRequest range;
  };

  // Begins with the rows that have the hash `first`.
  TableSlices(const LoadLimits& limits, std::string table, int64_t first, PlantedBugs bugs);

  // Returns the next request, if there is room for its page. Answer it with Add or Repeat. At most
  // LoadLimits::pages_at_once pages are under way or wait for Take.
  std::optional<Request> StartNext();
  // Takes the rows of a slice, as the caller has made them from `page`. Returns DataLoss if the
  // page goes on at a key that cannot follow.
  absl::Status Add(Id slice, const ots::RangePage& page, std::vector<LoadedRow> rows);
  // Lets StartNext return the slice again, because its request has failed.
  void Repeat(Id slice);

  // Returns the rows of the next page, if it has arrived.
  std::optional<std::vector<LoadedRow>> Take();
  bool finished() const { return slices_.empty(); }
  // All rows with a smaller hash than this one were taken. REQUIRES: !finished().
  int64_t next_hash() const { return slices_.begin()->second.start[0].value.integer(); }

 private:
  struct Slice {
    enum class State : uint8_t { kUnread, kUnderWay, kRead };
    State state = State::kUnread;
    ots::PrimaryKey start;
    // kRead: the rows, and the start of the rest if the page has ended early.
    std::vector<LoadedRow> rows;
    std::optional<ots::PrimaryKey> rest;
  };

  Request Start(std::map<Id, Slice>::iterator slice);

  const std::string table_;
  const uint32_t pages_at_once_;
  const uint32_t page_rows_;
  const PlantedBugs bugs_;
  // By their last hash, counted from the smallest one. There is no gap between them.
  std::map<Id, Slice> slices_;
  uint64_t width_ = UINT64_MAX;  // of new slices: their last hash minus their first one
};

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_TABLESTORE_READING_TABLE_SLICES_H_
