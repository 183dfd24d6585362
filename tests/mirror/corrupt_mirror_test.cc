// Every kind of corruption to a mirror is named, and the load never ends with success.

#include <functional>
#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/concat.h"
#include "core/mirror/journal.h"
#include "core/mirror/loader.h"
#include "core/mirror/tablestore/rows/fence_row.h"
#include "core/mirror/tablestore/rows/tables.h"
#include "tests/mirror/recovering_cluster.h"
#include "tests/mirror/virtual_service.h"
#include "tests/mirror/written_mirror.h"

namespace jfs::mirror {
namespace {

using testing::HasSubstr;

constexpr Duration kLong = 3600 * kSecond;

// A mirror with data. After its checkpoint there are runs of one and of several parts.
struct Corrupt {
  VirtualService* service;
  const History& history;
  Fence fence;

  // The journal rows, in order.
  std::vector<JournalRow> Journal() {
    std::vector<JournalRow> rows;
    for (const ots::Row& row : service->ReadAll(kJournalTable, FenceKey())) {
      if (row.primary_key == FenceKey()) continue;
      const absl::StatusOr<JournalRow> decoded = DecodeJournalRow(row);
      EXPECT_TRUE(decoded.ok());
      rows.push_back(*decoded);
    }
    return rows;
  }
  void Put(const JournalRow& row) { ForceRow(kJournalTable, EncodeJournalRow(row), service); }
  void Delete(const JournalRow& row) {
    DeleteRow(kJournalTable, JournalKey(1, row.first, row.part), service);
  }
  // Writes a run of these entries. It replaces the run that began there.
  void PutRun(size_t begin, size_t end,
              const std::function<void(std::vector<std::string>*)>& spoil) {
    std::vector<std::string> rows;
    for (size_t i = begin; i < end; ++i) rows.push_back(history.entries()[i].bytes);
    JournalRow row{.first = history.entries()[begin].row.first,
                   .last = history.entries()[end - 1].row.last,
                   .parts = 1,
                   .lineage = fence.lineage};
    spoil(&rows);
    row.bytes = PackRun(rows);
    Put(row);
  }
  // The first entry that is not applied.
  size_t FirstInJournal() { return history.PlaceOf(fence.checkpoint); }
  // Replaces all runs after the checkpoint by one run, which `spoil` corrupts.
  void OneRun(const std::function<void(std::vector<std::string>*)>& spoil) {
    for (const JournalRow& row : Journal()) Delete(row);
    PutRun(FirstInJournal(), history.entries().size(), spoil);
  }
  ots::Row DataRowAt(size_t i) {
    const std::vector<ots::Row> rows = service->ReadAll(kDataTable, DataKey(""));
    EXPECT_GT(rows.size(), i);
    return rows[i];
  }
};

ots::Cell* CellOf(ots::Row* row, std::string_view name) {
  for (ots::Cell& cell : row->cells) {
    cell.timestamp.reset();
    if (cell.name == name) return &cell;
  }
  ADD_FAILURE() << "no cell " << name;
  return &row->cells.front();
}

ots::Row WithoutTimes(ots::Row row) {
  for (ots::Cell& cell : row.cells) cell.timestamp.reset();
  return row;
}

outbox::OutboxRow Decoded(const std::string& bytes) {
  outbox::OutboxRow row;
  EXPECT_TRUE(outbox::DecodeOutboxRow(bytes, &row));
  return row;
}

struct CorruptionCase {
  const char* name;
  std::function<void(Corrupt*)> spoil;
  std::vector<const char*> said;  // parts of the message
};

const CorruptionCase kCorruptions[] = {
    {"NoJournalTable",
     [](Corrupt* d) { d->service->Do(ots::DeleteTable(kJournalTable)); },
     {"there is no mirror", "jfs_journal does not exist", "namespace.ots.instance"}},
    {"NoFence",
     [](Corrupt* d) { DeleteRow(kJournalTable, FenceKey(), d->service); },
     {"there is no mirror", "has no fence", "namespace.ots.instance"}},
    {"NoDataTable",
     [](Corrupt* d) { d->service->Do(ots::DeleteTable(kDataTable)); },
     {"corrupt", "table jfs_data does not exist", "backup"}},
    {"FenceOfAnotherVersion",
     [](Corrupt* d) {
       ots::Row row = CreateFence(d->fence).row;
       CellOf(&row, "version")->value = ots::Value::Integer(77);
       ForceRow(kJournalTable, row, d->service);
     },
     {"version 77", "Recover with the version"}},
    {"FenceWithoutChain",
     [](Corrupt* d) {
       ots::Row row = CreateFence(d->fence).row;
       std::erase_if(row.cells, [](const ots::Cell& cell) { return cell.name == "chain"; });
       ForceRow(kJournalTable, row, d->service);
     },
     {"fence", "chain", "backup"}},
    {"FenceSaysMore",
     [](Corrupt* d) {
       ++d->fence.last;
       ForceFence(d->fence, d->service);
     },
     {"the journal ends at sequence", "jfs_journal", "backup"}},
    {"FenceHasAnotherChain",
     [](Corrupt* d) {
       d->fence.chain ^= 1;
       ForceFence(d->fence, d->service);
     },
     {"the chain is", "the fence says"}},
    {"FenceHasAnotherCheckpointChain",
     [](Corrupt* d) {
       d->fence.checkpoint_chain ^= 1;
       ForceFence(d->fence, d->service);
     },
     {"its chain begins with"}},
    {"FenceHasOtherTotals",
     [](Corrupt* d) {
       ++d->fence.carried.files;
       ForceFence(d->fence, d->service);
     },
     {"files", "and the fence"}},
    {"CheckpointInsideARun",
     [](Corrupt* d) {
       const History::Entry& entry = d->history.entries()[d->FirstInJournal()];
       d->OneRun([](std::vector<std::string>*) {});
       d->fence.checkpoint = entry.row.last;
       d->fence.checkpoint_chain = entry.chain;
       ForceFence(d->fence, d->service);
     },
     {"is missing"}},
    {"NothingInTheJournalButTheChainDiffers",
     [](Corrupt* d) {
       d->fence.checkpoint = d->fence.last;
       ForceFence(d->fence, d->service);
     },
     {"the chain at sequence", "the fence says"}},
    {"FirstJournalRowMissing",
     [](Corrupt* d) { d->Delete(d->Journal().front()); },
     {"is missing", "jfs_journal"}},
    {"JournalRowInTheMiddleMissing",
     [](Corrupt* d) {
       const std::vector<JournalRow> rows = d->Journal();
       d->Delete(rows[rows.size() / 2]);
     },
     {"is missing", "jfs_journal"}},
    {"LastJournalRowMissing",
     [](Corrupt* d) { d->Delete(d->Journal().back()); },
     {"is missing", "jfs_journal"}},
    {"OutboxRowMissing",
     [](Corrupt* d) { d->OneRun([](auto* rows) { rows->erase(rows->begin() + 3); }); },
     {"outbox row", "the one before it ended with"}},
    {"OutboxRowTwice",
     [](Corrupt* d) { d->OneRun([](auto* rows) { rows->insert(rows->begin() + 3, (*rows)[2]); }); },
     {"outbox row", "the one before it ended with"}},
    {"OutboxRowChanged",
     [](Corrupt* d) {
       d->OneRun([](auto* rows) {
         outbox::OutboxRow row = Decoded((*rows)[3]);
         row.changes[0].after = "something else";
         (*rows)[3] = outbox::EncodeOutboxRow(row);
       });
     },
     {"outbox row", "its chain begins with"}},
    {"LastOutboxRowChanged",
     [](Corrupt* d) {
       d->OneRun([](auto* rows) {
         outbox::OutboxRow row = Decoded(rows->back());
         row.changes[0].after = "something else";
         rows->back() = outbox::EncodeOutboxRow(row);
       });
     },
     {"the chain is", "the fence says"}},
    {"GarbageInARun",
     [](Corrupt* d) { d->OneRun([](auto* rows) { (*rows)[2] = "garbage"; }); },
     {"has no outbox row as its row 3"}},
    {"EmptyRun",
     [](Corrupt* d) { d->OneRun([](auto* rows) { rows->clear(); }); },
     {"ends before sequence"}},
    {"RunThatIsNoFrame",
     [](Corrupt* d) {
       JournalRow row = d->Journal().front();
       row.parts = 1;
       row.part = 0;
       row.bytes = "this is no zstd frame";
       d->Put(row);
     },
     {"the run that begins with row (first", "corrupt"}},
    {"RunWithAByteChanged",
     [](Corrupt* d) {
       JournalRow row = d->Journal().front();
       row.bytes[row.bytes.size() / 2] ^= 4;
       d->Put(row);
     },
     {"the run that begins with row (first"}},
    {"RunThatSaysItGoesFurther",
     [](Corrupt* d) {
       const std::vector<JournalRow> rows = d->Journal();
       JournalRow row = rows.front();
       if (row.parts > 1) {
         for (JournalRow part : rows) {
           if (part.first != row.first) break;
           ++part.last;
           d->Put(part);
         }
         return;
       }
       ++row.last;
       d->Put(row);
     },
     {"the run's last sequence is"}},
    {"PartsOfTwoRuns",
     [](Corrupt* d) {
       for (JournalRow row : d->Journal()) {
         if (row.part != 1) continue;
         ++row.last;
         d->Put(row);
         return;
       }
       FAIL() << "no run of several parts";
     },
     {"is of another run"}},
    {"RunOfALineageThatIsStillToCome",
     [](Corrupt* d) {
       for (JournalRow row : d->Journal()) {
         ++row.lineage;
         d->Put(row);
       }
     },
     {"says: lineage", "which the fence contradicts"}},
    {"DataRowOfAnotherMirror",
     [](Corrupt* d) {
       d->service->Do(ots::WriteRow(
           kDataTable, TableChange({.key = "spurious",
                                    .value = "x",
                                    .position = PositionOf(d->fence.lineage, d->fence.last + 1)})));
     },
     {"beyond the mirror's end", "belongs to another mirror"}},
    {"DataRowWithoutPosition",
     [](Corrupt* d) {
       ots::Row row = WithoutTimes(d->DataRowAt(4));
       std::erase_if(row.cells, [](const ots::Cell& cell) { return cell.name == "position"; });
       ForceRow(kDataTable, row, d->service);
     },
     {"jfs_data", "position"}},
    {"DataRowUnderAnotherHash",
     [](Corrupt* d) {
       ots::Row row = WithoutTimes(d->DataRowAt(4));
       row.primary_key[0].value = ots::Value::Integer(4711);
       ForceRow(kDataTable, row, d->service);
     },
     {"jfs_data", "hash", "4711"}},
};

struct CorruptMirror : testing::TestWithParam<CorruptionCase> {};
TEST_P(CorruptMirror, IsRefusedWithTheReason) {
  // The seeds give different runs and pages. Some mirrors are sealed already.
  for (uint64_t seed = 1; seed <= 6; ++seed) {
    SCOPED_TRACE(Concat("seed ", seed));
    History history(seed);
    history.GrowMany(60);
    ots_mock::EngineOptions pages;
    pages.max_scanned_rows = 5 + 100 * (seed % 2);
    VirtualService service(pages, seed);
    Corrupt corrupt{.service = &service,
                    .history = history,
                    .fence = WriteMirror(history, {.seed = seed, .applied_runs = 5}, &service)};
    if (seed % 3 == 0) corrupt.fence.state = FenceState::kSealed;
    // Remove rows after the end, so that the last row of the journal belongs to the mirror.
    DeleteRow(kJournalTable, JournalKey(1, history.last() + 1, 0), &service);
    corrupt.fence.parts = 0;
    ForceFence(corrupt.fence, &service);
    // Remove parts of earlier attempts, because they may be missing without corruption.
    for (const JournalRow& row : corrupt.Journal()) {
      if (row.bytes == "of a run that was given up") corrupt.Delete(row);
    }
    GetParam().spoil(&corrupt);

    LoadLimits limits;
    limits.chunk_rows = 7;
    RecoveringCluster cluster({.limits = limits, .seed = seed}, &service);
    cluster.Start();
    cluster.RunFor(kLong);
    EXPECT_NE(cluster.cursor(), Loader::kEnd);
    ASSERT_TRUE(cluster.failed().has_value());
    EXPECT_EQ(cluster.status().phase, LoadPhase::kFailed);
    EXPECT_EQ(cluster.status().failure, *cluster.failed());
    for (const char* part : GetParam().said) EXPECT_THAT(*cluster.failed(), HasSubstr(part));
    EXPECT_THAT(*cluster.failed(), testing::Not(HasSubstr("claimed")));
  }
}
INSTANTIATE_TEST_SUITE_P(All, CorruptMirror, testing::ValuesIn(kCorruptions),
                         [](const auto& info) { return std::string(info.param.name); });

TEST(CorruptMirrorTest, ARunLongerThanAllowedIsNotUnpacked) {
  History history(3, 2000);
  history.Grow(800);
  VirtualService service;
  WriteMirror(history, {.applied_runs = 0, .part_bytes = 1'000'000}, &service);
  LoadLimits limits;
  limits.max_run_bytes = 5000;
  RecoveringCluster cluster({.limits = limits}, &service);
  cluster.Start();
  cluster.RunFor(kLong);
  ASSERT_TRUE(cluster.failed().has_value());
  EXPECT_THAT(*cluster.failed(), HasSubstr("5000"));
}

}  // namespace
}  // namespace jfs::mirror
