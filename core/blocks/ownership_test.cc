#include "core/blocks/ownership.h"

#include <string>
#include <vector>

#include "gtest/gtest.h"

namespace jfs::blocks {
namespace {

constexpr uint64_t kBranch = uint64_t{1} << 44;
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

TEST(OwnershipTest, OnlyWhoHasFencedTheOwnersPresentMirrorInherits) {
  const StoredClusterMarker former{kCreator, 1, {{7, 3}}}, present{kCreator, 2, {{8, 20}}};
  const std::vector<StoredClusterMarker> cluster_markers = {
      present, former, {kRestored, 9, {{9, 1}}}};
  EXPECT_TRUE(Inherits({8, 21}, kCreator, cluster_markers));
  EXPECT_FALSE(Inherits({8, 19}, kCreator, cluster_markers))
      << "the owner has taken the mirror back";
  EXPECT_FALSE(Inherits({7, 21}, kCreator, cluster_markers)) << "the owner has moved its mirror";
  EXPECT_FALSE(Inherits({9, 21}, kCreator, cluster_markers)) << "that is the mirror of a guest";
  EXPECT_FALSE(Inherits({8, 21}, kCreator, {}));
}

TEST(OwnershipTest, ASuccessorKeepsWhatOthersHavePromised) {
  const std::vector<StoredClusterMarker> cluster_markers = {{kCreator, 1, {{8, 1}, 900, 0}},
                                                            {kCreator, 2, {{8, 1}, 50, 70}},
                                                            {kRestored, 1, {{}, 800, 0}}};
  EXPECT_EQ(PromisedSeconds(kRestored, {}, cluster_markers), 70u);
  EXPECT_EQ(PromisedSeconds(kRestored, {8, 2}, cluster_markers), 50u);
}

TEST(OwnershipTest, AClusterMarkerIsItsName) {
  const StoredClusterMarker cluster_marker{kRestored, 3, {{UINT64_MAX, 5}, 6, 7}};
  EXPECT_EQ(ParseClusterMarkerName(ClusterMarkerName(cluster_marker)), cluster_marker);
  for (const char* name :
       {"", "1x2x3x4x5x6", "1x2x3x4x5x6x7x8", "1x65537x3x4x5x6x7", "01x2x3x4x5x6x7"}) {
    EXPECT_FALSE(ParseClusterMarkerName(name)) << name;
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
