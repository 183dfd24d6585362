#include "core/blocks/ownership.h"

#include <algorithm>
#include <array>
#include <tuple>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"

#include "core/base/codec.h"
#include "core/base/concat.h"
#include "core/base/crc32c.h"
#include "core/ns/rows/records.h"

namespace jfs::blocks {
namespace {

constexpr std::string_view kOwnerMagic = "NROWNER1";

bool HasFencedOff(const ns::FencingToken& later, const ns::FencingToken& earlier) {
  return later.place != 0 && later.place == earlier.place && later.revision > earlier.revision;
}

}  // namespace

uint64_t ClusterOf(std::string_view first_volume_id) {
  return std::max<uint64_t>(Decoder(first_volume_id).U64(), 1);
}

std::string ClusterName(uint64_t cluster) {
  return absl::StrCat("CID-", absl::Hex(cluster, absl::kZeroPad16));
}

uint16_t LineageOf(uint64_t stamp) {
  return static_cast<uint16_t>((stamp >> ns::kLineageShift) + 1);
}

std::string EncodeOwnerMarker(const Owner& owner) {
  std::string bytes;
  Encoder out(&bytes);
  out.Raw(kOwnerMagic);
  out.U64(owner.branch);
  out.U16(owner.lineage);
  bytes.resize(kOwnerMarkerBytes - sizeof(uint32_t));
  out.U32(Crc32c(bytes));
  return bytes;
}

std::optional<Owner> DecodeOwnerMarker(std::string_view bytes) {
  Decoder in(bytes);
  in.Raw(kOwnerMagic.size());
  const Owner owner{in.U64(), in.U16()};
  // The encoding is unique, so this also compares magic and checksum.
  if (EncodeOwnerMarker(owner) != bytes) return std::nullopt;
  return owner;
}

const char* RoleName(StoreRole role) {
  constexpr const char* kRoleNames[] = {"unknown", "owner", "guest", "superseded"};
  return kRoleNames[static_cast<size_t>(role)];
}

StoreRole RoleOf(const Owner& self, std::span<const Owner> owners) {
  if (owners.back().branch == self.branch) {
    return owners.back().lineage <= self.lineage ? StoreRole::kOwner : StoreRole::kSuperseded;
  }
  const bool was_owner = std::any_of(owners.begin(), owners.end(), [&](const Owner& owner) {
    return owner.branch == self.branch;
  });
  return was_owner ? StoreRole::kSuperseded : StoreRole::kGuest;
}

std::string ClusterMarkerName(const StoredClusterMarker& cluster_marker) {
  const ns::ClusterMarker& terms = cluster_marker.terms;
  return Concat(cluster_marker.author.branch, "x", cluster_marker.author.lineage, "x",
                cluster_marker.version, "x", terms.mirror.place, "x", terms.mirror.revision, "x",
                terms.hold_seconds, "x", terms.retention_seconds);
}

std::optional<StoredClusterMarker> ParseClusterMarkerName(std::string_view name) {
  std::array<uint64_t, 7> numbers = {};
  size_t count = 0;
  for (const absl::string_view part : absl::StrSplit(ToAbsl(name), 'x')) {
    if (count == numbers.size() || !absl::SimpleAtoi(part, &numbers[count++])) return std::nullopt;
  }
  const auto [branch, lineage, version, place, revision, hold, retention] = numbers;
  const StoredClusterMarker cluster_marker{
      {branch, static_cast<uint16_t>(lineage)}, version, {{place, revision}, hold, retention}};
  return ClusterMarkerName(cluster_marker) == name ? std::optional(cluster_marker) : std::nullopt;
}

const StoredClusterMarker* FindClusterMarker(std::span<const StoredClusterMarker> cluster_markers,
                                             uint64_t branch) {
  const StoredClusterMarker* newest = nullptr;
  const auto age = [](const StoredClusterMarker& one) {
    return std::tie(one.author.lineage, one.version);
  };
  for (const StoredClusterMarker& one : cluster_markers) {
    if (one.author.branch == branch && (newest == nullptr || age(one) > age(*newest)))
      newest = &one;
  }
  return newest;
}

bool Inherits(const ns::FencingToken& fenced, const Owner& owner,
              std::span<const StoredClusterMarker> cluster_markers) {
  const StoredClusterMarker* const cluster_marker =
      FindClusterMarker(cluster_markers, owner.branch);
  return cluster_marker != nullptr && HasFencedOff(fenced, cluster_marker->terms.mirror);
}

uint64_t PromisedSeconds(const Owner& self, const ns::FencingToken& fenced,
                         std::span<const StoredClusterMarker> cluster_markers) {
  uint64_t seconds = 0;
  for (const StoredClusterMarker& one : cluster_markers) {
    if (one.author == self || FindClusterMarker(cluster_markers, one.author.branch) != &one)
      continue;
    // Whoever continues a mirror retains its moments anyway.
    const bool continues = HasFencedOff(fenced, one.terms.mirror);
    seconds =
        std::max({seconds, one.terms.hold_seconds, continues ? 0 : one.terms.retention_seconds});
  }
  return std::min(seconds, UINT64_MAX / 1000);
}

}  // namespace jfs::blocks
