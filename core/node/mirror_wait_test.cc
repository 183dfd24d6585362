#include "core/node/mirror_wait.h"

#include <algorithm>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "gtest/gtest.h"

namespace jfs::node {
namespace {

using Outcome = ClientReply::Outcome;

ClientReply At(uint64_t call, uint64_t sequence) {
  ClientReply reply{.call = CallHandle(call)};
  reply.reply.position = ns::Position::Of(1, sequence);
  return reply;
}

class MirrorWaitTest : public testing::Test {
 protected:
  // Ends a step with these answers. Returns what leaves: "call" or "call refused".
  std::vector<std::string> Step(Duration now, MirrorWait::Progress progress,
                                std::vector<ClientReply> replies = {}) {
    Output out;
    out.replies = std::move(replies);
    wait_.EndStep(Micros(now), progress, &out);
    std::vector<std::string> left;
    for (const ClientReply& reply : out.replies) {
      const bool refused = reply.outcome == Outcome::kNotMirrored;
      left.push_back(absl::StrCat(reply.call.value, refused ? " refused" : ""));
    }
    return left;
  }

  MirrorWait wait_{PlantedBugs()};
};

using Left = std::vector<std::string>;

TEST_F(MirrorWaitTest, AnswersLeaveWhenTheMirrorHasThem) {
  EXPECT_EQ(Step(0, {.leads = true, .last = 12, .mirrored = 10}, {At(1, 10), At(2, 12), At(3, 11)}),
            Left{"1"});
  EXPECT_EQ(wait_.waiting(), 2u);
  EXPECT_EQ(wait_.next_deadline(), Micros(MirrorWait::kTimeout));
  EXPECT_EQ(Step(1, {.leads = true, .last = 12, .mirrored = 11}), Left{"3"});
  EXPECT_EQ(Step(2, {.leads = true, .last = 12, .mirrored = 12}), Left{"2"});
  EXPECT_EQ(wait_.next_deadline(), kNever);
}

TEST_F(MirrorWaitTest, RefusalsAndExemptCallsDoNotWait) {
  ClientReply busy = At(1, 12);
  busy.outcome = Outcome::kBusy;
  wait_.Exempt(CallHandle(2));
  EXPECT_EQ(Step(0, {.leads = true, .last = 12, .mirrored = 10}, {busy, At(2, 12), At(3, 12)}),
            (Left{"1", "2"}));
}

TEST_F(MirrorWaitTest, ALateMirrorRefusesUntilItHasCaughtUp) {
  const Duration late = MirrorWait::kTimeout;
  EXPECT_EQ(Step(0, {.leads = true, .last = 12, .mirrored = 10}, {At(1, 12)}), Left{});
  EXPECT_EQ(Step(late - 1, {.leads = true, .last = 13, .mirrored = 11}, {At(2, 13)}), Left{});
  EXPECT_FALSE(wait_.late());
  const MirrorWait::Progress away = {
      .leads = true, .last = 13, .mirrored = 11, .problem = "no answer"};
  EXPECT_EQ(Step(late, away, {At(3, 11)}), (Left{"3", "1 refused", "2 refused"}));
  EXPECT_TRUE(wait_.late());
  EXPECT_EQ(wait_.Refusal(CallHandle(4)).reply.arguments, std::vector<std::string>{"no answer"});
  EXPECT_EQ(Step(late + 1, {.leads = true, .last = 13, .mirrored = 13}), Left{});
  EXPECT_FALSE(wait_.late());
}

// Three calls arrive for each one that the mirror takes.
TEST_F(MirrorWaitTest, AnOverloadedMirrorKeepsAnswering) {
  uint64_t last = 0, mirrored = 0, answered = 0;
  for (uint64_t tick = 0; tick < 3000; ++tick) {
    std::vector<ClientReply> replies;
    for (int i = 0; i < 3 && !wait_.late(); ++i, ++last) replies.push_back(At(last + 1, last + 1));
    mirrored = std::min(mirrored + 1, last);
    const MirrorWait::Progress progress{.leads = true, .last = last, .mirrored = mirrored};
    for (const std::string& left : Step(tick * kSecond / 10, progress, std::move(replies)))
      answered += tick >= 1000 && !left.ends_with("refused") ? 1 : 0;
  }
  EXPECT_GT(answered, 2000u / 4);
}

// A mirror that always follows is never late, although it is always behind.
TEST_F(MirrorWaitTest, SteadyProgressIsNotLate) {
  for (uint64_t i = 0; i < 20; ++i) {
    (void)Step(i * kSecond, {.leads = true, .last = 10 * i + 10, .mirrored = 10 * i}, {});
    EXPECT_FALSE(wait_.late()) << i;
  }
}

TEST_F(MirrorWaitTest, WhoDoesNotLeadLetsNobodyWait) {
  EXPECT_EQ(Step(0, {.leads = true, .last = 12, .mirrored = 10}, {At(1, 12)}), Left{});
  EXPECT_EQ(Step(1, {.last = 12, .mirrored = 10}, {At(2, 12), At(3, 9)}),
            (Left{"3", "1 refused", "2 refused"}));
  EXPECT_EQ(wait_.waiting(), 0u);
}

}  // namespace
}  // namespace jfs::node
