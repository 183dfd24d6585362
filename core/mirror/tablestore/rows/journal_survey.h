#ifndef CORE_MIRROR_TABLESTORE_ROWS_JOURNAL_SURVEY_H_
#define CORE_MIRROR_TABLESTORE_ROWS_JOURNAL_SURVEY_H_

#include <cstdint>
#include <optional>

#include "absl/status/status.h"

#include "core/base/time.h"
#include "core/mirror/fence.h"
#include "core/ots/requests.h"
#include "core/ots/retrying_call.h"

namespace jfs::mirror {

// Finds the runs of earlier leaders that are past their retention, by the timestamps of their
// cells. Both the leader's clock and Tablestore's must say so, so that one that jumps ahead does
// not end the history.
class JournalSurvey {
 public:
  // The run with the sequence `needed` and all later ones stay, however old they are.
  JournalSurvey(const Fence& fence, Duration retention, uint64_t needed);

  // Returns the next call. After an error it is the same one again. REQUIRES: !done().
  ots::Request Next() const;
  absl::Status Ended(const ots::Outcome& outcome, WallMillis wall);

  bool done() const { return done_; }
  // Returns the sequence up to which runs were found to be past their retention.
  uint64_t expired() const { return expired_; }

 private:
  const int64_t retention_millis_;
  ots::RangeRequest range_;                // that is left
  std::optional<int64_t> horizon_millis_;  // where the retention begins
  uint64_t expired_ = 0;
  bool done_;
};

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_TABLESTORE_ROWS_JOURNAL_SURVEY_H_
