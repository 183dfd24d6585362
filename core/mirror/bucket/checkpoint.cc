#include "core/mirror/bucket/checkpoint.h"

#include <algorithm>
#include <utility>

#include "core/base/hash.h"
#include "core/base/status_macros.h"
#include "core/mirror/bucket/layout.h"
#include "core/mirror/bucket/sorted_table.h"
#include "core/mirror/position.h"

namespace jfs::mirror {
namespace {

// A block ends with the row that exceeds this.
constexpr uint64_t kBlockBytes = 256 << 10;

}  // namespace

Checkpoint::Checkpoint(const BucketLimits& limits, const Fence& fence, Manifest before,
                       std::vector<bool> dirty, uint64_t* numbers)
    : limits_(limits), begun_(fence), before_(std::move(before)), dirty_(dirty), numbers_(numbers) {
  // Small tables join a neighbour that is written anyway.
  for (size_t i = 0; i < before_.tables.size(); ++i) {
    const bool beside = (i > 0 && dirty[i - 1]) || (i + 1 < dirty.size() && dirty[i + 1]);
    if (beside && before_.tables[i].row_bytes < limits.table_bytes / 4) dirty_[i] = true;
  }
  if (before_.tables.empty()) dirty_ = {true};
}

std::optional<std::string> Checkpoint::EndOfDirty() const {
  for (size_t clean = table_; clean < dirty_.size(); ++clean) {
    if (!dirty_[clean]) return before_.tables[clean - 1].through;
  }
  return std::nullopt;
}

absl::StatusOr<size_t> Checkpoint::ReadBlock(StateReader* state, uint64_t sequence) {
  for (; table_ < dirty_.size() && !dirty_[table_]; ++table_) {
    after_.tables.push_back(before_.tables[table_]);
    read_through_ = before_.tables[table_].through;
  }
  if (table_ == dirty_.size()) {
    id_ = AddObject(EncodeManifest(after_), &ManifestName);
    return 0;
  }
  std::vector<StateRow> rows;
  bool ends = false;
  JFS_RETURN_IF_ERROR(
      state->ReadRows(read_through_, limits_.block_rows, kBlockBytes, &rows, &ends));
  read_at_ = sequence;
  const size_t read = rows.size();
  const std::optional<std::string> end = EndOfDirty();
  if (end.has_value())
    rows.erase(std::ranges::upper_bound(rows, *end, {}, &StateRow::key), rows.end());
  ends = ends || rows.size() < read;
  if (!rows.empty()) {
    read_through_ = rows.back().key;
    rows_ += rows.size();
    made_.rows += rows.size();
    for (const StateRow& row : rows) made_.row_bytes += row.key.size() + row.value.size();
    AppendBlock(std::move(rows), &blocks_);
  }
  if (ends) {
    EndTable(end.value_or(read_through_));
    while (table_ < dirty_.size() && dirty_[table_]) ++table_;
  } else if (made_.row_bytes >= limits_.table_bytes) {
    EndTable(read_through_);
  }
  return read;
}

// A range without rows gets no table. A neighbour covers it.
void Checkpoint::EndTable(std::string through) {
  if (made_.rows == 0) return;
  made_.through = std::move(through);
  made_.id = AddObject(std::exchange(blocks_, {}), &TableName);
  after_.tables.push_back(std::exchange(made_, {}));
}

// The hash is in the name, so an object that exists already has the same bytes.
CheckpointId Checkpoint::AddObject(std::string bytes, std::string (*name)(const CheckpointId&)) {
  const CheckpointId id{begun_.slot.first, ++*numbers_, Hash64(bytes),
                        PositionOf(begun_.lineage, begun_.last)};
  stored_ += bytes.size();
  objects_.push_back(CreateObject(name(id), std::move(bytes)));
  return id;
}

std::optional<ObjectRequest> Checkpoint::TakeObject() {
  if (objects_.empty()) return std::nullopt;
  ObjectRequest object = std::move(objects_.front());
  objects_.pop_front();
  return object;
}

void Checkpoint::Record(Fence* next) const {
  next->manifest = *id_;
  next->checkpoint = begun_.last;
  next->checkpoint_chain = begun_.chain;
  std::erase_if(next->spans, [&](const SlotSpan& span) { return span.end <= begun_.revision; });
  for (SlotSpan& span : next->spans) span.begin = std::max(span.begin, begun_.revision + 1);
  next->filling.reset();
  next->slot.stored += stored_;
}

}  // namespace jfs::mirror
