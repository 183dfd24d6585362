#ifndef CORE_MIRROR_TABLESTORE_WRITING_TABLE_WRITER_H_
#define CORE_MIRROR_TABLESTORE_WRITING_TABLE_WRITER_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "core/mirror/backoff.h"
#include "core/mirror/tablestore/rows/run_reader.h"
#include "core/mirror/tablestore/writing/apply_buffer.h"
#include "core/mirror/upload_io.h"

namespace jfs::mirror {

// Applies the journal to the data table. It gets runs as they are appended, and reads them back
// from the journal if they are a predecessor's or did not fit in memory.
//
// A row that arrives late or twice is refused, because the table has the same or a later position.
// A row that does not arrive is retried, and the checkpoint waits for it.
//
// `fence` is always the one that this writer last wrote.
class TableWriter {
 public:
  TableWriter(const UploadLimits& limits, PlantedBugs bugs, UploadIo* io);

  // Begins at the checkpoint of a fence that was just acquired; all other methods REQUIRE this.
  // Calls from before must have been abandoned.
  void Start(const Fence& fence);
  // Reads and writes what is due. Writes only if `confirmed` (JournalWriter::Confirmed).
  void Advance(const Fence& fence, bool confirmed);
  void OnWritten(const PendingCall& call, const ots::Outcome& outcome);
  void OnJournalRead(const Fence& fence, const ots::Outcome& outcome);
  void OnAppended(const Fence& fence, const JournalRun& run);
  // A backfill has written rows as of sequences up to this one, and has ended.
  void OnBackfilled(uint64_t sequence) { buffer_->Inherit(sequence); }
  // The writer held the fence at this time or later. Stops the uploader if the journal seemed
  // corrupt by then.
  void OnFenceConfirmed(Micros at);

  // Returns the last run up to which the table has every row.
  RunEnd applied() const { return buffer_->applied(); }
  // Returns whether the journal seems corrupt. It may not be: a newer leader may have applied and
  // deleted the missing runs, which the next change of the fence will show.
  bool suspects_corruption() const { return corruption_.has_value(); }

 private:
  void ReadJournal(const Fence& fence);
  void SuspectCorruption(const Fence& fence, std::string_view problem);

  const UploadLimits limits_;
  const PlantedBugs bugs_;
  UploadIo* const io_;

  std::optional<ApplyBuffer> buffer_;
  uint32_t window_;  // the most batches in flight
  Backoff write_backoff_;
  std::optional<RunReader> reader_;
  Backoff read_backoff_;
  std::optional<std::string> corruption_;
  Micros suspected_at_;
};

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_TABLESTORE_WRITING_TABLE_WRITER_H_
