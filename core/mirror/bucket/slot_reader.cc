#include "core/mirror/bucket/slot_reader.h"

#include <algorithm>
#include <utility>

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/mirror/bucket/layout.h"
#include "core/mirror/bucket/slot.h"

namespace jfs::mirror {

SlotReader::SlotReader(uint64_t mirror, std::vector<SlotSpan> spans, uint64_t from, size_t at_once)
    : mirror_(mirror),
      spans_(std::move(spans)),
      at_once_(at_once),
      next_(from),
      next_pushed_(from) {}

const SlotSpan* SlotReader::SpanFrom(uint64_t revision) const {
  const auto span = std::ranges::lower_bound(spans_, revision, {}, &SlotSpan::end);
  return span == spans_.end() ? nullptr : &*span;
}

std::optional<ChunkReader::Read> SlotReader::NextRead() {
  while (ahead_.size() < at_once_) {
    const SlotSpan* const span = SpanFrom(next_pushed_);
    if (span == nullptr) break;
    next_pushed_ = std::max(next_pushed_, span->begin);
    ahead_.Push(SlotName(next_pushed_++));
  }
  return ahead_.NextRead();
}

absl::StatusOr<std::optional<SlotReader::Run>> SlotReader::Take() {
  while (const ObjectOutcome* const slot = ahead_.front()) {
    const SlotSpan& span = *SpanFrom(next_);
    if (next_ < span.begin) previous_.reset();
    next_ = std::max(next_, span.begin);
    JFS_ASSIGN_OR_RETURN(const Fence header, HeaderOfSlot(next_, mirror_, *slot));
    if (previous_.value_or(header.slot.previous) != header.slot.previous) {
      return absl::DataLossError(
          Concat(SlotName(next_), ": it does not follow the slot before it"));
    }
    Run run{next_, header.lineage, std::min(header.last, span.last)};
    JFS_ASSIGN_OR_RETURN(run.rows, RunOfSlot(header, slot->body));
    if (header.last > span.last) {
      CutRun([&](const outbox::OutboxRow& row) { return row.last <= span.last; }, &run.rows);
    }
    previous_ = HashOfSlot(header);
    ahead_.Pop();
    ++next_;
    if (!run.rows.empty()) return run;
  }
  return std::nullopt;
}

std::optional<outbox::OutboxRow> CutRun(absl::FunctionRef<bool(const outbox::OutboxRow&)> keep,
                                        std::vector<std::string>* rows) {
  std::optional<outbox::OutboxRow> last;
  size_t kept = 0;
  for (; kept < rows->size(); ++kept) {
    outbox::OutboxRow row;
    if (!outbox::DecodeOutboxRow((*rows)[kept], &row) || !keep(row)) break;
    last = std::move(row);
  }
  rows->resize(kept);
  return last;
}

}  // namespace jfs::mirror
