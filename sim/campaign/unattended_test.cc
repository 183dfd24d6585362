#include "sim/campaign/unattended.h"

#include <gtest/gtest.h>

#include <filesystem>
#include <sstream>

#include "sim/campaign/ledger.h"
#include "sim/campaign/one_run.h"
#include "sim/campaign/text_file.h"

namespace jfs::sim {
namespace {

TEST(LedgerTest, GroupsFailuresWithoutNumbersPathsAndProcedures) {
  Ledger ledger;
  EXPECT_TRUE(ledger.AddFailure(Tier::kOperator, {{1}, {"files", "/a has 7 <bytes>\t (wait)"}}));
  EXPECT_FALSE(ledger.AddFailure(Tier::kOperator, {{2}, {"files", "/b has 9 <bytes>\t (clone)"}}));
  EXPECT_TRUE(ledger.AddFailure(Tier::kOperator, {{3}, {"files", "/a is missing (wait)"}}));
  const Ledger parsed = ParseLedger(FormatLedger(ledger)).value();
  EXPECT_EQ(parsed.CountOpenGroups(), 2u);
  EXPECT_NE(RenderLedger(parsed).find("/a has 7 &lt;bytes&gt;\t"), std::string::npos);
  EXPECT_FALSE(ParseLedger("next\t1\nopen\toperator\n").ok());
}

TEST(LedgerTest, CountsOnlyPairsThatShareAKindOfMirror) {
  const Ledger ledger{.overlaps = {{"clone", "crash", "bucket"},
                                   {"wait", "pause", "bucket"},
                                   {"wait", "ots-partial", "Tablestore"}}};
  EXPECT_NE(RenderLedger(ParseLedger(FormatLedger(ledger)).value()).find("3 of 5 possible"),
            std::string::npos);
}

TEST(UnattendedTest, KeepsAFailureOpenUntilItIsFixed) {
  InstallCheckHandler();
  const std::string directory = testing::TempDir() + "/unattended";
  std::filesystem::remove_all(directory);
  const auto ledger = [&] {
    return ParseLedger(ReadText(directory + "/ledger.tsv").value()).value();
  };
  int seeds_left = 8;
  UnattendedOptions options{.directory = directory,
                            .tiers = {Tier::kNamespace},
                            .bugs = PlantedBugs(PlantedBug::kN02RetryAppliedTwice),
                            .stopped = [&] { return --seeds_left < 0; }};
  std::ostringstream out;
  ASSERT_EQ(RunUnattended(options, out).value(), 1);
  const Ledger first = ledger();
  const std::string name = first.groups.begin()->first;
  EXPECT_EQ(CheckScenarioFiles({directory + "/" + name + ".txt"}, out).value(), 0);

  EXPECT_EQ(RunUnattended(options, out).value(), 1);
  EXPECT_NE(out.str().find("known " + name), std::string::npos);

  options.bugs = PlantedBugs();
  seeds_left = 3;
  EXPECT_EQ(RunUnattended(options, out).value(), 0);
  EXPECT_NE(out.str().find("gone " + name), std::string::npos);
  EXPECT_GT(ledger().next_seed, first.next_seed);
}

}  // namespace
}  // namespace jfs::sim
