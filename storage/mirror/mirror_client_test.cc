#include "storage/mirror/mirror_client.h"

#include <filesystem>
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
  EXPECT_TRUE(absl::IsNotFound(client_->Identify(/*create=*/false).status()));
  const std::string id = client_->Identify(/*create=*/true).value();
  EXPECT_EQ(client_->Identify(/*create=*/true).value(), id);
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
  EXPECT_EQ(client_->Identify(/*create=*/false).value(), id);
}

}  // namespace
}  // namespace jfs::storage
