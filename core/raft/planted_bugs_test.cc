// Each planted bug of a peer (core/base/planted_bug.h) must change the result of some scenario,
// with the peer's own checks off. Otherwise the scenarios do not test that rule.
#include <algorithm>
#include <filesystem>
#include <fstream>
#include <map>
#include <sstream>
#include <stdexcept>
#include <string>

#include "gtest/gtest.h"

#include "core/base/check.h"
#include "core/base/planted_bug.h"
#include "core/raft/testing/scenario_harness.h"

namespace jfs::raft {
namespace {

struct Planted {
  const char* name;
  PlantedBug bug;
};

class PlantedBugsTest : public testing::TestWithParam<Planted> {};

std::map<std::string, std::string> Scenarios() {
  std::map<std::string, std::string> texts;
  for (const auto& file : std::filesystem::directory_iterator("core/raft/testdata")) {
    std::stringstream text;
    text << std::ifstream(file.path()).rdbuf();
    texts[file.path().stem().string()] = text.str();
  }
  return texts;
}

TEST_P(PlantedBugsTest, ChangesSomeScenario) {
  const CheckFailureHandler before = SetCheckFailureHandler(
      [](const CheckFailure& failure) { throw std::runtime_error(failure.message); });
  std::string changed;
  for (const auto& [name, text] : Scenarios()) {
    std::string happened;
    try {
      happened = ReplayScenario(text, PlantedBugs(GetParam().bug), false);
    } catch (const std::exception& failure) {
      happened = failure.what();
    }
    if (happened != text) changed += " " + name;
  }
  SetCheckFailureHandler(before);
  EXPECT_NE(changed, "");
  RecordProperty("changed", changed);
}

constexpr Planted kPlanted[] = {
    {"R01", PlantedBug::kR01VoteNotDurable},    {"R02", PlantedBug::kR02VoteForgotten},
    {"R03", PlantedBug::kR03CommitOldTerm},     {"R09", PlantedBug::kR09HeartbeatCommit},
    {"R10", PlantedBug::kR10SuffixKept},        {"R14", PlantedBug::kR14OwnLogCommits},
    {"R15", PlantedBug::kR15AckBeforeSync},     {"R23", PlantedBug::kR23ReadBeforeOwnTerm},
    {"R24", PlantedBug::kR24BeginningIgnored},  {"R27", PlantedBug::kR27SnapshotForTheSilent},
    {"R28", PlantedBug::kR28QueueIsSlow},       {"R29", PlantedBug::kR29LogNotKept},
    {"R30", PlantedBug::kR30LowDisksCounted},   {"R31", PlantedBug::kR31NoRestAfterSnapshot},
    {"N27", PlantedBug::kN27LeaseByOwnTimeout},
};

INSTANTIATE_TEST_SUITE_P(All, PlantedBugsTest, testing::ValuesIn(kPlanted),
                         [](const auto& info) { return std::string(info.param.name); });

}  // namespace
}  // namespace jfs::raft
