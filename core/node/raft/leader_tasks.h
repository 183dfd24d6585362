#ifndef CORE_NODE_RAFT_LEADER_TASKS_H_
#define CORE_NODE_RAFT_LEADER_TASKS_H_

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "absl/status/statusor.h"

#include "core/node/calls.h"
#include "core/node/file_leases.h"
#include "core/node/mirror_coordinator.h"
#include "core/node/raft/applier.h"
#include "core/node/raft/peers.h"
#include "core/node/raft/step_context.h"

namespace jfs::node {

// What a leader adds to the log by itself: timestamps, verdicts on file leases, access times, and
// the commands that set up and maintain the namespace. None of its memory outlives a term.
//
// All functions but NextProposal and UpdateAccessTime REQUIRE a state.
class LeaderTasks {
 public:
  // All must outlive this object. Commands go to `calls`.
  LeaderTasks(const Config& config, const Applier* applier, const Peers* peers,
              MirrorCoordinator* mirror, Calls* calls);

  // Stamps the next batch of waiting calls. REQUIRES: step.leads() and a waiting call.
  Calls::Proposal NextProposal(const StepContext& step);

  // Steps the mirror and adds the commands that are due. Does nothing unless this master leads and
  // has applied all earlier terms. An error is a failed read of the state, or FailedPrecondition
  // for a wrong configuration.
  absl::Status Run(const StepContext& step, ClusterId cluster);
  // Returns when Run is due at a leader that is ready in `term`.
  Micros NextDeadline(raft::Term term) const;

  // A call that opens a file renews the lease of its client. If another client writes the file,
  // the command must say whether that client's lease has expired. `*amended` is set if that differs
  // from `command`. An error is a failed read.
  //
  // Both return false if the client must retry: a proposal that may end its lease is undecided.
  absl::StatusOr<bool> CheckLease(const StepContext& step, const ns::Command& command,
                                  std::optional<ns::Command>* amended);
  bool RenewLeases(const StepContext& step, const std::vector<std::string>& holders);

  // Proposes a new access time; a follower forwards it to the leader. The reader does not wait for
  // it, and if it is lost, the next read repeats it.
  void UpdateAccessTime(const StepContext& step, const FileAccessed& access);

 private:
  // Allows a proposal once a second in each term, because the last one may still be in flight.
  class Throttle {
   public:
    bool Allow(const StepContext& step);

   private:
    raft::Term term_;
    Micros at_;
  };

  // Paces each snapshot schedule by the monotonic clock. Every step of the wall clock makes a
  // snapshot due, so a flapping clock would soon push out all older ones.
  class SchedulePacer {
   public:
    // Forgets what no longer delays a schedule.
    void Advance(const StepContext& step);
    // Allows two snapshots at once, and then one in three quarters of the interval.
    bool Allow(const ns::Namespace::DueSchedule& schedule, Micros now);

   private:
    raft::Term term_;
    std::map<ns::Namespace::DueSchedule, Micros> used_until_;
  };

  const ns::Namespace& state() const { return *applier_->state(); }
  absl::Status CreateNamespaces(const StepContext& step);
  void FinishDeletes(const StepContext& step);
  void RunSchedules(const StepContext& step);
  Micros AdvanceDue() const;
  Micros FinishDeletesDue() const;
  FileLeases& LeasesOfTerm(const StepContext& step);
  void SkipStamps(const StepContext& step);
  ns::SetLimits WantedLimits() const;
  void UpdateLimits(const StepContext& step);
  absl::StatusOr<bool> CheckLeaseAt(const StepContext& step, ns::NamespaceId ns,
                                    const std::string& path, const std::string& client,
                                    ns::LeaseId* expired);
  void ReleaseExpiredLeases(const StepContext& step);

  const Config& config_;
  const Applier* const applier_;
  const Peers* const peers_;
  MirrorCoordinator* const mirror_;
  Calls* const calls_;

  raft::Term stamped_term_;  // of the last batch
  raft::Term skipped_term_;  // see SkipStamps
  Micros last_stamp_, skipped_at_, idle_since_;
  ns::Position idle_at_;
  Throttle set_limits_, create_namespaces_;
  SchedulePacer pacer_;
  Micros next_schedules_;
  uint64_t schedules_before_ = 0;  // the number of the call after the last RunSchedule
  Micros last_finish_deletes_;
  raft::LogIndex finish_deletes_applied_;  // the applied index at that time
  uint64_t finish_deletes_before_ = 0;     // the number of the call after it
  FileLeases leases_;
  raft::Term leases_term_;          // in which `leases_` began
  std::set<ns::InodeId> accessed_;  // their access time was proposed recently
  Micros accessed_since_;
};

}  // namespace jfs::node

#endif  // CORE_NODE_RAFT_LEADER_TASKS_H_
