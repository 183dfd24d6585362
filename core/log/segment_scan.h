#ifndef CORE_LOG_SEGMENT_SCAN_H_
#define CORE_LOG_SEGMENT_SCAN_H_

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/log/batch_record.h"
#include "core/log/block.h"

namespace jfs::log {

// A complete batch: all its blocks are valid, and its record decodes.
struct ScannedBatch {
  uint32_t first_block = 0;
  uint32_t blocks = 0;
  uint64_t sequence = 0;
  uint64_t watermark = 0;
  uint32_t crc = 0;
  BatchRecord record;
};

// A valid block of this segment that belongs to no complete batch. It is left of a torn or
// rotten one.
struct LooseBlock {
  uint32_t number = 0;
  uint32_t part = 0;
  uint32_t parts = 0;
  uint64_t sequence = 0;
  uint64_t watermark = 0;
};

// Reads consecutive blocks of one segment, in pieces of any size. Collects complete batches, loose
// blocks, and the kind of each block, but does not check them. Besides its result it holds only the
// batch that is being assembled.
class SegmentScan {
 public:
  // Reads blocks [first_block, end_block) of the segment. REQUIRES: first_block > 0.
  SegmentScan(uint64_t epoch, Incarnation incarnation, uint32_t block_bytes, uint32_t first_block,
              uint32_t end_block);

  // Takes the next bytes. Ignores those after end_block.
  void Feed(std::string_view bytes);
  // Ends the input. Blocks that did not come count as absent, and an incomplete block as bad.
  void Finish();

  const std::vector<ScannedBatch>& batches() const { return batches_; }
  std::vector<ScannedBatch>& batches() { return batches_; }
  const std::vector<LooseBlock>& loose() const { return loose_; }
  uint32_t first_block() const { return first_block_; }
  uint32_t end_block() const { return end_block_; }
  // REQUIRES: number in [first_block, end_block), Finish() was called.
  BlockKind kind(uint32_t number) const;
  // Returns true if some block is bad, stray or absent. Then the file must not be used again.
  bool corrupt_blocks() const { return corrupt_blocks_; }

 private:
  void OneBlock(std::string_view bytes);
  void StartBatch(const DecodedBlock& block);
  void AddToBatch(const DecodedBlock& block);
  void FinishBatch();
  void AbandonBatch();
  void SetKind(BlockKind kind);

  uint64_t epoch_;
  Incarnation incarnation_;
  uint32_t block_bytes_;
  uint32_t first_block_;
  uint32_t end_block_;
  uint32_t next_ = 0;  // number of the block that comes next
  std::string partial_;
  std::vector<BlockKind> kinds_;
  std::vector<ScannedBatch> batches_;
  std::vector<LooseBlock> loose_;
  bool corrupt_blocks_ = false;

  // The batch that is being assembled. Its blocks so far are also in parts_.
  bool assembling_ = false;
  ScannedBatch batch_;
  std::string payload_;
  std::vector<LooseBlock> parts_;
};

}  // namespace jfs::log

#endif  // CORE_LOG_SEGMENT_SCAN_H_
