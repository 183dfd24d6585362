#ifndef CORE_NS_TABLES_OUTBOX_H_
#define CORE_NS_TABLES_OUTBOX_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "core/ns/rows/mirror_record.h"
#include "core/ns/rows/rows.h"
#include "core/outbox/outbox_row.h"

namespace jfs::ns {

// The outbox, and what is known about the mirror, as rows and in memory. Both are part of the
// replicated state: every change follows from the log alone.
class Outbox {
 public:
  // How many rows that the mirror has already an entry removes at most. It may remove more to make
  // room for what it adds. An entry adds at most one row, so the outbox shrinks.
  static constexpr int kTrimRows = 64;

  const MirrorRecord& record() const { return record_; }
  uint64_t rows() const { return rows_.size(); }
  // The contents of pending objects are counted apart, so they never make the mirror stale.
  uint64_t bytes() const { return bytes_; }
  uint64_t object_bytes() const { return object_bytes_; }
  // Returns whether mutations are recorded in the outbox.
  bool recording() const { return record_.recording(); }
  // Returns whether there are rows that are no longer needed. Each log entry removes some.
  // `finalized`: the cluster has kVersion050. Then the rows that a stale mirror is not known to
  // have stay until the backfill: their chain shows whether the masters were rolled back.
  bool trim_pending(bool finalized) const;

  // Take in the stored rows when the state is loaded. RestoreRow returns false if the key is not
  // that of an outbox row.
  void RestoreRecord(const MirrorRecord& record, uint64_t row_hash);
  bool RestoreRow(std::string_view key, std::string_view value);

  // Decides whether there is a mirror. If that is decided already, only changes the limit. `empty`:
  // nothing has been changed in this store yet. Later it is too late for a mirror. `whole`: see
  // MirrorRecord.
  void Decide(bool on, uint64_t cap_bytes, bool empty, bool whole = false);
  // Continues after a recovery: the mirror has everything up to `last`, with that chain. REQUIRES:
  // nothing is decided yet.
  void Continue(bool on, uint64_t cap_bytes, uint64_t last, uint64_t chain, bool whole);
  // Begins a backfill with the mutation `begins`: from there on, everything is recorded. Rows from
  // before are no longer needed.
  // `new_inodes`: the next id of an inode.
  void BeginBackfill(uint64_t begins, InodeId new_inodes, uint64_t cap_bytes, std::string replaces);
  // Notes that the mirror has the whole state. Nothing changes unless the backfill that began with
  // this mutation is under way.
  void FinishBackfill(uint64_t begins);
  // Ends the use of the mirror, at the wish of an operator.
  void Disable();
  // Stops recording: the mirror belongs to an earlier cluster. If there is none, nothing changes.
  void Leave();
  // Notes that the mirror, if it is stale, belongs to an earlier cluster.
  void MarkForeign() { record_.foreign = record_.state == MirrorState::kStale; }
  // Notes that the mirror has everything up to `sequence`. The number never goes down, and never
  // passes what is in the outbox.
  void Advance(uint64_t sequence);
  // See MirrorRecord::floor. Nothing changes unless the outbox records for a mirror that is no log.
  void SetFloor(std::optional<uint64_t> floor);

  // Adds the changes of one log entry. Fills in row.previous_chain. If the outbox would pass its
  // limit, rows that the mirror has are removed first. If that is not enough, the mirror becomes
  // stale instead. A cluster whose log is the journal goes over the limit: its master refuses
  // changes long before that. REQUIRES: recording().
  void Add(outbox::OutboxRow row, RowWriter* rows);
  // Removes rows that are no longer needed, and writes the record if it has changed. Call it at the
  // end of each log entry.
  void Finish(bool finalized, RowWriter* rows);

 private:
  struct Kept {
    uint64_t bytes = 0, object_bytes = 0;
    uint64_t hash = 0;
  };

  // Ends the recording.
  void Stop(MirrorState state);
  bool IsOldestMirrored() const;
  // REQUIRES: there is a row.
  void RemoveOldest(RowWriter* rows);

  MirrorRecord record_;
  MirrorRecord written_;
  uint64_t record_hash_ = 0;       // 0: no row yet
  std::map<uint64_t, Kept> rows_;  // by the last sequence in each
  uint64_t bytes_ = 0, object_bytes_ = 0;
};

}  // namespace jfs::ns

#endif  // CORE_NS_TABLES_OUTBOX_H_
