#ifndef SIM_RAFT_TIER_DISK_H_
#define SIM_RAFT_TIER_DISK_H_

#include <cstdint>
#include <vector>

#include "core/node/startup/applied_row.h"
#include "core/raft/io.h"
#include "core/raft/raft.h"

namespace jfs::sim::raft_tier {

// One change of a log: an order of Raft, or a compaction.
struct Write {
  raft::Persist persist;  // token zero: none
  raft::EntryId compact_through;
};

// What a master has made durable. It keeps the contract of core/log, without files and bytes.
struct Disk {
  Incarnation incarnation;
  raft::HardState hard_state;
  raft::EntryId base;
  std::vector<raft::Entry> entries;  // from base.index + 1
  node::AppliedRow state;            // the durable one; at index 0: none
  raft::Membership earlier_members;  // before the last admission
  bool corrupt = false;              // until a hard state says so

  raft::EntryId last() const;
  // Returns null if the log has no entry at `index`.
  const raft::Entry* Find(raft::LogIndex index) const;
  // Returns whether the log has this entry, or the state or the base is beyond its place.
  bool Holds(raft::EntryId entry) const;

  void Take(const Write& write);
  // Loses the vote, and up to `count` entries at the end, with the admission among them.
  void Rot(uint64_t count);
  // Returns what a master finds at its start. A log that does not lead up to the state begins
  // again there.
  raft::Recovered Recover();
  raft::LogRead Read(const raft::ReadLog& request) const;
};

}  // namespace jfs::sim::raft_tier

#endif  // SIM_RAFT_TIER_DISK_H_
