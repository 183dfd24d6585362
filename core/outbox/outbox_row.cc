#include "core/outbox/outbox_row.h"

#include <algorithm>

#include "core/base/archive.h"
#include "core/base/check.h"
#include "core/base/codec.h"
#include "core/base/hash.h"

namespace jfs::outbox {
namespace {

constexpr uint8_t kVersion = 1;

// Returns whether each key comes once, and in order.
template <typename Row>
bool HasRisingKeys(const std::vector<Row>& rows) {
  const auto out_of_order = [](const Row& a, const Row& b) { return a.key >= b.key; };
  return std::adjacent_find(rows.begin(), rows.end(), out_of_order) == rows.end();
}

}  // namespace

std::string EncodeOutboxRow(const OutboxRow& row) {
  CHECK_LE(row.first, row.last);
  std::string bytes;
  bytes.reserve((1 + row.changes.size()) * kUsualEncodedBytes);
  Encoder out(&bytes);
  PutVersioned(kVersion, row, &out);
  return bytes;
}

bool DecodeOutboxRow(std::string_view bytes, OutboxRow* row) {
  return DecodeVersioned(kVersion, bytes, row) && HasRisingKeys(row->changes) &&
         HasRisingKeys(row->others);
}

uint64_t NextChain(uint64_t chain, std::string_view row) { return Hash64(row, chain); }

}  // namespace jfs::outbox
