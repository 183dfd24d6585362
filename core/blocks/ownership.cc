#include "core/blocks/ownership.h"

#include <algorithm>

#include "absl/strings/str_cat.h"

#include "core/base/codec.h"
#include "core/base/crc32c.h"
#include "core/ns/records.h"

namespace jfs::blocks {
namespace {

constexpr std::string_view kOwnerMagic = "NROWNER1";
// No cluster hands out more stamps. Branches are drawn from a much larger range.
constexpr uint64_t kStampsOfBranch = uint64_t{1} << 40;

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

bool IsOwnStamp(const Owner& self, uint64_t stamp) {
  const uint64_t counter = stamp & ((uint64_t{1} << ns::kLineageShift) - 1);
  return LineageOf(stamp) == self.lineage && counter >= self.branch &&
         counter - self.branch < kStampsOfBranch;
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

bool MayDelete(const Owner& self, StoreRole role, uint64_t stamp, PlantedBugs bugs) {
  if (role != StoreRole::kGuest) return role == StoreRole::kOwner;
  return IsOwnStamp(self, stamp) || bugs.Has(PlantedBug::kD37GuestDeletesOlder);
}

}  // namespace jfs::blocks
