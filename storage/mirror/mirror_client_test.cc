#include "storage/mirror/mirror_client.h"

#include <filesystem>
#include <memory>
#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/concat.h"
#include "core/mirror/bucket/layout.h"
#include "os/testing/temporary_directory.h"
#include "storage/s3/testing/fake_s3.h"

namespace jfs::storage {
namespace {

using mirror::CreateObject;
using mirror::ObjectOutcome;
using testing::ElementsAre;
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
  std::vector<std::string> ListAll(const std::string& prefix, std::string after, uint64_t page) {
    std::vector<std::string> names;
    for (bool more = true; more;) {
      const ObjectOutcome listed = Ask(mirror::ListObjects(prefix, after, page));
      EXPECT_TRUE(listed.done()) << listed.problem;
      EXPECT_LE(listed.listed.size(), page);
      for (const mirror::ListedObject& object : listed.listed)
        after = names.emplace_back(object.name);
      more = listed.more;
    }
    return names;
  }

  os::TemporaryDirectory directory_;
  FakeS3 service_;
  std::unique_ptr<MirrorClient> client_;
};

class MirrorStoreTest : public MirrorClientTest, public testing::WithParamInterface<const char*> {
 protected:
  MirrorStoreTest() {
    if (GetParam() == std::string("oss")) service_.BecomeOss();
    Connect(GetParam());
  }
};
INSTANTIATE_TEST_SUITE_P(All, MirrorStoreTest, testing::Values("file", "s3", "oss"));

TEST_P(MirrorStoreTest, OneOfManyCreatesWins) {
  std::vector<mirror::ObjectRequest> requests;
  for (int i = 0; i < 20; ++i) requests.push_back(CreateObject("mirror/log/a/b", Concat(i)));
  requests.front().hold = 50 * kMillisecond;
  const std::vector<ObjectOutcome> outcomes = client_->CallAndWait(requests);
  ASSERT_EQ(std::ranges::count(outcomes, Answer::kExists, &ObjectOutcome::kind), 19);
  const auto winner = std::ranges::find(outcomes, Answer::kDone, &ObjectOutcome::kind);
  EXPECT_EQ(Ask(mirror::ReadObject("mirror/log/a/b")).body, Concat(winner - outcomes.begin()));
  EXPECT_EQ(client_->counts().creates, 20u);
}

TEST_P(MirrorStoreTest, ReadsTheBeginning) {
  ASSERT_TRUE(Ask(CreateObject("mirror/a", "12345")).done());
  ASSERT_TRUE(Ask(CreateObject("mirror/empty", "")).done());
  EXPECT_EQ(Ask({.name = "mirror/a", .limit = 3}).body, "123");
  EXPECT_EQ(Ask({.name = "mirror/a", .limit = 9}).body, "12345");
  EXPECT_TRUE(Ask({.name = "mirror/empty", .limit = 3}).done());
  EXPECT_EQ(Ask(mirror::ReadObject("mirror/b/c")).kind, Answer::kMissing);
}

TEST_P(MirrorStoreTest, ListsInOrderAcrossFolders) {
  EXPECT_THAT(ListAll("mirror/log/", "", 1), ElementsAre());
  for (const char* name :
       {"log/2/1", "log/1/2", "log/1/1", "log/3/1", "log/3/2", "probe/ab", "probe/b"})
    ASSERT_TRUE(Ask(CreateObject(Concat("mirror/", name), "x")).done());
  ASSERT_TRUE(Ask(mirror::DeleteObjects({"mirror/log/2/1", "mirror/log/2/2"})).done());
  for (const uint64_t page : {1, 2, 1000}) {
    EXPECT_THAT(ListAll("mirror/log/", "mirror/log/1/1", page),
                ElementsAre("mirror/log/1/2", "mirror/log/3/1", "mirror/log/3/2"));
  }
  EXPECT_THAT(ListAll("mirror/probe/a", "", 5), ElementsAre("mirror/probe/ab"));
  EXPECT_TRUE(Ask(CreateObject("mirror/log/2/1", "again")).done());
}

TEST_F(MirrorClientTest, AnUndecidedConflictIsNoRefusal) {
  Connect("s3");
  service_.Refuse("PUT", 409, "ConditionalRequestConflict");
  EXPECT_EQ(Ask(CreateObject("mirror/a", "x")).kind, Answer::kFailed);
  service_.Inject(FakeS3::Fault::kLostAnswer, "PUT");
  EXPECT_EQ(Ask(CreateObject("mirror/a", "x")).kind, Answer::kExists);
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
