#ifndef CORE_MIRROR_INSPECTOR_H_
#define CORE_MIRROR_INSPECTOR_H_

#include <cstdint>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/mirror/fence.h"
#include "core/mirror/io.h"
#include "core/mirror/journal.h"

namespace jfs::mirror {

// Reads a living mirror for commands, with calls that wait. It changes nothing. The leader goes on
// meanwhile, and may delete what is being read: that gives DataLoss, as corruption does. Other
// errors are those of the store.
//
// `fence` is always one that ReadFence has returned.
class Inspector {
 public:
  virtual ~Inspector() = default;

  // Returns NotFound if there is no mirror.
  virtual absl::StatusOr<Fence> ReadFence() = 0;

  // Visits the runs up to the fence's last sequence, in order, until `visit` fails. `first` is the
  // sequence after a checkpoint or a fence, or the first one of a run that was visited. With 0, the
  // scan begins at the oldest run that is retained, or behind a gap that an earlier scan has met.
  using VisitRun = absl::FunctionRef<absl::Status(const JournalRun&)>;
  virtual absl::Status ScanJournal(const Fence& fence, uint64_t first, VisitRun visit) = 0;

  // These read the rows below the journal, which are as new as the fence's checkpoint, or newer.
  // ScanBase visits them in any order, some thousands at a time.
  virtual absl::StatusOr<DataRow> ReadBaseRow(const Fence& fence, const std::string& key) = 0;
  using VisitRows = absl::FunctionRef<absl::Status(std::vector<DataRow>)>;
  virtual absl::Status ScanBase(const Fence& fence, VisitRows visit) = 0;
};

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_INSPECTOR_H_
