#include "core/log/verdict.h"

#include <algorithm>

#include "absl/strings/str_cat.h"

#include "core/base/check.h"
#include "core/base/overload.h"

namespace jfs::log {
namespace {

// A place in the chain. Everything that begins there or later is "after" it.
struct Place {
  size_t segment = 0;
  uint32_t block = 1;
};

// Consecutive batches without a gap. `first` and `last` are indices into ChainChecker::batches_.
struct Run {
  size_t first = 0;
  size_t last = 0;
};

struct Finding {
  bool rot = false;
  bool traces = false;  // something was written after the gap
  std::string file;
  uint64_t offset = 0;
  std::string what;
};

class ChainChecker {
 public:
  ChainChecker(std::span<const ChainSegment> chain, uint64_t oldest_epoch)
      : chain_(chain), oldest_epoch_(oldest_epoch) {}

  Verdict Run() {
    CollectBatches();
    CollectRuns();
    Decide();
    return std::move(verdict_);
  }

 private:
  const ScannedBatch& At(size_t i) const {
    const StandingBatch& where = batches_[i];
    return chain_[where.segment].scan->batches()[where.batch];
  }
  uint64_t OldestNeededBy(const struct Run& run) const {
    return std::max(At(run.last).record.oldest_epoch, oldest_epoch_);
  }
  Place EndOf(size_t i) const { return {batches_[i].segment, At(i).first_block + At(i).blocks}; }

  // Returns whether a later recovery has made this batch void. A segment that was opened by a
  // recovery names its cut. Batches after the cut, in earlier segments, are void.
  bool IsVoid(size_t segment, uint64_t sequence) const {
    for (size_t later = segment + 1; later < chain_.size(); ++later) {
      const std::optional<SegmentHeader>& header = chain_[later].header;
      if (header && header->kind == SegmentHeader::Kind::kRecovered &&
          sequence > header->cut.sequence)
        return true;
    }
    return false;
  }

  void CollectBatches() {
    for (size_t segment = 0; segment < chain_.size(); ++segment) {
      if (!chain_[segment].scan) continue;
      const std::vector<ScannedBatch>& batches = chain_[segment].scan->batches();
      for (size_t i = 0; i < batches.size(); ++i) {
        if (!IsVoid(segment, batches[i].sequence)) batches_.push_back({segment, i});
      }
    }
  }

  bool Linked(size_t before, size_t after) const {
    return At(after).sequence == At(before).sequence + 1 &&
           At(after).record.previous_crc == At(before).crc;
  }

  void CollectRuns() {
    for (size_t i = 0; i < batches_.size(); ++i) {
      if (i > 0 && Linked(i - 1, i)) {
        runs_.back().last = i;
      } else {
        runs_.push_back({i, i});
      }
    }
  }

  // Returns whether a run reaches back to the beginning of the oldest segment that its last batch
  // needs. Only such a run can be the log.
  bool ReachesBack(const struct Run& run) const {
    const uint64_t oldest = OldestNeededBy(run);
    const StandingBatch& first = batches_[run.first];
    const uint64_t epoch = chain_[first.segment].epoch;
    return epoch < oldest || (epoch == oldest && At(run.first).first_block == 1);
  }

  // Goes from the newest run to the oldest, and checks the gap after each one. The first run that
  // reaches back is the log.
  void Decide() {
    std::vector<Finding> findings;
    size_t next = runs_.size();
    for (;;) {
      const struct Run* run = next > 0 ? &runs_[next - 1] : nullptr;
      findings.push_back(CheckBreak(run));
      if (run == nullptr) break;
      if (ReachesBack(*run)) {
        AddStanding(*run);
        break;
      }
      --next;
    }
    // If there are several, report the place nearest to the end of the log.
    for (const Finding& finding : findings) {
      verdict_.torn |= finding.traces;
      if (!finding.rot) continue;
      verdict_.rot = true;
      verdict_.file = finding.file;
      verdict_.offset = finding.offset;
      verdict_.what = finding.what;
    }
    if (verdict_.rot) FindNewest();
    if (verdict_.rot && !findings.front().rot && NewestIsLast()) {
      verdict_.last_index = LastIndexOf(runs_.back());
    }
    verdict_.watermark = WatermarkBehind(Place{0, 0});
  }

  void AddStanding(const struct Run& run) {
    const uint64_t oldest = OldestNeededBy(run);
    for (size_t i = run.first; i <= run.last; ++i) {
      if (chain_[batches_[i].segment].epoch >= oldest) verdict_.standing.push_back(batches_[i]);
    }
  }

  // Returns whether the last run surely ends with the newest batch of the log. Two kinds of
  // corruption would hide that. Without the header of a segment that a recovery has opened, void
  // batches count again. And a newer batch may have been written to a wrong place.
  bool NewestIsLast() const {
    if (runs_.empty() || !verdict_.newest) return false;
    const StandingBatch& last = batches_[runs_.back().last];
    if (last.segment != verdict_.newest->segment || last.batch != verdict_.newest->batch) {
      return false;
    }
    const uint64_t oldest = OldestNeededBy(runs_.back());
    return std::all_of(chain_.begin(), chain_.end(), [oldest](const ChainSegment& segment) {
      if (!segment.header || !segment.scan) return segment.epoch < oldest;
      for (uint32_t block = segment.scan->first_block(); block < segment.scan->end_block();
           ++block) {
        if (segment.scan->kind(block) == BlockKind::kStray) return false;
      }
      return true;
    });
  }

  // Returns the last index after the batches of `run`. They tell it if one of them changes entries.
  std::optional<uint64_t> LastIndexOf(const struct Run& run) const {
    for (size_t i = run.last + 1; i > run.first; --i) {
      const std::vector<Operation>& operations = At(i - 1).record.operations;
      if (operations.empty()) continue;
      return std::visit(
          Overload{[](const TruncateOperation& truncate) { return truncate.from - 1; },
                   [](const ResetOperation& reset) { return reset.to.index; },
                   [](const AppendOperation& append) { return append.entries.back().index; }},
          operations.back());
    }
    return std::nullopt;
  }

  void FindNewest() {
    uint64_t best = 0;
    for (size_t i = 0; i < batches_.size(); ++i) {
      if (At(i).sequence <= best) continue;
      best = At(i).sequence;
      verdict_.newest = batches_[i];
    }
  }

  // Returns the beginning of the oldest segment that the first run needs.
  Place Beginning() const {
    if (runs_.empty()) return Place{0, 1};
    const uint64_t oldest = OldestNeededBy(runs_.front());
    size_t segment = 0;
    while (segment + 1 < chain_.size() && chain_[segment].epoch < oldest) ++segment;
    return Place{segment, 1};
  }

  // Finds out whether the batch after `run` was torn or has rotted. If `run` is nullptr, looks at
  // the beginning of the log.
  Finding CheckBreak(const struct Run* run) const {
    if (chain_.empty()) return Finding();
    const Place place = run != nullptr ? EndOf(run->last) : Beginning();
    if (const Finding gone = CheckHeaders(place); gone.rot) return gone;
    const std::optional<uint64_t> expected =
        run != nullptr ? At(run->last).sequence + 1 : FirstSequence(place);
    // A bad block is the best place to report. So it comes before what only later blocks prove.
    for (const Place& start : PossibleStarts(place)) {
      const Finding bad = CheckExtent(start, expected.value_or(LooseSequenceAt(start)));
      if (bad.rot) return bad;
    }
    if (const Finding stray = CheckStrays(place); stray.rot) return stray;
    // The segment before this one was given up. That happens only after a batch in this one
    // was durable.
    if (!expected) return Rot(place, "the first batch of the oldest segment is gone");
    if (WatermarkBehind(place) >= *expected) {
      return Rot(place, absl::StrCat("batch ", *expected,
                                     " is gone, but a later block proves that it was durable"));
    }
    Finding finding;
    finding.traces = AnythingBehind(place);
    return finding;
  }

  // Returns the sequence of the first batch of the segment at `place`, if its header tells.
  std::optional<uint64_t> FirstSequence(const Place& place) const {
    const SegmentHeader& header = *chain_[place.segment].header;
    if (header.kind != SegmentHeader::Kind::kRecovered) return std::nullopt;
    return header.cut.sequence + 1;
  }

  // Returns the sequence of a batch that started at `start`, if loose blocks are left of it.
  // Otherwise returns 0.
  uint64_t LooseSequenceAt(const Place& start) const {
    for (const LooseBlock& loose : chain_[start.segment].scan->loose()) {
      if (loose.number >= loose.part && loose.number - loose.part == start.block)
        return loose.sequence;
    }
    return 0;
  }

  Finding Rot(const Place& place, std::string what) const {
    Finding finding;
    const ChainSegment& segment = chain_[place.segment];
    finding.rot = true;
    finding.file = segment.file;
    finding.offset = segment.header ? uint64_t{place.block} * segment.header->block_bytes : 0;
    finding.what = std::move(what);
    return finding;
  }

  // Looks for a live segment that has lost its header, at the gap or after it. It held what
  // is missing.
  Finding CheckHeaders(const Place& place) const {
    for (size_t segment = place.segment; segment < chain_.size(); ++segment) {
      if (!chain_[segment].header) return Rot(Place{segment, 0}, chain_[segment].reason);
    }
    return Finding();
  }

  // Returns where the missing batch may have begun: right after the last good one, or at the start
  // of one of the next segments.
  std::vector<Place> PossibleStarts(const Place& place) const {
    std::vector<Place> starts = {place};
    for (size_t segment = place.segment + 1; segment < chain_.size(); ++segment) {
      starts.push_back(Place{segment, 1});
      const SegmentScan& scan = *chain_[segment].scan;
      if (!scan.batches().empty() || !scan.loose().empty()) break;
    }
    return starts;
  }

  // Returns where the batch `expected` ended, if it began at `start`. Blocks that are left of it
  // tell its length. Without them, it ended where the next batch begins. Without a next batch, only
  // its first block is known.
  uint32_t EndOfExtent(const Place& start, uint64_t expected) const {
    const SegmentScan& scan = *chain_[start.segment].scan;
    uint64_t next_start = scan.end_block();
    bool bounded = false;
    for (const LooseBlock& loose : scan.loose()) {
      if (loose.number < start.block) continue;
      const uint64_t first = loose.number >= loose.part ? loose.number - loose.part : 0;
      if (loose.sequence == expected && first == start.block) {
        return static_cast<uint32_t>(std::min<uint64_t>(first + loose.parts, scan.end_block()));
      }
      if (loose.sequence > expected && first > start.block) {
        next_start = std::min(next_start, first);
        bounded = true;
      }
    }
    for (const ScannedBatch& batch : scan.batches()) {
      if (batch.first_block < start.block || batch.sequence <= expected) continue;
      next_start = std::min<uint64_t>(next_start, batch.first_block);
      bounded = true;
    }
    if (bounded) return static_cast<uint32_t>(next_start);
    return std::min(start.block + 1, scan.end_block());
  }

  Finding CheckExtent(const Place& start, uint64_t expected) const {
    const SegmentScan& scan = *chain_[start.segment].scan;
    const uint32_t end = EndOfExtent(start, expected);
    for (uint32_t block = start.block; block < end; ++block) {
      const BlockKind kind = scan.kind(block);
      if (kind == BlockKind::kBad) {
        return Rot(Place{start.segment, block}, "a block is neither new, nor old, nor zero");
      }
      if (kind == BlockKind::kAbsent)
        return Rot(Place{start.segment, block}, "the file is too short");
    }
    return Finding();
  }

  // Looks for a valid block at a wrong place. It proves a misdirected write.
  Finding CheckStrays(const Place& place) const {
    for (size_t segment = place.segment; segment < chain_.size(); ++segment) {
      const SegmentScan& scan = *chain_[segment].scan;
      const uint32_t from = segment == place.segment ? place.block : scan.first_block();
      for (uint32_t block = from; block < scan.end_block(); ++block) {
        if (scan.kind(block) == BlockKind::kStray) {
          return Rot(Place{segment, block}, "a block was written here that belongs elsewhere");
        }
      }
    }
    return Finding();
  }

  // Returns the highest sequence that anything after `place` proves to have been durable.
  uint64_t WatermarkBehind(const Place& place) const {
    uint64_t watermark = 0;
    for (size_t segment = place.segment; segment < chain_.size(); ++segment) {
      const ChainSegment& one = chain_[segment];
      if (!one.header) continue;
      // A recovery's segment gets its header only after its first batch is durable.
      const bool whole_segment = segment > place.segment || place.block <= 1;
      if (whole_segment && one.header->kind == SegmentHeader::Kind::kRecovered) {
        watermark = std::max(watermark, one.header->cut.sequence + 1);
      }
      const uint32_t from = segment == place.segment ? place.block : 0;
      for (const LooseBlock& loose : one.scan->loose()) {
        if (loose.number < from || IsVoid(segment, loose.sequence)) continue;
        watermark = std::max(watermark, loose.watermark);
      }
      for (const ScannedBatch& batch : one.scan->batches()) {
        if (batch.first_block < from || IsVoid(segment, batch.sequence)) continue;
        watermark = std::max(watermark, batch.watermark);
      }
    }
    return watermark;
  }

  bool AnythingBehind(const Place& place) const {
    for (size_t segment = place.segment; segment < chain_.size(); ++segment) {
      const SegmentScan& scan = *chain_[segment].scan;
      const uint32_t from = segment == place.segment ? place.block : 0;
      for (const LooseBlock& loose : scan.loose()) {
        if (loose.number >= from && !IsVoid(segment, loose.sequence)) return true;
      }
      for (const ScannedBatch& batch : scan.batches()) {
        if (batch.first_block >= from && !IsVoid(segment, batch.sequence)) return true;
      }
    }
    return false;
  }

  const std::span<const ChainSegment> chain_;
  const uint64_t oldest_epoch_;
  std::vector<StandingBatch> batches_;
  std::vector<struct Run> runs_;
  Verdict verdict_;
};

}  // namespace

Verdict CheckChain(std::span<const ChainSegment> chain, uint64_t oldest_epoch) {
  return ChainChecker(chain, oldest_epoch).Run();
}

}  // namespace jfs::log
