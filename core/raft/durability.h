#ifndef CORE_RAFT_DURABILITY_H_
#define CORE_RAFT_DURABILITY_H_

#include <deque>
#include <optional>

#include "core/base/time.h"
#include "core/raft/io.h"
#include "core/raft/types.h"

namespace jfs::raft {

// Knows how much of the peer's hard state and log is on its own disk.
//
// Persist orders complete in the order in which they were issued. But an index can be rewritten
// while an older write of it is under way. For example, three leaders in a row put entries of the
// terms 2, 3 and 2 again at the same index. The first write then looks like the third, but its
// completion must not count for it (the ABA problem).
class Durability {
 public:
  explicit Durability(LogIndex durable_index) : durable_index_(durable_index) {}

  // Records a new order and returns its token. `first` is the first entry in it and `last` the last
  // one; both are zero if it has none.
  PersistToken Issue(Micros now, bool hard_state, LogIndex first, EntryId last);
  // Records that all entries from `index` on are void, also those on their way to the disk.
  void Truncated(LogIndex index);
  // Records that the durable state includes everything up to `index`.
  void CoveredThrough(LogIndex index);
  // Records that the durable state, which ends at `index`, has replaced the log.
  void Reset(LogIndex index);
  // Records that the order `token` and all before it are on disk. REQUIRES: `last` is what was
  // given to Issue for `token`. Orders complete in order, and none twice.
  void Completed(Micros now, PersistToken token, EntryId last);

  // Returns the last index up to which the disk has the same entries as the log in memory.
  LogIndex durable_index() const { return durable_index_; }
  // Returns the order that must complete before the present hard state and the entries up to
  // `index` are durable. Zero if they are.
  PersistToken TokenFor(LogIndex index) const;
  // Returns since when the disk has completed nothing, although there are orders. An order that
  // waits for others in a queue does not count: each of them may be quick.
  std::optional<Micros> quiet_since() const;
  // See Raft::Digest.
  uint64_t Digest() const;

 private:
  struct Order {
    PersistToken token;
    LogIndex first;  // zero: no entries
    EntryId last;    // as written
    // The completion makes entries durable up to here. Falls when entries become void.
    LogIndex vouches;
    Micros issued_at;
  };

  LogIndex durable_index_;
  PersistToken issued_;
  PersistToken completed_;
  PersistToken hard_state_;
  std::deque<Order> orders_;
  Micros last_completed_at_;
};

}  // namespace jfs::raft

#endif  // CORE_RAFT_DURABILITY_H_
