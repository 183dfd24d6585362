#ifndef SIM_OPERATOR_TIER_RUNBOOK_H_
#define SIM_OPERATOR_TIER_RUNBOOK_H_

#include <deque>
#include <string>

#include "sim/block_store/block_store.h"
#include "sim/operator_tier/deployment.h"
#include "sim/operator_tier/rack.h"

namespace jfs::sim {

// The machines and stores of a run, and the steps that the manual describes for them. Each step
// waits for the result that the manual names, and throws a Violation if it does not come. For one
// simulated thread. It owns all that it returns.
class Runbook {
 public:
  static constexpr Duration kRetention = 150 * kSecond, kBackupHold = 400 * kSecond;

  // With kJournal, the masters have the backend `ots`, so the mirror is their log.
  enum class MirrorKind : uint8_t { kNone, kBucket, kTablestore, kJournal };
  struct Mirror {
    MirrorService service;
    node::MirrorConfig config;  // of a cluster that keeps it
  };

  struct Backup {
    kv::MemoryStore::Map rows;
    const CommittedHistory* history;
  };

  Runbook(World* world, Probes* probes, const FaultPeriods* faults, Dice* dice, MirrorKind kind,
          const Setup& setup);

  BlockStore& store() { return store_; }
  const BlockStore& store() const { return store_; }

  // Gives the faults of machines and networks a chance, as happens every second of a period.
  void Strike();

  Mirror* AddMirror();
  // REQUIRES: it is in a bucket.
  Mirror* CopyMirror(Mirror* original);
  // Takes snapshots of the disks of running masters. REQUIRES: their set was never changed.
  Deployment* CopyMasters(const Deployment& original);
  // Returns the history of such snapshots, or null.
  CommittedHistory* ForkHistory(const Deployment& original);
  Rack* AddRack(Deployment* masters);
  // Gives `masters` the address of a rack's former masters.
  void Connect(Rack* rack, Deployment* masters);

  Deployment* Install(Mirror* mirror);
  // Starts or restarts the masters as a cluster that keeps this mirror.
  void Restart(Deployment* masters, Mirror* mirror) const;
  // They have empty disks, and do not run yet.
  Deployment* AddMasters();
  // The first half of a recovery, or a clone. Returns null if the masters refuse the target.
  Deployment* Load(Mirror* mirror, const mirror::RecoveryTarget& target, bool clone = false);
  // The same with `nameraft recover`: the masters have a prepared disk, and do not run yet.
  // Given `masters`, it replaces the disk of the last one, and the others keep running.
  Deployment* Prepare(Mirror* mirror, const mirror::RecoveryTarget& target,
                      Deployment* masters = nullptr);
  // The second half.
  void EnableWrites(Deployment* masters, Mirror* mirror) const;
  Backup BackUp(Deployment* masters);
  Deployment* Restore(const Backup& backup, Mirror* mirror);
  void Rescue(Deployment* masters, Mirror* mirror) const;
  void ClaimStore(Deployment* masters) const;
  // Replaces what is in the mirror.
  void Backfill(Deployment* masters, Mirror* mirror) const;
  void AwaitSynced(Deployment* masters) const;
  // Compares the newest state of a mirror with the history, or in a bucket any retained one.
  void CheckMirror(Mirror* mirror) const;
  // Waits for the data servers, and runs 'nameraft store move' if they ask for it.
  void AwaitReady(Deployment* masters) const;

 private:
  // Unlike AddMirror, it never has a real store.
  Mirror* AddPlainMirror();
  void InjectFaultsEverySecond();
  void CheckLoaded(const CommittedHistory* history) const;

  World* const world_;
  Probes* const probes_;
  const FaultPeriods* const faults_;
  Dice* const dice_;
  const MirrorKind kind_;
  const Setup setup_;
  const PlantedBugs bugs_ = setup_.config.options.bugs;
  Histories histories_{bugs_, probes_};
  BlockStore store_;
  BlockStore second_store_{world_, probes_, {}};
  std::deque<Mirror> mirrors_;
  std::deque<Deployment> deployments_;
  std::deque<Rack> racks_;
};

}  // namespace jfs::sim

#endif  // SIM_OPERATOR_TIER_RUNBOOK_H_
