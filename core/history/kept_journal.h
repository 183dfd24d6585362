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
#include "core/mirror/inspector.h"
#include "core/mirror/position.h"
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
// The leader goes on meanwhile. It deletes old runs, and changes the rows below them. A function
// returns Aborted if that has disturbed it. Then open the journal again.
class KeptJournal {
 public:
  using Visit = absl::FunctionRef<absl::Status(const Moment&, const outbox::OutboxRow&)>;

  // Returns NotFound if there is no mirror, and FailedPrecondition during a backfill. `mirror` must
  // outlive the result.
  static absl::StatusOr<KeptJournal> Open(mirror::Inspector* mirror, PlantedBugs bugs = {});
  // Opens the journal for `read`. If that returns Aborted, asks `again`, which may wait, whether to
  // start over.
  static absl::Status Read(mirror::Inspector* mirror,
                           absl::FunctionRef<absl::Status(const KeptJournal&)> read,
                           absl::FunctionRef<bool()> again, PlantedBugs bugs = {});

  const mirror::Fence& fence() const { return fence_; }
  PlantedBugs bugs() const { return bugs_; }

  // Visits the entries in order, from the run that begins with sequence `run`. With 0, it begins at
  // the oldest one. Stops at the first error of `visit`.
  absl::Status Scan(uint64_t run, Visit visit) const;

  // Returns a row from below the journal. It is as new as the fence's checkpoint, or newer.
  absl::StatusOr<mirror::DataRow> ReadApplied(const std::string& key) const;
  // Returns the value of a row, if it has one. REQUIRES: no entry that Scan visits changes the row.
  absl::StatusOr<std::optional<std::string>> ReadUnchanged(const std::string& key) const;

 private:
  KeptJournal(mirror::Inspector* mirror, mirror::Fence fence, PlantedBugs bugs)
      : mirror_(mirror), fence_(std::move(fence)), bugs_(bugs) {}

  mirror::Inspector* mirror_;
  mirror::Fence fence_;
  PlantedBugs bugs_;
};

}  // namespace jfs::history

#endif  // CORE_HISTORY_KEPT_JOURNAL_H_
