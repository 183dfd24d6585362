#include "sim/run/run.h"

#include <algorithm>
#include <fstream>
#include <sstream>
#include <string>

#include "gtest/gtest.h"

#include "sim/cluster/run_config.h"
#include "sim/run/shrink_run.h"

namespace jfs::sim {
namespace {

class RunTest : public testing::Test {
 protected:
  void SetUp() override { InstallCheckHandler(); }

  static RunResult RunOne(uint64_t seed, FaultSet allowed = FaultSet::All()) {
    RunOptions options;
    options.seed = seed;
    options.allowed = allowed;
    return RunSeed(options, nullptr);
  }
  static std::string TextOf(const RunResult& result) {
    return result.violation.has_value() ? result.violation->oracle + ": " + result.violation->text
                                        : "";
  }
};

TEST_F(RunTest, FixedSampleOfSeedsPasses) {
  for (uint64_t seed = 1; seed <= 20; ++seed) {
    SCOPED_TRACE("replay with nssim --trace --seed " + std::to_string(seed));
    const RunResult result = RunOne(seed);
    EXPECT_EQ(TextOf(result), "");
    EXPECT_GE(result.acknowledged, 300u);
    EXPECT_GE(result.virtual_time, Micros(60 * kSecond));
  }
}

TEST_F(RunTest, WithoutFaultsNothingIsLostRetriedOrReset) {
  int runs = 0;
  for (uint64_t seed = 1; runs < 3; ++seed) {
    RunOptions options;
    options.seed = seed;
    // The loss of a cluster is not a fault, but it breaks connections too. And if answers wait for
    // a slow mirror, clients that time out ask again.
    const RunConfig config = DrawConfig(options);
    if (config.losses > 0 || config.node.mirror.wait) continue;
    options.allowed = FaultSet();
    std::ostringstream trace;
    const RunResult result = RunSeed(options, &trace);
    EXPECT_EQ(TextOf(result), "");
    // In the third phase, a minority may stay out also without faults.
    const auto shows = [&](const char* text) {
      return trace.view().find(text) != std::string::npos;
    };
    if (shows("stays down") || shows("stays cut off") || shows("stands still")) continue;
    ++runs;
    EXPECT_EQ(result.probes.count(Probe::kCrashes), 0u);
    EXPECT_EQ(result.probes.count(Probe::kClientTimeouts), 0u);
    EXPECT_EQ(result.probes.count(Probe::kConnectionsReset), 0u);
    EXPECT_LE(result.probes.count(Probe::kElections), 3u);
  }
}

TEST_F(RunTest, SameSeedSameRun) {
  for (uint64_t seed = 1; seed <= 10; ++seed) {
    const RunResult first = RunOne(seed);
    std::ostringstream trace;
    RunOptions options;
    options.seed = seed;
    const RunResult second = RunSeed(options, &trace);  // tracing changes nothing
    EXPECT_EQ(first.fingerprint, second.fingerprint) << "seed " << seed;
    EXPECT_EQ(first.events, second.events);
    EXPECT_EQ(first.probes.counts(), second.probes.counts());
    EXPECT_FALSE(trace.str().empty());
  }
  EXPECT_NE(RunOne(1).fingerprint, RunOne(2).fingerprint);
}

TEST_F(RunTest, ARunThatBranchesOnTheWayEqualsItsRecipe) {
  RunOptions recipe;
  Timeline timeline(10);  // changes nothing
  const auto branch = [&](Probe probe, uint64_t at) -> std::optional<uint64_t> {
    if (probe != Probe::kLeaseReads) return std::nullopt;
    recipe.branches.push_back({at, 5});
    return 5;
  };
  const RunResult branched = RunSeed({}, nullptr, {.timeline = &timeline, .on_first_hit = branch});
  EXPECT_EQ(branched.fingerprint, RunSeed(recipe, nullptr).fingerprint);
  EXPECT_NE(branched.fingerprint, RunSeed({}, nullptr).fingerprint);
}

TEST_F(RunTest, AFailingRunShrinks) {
  RunOptions options = {.bugs = PlantedBugs(PlantedBug::kN01RenameCycle)};
  while (!RunSeed(options, nullptr).violation) ASSERT_LT(++options.seed, 20u);
  const RunResult whole = RunSeed(options, nullptr);
  int asked = 0;
  const RunResult shrunk = RunSeed(ShrinkRun(options, [&] { return ++asked > 2000; }), nullptr);
  EXPECT_EQ(shrunk.violation.value().oracle, whole.violation->oracle);
  EXPECT_LE(shrunk.schedule.CountFaults(), 1u);
  EXPECT_LE(shrunk.schedule.CountCalls(), 5u);
}

TEST_F(RunTest, ProceduresMeetFaults) {
  RunOptions options = {.part = Tier::kOperator};
  const auto in_recovery = [](const Probes::Overlap& one) {
    return one.activity.starts_with("recover");
  };
  while (std::ranges::none_of(RunSeed(options, nullptr).probes.overlaps(), in_recovery))
    ASSERT_LT(++options.seed, 50u);
}

TEST_F(RunTest, ProceduresShrink) {
  RunOptions options = {.part = Tier::kOperator,
                        .bugs = PlantedBugs(PlantedBug::kD60CaptureNotStored)};
  while (RunSeed(options, nullptr).schedule.CountCalls() < 3) ASSERT_LT(++options.seed, 100u);
  int asked = 0;
  const RunResult shrunk = RunSeed(ShrinkRun(options, [&] { return ++asked > 1000; }), nullptr);
  EXPECT_TRUE(shrunk.violation.has_value());
  EXPECT_LE(shrunk.schedule.CountCalls(), 2u);
}

TEST_F(RunTest, EachFaultKindIsOffInAboutHalfOfTheSeeds) {
  for (int kind = 0; kind < kFaultKinds; ++kind) {
    int on = 0;
    for (uint64_t seed = 1; seed <= 400; ++seed) {
      RunOptions options;
      options.seed = seed;
      on += DrawConfig(options).faults.Has(static_cast<FaultKind>(kind)) ? 1 : 0;
    }
    EXPECT_GT(on, 150) << FaultName(static_cast<FaultKind>(kind));
    EXPECT_LT(on, 270) << FaultName(static_cast<FaultKind>(kind));
  }
}

TEST_F(RunTest, TheCanaryIsReported) {
  RunOptions options;
  options.bugs = PlantedBugs(PlantedBug::kCanary);
  const RunResult result = RunSeed(options, nullptr);
  ASSERT_TRUE(result.violation.has_value());
  EXPECT_EQ(result.violation->oracle, "canary");
}

TEST_F(RunTest, TheOraclesOfFollowerReadsSeePlantedBugs) {
  const std::pair<PlantedBug, const char*> cases[] = {
      {PlantedBug::kF01FollowerDoesNotWait, "follower-read"},
      {PlantedBug::kF02FollowerWaitsForEver, "follower-wait"}};
  for (const auto& [bug, oracle] : cases) {
    RunOptions options{.bugs = PlantedBugs(bug)};
    bool seen = false;
    for (; options.seed <= 50 && !seen; ++options.seed) {
      if (!DrawConfig(options).follower_reads) continue;
      seen = RunSeed(options, nullptr).violation.value_or(Violation()).oracle == oracle;
    }
    EXPECT_TRUE(seen) << oracle;
  }
}

TEST_F(RunTest, TheOraclesOfTheBackendOtsSeePlantedBugs) {
  const std::pair<PlantedBug, const char*> cases[] = {
      {PlantedBug::kJ01AnswerBeforeAppend, "acknowledged-write"},
      {PlantedBug::kJ03FenceNotTaken, "fence"},
      {PlantedBug::kJ04FollowerSkipsRow, "replica"}};
  for (const auto& [bug, oracle] : cases) {
    RunOptions options{.backend = Backend::kOts, .bugs = PlantedBugs(bug)};
    bool seen = false;
    for (; options.seed <= 50 && !seen; ++options.seed) {
      seen = RunSeed(options, nullptr).violation.value_or(Violation()).oracle == oracle;
    }
    EXPECT_TRUE(seen) << oracle;
  }
}

TEST_F(RunTest, TheSmallTiersPassAndSeePlantedBugs) {
  const std::pair<Tier, PlantedBug> cases[] = {
      {Tier::kMirror, PlantedBug::kA01CheckpointBeforeApply},
      {Tier::kJournal, PlantedBug::kJ01AnswerBeforeAppend},
      {Tier::kPipeline, PlantedBug::kD28FailureDropsCopy},
      {Tier::kBucket, PlantedBug::kB01PartsNotVerified}};
  for (const auto& [tier, bug] : cases) {
    RunOptions options{.backend = tier == Tier::kJournal ? Backend::kOts : Backend::kRaft,
                       .part = tier,
                       .bugs = PlantedBugs(bug)};
    while (!RunSeed(options, nullptr).violation) ASSERT_LT(++options.seed, 3000u) << NameOf(tier);
    options.bugs = {};
    EXPECT_EQ(TextOf(RunSeed(options, nullptr)), "") << NameOf(tier);
  }
}

TEST_F(RunTest, SeedsThatOnceFailedPass) {
  std::ifstream file("sim/testdata/regressions.txt");
  ASSERT_TRUE(file.is_open());
  std::string line;
  while (std::getline(file, line)) {
    if (line.empty() || line[0] == '#') continue;
    const Recipe recipe = ParseRecipe(line).value();
    EXPECT_EQ(TextOf(RunSeed({recipe.seed, recipe.branches}, nullptr)), "") << "seed " << line;
  }
}

}  // namespace
}  // namespace jfs::sim
