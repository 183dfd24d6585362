#ifndef CORE_MIRROR_BUCKET_SLOT_H_
#define CORE_MIRROR_BUCKET_SLOT_H_

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"

#include "core/mirror/fence.h"
#include "core/mirror/object_io.h"

// A slot is one revision of the fence, and the packed run that it appends, if any
// (docs/internals/formats/bucket-mirror.md).
namespace jfs::mirror {

// The run follows the header directly.
std::string EncodeSlotHeader(const Fence& fence);
// Decodes the header with which `bytes` begin. Returns FailedPrecondition for a later version, and
// DataLoss for anything else that EncodeSlotHeader does not write.
absl::StatusOr<Fence> DecodeSlotHeader(std::string_view bytes);
// Returns SlotInfo::previous of the next slot.
uint64_t HashOfSlot(const Fence& fence);

// Returns the request for enough of a slot to have its header.
ObjectRequest ReadSlotHeader(uint64_t revision);
// Takes the outcome of a read of a slot. Errors are those above and of StatusOfRead, and name the
// object. `mirror` is the SlotInfo::mirror that it must have; 0: any.
absl::StatusOr<Fence> HeaderOfSlot(uint64_t revision, uint64_t mirror,
                                   const ObjectOutcome& outcome);
// Returns the outbox rows in the whole slot `bytes`, which has this header, or DataLoss.
absl::StatusOr<std::vector<std::string>> RunOfSlot(const Fence& header, std::string_view bytes);

// Returns the floor that promises the state of this slot, and all later ones.
Floor FloorAt(const Fence& fence);
// A writer's heartbeats are closer together, and sound clocks differ by less.
inline constexpr uint64_t kPlausibleGapMillis = 30'000;
// Returns since when the namespace has had the state of a slot, at the latest. `changed` alone
// stays in the future once a clock has been ahead.
WallMillis TimeOfState(const SlotInfo& slot);

// Returns a sentence for after an error: what can still be recovered. `position` may be below
// `floor`.
std::string OfferPosition(uint64_t position, const Floor& floor);

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_BUCKET_SLOT_H_
