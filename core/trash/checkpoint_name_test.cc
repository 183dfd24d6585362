#include "core/trash/checkpoint_name.h"

#include "absl/time/civil_time.h"
#include "gtest/gtest.h"

namespace jfs::trash {
namespace {

TEST(CheckpointNameTest, ReadsOnlyNamesOfCheckpoints) {
  const absl::TimeZone zone = absl::FixedTimeZone(8 * 3600);
  const absl::Time minute = absl::FromCivil(absl::CivilMinute(2026, 12, 26, 4, 23), zone);
  EXPECT_EQ(NameCheckpoint(minute + absl::Milliseconds(51'900), zone), "261226042351");
  EXPECT_EQ(ParseCheckpoint("261226042351", zone), minute + absl::Seconds(51));
  EXPECT_EQ(ParseCheckpoint("261226042351-12", zone), minute + absl::Seconds(51));
  EXPECT_EQ(ParseCheckpoint("2612260423", zone), minute);
  for (const char* name : {"", "-1", "Current", "261226", "26122604235", "2612260423511",
                           "261326042351", "260230042351", "261226042351-", "261226042351-keep",
                           "261226042351.bak", "26122604235\xff"}) {
    EXPECT_EQ(ParseCheckpoint(name, zone), std::nullopt) << name;
  }
}

}  // namespace
}  // namespace jfs::trash
