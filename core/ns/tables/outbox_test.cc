#include "core/ns/tables/outbox.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/ns/rows/keys.h"
#include "core/ns/rows/mirror_record.h"
#include "core/ns/testing/test_world.h"
#include "core/outbox/outbox_row.h"

namespace jfs::ns {
namespace {

std::vector<uint64_t> SequencesKept(TestWorld* world) {
  std::vector<uint64_t> kept;
  for (const auto& [key, value] : world->store().contents()) {
    uint64_t last = 0;
    if (ParseOutboxKey(key, &last)) kept.push_back(last);
  }
  return kept;
}

TEST(OutboxTest, NothingIsKeptWithoutAMirror) {
  TestWorld undecided;
  undecided.Make("/d/ /d/f");
  EXPECT_EQ(undecided.ns().mirror().record.state, MirrorState::kUndecided);
  TestWorld off(SetMirror{.on = false});
  off.Make("/d/ /d/f");
  EXPECT_EQ(off.ns().mirror().record.state, MirrorState::kOff);
  EXPECT_EQ(SequencesKept(&undecided), std::vector<uint64_t>());
  EXPECT_EQ(SequencesKept(&off), std::vector<uint64_t>());
}

TEST(OutboxTest, TheFirstDecisionStays) {
  TestWorld late;  // its root exists already, and the mirror would lack that
  late.Run(SetMirror{.on = true});
  EXPECT_EQ(late.ns().mirror().record.state, MirrorState::kOff);
  TestWorld off(SetMirror{.on = false});
  off.Run(SetMirror{.on = true});
  EXPECT_EQ(off.ns().mirror().record.state, MirrorState::kOff);
  TestWorld on(SetMirror{.on = true, .outbox_bytes = 1000});
  on.Run(SetMirror{.on = false});
  EXPECT_EQ(on.ns().mirror().record.state, MirrorState::kOn);
  EXPECT_EQ(on.ns().mirror().record.cap_bytes, 1000u);
  on.Run(SetMirror{.on = true, .outbox_bytes = 5000});
  EXPECT_EQ(on.ns().mirror().record.cap_bytes, 5000u);
  on.Reopen();
  EXPECT_EQ(on.ns().mirror().record.state, MirrorState::kOn);
  EXPECT_EQ(on.Findings(), "");
}

TEST(OutboxTest, OneRowAnEntryAndNoneForWhatChangesNothing) {
  TestWorld world(SetMirror{.on = true});
  EXPECT_EQ(SequencesKept(&world), std::vector<uint64_t>({1}));  // the namespace itself
  CommandBatch batch;
  batch.wall = WallMillis(world.wall);
  for (const char* path : {"/a", "/b", "/c"}) {
    batch.commands.push_back({1, Superuser(), {}, Mkdirs{path}});
  }
  world.Run(batch);
  EXPECT_EQ(SequencesKept(&world), std::vector<uint64_t>({1, 4}));
  world.Run(Mkdirs{"/a"});                                // exists already
  world.Run(Delete{"/nowhere"});                          // does not exist
  world.Run(Mkdirs{"/d"}, User("alice"), {"client", 1});  // not allowed, remembered
  world.Run(Advance{});
  world.Run(SetSafeMode{true});
  world.Run(SetSafeMode{false});
  EXPECT_EQ(SequencesKept(&world), std::vector<uint64_t>({1, 4}));
  EXPECT_EQ(world.Findings(), "");
}

TEST(OutboxTest, WhatTheMirrorHasGoesAFewRowsAtATime) {
  TestWorld world(SetMirror{.on = true});
  for (int i = 0; i < 200; ++i) world.Make("/d" + std::to_string(i) + "/");
  EXPECT_EQ(SequencesKept(&world).size(), 201u);
  world.Run(MirrorProgress{150});
  EXPECT_TRUE(world.ns().mirror().trim_pending);
  EXPECT_EQ(SequencesKept(&world).front(), static_cast<uint64_t>(Outbox::kTrimRows) + 1);
  EXPECT_EQ(world.Findings(), "");
  world.Run(MirrorProgress{100});  // late: the position never goes back
  EXPECT_EQ(world.ns().mirror().record.mirrored, 150u);
  world.Run(Advance{});
  EXPECT_FALSE(world.ns().mirror().trim_pending);
  EXPECT_EQ(SequencesKept(&world).front(), 151u);
  world.Run(MirrorProgress{1'000'000});  // more than there is
  EXPECT_EQ(world.ns().mirror().record.mirrored, 201u);
  EXPECT_EQ(SequencesKept(&world), std::vector<uint64_t>());
  EXPECT_EQ(world.ns().mirror().outbox_bytes, 0u);
  EXPECT_EQ(world.Findings(), "");
  world.Make("/more/");
  EXPECT_EQ(SequencesKept(&world), std::vector<uint64_t>({202}));
  EXPECT_EQ(world.Findings(), "");
}

TEST(OutboxTest, OverTheCapTheMirrorIsStaleForGood) {
  TestWorld world(SetMirror{.on = true, .outbox_bytes = 20'000});
  int made = 0;
  while (world.ns().mirror().record.state == MirrorState::kOn) {
    ASSERT_LT(made, 1000);
    world.Make("/d" + std::to_string(made++) + "/");
  }
  EXPECT_GT(made, 20);
  const MirrorRecord stale = world.ns().mirror().record;
  EXPECT_EQ(stale.state, MirrorState::kStale);
  EXPECT_EQ(stale.last + 1, world.ns().position().sequence());
  world.Reopen();
  world.Make("/more/");
  world.Run(MirrorProgress{stale.last});
  EXPECT_EQ(world.ns().mirror().record, stale);
  EXPECT_EQ(SequencesKept(&world).size(), stale.last);
  world.Run(DisableMirror{});
  while (world.ns().mirror().trim_pending) world.Run(Advance{});
  EXPECT_EQ(SequencesKept(&world), std::vector<uint64_t>());
  EXPECT_EQ(world.Findings(), "");
}

TEST(OutboxTest, ACapBelowTheBacklogIsNoCorruption) {
  TestWorld world(SetMirror{.on = true, .outbox_bytes = 20'000});
  world.Make("/d/");
  world.Run(SetMirror{.on = true, .outbox_bytes = 1});
  ASSERT_GT(world.ns().mirror().outbox_bytes, 1u);
  EXPECT_EQ(world.Findings(), "");
}

// An entry removes a fixed number of rows, but can add one of any size. So rows that the mirror has
// can fill the outbox when entries are large.
TEST(OutboxTest, RowsThatTheMirrorHasDoNotCountAgainstTheCap) {
  constexpr uint64_t kCap = 100'000;
  TestWorld world(SetMirror{.on = true, .outbox_bytes = kCap});
  int made = 0;
  const auto fill = [&] {
    while (world.ns().mirror().outbox_bytes < kCap - 5'000) {
      world.Make("/d" + std::to_string(made++) + "/");
    }
  };
  fill();
  ASSERT_GT(SequencesKept(&world).size(), 150u);
  for (const bool reopened : {false, true}) {
    SCOPED_TRACE(reopened);
    CommandBatch batch;
    batch.wall = WallMillis(world.wall);
    batch.commands.push_back({1, Superuser(), {}, MirrorProgress{world.ns().mirror().record.last}});
    for (int i = 0; i < 100; ++i) {
      batch.commands.push_back({1, Superuser(), {}, Mkdirs{"/more" + std::to_string(made++)}});
    }
    ASSERT_GT(world.ns().mirror().outbox_bytes, kCap - 5'000);
    world.Run(batch);
    ASSERT_EQ(world.ns().mirror().record.state, MirrorState::kOn);
    EXPECT_LE(world.ns().mirror().outbox_bytes, kCap);
    EXPECT_EQ(SequencesKept(&world).back(), world.ns().mirror().record.last);
    EXPECT_EQ(world.Findings(), "");
    world.Reopen();
    EXPECT_EQ(world.Findings(), "");
    fill();
  }
}

TEST(OutboxTest, WhatTheMirrorLacksIsNeverDroppedForTheCap) {
  TestWorld world(SetMirror{.on = true, .outbox_bytes = 20'000});
  while (world.ns().mirror().outbox_bytes < 15'000) {
    world.Make("/d" + std::to_string(world.ns().mirror().record.last) + "/");
  }
  ASSERT_EQ(world.ns().mirror().record.state, MirrorState::kOn);
  CommandBatch batch;
  batch.wall = WallMillis(world.wall);
  batch.commands.push_back({1, Superuser(), {}, MirrorProgress{5}});
  for (int i = 0; i < 100; ++i) {
    batch.commands.push_back({1, Superuser(), {}, Mkdirs{"/more" + std::to_string(i)}});
  }
  world.Run(batch);
  EXPECT_EQ(world.ns().mirror().record.state, MirrorState::kStale);
  EXPECT_EQ(world.ns().mirror().record.mirrored, 5u);
  EXPECT_EQ(world.Findings(), "");
}

TEST(OutboxTest, OnlyTheSuperuserGivesItUp) {
  TestWorld world(SetMirror{.on = true});
  EXPECT_EQ(world.Run(DisableMirror{}, User("alice")).code, Code::kSuperuserRequired);
  EXPECT_EQ(world.ns().mirror().record.state, MirrorState::kOn);
  EXPECT_EQ(world.Run(DisableMirror{}).code, Code::kOk);
  EXPECT_EQ(world.ns().mirror().record.state, MirrorState::kOff);
  world.Make("/d/");
  EXPECT_EQ(SequencesKept(&world), std::vector<uint64_t>());
  world.Run(SetMirror{.on = true});
  EXPECT_EQ(world.ns().mirror().record.state, MirrorState::kOff);
  EXPECT_EQ(world.Findings(), "");
}

// ---- Backfill ----

std::vector<outbox::OutboxRow> RowsFrom(TestWorld* world, uint64_t first) {
  std::vector<outbox::OutboxRow> rows;
  for (const auto& [key, value] : world->store().contents()) {
    uint64_t last = 0;
    if (!ParseOutboxKey(key, &last) || last < first) continue;
    EXPECT_TRUE(outbox::DecodeOutboxRow(value, &rows.emplace_back()));
  }
  return rows;
}

TEST(OutboxTest, ABackfillRecordsFromItsOwnMutationOn) {
  TestWorld world(SetMirror{.on = false});
  world.Make("/d/ /d/f");
  EXPECT_EQ(world.Run(BeginBackfill{}, User("alice")).code, Code::kSuperuserRequired);
  const uint64_t before = world.ns().position().sequence();
  ASSERT_EQ(world.Run(BeginBackfill{.outbox_bytes = 1 << 20, .replaces = "c2"}).code, Code::kOk);
  const MirrorRecord begun = world.ns().mirror().record;
  EXPECT_EQ(begun, (MirrorRecord{.state = MirrorState::kFilling,
                                 .cap_bytes = 1 << 20,
                                 .mirrored = before,
                                 .last = before + 1,
                                 .chain = begun.chain,
                                 .begins = before + 1,
                                 .new_inodes = begun.new_inodes,
                                 .replaces = "c2"}));
  world.Make("/d/e/");
  world.Reopen();
  const std::vector<outbox::OutboxRow> rows = RowsFrom(&world, 0);
  ASSERT_EQ(rows.size(), 2u);
  EXPECT_EQ(rows[0].first, before + 1);
  EXPECT_EQ(rows[0].previous_chain, 0u);
  EXPECT_EQ(rows[0].files, 1u) << "the totals of the whole tree";
  EXPECT_TRUE(rows[0].changes.empty());
  EXPECT_EQ(world.Findings(), "");

  // The rows of the new directory /d/e are in the outbox. Its entry is one of the old directory.
  std::vector<std::string> keys;
  const absl::Status visited =
      VisitMirroredRows(world.store(), "", begun.new_inodes, [&](std::string_view key, auto) {
        keys.emplace_back(key);
        return true;
      });
  ASSERT_TRUE(visited.ok()) << visited;
  const auto has = [&](const std::string& key) {
    return std::find(keys.begin(), keys.end(), key) != keys.end();
  };
  EXPECT_FALSE(has(DirectoryKey(begun.new_inodes)));
  EXPECT_TRUE(has(DirectoryKey(begun.new_inodes - 2))) << "/d";
  EXPECT_TRUE(has(EntryKey(begun.new_inodes - 2, "e")));

  world.Run(FinishBackfill{before});  // of an earlier one
  EXPECT_EQ(world.ns().mirror().record.state, MirrorState::kFilling);
  world.Run(FinishBackfill{before + 1});
  EXPECT_EQ(world.ns().mirror().record.state, MirrorState::kOn);
  world.Reopen();
  EXPECT_EQ(world.ns().mirror().record.begins, before + 1);
  EXPECT_EQ(world.Findings(), "");
}

TEST(OutboxTest, ABackfillInTheMiddleOfAnEntryBeginsARowOfItsOwn) {
  for (const bool on : {false, true}) {
    SCOPED_TRACE(on);
    TestWorld world(SetMirror{.on = on});
    CommandBatch batch;
    batch.wall = WallMillis(world.wall);
    batch.commands.push_back({1, Superuser(), {}, Mkdirs{"/before"}});
    batch.commands.push_back({1, Superuser(), {}, BeginBackfill{}});
    batch.commands.push_back({1, Superuser(), {}, Mkdirs{"/after"}});
    const uint64_t sequence = world.ns().position().sequence();
    world.Run(batch);
    const std::vector<outbox::OutboxRow> rows = RowsFrom(&world, sequence + 1);
    ASSERT_EQ(rows.size(), 1u);
    EXPECT_EQ(rows[0].first, sequence + 2);
    EXPECT_EQ(rows[0].last, sequence + 3);
    EXPECT_EQ(world.Findings(), "");
    world.Make("/more/");
    while (world.ns().mirror().trim_pending) world.Run(Advance{});
    EXPECT_EQ(SequencesKept(&world), (std::vector<uint64_t>{sequence + 3, sequence + 4}));
    EXPECT_EQ(world.Findings(), "");
  }
}

TEST(OutboxTest, ALeaderBeginsABackfillByItselfOnlyForAStaleMirror) {
  TestWorld undecided;
  undecided.Run(BeginBackfill{});
  EXPECT_EQ(undecided.ns().mirror().record.state, MirrorState::kUndecided);
  TestWorld world(SetMirror{.on = true, .outbox_bytes = 4000});
  world.Run(BeginBackfill{.only_if_stale = true});
  EXPECT_EQ(world.ns().mirror().record.state, MirrorState::kOn);
  for (int i = 0; world.ns().mirror().record.state == MirrorState::kOn; ++i) {
    world.Make("/d" + std::to_string(i) + "/");
  }
  world.Run(BeginBackfill{.outbox_bytes = 8000, .only_if_stale = true});
  const MirrorRecord begun = world.ns().mirror().record;
  EXPECT_EQ(begun.state, MirrorState::kFilling);
  EXPECT_EQ(begun.cap_bytes, 8000u);
  EXPECT_EQ(world.Findings(), "");
  EXPECT_EQ(begun.before, 0u);
  world.Run(BeginBackfill{.only_if_stale = true});
  EXPECT_EQ(world.ns().mirror().record.begins, begun.begins) << "the proposal came twice";
  EXPECT_EQ(world.Findings(), "");
}

// Until a backfill is complete, a recovery gets the mirror from before.
TEST(OutboxTest, ABackfillThatEndsEarlyLeavesTheOldMirror) {
  TestWorld world(SetMirror{.on = true, .outbox_bytes = 1 << 20});
  world.Make("/a/ /b/ /c/");
  world.Run(MirrorProgress{2});
  world.Run(BeginBackfill{.outbox_bytes = 3000});
  EXPECT_EQ(world.ns().mirror().record.before, 2u);
  world.Run(BeginBackfill{.outbox_bytes = 3000});
  EXPECT_EQ(world.ns().mirror().record.before, 2u);
  world.Run(MirrorProgress{world.ns().position().sequence()});
  for (int i = 0; world.ns().mirror().record.state == MirrorState::kFilling; ++i) {
    world.Make("/d" + std::to_string(i) + "/");
  }
  EXPECT_EQ(world.ns().mirror().record.state, MirrorState::kStale);
  EXPECT_EQ(world.ns().mirror().record.mirrored, 2u);
}

}  // namespace
}  // namespace jfs::ns
