#ifndef SIM_OPERATOR_TIER_FAULT_PERIODS_H_
#define SIM_OPERATOR_TIER_FAULT_PERIODS_H_

#include <optional>
#include <string>
#include <utility>

#include "absl/functional/function_ref.h"

#include "sim/world/dice.h"
#include "sim/world/probes.h"
#include "sim/world/world.h"

namespace jfs::sim {

// Confines the faults of a run to periods that begin and end regardless of what the operator and
// the users are doing. It is also the one place that decides whether a fault excuses an error, so
// every excuse has an end. It must outlive the events of its world.
class FaultPeriods {
 public:
  static constexpr Duration kLongestPeriod = 20 * kSecond;
  // Only drains, absent machines and slow requests to the mirror take longer.
  static constexpr Duration kLongestFault = 20 * kSecond;
  // How long a block recovery waits for a data server. Only the fault data-absent outlasts that.
  static constexpr Duration kGoneTimeout = kLongestPeriod + kLongestFault + 5 * kSecond;

  // `mirror` names the kind that the run has.
  FaultPeriods(World* world, Probes* probes, const char* mirror);

  // Schedules a period within the next minute, unless the last one has not worn off yet.
  void Schedule(Dice dice);
  // The same without a delay.
  void BeginNow(Dice dice);
  bool active() const { return active_; }
  // Faults are counted for this procedure from now on.
  void SetProcedure(std::string name) { procedure_ = std::move(name); }
  // Makes a kind of fault as likely as it can be, until it strikes.
  void Provoke(FaultKind kind);
  // Makes it merely frequent again, and returns whether it has struck since Provoke.
  bool EndProvocation();

  // A procedure causes this fault by itself.
  void Excuse(FaultKind kind);
  bool HasStruck(FaultKind kind) const { return struck_.Has(kind); }
  // Returns until when a period lasts at least that the masters begin to measure now.
  Micros EndOf(Duration period) const;
  // Returns whether a fault can have disturbed something that began at this time.
  bool Excuses(Micros began) const { return began < excused_until_; }
  // The same for what waits for the mirror.
  bool ExcusesDelay(Micros began) const { return Excuses(began) || began < delayed_until_; }
  // Repeats `attempt` until it succeeds. Returns false once it has failed without an excuse.
  bool Retry(absl::FunctionRef<bool()> attempt) const;
  // Waits until `reached` holds. Throws a Violation if it does not, long after the last fault.
  void Await(const char* what, absl::FunctionRef<bool()> reached) const;
  // Sleeps until no period is scheduled, and the last one has worn off.
  void AwaitCalm() const;
  // Sleeps until the cluster has had this much time in which no fault has disturbed it.
  void SleepUndisturbed(Duration time) const;

 private:
  void ScheduleAt(Micros begins, Dice* dice);
  void SetActive(bool active);

  World* const world_;
  bool active_ = false;
  Micros period_ends_, excused_until_;
  Micros delayed_until_;  // by a slow request to the mirror, for which the masters may wait
  FaultSet struck_;
  std::optional<FaultKind> provoked_;
  std::string procedure_;
};

}  // namespace jfs::sim

#endif  // SIM_OPERATOR_TIER_FAULT_PERIODS_H_
