#include "cli/usage/usage_tally.h"

#include <gtest/gtest.h>

namespace jfs::cli {
namespace {

using Rows = UsageTally::Rows;

constexpr uint64_t kDay = 86'400'000, kMiB = 1 << 20;
constexpr WallMillis kNow(400 * kDay);

TEST(UsageTallyTest, AValueOnABoundIsInTheUpperClass) {
  UsageTally tally(kNow, 10);
  FileUsage small;
  tally.AddFile({"/a"}, {"ann", kMiB - 1, WallMillis(399 * kDay + 1)}, &small);
  tally.AddFile({"/a"}, {"ann", kMiB, WallMillis(399 * kDay)}, &small);
  tally.AddFile({"/a", /*in_trash=*/true}, {"ann", 0, WallMillis(0)}, &small);
  tally.AddFile({"/a"}, {"ann", 1024 * kMiB, WallMillis(999 * kDay)}, &small);
  EXPECT_EQ(small, (FileUsage{2, kMiB - 1}));
  EXPECT_EQ(tally.trash(), (FileUsage{1, 0}));
  EXPECT_EQ(tally.BySize(), (Rows{{"empty", {1, 0}},
                                  {"under 1MB", {1, kMiB - 1}},
                                  {"1MB to 128MB", {1, kMiB}},
                                  {"128MB to 1GB", {}},
                                  {"over 1GB", {1, 1024 * kMiB}}}));
  const Rows ages = tally.ByAge();
  EXPECT_EQ(ages[0].second.files, 2u) << "a time in the future is new";
  EXPECT_EQ(ages[1].second.files, 1u);
  EXPECT_EQ(ages[4].second.files, 1u);
}

TEST(UsageTallyTest, RankingsKeepTheLargestAndAddUp) {
  UsageTally tally(kNow, 2);
  for (const std::string name : {"bb", "a", "dddd", "ccc"}) {
    FileUsage small;
    for (size_t i = 0; i < name.size(); ++i) tally.AddFile({"/" + name}, {name, 10, kNow}, &small);
    tally.AddDirectory("/" + name, small);
  }
  EXPECT_EQ(tally.ByOwner(), (Rows{{"dddd", {4, 40}}, {"ccc", {3, 30}}, {"(others)", {3, 30}}}));
  EXPECT_EQ(tally.MostSmallFiles(), (Rows{{"/dddd", {4, 40}}, {"/ccc", {3, 30}}}));
  EXPECT_EQ(tally.total(), (FileUsage{10, 100}));
}

}  // namespace
}  // namespace jfs::cli
