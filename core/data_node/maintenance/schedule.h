#ifndef CORE_DATA_NODE_MAINTENANCE_SCHEDULE_H_
#define CORE_DATA_NODE_MAINTENANCE_SCHEDULE_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/data_node/context/context.h"

namespace jfs::blocks {

// When a periodic duty in one volume is due, and how far it has come. That is kept in the store, so
// neither a restart nor another server that takes the duty over repeats or postpones it.
//
// For one thread. The arguments must outlive it.
class Schedule {
 public:
  // `duty` has only letters. The first run is due after `first_delay`.
  Schedule(const Context& context, Volume* volume, std::string duty, Duration period,
           Duration first_delay)
      : context_(context),
        volume_(volume),
        duty_(std::move(duty)),
        period_(period),
        first_delay_(first_delay) {}

  // Returns whether a period has passed since the last Begin. Asks the store the first time, and
  // when the cluster has changed. Call it before the functions below.
  absl::StatusOr<bool> IsDue();
  void Begin();
  // Whatever the duty wants to remember.
  std::string& progress() { return progress_; }
  // The cluster whose schedule this is. The masters may have changed since IsDue.
  Owner cluster() const { return *loaded_for_; }
  // Writes both to the store. If that fails, only this object knows them.
  void Save();

 private:
  std::string Prefix(const Owner& cluster) const;
  absl::Status Load(const Owner& cluster);

  const Context& context_;
  Volume* const volume_;
  const std::string duty_;
  const Duration period_, first_delay_;
  std::optional<Owner> loaded_for_;
  std::vector<std::string> names_;  // of the records in the store
  uint64_t revision_ = 0;
  WallMillis began_;
  std::string progress_;
};

// The schedules of one duty in the volumes that this server maintains. For one thread.
class Schedules {
 public:
  Schedules(const Context& context, std::string duty, Duration period, Duration first_delay)
      : context_(context), duty_(std::move(duty)), period_(period), first_delay_(first_delay) {}

  // Calls `work` for each of these volumes whose store can be read, and returns the first error.
  using Work = absl::FunctionRef<absl::Status(Volume*, Schedule*)>;
  absl::Status ForEach(const std::vector<uint32_t>& maintained, Work work);
  // The same for a duty that is done in one run, if it is due. A failed run counts, too.
  absl::Status RunIfDue(const std::vector<uint32_t>& maintained, Work work);

 private:
  const Context& context_;
  const std::string duty_;
  const Duration period_, first_delay_;
  std::map<uint32_t, Schedule> schedules_;
};

}  // namespace jfs::blocks

#endif  // CORE_DATA_NODE_MAINTENANCE_SCHEDULE_H_
