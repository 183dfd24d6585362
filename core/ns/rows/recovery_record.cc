#include "core/ns/rows/recovery_record.h"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "core/base/archive.h"

namespace jfs::ns {
namespace {

constexpr uint8_t kRecoveryVersion = 1;

// Returns the sum, or the largest number if it does not fit. A mirror may claim any numbers.
uint64_t Sum(uint64_t a, uint64_t b) { return a > UINT64_MAX - b ? UINT64_MAX : a + b; }

}  // namespace

std::string EncodeRecord(const RecoveryRecord& record) {
  return EncodeVersioned(kRecoveryVersion, record);
}

bool DecodeRecord(std::string_view bytes, RecoveryRecord* record) {
  return DecodeVersioned(kRecoveryVersion, bytes, record);
}

uint32_t RecoveryPercent(const RecoveryRecord& record) {
  constexpr uint64_t kMostUntilFinished = 99;
  if (record.state == RecoveryState::kNone) return 0;
  if (record.state == RecoveryState::kFinished) return 100;
  const BeginRecovery& source = record.source;
  if (record.cursor == kRecoveryEnd) return kMostUntilFinished;
  // A directory has two rows: its own, and one in its parent. A file has one. The journal adds
  // about one row for each mutation. Rows of blocks and attributes are not counted in the expected
  // number.
  uint64_t expected = Sum(source.directories, source.directories);
  expected = Sum(expected, source.files);
  if (source.last > source.checkpoint) expected = Sum(expected, source.last - source.checkpoint);
  if (record.rows >= expected) return expected == 0 ? 0 : kMostUntilFinished;
  // Here expected > rows >= 0. If 100 times `rows` does not fit, a rounded result is enough.
  const uint64_t percent = record.rows > UINT64_MAX / 100 ? record.rows / (expected / 100)
                                                          : record.rows * 100 / expected;
  return static_cast<uint32_t>(std::min(percent, kMostUntilFinished));
}

TreeTotals TotalsOf(const BeginRecovery& source) {
  return {source.directories, source.files, source.bytes};
}

std::string DifferenceOf(const TreeTotals& found, const TreeTotals& expected) {
  std::string text;
  const auto compare = [&text](const char* what, uint64_t is, uint64_t should_be) {
    if (is == should_be) return;
    if (!text.empty()) text.append("; ");
    text.append(what).append(" ").append(std::to_string(is));
    text.append(", expected ").append(std::to_string(should_be));
  };
  compare("directories", found.directories, expected.directories);
  compare("files", found.files, expected.files);
  compare("bytes", found.bytes, expected.bytes);
  return text;
}

}  // namespace jfs::ns
