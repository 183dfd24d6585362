#include "core/ns/recovery/journal_replayer.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "core/base/random.h"
#include "core/kv/memory_store.h"
#include "core/ns/rows/keys.h"
#include "core/ns/rows/records.h"
#include "core/ns/testing/random_commands.h"
#include "core/ns/testing/test_world.h"
#include "core/outbox/outbox_row.h"

namespace jfs::ns {
namespace {

constexpr SetMirror kWhole{.on = true, .whole = true};

// Returns what is the same on all masters: all rows but those of the outbox.
kv::MemoryStore::Map SharedRows(const kv::MemoryStore& store) {
  kv::MemoryStore::Map rows;
  for (const auto& [key, value] : store.contents()) {
    const bool own = key[0] == static_cast<char>(Prefix::kOutbox) ||
                     key == MetaKey(MetaRow::kMirror) || key == MetaKey(MetaRow::kStateHash) ||
                     key == kSummaryKey;
    if (!own) rows.emplace(key, value);
  }
  return rows;
}

// A master, and a replica that gets its outbox rows.
class JournalReplayerTest : public testing::Test {
 protected:
  JournalReplayerTest() : master_(kWhole), replayer_(*JournalReplayer::Open(store_)) {}

  struct Row {
    outbox::OutboxRow row;
    uint64_t chain = 0;  // after it
  };
  // Returns the outbox rows after `last`.
  std::vector<Row> RowsAfter(uint64_t last) const {
    std::vector<Row> rows;
    for (const auto& [key, value] : master_.store().contents()) {
      uint64_t at = 0;
      if (!ParseOutboxKey(key, &at) || at <= last) continue;
      Row& row = rows.emplace_back();
      EXPECT_TRUE(outbox::DecodeOutboxRow(value, &row.row));
      row.chain = outbox::NextChain(row.row.previous_chain, value);
    }
    return rows;
  }
  void Follow() {
    kv::WriteBatch batch;
    for (const Row& next : RowsAfter(replayer_.last())) {
      ASSERT_EQ(replayer_.Apply(store_, next.row, next.chain, &batch), absl::OkStatus());
    }
    ASSERT_TRUE(store_.Write(batch).ok());
    EXPECT_EQ(replayer_.last(), master_.ns().position().sequence());
  }
  std::string Findings() const {
    std::string all;
    const std::vector<std::string> findings = Fsck(store_).value();
    for (const std::string& finding : findings) all += finding + "\n";
    return all;
  }

  TestWorld master_;
  kv::MemoryStore store_;
  JournalReplayer replayer_;
};

TEST_F(JournalReplayerTest, IsTheSameStateAfterEveryRow) {
  Random random(1);
  SetLimits limits;
  limits.retry_cache_millis = 20'000;
  master_.Run(limits);
  Known known;
  uint64_t remembered = 0;
  for (int step = 0; step < 500; ++step) {
    const CommandBatch batch =
        RandomBatch(&random, &known, 1'000'000 + random.Below(5000), random.Between(1, 4));
    const std::vector<Reply> replies = master_.Run(batch);
    for (size_t i = 0; i < replies.size(); ++i) {
      Note(batch.commands[i].operation, replies[i], &known);
    }
    if (random.Chance(1, 4)) master_.Run(MirrorProgress{replayer_.last()});
    if (random.Chance(1, 3)) continue;
    Follow();
    if (random.Chance(1, 5)) replayer_ = *JournalReplayer::Open(store_);
    ASSERT_EQ(SharedRows(store_), SharedRows(master_.store()));
    remembered += master_.ns().retry_cache().rows;
    if (step % 20 == 0) {
      ASSERT_EQ(Findings(), "");
    }
  }
  EXPECT_GT(remembered, 1000u) << "the commands remember nothing";
}

TEST_F(JournalReplayerTest, StopsAtTheFinalizationOfALaterRelease) {
  const auto apply = [&](uint64_t version) {
    Row first = RowsAfter(0).at(0);
    for (outbox::RowValue& row : first.row.others) {
      if (row.key == MetaKey(MetaRow::kSchema))
        row.value = EncodeRecord(SchemaRecord{.feature_level = version});
    }
    kv::WriteBatch batch;
    return JournalReplayer::Open(store_)->Apply(store_, first.row, first.chain, &batch);
  };
  EXPECT_EQ(apply(kFeatureLevel040 - 1), absl::OkStatus());
  EXPECT_EQ(apply(kNewestVersion), absl::OkStatus());
  EXPECT_TRUE(absl::IsFailedPrecondition(apply(kNewestVersion + 1)));
}

TEST_F(JournalReplayerTest, AnotherMasterGoesOnWithIt) {
  const CallId call{"client", 7};
  const Reply made = master_.Run(Mkdirs{"/d"}, Superuser(), call);
  const Reply stamps = master_.Run(ReserveStamps{100});
  Follow();
  TestWorld next{TestWorld::Empty()};
  ASSERT_TRUE(next.store().Write(kv::WriteBatch()).ok());
  next.store() = kv::MemoryStore(store_.contents());
  next.Reopen();
  next.index = 1'000'000;
  EXPECT_EQ(next.Findings(), "");
  EXPECT_EQ(next.Run(Mkdirs{"/d"}, Superuser(), call), made) << "the first answer";
  const uint64_t first = std::get<NewStamps>(stamps.value).first;
  EXPECT_EQ(std::get<NewStamps>(next.Run(ReserveStamps{1}).value).first, first + 100);
}

// A master that has led has rows of its own outbox.
TEST_F(JournalReplayerTest, TheMasterOfYesterdayFollowsTheOneOfToday) {
  master_.Make("/a/ /b/");
  store_ = kv::MemoryStore(master_.store().contents());
  replayer_ = *JournalReplayer::Open(store_);
  master_.Make("/c/");
  Follow();
  EXPECT_EQ(SharedRows(store_), SharedRows(master_.store()));
  EXPECT_EQ(Findings(), "");
}

TEST_F(JournalReplayerTest, TheJournalCannotBeGivenUp) {
  for (const Operation& operation : {Operation(DisableMirror{}), Operation(BeginBackfill{})}) {
    EXPECT_EQ(master_.Run(operation).code, Code::kNotSupportedYet);
  }
  master_.Make("/a/");
  Follow();
  EXPECT_EQ(Findings(), "");
}

TEST_F(JournalReplayerTest, WhatDoesNotFollowChangesNothing) {
  master_.Make("/a/ /b/");
  const std::vector<Row> rows = RowsAfter(0);
  ASSERT_EQ(rows.size(), 4u);
  kv::WriteBatch batch;
  const auto apply = [&](const outbox::OutboxRow& row) {
    return replayer_.Apply(store_, row, rows[0].chain, &batch);
  };
  EXPECT_TRUE(absl::IsDataLoss(apply(rows[1].row)));
  outbox::OutboxRow of_a_mirror = rows[0].row;
  of_a_mirror.others.clear();
  EXPECT_TRUE(absl::IsDataLoss(apply(of_a_mirror)));
  EXPECT_TRUE(batch.empty());
  EXPECT_EQ(apply(rows[0].row), absl::OkStatus());
  EXPECT_TRUE(absl::IsDataLoss(apply(rows[0].row)));

  const TestWorld other(SetMirror{.on = true});
  EXPECT_TRUE(absl::IsFailedPrecondition(JournalReplayer::Open(other.store()).status()));
}

}  // namespace
}  // namespace jfs::ns
