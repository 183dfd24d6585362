#include "sim/campaign/campaign.h"

#include <cstdlib>
#include <set>
#include <sstream>
#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "sim/campaign/fork_pool.h"
#include "sim/campaign/mutants.h"
#include "sim/campaign/raft_campaign.h"
#include "sim/cluster/run_config.h"
#include "sim/oracle/violation.h"
#include "sim/run/run.h"

namespace jfs::sim {
namespace {

using testing::HasSubstr;

TEST(ForkPoolTest, EveryTaskOnceAndACrashEndsOnlyItsOwn) {
  std::set<uint64_t> ended;
  uint64_t crashed = 0;
  ForkPool pool;
  pool.jobs = 3;
  pool.work = [](uint64_t task) {
    if (task % 10 == 7) std::_Exit(3);
    return std::string(task, 'x');
  };
  pool.more = [] { return true; };
  pool.done = [&](uint64_t task, std::optional<std::string> result) {
    EXPECT_TRUE(ended.insert(task).second);
    if (!result.has_value()) {
      EXPECT_EQ(task % 10, 7u);
      ++crashed;
    } else {
      EXPECT_EQ(result->size(), task);
    }
  };
  pool.Run(50);
  EXPECT_EQ(ended.size(), 50u);
  EXPECT_EQ(crashed, 5u);
}

TEST(ForkPoolTest, NoMoreMeansNoMore) {
  uint64_t ended = 0;
  ForkPool pool;
  pool.jobs = 1;
  pool.work = [](uint64_t) { return std::string(); };
  pool.more = [&] { return ended < 4; };
  pool.done = [&](uint64_t, const std::optional<std::string>&) { ++ended; };
  pool.Run(50);
  EXPECT_EQ(ended, 4u);
}

TEST(CampaignTest, FailuresAreReportedWithTheirReplayAndExitCode) {
  InstallCheckHandler();
  CampaignOptions options;
  options.first_seed = 1;
  options.last_seed = 3;
  options.jobs = 2;
  std::ostringstream out;
  const CampaignResult good = RunCampaign(options, out);
  EXPECT_EQ(ReportCampaign(options, good, out), 0) << out.str();
  EXPECT_NE(out.str().find("3 passed, 0 failed\n"), std::string::npos);
  options.jobs = 1;
  EXPECT_EQ(RunCampaign(options, out).fingerprint, good.fingerprint);

  options.run.bugs = PlantedBugs(PlantedBug::kCanary);
  std::ostringstream bad;
  const CampaignResult canary = RunCampaign(options, bad);
  EXPECT_EQ(ReportCampaign(options, canary, bad), 1);
  EXPECT_NE(bad.str().find("nssim --seed 2 --trace --plant canary\n"), std::string::npos)
      << bad.str();
  EXPECT_NE(bad.str().find("0 passed, 3 failed\n"), std::string::npos);
}

TEST(CampaignTest, AnInterruptedCampaignHasResults) {
  InstallCheckHandler();
  CampaignOptions options;
  options.last_seed = 1000;
  int asked = 0;
  options.stopped = [&] { return ++asked > 2; };
  std::ostringstream out;
  const CampaignResult result = RunCampaign(options, out);
  EXPECT_EQ(result.passed, 2u);
  EXPECT_EQ(ReportCampaign(options, result, out), 0) << out.str();
}

TEST(CampaignTest, AProbeThatNothingHitFailsALargeCampaign) {
  CampaignOptions options;
  options.seeds_to_hit_all_probes = 2;
  CampaignResult result;
  result.passed = 2;
  std::ostringstream out;
  EXPECT_EQ(ReportCampaign(options, result, out), 1);
  EXPECT_NE(out.str().find("never reached: elections\n"), std::string::npos);
  options.seeds_to_hit_all_probes = 3;
  EXPECT_EQ(ReportCampaign(options, result, out), 0);
}

TEST(MutantsTest, EverySwitchIsListedOnce) {
  std::set<PlantedBug> seen;
  for (const Mutant& mutant : Mutants()) {
    EXPECT_TRUE(seen.insert(mutant.bug).second) << mutant.name;
    EXPECT_EQ(FindMutant(mutant.name).value(), &mutant);
  }
  EXPECT_EQ(seen.size(), static_cast<size_t>(PlantedBug::kCount));
}

TEST(MutantsTest, EachBugIsLookedForInItsTier) {
  InstallCheckHandler();
  std::ostringstream out;
  EXPECT_EQ(RunMutants({.mutants = {*FindMutant("canary"), *FindMutant("R01")}, .bases = 1}, out),
            0);
  EXPECT_THAT(out.str(), HasSubstr("| 1 | canary | 10000001 |\n| R01 | raft |"));
  EXPECT_THAT(out.str(), HasSubstr("2 of 2 planted bugs killed"));
}

TEST(MutantsTest, ASurvivorFailsTheTable) {
  MutantOptions options = {.mutants = {*FindMutant("N01")}, .bases = 1, .seconds = 0};
  options.run = [](RunOptions*, Splitter*) { return RunResult(); };
  std::ostringstream out;
  EXPECT_EQ(RunMutants(options, out), 1);
  EXPECT_THAT(out.str(), HasSubstr("| N01 | cluster | - | - | SURVIVES |"));
}

TEST(MutantsTest, WhatFailsWithoutThePlantedBugIsNoKill) {
  MutantOptions options = {.mutants = {*FindMutant("N01")}, .bases = 2};
  options.run = [](RunOptions* run, Splitter*) {
    RunResult result;
    const bool planted = run->bugs.Has(PlantedBug::kN01RenameCycle);
    if (run->seed == 20'000'002 || (run->seed == 10'000'006 && planted)) {
      result.violation = Violation{"recovery", ""};
    }
    return result;
  };
  std::ostringstream out;
  EXPECT_EQ(RunMutants(options, out), 1);
  EXPECT_THAT(out.str(), HasSubstr("| 6 - | recovery | 10000006 |"));
  EXPECT_THAT(out.str(), HasSubstr("counts as no kill: nssim --seed 20000002 --trace\n"));
}

TEST(RaftCampaignTest, AFailureIsReportedWithItsReplay) {
  InstallCheckHandler();
  CampaignOptions options = {.last_seed = 50};
  std::ostringstream out;
  EXPECT_EQ(RunRaftCampaign(options, out), 0);
  EXPECT_THAT(out.str(), HasSubstr("\n50 passed, 0 failed\n"));
  options.run.bugs = PlantedBugs(PlantedBug::kR01VoteNotDurable);
  EXPECT_EQ(RunRaftCampaign(options, out), 1);
  EXPECT_THAT(out.str(), testing::ContainsRegex("nssim raft --seed [0-9]+ --trace --plant R01"));
}

}  // namespace
}  // namespace jfs::sim
