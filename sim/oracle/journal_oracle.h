#ifndef SIM_ORACLE_JOURNAL_ORACLE_H_
#define SIM_ORACLE_JOURNAL_ORACLE_H_

#include <cstdint>
#include <deque>
#include <map>

#include "core/base/identity.h"
#include "core/base/time.h"
#include "core/kv/memory_store.h"
#include "core/mirror/fence.h"
#include "core/node/node.h"
#include "sim/oracle/committed_history.h"
#include "sim/world/probes.h"

namespace jfs::sim {

// Watches masters whose log is the journal in Tablestore, as RaftOracle watches those with Raft.
//
// Each leader has entries of its own. An entry is committed when the fence in Tablestore has passed
// it, whatever any master believes. So the history has just what survives the loss of all machines.
// Violations are thrown.
class JournalOracle {
 public:
  // Followers wait for `lease` before they take a fence.
  JournalOracle(CommittedHistory* history, Probes* probes, Duration lease)
      : history_(history), probes_(probes), lease_(lease) {}

  // Call this after each step of a master. `disk` has the rows of its state store.
  void AfterStep(NodeId node, const node::Node& master, const node::NodeStatus& status,
                 const kv::MemoryStore& disk);
  // Call this after each change of the fence.
  void AfterChange(const mirror::Fence& fence);
  // Checks that a master believes in its lease only while nobody else may take the fence. Call this
  // after its steps, and after each change of the fence. `now` is on its clock.
  void CheckLease(NodeId node, const node::Node& master, Micros now);
  // Checks a master that answers a read.
  void CheckHasFence(NodeId node) const;
  // Checks that a disk has the rows of the newest committed state.
  void CheckRows(NodeId node, const kv::MemoryStore::Map& disk) const;

  // Returns the place in the history of an entry from which `node` has just answered. The entry
  // must be committed.
  raft::EntryId FindPlace(NodeId node, raft::LogIndex index) const;

 private:
  // One attempt of a master to lead.
  struct Leadership {
    NodeId node;
    raft::LogIndex seen;  // the last of its entries
    std::deque<raft::Entry> uncommitted;
    // Its own indexes, and those in the history. The first is for the state with which it began.
    std::map<raft::LogIndex, uint64_t> places;
  };

  void Begin(NodeId node, const node::NodeStatus& status, const kv::MemoryStore& disk);
  void CheckLoaded(NodeId node, uint64_t sequence, const kv::MemoryStore& disk) const;
  void Commit(Leadership* leadership, const mirror::Fence& fence);

  CommittedHistory* history_;
  Probes* probes_;
  const Duration lease_;
  std::map<uint64_t, Leadership> leaderships_;  // by mirror::Fence::holder
  std::map<NodeId, uint64_t> latest_;           // of each master
  std::map<NodeId, bool> loading_;
  mirror::Fence fence_;
  std::map<NodeId, Micros> changed_at_;  // the fence, by the clock of each master
};

}  // namespace jfs::sim

#endif  // SIM_ORACLE_JOURNAL_ORACLE_H_
