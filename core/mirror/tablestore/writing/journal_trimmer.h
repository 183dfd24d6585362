#ifndef CORE_MIRROR_TABLESTORE_WRITING_JOURNAL_TRIMMER_H_
#define CORE_MIRROR_TABLESTORE_WRITING_JOURNAL_TRIMMER_H_

#include <cstdint>
#include <deque>
#include <optional>
#include <utility>

#include "core/mirror/backoff.h"
#include "core/mirror/tablestore/rows/guarded_write.h"
#include "core/mirror/tablestore/rows/journal_survey.h"
#include "core/mirror/tablestore/rows/journal_trim.h"
#include "core/mirror/upload_io.h"

namespace jfs::mirror {

// Deletes the runs of the journal that are applied and past their retention
// (UploadLimits::keep_runs).
class JournalTrimmer {
 public:
  // `leased`: the journal is the log of the cluster (Writer::lease).
  JournalTrimmer(const UploadLimits& limits, bool leased, UploadIo* io);

  // Begins again with a fence that was just acquired. Calls from before must have been abandoned.
  void Start(const Fence& fence);
  // `fence` is the one that this writer last wrote.
  void Advance(const Fence& fence);
  void OnResponse(const ots::Outcome& outcome, AtomicWrites atomic_writes);
  // A run was appended after this sequence, so the retention of the runs up to there begins.
  void OnAppendedAfter(uint64_t sequence);

  // Returns the sequence up to which runs are past their retention.
  uint64_t expired() const { return expired_; }
  // Returns whether appends must wait. With transactions they lock the partition almost all the
  // time under load, and would starve deletions.
  bool blocks_appends() const { return deletion_.has_value() || deleting_; }

 private:
  Duration retention() const;
  // Returns up to which sequence runs may be deleted.
  uint64_t Limit(const Fence& fence);
  void OnSurveyed(const ots::Outcome& outcome);

  const UploadLimits limits_;
  const bool leased_;
  UploadIo* const io_;

  std::optional<JournalSurvey> survey_;
  bool surveying_ = false;  // the call in flight is the survey's
  JournalTrim page_;
  // With transactions, a deletion waits here for the partition, and then is `deleting_`.
  std::optional<ots::Request> deletion_;
  bool deleting_ = false;
  uint64_t trimming_to_ = 0;
  uint64_t trimmed_to_ = 0;
  // At these times, the journal had a newer run than those up to the sequence.
  std::deque<std::pair<Micros, uint64_t>> retained_;
  uint64_t expired_ = 0;
  Backoff backoff_;
};

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_TABLESTORE_WRITING_JOURNAL_TRIMMER_H_
