#include "core/blocks/ownership.h"

#include <string>
#include <vector>

#include "gtest/gtest.h"

namespace jfs::blocks {
namespace {

constexpr uint64_t kLineage2 = uint64_t{1} << 48, kBranch = uint64_t{1} << 44;
constexpr Owner kCreator{0, 1}, kRecovered{0, 2}, kRestored{kBranch, 2};

StoreRole Role(const Owner& self, const std::vector<Owner>& owners) { return RoleOf(self, owners); }

TEST(OwnershipTest, TheLastMarkerCounts) {
  EXPECT_EQ(Role(kCreator, {kCreator}), StoreRole::kOwner);
  EXPECT_EQ(Role(kRecovered, {kCreator}), StoreRole::kOwner);
  EXPECT_EQ(Role(kCreator, {kCreator, kRecovered}), StoreRole::kSuperseded);
  EXPECT_EQ(Role(kRestored, {kCreator}), StoreRole::kGuest);
  EXPECT_EQ(Role(kRestored, {kCreator, kRestored}), StoreRole::kOwner);
  EXPECT_EQ(Role(kCreator, {kCreator, kRestored}), StoreRole::kSuperseded);
  EXPECT_EQ(Role(kCreator, {kCreator, kRestored, kCreator}), StoreRole::kOwner);
}

TEST(OwnershipTest, AGuestDeletesOnlyItsOwnObjects) {
  constexpr uint64_t kOwn = kLineage2 + kBranch + 5;
  // Older ones, those of a recovered cluster, and those of another restore.
  for (const uint64_t stamp : {kOwn, uint64_t{5}, kLineage2 + 5, kOwn + kBranch}) {
    EXPECT_TRUE(MayDelete(kRestored, StoreRole::kOwner, stamp));
    EXPECT_EQ(MayDelete(kRestored, StoreRole::kGuest, stamp), stamp == kOwn) << stamp;
    EXPECT_FALSE(MayDelete(kRestored, StoreRole::kSuperseded, stamp));
    EXPECT_FALSE(MayDelete(kRestored, StoreRole::kUnknown, stamp));
  }
}

TEST(OwnershipTest, EveryChangeOfAMarkerIsNoticed) {
  const std::string marker = EncodeOwnerMarker(kRestored);
  ASSERT_EQ(marker.size(), kOwnerMarkerBytes);
  EXPECT_EQ(DecodeOwnerMarker(marker), kRestored);
  for (size_t i = 0; i < marker.size(); ++i) {
    std::string changed = marker;
    changed[i] ^= 1;
    EXPECT_FALSE(DecodeOwnerMarker(changed)) << i;
    EXPECT_FALSE(DecodeOwnerMarker(marker.substr(0, i))) << i;
  }
}

TEST(OwnershipTest, NoClusterHasTheIdZero) {
  EXPECT_EQ(ClusterName(ClusterOf(std::string(16, '\0'))), "CID-0000000000000001");
  EXPECT_EQ(ClusterName(ClusterOf("0123456789abcdef")), "CID-3031323334353637");
}

}  // namespace
}  // namespace jfs::blocks
