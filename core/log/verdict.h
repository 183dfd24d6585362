#ifndef CORE_LOG_VERDICT_H_
#define CORE_LOG_VERDICT_H_

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "core/log/segment_header.h"
#include "core/log/segment_scan.h"

// Decides which batches of a scanned log count, and why no more follow. The next batch may be torn:
// a crash interrupted it, and it was never durable. Or it has rotted: it was durable, and has
// changed or disappeared. docs/internals/formats/log.md explains the rule. Pure.
namespace jfs::log {

// One segment that is not void, in the order of epochs.
struct ChainSegment {
  uint64_t epoch = 0;
  std::string file;
  // Unset if the header is gone. Then `reason` says how, and nothing is known about the blocks.
  std::optional<SegmentHeader> header;
  std::string reason;
  std::optional<SegmentScan> scan;  // set if header is
  bool missing = false;             // no file at all: `file` is only the name it would have
};

// A batch that belongs to the log (it "stands").
struct StandingBatch {
  size_t segment = 0;  // index into the chain
  size_t batch = 0;    // index into its scan's batches
};

struct Verdict {
  // The log: batches that are linked by sequence and checksum. They begin in the oldest segment
  // that the last one needs. Empty if no batch counts.
  std::vector<StandingBatch> standing;
  bool torn = false;
  bool rot = false;
  // If rot: where it was found, for people.
  std::string file;
  uint64_t offset = 0;
  std::string what;
  // If rot: the complete batch with the highest sequence, anywhere in the chain. Its hard state and
  // base are newer than those of the last standing batch.
  std::optional<StandingBatch> newest;
  // If rot: the index of the log's last entry, if the log is whole from that entry to its end. Then
  // only older entries are missing.
  std::optional<uint64_t> last_index;
  // The highest sequence that any block or header proves to have been durable.
  uint64_t watermark = 0;
};

// Segments before `oldest_epoch` are not needed, whatever the batches say.
Verdict CheckChain(std::span<const ChainSegment> chain, uint64_t oldest_epoch);

}  // namespace jfs::log

#endif  // CORE_LOG_VERDICT_H_
