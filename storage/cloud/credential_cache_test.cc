#include "storage/cloud/credential_cache.h"

#include <atomic>
#include <string>
#include <thread>

#include "absl/time/clock.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/concat.h"
#include "httplib.h"
#include "os/testing/eventually.h"
#include "os/testing/thread_shortage.h"

namespace jfs::storage {
namespace {

// A container's agent, whose keys are numbered.
class CredentialCacheTest : public testing::Test {
 protected:
  CredentialCacheTest() {
    agent_.set_keep_alive_max_count(1);
    agent_.Get("/", [this](const httplib::Request&, httplib::Response& response) {
      response.status = up_ ? 200 : 500;
      response.body =
          Concat(R"({"SecretAccessKey":"s","AccessKeyId":")", ++fetches_, R"(","Expiration":")",
                 absl::FormatTime(absl::Now() + absl::Seconds(seconds_.load())), "\"}");
    });
    port_ = agent_.bind_to_any_port("127.0.0.1");
    url_ = Concat("http://127.0.0.1:", port_, "/");
    thread_ = std::thread([this] { agent_.listen_after_bind(); });
    while (!agent_.is_running()) std::this_thread::yield();
  }
  ~CredentialCacheTest() override {
    agent_.stop();
    thread_.join();
  }

  std::string Key() {
    const absl::StatusOr<s3::Credentials> key = cache_.Get(30 * kSecond);
    return key.ok() ? key->access_key_id : MessageOf(key.status());
  }

  std::atomic<bool> up_ = true;
  std::atomic<int> seconds_ = 3600, fetches_ = 0, problems_ = 0;
  httplib::Server agent_;
  int port_ = 0;
  std::string url_;
  std::thread thread_;
  // The agent must not be asked via the proxy.
  CredentialCache cache_{{.log = [this](bool problem, const std::string&) { problems_ += problem; },
                          .variable =
                              [this](const std::string& name) {
                                return name == "AWS_CONTAINER_CREDENTIALS_FULL_URI" ? url_ : "";
                              }},
                         Cloud::kAmazon,
                         "",
                         {.proxy = "http://127.0.0.1:1"}};
};

TEST_F(CredentialCacheTest, RefreshesBeforeTheExpirationAndKeepsWhatItHas) {
  seconds_ = 2;
  EXPECT_EQ(Key(), "1");
  EXPECT_EQ(cache_.source(), "the container's agent");
  ASSERT_TRUE(Eventually([&] { return Key() != "1"; }));
  up_ = false;
  ASSERT_TRUE(Eventually([&] { return problems_ == 1; }));
  const std::string last = Key();
  EXPECT_THAT(last, testing::MatchesRegex("[0-9]+"));
  up_ = true;
  EXPECT_TRUE(Eventually([&] { return Key() != last; }));
}

TEST_F(CredentialCacheTest, ARejectionCausesOneRefresh) {
  EXPECT_EQ(Key(), "1");
  EXPECT_TRUE(cache_.Rejected());
  EXPECT_TRUE(Eventually([&] { return Key() == "2"; }));
}

TEST_F(CredentialCacheTest, WaitsForAThread) {
  ASSERT_TRUE(httplib::Client("127.0.0.1", port_).Get("/"));  // so the agent has its threads
  {
    const ThreadShortage shortage;
    EXPECT_THAT(Key(), testing::HasSubstr("no thread"));
  }
  EXPECT_EQ(Key(), "2");
}

TEST_F(CredentialCacheTest, ASourceMayComeLate) {
  up_ = false;
  EXPECT_THAT(Key(), testing::HasSubstr("HTTP status 500"));
  up_ = true;
  EXPECT_TRUE(Eventually([&] { return cache_.Get(0).ok(); }));
}

}  // namespace
}  // namespace jfs::storage
