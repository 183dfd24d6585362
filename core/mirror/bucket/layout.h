#ifndef CORE_MIRROR_BUCKET_LAYOUT_H_
#define CORE_MIRROR_BUCKET_LAYOUT_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"

#include "core/mirror/fence.h"
#include "core/mirror/object_io.h"

// The names of a mirror's objects (docs/internals/formats/bucket-mirror.md).
namespace jfs::mirror {

inline constexpr std::string_view kSlotFolder = "mirror/log/";
inline constexpr std::string_view kCheckpointFolder = "mirror/checkpoint/";
inline constexpr std::string_view kProbeFolder = "mirror/probe/";
inline constexpr std::string_view kReserveFolder = "mirror/reserve/";

// The names of slots count down, so the first one in a list is the newest.
std::string SlotName(uint64_t revision);
std::optional<uint64_t> ParseSlotName(std::string_view name);

std::string TableName(const CheckpointId& id);
std::string ManifestName(const CheckpointId& id);
// Parses either. The result has no position.
std::optional<CheckpointId> ParseCheckpointName(std::string_view name);

ObjectRequest CreateObject(std::string name, std::string body);
ObjectRequest ReadObject(std::string name);
ObjectRequest ListObjects(std::string_view prefix, std::string after, uint64_t limit);
ObjectRequest DeleteObjects(std::vector<std::string> names);

// Returns OK, NotFound if the object is missing, or Unavailable.
absl::Status StatusOfRead(const std::string& name, const ObjectOutcome& outcome);

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_BUCKET_LAYOUT_H_
