#ifndef CORE_MIRROR_TABLESTORE_ROWS_BACKFILL_H_
#define CORE_MIRROR_TABLESTORE_ROWS_BACKFILL_H_

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/mirror/io.h"
#include "core/mirror/tablestore/rows/tables.h"
#include "core/ots/requests.h"

namespace jfs::mirror {

// Keeps track of the rows that a backfill copies from the running state into the data table.
//
// The state changes meanwhile, so the copied rows are of different moments. That does no harm. Each
// row has the position at which it was read, and every change since the beginning of the backfill
// is in the journal. Whatever is applied to a row is newer, and older changes are refused. So the
// copy is consistent as soon as the journal has reached the position of the last row that was read.
class Backfill {
 public:
  // Continues after the key `through`; an empty one is the beginning. `rows`: copied before.
  Backfill(uint64_t lineage, std::string through, uint64_t rows)
      : lineage_(lineage), through_(std::move(through)), read_through_(through_), rows_(rows) {}

  // Returns whether there is more of the state to read, and after which key.
  bool reading() const { return !all_read_; }
  const std::string& read_through() const { return read_through_; }
  // Adds the rows that follow, as of `sequence`. `end`: they are the last ones.
  void Add(std::vector<StateRow> rows, uint64_t sequence, bool end);

  struct Batch {
    uint64_t number = 0;
    std::vector<ots::RowChange> changes;
  };
  // Returns rows to be written, or nothing if there are none. Call Ended for each batch.
  std::optional<Batch> Take();
  // Ends a batch. `done` says for each of its rows whether the table has it, or a newer one. Take
  // will return the other rows again.
  void Ended(uint64_t batch, const std::vector<bool>& done);
  // Returns how many batches are not written yet.
  size_t pending() const { return pieces_.size(); }

  // The table has all rows with keys up to this one, so many.
  const std::string& through() const { return through_; }
  uint64_t rows() const { return rows_; }
  // Returns whether the table has all rows. The copy is consistent at sequence() and later.
  bool complete() const { return all_read_ && pieces_.empty(); }
  uint64_t sequence() const { return sequence_; }

 private:
  // Rows that were read together. They are written together, too.
  struct Piece {
    uint64_t number = 0;
    std::string last_key;
    uint64_t size = 0;          // rows
    std::vector<DataRow> rows;  // to be written
    bool under_way = false;
  };

  const uint64_t lineage_;
  std::deque<Piece> pieces_;  // in the order of their keys
  std::string through_;
  std::string read_through_;
  uint64_t rows_;
  uint64_t sequence_ = 0;
  uint64_t next_number_ = 1;
  bool all_read_ = false;
};

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_TABLESTORE_ROWS_BACKFILL_H_
