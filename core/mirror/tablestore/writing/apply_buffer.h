#ifndef CORE_MIRROR_TABLESTORE_WRITING_APPLY_BUFFER_H_
#define CORE_MIRROR_TABLESTORE_WRITING_APPLY_BUFFER_H_

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/base/planted_bug.h"
#include "core/base/time.h"
#include "core/mirror/tablestore/rows/tables.h"
#include "core/outbox/outbox_row.h"

namespace jfs::mirror {

// The end of a run and the chain there.
struct RunEnd {
  uint64_t last = 0;
  uint64_t chain = 0;
  friend bool operator==(const RunEnd&, const RunEnd&) = default;
};

// Holds changes that are in the journal and not yet in the data table. Of several changes of one
// key it keeps only the last. It returns batches of rows to write, and knows up to where all rows
// are written.
//
// A key is never in two batches at once. Otherwise the older row could arrive last. The condition
// of TableChange prevents that too. But a row that is deleted before it was ever sent gets no
// tombstone, and that is safe only if no request for the same key is under way.
class ApplyBuffer {
 public:
  // `begin`: the data table has everything up to there. `inherited`: the fence's last sequence when
  // this writer took it. An earlier writer may have written rows of the data table up to there.
  ApplyBuffer(RunEnd begin, uint64_t inherited, PlantedBugs bugs);

  // Sets `inherited` anew: a backfill has written rows up to there, too.
  void Inherit(uint64_t sequence) { inherited_ = sequence; }

  // Adds the rows of the run after the one added last. They may be written from `due` on.
  void Add(uint64_t lineage, const std::vector<outbox::OutboxRow>& rows, RunEnd end, Micros due);

  struct Batch {
    uint64_t number = 0;
    std::vector<DataRow> rows;
    // The requests for these rows (TableChange).
    std::vector<ots::RowChange> changes;
  };
  // Returns the oldest rows that are due and have no request under way, or nothing if there are
  // none. Both limits apply, but one row is returned even if it is larger. Call Ended for each
  // batch.
  std::optional<Batch> Take(Micros now, uint32_t max_rows, uint64_t max_bytes);
  // Ends a batch. `done` says for each of its rows whether the table has it, or a newer one. Take
  // will return the other rows again.
  void Ended(uint64_t batch, const std::vector<bool>& done);

  // Returns the last run up to which the table has every row.
  RunEnd applied() const { return applied_; }
  // Returns the run that was added last.
  RunEnd added() const { return ends_.empty() ? applied_ : ends_.back(); }
  // Returns when the next row that is not under way is due, or kNever if there is none.
  Micros due() const;
  // Returns how much memory and traffic the held keys and values take, roughly.
  uint64_t bytes() const { return bytes_; }

 private:
  struct Change {
    std::optional<std::string> value;
    uint64_t position = 0;
    // The oldest change that waits for this row. The table is not complete there before the row is
    // written.
    uint64_t oldest = 0;
    uint64_t ticket = 0;  // the place in `order_`
    Micros due;
    // The key did not exist before, and no row for it has been sent since.
    bool fresh = false;
    // It was sent before, and is sent again.
  };
  using Waiting = std::map<std::string, Change, std::less<>>;
  struct Flight {
    uint64_t oldest = UINT64_MAX;
    std::vector<std::pair<std::string, Change>> rows;
  };

  static uint64_t BytesOf(const std::string& key, const Change& change);
  void Put(const std::string& key, Change change);
  void Erase(Waiting::iterator at);
  void PutBack(std::string key, Change change);
  void Advance();

  uint64_t inherited_;
  const PlantedBugs bugs_;
  Waiting waiting_;
  // By ticket. This is also the order of `oldest` and `due`.
  std::map<uint64_t, Waiting::iterator> order_;
  std::set<std::string, std::less<>> under_way_;
  std::map<uint64_t, Flight> flights_;
  std::deque<RunEnd> ends_;  // of runs after `applied_`
  RunEnd applied_;
  uint64_t next_ticket_ = 1;
  uint64_t next_batch_ = 1;
  uint64_t bytes_ = 0;
};

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_TABLESTORE_WRITING_APPLY_BUFFER_H_
