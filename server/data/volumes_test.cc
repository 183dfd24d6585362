#include "core/data_node/store/volumes.h"

#include <filesystem>
#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/concat.h"
#include "os/testing/temporary_directory.h"
#include "server/data/testing/fake_masters.h"
#include "server/data/testing/local_node.h"

namespace jfs::data_server {
namespace {

using testing::HasSubstr;
using testing::SizeIs;

class VolumesTest : public testing::Test {
 protected:
  VolumesTest() {
    for (const char* name : {"/near", "/far"}) {
      std::filesystem::create_directory(root_.path() + name);
    }
  }
  std::string Uri(const std::string& name) const { return "file://" + root_.path() + "/" + name; }
  // Returns whether a new server with this store for namespace "a" becomes ready.
  absl::Status Join(const std::string& name) const {
    return LocalNode(fake_, {{"a", Uri(name)}}).volumes().Refresh();
  }

  const os::TemporaryDirectory root_;
  FakeMasters fake_;
};

TEST_F(VolumesTest, EachNamespaceHasOne) {
  const LocalNode node(fake_, {{"a", Uri("near")}, {"b", Uri("far")}, {"c", Uri("near")}});
  blocks::Volumes& volumes = node.volumes();
  EXPECT_FALSE(volumes.Of(11).ok());
  ASSERT_EQ(volumes.Refresh(), absl::OkStatus());
  EXPECT_THAT(volumes.all(), SizeIs(2));
  EXPECT_EQ(volumes.Of(11).value()->config().uri, Uri("near"));
  EXPECT_EQ(volumes.Of(11).value()->status().role, blocks::StoreRole::kOwner);
  EXPECT_EQ(volumes.Of(11), volumes.Of(13));
  EXPECT_NE(volumes.Of(11), volumes.Of(12));
  EXPECT_FALSE(volumes.Of(FakeMasters::kNamespace).ok());
  EXPECT_EQ(volumes.Numbered(volumes.Of(12).value()->number()), volumes.Of(12));
  EXPECT_FALSE(volumes.Numbered(99).ok());
}

TEST_F(VolumesTest, AVolumeIsKnownByItsMarker) {
  ASSERT_EQ(Join("near"), absl::OkStatus());
  EXPECT_EQ(Join("./near/"), absl::OkStatus());
  EXPECT_THAT(MessageOf(Join("far")), HasSubstr("lacks the files of this cluster"));
  std::filesystem::copy(root_.path() + "/near", root_.path() + "/far",
                        std::filesystem::copy_options::recursive);
  EXPECT_THAT(MessageOf(Join("far")), HasSubstr("store move"));
  std::vector<ns::VolumeInfo> volumes = fake_.volumes();
  ASSERT_THAT(volumes, SizeIs(1));
  volumes[0].uri = Uri("far");
  fake_.SetVolumes(volumes);
  EXPECT_EQ(Join("far"), absl::OkStatus());
}

TEST_F(VolumesTest, ARestoredClusterIsAGuestUntilItClaimsTheStore) {
  const LocalNode old(fake_, {{"a", Uri("near")}});
  ASSERT_EQ(old.volumes().Refresh(), absl::OkStatus());
  FakeMasters restored;
  std::vector<ns::VolumeInfo> volumes = fake_.volumes();
  volumes[0].branch = uint64_t{1} << 44;
  restored.SetVolumes(volumes);
  const LocalNode young(restored, {{"a", Uri("near")}});
  const auto role = [](const LocalNode& node) {
    EXPECT_EQ(node.volumes().Refresh(), absl::OkStatus());
    return node.volumes().Of(11).value()->status().role;
  };
  EXPECT_EQ(role(young), blocks::StoreRole::kGuest);
  EXPECT_EQ(role(old), blocks::StoreRole::kOwner);
  ASSERT_EQ(young.volumes().Claim(young.volumes().self(), {volumes[0].number, 0}),
            absl::OkStatus());
  EXPECT_EQ(role(young), blocks::StoreRole::kOwner);
  EXPECT_EQ(role(old), blocks::StoreRole::kSuperseded);
  // A claim from before that one is void.
  ASSERT_EQ(old.volumes().Claim(old.volumes().self(), {volumes[0].number, 0}), absl::OkStatus());
  EXPECT_EQ(role(old), blocks::StoreRole::kSuperseded);
}

TEST_F(VolumesTest, AnUnknownNamespaceIsNamed) {
  const absl::Status unknown = LocalNode(fake_, {{"x", Uri("near")}}).volumes().Refresh();
  EXPECT_TRUE(absl::IsUnavailable(unknown)) << unknown;
  EXPECT_THAT(MessageOf(unknown), HasSubstr("no namespace x"));
}

TEST_F(VolumesTest, RefusedAttemptsLeaveOneMarker) {
  const LocalNode node(fake_, {{"a", Uri("near")}});
  fake_.Refuse("openVolume", "not now");
  for (int i = 0; i < 3; ++i)
    EXPECT_THAT(MessageOf(node.volumes().Refresh()), HasSubstr("not now"));
  fake_.Allow("openVolume");
  ASSERT_EQ(node.volumes().Refresh(), absl::OkStatus());
  int markers = 0;
  for (const auto& file : std::filesystem::recursive_directory_iterator(root_.path() + "/near")) {
    markers += file.path().filename() == "volume";
  }
  EXPECT_EQ(markers, 1);
}

TEST_F(VolumesTest, AMissingDirectoryIsNamedWithItsSetting) {
  const auto missing = OpenStores({{"a", Uri("missing")}});
  EXPECT_THAT(MessageOf(missing.status()), HasSubstr("jfs.namespaces.a.oss.uri"));
  EXPECT_THAT(MessageOf(missing.status()), HasSubstr(root_.path() + "/missing"));
}

TEST_F(VolumesTest, AServerStartsWithoutOneOfItsStores) {
  const std::vector<daemon::StoreSettings> stores = {{"a", Uri("near")}, {"b", Uri("far")}};
  ASSERT_EQ(LocalNode(fake_, stores).volumes().Refresh(), absl::OkStatus());
  std::filesystem::rename(root_.path() + "/far", root_.path() + "/away");
  const LocalNode node(fake_, stores);
  ASSERT_EQ(node.volumes().Refresh(), absl::OkStatus());
  EXPECT_TRUE(node.volumes().Of(11).ok());
  EXPECT_THAT(MessageOf(node.volumes().Of(12).status()), HasSubstr("jfs.namespaces.b.oss.uri"));
  EXPECT_THAT(node.volumes().unopened(), SizeIs(1));
  std::filesystem::create_directory(root_.path() + "/far");
  ASSERT_EQ(node.volumes().Refresh(), absl::OkStatus());
  EXPECT_THAT(MessageOf(node.volumes().Of(12).status()), HasSubstr("is mounted"));
  std::filesystem::rename(root_.path() + "/far", root_.path() + "/mount-point");
  std::filesystem::rename(root_.path() + "/away", root_.path() + "/far");
  ASSERT_EQ(node.volumes().Refresh(), absl::OkStatus());
  EXPECT_TRUE(node.volumes().Of(12).ok());
  EXPECT_THAT(node.volumes().unopened(), SizeIs(0));
}

}  // namespace
}  // namespace jfs::data_server
