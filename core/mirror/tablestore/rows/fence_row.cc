#include "core/mirror/tablestore/rows/fence_row.h"

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/mirror/tablestore/rows/row_reader.h"
#include "core/mirror/tablestore/rows/tables.h"
#include "core/ots/error.h"

namespace jfs::mirror {
namespace {

constexpr uint64_t kVersion = 1;
// Only fences of a mirror with a backfill have this version. So older software can read others.
constexpr uint64_t kFilledVersion = 2;
// Begins the names of the cells for Filling::before.
constexpr std::string_view kBefore = "before_";
constexpr char kOpenText[] = "open";
constexpr char kSealedText[] = "sealed";

ots::Cell Number(std::string_view name, uint64_t number) {
  CHECK_LE(number, static_cast<uint64_t>(INT64_MAX));
  return {.name = std::string(name), .value = ots::Value::Integer(static_cast<int64_t>(number))};
}

// Chains use all 64 bits.
ots::Cell Bits(std::string_view name, uint64_t bits) {
  return {.name = std::string(name), .value = ots::Value::Integer(static_cast<int64_t>(bits))};
}

ots::Cell Text(std::string_view name, std::string text) {
  return {.name = std::string(name), .value = ots::Value::String(std::move(text))};
}

bool HasBackfill(const Fence& fence) {
  return fence.copy != 1 || fence.begins != 0 || fence.filling.has_value();
}

// Adds the cells of a copy's end. `prefix` begins their names.
void AddEnd(std::string_view prefix, const CopyEnd& end, std::vector<ots::Cell>* cells) {
  CHECK_LE(end.checkpoint, end.last);
  const auto name = [&](std::string_view text) { return Concat(prefix, text); };
  for (ots::Cell& cell : std::vector<ots::Cell>{
           Number(name("lineage"), end.lineage),
           Number(name("last"), end.last),
           Bits(name("chain"), end.chain),
           Number(name("wall"), end.carried.wall.value),
           Number(name("next_lease"), end.carried.next_lease),
           Number(name("next_namespace"), end.carried.next_namespace),
           Number(name("directories"), end.carried.directories),
           Number(name("files"), end.carried.files),
           Number(name("bytes"), end.carried.bytes),
           Number(name("checkpoint"), end.checkpoint),
           Bits(name("checkpoint_chain"), end.checkpoint_chain),
       }) {
    cells->push_back(std::move(cell));
  }
}

// Reads the same cells. The number of the copy is not among them.
CopyEnd ReadEnd(std::string_view prefix, RowReader* in) {
  const auto name = [&](std::string_view text) { return Concat(prefix, text); };
  CopyEnd end;
  end.lineage = in->Number(name("lineage"), kMaxLineage);
  end.last = in->Number(name("last"), kMaxSequence);
  end.chain = in->Bits(name("chain"));
  end.carried.wall.value = in->Number(name("wall"));
  end.carried.next_lease = in->Number(name("next_lease"));
  end.carried.next_namespace =
      static_cast<uint32_t>(in->Number(name("next_namespace"), UINT32_MAX));
  end.carried.directories = in->Number(name("directories"));
  end.carried.files = in->Number(name("files"));
  end.carried.bytes = in->Number(name("bytes"));
  end.checkpoint = in->Number(name("checkpoint"), kMaxSequence);
  end.checkpoint_chain = in->Bits(name("checkpoint_chain"));
  if (in->status().ok() && end.lineage == 0) in->Fail("its lineage is zero");
  if (end.checkpoint > end.last) in->Fail("its checkpoint is beyond its last sequence");
  return end;
}

uint64_t ReadCopy(std::string_view name, RowReader* in) {
  const uint64_t copy = in->Number(name);
  if (in->status().ok() && copy == 0) in->Fail("the number of its copy is zero");
  return copy;
}

// Puts all columns, because a PutRow replaces the whole row.
ots::RowChange PutFence(const Fence& fence) {
  CHECK_GE(fence.revision, 1u);
  ots::RowChange change;
  change.kind = ots::RowChange::Kind::kPut;
  change.row.primary_key = FenceKey();
  change.row.cells = {
      Number("version", HasBackfill(fence) ? kFilledVersion : kVersion),
      Number("revision", fence.revision),
      Text("state", fence.state == FenceState::kOpen ? kOpenText : kSealedText),
      Text("cluster", fence.cluster),
      Number("term", fence.term),
      Number("parts", fence.parts),
      Number("touches", fence.touches),
  };
  AddEnd("", fence, &change.row.cells);
  if (fence.vacant) change.row.cells.push_back(Number("vacant", 1));
  if (fence.holder != 0) {
    change.row.cells.push_back(Bits("holder", fence.holder));
    change.row.cells.push_back(Number("kept_after", fence.kept_after));
  }
  if (!HasBackfill(fence)) return change;
  change.row.cells.push_back(Number("copy", fence.copy));
  change.row.cells.push_back(Number("begins", fence.begins));
  if (!fence.filling.has_value()) return change;
  const Filling& filling = *fence.filling;
  change.row.cells.push_back(
      {.name = "filled_through", .value = ots::Value::Blob(filling.through)});
  change.row.cells.push_back(Number("filled_rows", filling.rows));
  if (!filling.before.has_value()) return change;
  change.row.cells.push_back(Number(Concat(kBefore, "copy"), filling.before->copy));
  AddEnd(kBefore, *filling.before, &change.row.cells);
  return change;
}

}  // namespace

ots::PrimaryKey FenceKey() {
  return JournalTableKey(JournalPartition().value.bytes(), kFenceKind, 0, 0);
}

absl::StatusOr<std::optional<ots::Row>> FenceRowOf(const ots::Outcome& outcome) {
  using Kind = ots::Outcome::Kind;
  if (outcome.kind == Kind::kRefused && ots::Is(outcome.error, ots::ErrorCode::kObjectNotExist)) {
    return std::nullopt;
  }
  if (outcome.kind != Kind::kDone) return absl::UnavailableError(outcome.problem);
  absl::StatusOr<std::optional<ots::Row>> row = ots::ReadGetRow(outcome.body);
  if (!row.ok()) return absl::UnavailableError(row.status().message());
  return row;
}

absl::StatusOr<Fence> DecodeFence(const ots::Row& row) {
  RowReader in(row, "the fence");
  if (row.primary_key != FenceKey()) in.Fail("its key is another row's");
  const uint64_t version = in.Number("version");
  if (in.status().ok() && version != kVersion && version != kFilledVersion) {
    return absl::FailedPreconditionError(Concat("the mirror's fence is of version ", version,
                                                ", and this program knows only versions up to ",
                                                kFilledVersion,
                                                ": a newer program has written it"));
  }
  Fence out;
  out.revision = in.Number("revision");
  const std::string state = in.Text("state");
  if (state == kSealedText) {
    out.state = FenceState::kSealed;
  } else if (state != kOpenText) {
    in.Fail(Concat("its state is '", state, "'"));
  }
  out.cluster = in.Text("cluster");
  static_cast<CopyEnd&>(out) = ReadEnd("", &in);
  out.term = in.Number("term");
  out.parts = in.Number("parts");
  out.touches = in.Number("touches");
  out.vacant = in.Has("vacant");
  if (in.Has("holder")) {
    out.holder = in.Bits("holder");
    out.kept_after = in.Number("kept_after", out.last);
    if (in.status().ok() && out.holder == 0) in.Fail("its holder is zero");
  }
  if (in.status().ok() && out.revision == 0) in.Fail("its revision is zero");
  if (version == kFilledVersion) {
    out.copy = ReadCopy("copy", &in);
    out.begins = in.Number("begins", kMaxSequence);
    if (std::optional<std::string> through = in.OptionalBlob("filled_through")) {
      Filling& filling = out.filling.emplace();
      filling.through = *std::move(through);
      filling.rows = in.Number("filled_rows");
      if (in.Has(Concat(kBefore, "copy"))) {
        filling.before = ReadEnd(kBefore, &in);
        filling.before->copy = ReadCopy(Concat(kBefore, "copy"), &in);
      }
    }
  }
  if (!in.status().ok()) return in.status();
  return out;
}

ots::RowChange CreateFence(const Fence& fence) {
  ots::RowChange change = PutFence(fence);
  change.condition.existence = ots::Existence::kExpectNotExist;
  return change;
}

ots::RowChange ChangeFence(const Fence& after) {
  CHECK_GT(after.revision, 1u);
  ots::RowChange change = PutFence(after);
  change.condition.existence = ots::Existence::kExpectExist;
  change.condition.columns =
      ots::CompareColumn("revision", ots::Comparator::kEqual,
                         ots::Value::Integer(static_cast<int64_t>(after.revision - 1)));
  return change;
}

ots::RowChange ProbeFence(const Fence& fence) {
  ots::RowChange change = PutFence(fence);
  change.condition.existence = ots::Existence::kExpectExist;
  // Revisions begin at 1.
  change.condition.columns =
      ots::CompareColumn("revision", ots::Comparator::kEqual, ots::Value::Integer(0));
  return change;
}

}  // namespace jfs::mirror
