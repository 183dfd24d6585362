#ifndef CORE_MIRROR_TABLESTORE_READING_DATA_READER_H_
#define CORE_MIRROR_TABLESTORE_READING_DATA_READER_H_

#include <cstdint>
#include <optional>
#include <string>

#include "absl/status/status.h"

#include "core/base/planted_bug.h"
#include "core/mirror/chunk_builder.h"
#include "core/mirror/loader.h"
#include "core/mirror/tablestore/reading/load_cursor.h"
#include "core/mirror/tablestore/reading/row_window.h"
#include "core/mirror/tablestore/reading/table_slices.h"
#include "core/ots/requests.h"

namespace jfs::mirror {

// Reads the data table of a sealed mirror, and cuts it into chunks.
//
// The table is in the order of hashes, which is no order at all for the stores of the masters. They
// take rows faster in the order of their keys. So the reader collects a window of many pages, and
// gives that out sorted while it collects the next one. The cursor passes a window with its last
// chunk. Another leader loads the current window again, which does no harm.
class DataReader {
 public:
  DataReader(const LoadLimits& limits, const Fence& sealed, const DataPlace& from,
             PlantedBugs bugs);

  // Returns another page to request, or nothing if the table is read or enough is read ahead.
  // Answer each with Add or Repeat, in any order.
  std::optional<TableSlices::Request> StartPage() { return slices_.StartNext(); }
  // Adds a page. Returns DataLoss, and names the row, if a row cannot belong to this mirror.
  absl::Status Add(TableSlices::Id slice, const ots::RangePage& page);
  void Repeat(TableSlices::Id slice) { slices_.Repeat(slice); }
  // Returns the next complete chunk, if there is one. The last chunk ends where the journal begins.
  std::optional<Chunk> Take();
  // Returns whether the whole table was read and all its chunks were taken.
  bool finished() const { return finished_; }

 private:
  // Moves the pages that are next into the window that is being collected.
  void Collect();
  // Begins to give that window out, if it is complete. Returns whether it was.
  bool OpenWindow();

  const std::string table_;
  const uint64_t sealed_position_;
  const JournalPlace journal_;
  const uint64_t window_bytes_;
  TableSlices slices_;
  RowWindow collected_;
  RowWindow window_;                    // being given out
  int64_t window_begins_;               // a hash
  std::optional<int64_t> window_ends_;  // where the next one begins; unset: with the table
  uint64_t chunks_;                     // goes on from the cursor, so that no place comes twice
  ChunkBuilder builder_;
  bool finished_ = false;
};

// Returns the place where the journal begins, after the whole data table.
JournalPlace JournalStart(const Fence& sealed);

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_TABLESTORE_READING_DATA_READER_H_
