#include "sim/campaign/scenario.h"

#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace jfs::sim {
namespace {

TEST(ScenarioTest, TextComesBackAsItWas) {
  for (const char* text : {
           "tier raft\nplant R03\nviolates vote\ncore-checks-off\nmasters 5\nn1 tick\n"
           "n2 receive pre-vote-request n1 2\nn1 transfer n3\nn4 crash 1\nheal\n",
           "tier ots\nseed 7/12:3\nwithout crash pause\ndestroy-unformed\njitter 4\n"
           "phase faults 900\nat 5 net-drop 121 0\nat 7 call 2 17\nphase rest 0\n",
           "tier cluster\nseed 1\nonly crash\n",
       }) {
    EXPECT_EQ(FormatScenario(ParseScenario(text).value()), text);
  }
}

TEST(ScenarioTest, AnErrorNamesItsLine) {
  const std::pair<const char*, const char*> cases[] = {
      {"# nothing\n", "it is empty"},
      {"n1 tick", "line 1: begin with"},
      {"tier raft\n\nmasters 8", "line 3: '8' is no number from 1 to 7"},
      {"tier raft\nn0 tick", "'n0' is no master"},
      {"tier raft\nn1 dance", "'dance' is none of: receive"},
      {"tier raft\nn1 receive append", "'' is no master"},
      {"tier raft\nn1 propose 99999999999", "is no number"},
      {"tier raft\nn1 tick 1 2", "'2' is a word too many"},
      {"tier raft\nheal\nn1 tick", "nothing can follow"},
      {"tier raft\nplant R99", "no planted bug 'R99'"},
      {"tier cluster\nfault crash 1", "means nothing here"},
      {"tier cluster\nat 1 call 1 1", "must follow 'phase'"},
      {"tier cluster\nphase rest 1\nphase loss 1", "'loss' is no phase that can follow"},
      {"tier cluster\nphase rest 1\nat 1 meteor 1 1", "neither 'call' nor a fault"},
      {"tier cluster\nwithout meteor", "no fault 'meteor'"},
  };
  for (const auto& [text, error] : cases) {
    EXPECT_THAT(ParseScenario(text).status().ToString(), testing::HasSubstr(error));
  }
}

TEST(ScenarioTest, AScenarioMustEndAsItSays) {
  InstallCheckHandler();
  const auto check = [](const std::string& lines) {
    return CheckScenario(ParseScenario("tier raft\n" + lines + "heal").value());
  };
  EXPECT_EQ(check(""), "");
  EXPECT_EQ(check("plant R01\nviolates vote\n"), "");
  EXPECT_EQ(check("violates vote\n"), "it does not violate vote");
  EXPECT_THAT(check("plant R01\n"), testing::StartsWith("vote: "));
  EXPECT_THAT(check("plant R03\nviolates liveness\ntimeless 1\n"),
              testing::StartsWith("without the planted bug: liveness"));
}

}  // namespace
}  // namespace jfs::sim
