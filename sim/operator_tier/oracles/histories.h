#ifndef SIM_OPERATOR_TIER_ORACLES_HISTORIES_H_
#define SIM_OPERATOR_TIER_ORACLES_HISTORIES_H_

#include <deque>

#include "sim/oracle/committed_history.h"

namespace jfs::sim {

// The committed histories of all clusters and backups of a run, each with its reference model. A
// restore, a rollback or a copy of the disks forks one, and a recovery continues whichever has
// written the mirror.
class Histories {
 public:
  Histories(PlantedBugs bugs, Probes* probes) : bugs_(bugs), probes_(probes) {}
  Histories(const Histories&) = delete;
  Histories& operator=(const Histories&) = delete;

  // The run is about to do something that the model does not know. The other oracles go on.
  void Abandon() { abandoned_ = true; }
  bool abandoned() const { return abandoned_; }

  // Both return null after Abandon. The results live as long as this object.
  CommittedHistory* Begin();
  CommittedHistory* Fork(const CommittedHistory* original);

  // Throws a Violation unless a cluster has had these mirrored rows at that end of a mirror.
  void CheckRows(const char* oracle, uint64_t sequence, uint64_t chain,
                 const kv::MemoryStore::Map& rows) const;

 private:
  const CommittedHistory* FindWriter(uint64_t sequence, uint64_t chain) const;

  const PlantedBugs bugs_;
  Probes* const probes_;
  std::deque<CommittedHistory> all_;
  bool abandoned_ = false;
};

}  // namespace jfs::sim

#endif  // SIM_OPERATOR_TIER_ORACLES_HISTORIES_H_
