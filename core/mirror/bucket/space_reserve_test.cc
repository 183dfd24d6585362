#include "core/mirror/bucket/space_reserve.h"

#include <string>

#include "gtest/gtest.h"

namespace jfs::mirror {
namespace {

class SpaceReserveTest : public ::testing::Test {
 protected:
  // Returns the number of pieces after that time.
  size_t After(int seconds, bool full) {
    for (; seconds > 0; --seconds) {
      situation_.now = situation_.now + kSecond;
      reserve_.Observe(situation_.now, {.full = full});
      const std::optional<ObjectRequest> request = reserve_.Next(situation_);
      if (!request.has_value()) continue;
      if (request->kind == ObjectRequest::Kind::kCreate) store_.insert(request->name);
      for (const std::string& name : request->names) store_.erase(name);
      ObjectOutcome outcome{.kind = ObjectOutcome::Kind::kDone};
      for (const std::string& name : store_) outcome.listed.push_back({name});
      reserve_.OnResponse(situation_.now, outcome);
    }
    return store_.size();
  }

  SpaceReserve reserve_;
  SpaceReserve::Situation situation_{.retention = 1000 * kSecond, .has_fence = true};
  std::set<std::string> store_;
};

TEST_F(SpaceReserveTest, IsSpentWhenGarbageHasExpiredAndThenComesBack) {
  situation_.has_garbage = true;
  EXPECT_EQ(After(10, false), 2u);
  EXPECT_EQ(After(990, true), 2u);
  EXPECT_EQ(After(1000, true), 1u);
  EXPECT_EQ(After(100, true), 0u);
  EXPECT_EQ(After(500, false), 0u);
  situation_.files = UINT32_MAX;
  EXPECT_EQ(After(200, false), 8u);
}

TEST_F(SpaceReserveTest, IsKeptUntilThereIsSomethingToDelete) {
  After(10, false);
  reserve_ = {};
  situation_ = {.now = situation_.now};
  EXPECT_EQ(After(5000, true), 2u);
  situation_.has_garbage = true;
  EXPECT_EQ(After(2, true), 1u);
}

TEST_F(SpaceReserveTest, PendingObjectsBringPiecesOfTheirOwn) {
  situation_.object_backlog_bytes = 400 << 10;
  EXPECT_EQ(After(20, false), 5u);
  EXPECT_EQ(After(2, true), 2u);
}

}  // namespace
}  // namespace jfs::mirror
