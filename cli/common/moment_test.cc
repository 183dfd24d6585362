#include "cli/common/moment.h"

#include "gtest/gtest.h"

namespace jfs::cli {
namespace {

TEST(MomentTest, RelativeTimesNeedAUnit) {
  const absl::Time now = absl::FromUnixSeconds(7200);
  for (const char* const text : {"1 hour ago", "60 minutes ago", "60m ago", "3600 seconds ago"})
    EXPECT_EQ(ResolveRelativeTime(text, now), "1970-01-01T01:00:00.000Z") << text;
  for (const char* const text : {"10 ago", "1 month ago", "-1h ago", " ago", "1:17", ""})
    EXPECT_EQ(ResolveRelativeTime(text, now), text);
}

}  // namespace
}  // namespace jfs::cli
