#include "core/data_node/maintenance/replica_recovery.h"

#include <algorithm>
#include <set>

#include "core/base/concat.h"
#include "core/base/knobs.h"
#include "core/base/status_macros.h"
#include "core/data_node/pipeline/block_salvage.h"
#include "core/data_node/pipeline/replica_uploader.h"

namespace jfs::blocks {
namespace {

using Action = RecoveryTask::Action;

// More than a page of recoveries has.
constexpr size_t kMostReports = 2'000;

}  // namespace

std::vector<ReplicaReport> ReplicaRecovery::ReportsAfter(ns::InodeId after) {
  const MonitorLock lock(*monitor_);
  std::vector<ReplicaReport> reports;
  for (auto at = jobs_.upper_bound(after); at != jobs_.end() && reports.size() < kMostReports;
       ++at) {
    if (at->second.report.has_value()) reports.push_back(*at->second.report);
  }
  return reports;
}

bool ReplicaRecovery::busy() {
  const MonitorLock lock(*monitor_);
  const Micros now = context_.env->Now();
  return std::any_of(jobs_.begin(), jobs_.end(), [&](const auto& job) {
    return now < job.second.changed + 2 * context_.options.poll_interval;
  });
}

void ReplicaRecovery::OnTasks(ns::InodeId after, const Tasks& tasks) {
  if (tasks.next != 0) NoteReached(Knob::kRecoveriesPerPage);
  std::set<ns::InodeId> listed;
  for (const RecoveryTask& task : tasks.recoveries) {
    listed.insert(task.state.file_id);
    if (Admit(task)) context_.tasks->Run([this, task] { Run(task); });
  }
  const MonitorLock lock(*monitor_);
  auto at = jobs_.upper_bound(after);
  while (at != jobs_.end() && (tasks.next == 0 || at->first <= tasks.next)) {
    at = listed.contains(at->first) || at->second.running ? std::next(at) : jobs_.erase(at);
  }
}

bool ReplicaRecovery::Admit(const RecoveryTask& task) {
  const MonitorLock lock(*monitor_);
  const ns::Block& block = task.state.block;
  const Micros now = context_.env->Now();
  Job& job = jobs_[task.state.file_id];
  if (job.running) return false;
  if (job.block != block.id || job.generation_stamp != block.generation_stamp) {
    job = {.block = block.id, .generation_stamp = block.generation_stamp, .changed = now};
  }
  const bool stores = task.action == Action::kStore;
  if (task.action == Action::kReport && job.report.has_value()) return false;
  if (now < job.not_before || Reaches(Knob::kRunningRecoveries, running_) ||
      (stores && Reaches(Knob::kStoringRecoveries, storing_))) {
    return false;
  }
  job.running = true;
  ++running_;
  storing_ += stores ? 1 : 0;
  return true;
}

void ReplicaRecovery::Run(const RecoveryTask& task) {
  std::optional<ReplicaReport> report;
  const absl::Status done = Carry(task, &report);
  const ns::BlockId block = task.state.block.id;
  if (done.ok() && task.action != Action::kReport) {
    context_.env->Count(Event::kBlockRecovered, 1);
    context_.env->Log(task.forced ? Env::Severity::kWarning : Env::Severity::kInfo,
                      Concat("block ", block, " of inode ", task.state.file_id, " is recovered",
                             task.forced ? " without replicas that may have more bytes" : ""));
  } else if (!done.ok() && (task.action != Action::kClose || !absl::IsFailedPrecondition(done))) {
    context_.env->Log(Env::Severity::kWarning,
                      Concat("cannot recover block ", block, " yet: ", done.message()));
  }
  const MonitorLock lock(*monitor_);
  Job& job = jobs_.at(task.state.file_id);
  job.running = false;
  --running_;
  storing_ -= task.action == Action::kStore ? 1 : 0;
  const Micros now = context_.env->Now();
  if (done.ok()) job.changed = now;
  job.not_before =
      done.ok() && task.action == Action::kReport ? now : now + context_.options.poll_interval;
  if (!done.ok() && task.action == Action::kStore) ++job.failures;
  if (report.has_value()) job.report = report;
  if (job.report.has_value()) job.report->failures = job.failures;
}

absl::Status ReplicaRecovery::Carry(const RecoveryTask& task,
                                    std::optional<ReplicaReport>* report) {
  const ns::BlockState& state = task.state;
  if (task.action == Action::kClose) {
    JFS_ASSIGN_OR_RETURN(const std::optional<ns::Object> found, FindInStore(task, std::nullopt));
    return End(task, found.value_or(ns::Object()));
  }
  context_.replicas->Fence(state.block.generation_stamp);
  // The task may be an old one. It must not disturb a writer that has the block since.
  if (task.action == Action::kReport) {
    JFS_ASSIGN_OR_RETURN(const ns::BlockState now,
                         context_.masters->FindBlock(state.file_id, state.block.id));
    if (!now.recovering) return absl::OkStatus();
  }
  JFS_ASSIGN_OR_RETURN(ReplicaMap::Claim claim, context_.replicas->Take(state.block.id));
  JFS_ASSIGN_OR_RETURN(*report, Inspect(state, &claim));
  if (task.action == Action::kReport) return absl::OkStatus();
  if ((*report)->bytes < task.bytes) {
    return absl::DataLossError("the replica has lost bytes since it was chosen");
  }
  absl::Status stored = Store(task, &claim);
  if (!stored.ok()) {
    JFS_ASSIGN_OR_RETURN(*report, Inspect(state, &claim));
  }
  return stored;
}

absl::StatusOr<ReplicaReport> ReplicaRecovery::Inspect(const ns::BlockState& state,
                                                       ReplicaMap::Claim* claim) {
  using ReportState = ReplicaReport::State;
  const uint64_t stamp = state.block.generation_stamp;
  ReplicaReport report{.block = state.block.id, .generation_stamp = stamp};
  const std::optional<OpenBlock> header = claim->header();
  const bool takes_stale = context_.options.bugs.Has(PlantedBug::kD07RecoveryTakesOldCopy);
  if (!header.has_value() ||
      (!context_.masters->last_master_state().IsCurrent(header->generation_stamp, stamp) &&
       !takes_stale)) {
    const bool ended = context_.replicas->FindFinalLength(state.block.id, stamp).has_value();
    const bool knows = context_.replicas->KnowsHistory(stamp) && !ended;
    if (!knows &&
        !std::ranges::all_of(context_.replicas->disks().all(), &DiskHealth::Status::scanned))
      return absl::UnavailableError("its replica may be on a disk that cannot be read");
    report.state = knows ? ReportState::kComplete : ReportState::kUnknown;
    return report;
  }
  JFS_ASSIGN_OR_RETURN(const bool behind_cut,
                       IsBehindCut(context_, state, header->generation_stamp));
  report.state = ReportState::kUnknown;
  if (behind_cut) return report;
  const absl::StatusOr<std::optional<Replica>> replica = claim->Look();
  // Other errors can pass.
  if (!absl::IsDataLoss(replica.status())) JFS_RETURN_IF_ERROR(replica.status());
  report.state = ReportState::kCorrupt;
  if (!replica.ok()) return report;
  report.bytes = (*replica)->block.bytes;
  if ((*replica)->block.corrupt) return report;
  report.state = (*replica)->restarted ? ReportState::kRestarted : ReportState::kComplete;
  return report;
}

absl::StatusOr<std::optional<ns::Object>> ReplicaRecovery::FindInStore(
    const RecoveryTask& task, const std::optional<Replica>& replica) {
  const MasterState master_state = context_.masters->last_master_state();
  // Such masters would close the file without what this server has stored and removed since.
  JFS_RETURN_IF_ERROR(context_.volumes->CheckNoRollback(master_state.cluster()));
  bool own = master_state.Owns(task.state.block.generation_stamp);
  if (own && replica.has_value()) {
    JFS_ASSIGN_OR_RETURN(own, KnowsWriter(context_, task.state, replica->block.generation_stamp));
  }
  if (task.state.writers.empty() || (own && !task.forced)) return std::nullopt;
  return SalvageBlock(context_, task.state, replica, {.forced = task.forced});
}

absl::Status ReplicaRecovery::End(const RecoveryTask& task, const ns::Object& object,
                                  MasterState* master_state) {
  const ns::EndBlockRecovery end{.file_id = task.state.file_id,
                                 .block = task.state.block.id,
                                 .object = object,
                                 .generation_stamp = task.state.block.generation_stamp,
                                 .forced = task.forced};
  return context_.masters->Ask<std::monostate>(end, master_state).status();
}

absl::Status ReplicaRecovery::Store(const RecoveryTask& task, ReplicaMap::Claim* claim) {
  const ns::BlockState& state = task.state;
  JFS_ASSIGN_OR_RETURN(Volume* const volume, context_.volumes->Of(state.ns));
  JFS_ASSIGN_OR_RETURN(const std::optional<Replica> replica, claim->Look());
  const absl::StatusOr<std::optional<ns::Object>> found = FindInStore(task, replica);
  // Otherwise the masters would choose a corrupt replica again and again.
  if (absl::IsDataLoss(found.status()) && replica.has_value()) claim->Recheck();
  JFS_RETURN_IF_ERROR(found.status());
  if (found->has_value()) return End(task, **found);
  OpenBlock block = *claim->header();
  // The bytes behind the corruption were acknowledged, too.
  if (block.corrupt && task.forced) JFS_RETURN_IF_ERROR(QuarantineCopy(context_, state, claim));
  block.file_id = state.file_id;
  block.volume = volume->number();
  JFS_RETURN_IF_ERROR(claim->Continue(block));
  JFS_ASSIGN_OR_RETURN(const ns::Object object,
                       ReplicaUploader(context_, claim, volume).Finish(block));
  MasterState master_state;
  JFS_RETURN_IF_ERROR(End(task, object, &master_state));
  if (!master_state.MirrorLacks(block.generation_stamp) &&
      context_.volumes->AuthorityOf(master_state, block.volume)
          .MayRemoveReplica(block.generation_stamp)) {
    claim->Remove(block.bytes);
  }
  return absl::OkStatus();
}

}  // namespace jfs::blocks
