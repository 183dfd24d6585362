#include "storage/objects/timed_call.h"

#include <future>

#include "gtest/gtest.h"

namespace jfs::storage {
namespace {

TEST(TimedCall, ACallThatHangsTimesOutAndHoldsBackOthers) {
  std::promise<void> release;
  const auto hang = [released = release.get_future().share()] {
    released.wait();
    return absl::OkStatus();
  };
  const auto quick = [] { return absl::NotFoundError("quick"); };
  TimedCall calls;
  EXPECT_FALSE(calls.Run(kMillisecond, hang).has_value());
  EXPECT_FALSE(calls.Run(50 * kMillisecond, quick).has_value());
  release.set_value();
  EXPECT_EQ(calls.Run(60 * kSecond, quick), quick());
}

}  // namespace
}  // namespace jfs::storage
