#include "server/master/disk_monitor.h"

#include <cstdint>
#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace jfs::master {
namespace {

class DiskMonitorTest : public testing::Test {
 protected:
  absl::StatusOr<uint64_t> free_ = 5000;
  std::vector<bool> changes_;
  DiskMonitor monitor_{"/meta", 1600, [this](bool low) { changes_.push_back(low); },
                       [this](const std::string&) { return free_; }};
};

TEST_F(DiskMonitorTest, ReportsEachChangeOnce) {
  for (const uint64_t bytes : {1600u, 1599u, 1000u, 1999u, 2000u, 1700u}) {
    free_ = bytes;
    monitor_.Check();
  }
  EXPECT_THAT(changes_, testing::ElementsAre(true, false));
  free_ = absl::InternalError("no such directory");
  monitor_.Check();
  EXPECT_FALSE(monitor_.free_bytes().has_value());
}

TEST_F(DiskMonitorTest, ChecksEarlyWhenTheLogGrowsFast) {
  monitor_.OnLogged(50);
  monitor_.Check();
  free_ = 10;
  monitor_.OnLogged(150);
  EXPECT_FALSE(monitor_.low());
  monitor_.OnLogged(151);
  EXPECT_TRUE(monitor_.low());
}

}  // namespace
}  // namespace jfs::master
