#ifndef CORE_BLOCKS_OWNERSHIP_H_
#define CORE_BLOCKS_OWNERSHIP_H_

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/ns/api/reply.h"

// Determines which cluster owns a volume, and how ownership passes to a successor.
//
// After a restore, several clusters can use one volume, and each needs objects that the others
// consider garbage. The volume is all that they share, so it records their rights in two kinds of
// small objects (docs/internals/formats/objects.md):
// - Owner markers are numbered, and the last one names the owner.
// - A cluster marker, one for each cluster, identifies that cluster's mirror and says how long its
//   backups and its mirror's retention need the existing objects.
namespace jfs::blocks {

// Returns the id of the cluster whose first volume has this id. It is never 0, and a restored,
// rescued or recovered cluster keeps it.
uint64_t ClusterOf(std::string_view first_volume_id);
// Returns the part of a volume's id that block tokens carry.
inline uint64_t TagOf(std::string_view volume_id) { return ClusterOf(volume_id); }
// Returns the id as clients and operators see it: "CID-" and 16 hexadecimal digits.
std::string ClusterName(uint64_t cluster);

// Identifies one of the clusters that share an id. Each restore, rescue and recovery picks a new
// random branch, and increases the lineage.
struct Owner {
  uint64_t branch = 0;  // see ns::VolumeInfo
  uint16_t lineage = 1;
  friend bool operator==(const Owner&, const Owner&) = default;
};

// Returns the lineage of the cluster that allocated a stamp.
uint16_t LineageOf(uint64_t stamp);

inline constexpr size_t kOwnerMarkerBytes = 64;
std::string EncodeOwnerMarker(const Owner& owner);
std::optional<Owner> DecodeOwnerMarker(std::string_view bytes);

// A cluster's role in a volume. The values are sent in heartbeats.
enum class StoreRole : uint8_t {
  kUnknown = 0,     // the markers could not be read yet: it deletes nothing
  kOwner = 1,       // it deletes all its garbage
  kGuest = 2,       // it deletes only objects that it has written itself
  kSuperseded = 3,  // it was the owner, and another cluster has taken over: it deletes nothing
};

// Returns the word that pages and reports show: "unknown", "owner", "guest" or "superseded".
const char* RoleName(StoreRole role);

// `owners` are the creator of the volume, and then those in its markers. Before release 0.4.0 a
// recovery kept the branch, whose highest lineage is the owner. REQUIRES: `owners` is not empty.
StoreRole RoleOf(const Owner& self, std::span<const Owner> owners);

// A cluster marker with its author. All fields are in the object's name, so one listing reads all
// markers of a volume.
struct StoredClusterMarker {
  Owner author;
  uint64_t version = 0;
  ns::ClusterMarker terms;
  friend bool operator==(const StoredClusterMarker&, const StoredClusterMarker&) = default;
};
std::string ClusterMarkerName(const StoredClusterMarker& cluster_marker);
std::optional<StoredClusterMarker> ParseClusterMarkerName(std::string_view name);
// Returns the newest cluster marker of a branch, or null.
const StoredClusterMarker* FindClusterMarker(std::span<const StoredClusterMarker> cluster_markers,
                                             uint64_t branch);

// Returns whether a guest becomes the owner without an operator's claim. It does if it was
// recovered from the owner's mirror and has fenced the owner out of it. `fenced` is the token with
// which the guest claimed that mirror.
bool Inherits(const ns::FencingToken& fenced, const Owner& owner,
              std::span<const StoredClusterMarker> cluster_markers);
// Returns how long `self` must keep all existing objects when it becomes the owner: the longest
// hold or retention of any other cluster. Time since a marker was written is not subtracted, so the
// result depends on no clock.
uint64_t PromisedSeconds(const Owner& self, const ns::FencingToken& fenced,
                         std::span<const StoredClusterMarker> cluster_markers);

}  // namespace jfs::blocks

#endif  // CORE_BLOCKS_OWNERSHIP_H_
