#include "cli/admin/object_hold.h"

#include <atomic>
#include <chrono>
#include <string>
#include <thread>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "net/hdfs/client/file_system.h"
#include "net/hdfs/result.h"

namespace jfs::cli {
namespace {

class HoldingMasters : public client::CallChannel {
 public:
  Result<std::string> Call(std::string_view, const google::protobuf::MessageLite&) override {
    return Failure{.message = "unexpected"};
  }
  Result<std::string> CallJindo(std::string_view,
                                const google::protobuf::MessageLite& request) override {
    if (away) return Failure{.message = "no leader"};
    millis = dynamic_cast<const ::jfs::jindo::HoldObjectsRequestProto&>(request).millis();
    ++calls;
    return std::string();
  }
  std::string client_name() const override { return "test"; }

  std::atomic<bool> away = false;
  std::atomic<uint64_t> millis = 0, calls = 0;
};

TEST(RenewedHold, IsReleasedAtTheEnd) {
  HoldingMasters masters;
  {
    const RenewedHold hold(&masters, std::chrono::hours(1));
    EXPECT_TRUE(hold.Check().ok());
    EXPECT_EQ(masters.millis, 3'600'000u);
  }
  EXPECT_EQ(masters.millis, 0u);
}

TEST(RenewedHold, FailsWhenItCannotBeRenewed) {
  HoldingMasters masters;
  const RenewedHold hold(&masters, std::chrono::milliseconds(50));
  while (masters.calls < 3) std::this_thread::yield();
  masters.away = true;
  while (hold.Check().ok()) std::this_thread::yield();
}

TEST(RenewedHold, SaysWhyItCannotBePlaced) {
  HoldingMasters masters;
  masters.away = true;
  const RenewedHold hold(&masters, std::chrono::hours(1));
  EXPECT_THAT(hold.Check().failure().message, testing::HasSubstr("no leader"));
}

}  // namespace
}  // namespace jfs::cli
