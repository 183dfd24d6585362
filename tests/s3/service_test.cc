// The object store with a real service. tests/compat/test_stores.py starts one, and runs this test.
// Without a service, the test does nothing.

#include <fcntl.h>
#include <unistd.h>

#include <atomic>
#include <cstdlib>
#include <iostream>
#include <map>
#include <string>
#include <thread>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/concat.h"
#include "core/base/crc32c.h"
#include "core/base/random.h"
#include "net/event_loop.h"
#include "os/testing/eventually.h"
#include "storage/s3/s3_store.h"

namespace jfs::net {
namespace {

using testing::HasSubstr;

std::string FromEnvironment(const char* name) {
  const char* const value = std::getenv(name);
  return value == nullptr ? "" : value;
}

std::string RandomBytes(size_t bytes) {
  Random random(1);
  std::string out(bytes, '\0');
  for (char& c : out) c = static_cast<char>(random.Next());
  return out;
}

absl::Status List(const std::unique_ptr<s3::Store>& store) {
  return store->List("", [](const std::string&, uint64_t) {});
}

class ServiceTest : public testing::Test {
 protected:
  void SetUp() override {
    options_.address.endpoint = FromEnvironment("JFS_S3_ENDPOINT");
    if (options_.address.endpoint.empty()) GTEST_SKIP() << "JFS_S3_ENDPOINT names no service";
    options_.credentials.fixed = {.access_key_id = FromEnvironment("JFS_S3_ACCESS_KEY"),
                                  .secret = FromEnvironment("JFS_S3_SECRET")};
    // Every run has a bucket of its own.
    options_.address.uri = Concat("s3://jfs-test-", EventLoop::Now().value, "/some/directory");
    store_ = Open(options_);
    const absl::StatusOr<s3::Place> place = s3::FindPlace(options_.address);
    ASSERT_TRUE(place.ok()) << place.status();
    s3::Client& client = store_->client();
    const absl::Status created =
        client
            .Call({.request = {.method = "PUT", .path = place->bucket_path + "/"},
                   .what = "create a bucket"},
                  {})
            .status;
    ASSERT_EQ(created, absl::OkStatus());
  }

  static std::unique_ptr<s3::Store> Open(const storage::S3Options& options) {
    auto store = storage::OpenBucket(options);
    EXPECT_TRUE(store.ok()) << store.status();
    return *std::move(store);
  }

  // Stores `content` as a file that grows by `step` bytes at a time.
  absl::Status Put(const std::string& name, const std::string& content, size_t step) {
    std::string path = testing::TempDir() + "/staged-XXXXXX";
    const int fd = mkstemp(path.data());
    unlink(path.c_str());
    const auto upload = store_->StartUpload(name, {.fd = fd, .path = path});
    absl::Status status;
    for (size_t at = 0; at < content.size() && status.ok(); at += step) {
      const std::string bytes = content.substr(at, step);
      EXPECT_EQ(write(fd, bytes.data(), bytes.size()), static_cast<ssize_t>(bytes.size()));
      status = upload->Advance(at + bytes.size());
    }
    status.Update(upload->Complete(content.size(), Crc32c(content)));
    close(fd);
    return status;
  }

  absl::Status Delete(const std::string& name) { return store_->Delete({&name, 1}).at(0); }

  storage::S3Options options_;
  std::unique_ptr<s3::Store> store_;
};

TEST_F(ServiceTest, DoesWhatItShould) {
  ASSERT_EQ(List(store_), absl::OkStatus());
  const std::string content = RandomBytes((size_t{20} << 20) + 3);
  for (const size_t bytes : {size_t{0}, size_t{1}, size_t{8} << 20, content.size()}) {
    SCOPED_TRACE(bytes);
    const std::string name = Concat("3f/", bytes);
    ASSERT_EQ(Put(name, content.substr(0, bytes), 1'000'000), absl::OkStatus());
    EXPECT_EQ(*store_->SizeOf(name), bytes);
    std::string back(bytes, '\0');
    if (bytes > 0) {
      ASSERT_EQ(store_->Read(name, 0, bytes, back.data()), absl::OkStatus());
    }
    EXPECT_TRUE(back == content.substr(0, bytes));
    char beyond[2];
    EXPECT_TRUE(absl::IsOutOfRange(store_->Read(name, bytes, 1, beyond)));
    if (bytes > 0) {
      EXPECT_TRUE(absl::IsOutOfRange(store_->Read(name, bytes - 1, 2, beyond)));
    }
    // The answer to the first attempt may have been lost.
    ASSERT_EQ(Put(name, content.substr(0, bytes), 1'000'000), absl::OkStatus());
    EXPECT_EQ(Delete(name), absl::OkStatus());
    EXPECT_EQ(Delete(name), absl::OkStatus());
    EXPECT_TRUE(absl::IsNotFound(store_->SizeOf(name).status()));
    EXPECT_TRUE(absl::IsNotFound(store_->Read(name, 0, 1, beyond)));
  }
}

TEST_F(ServiceTest, ListsMoreThanOnePage) {
  constexpr int kNames = 1'010;
  std::atomic<int> next = 0;
  std::vector<std::thread> threads(8);
  for (std::thread& thread : threads) {
    thread = std::thread([&] {
      for (int i = next++; i < kNames; i = next++) {
        EXPECT_EQ(Put(Concat("list/", i), "x", 1), absl::OkStatus());
      }
    });
  }
  for (std::thread& thread : threads) thread.join();
  std::map<std::string, uint64_t> found;
  EXPECT_EQ(store_->List("list/",
                         [&](const std::string& name, uint64_t bytes) {
                           EXPECT_EQ(bytes, 1u);
                           ++found[name];
                         }),
            absl::OkStatus());
  EXPECT_EQ(found.size(), static_cast<size_t>(kNames));
}

TEST_F(ServiceTest, RefusesAWrongDigest) {
  const s3::Place place = *s3::FindPlace(options_.address);
  s3::Request request = s3::PutObject(place, "a");
  request.headers.push_back({"Content-MD5", "kAFQmDzST7DWlj99KOF/cg=="});  // of "abc"
  // As over https, where only the MD5 describes the body.
  const auto headers = s3::SignedHeaders(options_.credentials.fixed, place, request,
                                         s3::kUnsignedPayload, int64_t{time(nullptr)} * 1000);
  const auto send = [&](std::string_view body) {
    return storage::HttpClient({})
        .Exchange({.method = "PUT",
                   .url = Concat(place.scheme, "://", place.host, s3::EncodeTarget(request)),
                   .headers = *headers,
                   .body = body},
                  {})
        .value_or(storage::HttpAnswer{});
  };
  EXPECT_THAT(send("abd").body, HasSubstr("BadDigest"));
  EXPECT_TRUE(absl::IsNotFound(store_->Probe("a")));
  EXPECT_EQ(send("abc").status, 200);
}

TEST_F(ServiceTest, UsesCrc32cWhereItIsVerified) {
  const std::string content = RandomBytes(s3::kPartBytes + 1);
  ASSERT_EQ(Put("a", content, content.size()), absl::OkStatus());
  std::string got(content.size(), '\0');
  ASSERT_EQ(store_->Read("a", 0, got.size(), got.data()), absl::OkStatus());
  EXPECT_TRUE(got == content);
  const bool verified = store_->client().crc32c_support() == s3::Crc32cSupport::kVerified;
  std::cout << "Parts go with " << (verified ? "CRC-32C" : "MD5") << ".\n";
}

TEST_F(ServiceTest, DeletesManyObjects) {
  std::vector<std::string> names(5'000);
  std::atomic<size_t> next = 0;
  std::vector<std::thread> threads(32);
  for (std::thread& thread : threads) {
    thread = std::thread([&] {
      for (size_t i = next++; i < names.size(); i = next++) {
        names[i] = Concat(i % 256, "/", i);
        EXPECT_EQ(store_->Put(names[i], "x"), absl::OkStatus());
      }
    });
  }
  for (std::thread& thread : threads) thread.join();
  // The second time, they are absent.
  for (int round = 0; round < 2; ++round) {
    const Micros start = EventLoop::Now();
    EXPECT_THAT(store_->Delete(names), testing::Each(absl::OkStatus()));
    std::cout << names.size() * kSecond / (EventLoop::Now() - start) << " deletions a second\n";
    EXPECT_EQ(store_->List("", [](const std::string& name, uint64_t) { ADD_FAILURE() << name; }),
              absl::OkStatus());
  }
}

TEST_F(ServiceTest, AbortsAbandonedUploads) {
  const s3::Place place = *s3::FindPlace(options_.address);
  s3::Client& client = store_->client();
  ASSERT_EQ(client.Call({.request = s3::CreateUpload(place, "v/a")}, {}).status, absl::OkStatus());
  ASSERT_EQ(store_->AbortAbandonedUploads("v/"), absl::StatusOr<uint64_t>(0));
  const std::string listed =
      client.Call({.request = s3::ListUploads(place, "v/", "", "")}, {}).http.body;
  if (listed.find("<Initiated>") == std::string::npos) GTEST_SKIP() << "no dates in " << listed;
  options_.calls.upload_lifetime = 0;
  const auto impatient = Open(options_);
  EXPECT_TRUE(Eventually([&] { return impatient->AbortAbandonedUploads("v/").value_or(0) == 1; }));
  EXPECT_EQ(impatient->AbortAbandonedUploads("v/"), absl::StatusOr<uint64_t>(0));
}

TEST_F(ServiceTest, MistakesInTheSettings) {
  storage::S3Options options = options_;
  options.credentials.fixed.secret = "wrong";
  const absl::Status secret = List(Open(options));
  EXPECT_TRUE(absl::IsPermissionDenied(secret)) << secret;
  EXPECT_THAT(MessageOf(secret), HasSubstr("Check both"));

  options = options_;
  options.address.uri = "s3://jfs-test-none";
  const auto no_bucket = Open(options);
  EXPECT_THAT(List(no_bucket).ToString(), HasSubstr("no such bucket"));
  // This must not look like a missing object.
  EXPECT_TRUE(absl::IsUnavailable(no_bucket->SizeOf("a").status()));
  char byte;
  EXPECT_TRUE(absl::IsUnavailable(no_bucket->Read("a", 0, 1, &byte)));
  EXPECT_THAT(no_bucket->Delete(std::vector<std::string>{"a", "b"}),
              testing::Each(testing::Truly(absl::IsUnavailable)));

  options = options_;
  constexpr int64_t kHour = 3'600'000;
  options.wall_clock = [] { return int64_t{time(nullptr)} * 1000 - kHour; };
  EXPECT_THAT(List(Open(options)).ToString(), HasSubstr("clock"));
}

}  // namespace
}  // namespace jfs::net
