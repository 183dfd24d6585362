#include "gtest/gtest.h"

#include "sim/raft_tier/exhaust.h"
#include "sim/raft_tier/group.h"
#include "sim/raft_tier/heal.h"
#include "sim/raft_tier/search.h"

namespace jfs::sim::raft_tier {
namespace {

class RaftTierTest : public testing::Test {
 protected:
  RaftTierTest() { InstallCheckHandler(); }
};

Subject Plant(PlantedBug bug) { return {PlantedBugs(bug), /*core_checks=*/false}; }
bool GoOn(uint64_t) { return true; }

TEST_F(RaftTierTest, CorrectRaftPassesAndMeetsEveryAction) {
  const SearchResult result = Search({.runs = 3000});
  ASSERT_FALSE(result.failure) << FormatRecipe(result.failure->recipe);
  EXPECT_EQ(result.runs, 3000u);
  for (size_t i = 0; i < kVerbs; ++i) EXPECT_GT(result.actions[i], 0u) << NameOf(Verb(i));
}

TEST_F(RaftTierTest, EqualOptionsGiveEqualRuns) {
  EXPECT_EQ(Search({.runs = 200}).actions, Search({.runs = 200}).actions);
  EXPECT_NE(Search({.runs = 200}).actions, Search({.first_seed = 2, .runs = 200}).actions);
}

TEST_F(RaftTierTest, ACopyLeavesItsOriginalAlone) {
  const Group original({}, {}, nullptr);
  const uint64_t before = original.peer(NodeId(1)).memory->raft.Digest();
  Group copy = original;
  Heal(&copy);
  EXPECT_NE(copy.peer(NodeId(1)).memory->raft.Digest(), before);
  EXPECT_EQ(original.peer(NodeId(1)).memory->raft.Digest(), before);
}

TEST_F(RaftTierTest, AClusterThatCannotHealViolatesLiveness) {
  // Here no time is left for an election.
  const Played played = Play({.setup = {.timeless = 1}, .heals = true}, {}, nullptr);
  EXPECT_EQ(played.violation.value().oracle, "liveness");
}

TEST_F(RaftTierTest, FigureEightIsFoundReplayedAndShrunk) {
  const Subject subject = Plant(PlantedBug::kR03CommitOldTerm);
  const Failure failure = Search({.subject = subject, .runs = 500'000}).failure.value();
  const Script found = Expand(failure.recipe, subject);
  EXPECT_EQ(Play(found, subject, nullptr).violation.value().text, failure.violation.text);
  int attempts = 0;
  const Script shrunk = Shrink(found, subject, [&] { return ++attempts > 10'000; });
  EXPECT_LT(shrunk.actions.size(), found.actions.size() / 2);
  EXPECT_EQ(Play(shrunk, subject, nullptr).violation.value().oracle, failure.violation.oracle);
  EXPECT_FALSE(Play(shrunk, {}, nullptr).violation);
}

TEST_F(RaftTierTest, TheStatesOfOneMasterAreCounted) {
  // It follows, campaigns, leads, and has committed its first entry.
  const Exhausted all = Exhaust({.masters = 1, .ticks = 1, .commands = 0}, {}, GoOn);
  EXPECT_TRUE(all.complete);
  EXPECT_EQ(all.states, 4u);
  EXPECT_EQ(all.transitions, 3u);
}

TEST_F(RaftTierTest, TheExhaustiveSearchFindsABugWithinItsBoundOnly) {
  const Subject subject = Plant(PlantedBug::kR14OwnLogCommits);
  const Bound without_commands = {.ticks = 1, .commands = 0};
  EXPECT_EQ(Exhaust(without_commands, subject, GoOn).digest,
            Exhaust(without_commands, {}, GoOn).digest);
  const Script failing = Exhaust({.ticks = 1, .commands = 1}, subject, GoOn).failing.value();
  EXPECT_EQ(Play(failing, subject, nullptr).violation.value().oracle, "quorum-durability");
}

TEST_F(RaftTierTest, ASearchThatIsGivenUpIsNotComplete) {
  EXPECT_FALSE(Exhaust({}, {}, [](uint64_t) { return false; }).complete);
}

}  // namespace
}  // namespace jfs::sim::raft_tier
