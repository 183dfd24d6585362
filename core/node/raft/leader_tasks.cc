#include "core/node/raft/leader_tasks.h"

#include <algorithm>
#include <optional>
#include <utility>
#include <variant>

#include "absl/strings/str_cat.h"

#include "core/base/hash.h"
#include "core/base/knobs.h"
#include "core/base/overload.h"
#include "core/base/status_macros.h"
#include "core/node/startup/startup.h"

namespace jfs::node {
namespace {

// The same in bytes, if the journal is the log. Until it has them, the changes are in memory.
constexpr uint64_t kMaxHeldBytes = 16 << 20;

bool IsLive(const ns::Namespace& state) {
  return !state.safe_mode() && !state.authority().superseded;
}

}  // namespace

LeaderTasks::LeaderTasks(const Config& config, const Applier* applier, const Peers* peers,
                         MirrorCoordinator* mirror, Calls* calls)
    : config_(config),
      applier_(applier),
      peers_(peers),
      mirror_(mirror),
      calls_(calls),
      leases_(config.file_leases, config.bugs) {}

bool LeaderTasks::Throttle::Allow(const StepContext& step) {
  if (term_ == step.raft.term && step.now < at_ + kSecond) return false;
  term_ = step.raft.term;
  at_ = step.now;
  return true;
}

void LeaderTasks::SchedulePacer::Advance(const StepContext& step) {
  if (std::exchange(term_, step.raft.term) != step.raft.term) used_until_.clear();
  std::erase_if(used_until_, [&](const auto& one) { return one.second <= step.now; });
}

bool LeaderTasks::SchedulePacer::Allow(const ns::Namespace::DueSchedule& schedule, Micros now) {
  // With the whole interval, a schedule that was delayed once would never catch up.
  const Duration cost = schedule.interval / 4 * 3;
  Micros& used_until = used_until_.try_emplace(schedule, now).first->second;
  if (used_until > now + cost) return false;
  used_until = used_until + cost;
  return true;
}

Calls::Proposal LeaderTasks::NextProposal(const StepContext& step) {
  if (std::exchange(stamped_term_, step.raft.term) != step.raft.term) last_stamp_ = step.now;
  // Log time: the whole milliseconds since the previous batch. The remainder carries over.
  const uint64_t elapsed_millis = (step.now - last_stamp_) / kMillisecond;
  last_stamp_ = last_stamp_ + elapsed_millis * kMillisecond;
  return calls_->NextProposal(step.wall, elapsed_millis);
}

absl::Status LeaderTasks::Run(const StepContext& step, ClusterId cluster) {
  // An applied entry of this term shows that all earlier terms are applied. Do not wait for all
  // committed entries: under load there is always a backlog, and this work must go on.
  if (!step.leads() || !step.raft.ready || applier_->applied().term != step.raft.term) {
    return absl::OkStatus();
  }
  if (!state().has_namespaces()) {
    // The first change gives the tree its first timestamp.
    if (!peers_->time_confirmed()) return absl::OkStatus();
    // The limits are set before the first namespace is created or recovered.
    if (state().recovery().state == ns::RecoveryState::kNone &&
        (state().is_new() || WantedLimits() != state().limits())) {
      if (set_limits_.Allow(step)) calls_->AddInternal(WantedLimits());
      return absl::OkStatus();
    }
  }
  const absl::StatusOr<bool> decided = mirror_->Step({.now = step.now,
                                                      .wall = step.wall,
                                                      .term = step.raft.term,
                                                      .cluster = cluster,
                                                      .state = &state(),
                                                      .store = &applier_->rows()},
                                                     calls_, step.out);
  if (!decided.ok()) return Annotate("cannot read the state for the mirror", decided.status());
  if (!*decided) return absl::OkStatus();

  JFS_RETURN_IF_ERROR(CreateNamespaces(step));
  UpdateLimits(step);
  SkipStamps(step);
  if (state().anything_can_expire() && step.now >= AdvanceDue()) {
    calls_->AddInternal(ns::Advance{});
  }
  RunSchedules(step);
  ReleaseExpiredLeases(step);
  if (state().deletes_pending() && step.now >= FinishDeletesDue()) FinishDeletes(step);
  return absl::OkStatus();
}

// As with NameNodes, the file of the master that leads counts.
ns::SetLimits LeaderTasks::WantedLimits() const {
  ns::SetLimits wanted = config_.limits;
  wanted.version = state().cluster_version().value_or(wanted.version);
  return wanted;
}

void LeaderTasks::UpdateLimits(const StepContext& step) {
  if (state().limits() == config_.limits) return;
  ns::SetLimits wanted = WantedLimits();
  if (wanted != state().limits() && set_limits_.Allow(step)) calls_->AddInternal(std::move(wanted));
}

// These disks may be a copy or a snapshot, which cannot be told from a restart. Its block ids come
// again, but with other stamps its objects do not overwrite those of the original.
//
// Later it skips one now and then, so that the block store can tell an idle cluster from its
// copies.
void LeaderTasks::SkipStamps(const StepContext& step) {
  constexpr uint64_t kLeast = ns::ReserveStamps::kLeastGap, kMost = 1 << 20;
  const bool elected = std::exchange(skipped_term_, step.raft.term) != step.raft.term;
  if (!elected && step.now < skipped_at_ + 10 * kSecond) return;
  skipped_at_ = step.now;
  if (state().volume_count() == 0) return;
  const uint64_t gap = kLeast + HashCombine(step.now.value, step.wall.value) % (kMost - kLeast);
  // If the journal is the log, each command costs a request.
  if (elected || !config_.mirror.whole())
    calls_->AddInternal(ns::ReserveStamps{static_cast<uint32_t>(elected ? gap : 1)});
  // The mirror has no stamps, so it gets a mutation instead, which only drops expired holds. The
  // orphan search needs one, too, as proof that the cluster still has its mirror.
  if (std::exchange(idle_at_, state().position()) != state().position()) idle_since_ = step.now;
  if (step.now >= idle_since_ + 300 * kSecond && IsLive(state()) &&
      state().mirror().record.state == ns::MirrorState::kOn)
    calls_->AddInternal(ns::HoldObjects{});
}

// One entry removes all remembered calls that have expired since the last one. After a burst of
// writes, that must not be those of several seconds.
Micros LeaderTasks::AdvanceDue() const {
  constexpr uint64_t kManyCalls = 50'000;
  return last_stamp_ +
         config_.advance_interval / (state().retry_cache().rows > kManyCalls ? 25 : 1);
}

Micros LeaderTasks::NextDeadline(raft::Term term) const {
  Micros next = mirror_->next_deadline();
  if (state().anything_can_expire()) next = std::min(next, AdvanceDue());
  if (state().deletes_pending()) next = std::min(next, FinishDeletesDue());
  if (state().snapshots().schedules > 0 && state().recovery().state == ns::RecoveryState::kNone)
    next = std::min(next, next_schedules_);
  if (state().has_open_files() && leases_term_ == term) next = std::min(next, leases_.next_look());
  return next;
}

absl::Status LeaderTasks::CreateNamespaces(const StepContext& step) {
  std::vector<std::string> missing;
  for (const std::string& name : config_.namespaces) {
    if (!state().FindNamespace(name).has_value()) missing.push_back(name);
  }
  if (missing.empty()) return absl::OkStatus();
  JFS_RETURN_IF_ERROR(CheckNamespaceNames(state(), config_.namespaces));
  if (!create_namespaces_.Allow(step)) return absl::OkStatus();
  for (std::string& name : missing) calls_->AddInternal(ns::CreateNamespace{std::move(name)});
  return absl::OkStatus();
}

void LeaderTasks::RunSchedules(const StepContext& step) {
  constexpr size_t kMaxAtOnce = 32;
  if (step.now < next_schedules_) return;
  next_schedules_ = step.now + kSecond / 2;
  if (!IsLive(state()) || !calls_->DecidedBefore(schedules_before_)) return;
  pacer_.Advance(step);
  size_t proposed = 0;
  for (const ns::Namespace::DueSchedule& due : state().DueSchedules(step.wall)) {
    if (!pacer_.Allow(due, step.now)) continue;
    calls_->AddInternal(ns::RunSchedule{due.root});
    schedules_before_ = calls_->next_number();
    if (++proposed == kMaxAtOnce) break;
  }
}

void LeaderTasks::FinishDeletes(const StepContext& step) {
  last_finish_deletes_ = step.now;
  finish_deletes_applied_ = applier_->applied().index;
  // Each deleted row adds one to the outbox, and these must not pile up where space is short.
  const ns::Namespace::MirrorStatus mirror = state().mirror();
  const uint64_t sequence = state().position().sequence();
  const bool disks_short =
      step.raft.disks_low && mirror.record.recording() &&
      Exceeds(Knob::kMaxUnmirrored, sequence - std::min(sequence, mirror.record.mirrored));
  const bool memory_short = mirror.record.whole && mirror.outbox_bytes > kMaxHeldBytes &&
                            mirror_->recoverable(state()) < mirror.record.last;
  // An overflow would leave a gap in the retention.
  const bool outbox_short = mirror.record.IsFallingBehind(mirror.outbox_bytes);
  if (disks_short || memory_short || outbox_short) return;
  calls_->AddInternal(ns::FinishDeletes{config_.finish_deletes_rows});
  finish_deletes_before_ = calls_->next_number();
}

// While the last proposal is in flight, or if it was rejected and nothing was applied since, the
// next one waits longer. Otherwise they would pile up behind other commands.
Micros LeaderTasks::FinishDeletesDue() const {
  const bool progress = applier_->applied().index > finish_deletes_applied_ &&
                        calls_->DecidedBefore(finish_deletes_before_);
  return last_finish_deletes_ + (progress ? config_.finish_deletes_interval : kSecond);
}

// ---- File leases ----

FileLeases& LeaderTasks::LeasesOfTerm(const StepContext& step) {
  if (std::exchange(leases_term_, step.raft.term) != step.raft.term) leases_.Begin(step.now);
  return leases_;
}

absl::StatusOr<bool> LeaderTasks::CheckLeaseAt(const StepContext& step, ns::NamespaceId ns,
                                               const std::string& path, const std::string& client,
                                               ns::LeaseId* expired) {
  FileLeases& leases = LeasesOfTerm(step);
  // A release in flight would also close the new file.
  if (!leases.RenewOpener(client, step.now)) return false;
  if (!leases.AnyPastSoftLimit(step.now)) return true;
  const absl::StatusOr<std::optional<ns::Namespace::LeaseInfo>> lease =
      state().LeaseAt(applier_->rows(), ns, path);
  if (!lease.ok()) return Annotate("cannot read the state", lease.status());
  if (lease->has_value() && (*lease)->holder != client) {
    *expired = leases.Check(**lease, calls_->next_number(), step.now);
  }
  return true;
}

absl::StatusOr<bool> LeaderTasks::CheckLease(const StepContext& step, const ns::Command& command,
                                             std::optional<ns::Command>* amended) {
  return std::visit(
      [&]<typename Op>(const Op& op) -> absl::StatusOr<bool> {
        if constexpr (requires { op.expired_lease; }) {
          ns::LeaseId expired = 0;  // only the leader may set it, not a client
          JFS_ASSIGN_OR_RETURN(const bool allowed,
                               CheckLeaseAt(step, command.ns, op.path, op.client_name, &expired));
          if (expired != op.expired_lease)
            std::get<Op>(amended->emplace(command).operation).expired_lease = expired;
          return allowed;
        } else if constexpr (std::is_same_v<Op, ns::RecoverLease>) {
          // The file may get a lease of this client while its last block is recovered.
          return LeasesOfTerm(step).RenewOpener(op.client_name, step.now);
        } else {
          return true;
        }
      },
      command.operation);
}

bool LeaderTasks::RenewLeases(const StepContext& step, const std::vector<std::string>& holders) {
  bool all = true;
  for (const std::string& holder : holders) {
    if (!LeasesOfTerm(step).Renew(holder, step.now)) all = false;
  }
  return all;
}

void LeaderTasks::ReleaseExpiredLeases(const StepContext& step) {
  // Due also forgets holders without open files, so it must run while there are any.
  if (!state().has_open_files() && leases_.knows_nobody()) return;
  FileLeases& leases = LeasesOfTerm(step);
  if (step.now < leases.next_look()) return;
  // In safe mode no file is closed, but leases still age.
  const bool may_release = IsLive(state());
  for (ns::ReleaseLease& release :
       leases.Due(state().leases(), may_release, calls_->decided_through(), calls_->next_number(),
                  step.now)) {
    step.out->events.push_back(
        {Event::Severity::kInfo,
         absl::StrCat("the lease of ", release.holder, " has expired: ",
                      release.max_files == 0 ? "" : absl::StrCat(release.max_files, " of "),
                      "its files are closed")});
    calls_->AddInternal(std::move(release));
  }
}

// ---- Access times ----

void LeaderTasks::UpdateAccessTime(const StepContext& step, const FileAccessed& access) {
  if (!step.running() || !IsLive(state()) || (step.leads() && !step.raft.ready)) return;
  // A path with very many slashes can be read, but does not fit into a command.
  if (access.path.size() > config_.max_command_bytes / 2) return;
  // A file is proposed once, even if many clients read it at the same time.
  if (step.now >= accessed_since_ + kSecond) {
    accessed_.clear();
    accessed_since_ = step.now;
  }
  if (!accessed_.insert(access.file).second) return;
  if (!step.leads()) return peers_->SendIfKnown(step.raft.leader, Lane::kAppend, access, step.out);
  calls_->AddInternal(ns::SetAccessTime{access.path, access.file}, access.ns);
}

}  // namespace jfs::node
