#include "server/data/object_cache.h"

#include <algorithm>
#include <filesystem>
#include <memory>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/concat.h"
#include "os/testing/eventually.h"
#include "os/testing/temporary_directory.h"
#include "server/data/testing/staged_writes.h"

namespace jfs::data_server {
namespace {

using testing::HasSubstr;

constexpr uint64_t kPage = 1 << 20;

// Has one object, and notes which parts of it are read.
class OneObject : public blocks::ObjectStore {
 public:
  explicit OneObject(std::string content) : content_(std::move(content)) {}

  absl::Status Read(const std::string& /*name*/, uint64_t offset, uint64_t length,
                    char* to) override {
    const std::lock_guard lock(mutex_);
    reads_.push_back(offset);
    if (!error_.ok()) return error_;
    if (offset + length > content_.size()) return absl::OutOfRangeError("too short");
    content_.copy(to, length, offset);
    return absl::OkStatus();
  }
  std::vector<uint64_t> reads() {
    const std::lock_guard lock(mutex_);
    std::vector<uint64_t> reads = reads_;
    std::sort(reads.begin(), reads.end());
    return reads;
  }
  void Break(absl::Status error) {
    const std::lock_guard lock(mutex_);
    error_ = std::move(error);
  }

  std::unique_ptr<Upload> StartUpload(const std::string& /*name*/,
                                      const blocks::LocalFile& /*file*/) override {
    return nullptr;
  }
  absl::StatusOr<uint64_t> SizeOf(const std::string& /*name*/) override { return content_.size(); }
  absl::Status Put(const std::string& /*name*/, std::string_view /*bytes*/) override { return {}; }
  absl::Status Probe(const std::string& /*name*/) override { return {}; }
  std::vector<absl::Status> Delete(std::span<const std::string> /*names*/) override { return {}; }
  bool IsAt(std::string_view /*uri*/) const override { return false; }
  absl::Status List(
      const std::string& /*prefix*/,
      absl::FunctionRef<void(const std::string& name, uint64_t bytes)> /*found*/) override {
    return absl::OkStatus();
  }

 private:
  const std::string content_;
  std::mutex mutex_;
  std::vector<uint64_t> reads_;
  absl::Status error_;
};

class ObjectCacheTest : public testing::Test {
 protected:
  std::unique_ptr<ObjectCache> NewCache(uint64_t capacity) const {
    auto cache = ObjectCache::Create({{.path = directory_.path(),
                                       .capacity_bytes = capacity,
                                       .high_ratio = 0.5,
                                       .low_ratio = 0.25}});
    EXPECT_TRUE(cache.ok()) << cache.status();
    return *std::move(cache);
  }
  std::string Read(ObjectCache* cache, uint64_t offset, uint64_t length,
                   const std::string& name = "object") const {
    std::string out(length, '\0');
    const absl::Status read =
        cache->Read(store_, name, content_.size(), offset, length, out.data());
    return read.ok() ? out : read.ToString();
  }

  const os::TemporaryDirectory directory_;
  const std::string content_ = RandomBytes(7 * kPage + 12345, 1);
  const std::shared_ptr<OneObject> store_ = std::make_shared<OneObject>(content_);
};

TEST_F(ObjectCacheTest, ReadsEachPageOnce) {
  const auto cache = NewCache(100 * kPage);
  for (int round = 0; round < 2; ++round) {
    for (uint64_t at = 0; at < content_.size(); at += 300'000) {
      const uint64_t length = std::min<uint64_t>(300'000, content_.size() - at);
      ASSERT_TRUE(Read(cache.get(), at, length) == content_.substr(at, length)) << at;
    }
  }
  std::vector<uint64_t> pages;
  for (uint64_t page = 0; page < 8; ++page) pages.push_back(page * kPage);
  EXPECT_EQ(store_->reads(), pages);
  EXPECT_TRUE(std::filesystem::is_empty(directory_.path()));
}

TEST_F(ObjectCacheTest, FetchesAheadOfAReaderThatGoesOn) {
  const auto cache = NewCache(100 * kPage);
  Read(cache.get(), 5 * kPage, 100);
  EXPECT_EQ(store_->reads(), std::vector<uint64_t>{5 * kPage});
  Read(cache.get(), 0, kPage);
  EXPECT_TRUE(Eventually([&] { return store_->reads().size() == 6; }));
}

TEST_F(ObjectCacheTest, DropsWhatWasNotUsedLately) {
  const auto cache = NewCache(12 * kPage);
  for (const char* const name : {"a", "b", "c", "d", "e", "f"}) Read(cache.get(), 0, 100, name);
  EXPECT_LE(cache->bytes(), 6 * kPage);
  const size_t before = store_->reads().size();
  Read(cache.get(), 0, 100, "f");
  EXPECT_EQ(store_->reads().size(), before);
  Read(cache.get(), 0, 100, "a");
  EXPECT_EQ(store_->reads().size(), before + 1);
}

TEST_F(ObjectCacheTest, TellsTheErrorOfTheStoreAndRecovers) {
  const auto cache = NewCache(100 * kPage);
  store_->Break(absl::UnavailableError("away"));
  EXPECT_THAT(Read(cache.get(), 0, 100), HasSubstr("away"));
  store_->Break(absl::OkStatus());
  EXPECT_EQ(Read(cache.get(), 0, 100), content_.substr(0, 100));
}

// Sizes come from clients.
TEST_F(ObjectCacheTest, AWrongSizeHarmsNobodyElse) {
  const auto cache = NewCache(100 * kPage);
  char byte = 0;
  ASSERT_EQ(cache->Read(store_, "small", 1, 0, 1, &byte), absl::OkStatus());
  ASSERT_EQ(cache->Read(store_, "large", uint64_t{1} << 60, 0, 1, &byte), absl::OkStatus());
  for (const char* const name : {"small", "large"}) {
    EXPECT_TRUE(Read(cache.get(), 0, content_.size(), name) == content_) << name;
  }
}

TEST_F(ObjectCacheTest, NamesADirectoryThatIsMissing) {
  const auto cache = ObjectCache::Create({{.path = directory_.path() + "/missing"}});
  EXPECT_THAT(std::string(cache.status().message()), HasSubstr("/missing"));
}

}  // namespace
}  // namespace jfs::data_server
