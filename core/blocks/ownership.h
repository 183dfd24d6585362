#ifndef CORE_BLOCKS_OWNERSHIP_H_
#define CORE_BLOCKS_OWNERSHIP_H_

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/ns/api/reply.h"

// Which cluster owns a volume, and how that passes on. After a restore, several clusters can use
// one volume, and each needs objects that the others have given up. The store itself names the
// owner, in a sequence of markers of which the last one counts (docs/internals/formats/objects.md).
namespace jfs::blocks {

// Returns the id of the cluster whose first volume has this id. It is never 0, and a restored,
// rescued or recovered cluster keeps it.
uint64_t ClusterOf(std::string_view first_volume_id);
// Returns the part of a volume's id that block tokens carry.
inline uint64_t TagOf(std::string_view volume_id) { return ClusterOf(volume_id); }
// Returns the id as clients and operators see it: "CID-" and 16 hexadecimal digits.
std::string ClusterName(uint64_t cluster);

// One of the clusters that have the same id.
struct Owner {
  uint64_t branch = 0;  // see ns::VolumeInfo
  uint16_t lineage = 1;
  friend bool operator==(const Owner&, const Owner&) = default;
};

// Returns the lineage of the cluster that has handed out a stamp.
uint16_t LineageOf(uint64_t stamp);

inline constexpr size_t kOwnerMarkerBytes = 64;
std::string EncodeOwnerMarker(const Owner& owner);
std::optional<Owner> DecodeOwnerMarker(std::string_view bytes);

// What a cluster is to a volume. The numbers are in heartbeats.
enum class StoreRole : uint8_t {
  kUnknown = 0,     // the markers could not be read yet: it deletes nothing
  kOwner = 1,       // it deletes all its garbage
  kGuest = 2,       // it deletes only objects that it has written itself
  kSuperseded = 3,  // it was the owner, and another cluster has taken over: it deletes nothing
};

// Returns the word that pages and reports show: "unknown", "owner", "guest" or "superseded".
const char* RoleName(StoreRole role);

// `owners` are the creator of the volume, and then those in its markers. Before kAuthorityRules a
// recovery kept the branch, whose highest lineage is the owner. REQUIRES: `owners` is not empty.
StoreRole RoleOf(const Owner& self, std::span<const Owner> owners);

// A charter in the store. All of it is in the object's name, so one listing reads them all.
struct StoredClusterMarker {
  Owner author;
  uint64_t version = 0;
  ns::ClusterMarker terms;
  friend bool operator==(const StoredClusterMarker&, const StoredClusterMarker&) = default;
};
std::string ClusterMarkerName(const StoredClusterMarker& cluster_marker);
std::optional<StoredClusterMarker> ParseClusterMarkerName(std::string_view name);
// Returns the newest charter of a branch, or null.
const StoredClusterMarker* FindClusterMarker(std::span<const StoredClusterMarker> cluster_markers,
                                             uint64_t branch);

// Returns whether a guest whose recovery ended with the title `fenced` has thereby fenced off the
// owner, and so takes over without an operator.
bool Inherits(const ns::FencingToken& fenced, const Owner& owner,
              std::span<const StoredClusterMarker> cluster_markers);
// Returns for how long `self` must keep all present objects when it takes over. No clock is asked,
// so the time since a charter was posted does not count.
uint64_t PromisedSeconds(const Owner& self, const ns::FencingToken& fenced,
                         std::span<const StoredClusterMarker> cluster_markers);

}  // namespace jfs::blocks

#endif  // CORE_BLOCKS_OWNERSHIP_H_
