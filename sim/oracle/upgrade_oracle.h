#ifndef SIM_ORACLE_UPGRADE_ORACLE_H_
#define SIM_ORACLE_UPGRADE_ORACLE_H_

#include <cstdint>
#include <map>

#include "core/base/identity.h"
#include "core/base/time.h"
#include "core/ns/api/request.h"
#include "core/raft/types.h"
#include "sim/master/master.h"
#include "sim/oracle/committed_history.h"

namespace jfs::sim {

// Returns whether the last release does not know this operation.
bool IsNewerThanRelease(const ns::Command& command);

// A leader must not be the first to use something new while it hears a master of the last release.
// That master could not apply it, and would end. And today's code must not apply entries from
// before that release. Violations are thrown.
class UpgradeOracle {
 public:
  explicit UpgradeOracle(const CommittedHistory* history) : history_(history) {}

  // A payload of `from` has reached this run of `node`. `old`: the last release has sent it.
  void Delivered(Micros now, NodeId node, uint64_t run, NodeId from, bool old);
  void AfterStep(Micros now, NodeId node, uint64_t run, const Master& master);
  // Returns whether a committed command has shut the last release out for good.
  bool IsFinal();

 private:
  struct Seen {
    uint64_t run = 0;
    raft::LogIndex last_index;
    std::map<NodeId, Micros> old;  // and when they were last heard
    // Those of them that were old at the last step already. Within a step, a call can come before
    // the payload.
    std::map<NodeId, Micros> known_old;
    bool leads = false;
    bool began_empty = false;  // this run has had an empty state
  };
  Seen& SeenOf(NodeId node, uint64_t run);
  void CheckOldEntries(NodeId node, const node::NodeStatus& status, Seen* seen) const;

  const CommittedHistory* history_;
  std::map<NodeId, Seen> seen_;
  uint64_t entries_read_ = 0;  // of the history
  bool final_ = false;
};

}  // namespace jfs::sim

#endif  // SIM_ORACLE_UPGRADE_ORACLE_H_
