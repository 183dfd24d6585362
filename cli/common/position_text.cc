#include "cli/common/position_text.h"

#include "absl/strings/numbers.h"

#include "core/base/concat.h"

namespace jfs::cli {
namespace {

constexpr uint64_t kMaxSequence = (uint64_t{1} << kSequenceBits) - 1;
constexpr uint64_t kMaxLineage = UINT16_MAX;

}  // namespace

std::string FormatPosition(uint64_t position) {
  return Concat(position >> kSequenceBits, ":", position & kMaxSequence);
}

std::optional<uint64_t> ParsePosition(std::string_view text) {
  const size_t colon = text.find(':');
  uint64_t lineage = 0, sequence = 0;
  if (colon == std::string_view::npos ||
      !absl::SimpleAtoi(ToAbsl(text.substr(0, colon)), &lineage) ||
      !absl::SimpleAtoi(ToAbsl(text.substr(colon + 1)), &sequence) || lineage > kMaxLineage ||
      sequence > kMaxSequence) {
    return std::nullopt;
  }
  return lineage << kSequenceBits | sequence;
}

}  // namespace jfs::cli
