#include "core/mirror/bucket/bucket_inspector.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <variant>

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/mirror/bucket/bucket_ledger.h"
#include "core/mirror/bucket/layout.h"
#include "core/mirror/bucket/slot_reader.h"
#include "core/mirror/bucket/sorted_table.h"

namespace jfs::mirror {
namespace {

constexpr size_t kInspectedSlotsAtOnce = 32;

// An object that a fence names must exist.
absl::Status MissingIsLost(const absl::Status& status) {
  return absl::IsNotFound(status) ? absl::DataLossError(status.message()) : status;
}

// Returns the spans of the fence, with the retained slots that lead up to them.
std::vector<SlotSpan> RetainedSpans(const Fence& fence) {
  const uint64_t oldest = std::max({fence.slot.floor.keep_from, fence.slot.branched, fence.copy});
  std::vector<SlotSpan> spans = fence.spans;
  if (spans.empty()) spans.push_back({oldest, fence.revision, fence.last});
  spans.front().begin = std::min(spans.front().begin, oldest);
  return spans;
}

}  // namespace

absl::StatusOr<Fence> BucketInspector::ReadFence() {
  BucketLedger ledger({}, 0);
  Ledger::Step step = ledger.Read();
  while (const auto* call = std::get_if<Ledger::NextCall>(&step)) {
    step = ledger.Continue({}, ask_({std::get<ObjectRequest>(call->request)}).front());
  }
  const auto& read = std::get<Ledger::Result>(step);
  if (read.kind == Ledger::Result::Kind::kBroken) return absl::DataLossError(read.problem);
  if (read.kind != Ledger::Result::Kind::kDone) return absl::UnavailableError(read.problem);
  if (!read.fence.has_value())
    return absl::NotFoundError(Concat("there is no mirror in ", read.problem));
  return *read.fence;
}

absl::Status BucketInspector::ScanJournal(const Fence& fence, uint64_t first, VisitRun visit) {
  if (first > fence.last) return absl::OkStatus();
  uint64_t from = 0;
  if (first == fence.checkpoint + 1) {
    from = fence.spans.front().begin;
  } else if (const auto known = revisions_.upper_bound(first); known != revisions_.begin()) {
    from = std::prev(known)->second;
  }
  SlotReader slots(fence.slot.mirror, RetainedSpans(fence), from, kInspectedSlotsAtOnce);
  while (!slots.finished()) {
    const absl::StatusOr<std::optional<SlotReader::Run>> slot = slots.Take();
    JFS_RETURN_IF_ERROR(MissingIsLost(slot.status()));
    if (!slot->has_value()) {
      std::vector<uint64_t> tags;
      std::vector<ObjectRequest> requests;
      while (std::optional<ChunkReader::Read> read = slots.NextRead()) {
        tags.push_back(read->tag);
        requests.push_back(std::get<ObjectRequest>(std::move(read->request)));
      }
      const std::vector<ObjectOutcome> outcomes = ask_(requests);
      for (size_t i = 0; i < tags.size(); ++i) JFS_RETURN_IF_ERROR(slots.Add(tags[i], outcomes[i]));
      continue;
    }
    if ((*slot)->last < first) continue;
    outbox::OutboxRow row;
    (void)outbox::DecodeOutboxRow((*slot)->rows.front(), &row);
    JournalRun run{first != 0 ? first : row.first, (*slot)->last, row.previous_chain,
                   (*slot)->lineage};
    const absl::Status decoded = DecodeRun((*slot)->rows, run.first, &run.chain, &run.rows);
    if (!decoded.ok())
      return absl::DataLossError(Concat(SlotName((*slot)->revision), ": ", MessageOf(decoded)));
    first = run.last + 1;
    revisions_[run.first] = (*slot)->revision;
    revisions_[first] = (*slot)->revision + 1;
    JFS_RETURN_IF_ERROR(visit(run));
  }
  return absl::OkStatus();
}

absl::Status BucketInspector::ReadManifest(const Fence& fence) {
  if (fence.manifest == manifest_id_) return absl::OkStatus();
  absl::StatusOr<Manifest> manifest = Manifest();
  if (fence.manifest.writer != 0) {
    manifest = ManifestOf(fence.manifest, ask_({ReadObject(ManifestName(fence.manifest))}).front());
  }
  JFS_RETURN_IF_ERROR(MissingIsLost(manifest.status()));
  manifest_id_ = fence.manifest;
  manifest_ = *std::move(manifest);
  return absl::OkStatus();
}

absl::Status BucketInspector::ScanTable(const TableRef& table, VisitRows visit) {
  const std::string name = TableName(table.id);
  if (table.id != table_id_) {
    ObjectOutcome read = std::move(ask_({ReadObject(name)}).front());
    JFS_RETURN_IF_ERROR(MissingIsLost(CheckObject(name, table.id, read)));
    table_id_ = table.id;
    table_ = std::move(read.body);
  }
  for (BlockReader blocks(table_); !blocks.finished();) {
    absl::StatusOr<std::vector<StateRow>> block = blocks.Next();
    if (!block.ok()) return absl::DataLossError(Concat(name, ": ", MessageOf(block.status())));
    std::vector<DataRow> rows;
    // No row is newer than a fence that names its table.
    for (StateRow& row : *block)
      rows.push_back({std::move(row.key), std::move(row.value), /*position=*/0});
    JFS_RETURN_IF_ERROR(visit(std::move(rows)));
  }
  return absl::OkStatus();
}

absl::StatusOr<DataRow> BucketInspector::ReadBaseRow(const Fence& fence, const std::string& key) {
  DataRow found{.key = key};
  absl::Status status = ReadManifest(fence);
  if (status.ok() && !manifest_.tables.empty()) {
    status = ScanTable(manifest_.tables[manifest_.Find(key)], [&](std::vector<DataRow> rows) {
      const auto row = std::ranges::find(rows, key, &DataRow::key);
      if (row != rows.end()) found = std::move(*row);
      return absl::OkStatus();
    });
  }
  if (absl::IsDataLoss(status)) return absl::AbortedError(status.message());
  if (!status.ok()) return status;
  return found;
}

absl::Status BucketInspector::ScanBase(const Fence& fence, VisitRows visit) {
  JFS_RETURN_IF_ERROR(ReadManifest(fence));
  for (const TableRef& table : manifest_.tables) {
    std::vector<DataRow> all;
    JFS_RETURN_IF_ERROR(ScanTable(table, [&](std::vector<DataRow> rows) {
      std::ranges::move(rows, std::back_inserter(all));
      return absl::OkStatus();
    }));
    JFS_RETURN_IF_ERROR(visit(std::move(all)));
  }
  return absl::OkStatus();
}

}  // namespace jfs::mirror
