#include "core/net/master_selector.h"

#include "gtest/gtest.h"

namespace jfs::net {
namespace {

MasterSelector OfTwo(Duration retry_timeout) {
  return {{.addresses = {{"a", 1}, {"b", 1}}, .retry_timeout = retry_timeout}, /*seed=*/1};
}

TEST(MasterSelectorTest, LeavesAMasterThatOnlyAsksForRetries) {
  MasterSelector selector = OfTwo(5);
  EXPECT_FALSE(selector.OnRetry(Micros(10)));
  EXPECT_FALSE(selector.OnRetry(Micros(14)));
  EXPECT_TRUE(selector.OnRetry(Micros(15)));
  selector.FailOver(Micros(15));
  EXPECT_FALSE(selector.OnRetry(Micros(16)));
}

TEST(MasterSelectorTest, AServedCallRestartsTheRetryTimeout) {
  MasterSelector selector = OfTwo(5);
  EXPECT_FALSE(selector.OnRetry(Micros(10)));
  selector.OnServed();
  EXPECT_FALSE(selector.OnRetry(Micros(20)));
}

TEST(MasterSelectorTest, StaysWithoutARetryTimeout) {
  MasterSelector selector = OfTwo(0);
  EXPECT_FALSE(selector.OnRetry(Micros(10)));
  EXPECT_FALSE(selector.OnRetry(Micros(3600 * kSecond)));
}

}  // namespace
}  // namespace jfs::net
