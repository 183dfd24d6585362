#ifndef SIM_CLUSTER_WIRE_TAP_H_
#define SIM_CLUSTER_WIRE_TAP_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "core/base/bytes.h"
#include "core/log/log.h"
#include "core/raft/message.h"
#include "sim/cluster/process.h"
#include "sim/oracle/protocol_oracle.h"

namespace jfs::sim {

// Shows the messages, disks and leases of a whole cluster to the oracles of the Raft tier. Each
// function can throw a Violation.
class WireTap {
 public:
  // `processes` must outlive this object.
  explicit WireTap(const std::vector<std::unique_ptr<Process>>* processes)
      : processes_(processes) {}

  // Call it when a payload leaves.
  void SeeSent(const Process& sender, const SharedBytes& payload);
  // Call it after each step of a master.
  void AfterStep(const Process& process);
  // The new cluster may use the terms of the earlier one again.
  void BeginNewCluster() { oracle_ = {}; }

 private:
  // Returns what a crash would leave of the log, unless a fault has destroyed something of it.
  static std::optional<log::RecoveredLog> ReadTrustedLog(const Process& process);
  static void CheckVote(const Process& voter, raft::Term term, NodeId candidate);
  static void CheckAcknowledged(const Process& follower, raft::Term term, raft::LogIndex match);

  const std::vector<std::unique_ptr<Process>>* const processes_;
  ProtocolOracle oracle_;
  uint64_t acknowledgements_ = 0;
};

}  // namespace jfs::sim

#endif  // SIM_CLUSTER_WIRE_TAP_H_
