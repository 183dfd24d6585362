#include "storage/state/empty_ranges.h"

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/str_format.h"
#include "gtest/gtest.h"

#include "core/base/random.h"

namespace jfs::storage {
namespace {

// A store that never compacts its tombstones.
class EmptyRangesTest : public testing::Test {
 protected:
  using Keys = std::vector<std::string>;

  class Rows : public kv::Iterator {
   public:
    Rows(EmptyRangesTest* test, std::string_view lower, std::string_view upper, uint64_t* skipped)
        : test_(test), at_(test->live_.lower_bound(lower)), upper_(upper), skipped_(skipped) {
      Skip();
    }
    bool Valid() const override { return InRange() && status().ok(); }
    void Next() override {
      ++at_;
      Skip();
    }
    std::string_view key() const override { return at_->first; }
    std::string_view value() const override { return ""; }
    absl::Status status() const override {
      const bool broken = InRange() && at_->first == test_->unreadable_;
      return broken ? absl::DataLossError("planted") : absl::OkStatus();
    }

   private:
    bool InRange() const {
      return at_ != test_->live_.end() && (upper_.empty() || at_->first < upper_);
    }
    void Skip() {
      for (; InRange() && !at_->second; ++at_, ++*skipped_) ++test_->steps_;
    }

    EmptyRangesTest* const test_;
    std::map<std::string, bool, std::less<>>::iterator at_;
    const std::string upper_;
    uint64_t* const skipped_;
  };

  static std::string KeyOf(uint64_t number) { return absl::StrFormat("%06d", number); }

  void Set(const std::string& key, bool live) {
    kv::WriteBatch batch;
    if (live) {
      batch.Put(key, "");
    } else {
      batch.Delete(key);
    }
    ranges_.OnWrite(batch);
    live_[key] = live;
  }

  void Bury(uint64_t first, uint64_t count) {
    for (uint64_t number = first; number < first + count; ++number) Set(KeyOf(number), false);
  }

  static Keys Collect(std::unique_ptr<kv::Iterator> at, size_t most = SIZE_MAX) {
    Keys keys;
    for (; at->Valid() && keys.size() < most; at->Next()) keys.emplace_back(at->key());
    return keys;
  }

  // Returns the tombstones and seeks that a scan of all numbers costs.
  uint64_t CostOfScan(const Keys& expected) {
    steps_ = 0;
    EXPECT_EQ(Collect(ranges_.Scan("0", "a")), expected);
    return steps_;
  }

  std::map<std::string, bool, std::less<>> live_;  // false: a tombstone
  std::string unreadable_ = "none";
  uint64_t steps_ = 0;
  EmptyRanges ranges_{[this](std::string_view lower, std::string_view upper, uint64_t* skipped) {
    ++steps_;
    return std::make_unique<Rows>(this, lower, upper, skipped);
  }};
};

TEST_F(EmptyRangesTest, OnlyTheFirstScanStepsOverTombstones) {
  Bury(0, 10'000);
  EXPECT_EQ(CostOfScan({}), 10'001);
  EXPECT_EQ(CostOfScan({}), 0);

  const Keys rows = {KeyOf(10), KeyOf(5'000)};
  for (const std::string& key : rows) Set(key, true);
  EXPECT_EQ(CostOfScan(rows), 2);

  for (const std::string& key : rows) Set(key, false);
  EXPECT_EQ(CostOfScan({}), 4);
  EXPECT_EQ(CostOfScan({}), 0);
}

TEST_F(EmptyRangesTest, RowsThatComeAndGoDoNotMakeScansExpensiveAgain) {
  Bury(0, 10'000);
  uint64_t cost = 0;
  for (uint64_t number = 0; number < 10'000; ++number) {
    const std::string key = KeyOf(number * 7'919 % 10'000);
    Set(key, true);
    cost += CostOfScan({key});
    Set(key, false);
  }
  EXPECT_LT(cost, 10'000 * 20);
}

TEST_F(EmptyRangesTest, ARangeThatFillsAgainIsForgotten) {
  Bury(0, 1'000);
  CostOfScan({});
  Keys rows;
  for (uint64_t number = 0; number < 1'000; ++number) Set(rows.emplace_back(KeyOf(number)), true);
  EXPECT_EQ(CostOfScan(rows), 1);
}

TEST_F(EmptyRangesTest, AReadErrorIsNotTakenForTheEnd) {
  Bury(0, 1'000);
  Set(unreadable_ = KeyOf(500), true);
  EXPECT_FALSE(ranges_.Scan("0", "a")->status().ok());
  unreadable_ = "none";
  CostOfScan({KeyOf(500)});

  unreadable_ = KeyOf(500);
  EXPECT_FALSE(ranges_.Scan("0", "a")->status().ok());
}

TEST_F(EmptyRangesTest, ScansShowWhatTheStoreHas) {
  Random random(1);
  // Keys that follow each other directly make ranges of no length.
  const auto draw = [&] { return KeyOf(random.Below(2'000)) + std::string(random.Below(3), '\0'); };
  for (int round = 0; round < 20'000; ++round) {
    if (random.Chance(1, 20)) Bury(random.Below(2'000), random.Below(300));
    Set(draw(), random.Chance(2, 3));
    const std::string lower = random.Chance(1, 10) ? "" : draw();
    const std::string upper = random.Chance(1, 10) ? "" : draw();
    const size_t most = random.Between(0, 30);
    uint64_t unused = 0;
    // A second scan changes the ranges under the first one.
    std::unique_ptr<kv::Iterator> scan = ranges_.Scan(lower, upper);
    Collect(ranges_.Scan(draw(), draw()), most);
    ASSERT_EQ(Collect(std::move(scan), most),
              Collect(std::make_unique<Rows>(this, lower, upper, &unused), most))
        << round;
  }
}

}  // namespace
}  // namespace jfs::storage
