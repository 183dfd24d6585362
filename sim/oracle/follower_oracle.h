#ifndef SIM_ORACLE_FOLLOWER_ORACLE_H_
#define SIM_ORACLE_FOLLOWER_ORACLE_H_

#include <cstdint>
#include <map>

#include "core/base/identity.h"
#include "core/base/time.h"
#include "core/node/io.h"
#include "core/ns/api/reply.h"
#include "core/ns/api/request.h"
#include "sim/oracle/committed_history.h"
#include "sim/world/probes.h"

namespace jfs::sim {

// Checks reads that a master answers although it does not lead. ClientOracle compares each answer
// with the model at its index, as for the leader. This oracle checks the rest:
//
// - Only a client that has asked for it gets such an answer.
// - The position of the answer is not before the one that the client has seen.
// - A later state with the same position gives the same answer. So the position covers everything
//   that the client can have seen.
// - No read waits at a follower for longer than its timeout.
class FollowerOracle {
 public:
  FollowerOracle(const CommittedHistory* history, Probes* probes, Duration timeout)
      : history_(history), probes_(probes), timeout_(timeout) {}

  // A read with a position has reached a run of `node`. The next step takes it.
  void Arrived(NodeId node, uint64_t run, node::CallHandle call, const ns::ReadRequest& request,
               ns::Position seen);
  // `now` is the time of the node. `follows`: it led neither before this step, nor after it.
  void AfterStep(NodeId node, uint64_t run, Micros now, bool follows, const node::Output& output);

 private:
  struct Read {
    ns::ReadRequest request;
    ns::Position seen;
    bool taken = false;
    Micros due = kNever;  // stays so if a leader took the read
  };
  struct Reads {
    uint64_t run = 0;
    std::map<node::CallHandle, Read> open;
  };

  Reads& ReadsOf(NodeId node, uint64_t run);
  void CheckAnswer(NodeId node, const Read& read, const node::ClientReply& reply) const;

  const CommittedHistory* history_;
  Probes* probes_;
  Duration timeout_;
  std::map<NodeId, Reads> reads_;
};

}  // namespace jfs::sim

#endif  // SIM_ORACLE_FOLLOWER_ORACLE_H_
