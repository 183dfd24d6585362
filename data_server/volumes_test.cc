#include "data_server/volumes.h"

#include <filesystem>
#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/concat.h"
#include "data_server/testing/fake_masters.h"
#include "storage/testing/temporary_directory.h"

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
  std::unique_ptr<Volumes> Create(std::vector<NamespaceStore> namespaces) const {
    auto volumes = Volumes::Create(std::move(namespaces), root_.path());
    EXPECT_TRUE(volumes.ok()) << volumes.status();
    return volumes.ok() ? *std::move(volumes) : nullptr;
  }

  const storage::TemporaryDirectory root_;
  FakeMasters fake_;
  Masters masters_{{fake_.address()}, "root"};
};

TEST_F(VolumesTest, EachNamespaceHasOne) {
  const auto volumes = Create({{"a", Uri("near")}, {"b", Uri("far")}, {"c", Uri("near")}});
  EXPECT_EQ(volumes->Of(1), nullptr);
  ASSERT_EQ(volumes->Open({{"a", 1}, {"b", 2}, {"c", 3}, {"unknown here", 4}}, &masters_),
            absl::OkStatus());
  EXPECT_THAT(volumes->all(), SizeIs(2));
  ASSERT_NE(volumes->Of(1), nullptr);
  EXPECT_EQ(volumes->Of(1)->uri, Uri("near"));
  EXPECT_EQ(volumes->Of(1), volumes->Of(3));
  EXPECT_NE(volumes->Of(1), volumes->Of(2));
  EXPECT_EQ(volumes->Of(4), nullptr);
  EXPECT_EQ(volumes->Numbered(volumes->Of(2)->number), volumes->Of(2));
  EXPECT_EQ(volumes->Numbered(99), nullptr);

  // A second server gets the same volumes.
  const auto others = Create({{"a", Uri("near")}});
  ASSERT_EQ(others->Open({{"a", 1}}, &masters_), absl::OkStatus());
  EXPECT_EQ(others->Of(1)->id, volumes->Of(1)->id);
  EXPECT_EQ(others->Of(1)->number, volumes->Of(1)->number);
}

TEST_F(VolumesTest, TheMastersMayNotBeReadyYet) {
  const auto volumes = Create({{"a", Uri("near")}});
  const absl::Status unknown = volumes->Open({{"b", 1}}, &masters_);
  EXPECT_TRUE(absl::IsUnavailable(unknown)) << unknown;
  EXPECT_THAT(MessageOf(unknown), HasSubstr("no namespace a"));
  fake_.Refuse("openVolume", "not now");
  EXPECT_THAT(MessageOf(volumes->Open({{"a", 1}}, &masters_)), HasSubstr("not now"));
  fake_.Allow("openVolume");
  EXPECT_EQ(volumes->Open({{"a", 1}}, &masters_), absl::OkStatus());
}

TEST_F(VolumesTest, RefusedAttemptsLeaveOneMarker) {
  const auto volumes = Create({{"a", Uri("near")}});
  fake_.Refuse("openVolume", "not now");
  for (int i = 0; i < 3; ++i) EXPECT_NE(volumes->Open({{"a", 1}}, &masters_), absl::OkStatus());
  fake_.Allow("openVolume");
  ASSERT_EQ(volumes->Open({{"a", 1}}, &masters_), absl::OkStatus());
  int markers = 0;
  for (const auto& file : std::filesystem::recursive_directory_iterator(root_.path() + "/near")) {
    markers += file.path().filename() == "volume";
  }
  EXPECT_EQ(markers, 1);
}

// Two servers have directories of their own with the same path. Each would miss what the other one
// writes.
TEST_F(VolumesTest, ServersWithDifferentStoresAreNoticed) {
  ASSERT_EQ(Create({{"a", Uri("near")}})->Open({{"a", 1}}, &masters_), absl::OkStatus());
  std::filesystem::rename(root_.path() + "/near", root_.path() + "/elsewhere");
  std::filesystem::create_directory(root_.path() + "/near");
  const absl::Status other = Create({{"a", Uri("near")}})->Open({{"a", 1}}, &masters_);
  EXPECT_TRUE(absl::IsFailedPrecondition(other)) << other;
  EXPECT_THAT(MessageOf(other), HasSubstr("must use the same store"));
}

TEST_F(VolumesTest, AMissingDirectoryIsNamedWithItsSetting) {
  const auto missing = Volumes::Create({{"a", Uri("missing")}}, root_.path());
  EXPECT_THAT(MessageOf(missing.status()), HasSubstr("jfs.namespaces.a.oss.uri"));
  EXPECT_THAT(MessageOf(missing.status()), HasSubstr(root_.path() + "/missing"));
}

}  // namespace
}  // namespace jfs::data_server
