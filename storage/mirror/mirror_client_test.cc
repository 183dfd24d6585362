#include "storage/mirror/mirror_client.h"

#include <filesystem>
#include <future>
#include <memory>
#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/mirror/bucket/layout.h"
#include "os/testing/temporary_directory.h"
#include "storage/s3/testing/fake_s3.h"

namespace jfs::storage {
namespace {

using mirror::CreateObject;
using mirror::ObjectOutcome;
using testing::HasSubstr;
using Answer = ObjectOutcome::Kind;

class MirrorClientTest : public testing::Test {
 protected:
  void Connect(const std::string& scheme) {
    S3Options options{.address = {"file://" + directory_.path()},
                      .credentials = {.fixed = FakeS3::credentials()}};
    if (scheme != "file")
      options.address = {scheme + "://bucket/dir", service_.endpoint(), "us-east-1",
                         s3::Addressing::kPath};
    client_ = MirrorClient::Create(options).value();
  }
  ObjectOutcome Ask(const mirror::ObjectRequest& request) {
    return client_->CallAndWait({request}).front();
  }

  static DirectoryIdentity Identify(const std::string& path, bool create) {
    const auto client = MirrorClient::Create({.address = {"file://" + path}}).value();
    std::promise<DirectoryIdentity> identity;
    client->Identify(create, [&](const auto& found) {
      if (found.ok()) identity.set_value(*found);
      std::filesystem::create_directories(path);  // the share is mounted late
    });
    return identity.get_future().get();
  }

  os::TemporaryDirectory directory_;
  FakeS3 service_;
  std::unique_ptr<MirrorClient> client_;
};

TEST_F(MirrorClientTest, AnUndecidedConflictIsNoRefusal) {
  Connect("s3");
  service_.Refuse("PUT", 409, "ConditionalRequestConflict");
  EXPECT_EQ(Ask(CreateObject("mirror/a", "x")).kind, Answer::kFailed);
  service_.Inject(FakeS3::Fault::kLostAnswer, "PUT");
  EXPECT_EQ(Ask(CreateObject("mirror/a", "x")).kind, Answer::kExists);
  EXPECT_EQ(client_->counts().creates, 2u);
  service_.BecomeOss();
  EXPECT_EQ(Ask(CreateObject("mirror/b", "x")).kind, Answer::kUnsupported);
  service_.Refuse("GET", 404, "NoSuchBucket");
  EXPECT_EQ(Ask(mirror::ReadObject("mirror/c")).kind, Answer::kFailed);
}

TEST_F(MirrorClientTest, ADirectoryThatIsGoneIsNotEmpty) {
  Connect("file");
  ASSERT_TRUE(Ask(CreateObject("mirror/id", "x")).done());
  std::filesystem::rename(directory_.path(), directory_.path() + "-moved");
  std::filesystem::create_directory(directory_.path());
  for (const auto& request :
       {mirror::ReadObject("mirror/id"), mirror::ListObjects("mirror/log/", "", 1),
        CreateObject("mirror/a", "")}) {
    const ObjectOutcome outcome = Ask(request);
    EXPECT_EQ(outcome.kind, Answer::kFailed);
    EXPECT_THAT(outcome.problem, HasSubstr("was removed"));
  }
  std::filesystem::rename(directory_.path() + "-moved", directory_.path());
  EXPECT_EQ(Ask(mirror::ReadObject("mirror/id")).body, "x");
}

TEST_F(MirrorClientTest, AnotherPathIsTheSameSiteButACopyOfHardLinksIsNot) {
  namespace fs = std::filesystem;
  const fs::path root = directory_.path();
  EXPECT_EQ(Identify(root / "original", /*create=*/false).id, "");
  const DirectoryIdentity original = Identify(root / "original", /*create=*/true);
  EXPECT_NE(original.id, "");
  fs::create_directory_symlink(root / "original", root / "mounted");
  fs::copy(root / "original", root / "copy",
           fs::copy_options::recursive | fs::copy_options::create_hard_links);
  EXPECT_EQ(Identify(root / "mounted", /*create=*/true).site, original.site);
  const DirectoryIdentity copy = Identify(root / "copy", /*create=*/true);
  EXPECT_EQ(copy.id, original.id);
  EXPECT_NE(copy.site, original.site);
}

}  // namespace
}  // namespace jfs::storage
