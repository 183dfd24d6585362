#ifndef SIM_RAFT_TIER_PEER_H_
#define SIM_RAFT_TIER_PEER_H_

#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "core/raft/raft.h"
#include "sim/raft_tier/disk.h"
#include "sim/raft_tier/setup.h"

namespace jfs::sim::raft_tier {

// What a master loses when it crashes: the real Raft, and what its driver still has to do.
struct Memory {
  // A message that may leave when the write `after` has ended.
  struct Held {
    raft::PersistToken after;
    raft::Message message;
  };
  struct Snapshot {
    NodeId to;
    node::AppliedRow content;  // at index 0: there is nothing to send
    raft::Term term;
    bool installed = false;
  };

  raft::Raft raft;
  raft::RoleSummary role;  // after the last step
  Micros deadline;         // by this master's clock, like all times here
  std::vector<Write> writes;
  raft::PersistToken written;
  std::vector<Held> held;
  std::vector<Snapshot> snapshots;
  std::vector<raft::ReadLog> log_reads;
  node::AppliedRow state;  // at index 0: there is none
  raft::LogIndex committed;
  raft::LogIndex applied;
  bool disk_low = false;

  // For oracles: when the last write ended, and when each master was last heard. A new leader
  // counts as having heard all.
  Micros written_at;
  std::array<Micros, kMostMasters> heard_at;
  std::array<Micros, kMostMasters> snapshot_failed_at;  // in this term
};

// One master.
struct Peer {
  NodeId id;
  Disk disk;
  std::optional<Memory> memory;  // none: it is down
  uint64_t starts = 0;
  bool destroyed = false;  // its disk has lost promises, and does not yet say that it is admitted
  bool state_lost = false;

  // A removed master ends, and does not start again.
  bool ended() const { return disk.hard_state.membership.WasRemoved(id); }
  bool leads() const { return memory && memory->role.role == raft::Role::kLeader; }
};

// By number. Copies of a group share a master until it changes.
using Peers = std::vector<std::shared_ptr<Peer>>;

}  // namespace jfs::sim::raft_tier

#endif  // SIM_RAFT_TIER_PEER_H_
