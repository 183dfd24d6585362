#include "core/data_node/maintenance/drainer.h"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "core/base/concat.h"
#include "core/base/knobs.h"
#include "core/base/status_macros.h"
#include "core/data_node/maintenance/replica_cleaner.h"
#include "core/ns/api/path.h"
#include "core/ns/api/server_list.h"

namespace jfs::blocks {
namespace {

// In poll intervals. A drain lets busy writers finish their blocks, waits for an evicted one to set
// up its new pipeline, and for a block recovery or the mirror.
constexpr Duration kPollsToFinish = 10, kPollsToMove = 2, kPollsToSettle = 4;
// A server that ends gives up on silent masters, which may have been stopped first.
constexpr Duration kPollsWithoutMasters = 5;
// Heartbeats come every two seconds.
constexpr Duration kPollsToBeHeard = 3;
// A writer waits 30 s for a server on its own host, and then returns to the rest of its pipeline.
constexpr Duration kPollsToReturn = 35;

constexpr char kLeaseAdvice[] = ": run nameraft lease recover, or wait for the lease to expire";

absl::Status NotExamined() { return absl::UnavailableError("its replicas are being examined"); }

absl::Status Obstacle(bool passes, const char* text) {
  return passes ? absl::UnavailableError(text) : absl::FailedPreconditionError(text);
}

// A later writer's replica has other bytes. It must not wait for a capture whose replicas are lost.
absl::StatusOr<bool> MayHoldCapture(const Context& context, const OpenBlock& replica) {
  JFS_ASSIGN_OR_RETURN(const std::vector<ns::Capture> captures,
                       context.masters->ListCapturesOf(replica.id));
  return std::ranges::any_of(captures, [&](const ns::Capture& capture) {
    return capture.last_stamp == 0 || replica.generation_stamp <= capture.last_stamp;
  });
}

}  // namespace

Drainer::Goal Drainer::goal() const {
  if (leaving_) return Goal::kLeave;
  if (ordered_ || excluded_) return Goal::kDrain;
  return evictions_done_ < evictions_requested_ ? Goal::kEvict : Goal::kServe;
}

void Drainer::OnTasks(const Tasks& tasks) {
  const MonitorLock lock(*monitor_);
  const Goal before = goal();
  polled_ = context_.env->Now();
  other_servers_ = tasks.other_servers;
  excluded_ = tasks.excluded;
  if (tasks.order != Tasks::Order::kNone) ordered_ = tasks.order == Tasks::Order::kDrain;
  if (goal() == before) return;
  context_.env->Log(Env::Severity::kInfo, goal() == Goal::kDrain ? "draining" : "in service again");
  began_ = polled_;
  evicted_.clear();
  result_ = NotExamined();
  monitor_->NotifyAll();
}

absl::Status Drainer::EvictWriters(Duration timeout) {
  const MonitorLock lock(*monitor_);
  const uint64_t request = ++evictions_requested_;
  const Micros deadline = context_.env->Now() + timeout;
  monitor_->NotifyAll();
  while (evictions_done_ < request && !stopped_ && context_.env->Now() < deadline)
    monitor_->WaitUntil(deadline);
  return evictions_done_ >= request ? eviction_result_ : absl::DeadlineExceededError("timed out");
}

absl::Status Drainer::Leave(Duration timeout) {
  {
    const MonitorLock lock(*monitor_);
    leaving_ = true;
    began_ = context_.env->Now();
    result_ = NotExamined();
    monitor_->NotifyAll();
  }
  // Run may be waiting for the masters or the store.
  for (const ReplicaMap::Listed& one : context_.replicas->List()) {
    if (one.writer.has_value()) EvictWriter(Goal::kLeave, one).IgnoreError();
  }
  const MonitorLock lock(*monitor_);
  while (!result_.ok() && !absl::IsFailedPrecondition(result_) && !stopped_) {
    const Duration poll = context_.options.poll_interval;
    const Micros silent = std::max(began_ + poll, polled_ + kPollsWithoutMasters * poll);
    if (context_.env->Now() >= silent) return absl::UnavailableError("no master answers");
    if (context_.env->Now() >= began_ + timeout) break;
    monitor_->WaitUntil(std::min(silent, began_ + timeout));
  }
  return result_;
}

bool Drainer::leaving() {
  const MonitorLock lock(*monitor_);
  return leaving_;
}

void Drainer::Stop() {
  const MonitorLock lock(*monitor_);
  stopped_ = true;
  monitor_->NotifyAll();
}

absl::Status Drainer::Admit(const WriteOperation& operation) {
  const MonitorLock lock(*monitor_);
  // A drain fails nobody: the masters may have just chosen this server, or it is the writer's last.
  const bool evicted = goal() == Goal::kDrain && evicted_.contains(operation.request.block) &&
                       !operation.may_fan_out();
  if (!leaving_ && !evicted) return absl::OkStatus();
  return absl::FailedPreconditionError("this data server goes out of service");
}

Drainer::Progress Drainer::progress() {
  const MonitorLock lock(*monitor_);
  if (!ordered_ && !excluded_) return {};
  return {result_.ok() ? AdminState::kDrained : AdminState::kDraining, MessageOf(result_)};
}

bool Drainer::IsWithin(Duration polls) {
  const MonitorLock lock(*monitor_);
  return context_.env->Now() < began_ + polls * context_.options.poll_interval;
}

bool Drainer::AwaitsWriter(ns::BlockId block) {
  const MonitorLock lock(*monitor_);
  const auto at = evicted_.find(block);
  return at != evicted_.end() &&
         context_.env->Now() < at->second + kPollsToMove * context_.options.poll_interval;
}

void Drainer::Run() {
  while (true) {
    Goal pursued = Goal::kServe;
    Micros began;
    uint64_t evictions = 0;
    {
      const MonitorLock lock(*monitor_);
      lock.Await([this] { return stopped_ || goal() != Goal::kServe; });
      if (stopped_) return;
      pursued = goal();
      began = began_;
      evictions = evictions_requested_;
    }
    // Writers may be on their way with a pipeline from before the masters knew.
    const bool early = pursued == Goal::kDrain && IsWithin(kPollsToMove);
    const bool complete =
        std::ranges::all_of(context_.replicas->disks().all(), &DiskHealth::Status::complete);
    absl::Status result = EvacuateAll(pursued);
    const MonitorLock lock(*monitor_);
    if (std::exchange(evictions_done_, evictions) != evictions) {
      eviction_result_ = pursued == Goal::kEvict ? result : absl::OkStatus();
      monitor_->NotifyAll();
    }
    if (pursued == Goal::kEvict || goal() != pursued || began_ != began || stopped_) continue;
    if (early) result.Update(NotExamined());
    if (pursued == Goal::kLeave && !complete)
      result.Update(absl::FailedPreconditionError("a disk cannot be read"));
    if (result.ok() && !result_.ok()) context_.env->Log(Env::Severity::kInfo, "safe to stop");
    result_ = std::move(result);
    monitor_->NotifyAll();
    monitor_->WaitUntil(context_.env->Now() + context_.options.poll_interval / (leaving_ ? 10 : 1));
  }
}

absl::Status Drainer::EvacuateAll(Goal goal) {
  const std::vector<ReplicaMap::Listed> listed = context_.replicas->List();
  {
    const MonitorLock lock(*monitor_);
    first_answer_ = kNever;
  }
  std::vector<absl::Status> results(listed.size());
  TaskGroup workers(context_.env);
  for (size_t first = 0; first < Capped(Knob::kEvacuatedAtOnce, listed.size()); ++first) {
    workers.Run([&, first] {
      for (size_t i = first; i < listed.size(); i += LimitOf(Knob::kEvacuatedAtOnce)) {
        if (listed[i].writer.has_value()) {
          results[i] = EvictWriter(goal, listed[i]);
        } else if (goal != Goal::kEvict) {
          results[i] = listed[i].taken || context_.tasks->stopped()
                           ? absl::UnavailableError("it is being stored")
                           : Evacuate(goal, listed[i].block);
        }
      }
    });
  }
  workers.Join();

  const auto shown = std::ranges::max_element(results, {}, [](const absl::Status& result) {
    return result.ok() ? 0 : absl::IsFailedPrecondition(result) ? 1 : 2;
  });
  if (shown == results.end() || shown->ok()) return absl::OkStatus();
  const auto left = std::ranges::count(results, false, &absl::Status::ok);
  std::string disks;
  for (const DiskHealth::Status& disk : context_.replicas->disks().all()) {
    if (disk.slow) disks += "; " + disk.problem();
  }
  return {shown->code(), Concat(left, left == 1 ? " replica is" : " replicas are", " left; ",
                                ns::PathOfInode(listed[shown - results.begin()].block.file_id),
                                ": ", shown->message(), disks)};
}

absl::StatusOr<bool> Drainer::AwaitTwoLiveWriters(const OpenBlock& block) {
  const Duration poll = context_.options.poll_interval;
  Micros since;
  {
    const MonitorLock lock(*monitor_);
    first_answer_ = std::min(first_answer_, context_.env->Now());
    // A leader that has stalled first works through old heartbeats, and takes them for new.
    since = first_answer_ + poll / 4;
  }
  if (const Micros now = context_.env->Now(); now < since && !context_.tasks->Sleep(since - now))
    return false;
  do {
    const Duration period = std::min(context_.env->Now() - since, kPollsToBeHeard * poll);
    const absl::StatusOr<ns::BlockState> live =
        context_.masters->Ask<ns::BlockState>(FindLiveWriters{block.file_id, block.id, period});
    if (absl::IsFailedPrecondition(live.status())) return true;  // the leader runs 0.4.0
    JFS_RETURN_IF_ERROR(live.status());
    if (ns::ServersIn(live->writers).size() >= 2) return true;
    if (period == kPollsToBeHeard * poll) break;
  } while (context_.tasks->Sleep(poll / 4));
  return false;
}

absl::Status Drainer::EvictWriter(Goal goal, const ReplicaMap::Listed& replica) {
  const OpenBlock& block = *replica.writer;
  const auto stays = [&](bool passes, const char* text) {
    if (goal != Goal::kEvict) return Obstacle(passes, text);
    context_.env->Log(Env::Severity::kWarning,
                      Concat(ns::PathOfInode(block.file_id), " is not evicted: ", text));
    return absl::OkStatus();
  };
  if (goal == Goal::kDrain && IsWithin(kPollsToFinish))
    return stays(/*passes=*/true, "it is being written");
  if (goal != Goal::kLeave) {
    MasterState master_state;
    JFS_ASSIGN_OR_RETURN(const ns::BlockState known,
                         context_.masters->FindBlock(block.file_id, block.id, &master_state));
    if (master_state.cluster_mode.kind != ns::ClusterMode::Kind::kLive)
      return absl::FailedPreconditionError(
          "its writer cannot move while the masters are read-only");
    if (replica.block.file_id == 0 || (known.open && known.writers.empty()))
      return stays(/*passes=*/true, "it is being written");
    if (!known.open) {
      JFS_ASSIGN_OR_RETURN(const bool dropped, DropWriter(context_, master_state, block));
      if (!dropped) return stays(/*passes=*/false, "another cluster may need it");
      return goal == Goal::kEvict ? absl::OkStatus() : NotExamined();
    }
    const size_t width = ns::ServersIn(known.writers).size();
    if (width == 1)
      return stays(/*passes=*/false, "its writer has no other replica, and has to end the block");
    // An idle writer has not noticed a frozen server, and would give up its last replica.
    JFS_ASSIGN_OR_RETURN(const bool has_other, AwaitTwoLiveWriters(block));
    // Of a server that has ended, its next heartbeat tells it.
    if (context_.replicas->IsPipelineBroken(block.id))
      return stays(/*passes=*/true, "its writer has yet to replace another server");
    if (!has_other) return stays(/*passes=*/true, "the other servers of its pipeline are silent");
    const MonitorLock lock(*monitor_);
    if (goal == Goal::kDrain && this->goal() == Goal::kServe) return NotExamined();
    if (width > other_servers_ && (goal == Goal::kDrain || width > 2))
      return stays(/*passes=*/false, "no data server can replace this one in its pipeline");
  }
  {
    const MonitorLock lock(*monitor_);
    if (goal != Goal::kEvict) evicted_[block.id] = context_.env->Now();
  }
  context_.replicas->Evict(block.id,
                           goal == Goal::kEvict ? Eviction::kAsFailure : Eviction::kAsRestart);
  if (goal == Goal::kEvict) return absl::OkStatus();
  return absl::UnavailableError("its writer is moving to another server");
}

absl::Status Drainer::Evacuate(Goal goal, const OpenBlock& listed) {
  if (const absl::Status ready = context_.volumes->ready(); !ready.ok())
    return absl::FailedPreconditionError(ready.message());
  MasterState master_state;
  JFS_ASSIGN_OR_RETURN(const ns::BlockState known,
                       context_.volumes->FindBlock(listed, &master_state));
  const uint64_t stamp = listed.generation_stamp;
  const bool needed = known.open && !known.writers.empty() &&
                      master_state.IsCurrent(stamp, known.block.generation_stamp);
  if (needed && ns::ServersIn(known.writers).size() > 1 && AwaitsWriter(listed.id))
    return absl::UnavailableError("its writer is moving to another server");
  if (goal == Goal::kDrain && known.open &&
      master_state.IsCurrent(stamp, known.block.generation_stamp) && !needed &&
      IsWithin(kPollsToReturn)) {
    const MonitorLock lock(*monitor_);
    if (!evicted_.contains(listed.id)) return absl::UnavailableError("its writer may come back");
  }
  std::optional<ReplicaMap::Claim> claim = context_.replicas->TakeIdle(listed);
  if (!claim.has_value()) return absl::UnavailableError("it is in use");

  if (!known.open)
    JFS_RETURN_IF_ERROR(
        DisposeOfReplica(context_, master_state, known, /*needs_room=*/false, &*claim));
  if (!claim->header().has_value()) return absl::OkStatus();
  if (!needed && known.pending_from.has_value())
    return Obstacle(IsWithin(kPollsToFinish), "its object is not in the block store yet");
  if (!needed && known.IsCapturedIn(claim->header()->bytes) &&
      stamp >= known.block.generation_stamp) {
    // Most captures are stored before it is worth asking.
    JFS_ASSIGN_OR_RETURN(const bool captured,
                         IsWithin(kPollsToFinish) ? true : MayHoldCapture(context_, listed));
    if (captured)
      return absl::UnavailableError(
          "its bytes are being stored for a snapshot; if this lasts, see the log, or delete the "
          "snapshot");
  }
  if (!needed && master_state.Knows(stamp) && stamp > known.forced_stamp) {
    return master_state.MirrorLacks(stamp)
               ? Obstacle(IsWithin(kPollsToSettle), "the mirror does not have its file yet")
               : absl::OkStatus();
  }
  // The owner of the store also disposes of an earlier cluster's replica, once its block has ended.
  const bool disposes =
      master_state.Knows(stamp) ||
      context_.volumes->AuthorityOf(master_state, listed.volume).MayRemoveReplica(stamp);
  if (!needed && known.open && !known.writers.empty() && disposes) {
    return absl::FailedPreconditionError(
        Concat("it may have bytes that its file lacks, and another writer has its block open. If "
               "that one is gone",
               kLeaseAdvice));
  }
  absl::Status result =
      needed ? StoreOpenBlock(master_state, known, &*claim)
             : absl::FailedPreconditionError(
                   "it may have bytes that its file lacks, or another cluster may need it");
  if (!needed || goal != Goal::kLeave || !absl::IsFailedPrecondition(result)) return result;
  // An upload cuts a corrupt replica, all of which an operator may need.
  if (claim->header()->corrupt) return result;
  // As a last resort it becomes an orphan, which a block recovery without this server looks for.
  if (const MonitorLock lock(*monitor_); copied_.contains(listed.id)) return result;
  JFS_RETURN_IF_ERROR(UploadReplica(context_, &*claim).status());
  const MonitorLock lock(*monitor_);
  copied_.insert(listed.id);
  return result;
}

absl::Status Drainer::StoreOpenBlock(const MasterState& master_state, const ns::BlockState& known,
                                     ReplicaMap::Claim* claim) {
  const absl::StatusOr<std::optional<Replica>> found = claim->Look();
  if (absl::IsDataLoss(found.status()))
    return absl::DataLossError(Concat(found.status().message(), kLeaseAdvice));
  JFS_ASSIGN_OR_RETURN(const std::optional<Replica> replica, found);
  const OpenBlock& block = replica->block;
  if (block.bytes < known.stored_bytes() && !block.corrupt) return absl::OkStatus();
  if (known.recovering) return Obstacle(IsWithin(kPollsToSettle), "its block is being recovered");
  // Other servers may have acknowledged bytes that this one has lost.
  if (replica->restarted || block.corrupt || !master_state.Owns(block.generation_stamp)) {
    return absl::FailedPreconditionError(Concat("its writer is gone", kLeaseAdvice));
  }
  JFS_ASSIGN_OR_RETURN(const ns::Object object, UploadReplica(context_, claim));
  const ns::StoreBlock call{block.file_id, block.id, block.generation_stamp, object};
  const absl::Status told =
      context_.masters->AskOf<std::monostate>(master_state.cluster(), call).status();
  if (told.ok()) context_.env->Count(Event::kOpenBlockStored, 1);
  // The next pass sees the outcome. After a refusal, the writer has moved or lost its lease.
  return absl::UnavailableError(told.ok() ? "it is being stored" : told.message());
}

}  // namespace jfs::blocks
