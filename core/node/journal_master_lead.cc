// A master whose log is in Tablestore, from its attempt to lead until it steps down.

#include <algorithm>
#include <utility>
#include <variant>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"

#include "core/base/status_macros.h"
#include "core/node/applied_row.h"
#include "core/node/journal_master.h"

namespace jfs::node {
namespace {

constexpr NodeId kOnlyMember = NodeId(1);
constexpr Duration kLongestWait = 30 * kSecond;  // between two attempts to lead
// After a recovery that has failed. The next one reads the whole mirror again.
constexpr Duration kRecoveryPause = 120 * kSecond;
// A leader that has not reached Tablestore for so many leases steps down. Perhaps another master
// does reach it, and clients that are told to try again do not look for that one.
constexpr uint64_t kLeasesOfPatience = 5;
// Remembered calls are sorted by the index of their entry, so indexes must rise from leader to
// leader. Each entry raises the sequence, except for those that set up or recover the state. So a
// leader begins at the sequence plus this number, which is more than there are of those.
constexpr uint64_t kIndexesForSetUp = 1'000'000'000;

// Completes a request of the log. The journal has everything that counts, so nothing is kept.
log::DiskCompletion Forget(const log::DiskRequest& request) {
  log::DiskCompletion done{.token = request.token};
  if (std::holds_alternative<log::ReadFile>(request.action)) done.error = log::DiskError::kNotFound;
  return done;
}

}  // namespace

Config JournalMaster::MakeLeaderConfig(const mirror::LeaseBid& bid) const {
  Config config = config_;
  config.journal.reset();
  config.raft.self = kOnlyMember;
  config.raft.initial_members = {kOnlyMember};
  config.raft.election_timeout = raft::kLeasePromise;
  config.raft.heartbeat_interval = raft::kLeasePromise / 3;
  config.log.identity = {kOnlyMember, Incarnation(bid.holder)};
  config.mirror.upload = config.mirror.wait = true;
  config.mirror.lease = bid;
  config.mirror.recovery = recovers_;
  // Several signs of life may be lost before the lease is.
  config.mirror.upload_limits.touch_interval = limits_.lease / 4;
  // As long as calls are remembered, and a tenth more.
  config.mirror.upload_limits.keep_runs = config.limits.retry_cache_millis * kMillisecond * 11 / 10;
  return config;
}

absl::Status JournalMaster::BeginLeading() {
  ++role_;
  recovers_ = follower_->phase() == mirror::Follower::Phase::kNoLog;
  holder_ = random_.Next() | 1;
  mirror::LeaseBid bid{.holder = holder_};
  AppliedRow row{.at = {.index = raft::LogIndex(1), .term = raft::Term(1)},
                 .membership = {.cluster = ClusterId(random_.Next() | 1),
                                .members = {{kOnlyMember, Incarnation(holder_)}}}};
  if (follower_->phase() == mirror::Follower::Phase::kVacant) {
    const mirror::Fence& fence = *follower_->fence();
    if (!absl::SimpleHexAtoi(fence.cluster, &row.membership.cluster.value)) {
      return AwaitOperator(
          absl::StrCat("the journal names a cluster '", fence.cluster, "', which is no number"));
    }
    bid.revision = fence.revision;
    row.at.term = raft::Term(fence.term);
    if (fence.last > 0) row.at.index = raft::LogIndex(kIndexesForSetUp + fence.last);
  }
  kv::WriteBatch batch;
  batch.Put(kAppliedKey, EncodeAppliedRow(row));
  JFS_RETURN_IF_ERROR(store_->Write(batch));
  out_.events.push_back({Event::Severity::kInfo, recovers_ ? "this master recovers from the mirror"
                                                           : "nobody leads: this master tries to"});
  loading_.reset();
  awaits_operator_ = false;
  tries_since_.reset();
  held_ = std::make_unique<kv::HeldStore>(store_);
  leader_ = std::make_unique<Node>(MakeLeaderConfig(bid), held_.get(), now_, random_.Next());
  JFS_RETURN_IF_ERROR(Lead(leader_->Start(now_)));
  if (!disk_low_ || leader_ == nullptr) return absl::OkStatus();
  const Input low = DiskSpace{true};
  return Lead(leader_->Step(now_, wall_, {&low, 1}));
}

Micros JournalMaster::PatienceEnds() const {
  if (gives_up_since_.has_value()) {
    return *gives_up_since_ + (renewed_at_.has_value() ? limits_.lease : 0);
  }
  if (recovers_ || !tries_since_.has_value()) return kNever;
  return renewed_at_.value_or(*tries_since_) + kLeasesOfPatience * limits_.lease;
}

absl::Status JournalMaster::Lead(Output output) {
  std::optional<mirror::UploadStatus> upload;
  while (true) {
    JFS_RETURN_IF_ERROR(output.fatal);
    std::vector<Input> written;
    written.reserve(output.disk.size());
    for (const log::DiskRequest& request : output.disk) {
      written.emplace_back(DiskDone{Forget(request)});
    }
    upload = leader_->upload_status();
    renewed_at_ = upload.has_value() ? upload->renewed_at : std::nullopt;
    problem_ = upload.has_value() ? upload->problem : "";
    Pass(std::move(output));
    JFS_RETURN_IF_ERROR(NumberChanges());
    if (written.empty()) break;
    output = leader_->Step(now_, wall_, written);
  }
  if (const std::string why = WhyRecoveryIsOver(); !why.empty()) {
    recovery_failure_ = why;
    next_recovery_ = now_ + kRecoveryPause;
    return StepDown(why);
  }
  if (!upload.has_value()) return absl::OkStatus();
  // Not earlier: to open a large state takes long, and that says nothing about Tablestore.
  if (!tries_since_.has_value()) tries_since_ = now_;
  if (renewed_at_.has_value()) {
    pause_ = kPause;
    last_holder_ = holder_;
  }
  const size_t held = held_->batches();
  const bool ahead = config_.bugs.Has(PlantedBug::kJ08DiskAheadOfJournal);
  JFS_RETURN_IF_ERROR(held_->Release(ahead ? UINT64_MAX : upload->mirrored));
  written_ += held - held_->batches();
  if (upload->phase == mirror::UploadPhase::kRefused) return StepDown(upload->problem);
  if (upload->phase == mirror::UploadPhase::kDone) {
    return StepDown("it has given its place to another one");
  }
  out_.next_deadline = std::min(out_.next_deadline, PatienceEnds());
  // The calls under way get their answers first.
  if (gives_up_since_.has_value() && calls_.empty() && !std::exchange(lease_returned_, true)) {
    leader_->GiveUpMirror();
    out_.next_deadline = now_;
  }
  return absl::OkStatus();
}

absl::Status JournalMaster::NumberChanges() {
  const ns::Namespace* const state = leader_->state();
  if (state == nullptr) return absl::OkStatus();
  if (recovers_ && !state->mirror().record.whole) {
    // A recovered tree need not fit into memory. The mark keeps a later start from using it.
    held_->Number(1);
    return held_->Release(1);
  }
  if (std::exchange(recovers_, false)) {
    kv::WriteBatch batch;
    batch.Delete(kLoadingKey);
    JFS_RETURN_IF_ERROR(held_->Write(batch));
  }
  if (state->position().sequence() > 0) held_->Number(state->position().sequence());
  return absl::OkStatus();
}

std::string JournalMaster::WhyRecoveryIsOver() const {
  if (!recovers_) return "";
  const MirrorStatus status = leader_->mirror_status();
  if (status.recovery.state == ns::RecoveryState::kFailed) return status.recovery.failure;
  if (!status.load.has_value()) return "";
  return status.load->waits_for_log ? "another master has recovered first" : status.load->failure;
}

void JournalMaster::Pass(Output output) {
  for (Event& event : output.events) out_.events.push_back(std::move(event));
  for (ClientReply& reply : output.replies) PassReply(std::move(reply));
  for (CallTablestore& call : output.tablestore) {
    call.token = Ask(call.token);
    out_.tablestore.push_back(std::move(call));
  }
  for (node::Job& job : output.jobs) {
    std::visit(
        [&](auto& wanted) {
          if constexpr (requires { wanted.token; }) wanted.token = Ask(wanted.token);
        },
        job);
    out_.jobs.push_back(std::move(job));
  }
  out_.next_deadline = output.next_deadline;
}

void JournalMaster::PassReply(ClientReply reply) {
  const auto call = calls_.extract(reply.call);
  // There is nobody who could confirm that this master still leads. So all reads need the lease.
  reply.by_lease = !call.empty() && call.mapped() == CallKind::kRead &&
                   reply.outcome == ClientReply::Outcome::kReply &&
                   !config_.bugs.Has(PlantedBug::kJ02ReadsIgnoreLease);
  if (reply.by_lease && !LeaseValid(now_)) {
    return Refuse(reply.call, ClientReply::Outcome::kNotMirrored);
  }
  reply.leader = NodeId();
  out_.replies.push_back(std::move(reply));
}

absl::Status JournalMaster::StepDown(const std::string& why) {
  out_.events.push_back(
      {Event::Severity::kInfo, absl::StrCat("this master does not lead any more: ", why)});
  for (const auto& [call, kind] : std::exchange(calls_, {})) {
    Refuse(call, kind == CallKind::kWrite ? ClientReply::Outcome::kUnknown
                                          : ClientReply::Outcome::kNotLeader);
  }
  // The others are first.
  next_attempt_ =
      now_ + (gives_up_since_.has_value() ? limits_.lease : pause_ / 2 + random_.Below(pause_));
  pause_ = std::min(2 * pause_, kLongestWait);
  leader_.reset();
  held_.reset();
  renewed_at_.reset();
  gives_up_since_.reset();
  recovers_ = lease_returned_ = false;
  return BeginFollowing();
}

}  // namespace jfs::node
