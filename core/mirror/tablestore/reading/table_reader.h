#ifndef CORE_MIRROR_TABLESTORE_READING_TABLE_READER_H_
#define CORE_MIRROR_TABLESTORE_READING_TABLE_READER_H_

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "core/base/time.h"
#include "core/mirror/backoff.h"
#include "core/mirror/io.h"
#include "core/mirror/tablestore/rows/tables.h"
#include "core/ots/row.h"

namespace jfs::mirror {

struct TableOutput {
  std::vector<Call> calls;
  std::vector<DataRow> rows;  // in any order; tombstones are left out
  Micros next_deadline = kNever;
};

// Reads the data table of a copy while somebody writes it. The rows are from different moments, so
// the journal has to decide about those that have changed meanwhile. Reads several pages at once.
class TableReader {
 public:
  explicit TableReader(uint64_t copy);

  // Performs one step. Call it when calls have ended, or when the deadline has passed.
  [[nodiscard]] TableOutput Step(Micros now, std::span<const CallEnded> ended);

  // Returns whether all rows were given out.
  bool finished() const;
  // Returns the error of the last call, or an empty text. If a row is corrupt, the reader stops.
  const std::string& problem() const { return problem_; }

 private:
  // A part of the table. The hashes in the keys spread the rows evenly.
  struct Part {
    std::optional<ots::PrimaryKey> next;  // unset: everything is read
    ots::PrimaryKey end;
    uint64_t token = 0;  // 0: nothing is under way
  };

  void Ended(const CallEnded& ended);

  const std::string table_;
  std::vector<Part> parts_;
  uint64_t last_token_ = 0;
  Backoff backoff_;
  bool corrupt_ = false;
  std::string problem_;
  Micros now_;
  TableOutput out_;
};

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_TABLESTORE_READING_TABLE_READER_H_
