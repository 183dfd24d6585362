// A master whose log is in Tablestore, while it does not lead: it loads the state, and follows.

#include <algorithm>
#include <utility>
#include <variant>

#include "absl/strings/str_cat.h"

#include "core/base/status_macros.h"
#include "core/mirror/tables.h"
#include "core/node/applied_row.h"
#include "core/node/journal_master.h"

namespace jfs::node {
namespace {

constexpr int kRowsClearedAtOnce = 5000;
// Tells the calls of the two readers apart.
constexpr uint64_t kJournalReader = 0;
constexpr uint64_t kTableReader = uint64_t{1} << 62;

}  // namespace

absl::Status JournalMaster::BeginFollowing() {
  ++role_;
  out_.next_deadline = now_;
  std::string unused;
  bool half_loaded = false;
  JFS_RETURN_IF_ERROR(store_->Get(kLoadingKey, &unused, &half_loaded));
  if (role_ == 1 && config_.bugs.Has(PlantedBug::kJ10HalfLoadedStateUsed)) half_loaded = false;
  if (half_loaded) {
    BeginLoading("it was not complete");
    return absl::OkStatus();
  }
  JFS_ASSIGN_OR_RETURN(replica_, ns::Replica::Open(*store_, config_.bugs));
  follower_.emplace(limits_, mirror::FollowedTo{replica_->last(), replica_->chain()});
  return absl::OkStatus();
}

void JournalMaster::Ask(std::vector<mirror::Call> calls, uint64_t reader) {
  for (mirror::Call& call : calls) {
    out_.tablestore.push_back(
        {Ask(JobToken(reader + call.token.value)), std::move(call.request), call.options});
  }
}

absl::Status JournalMaster::Follow(const std::vector<Input>& inputs) {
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
    const auto* answer = std::get_if<TablestoreAnswered>(&input);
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
  if (phase == Phase::kLooking || phase == Phase::kFollowing) return absl::OkStatus();
  if (now_ >= next_attempt_) return ActWithoutLeader();
  out_.next_deadline = std::min(out_.next_deadline, next_attempt_);
  return absl::OkStatus();
}

absl::Status JournalMaster::ActWithoutLeader() {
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
      if (config_.bugs.Has(PlantedBug::kJ12GapNeverBridged) && !loading_.has_value() &&
          replica_->last() > 0) {
        return BeginFollowing();
      }
      BeginLoading(why);
      break;
    case Phase::kNoLog:
      if (!config_.mirror.recovery) {
        return AwaitOperator(absl::StrCat(
            why,
            ". This master changes nothing there. To go on with that tree, stop the other "
            "cluster, and set namespace.backend.ots.recovery.mode=true"));
      }
      if (!loading_.has_value() && replica_->last() > 0) {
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

absl::Status JournalMaster::AwaitOperator(std::string why) {
  awaits_operator_ = true;
  problem_ = std::move(why);
  if (std::exchange(said_, problem_) != problem_) {
    out_.events.push_back({Event::Severity::kWarning, problem_});
  }
  next_attempt_ = now_ + kPause;
  return BeginFollowing();
}

absl::Status JournalMaster::ApplyRuns(const std::vector<mirror::JournalRun>& runs) {
  for (const mirror::JournalRun& run : runs) {
    if (loading_.has_value() && !loading_->table.has_value()) {
      loading_->begins = run.first - 1;
      loading_->table.emplace(follower_->fence()->copy, config_.bugs);
      replica_ =
          ns::Replica::BeginLoading(run.first - 1, run.rows.front().previous_chain, config_.bugs);
    }
    kv::WriteBatch batch;
    for (size_t i = 0; i < run.rows.size(); ++i) {
      const bool last = i + 1 == run.rows.size();
      const uint64_t chain = last ? run.chain : run.rows[i + 1].previous_chain;
      JFS_RETURN_IF_ERROR(replica_->Apply(*store_, run.rows[i], chain, &batch));
    }
    JFS_RETURN_IF_ERROR(store_->Write(batch));
    ++written_;
  }
  return absl::OkStatus();
}

// ---- Loading ----

void JournalMaster::BeginLoading(const std::string& why) {
  ++role_;
  if (!awaits_operator_ && std::exchange(said_, why) != why) {
    out_.events.push_back({Event::Severity::kInfo,
                           absl::StrCat("this master loads the state from Tablestore: ", why)});
  }
  replica_.reset();
  follower_.reset();
  loading_.emplace();
  out_.next_deadline = now_;
}

absl::StatusOr<bool> JournalMaster::ClearState() {
  kv::WriteBatch batch;
  batch.Put(kLoadingKey, "");
  batch.Put(kAppliedKey, EncodeAppliedRow({}));
  int rows = 0;
  // Rows that were deleted a moment ago would make each scan longer.
  const auto at = store_->Scan(loading_->cleared_to, "");
  for (; at->Valid() && rows < kRowsClearedAtOnce; at->Next()) {
    if (at->key() == kLoadingKey || at->key() == kAppliedKey) continue;
    if (config_.bugs.Has(PlantedBug::kJ11LoadOverOldState)) break;
    batch.Delete(at->key());
    loading_->cleared_to = std::string(at->key());
    ++rows;
  }
  if (!at->status().ok()) return at->status();
  JFS_RETURN_IF_ERROR(store_->Write(batch));
  return rows == 0;
}

absl::Status JournalMaster::Load(std::span<const mirror::CallEnded> ended) {
  // Without a run of the journal, it is not known what the data table must have.
  if (!loading_->table.has_value()) return absl::OkStatus();
  mirror::TableOutput output = loading_->table->Step(now_, ended);
  kv::WriteBatch batch;
  for (const mirror::DataRow& row : output.rows) {
    if (mirror::SequenceOf(row.position) > loading_->begins) continue;
    JFS_RETURN_IF_ERROR(replica_->AddRow(*store_, row.key, *row.value, &batch));
  }
  Ask(std::move(output.calls), kTableReader);
  out_.next_deadline = std::min(out_.next_deadline, output.next_deadline);
  if (!loading_->table->problem().empty()) problem_ = loading_->table->problem();
  if (loading_->table->finished() && !loading_->ends.has_value()) {
    if (!loading_->table_read_at.has_value()) loading_->table_read_at = now_;
    if (follower_->looked_at() >= *loading_->table_read_at) {
      loading_->ends = follower_->fence()->last;
    }
  }
  const bool done = loading_->ends.has_value() && replica_->last() >= *loading_->ends;
  if (done) batch.Delete(kLoadingKey);
  if (!batch.empty()) JFS_RETURN_IF_ERROR(store_->Write(batch));
  if (!done) return absl::OkStatus();
  replica_->FinishLoading();
  loading_.reset();
  out_.events.push_back({Event::Severity::kInfo, "this master has the state, and follows"});
  return absl::OkStatus();
}

}  // namespace jfs::node
