#ifndef SIM_ORACLE_CLOCK_ORACLE_H_
#define SIM_ORACLE_CLOCK_ORACLE_H_

#include <cstdint>
#include <map>

#include "core/base/identity.h"
#include "core/base/time.h"

namespace jfs::sim {

// No change may get a time that only one master's clock has ever shown. So one clock that is years
// ahead leaves no trace. Violations are thrown.
class ClockOracle {
 public:
  // At time `now`, the wall clock of `node` shows `wall`.
  void Shows(NodeId node, WallMillis wall, Micros now);
  // At `now` a change was committed that has the time `wall`. It was made before `now`.
  void Committed(uint64_t index, WallMillis wall, Micros now);
  // At `now` a master is in this term.
  void SeeTerm(uint64_t term, Micros now) { terms_.try_emplace(term, Term{now}); }
  // An entry of this term has advanced the log time, by which retries, tokens and garbage expire.
  // A leader may count only the time of its own term.
  void Elapsed(uint64_t term, uint64_t millis, Micros now);

 private:
  struct Term {
    Micros began;
    uint64_t counted_millis = 0;
  };
  std::map<uint64_t, Term> terms_;
  std::map<NodeId, int64_t> most_ahead_;  // of real time, in milliseconds
};

}  // namespace jfs::sim

#endif  // SIM_ORACLE_CLOCK_ORACLE_H_
