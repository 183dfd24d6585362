#ifndef SIM_ORACLE_LEASE_ORACLE_H_
#define SIM_ORACLE_LEASE_ORACLE_H_

#include <map>
#include <string>

#include "core/base/time.h"
#include "core/ns/api/request.h"
#include "sim/world/fault.h"

namespace jfs::sim {

// Checks the promises of file leases by the simulator's own time. A writer whose renewal was
// acknowledged keeps its files for the hard limit. This holds for any clock rates and any leader.
// Leases that are not renewed end at some time. Violations are thrown.
class LeaseOracle {
 public:
  // `hard` is the limit in the masters' configuration. `clock_error` is the greatest error of their
  // clocks, as a fraction of the measured time.
  LeaseOracle(Duration hard, Ratio clock_error) : hard_(hard), clock_error_(clock_error) {}

  // A leader has acknowledged the renewal of `holder` that arrived at `at`, or has told it that it
  // has a file open. The answer may still get lost.
  void Renewed(const std::string& holder, Micros at);
  // `release` was committed. `effective` is true if the lease still belonged to that holder.
  void Released(const ns::ReleaseLease& release, bool effective, Micros now);

 private:
  Duration hard_;
  Ratio clock_error_;
  std::map<std::string, Micros> renewed_;
};

}  // namespace jfs::sim

#endif  // SIM_ORACLE_LEASE_ORACLE_H_
