#ifndef SIM_ORACLE_CLIENT_ORACLE_H_
#define SIM_ORACLE_CLIENT_ORACLE_H_

#include <cstdint>

#include "core/node/io.h"
#include "core/ns/api/request.h"
#include "sim/oracle/committed_history.h"
#include "sim/world/probes.h"

namespace jfs::sim {

// An answer that says nothing of the namespace: there is none yet, or the call may not go to it.
bool RefusedUnread(const node::ClientReply& reply);

// Checks linearizability from the clients' side. The commit order is the witness, and every answer
// names its place in it.
//
// Two things are checked. Every answer equals the model's answer at that position. And every
// position comes after all operations that had completed before the call began. Then the order of
// the positions is a legal sequential history that respects real time; a read comes after the write
// at the same position. A system that reports wrong positions gains nothing by it: everything that
// passes here is linearizable.
class ClientOracle {
 public:
  ClientOracle(CommittedHistory* history, Probes* probes) : history_(history), probes_(probes) {}

  // Call this when a call begins. Returns the position before which the call must not be ordered.
  uint64_t Invoked() const { return completed_; }

  // Checks the answer of a write that the caller has received. REQUIRES: reply.outcome is kReply.
  void WriteCompleted(uint64_t floor, const ns::CallId& call, const node::ClientReply& reply);
  // Checks the answer of a read that a node has made. The answer may still get lost.
  void ReadAnswered(const ns::ReadRequest& request, const node::ClientReply& reply);
  // Checks the answer of a read that the caller has received.
  void ReadCompleted(uint64_t floor, const node::ClientReply& reply);

 private:
  void Complete(uint64_t floor, const node::ClientReply& reply);

  CommittedHistory* history_;
  Probes* probes_;
  uint64_t completed_ = 0;  // greatest position of a completed operation
};

}  // namespace jfs::sim

#endif  // SIM_ORACLE_CLIENT_ORACLE_H_
