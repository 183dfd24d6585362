#include <numeric>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "sim/explain/page.h"
#include "sim/explain/shrink.h"

// tests/browser looks at pages in a browser.
namespace jfs::sim {
namespace {

using testing::HasSubstr;
using testing::Not;

TEST(RemovePartsTest, KeepsOnlyWhatIsNeeded) {
  std::vector<int> list(1000);
  std::iota(list.begin(), list.end(), 0);
  const std::vector<int> needed = {0, 417, 999};
  int attempts = 0;
  const auto attempt = [&](const std::vector<int>& rest) {
    ++attempts;
    if (std::includes(rest.begin(), rest.end(), needed.begin(), needed.end())) list = rest;
  };
  const OutOfTime never = [] { return false; }, always = [] { return true; };
  EXPECT_FALSE(RemoveParts(list, always, attempt));
  EXPECT_TRUE(RemoveParts(list, never, attempt));
  EXPECT_EQ(list, needed);
  EXPECT_LT(attempts, 100);
}

TEST(PageTest, OldDetailsGoAndFaultsStay) {
  Timeline timeline(1);
  timeline.Add({Micros(1), Timeline::Kind::kNote, "n1", "old note"});
  timeline.Add({Micros(2), Timeline::Kind::kFault, "", "old fault"});
  timeline.Add({Micros(3), Timeline::Kind::kMessage, "n2", "new message", "n1", 1});
  EXPECT_THAT(RenderPage({}, timeline),
              testing::AllOf(Not(HasSubstr("old note")), HasSubstr("old fault"),
                             HasSubstr("new message"), HasSubstr("1 other events")));
}

TEST(PageTest, NoTextBecomesMarkup) {
  Timeline timeline(1);
  timeline.Add({Micros(1), Timeline::Kind::kNote, "<i>", "<i>"});
  EXPECT_THAT(RenderPage({"<i>", "<i>", "<i>", "<i>"}, timeline), Not(HasSubstr("<i>")));
}

}  // namespace
}  // namespace jfs::sim
