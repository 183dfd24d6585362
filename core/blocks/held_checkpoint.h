#ifndef CORE_BLOCKS_HELD_CHECKPOINT_H_
#define CORE_BLOCKS_HELD_CHECKPOINT_H_

#include <cstdint>
#include <optional>

#include "absl/status/statusor.h"

#include "core/base/planted_bug.h"
#include "core/base/time.h"
#include "core/ns/api/reply.h"

// A backup is a checkpoint of one master's state, together with a hold (ns::HoldObjects) that keeps
// garbage collection from deleting the objects that the checkpoint names.
namespace jfs::blocks {

// The calls of one backup. Each waits for its result.
class BackupSteps {
 public:
  virtual ~BackupSteps() = default;
  // Places or replaces the backup's hold. Returns the leader's position after that, or nothing if
  // it has failed.
  virtual std::optional<ns::Position> Hold(ns::Position since) = 0;
  // Has the source take a checkpoint in place of an earlier one, and returns its position.
  virtual absl::StatusOr<ns::Position> TakeCheckpoint() = 0;
  virtual void Sleep(Duration time) = 0;
};

enum class HoldCover : uint8_t {
  kNone,
  // The checkpoint is older than the hold. Objects that it names may be deleted already, and a
  // cluster that is restored from it does not know the hold.
  kLate,
  kComplete,
};

// Returns an error only if there is no checkpoint. A failed hold is no reason to give up, because
// this may be the last backup of a broken cluster.
absl::StatusOr<HoldCover> TakeHeldCheckpoint(BackupSteps* steps, bool from_leader,
                                             PlantedBugs bugs = {});

}  // namespace jfs::blocks

#endif  // CORE_BLOCKS_HELD_CHECKPOINT_H_
