#ifndef CORE_BLOCK_MANAGER_PENDING_BUDGET_H_
#define CORE_BLOCK_MANAGER_PENDING_BUDGET_H_

#include <array>
#include <cstdint>
#include <map>
#include <vector>

#include "core/base/time.h"
#include "core/blocks/master_protocol.h"
#include "core/ns/namespace.h"

namespace jfs::blocks {

// Decides which objects may become pending, and notices those that stay so. It bounds what they
// cost the masters and the mirror; no byte depends on it, because a refused close waits for its
// upload. Its state is not replicated.
class PendingBudget {
 public:
  // An upload or the mirror is late after so long. No object is admitted for a while after that.
  static constexpr Duration kLate = 5 * kSecond, kPause = 30 * kSecond;

  // With 0 it admits nothing. The backlog is limited to two seconds of this rate.
  explicit PendingBudget(uint64_t bytes_per_second) : bytes_per_second_(bytes_per_second) {}

  // Call it after each step of the node.
  void Follow(const ns::Namespace& state, Micros now);

  bool is_open() const { return open_; }
  // Charges an object, or returns false. A client gets no more than it leaves for the others.
  bool Admit(uint64_t client, uint64_t bytes);
  // Some of the objects that have been pending for longer than kLate.
  const std::vector<OverdueObject>& overdue() const { return overdue_; }

 private:
  void WatchUploads(const ns::PendingObjects& pending, Micros now);
  void WatchMirror(const ns::MirrorRecord& mirror, Micros now);

  uint64_t bytes_per_second_;
  bool open_ = false;
  uint64_t backlog_bytes_ = 0;
  Micros period_end_, paused_until_;
  uint64_t admitted_ = 0;                       // bytes in this period
  std::array<uint64_t, 251> admitted_by_ = {};  // likewise, by the hash of the client
  uint64_t awaited_sequence_ = 0;               // of the mirror
  Micros awaited_since_;
  std::map<ns::PendingObjectId, Micros> first_seen_;
  std::vector<OverdueObject> overdue_;
};

}  // namespace jfs::blocks

#endif  // CORE_BLOCK_MANAGER_PENDING_BUDGET_H_
