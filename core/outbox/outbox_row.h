#ifndef CORE_OUTBOX_OUTBOX_ROW_H_
#define CORE_OUTBOX_OUTBOX_ROW_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/outbox/carried.h"

// The outbox holds changes that still have to be copied to the mirror
// (docs/internals/formats/state.md). It has one row for each log entry that changed the tree, with
// every change of a mirrored row. The bytes are the same on every node, so the next leader can go
// on where the last one stopped. The namespace writes these rows and the mirror reads them. Neither
// depends on the other.
namespace jfs::outbox {

// A mirrored row before and after the entry. Unset: there was, or is, no such row.
struct RowChange {
  std::string key;
  std::optional<std::string> before, after;

  static void Fields(auto& a, auto& self) {
    constexpr uint8_t kHasBefore = 1, kHasAfter = 2;
    auto has = static_cast<uint8_t>((self.before ? kHasBefore : 0) | (self.after ? kHasAfter : 0));
    a.Choice(has, uint8_t{kHasBefore | kHasAfter});
    a.Require(has != 0);
    a(self.key);
    a.Optional((has & kHasBefore) != 0, self.before);
    a.Optional((has & kHasAfter) != 0, self.after);
  }
  friend bool operator==(const RowChange&, const RowChange&) = default;
};

// A row that a master needs to go on with the same state, and a mirror does not. Unset: it is gone.
struct RowValue {
  std::string key;
  std::optional<std::string> value;

  static void Fields(auto& a, auto& self) {
    bool exists = self.value.has_value();
    a(exists, self.key);
    a.Optional(exists, self.value);
  }
  friend bool operator==(const RowValue&, const RowValue&) = default;
};

// What one log entry did. The fields of Carried are those after the entry.
struct OutboxRow : Carried {
  // The entry's mutations have these numbers. REQUIRES: first <= last.
  uint64_t first = 0, last = 0;
  uint64_t previous_chain = 0;
  std::vector<RowChange> changes;  // in key order
  // Only if the journal of the mirror is the log of the cluster. In key order.
  std::vector<RowValue> others;

  static void Fields(auto& a, auto& self) {
    a(self.first);
    uint64_t more = self.last - self.first;
    a.Choice(more, UINT64_MAX - self.first);
    a.Assign(self.last, self.first + more);
    a.Fixed(self.previous_chain);
    Carried::Fields(a, self);
    a(self.changes);
    if (a.Since(2, !self.others.empty())) a(self.others);
  }
  friend bool operator==(const OutboxRow&, const OutboxRow&) = default;
};

std::string EncodeOutboxRow(const OutboxRow& row);
// Returns false for anything that EncodeOutboxRow does not write.
bool DecodeOutboxRow(std::string_view bytes, OutboxRow* row);

// Returns the chain after a row with these bytes. The chain is a hash of all rows so far, so that a
// missing or misplaced row is noticed. It begins at 0.
uint64_t NextChain(uint64_t chain, std::string_view row);

}  // namespace jfs::outbox

#endif  // CORE_OUTBOX_OUTBOX_ROW_H_
