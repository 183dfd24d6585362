#include "tests/mirror/written_mirror.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/mirror/tablestore/rows/fence_row.h"

namespace jfs::mirror {

Fence WriteMirror(const History& history, const MirrorShape& shape, VirtualService* service) {
  for (const ots::TableDefinition& table : TableDefinitions()) service->Do(ots::CreateTable(table));
  Random random(Mix64(shape.seed));
  const std::vector<History::Entry>& entries = history.entries();
  // The ends of the runs, as numbers of entries.
  std::vector<size_t> ends;
  for (size_t at = 0; at < entries.size();) {
    at = std::min<size_t>(entries.size(), at + random.Between(1, shape.run_entries));
    ends.push_back(at);
  }
  const size_t applied_runs = std::min(shape.applied_runs, ends.size());
  const size_t applied = applied_runs == 0 ? 0 : ends[applied_runs - 1];

  Fence fence;
  fence.revision = 20 + 3 * ends.size();
  fence.cluster = shape.cluster;
  fence.lineage = shape.lineage;
  fence.term = shape.term;
  fence.last = history.last();
  fence.chain = history.chain();
  fence.carried = history.carried();
  if (applied > 0) {
    fence.checkpoint = entries[applied - 1].row.last;
    fence.checkpoint_chain = entries[applied - 1].chain;
  }
  service->Do(ots::WriteRow(kJournalTable, CreateFence(fence)));

  size_t begin = 0;
  for (size_t run = 0; run < ends.size(); begin = ends[run], ++run) {
    if (run < applied_runs && !shape.keep_applied_runs) continue;
    std::vector<std::string> rows;
    for (size_t i = begin; i < ends[run]; ++i) rows.push_back(entries[i].bytes);
    const std::string packed = PackRun(rows);
    const std::vector<std::string_view> parts = CutIntoParts(packed, shape.part_bytes);
    JournalRow row{.first = entries[begin].row.first,
                   .last = entries[ends[run] - 1].row.last,
                   .parts = parts.size(),
                   .lineage = shape.lineage};
    if (random.Chance(1, 3)) {
      JournalRow earlier = row;
      earlier.last += 10;
      earlier.parts += 2;
      for (earlier.part = 0; earlier.part < earlier.parts; ++earlier.part) {
        earlier.bytes = "of a run that was given up";
        ForceRow(kJournalTable, EncodeJournalRow(earlier), service);
      }
    }
    for (row.part = 0; row.part < row.parts; ++row.part) {
      row.bytes = std::string(parts[row.part]);
      ForceRow(kJournalTable, EncodeJournalRow(row), service);
    }
  }
  // An unfinished run after the mirror's end.
  if (random.Chance(1, 2)) {
    const JournalRow row{.first = fence.last + 1,
                         .last = fence.last + 4,
                         .part = 0,
                         .parts = 2,
                         .lineage = shape.lineage,
                         .bytes = "half a run"};
    ForceRow(kJournalTable, EncodeJournalRow(row), service);
    fence.parts = 1;
    ForceFence(fence, service);
  }

  for (size_t i = 0; i < entries.size(); ++i) {
    for (const outbox::RowChange& change : entries[i].row.changes) {
      if (i >= applied && !random.Chance(1, 4)) continue;
      const DataRow data{.key = change.key,
                         .value = change.after,
                         .position = PositionOf(shape.lineage, entries[i].row.last)};
      service->Do(ots::WriteRow(kDataTable, TableChange(data)));
    }
  }
  return fence;
}

Fence ReadFence(VirtualService* service) {
  const auto row = ots::ReadGetRow(service->Do(ots::GetRow(kJournalTable, FenceKey())));
  CHECK(row.ok() && row->has_value()) << "no fence";
  const absl::StatusOr<Fence> fence = DecodeFence(**row);
  CHECK(fence.ok()) << fence.status().ToString();
  return *fence;
}

void ForceFence(const Fence& fence, VirtualService* service) {
  ForceRow(kJournalTable, CreateFence(fence).row, service);
}

void ForceRow(std::string_view table, const ots::Row& row, VirtualService* service) {
  service->Do(ots::WriteRow(table, {.kind = ots::RowChange::Kind::kPut, .row = row}));
}

void DeleteRow(std::string_view table, const ots::PrimaryKey& key, VirtualService* service) {
  service->Do(
      ots::WriteRow(table, {.kind = ots::RowChange::Kind::kDelete, .row = {.primary_key = key}}));
}

}  // namespace jfs::mirror
