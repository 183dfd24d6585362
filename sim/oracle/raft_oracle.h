#ifndef SIM_ORACLE_RAFT_ORACLE_H_
#define SIM_ORACLE_RAFT_ORACLE_H_

#include <cstdint>
#include <deque>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "core/base/identity.h"
#include "core/base/time.h"
#include "core/node/io.h"
#include "core/node/node.h"
#include "sim/master/master.h"
#include "sim/oracle/committed_history.h"
#include "sim/world/probes.h"

namespace jfs::sim {

// Checks Raft from outside, over all nodes, after every step of a node. Violations are thrown.
// - Terms and the commit index never fall while a process runs.
// - All nodes commit the same entry at an index.
// - A leader holds everything that was committed before.
// - States at equal indices are equal.
class RaftOracle {
 public:
  // `keeps_log`: there is room for all entries that a follower can need.
  RaftOracle(CommittedHistory* history, Probes* probes, bool keeps_log)
      : history_(history), probes_(probes), keeps_log_(keeps_log) {}

  // `run` counts the starts of the node's process. `local` is the node's own monotonic clock.
  void AfterStep(Micros now, Micros local, NodeId node, uint64_t run, const Master& master);
  // Returns true if another node has led a later term than the last one that `node` led.
  bool OlderThanALeader(NodeId node) const;
  // Forgets what `node` knew, because its disk is new.
  void ForgetDisk(NodeId node) { seen_.erase(node); }
  // A new cluster goes on with the entries. It may use terms that the earlier one has used.
  void BeginNewCluster() { leaders_.clear(); }

 private:
  struct Seen {
    uint64_t run = 0;
    raft::Term term;
    raft::LogIndex commit, applied, last_index;
    raft::Role role = raft::Role::kForming;
    uint64_t snapshots_installed = 0, snapshots_sent = 0;
    bool counted = false;  // is not recovering, in this run
    bool was_recovering = false;
    bool state_lost = false;
    // How far the state was some time ago, and now and then since.
    Micros earlier_at, later_at;
    raft::LogIndex earlier_applied, later_applied;
    Micros at;                      // of its last step
    Micros awake_since;             // it has done something every second since
    raft::LogIndex first_index;     // of its log
    std::set<NodeId> snapshot_for;  // as a leader
    std::vector<raft::FollowerStatus> followers;
    // Of the snapshots for this node in a term, since it has installed one, when the latest ones
    // began.
    raft::Term snapshots_in;
    std::deque<Micros> snapshots_begun;
  };

  void CheckLeader(NodeId node, const Master& master, const raft::Status& status);
  // A snapshot costs the whole state. Nobody gets one who is silent, or needs none. After a failure
  // the leader rests.
  void CheckSnapshots(Micros now, NodeId leader, const raft::Status& status, Seen* seen);
  // A leader does not drop what a follower needs that answers.
  void CheckLogKept(Micros local, NodeId leader, const raft::Status& status, const Seen& before);
  void CheckCommitted(NodeId node, const Master& master, const raft::Status& status,
                      const Seen& before);

  CommittedHistory* history_;
  Probes* probes_;
  const bool keeps_log_;
  std::map<raft::Term, NodeId> leaders_;
  std::map<NodeId, Seen> seen_;
};

}  // namespace jfs::sim

#endif  // SIM_ORACLE_RAFT_ORACLE_H_
