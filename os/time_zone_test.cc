#include "os/time_zone.h"

#include <cstdlib>
#include <tuple>

#include "gtest/gtest.h"

namespace jfs::os {
namespace {

TEST(LocalZone, FollowsEveryFormOfTz) {
  constexpr char kNewYork[] = "EST5EDT,M3.2.0,M11.1.0";
  for (const auto& [name, month, hours] : {std::tuple<const char*, int, int>("PST8", 1, -8),
                                           {"CST-8", 1, 8},
                                           {"<-03>3", 1, -3},
                                           {kNewYork, 1, -5},
                                           {kNewYork, 7, -4},
                                           {"CET-1CEST", 7, 2},
                                           {"AEST-10AEDT,M10.1.0,M4.1.0/3", 1, 11},
                                           {"UTC", 7, 0}}) {
    setenv("TZ", name, 1);
    const absl::TimeZone zone = LoadLocalZone();
    const absl::CivilSecond noon(2026, month, 15, 12);
    const absl::Time time = absl::FromCivil(noon, absl::FixedTimeZone(hours * 3600));
    EXPECT_EQ(absl::ToCivilSecond(time, zone), noon) << name;
    EXPECT_EQ(zone.At(noon).pre, time) << name;
    EXPECT_EQ(zone.At(noon).post, time) << name;
  }
}

}  // namespace
}  // namespace jfs::os
