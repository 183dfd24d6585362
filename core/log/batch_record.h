#ifndef CORE_LOG_BATCH_RECORD_H_
#define CORE_LOG_BATCH_RECORD_H_

#include <cstdint>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "absl/status/status.h"

#include "core/log/record.h"

// The contents of one batch, spread over the payloads of its blocks. Every batch has the hard
// state, the base and the oldest segment. So the last complete batch tells a reader everything
// except the entries. Byte for byte: docs/internals/formats/log.md.
namespace jfs::log {

// Every entry from `from` on is void.
struct TruncateOperation {
  uint64_t from = 0;
  friend bool operator==(const TruncateOperation&, const TruncateOperation&) = default;
};
// Every entry is void. The log goes on after `to`.
struct ResetOperation {
  EntryId to;
  friend bool operator==(const ResetOperation&, const ResetOperation&) = default;
};
// At least one entry, contiguous.
struct AppendOperation {
  std::vector<LogEntry> entries;
  friend bool operator==(const AppendOperation&, const AppendOperation&) = default;
};
using Operation = std::variant<TruncateOperation, ResetOperation, AppendOperation>;

struct BatchRecord {
  uint32_t previous_crc = 0;  // batch checksum of the batch before, see block.h
  // Once this batch is durable, segments before this epoch are no longer needed.
  uint64_t oldest_epoch = 0;
  EntryId base;            // after the operations of this batch
  std::string hard_state;  // the log does not read it
  std::string corruption;  // not empty: corruption found earlier and not yet repaired
  std::vector<Operation> operations;
  friend bool operator==(const BatchRecord&, const BatchRecord&) = default;
};

// Appends the encoded operation to `out`. AssembleRecord takes such operations, one after
// the other.
void EncodeOperation(const Operation& operation, std::string* out);

// Returns the whole record. It has the fields of `head`, except its operations, and `count`
// operations that are already encoded.
std::string AssembleRecord(const BatchRecord& head, uint64_t count, std::string_view operations);

std::string EncodeRecord(const BatchRecord& record);

// Returns DataLoss for anything that EncodeRecord would not write, and for numbers beyond
// kLargestNumber. Payloads of entries are slices of `bytes`.
absl::Status DecodeRecord(const SharedBytes& bytes, BatchRecord* record);

}  // namespace jfs::log

#endif  // CORE_LOG_BATCH_RECORD_H_
