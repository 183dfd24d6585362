#include "core/block_manager/block_recovery.h"

#include <optional>
#include <string>
#include <vector>

#include "gtest/gtest.h"

namespace jfs::blocks {
namespace {

using State = ReplicaReport::State;

Participant Has(State state, uint64_t bytes, uint32_t failures = 0) {
  return {ReplicaReport{.state = state, .bytes = bytes, .failures = failures}, true};
}
Participant Slow(Duration seconds) { return {std::nullopt, true, seconds * kSecond}; }
Participant Dead(Duration seconds) { return {std::nullopt, false, seconds * kSecond}; }

std::string Decide(const std::vector<Participant>& pipeline, uint64_t stored_bytes = 0,
                   bool awaits_appender = false) {
  ns::BlockState block{.awaits_appender = awaits_appender};
  block.block.bytes = block.block.object.bytes = stored_bytes;
  const std::optional<RecoveryDecision> decision = DecideRecovery(pipeline, block, {});
  if (!decision.has_value()) return "wait";
  const std::string what = decision->store ? "store " + std::to_string(*decision->store) : "close";
  return decision->forced ? what + " forced" : what;
}

TEST(BlockRecoveryTest, TheLongestReplicaWins) {
  EXPECT_EQ(Decide({Has(State::kComplete, 5), Has(State::kComplete, 9)}), "store 1");
  EXPECT_EQ(Decide({Has(State::kRestarted, 5), Has(State::kComplete, 9)}), "store 1");
  EXPECT_EQ(Decide({Has(State::kUnknown, 0), Has(State::kRestarted, 9)}), "store 1");
  EXPECT_EQ(Decide({Has(State::kComplete, 9)}, /*stored_bytes=*/9), "close");
  EXPECT_EQ(Decide({Has(State::kComplete, 0)}), "close");
}

TEST(BlockRecoveryTest, ACompleteReplicaWaitsOnlyForLiveServers) {
  EXPECT_EQ(Decide({Dead(0), Has(State::kComplete, 9)}), "store 1");
  EXPECT_EQ(Decide({Slow(2), Has(State::kComplete, 9)}), "wait");
  EXPECT_EQ(Decide({Slow(3), Has(State::kComplete, 9)}), "store 1");
}

TEST(BlockRecoveryTest, IsForcedWithoutAReplicaThatHasEverything) {
  EXPECT_EQ(Decide({Has(State::kRestarted, 5), Dead(89)}), "wait");
  EXPECT_EQ(Decide({Has(State::kRestarted, 5), Dead(90)}), "store 0 forced");
  EXPECT_EQ(Decide({Has(State::kUnknown, 0), Dead(599)}), "wait");
  EXPECT_EQ(Decide({Has(State::kUnknown, 0), Dead(600)}), "close forced");
  EXPECT_EQ(Decide({Has(State::kCorrupt, 5)}), "store 0 forced");
  EXPECT_EQ(Decide({Has(State::kCorrupt, 5), Has(State::kComplete, 9)}), "store 1");
}

// If the disk is mounted again, its replica goes to lost+found only after a forced recovery.
TEST(BlockRecoveryTest, IsForcedIfNoServerKnowsTheBlock) {
  EXPECT_EQ(Decide({Has(State::kUnknown, 0)}), "close forced");
  EXPECT_EQ(Decide({Has(State::kUnknown, 0), Has(State::kComplete, 0)}), "close");
}

TEST(BlockRecoveryTest, AnAppenderThatNeverConnectedHasNothingToLose) {
  EXPECT_EQ(Decide({Has(State::kUnknown, 0), Dead(0)}, 9, /*awaits_appender=*/true), "close");
  EXPECT_EQ(Decide({Has(State::kUnknown, 0), Dead(0)}, 9), "wait");
}

TEST(BlockRecoveryTest, ServersWithEnoughBytesTakeTurnsAfterFailures) {
  EXPECT_EQ(Decide({Has(State::kComplete, 9, 1), Has(State::kComplete, 7)}), "store 1");
  EXPECT_EQ(Decide({Has(State::kComplete, 9, 5), Has(State::kRestarted, 7)}), "store 0");
  // These bytes were never acknowledged, because the second server lacks them.
  EXPECT_EQ(Decide({Has(State::kComplete, 9, 2), Has(State::kComplete, 0)}), "store 0");
  EXPECT_EQ(Decide({Has(State::kComplete, 9, 3), Has(State::kComplete, 0)}), "close");
}

}  // namespace
}  // namespace jfs::blocks
