#ifndef CORE_NODE_RAFT_CLOCK_AGREEMENT_H_
#define CORE_NODE_RAFT_CLOCK_AGREEMENT_H_

#include <map>
#include <string>
#include <utility>

#include "absl/container/inlined_vector.h"

#include "core/base/identity.h"
#include "core/base/time.h"

namespace jfs::node {

// Finds out what time it is from the wall clocks of all masters. The leader gives this time to
// files, and times never go back. So one clock that is years ahead would freeze them for years.
class ClockAgreement {
 public:
  // How often each master tells the others what its clock shows.
  static constexpr Duration kInterval = 5 * kSecond;

  explicit ClockAgreement(NodeId self) : self_(self) {}

  // Takes what the clock of another master shows now.
  void Hear(NodeId from, WallMillis wall, Micros now);

  void Forget(NodeId node) { heard_.erase(node); }

  // Returns the time in the middle of `own` and the clocks that were heard lately. If none was, it
  // uses what all of them showed when they were last heard, plus the time since. Of an even
  // number, the earlier one of the two in the middle counts: time that stands still does less harm
  // than time from the future.
  WallMillis Agree(WallMillis own, Micros now) const;

  // Returns whether no other clock was ever heard.
  bool alone() const { return heard_.empty(); }

  // Returns a text for people if clocks differ by more than ten seconds. Returns an empty text if
  // they do not, or if it has said so in the last ten minutes.
  std::string Complain(WallMillis own, Micros now);

 private:
  struct Heard {
    WallMillis wall;
    Micros at;
  };
  using Readings = absl::InlinedVector<std::pair<WallMillis, NodeId>, 5>;

  static WallMillis Middle(const Readings& clocks) { return clocks[(clocks.size() - 1) / 2].first; }
  // Returns what all known clocks show now, in the order of time.
  Readings Clocks(WallMillis own, Micros now) const;

  const NodeId self_;
  std::map<NodeId, Heard> heard_;
  Micros complained_at_;
};

}  // namespace jfs::node

#endif  // CORE_NODE_RAFT_CLOCK_AGREEMENT_H_
