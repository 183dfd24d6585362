#include "core/mirror/position.h"

#include "core/base/check.h"
#include "core/base/concat.h"

namespace jfs::mirror {

uint64_t PositionOf(uint64_t lineage, uint64_t sequence) {
  CHECK_LE(lineage, kMaxLineage);
  CHECK_LE(sequence, kMaxSequence);
  return lineage << kSequenceBits | sequence;
}

uint64_t LineageOf(uint64_t position) { return position >> kSequenceBits; }

uint64_t SequenceOf(uint64_t position) { return position & kMaxSequence; }

std::string PositionText(uint64_t position) {
  return Concat(LineageOf(position), ":", SequenceOf(position));
}

}  // namespace jfs::mirror
