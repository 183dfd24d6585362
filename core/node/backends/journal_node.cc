#include "core/node/backends/journal_node.h"

#include <algorithm>
#include <type_traits>
#include <utility>
#include <variant>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"

#include "core/base/knobs.h"
#include "core/base/status_macros.h"
#include "core/mirror/tablestore/rows/tables.h"
#include "core/node/startup/applied_row.h"
#include "core/ns/rows/keys.h"
#include "core/ns/rows/rows.h"
#include "core/ns/tables/index_builder.h"

namespace jfs::node {
namespace {

// The clocks of two machines may run at different speeds. A leader gives up its lease before a
// follower takes its place.
constexpr Duration kLeaseMarginDivisor = 20;
constexpr Duration kFlushInterval = 120 * kSecond;
// Masters have no numbers here. This one stands for whoever leads instead of this master.
constexpr NodeId kAnotherMaster = NodeId(2);

// Tells the calls of the two readers apart.
constexpr uint64_t kJournalReader = 0;
constexpr uint64_t kTableReader = uint64_t{1} << 62;

constexpr NodeId kOnlyMember = NodeId(1);
constexpr Duration kLongestWait = 30 * kSecond;  // between two attempts to lead
// After a recovery that has failed. The next one reads the whole mirror again.
constexpr Duration kRecoveryPause = 120 * kSecond;
// A leader that has not reached Tablestore for so many leases steps down. Perhaps another master
// does reach it, and clients that are told to try again do not look for that one.
constexpr uint64_t kStepDownAfterLeases = 5;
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

// Returns the sequence of the oldest row of the event log.
absl::StatusOr<uint64_t> FindOldestEvents(const kv::View& state) {
  const std::string events = ns::PrefixOf(ns::Prefix::kEvents);
  const auto oldest = state.Scan(events, ns::EndOf(events));
  JFS_RETURN_IF_ERROR(oldest->status());
  if (!oldest->Valid()) return UINT64_MAX;
  ns::Position last;
  if (!ns::ParseInodeKey(oldest->key(), ns::Prefix::kEvents, &last.packed))
    return ns::CorruptRow(oldest->key());
  return last.sequence();
}

// Returns mirror::UploadLimits::oldest_call. Like calls, events are only in the journal.
absl::StatusOr<uint64_t> FindOldestCall(const kv::View& state) {
  JFS_ASSIGN_OR_RETURN(const uint64_t events, FindOldestEvents(state));
  const std::string calls = ns::PrefixOf(ns::Prefix::kRetry);
  const auto oldest = state.Scan(calls, ns::EndOf(calls));
  JFS_RETURN_IF_ERROR(oldest->status());
  if (!oldest->Valid()) return events;
  ns::RetryRecord record;
  if (!ns::DecodeRecord(oldest->value(), &record)) return ns::CorruptRow(oldest->key());
  return std::min(events, record.reply.position.sequence());
}

}  // namespace

JournalNode::JournalNode(Config config, kv::StateStore* store, Micros now, uint64_t seed)
    : config_(std::move(config)),
      limits_(*config_.journal),
      store_(store),
      random_(seed),
      now_(now),
      flushed_at_(now) {}

Output JournalNode::Start(Micros now) {
  now_ = now;
  if (absl::Status status = BeginFollowing(); !status.ok()) Fail(std::move(status));
  return std::exchange(out_, Output());
}

Output JournalNode::Step(Micros now, WallMillis wall, std::span<const Input> inputs) {
  now_ = now;
  wall_ = wall;
  std::vector<Input> mine;
  for (const Input& input : inputs) Take(input, &mine);
  absl::Status status;
  if (leader_ == nullptr) {
    status = Follow(mine);
  } else if (now_ < StepDownDeadline()) {
    status = Lead(leader_->Step(now_, wall_, mine));
  } else {
    status = StepDown(gives_up_since_.has_value()
                          ? "it was told to give its place up"
                          : absl::StrCat("it could not change the fence for too long. ", problem_));
  }
  if (!status.ok()) Fail(std::move(status));
  MaybeFlush();
  return std::exchange(out_, Output());
}

bool JournalNode::LeaseValid(Micros now) const {
  return leader_ != nullptr && leader_->LeaseValid(now) && renewed_at_.has_value() &&
         !lease_returned_ &&
         now < *renewed_at_ + limits_.lease - limits_.lease / kLeaseMarginDivisor;
}

bool JournalNode::serving() const {
  return leader_ != nullptr && !recovers_ && leader_->serving() && LeaseValid(now_);
}

const kv::View& JournalNode::rows() const {
  if (held_ != nullptr) return *held_;
  return *store_;
}

void JournalNode::ReadStatus(NodeStatus* out) const {
  NodeStatus& status = *out;
  status = NodeStatus();
  if (leader_ != nullptr) {
    leader_->ReadStatus(out);
    status.serving = serving();
    // Until the journal has something from it, another master may be first.
    if (!renewed_at_.has_value()) status.raft.role = raft::Role::kCandidate;
    return;
  }
  status.phase = loading_.has_value() ? Phase::kInstalling : Phase::kRunning;
  status.raft.recovering = loading_.has_value() || awaits_operator_;
  status.raft.role = raft::Role::kFollower;
  if (follower_.has_value() && follower_->phase() == mirror::Follower::Phase::kFollowing) {
    status.raft.leader = kAnotherMaster;
  }
  if (!replayer_.has_value() || !follower_.has_value() || !follower_->fence().has_value()) return;
  const mirror::Fence& fence = *follower_->fence();
  status.position = ns::Position::Of(static_cast<uint16_t>(fence.lineage), replayer_->last());
  status.raft.term = raft::Term(fence.term);
  if (uint64_t cluster = 0; absl::SimpleHexAtoi(fence.cluster, &cluster)) {
    status.raft.membership.cluster = ClusterId(cluster);
  }
}

MirrorStatus JournalNode::mirror_status() const {
  if (leader_ != nullptr) return leader_->mirror_status();
  MirrorStatus status;
  status.problem = problem_;
  if (replayer_.has_value()) {
    status.outbox.record.state = ns::MirrorState::kOn;
    status.outbox.record.mirrored = status.outbox.record.last = replayer_->last();
  }
  return status;
}

void JournalNode::Fail(absl::Status status) {
  if (!out_.fatal.ok()) return;
  out_.fatal = std::move(status);
  if (!absl::IsDataLoss(out_.fatal)) return;
  out_.fatal = absl::DataLossError(
      absl::StrCat(out_.fatal.message(),
                   ". Nothing is lost: restart this master. If it fails again, empty "
                   "namespace.meta-dir, and this master loads the state again"));
}

void JournalNode::Refuse(CallHandle call, ClientReply::Outcome outcome) {
  ClientReply refusal{.call = call, .outcome = outcome};
  if (!problem_.empty()) refusal.reply.arguments = {problem_};
  out_.replies.push_back(std::move(refusal));
}

void JournalNode::MaybeFlush() {
  if (written_ == 0 || now_ < flushed_at_ + kFlushInterval) return;
  written_ = 0;
  flushed_at_ = now_;
  // Nobody waits for the answer.
  out_.jobs.emplace_back(std::in_place_type<FlushState>, FlushState{tokens_.Next()});
}

JobToken JournalNode::Ask(JobToken token) {
  const JobToken own = tokens_.Next();
  jobs_[own] = {role_, token};
  return own;
}

std::optional<JobToken> JournalNode::Asked(JobToken token) {
  const auto found = jobs_.find(token);
  if (found == jobs_.end()) return std::nullopt;
  const Job job = found->second;
  jobs_.erase(found);
  if (job.role != role_) return std::nullopt;
  return job.token;
}

void JournalNode::Take(const Input& input, std::vector<Input>* inputs) {
  const bool leads = leader_ != nullptr;
  std::visit(
      [&](const auto& in) {
        using In = std::decay_t<decltype(in)>;
        constexpr bool kCall = std::is_same_v<In, ClientCommand> ||
                               std::is_same_v<In, ClientRead> || std::is_same_v<In, RenewLeases>;
        if constexpr (kCall) {
          if (!leads || recovers_ || gives_up_since_.has_value()) {
            return Refuse(in.call, ClientReply::Outcome::kNotLeader);
          }
          calls_[in.call] = std::is_same_v<In, ClientCommand> ? CallKind::kWrite : CallKind::kRead;
          inputs->push_back(in);
        } else if constexpr (requires { in.token; }) {
          const std::optional<JobToken> token = Asked(in.token);
          if (!token.has_value()) {
            // A backup has found corruption.
            if constexpr (std::is_same_v<In, CheckpointTaken>) {
              if (in.token == JobToken() && !in.status.ok()) Fail(in.status);
            }
            return;
          }
          In answer = in;
          answer.token = *token;
          inputs->push_back(std::move(answer));
        } else if constexpr (std::is_same_v<In, StoreFailed>) {
          Fail(in.status);
        } else if constexpr (std::is_same_v<In, Drain> || std::is_same_v<In, TransferLeadership>) {
          draining_ = draining_ || std::is_same_v<In, Drain>;
          if (leads && !gives_up_since_.has_value()) gives_up_since_ = now_;
        } else if constexpr (!std::is_same_v<In, PeerPayload> && !std::is_same_v<In, DiskDone>) {
          if constexpr (std::is_same_v<In, DiskSpace>) {
            // Another master may have room. If none takes over, this one leads again.
            const bool falls = !std::exchange(disk_low_, in.low) && in.low;
            if (falls && leads && !recovers_ && !gives_up_since_.has_value())
              gives_up_since_ = now_;
          }
          if constexpr (std::is_same_v<In, LimitsReloaded>) config_.Reload(in);
          if (leads) inputs->push_back(in);
        }
      },
      input);
}

// ---- Following ----

absl::Status JournalNode::BeginFollowing() {
  ++role_;
  out_.next_deadline = now_;
  std::string unused;
  bool half_loaded = false;
  JFS_RETURN_IF_ERROR(store_->Get(kLoadingKey, &unused, &half_loaded));
  if (half_loaded) {
    BeginLoading("it was not complete");
    return absl::OkStatus();
  }
  JFS_RETURN_IF_ERROR(ns::EnsureIndexes(store_));
  JFS_ASSIGN_OR_RETURN(replayer_, ns::JournalReplayer::Open(*store_, config_.bugs));
  follower_.emplace(limits_, mirror::FollowedTo{replayer_->last(), replayer_->chain()});
  return absl::OkStatus();
}

void JournalNode::Ask(std::vector<mirror::Call> calls, uint64_t reader) {
  for (mirror::Call& call : calls) {
    out_.mirror.push_back(
        {Ask(JobToken(reader + call.token.value)), std::move(call.request), call.options});
  }
}

absl::Status JournalNode::Follow(const std::vector<Input>& inputs) {
  out_.next_deadline = kNever;
  out_.drained = draining_;
  if (draining_) return absl::OkStatus();
  if (loading_.has_value() && !loading_->cleared) {
    JFS_ASSIGN_OR_RETURN(loading_->cleared, ClearState());
    out_.next_deadline = now_;
    if (loading_->cleared) follower_.emplace(limits_, std::nullopt);
    return absl::OkStatus();
  }
  std::vector<mirror::CallEnded> of_journal, of_table;
  for (const Input& input : inputs) {
    const auto* answer = std::get_if<MirrorAnswered>(&input);
    if (answer == nullptr) continue;
    const uint64_t token = answer->token.value;
    auto& ended = token >= kTableReader ? of_table : of_journal;
    ended.push_back({mirror::CallToken(token % kTableReader), answer->outcome});
  }
  mirror::FollowOutput output = follower_->Step(now_, of_journal);
  JFS_RETURN_IF_ERROR(ApplyRuns(output.runs));
  Ask(std::move(output.calls), kJournalReader);
  out_.next_deadline = output.next_deadline;

  using Phase = mirror::Follower::Phase;
  const Phase phase = follower_->phase();
  if (phase == Phase::kFollowing) awaits_operator_ = false;
  if (!awaits_operator_) problem_ = follower_->problem();
  if (loading_.has_value()) JFS_RETURN_IF_ERROR(Load(of_table));
  const std::optional<mirror::Fence>& fence = follower_->fence();
  if (fence.has_value() && std::exchange(last_holder_, fence->holder) != fence->holder) {
    // Another master has succeeded. So earlier attempts are no reason to wait when that one ends.
    next_attempt_ = now_;
    pause_ = kPause;
  }
  if (phase == Phase::kLooking || phase == Phase::kFollowing) {
    // Masters with room go first.
    if (disk_low_) next_attempt_ = std::max(next_attempt_, now_ + limits_.lease);
    return absl::OkStatus();
  }
  if (now_ >= next_attempt_) return ActWithoutLeader();
  out_.next_deadline = std::min(out_.next_deadline, next_attempt_);
  return absl::OkStatus();
}

absl::Status JournalNode::ActWithoutLeader() {
  using Phase = mirror::Follower::Phase;
  const std::string why = follower_->problem();
  switch (follower_->phase()) {
    case Phase::kLooking:
    case Phase::kFollowing:
      break;
    case Phase::kVacant:
      if (!loading_.has_value()) return BeginLeading();
      break;
    case Phase::kAbsent:
      if (!loading_.has_value() && !config_.mirror.recovery) return BeginLeading();
      return AwaitOperator(
          "there is no mirror to load. Check namespace.ots.instance. A new cluster needs an empty "
          "namespace.meta-dir, and namespace.backend.ots.recovery.mode=false");
    case Phase::kUnfit:
      return AwaitOperator(why);
    case Phase::kTooOld:
      next_attempt_ = now_ + kPause;
      BeginLoading(why);
      break;
    case Phase::kNoLog:
      if (!config_.mirror.recovery) {
        return AwaitOperator(absl::StrCat(
            why,
            ". This master changes nothing there. To go on with that tree, stop the other "
            "cluster, and set namespace.backend.ots.recovery.mode=true"));
      }
      if (!loading_.has_value() && replayer_->last() > 0) {
        return AwaitOperator(absl::StrCat(
            why, ". This master has a state already. To recover, empty its namespace.meta-dir"));
      }
      if (now_ < next_recovery_) {
        return AwaitOperator(absl::StrCat(
            "the recovery has failed, and is tried again in two minutes: ", recovery_failure_));
      }
      // What an earlier attempt has left must go first.
      if (loading_.has_value() && !loading_->table.has_value()) return BeginLeading();
      BeginLoading(why);
      break;
  }
  return absl::OkStatus();
}

absl::Status JournalNode::AwaitOperator(std::string why) {
  awaits_operator_ = true;
  problem_ = std::move(why);
  if (std::exchange(said_, problem_) != problem_) {
    out_.events.push_back({Event::Severity::kWarning, problem_});
  }
  next_attempt_ = now_ + kPause;
  return BeginFollowing();
}

absl::Status JournalNode::ApplyRuns(const std::vector<mirror::JournalRun>& runs) {
  for (const mirror::JournalRun& run : runs) {
    if (loading_.has_value() && !loading_->table.has_value()) {
      loading_->begins = run.first - 1;
      loading_->table.emplace(follower_->fence()->copy);
      replayer_ = ns::JournalReplayer::BeginLoading(run.first - 1, run.rows.front().previous_chain,
                                                    config_.bugs);
    }
    kv::WriteBatch batch;
    for (size_t i = 0; i < run.rows.size(); ++i) {
      const bool last = i + 1 == run.rows.size();
      const uint64_t chain = last ? run.chain : run.rows[i + 1].previous_chain;
      JFS_RETURN_IF_ERROR(replayer_->Apply(*store_, run.rows[i], chain, &batch));
    }
    JFS_RETURN_IF_ERROR(store_->Write(batch));
    ++written_;
  }
  return absl::OkStatus();
}

// ---- Loading ----

void JournalNode::BeginLoading(const std::string& why) {
  ++role_;
  if (!awaits_operator_ && std::exchange(said_, why) != why) {
    out_.events.push_back({Event::Severity::kInfo,
                           absl::StrCat("this master loads the state from Tablestore: ", why)});
  }
  replayer_.reset();
  follower_.reset();
  loading_.emplace();
  out_.next_deadline = now_;
}

absl::StatusOr<bool> JournalNode::ClearState() {
  kv::WriteBatch batch;
  batch.Put(kLoadingKey, "");
  batch.Put(kAppliedKey, EncodeAppliedRow({}));
  int rows = 0;
  // Rows that were deleted a moment ago would make each scan longer.
  const auto at = store_->Scan(loading_->cleared_to, "");
  for (; at->Valid() && !Reaches(Knob::kRowsClearedAtOnce, rows); at->Next()) {
    if (at->key() == kLoadingKey || at->key() == kAppliedKey) continue;
    batch.Delete(at->key());
    loading_->cleared_to = std::string(at->key());
    ++rows;
  }
  if (!at->status().ok()) return at->status();
  JFS_RETURN_IF_ERROR(store_->Write(batch));
  return rows == 0;
}

absl::Status JournalNode::Load(std::span<const mirror::CallEnded> ended) {
  // Without a run of the journal, it is not known what the data table must have.
  if (!loading_->table.has_value()) return absl::OkStatus();
  mirror::TableOutput output = loading_->table->Step(now_, ended);
  kv::WriteBatch batch;
  std::vector<std::pair<std::string, std::string>> rows;
  for (mirror::DataRow& row : output.rows) {
    if (mirror::SequenceOf(row.position) > loading_->begins) continue;
    rows.emplace_back(std::move(row.key), *std::move(row.value));
  }
  JFS_RETURN_IF_ERROR(replayer_->AddRows(*store_, rows, &batch));
  Ask(std::move(output.calls), kTableReader);
  out_.next_deadline = std::min(out_.next_deadline, output.next_deadline);
  if (!loading_->table->problem().empty()) problem_ = loading_->table->problem();
  if (loading_->table->finished() && !loading_->ends.has_value()) {
    if (!loading_->table_read_at.has_value()) loading_->table_read_at = now_;
    if (follower_->looked_at() >= *loading_->table_read_at) {
      loading_->ends = follower_->fence()->last;
    }
  }
  const bool done = loading_->ends.has_value() && replayer_->last() >= *loading_->ends;
  if (done) batch.Delete(kLoadingKey);
  if (!batch.empty()) JFS_RETURN_IF_ERROR(store_->Write(batch));
  if (!done) return absl::OkStatus();
  JFS_RETURN_IF_ERROR(ns::CheckSchema(*store_));
  replayer_->FinishLoading();
  loading_.reset();
  out_.events.push_back({Event::Severity::kInfo, "state loaded; now a follower"});
  return absl::OkStatus();
}

// ---- Leading ----

Config JournalNode::MakeLeaderConfig(const mirror::LeaseBid& bid) const {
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
  // Several heartbeats may be lost before the lease is.
  config.mirror.upload_limits.touch_interval = limits_.lease / 4;
  // As long as calls are remembered, and a tenth more. An idle cluster forgets them late.
  config.mirror.upload_limits.keep_runs =
      config.limits.retry_cache_millis * kMillisecond * 11 / 10 + config.advance_interval;
  return config;
}

absl::Status JournalNode::BeginLeading() {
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
                                                           : "no leader: campaigning"});
  loading_.reset();
  awaits_operator_ = false;
  tries_since_.reset();
  held_ = std::make_unique<kv::HeldStore>(store_);
  Config config = MakeLeaderConfig(bid);
  JFS_ASSIGN_OR_RETURN(config.mirror.upload_limits.oldest_call, FindOldestCall(*store_));
  leader_ = std::make_unique<RaftNode>(std::move(config), held_.get(), now_, random_.Next());
  JFS_RETURN_IF_ERROR(Lead(leader_->Start(now_)));
  if (!disk_low_ || leader_ == nullptr) return absl::OkStatus();
  const Input low = DiskSpace{true};
  return Lead(leader_->Step(now_, wall_, {&low, 1}));
}

Micros JournalNode::StepDownDeadline() const {
  if (gives_up_since_.has_value()) {
    return *gives_up_since_ + (renewed_at_.has_value() ? limits_.lease : 0);
  }
  if (recovers_ || !tries_since_.has_value()) return kNever;
  return renewed_at_.value_or(*tries_since_) + kStepDownAfterLeases * limits_.lease;
}

absl::Status JournalNode::Lead(Output output) {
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
  JFS_RETURN_IF_ERROR(held_->Release(upload->mirrored));
  written_ += held - held_->batches();
  if (upload->phase == mirror::UploadPhase::kRefused) return StepDown(upload->problem);
  if (upload->phase == mirror::UploadPhase::kDone) {
    return StepDown("it has given its place to another one");
  }
  out_.next_deadline = std::min(out_.next_deadline, StepDownDeadline());
  // The calls under way get their answers first.
  if (gives_up_since_.has_value() && calls_.empty() && !std::exchange(lease_returned_, true)) {
    leader_->GiveUpMirror();
    out_.next_deadline = now_;
  }
  return absl::OkStatus();
}

absl::Status JournalNode::NumberChanges() {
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

std::string JournalNode::WhyRecoveryIsOver() const {
  if (!recovers_) return "";
  const MirrorStatus status = leader_->mirror_status();
  if (status.recovery.state == ns::RecoveryState::kFailed) return status.recovery.failure;
  if (!status.load.has_value()) return "";
  return status.load->waits_for_log ? "another master has recovered first" : status.load->failure;
}

void JournalNode::Pass(Output output) {
  for (Event& event : output.events) out_.events.push_back(std::move(event));
  for (ClientReply& reply : output.replies) PassReply(std::move(reply));
  for (CallMirror& call : output.mirror) {
    call.token = Ask(call.token);
    out_.mirror.push_back(std::move(call));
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

void JournalNode::PassReply(ClientReply reply) {
  const auto call = calls_.extract(reply.call);
  // There is nobody who could confirm that this master still leads. So all reads need the lease.
  reply.by_lease = !call.empty() && call.mapped() == CallKind::kRead &&
                   reply.outcome == ClientReply::Outcome::kReply;
  if (reply.by_lease && !LeaseValid(now_)) {
    return Refuse(reply.call, ClientReply::Outcome::kNotMirrored);
  }
  reply.leader = NodeId();
  out_.replies.push_back(std::move(reply));
}

absl::Status JournalNode::StepDown(const std::string& why) {
  out_.events.push_back({Event::Severity::kInfo, absl::StrCat("stepping down: ", why)});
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
