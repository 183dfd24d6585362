#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/concat.h"
#include "core/mirror/bucket/layout.h"
#include "sim/mirror_store/mirror_bucket.h"
#include "storage/mirror/mirror_client.h"
#include "storage/s3/testing/fake_s3.h"
#include "tests/contracts/contract.h"

namespace jfs {
namespace {

using mirror::CreateObject;
using mirror::ObjectOutcome;
using testing::ElementsAre;
using Answer = ObjectOutcome::Kind;

class MirrorStoreContract : public Contract {
 protected:
  MirrorStoreContract() {
    if (GetParam() == "SimulatedDirectory") simulated_.UseDirectory();
    if (GetParam().starts_with("Simulated")) return;
    s3::Address address = {"file://" + directory_.path()};
    if (GetParam() != "Directory") {
      address = {GetParam() == "Oss" ? "oss://bucket/dir" : "s3://bucket/dir",
                 service_.emplace().endpoint(), "us-east-1", s3::Addressing::kPath};
    }
    if (GetParam() == "Oss") service_->BecomeOss();
    client_ = storage::MirrorClient::Create(
                  {.address = address, .credentials = {.fixed = storage::FakeS3::credentials()}})
                  .value();
  }

  std::vector<ObjectOutcome> AskAll(const std::vector<mirror::ObjectRequest>& requests) {
    if (client_ != nullptr) return client_->CallAndWait(requests);
    std::vector<ObjectOutcome> outcomes(requests.size());
    for (size_t i = 0; i < requests.size(); ++i) {
      simulated_.Call(
          {}, ++calls_, requests[i], [] { return sim::Tablestore::Caller::kConnected; },
          [&, i](ObjectOutcome outcome) { outcomes[i] = std::move(outcome); });
    }
    RunEvents();
    return outcomes;
  }
  ObjectOutcome Ask(const mirror::ObjectRequest& request) { return AskAll({request}).front(); }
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

  sim::MirrorBucket simulated_{&world_, &probes_, {}};
  uint64_t calls_ = 0;
  std::optional<storage::FakeS3> service_;
  std::unique_ptr<storage::MirrorClient> client_;
};
INSTANTIATE_TEST_SUITE_P(All, MirrorStoreContract,
                         testing::Values("Directory", "S3", "Oss", "SimulatedBucket",
                                         "SimulatedDirectory"),
                         Contract::Name);

TEST_P(MirrorStoreContract, OneOfManyCreatesWins) {
  std::vector<mirror::ObjectRequest> requests;
  for (int i = 0; i < 20; ++i) requests.push_back(CreateObject("mirror/log/a/b", Concat(i)));
  requests.front().hold = 50 * kMillisecond;
  const std::vector<ObjectOutcome> outcomes = AskAll(requests);
  ASSERT_EQ(std::ranges::count(outcomes, Answer::kExists, &ObjectOutcome::kind), 19);
  const auto winner = std::ranges::find(outcomes, Answer::kDone, &ObjectOutcome::kind);
  EXPECT_EQ(Ask(mirror::ReadObject("mirror/log/a/b")).body, Concat(winner - outcomes.begin()));
}

TEST_P(MirrorStoreContract, ReadsTheBeginning) {
  ASSERT_TRUE(Ask(CreateObject("mirror/a", "12345")).done());
  ASSERT_TRUE(Ask(CreateObject("mirror/empty", "")).done());
  EXPECT_EQ(Ask({.name = "mirror/a", .limit = 3}).body, "123");
  EXPECT_EQ(Ask({.name = "mirror/a", .limit = 9}).body, "12345");
  EXPECT_TRUE(Ask({.name = "mirror/empty", .limit = 3}).done());
  EXPECT_EQ(Ask(mirror::ReadObject("mirror/b/c")).kind, Answer::kMissing);
}

TEST_P(MirrorStoreContract, ListsInOrderAcrossFolders) {
  EXPECT_THAT(ListAll("mirror/log/", "", 1), ElementsAre());
  for (const char* name :
       {"log/2/1", "log/1/2", "log/1/1", "log/3/1", "log/3/2", "probe/ab", "probe/b"})
    ASSERT_TRUE(Ask(CreateObject(Concat("mirror/", name), "x")).done());
  ASSERT_TRUE(Ask(mirror::DeleteObjects({"mirror/log/2/1", "mirror/log/2/2"})).done());
  for (const uint64_t page : {1, 2, 1000}) {
    EXPECT_THAT(ListAll("mirror/log/", "mirror/log/1/1", page),
                ElementsAre("mirror/log/1/2", "mirror/log/3/1", "mirror/log/3/2"));
  }
  EXPECT_THAT(ListAll("mirror/probe/b", "", 5), ElementsAre("mirror/probe/b"));
  EXPECT_THAT(ListAll("mirror/probe/a", "", 5), ElementsAre("mirror/probe/ab"));
  EXPECT_TRUE(Ask(CreateObject("mirror/log/2/1", "again")).done());
}

}  // namespace
}  // namespace jfs
