#ifndef CORE_MIRROR_BUCKET_SLOT_READER_H_
#define CORE_MIRROR_BUCKET_SLOT_READER_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/mirror/bucket/read_ahead.h"
#include "core/mirror/fence.h"
#include "core/outbox/outbox_row.h"

namespace jfs::mirror {

// Reads the runs in spans of slots, and checks that the slots belong together.
class SlotReader {
 public:
  struct Run {
    uint64_t revision = 0;
    uint64_t lineage = 0;
    uint64_t last = 0;              // the sequence with which the rows should end
    std::vector<std::string> rows;  // encoded; at least one
  };

  // Begins with the revision `from`. `mirror` is SlotInfo::mirror.
  SlotReader(uint64_t mirror, std::vector<SlotSpan> spans, uint64_t from, size_t at_once);

  // These work as in ChunkReader.
  std::optional<ChunkReader::Read> NextRead();
  absl::Status Add(uint64_t tag, const ObjectOutcome& outcome) { return ahead_.Add(tag, outcome); }
  absl::StatusOr<std::optional<Run>> Take();

  uint64_t next() const { return next_; }  // the revision that Take waits for, or has failed at
  bool finished() const { return SpanFrom(next_) == nullptr; }

 private:
  // Returns the first span that has this revision or a later one, or null.
  const SlotSpan* SpanFrom(uint64_t revision) const;

  const uint64_t mirror_;
  const std::vector<SlotSpan> spans_;
  const size_t at_once_;
  ReadAhead ahead_;
  uint64_t next_, next_pushed_;       // revisions
  std::optional<uint64_t> previous_;  // the hash of the slot before `next_`
};

// Keeps the rows for which `keep` holds, up to the first other one. Returns the last row that is
// left, if any. Rows that cannot be decoded are dropped, too.
std::optional<outbox::OutboxRow> CutRun(absl::FunctionRef<bool(const outbox::OutboxRow&)> keep,
                                        std::vector<std::string>* rows);

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_BUCKET_SLOT_READER_H_
