#ifndef CORE_HISTORY_KEPT_JOURNAL_H_
#define CORE_HISTORY_KEPT_JOURNAL_H_

#include <algorithm>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/base/planted_bug.h"
#include "core/mirror/fence.h"
#include "core/mirror/tables.h"
#include "core/ots/requests.h"
#include "core/outbox/outbox_row.h"

namespace jfs::history {

// When one log entry changed the tree.
struct Moment {
  uint64_t position = 0;  // at the end of the entry
  WallMillis wall;
  uint64_t run = 0;  // the first sequence of the journal's run that has the entry

  uint64_t sequence() const { return mirror::SequenceOf(position); }
};

// Reads the past of a living mirror (docs/internals/formats/mirror.md), up to the moment of Open.
//
// The leader goes on meanwhile. It deletes old runs, and changes the data table. A function returns
// Aborted if that has disturbed it. Then open the journal again.
class KeptJournal {
 public:
  // Returns the body of Tablestore's answer to a read.
  using Ask = std::function<absl::StatusOr<std::string>(const ots::Request&)>;
  using Visit = absl::FunctionRef<absl::Status(const Moment&, const outbox::OutboxRow&)>;

  // Returns NotFound if there is no mirror, and FailedPrecondition during a backfill. Runs
  // that begin up to the sequence `gap` are left out.
  static absl::StatusOr<KeptJournal> Open(Ask ask, uint64_t gap = 0, PlantedBugs bugs = {});
  // Opens the journal for `read`. If that returns Aborted, asks `again`, which may wait, whether to
  // start over.
  static absl::Status Read(const Ask& ask, absl::FunctionRef<absl::Status(const KeptJournal&)> read,
                           absl::FunctionRef<bool()> again, PlantedBugs bugs = {});

  // Returns the sequence at which Scan has missed an old run. The leader deletes runs in no fixed
  // order, and may be replaced meanwhile. Pass this to the next Open.
  uint64_t gap() const { return gap_; }

  const mirror::Fence& fence() const { return fence_; }
  PlantedBugs bugs() const { return bugs_; }

  // Visits the entries in order, from the run that begins with sequence `run`. With 0, it begins at
  // the oldest one. Stops at the first error of `visit`.
  absl::Status Scan(uint64_t run, Visit visit) const;

  // Returns a row of the data table. It is as new as the fence's checkpoint, or newer.
  absl::StatusOr<mirror::DataRow> ReadApplied(const std::string& key) const;
  // Returns the value of a row, if it has one. REQUIRES: no entry that Scan visits changes the row.
  absl::StatusOr<std::optional<std::string>> ReadUnchanged(const std::string& key) const;

 private:
  KeptJournal(Ask ask, mirror::Fence fence, uint64_t gap, PlantedBugs bugs)
      : ask_(std::move(ask)),
        fence_(std::move(fence)),
        gap_(std::max(gap, fence_.kept_after)),
        bugs_(bugs) {}
  absl::StatusOr<uint64_t> FindOldestRun() const;

  Ask ask_;
  mirror::Fence fence_;
  mutable uint64_t gap_;
  PlantedBugs bugs_;
};

}  // namespace jfs::history

#endif  // CORE_HISTORY_KEPT_JOURNAL_H_
