#include "core/node/node.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"

#include "core/base/check.h"
#include "core/base/overload.h"
#include "core/node/journal_master.h"
#include "core/node/node_impl.h"

namespace jfs::node {
namespace {

const char* WhyNotLeader(raft::LeadershipEnd end) {
  switch (end) {
    case raft::LeadershipEnd::kNone:
      break;
    case raft::LeadershipEnd::kNewerTerm:
      return "another master has begun a newer term";
    case raft::LeadershipEnd::kHandedOver:
      return "it has handed leadership over";
    case raft::LeadershipEnd::kNoMajority:
      return "most masters have not answered for an election timeout";
    case raft::LeadershipEnd::kSlowDisk:
      return "its disk completes no writes";
    case raft::LeadershipEnd::kReplaced:
      return "another disk has taken the place of this one";
  }
  return "unknown";
}

// These must be possible while the mirror does not work.
bool AboutMirror(const ns::Operation& operation) {
  return std::holds_alternative<ns::BeginBackfill>(operation) ||
         std::holds_alternative<ns::DisableMirror>(operation);
}

}  // namespace

Node::Node(Config config, kv::StateStore* store, Micros now, uint64_t seed) {
  if (config.journal.has_value()) {
    journal_ = std::make_unique<JournalMaster>(std::move(config), store, now, seed);
  } else {
    impl_ = std::make_unique<Impl>(std::move(config), store, now, seed);
  }
}
Node::~Node() = default;
Output Node::Start(Micros now) { return journal_ ? journal_->Start(now) : impl_->Start(now); }
Output Node::Step(Micros now, WallMillis wall, std::span<const Input> inputs) {
  return journal_ ? journal_->Step(now, wall, inputs) : impl_->Step(now, wall, inputs);
}
bool Node::LeaseValid(Micros now) const {
  return journal_ ? journal_->LeaseValid(now) : impl_->LeaseValid(now);
}
bool Node::serving() const { return journal_ ? journal_->serving() : impl_->serving(); }
NodeStatus Node::status() const {
  NodeStatus status;
  ReadStatus(&status);
  return status;
}
void Node::ReadStatus(NodeStatus* status) const {
  if (impl_ != nullptr) return impl_->ReadStatus(status);
  *status = journal_->status();
}
MirrorStatus Node::mirror_status() const {
  return journal_ ? journal_->mirror_status() : impl_->mirror_status();
}
std::optional<mirror::UploadStatus> Node::upload_status() const {
  return journal_ ? std::nullopt : impl_->upload_status();
}
void Node::GiveUpMirror() {
  if (impl_ != nullptr) impl_->GiveUpMirror();
}
const ns::Namespace* Node::state() const { return journal_ ? journal_->state() : impl_->state(); }
const raft::Entry* Node::entry(raft::LogIndex index) const {
  return journal_ ? journal_->entry(index) : impl_->entry(index);
}
const kv::View& Node::rows() const { return journal_ ? journal_->rows() : impl_->rows(); }

Node::Impl::Impl(Config config, kv::StateStore* store, Micros now, uint64_t seed)
    : config_(std::move(config)),
      store_(store),
      seed_(seed),
      now_(now),
      clocks_(config_.raft.self),
      calls_(BatchLimits{config_.batch_bytes, config_.batch_commands, config_.max_command_bytes},
             config_.self),
      follower_reads_(config_.follower_reads, config_.bugs),
      leases_(config_.file_leases, config_.bugs),
      mirror_(config_.mirror, config_.raft.self, config_.raft.initial_members, &job_tokens_,
              config_.bugs),
      mirror_wait_(config_.bugs),
      receiver_(&job_tokens_) {
  config_.raft.bugs = config_.bugs;
  config_.log.bugs = config_.bugs;
}

Output Node::Impl::Step(Micros now, WallMillis wall, std::span<const Input> inputs) {
  CHECK_GE(now, now_) << "the driver's clock went back";
  now_ = now;
  own_wall_ = wall;
  AgreeOnTime();
  for (const Input& input : inputs) {
    if (phase_ == Phase::kStopped) break;
    Take(input);
  }
  if (phase_ != Phase::kRecovering && phase_ != Phase::kStopped) FinishTurn();
  Output out = std::exchange(out_, Output());
  if (!out.fatal.ok()) {
    // After a fatal error no effect may leave: it could rest on data that did not reach the disk.
    out.send.clear();
    out.replies.clear();
    out.jobs.clear();
    out.tablestore.clear();
    out.disk.clear();
    return out;
  }
  out.next_deadline = NextDeadline();
  return out;
}

void Node::Impl::Take(const Input& input) {
  // There is no Raft peer and no state until the log is read.
  if (phase_ == Phase::kRecovering) {
    std::visit(Overload{
                   [&](const DiskDone& done) { OnRecovery(recovery_->Step(done.completion)); },
                   [&](const ClientCommand& call) {
                     out_.replies.push_back(ClientReply{
                         .call = call.call, .outcome = ClientReply::Outcome::kNotLeader});
                   },
                   [&](const ClientRead& read) {
                     out_.replies.push_back(ClientReply{
                         .call = read.call, .outcome = ClientReply::Outcome::kNotLeader});
                   },
                   [&](const RenewLeases& renew) {
                     out_.replies.push_back(ClientReply{
                         .call = renew.call, .outcome = ClientReply::Outcome::kNotLeader});
                   },
                   [&](const Drain&) { out_.drained = true; },
                   [&](const DiskSpace& space) { disk_low_at_start_ = space.low; },
                   [](const auto&) {},
               },
               input);
    return;
  }
  std::visit(
      Overload{
          [&](const Tick&) { StepRaft(raft::Tick{}); },
          [&](const PeerPayload& payload) { TakePeerPayload(payload); },
          [&](const DiskDone& done) { OnLog(log_->Complete(done.completion)); },
          [&](const ClientCommand& call) { TakeClientCommand(call); },
          [&](const ClientRead& read) { TakeClientRead(read); },
          [&](const RenewLeases& renew) {
            new_reads_.push_back(WaitingRead{.call = renew.call, .renew = renew.holders});
          },
          [&](const StateFlushed& flushed) { OnStateFlushed(flushed); },
          [&](const CheckpointTaken& taken) {
            for (auto& sender : senders_) {
              if (sender->OnCheckpointTaken(now_, taken, &out_)) break;
            }
            // The damaged part may be one that nobody reads. So go on if nobody else can serve.
            if (absl::IsDataLoss(taken.status) && HasSuccessor()) OnStateFailure(taken.status);
          },
          [&](const CheckpointRead& read) {
            for (auto& sender : senders_) {
              if (sender->OnCheckpointRead(now_, read, &out_)) break;
            }
          },
          [&](const StagingPrepared& prepared) { receiver_.OnStagingPrepared(prepared, &out_); },
          [&](const StagedWritten& written) { receiver_.OnStagedWritten(written, &out_); },
          [&](const StagedInstalled& installed) { OnStagedInstalled(installed); },
          [&](const StoreFailed& failed) { OnStateFailure(failed.status); },
          [&](const TablestoreAnswered& answered) { mirror_.OnAnswer(answered); },
          [&](const DiskSpace& space) { StepRaft(raft::DiskSpace{space.low}); },
          [&](const Drain&) {
            if (!draining_) drain_started_ = now_;
            draining_ = true;
            StepRaft(raft::TransferLeadership{NodeId{}});
          },
          [&](const TransferLeadership& transfer) {
            StepRaft(raft::TransferLeadership{transfer.to});
          },
      },
      input);
}

void Node::Impl::TakeClientCommand(ClientCommand call) {
  const raft::RoleSummary raft = raft_->role_summary();
  ClientReply refusal{.call = call.call, .leader = raft.leader};
  if (raft.role != raft::Role::kLeader) {
    refusal.outcome = ClientReply::Outcome::kNotLeader;
  } else if (raft.ready && phase_ == Phase::kRunning && InRecovery()) {
    refusal.reply.code = ns::Code::kRecoveryMode;
    refusal.reply.position = namespace_->position();
  } else if (!raft.ready || phase_ != Phase::kRunning || call.command.ns == 0 ||
             !namespace_->has_namespaces()) {
    refusal.outcome = ClientReply::Outcome::kNotReady;
  } else if (const NodeId old = FindTooOld(ns::FeatureLevelOf(call.command.operation));
             old != NodeId{} && !config_.bugs.Has(PlantedBug::kU01NewCallsInUpgrade)) {
    refusal.reply.code = ns::Code::kMasterTooOld;
    refusal.reply.arguments = {absl::StrCat(old.value)};
    refusal.reply.position = namespace_->position();
    // This tells nothing of the tree, and the mirror may be stale until the upgrade is done.
    if (config_.mirror.wait) mirror_wait_.Exempt(call.call);
  } else if (AboutMirror(call.command.operation) && !config_.mirror.whole()) {
    if (config_.mirror.wait) mirror_wait_.Exempt(call.call);
    calls_.Add(call, &out_);
    return;
  } else if (mirror_wait_.late()) {
    refusal = mirror_wait_.Refusal(call.call);
  } else if (!JudgeLease(&call.command)) {
    refusal.outcome = ClientReply::Outcome::kNotReady;
  } else {
    calls_.Add(call, &out_);
    return;
  }
  out_.replies.push_back(std::move(refusal));
}

NodeId Node::Impl::FindTooOld(uint64_t feature_level) const {
  if (feature_level <= std::max(namespace_->feature_level(), ns::kRecoveryFeatureLevel)) return {};
  for (const auto& [peer, level] : peer_levels_) {
    if (level.known < feature_level && now_ < level.heard_at + kOldMasterPatience) return peer;
  }
  return {};
}

void Node::Impl::TakePeerPayload(const PeerPayload& payload) {
  peer_levels_[payload.from] = {payload.feature_level, now_};
  absl::StatusOr<PeerBody> body = DecodePeerPayload(payload.payload);
  if (!body.ok()) {
    Say(Event::Severity::kWarning, absl::StrCat("ignored a payload of master ", payload.from.value,
                                                ": ", body.status().message()));
    return;
  }
  std::visit(
      Overload{
          [&](raft::Message& message) {
            if (message.from.node != payload.from || message.to != config_.raft.self) return;
            TakeRaftMessage(std::move(message));
          },
          [&](const SnapshotOffer& offer) { OnSnapshotOffer(payload.from, offer); },
          [&](const SnapshotResume& resume) {
            SnapshotSender* sender = FindSender(resume.transfer, payload.from);
            if (sender != nullptr) sender->OnResume(now_, resume, &out_);
          },
          [&](const SnapshotChunk& chunk) { receiver_.OnChunk(payload.from, chunk, &out_); },
          [&](const SnapshotAck& ack) {
            SnapshotSender* sender = FindSender(ack.transfer, payload.from);
            if (sender != nullptr) sender->OnAck(now_, ack, &out_);
          },
          [&](const SnapshotDone& done) {
            SnapshotSender* sender = FindSender(done.transfer, payload.from);
            if (sender != nullptr) sender->OnDone(done);
          },
          [&](const MirrorSetting& setting) { mirror_.OnSetting(payload.from, setting, now_); },
          [&](const StateWanted&) { OnStateWanted(payload.from); },
          [&](const StatePromised&) { OnStatePromised(); },
          [&](const ClockReading& reading) { HearClock(payload.from, reading.wall); },
          [&](const CommitWanted&) { OnCommitWanted(payload.from); },
          [&](const FileAccessed& access) { ProposeAccessTime(access); },
          [&](const CommitReached& reached) { state_age_.RaiseCommit(reached.commit); },
      },
      *body);
}

// Proposes the commands of this turn together. Then applies committed entries and answers calls.
void Node::Impl::FinishTurn() {
  ProposeWaiting();
  if (!new_reads_.empty()) {
    ++last_read_id_;
    asked_reads_.emplace(last_read_id_, std::exchange(new_reads_, {}));
    StepRaft(raft::ReadRequested{last_read_id_, raft::ReadRequested::Kind::kLease});
  }
  if (now_ >= raft_deadline_) StepRaft(raft::Tick{});
  if (phase_ == Phase::kRunning) {
    ApplyCommitted();
    ServeReads();
    ProposeLeaderCommands();
    TellMirrorSetting();
    ProposeWaiting();
    MaybeFlush();
  }
  if (phase_ == Phase::kStateLost) AskForState();
  if (phase_ == Phase::kStopped) return;
  if (log_->watermark_behind() && now_ >= last_append_ + config_.idle_watermark_delay) {
    last_append_ = now_;
    OnLog(log_->Idle());
  }
  SweepSenders();
  MaybeInstall();
  NoteRaftChanges();
  HoldAnswers();
  ServeFollowerReads();
  if (draining_) {
    const bool alone = config_.raft.initial_members.size() == 1;
    const bool late = now_ >= drain_started_ + 2 * config_.raft.election_timeout;
    out_.drained = !was_leader_ || alone || late;
  }
}

void Node::Impl::Fail(absl::Status status) {
  if (phase_ == Phase::kStopped) return;
  phase_ = Phase::kStopped;
  Say(Event::Severity::kError, absl::StrCat("stopping: ", status.ToString()));
  out_.fatal = std::move(status);
}

void Node::Impl::Say(Event::Severity severity, std::string text) {
  out_.events.push_back(Event{severity, std::move(text)});
}

void Node::Impl::NoteFormation() {
  const raft::Status raft = raft_->status();
  if (raft.rival != last_rival_ && raft.rival != NodeId{}) {
    Say(Event::Severity::kError,
        absl::StrCat("this disk was prepared for a new cluster, but the disk of master ",
                     raft.rival.value,
                     " belongs to another one, or was prepared, too. If this disk is the right "
                     "one, stop all other masters, empty all their directories, and start them"));
  }
  last_rival_ = raft.rival;
  if (now_ < say_missing_at_ || raft.missing.empty()) return;
  say_missing_at_ = now_ + kMissingInterval;
  Say(Event::Severity::kWarning,
      absl::StrCat("a new cluster needs all its masters once. This one has not heard yet from ",
                   absl::StrJoin(raft.missing, ", ", [](std::string* out, NodeId node) {
                     absl::StrAppend(out, "master ", node.value);
                   })));
}

void Node::Impl::NoteRaftChanges() {
  const raft::RoleSummary raft = raft_->role_summary();
  if (raft.role == raft::Role::kForming) NoteFormation();
  const bool leader = raft.role == raft::Role::kLeader;
  if (leader != was_leader_) {
    Say(Event::Severity::kInfo, leader ? absl::StrCat("became leader of term ", raft.term.value)
                                       : absl::StrCat("is no longer leader, term ", raft.term.value,
                                                      ": ", WhyNotLeader(raft.last_end)));
    for (auto& sender : senders_) {
      if (!leader) sender->Abandon("leadership lost");
    }
    if (!leader) mirror_.EndTerm();
  }
  if (raft.leader != last_leader_ && !leader && raft.leader != NodeId{}) {
    Say(Event::Severity::kInfo,
        absl::StrCat("follows master ", raft.leader.value, " in term ", raft.term.value));
  }
  if (raft.recovering != last_recovering_) {
    Say(raft.recovering ? Event::Severity::kWarning : Event::Severity::kInfo,
        raft.recovering ? "this disk was empty or damaged: votes and acknowledgements of this "
                          "master do not count until the other masters admit the disk"
                        : "the other masters have admitted this disk: this master counts again");
  }
  was_leader_ = leader;
  was_ready_ = leader && raft.ready;
  last_leader_ = raft.leader;
  last_recovering_ = raft.recovering;
}

Micros Node::Impl::NextDeadline() const {
  if (phase_ == Phase::kRecovering || phase_ == Phase::kStopped) return kNever;
  Micros next = raft_deadline_;
  if (log_->watermark_behind()) next = std::min(next, last_append_ + config_.idle_watermark_delay);
  for (const auto& sender : senders_) next = std::min(next, sender->next_deadline());
  if (phase_ == Phase::kStateLost) next = std::min({next, AskDue(), give_up_at_});
  if (phase_ == Phase::kRunning) {
    if (applied_.index + 1 < commit_end_ || ReadsReady()) return now_;
    next = std::min({next, TellDue(), follower_reads_.NextDeadline(now_, namespace_->position())});
    // A leader that is not ready waits for others: their messages end the wait, not the clock.
    if (was_ready_) {
      next = std::min({next, mirror_.next_deadline(), mirror_wait_.next_deadline()});
      if (namespace_->anything_can_expire()) {
        next = std::min(next, last_stamp_ + config_.advance_interval);
      }
      if (namespace_->deletes_pending()) next = std::min(next, FinishDeletesDue());
      if (namespace_->has_open_files() && leases_term_ == raft_->role_summary().term) {
        next = std::min(next, leases_.next_look());
      }
    }
  }
  return std::max(next, now_);
}

bool Node::Impl::LeaseValid(Micros now) const {
  return raft_ != nullptr && phase_ == Phase::kRunning && raft_->LeaseValid(now);
}

const raft::Entry* Node::Impl::entry(raft::LogIndex index) const {
  return raft_ == nullptr ? nullptr : raft_->entry(index);
}

bool Node::Impl::serving() const {
  // A node that runs has both a Raft peer and a namespace.
  return phase_ == Phase::kRunning && raft_->role_summary().ready && namespace_->has_namespaces();
}

void Node::Impl::ReadStatus(NodeStatus* out) const {
  NodeStatus& status = *out;
  if (raft_ == nullptr || namespace_ == nullptr) status = NodeStatus();
  status.phase = phase_;
  status.incarnation = incarnation_;
  status.damage = damage_;
  status.state_damage = state_damage_;
  if (raft_ == nullptr) return;
  raft_->ReadStatus(&status.raft);
  status.applied_term = applied_.term;
  status.state_durable = state_durable_;
  status.log_bytes = log_->bytes_kept();
  status.snapshots_sent = snapshots_sent_;
  status.snapshots_installed = snapshots_installed_;
  status.commands_applied = commands_applied_;
  status.leader_reads = leader_reads_;
  status.follower_reads = follower_answers_;
  status.follower_reads_refused = follower_refusals_;
  status.observes = Observes();
  status.entries_persisted = entries_persisted_;
  status.log_batches = log_batches_;
  status.batches_not_durable = pending_persists_.size();
  if (namespace_ != nullptr) {
    status.position = namespace_->position();
    status.state_hash = namespace_->state_hash();
    status.serving = serving();
  }
}

}  // namespace jfs::node
