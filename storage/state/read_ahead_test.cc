#include "storage/state/read_ahead.h"

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "absl/strings/str_format.h"
#include "gtest/gtest.h"

#include "core/base/random.h"

namespace jfs::storage {
namespace {

using Rows = std::map<std::string, std::string, std::less<>>;

std::string KeyOf(char kind, uint64_t number) { return absl::StrFormat("%c%09d", kind, number); }

class ReadAheadTest : public testing::Test {
 protected:
  class Source : public kv::Iterator {
   public:
    Source(ReadAheadTest* test, std::string_view lower)
        : test_(test), at_(test->rows_.lower_bound(lower)) {
      ++test_->seeks_;
    }
    bool Valid() const override { return at_ != test_->rows_.end() && status().ok(); }
    void Next() override {
      ++at_;
      ++test_->steps_;
    }
    std::string_view key() const override { return at_->first; }
    std::string_view value() const override { return at_->second; }
    absl::Status status() const override {
      const bool bad = at_ != test_->rows_.end() && at_->second == "bad";
      return bad ? absl::DataLossError("planted") : absl::OkStatus();
    }

   private:
    ReadAheadTest* const test_;
    Rows::const_iterator at_;
  };

  void Fill(char kind, uint64_t count, const std::string& value = "value") {
    for (uint64_t i = 0; i < count; ++i) rows_[KeyOf(kind, i)] = value;
  }
  // These check the answer, if there is one.
  void Get(const std::string& key) {
    std::string value;
    bool found = false;
    if (!ahead_.Get(version_, key, &value, &found)) return;
    ++hits_;
    ASSERT_EQ(found, rows_.contains(key)) << key;
    if (!found) return;
    ASSERT_EQ(value, rows_.at(key));
  }
  void Scan(const std::string& lower, const std::string& upper) {
    const auto at = ahead_.Scan(version_, lower, upper);
    if (at == nullptr) return;
    ++hits_;
    Rows got;
    for (; at->Valid(); at->Next()) got.emplace(at->key(), at->value());
    ASSERT_EQ(got, Rows(rows_.lower_bound(lower), rows_.lower_bound(upper)));
  }

  Rows rows_;
  uint64_t version_ = 0, hits_ = 0, seeks_ = 0, steps_ = 0;
  ReadAhead ahead_{
      [this](std::string_view lower) { return std::make_unique<Source>(this, lower); }};
};

TEST_F(ReadAheadTest, InterleavedAscendingReadsNeedFewSeeks) {
  constexpr uint64_t kRows = 10'000;
  for (const char kind : {'d', 'e', 'f'}) Fill(kind, kRows);
  for (uint64_t i = 0; i < kRows; ++i) {
    Get(KeyOf('d', i));
    Get(KeyOf('e', i));
    Scan(KeyOf('f', i), KeyOf('f', i + 1));
  }
  EXPECT_GT(hits_, 3 * kRows * 95 / 100);
  EXPECT_LT(seeks_, 3 * kRows / 50);
}

TEST_F(ReadAheadTest, RandomAndSparseReadsWasteLittle) {
  constexpr uint64_t kRows = 100'000, kReads = 5'000;
  Fill('d', kRows);
  Random random(1);
  for (uint64_t i = 0; i < kReads; ++i) Get(KeyOf('d', random.Below(kRows)));
  for (uint64_t i = 0; i < kReads; ++i) Get(KeyOf('d', i * kRows / kReads));
  EXPECT_LT(seeks_, 2 * kReads / 100);
  EXPECT_LT(steps_, 2 * kReads / 5);
}

TEST_F(ReadAheadTest, AWindowOfLargeRowsIsShort) {
  Fill('d', 1000, std::string(ReadAhead::kMostBytes / 2, 'x'));
  for (uint64_t i = 0; i < 1000; ++i) Get(KeyOf('d', i));
  EXPECT_GT(seeks_, 0u);
  EXPECT_LE(steps_, 2 * seeks_);
}

TEST_F(ReadAheadTest, AgreesWithTheStoreThroughChangesAndErrors) {
  constexpr uint64_t kRows = 300;
  Random random(2);
  for (uint64_t i = 0, at = 0; i < 200'000 && !HasFailure(); ++i) {
    at = (at + random.Below(3)) % kRows;
    if (random.Below(2) == 0) {
      Get(KeyOf('d', at));
    } else {
      Scan(KeyOf('d', at), KeyOf('d', at + random.Below(5)));
    }
    if (random.Below(20) != 0) continue;
    ++version_;
    const std::string key = KeyOf('d', random.Below(kRows));
    if (rows_.erase(key) == 0) rows_[key] = random.Below(20) == 0 ? "bad" : std::to_string(i);
  }
  EXPECT_GT(hits_, 10'000u);
}

}  // namespace
}  // namespace jfs::storage
