#ifndef SIM_OPERATOR_TIER_ORACLES_HISTORY_ORACLE_H_
#define SIM_OPERATOR_TIER_ORACLES_HISTORY_ORACLE_H_

#include <memory>
#include <vector>

#include "sim/cluster/wire_tap.h"
#include "sim/operator_tier/client_ports.h"
#include "sim/oracle/client_oracle.h"
#include "sim/oracle/raft_oracle.h"

namespace jfs::sim {

// Checks one Raft group against its history: votes, leases, committed entries and states, each
// reply against the reference model, and linearizability. Each function can throw a Violation.
class HistoryOracle {
 public:
  // All arguments must outlive this object.
  HistoryOracle(const World* world, Probes* probes, CommittedHistory* history,
                const std::vector<std::unique_ptr<Process>>* masters)
      : world_(world),
        probes_(probes),
        history_(history),
        raft_(history, probes, /*keeps_log=*/false),
        wire_(masters),
        clients_(history, probes) {}

  CommittedHistory& history() const { return *history_; }

  void OnStep(const Process& master);
  void OnSend(const Process& master, const SharedBytes& payload) { wire_.SeeSent(master, payload); }
  // Returns the `floor` for the reply to a call that begins now.
  uint64_t OnCall() const { return clients_.Invoked(); }
  void OnReply(uint64_t floor, const ClientPorts::Call& call, const node::ClientReply& reply);
  // All entries in the log of this master are committed from now on. Returns false if it lacks one
  // that was committed before: the followers' disks can be ahead of the leader's.
  bool OnRescue(const Process& founder);

 private:
  const World* const world_;
  Probes* const probes_;
  CommittedHistory* const history_;
  RaftOracle raft_;
  WireTap wire_;
  ClientOracle clients_;
};

}  // namespace jfs::sim

#endif  // SIM_OPERATOR_TIER_ORACLES_HISTORY_ORACLE_H_
