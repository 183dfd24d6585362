#include "core/blocks/authority.h"

#include "gtest/gtest.h"

#include "core/ns/rows/records.h"

namespace jfs::blocks {
namespace {

class AuthorityTest : public ::testing::Test {
 protected:
  using enum Disposal::Action;
  static constexpr uint64_t kSkip = uint64_t{1} << 36;
  static constexpr uint64_t kOlder = 5, kOwn = (uint64_t{1} << ns::kLineageShift) + kSkip + 5;

  Authority As(StoreRole role, bool present = true) const { return {master_state_, role, present}; }
  Disposal Dispose(StoreRole role, uint64_t stamp, const ns::BlockState& known,
                   bool needs_room = false) const {
    return As(role).Dispose({.generation_stamp = stamp, .bytes = 10}, known, needs_room);
  }

  MasterState master_state_{ns::Position::Of(2, 9), {.branch = kSkip, .last_stamp = kOwn}};
};

TEST(DescendsFromTest, TellsHistoriesApartThatHavePassedTheSamePosition) {
  const auto at = [](uint64_t sequence) { return ns::Position::Of(1, sequence); };
  const ns::StampGap gaps[] = {{at(10), 100, 5'000}, {at(20), 5'100, 9'000}};
  const auto knows = [&](uint64_t sequence, uint64_t stamp) {
    return DescendsFrom({at(sequence), stamp}, {at(30), 9'100}, gaps);
  };
  EXPECT_TRUE(knows(10, 90) && knows(10, 5'000) && knows(15, 5'100) && knows(20, 9'050));
  EXPECT_TRUE(knows(30, 9'100) && knows(25, 0));
  EXPECT_FALSE(knows(11, 100)) << "the leader of the snapshot went on";
  EXPECT_FALSE(knows(15, 7'000) || knows(25, 7'000) || knows(25, 20'000)) << "another one did";
  EXPECT_FALSE(DescendsFrom({at(5), 90}, {at(30), 0}, {})) << "a copy from before the upgrade";
  EXPECT_FALSE(knows(31, 9'100));
  EXPECT_FALSE(knows(20, 5'101)) << "the original of these disks is idle, but alive";
}

TEST_F(AuthorityTest, HistoryExpiresOnlyInALiveState) {
  using enum ns::ClusterMode::Kind;
  for (const auto kind : {kLive, kSafeMode, kSuperseded, kPast}) {
    master_state_.cluster_mode.kind = kind;
    EXPECT_EQ(As(StoreRole::kUnknown).MayExpireHistory(), kind == kLive);
  }
}

TEST_F(AuthorityTest, APastStateTakesNoLaterReplicaForACapture) {
  using enum ns::ClusterMode::Kind;
  ns::Capture capture;
  capture.block.generation_stamp = kOwn;
  for (const auto kind : {kLive, kSafeMode, kSuperseded, kPast}) {
    master_state_.cluster_mode.kind = kind;
    EXPECT_TRUE(master_state_.MayBeWriterOf(capture, kOwn));
    EXPECT_EQ(master_state_.MayBeWriterOf(capture, kOwn + 1), kind == kLive || kind == kSafeMode);
  }
}

TEST_F(AuthorityTest, SkippedStampsWereNotHandedOut) {
  ns::VolumeList list;
  list.gaps = {{.at = {}, .before = 10, .after = 20}};
  list.last_stamp = 30;
  for (const uint64_t stamp : {10, 21, 30}) EXPECT_TRUE(WasHandedOut(stamp, list)) << stamp;
  for (const uint64_t stamp : {11, 20, 31}) EXPECT_FALSE(WasHandedOut(stamp, list)) << stamp;
}

TEST_F(AuthorityTest, AGuestDeletesOnlyItsOwnObjects) {
  for (const uint64_t stamp : {kOwn, kOlder, kOwn - kSkip, kOwn + kSkip}) {
    EXPECT_TRUE(As(StoreRole::kOwner).MayDeleteGarbage(stamp));
    EXPECT_EQ(As(StoreRole::kGuest).MayDeleteGarbage(stamp), stamp == kOwn) << stamp;
    EXPECT_EQ(As(StoreRole::kGuest).MayRemoveReplica(stamp), stamp == kOwn) << stamp;
    EXPECT_FALSE(As(StoreRole::kSuperseded).MayDeleteGarbage(stamp));
    EXPECT_FALSE(As(StoreRole::kUnknown).MayDeleteGarbage(stamp));
  }
}

TEST_F(AuthorityTest, AStateInDoubtDestroysNothing) {
  const auto destroys = [](const Authority& one) {
    return one.MayDeleteGarbage(kOwn) || one.MayDeleteOrphan(kOlder, 0) ||
           one.MayRemoveReplica(kOwn);
  };
  EXPECT_TRUE(destroys(As(StoreRole::kOwner)));
  EXPECT_FALSE(destroys(As(StoreRole::kOwner, /*present=*/false)));
  EXPECT_FALSE(destroys(As(StoreRole::kSuperseded)));
  using Kind = ns::ClusterMode::Kind;
  for (const Kind kind : {Kind::kSafeMode, Kind::kSuperseded, Kind::kPast}) {
    master_state_.cluster_mode.kind = kind;
    EXPECT_FALSE(destroys(As(StoreRole::kOwner)));
  }
}

TEST_F(AuthorityTest, NoReplicaWithBytesThatAFileLacksIsRemoved) {
  const struct {
    ns::BlockState known;
    uint64_t stamp;
    Disposal expected;
  } cases[] = {
      {{.open = true, .writers = "a"}, kOwn, {kKeep}},
      {{}, kOwn, {kRemove}},
      {{.forced_stamp = kOwn, .forced_bytes = 9}, kOwn, {kQuarantine}},
      {{.forced_stamp = kOwn, .forced_bytes = 10}, kOwn, {kRemove}},
      {{.forced_stamp = kOwn - 1, .forced_bytes = 9}, kOwn, {kRemove}},
      {{}, kOlder, {kQuarantine, true}},
      {{.block = {1, 5, 9, {1, 2, 9}}}, kOlder, {kQuarantine, true}},
      {{.block = {1, 5, 10, {1, 2, 10, 77}}}, kOlder, {kQuarantine, true}},
      {{.block = {1, 5, 10, {1, 2, 10}}}, kOlder, {kRemove}},
  };
  for (const auto& one : cases) {
    EXPECT_EQ(Dispose(StoreRole::kOwner, one.stamp, one.known), one.expected)
        << "case " << &one - cases;
  }
  const OpenBlock corrupt{.generation_stamp = kOwn, .corrupt = true};
  EXPECT_EQ(As(StoreRole::kOwner).Dispose(corrupt, {.forced_stamp = kOwn}, false).action,
            kQuarantine);
}

TEST_F(AuthorityTest, WhatAnotherStateMayNeedIsPreserved) {
  master_state_.cluster_mode.mirrored = true;
  EXPECT_EQ(Dispose(StoreRole::kOwner, kOwn, {}), (Disposal{kRemove, true}));
  EXPECT_EQ(Dispose(StoreRole::kGuest, kOlder, {}), Disposal{kKeep});
  EXPECT_EQ(Dispose(StoreRole::kGuest, kOlder, {}, /*needs_room=*/true),
            (Disposal{kQuarantine, true}));
}

TEST_F(AuthorityTest, TheReplicaOfASiblingIsNotCurrent) {
  EXPECT_TRUE(master_state_.IsCurrent(kOlder + 1, kOlder));
  EXPECT_TRUE(master_state_.IsCurrent(kOwn, kOlder));
  EXPECT_FALSE(master_state_.IsCurrent(kOwn + kSkip, kOwn));
}

}  // namespace
}  // namespace jfs::blocks
