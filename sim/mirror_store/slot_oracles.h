#ifndef SIM_MIRROR_STORE_SLOT_ORACLES_H_
#define SIM_MIRROR_STORE_SLOT_ORACLES_H_

#include <cstdint>
#include <optional>
#include <string>

#include "core/base/time.h"
#include "core/mirror/fence.h"
#include "core/mirror/uploader.h"
#include "sim/mirror_store/mirror_bucket.h"
#include "sim/world/dice.h"

// Oracles for a mirror in a bucket. Each can throw a Violation.
namespace jfs::sim {

// For each new slot: a cluster that claims the mirror has a lineage that no other has had. And the
// floor passes only slots that are as old as the retention. `wall`: the true time, if the store's
// clock is wrong.
void CheckNewSlot(const MirrorBucket& bucket, Micros now, Duration retention,
                  std::optional<WallMillis> wall = std::nullopt);

// A slot that a writer counts must be the first that ever had its revision.
void CheckCounted(const MirrorBucket& bucket, const mirror::Writer& writer, uint64_t revision);

// Returns the name of an object that no retained moment needs and no rule keeps, or nothing.
// REQUIRES: the floor has the newest manifest.
std::string FindGarbage(MirrorBucket* bucket);

// Deletes, cuts, changes or replaces a slot, a manifest or a table. Returns its name.
std::string TamperWithObject(MirrorBucket* bucket, Dice* dice);

}  // namespace jfs::sim

#endif  // SIM_MIRROR_STORE_SLOT_ORACLES_H_
