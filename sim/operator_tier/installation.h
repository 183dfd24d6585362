#ifndef SIM_OPERATOR_TIER_INSTALLATION_H_
#define SIM_OPERATOR_TIER_INSTALLATION_H_

#include <string>
#include <vector>

#include "sim/operator_tier/actors/actor.h"
#include "sim/operator_tier/promises.h"
#include "sim/operator_tier/runbook.h"
#include "sim/operator_tier/users.h"

namespace jfs::sim {

using MirrorKind = Runbook::MirrorKind;

// A file that only the first cluster writes, and that the last one must be able to free.
inline constexpr char kHeirloom[] = "/d/heirloom";
// Garbage collection and the cleanup of replicas run several times.
inline constexpr Duration kCleanupTime = 12 * kSecond;
// The block store learns of a new mirror. A recovery before that yields a guest.
inline constexpr Duration kClusterMarkerTime = 5 * kSecond;

// What the operator of a run is in charge of: the machines that are production now, their users,
// and the promises made to them. Procedures change it. Its functions are the steps that several
// of them share, and may throw a Violation. For one simulated thread.
struct Installation {
  Installation(World* run, Probes* counts, const Setup& chosen);

  // Starts the first cluster.
  void Install();
  Production production() { return {*cluster, rack->site(), faults, clock_stepped}; }
  bool IsFinalized() const {
    return !setup.unfinalized || cluster->state().cluster_version() == ns::kNewestVersion;
  }

  // Returns whether the promise lasts for a whole procedure.
  bool Outlasts(const WayBack& way) const;
  // Returns the backups or the retained moments that do.
  std::vector<WayBack> ListWaysBack(bool backups) const;
  // REQUIRES: there is one.
  WayBack ChooseWayBack(bool backup);
  // Draws whether the operator makes this mistake.
  bool Slips(const char* mistake);

  void WorkAndNoteMoment();
  // Creates a file beside the users' record, whose synced contents are its path.
  void OpenFile(FileClient* writer, const std::string& path) const;
  // Leaves a file of the users open, and returns its path. Its block may be partly stored.
  std::string OpenLog(bool partly_stored);
  // Production's data servers may reach `other` as well for a while, and must stay with production.
  void WorkBeside(Deployment* other);

  void AwaitClusterMarker() const;
  void LoseMasters();
  Deployment* LoadMoment(const WayBack& moment, bool clone);
  // Make production of masters that Runbook::Load or Runbook::Prepare has returned.
  void Promote(Deployment* masters);
  void PromotePrepared(Deployment* masters);
  void ClaimAndBackfill();

  World* const world;
  Probes* const probes;
  Dice dice, slips;
  const MirrorKind kind;
  const Setup setup;
  FaultPeriods faults;
  Runbook book;
  Users users;
  // Of production.
  Runbook::Mirror* mirror = nullptr;
  Deployment* cluster = nullptr;
  Rack* rack = nullptr;
  std::vector<Deployment*> replaced;  // their disks are intact
  Promises promises{world, &book.store(), &users.files()};
  Micros marker_posted = {};
  bool clock_stepped = false;
  std::string history;  // what has been done, for the text of a failure
};

}  // namespace jfs::sim

#endif  // SIM_OPERATOR_TIER_INSTALLATION_H_
