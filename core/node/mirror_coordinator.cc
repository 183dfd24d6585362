#include "core/node/mirror_coordinator.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/base/hash.h"
#include "core/base/status_macros.h"
#include "core/blocks/authority.h"
#include "core/mirror/bucket/bucket.h"
#include "core/mirror/bucket/slot.h"
#include "core/mirror/tablestore/tablestore.h"
#include "core/node/state_rows.h"
#include "core/ns/rows/keys.h"

namespace jfs::node {
namespace {

std::string ClusterText(ClusterId cluster) {
  return absl::StrCat(absl::Hex(cluster.value, absl::kZeroPad16));
}

// What is proposed and does not come about is proposed again.
constexpr Duration kReportAgain = 5 * kSecond;

// The shortest time between two backfills that a leader begins by itself. If changes come faster
// than the store takes them, the mirror becomes stale again and again.
constexpr Duration kBackfillPause = 30 * kSecond;

// What a leader knows of the fence that an earlier one has sealed: enough to load from.
mirror::Fence SealedFence(const ns::RecoveryRecord& record) {
  if (!record.source.slot.empty()) {
    absl::StatusOr<mirror::Fence> loaded = mirror::DecodeSlotHeader(record.source.slot);
    CHECK(loaded.ok()) << loaded.status();
    return *std::move(loaded);
  }
  mirror::Fence fence;
  fence.state = mirror::FenceState::kSealed;
  fence.cluster = record.source.cluster;
  fence.lineage = record.source.lineage;
  fence.last = record.source.last;
  fence.chain = record.source.chain;
  fence.checkpoint = record.source.checkpoint;
  fence.checkpoint_chain = record.source.checkpoint_chain;
  fence.carried = record.source;
  return fence;
}

// Follows the header in BeginRecovery::slot. Empty: the latest moment.
std::string TargetText(const mirror::RecoveryTarget& target) {
  if (target.position.has_value()) return Concat("@position ", *target.position);
  return target.time.has_value() ? Concat("@time ", target.time->value) : "";
}

ns::BeginRecovery BeginFrom(const mirror::Fence& fence, const mirror::RecoveryTarget& target) {
  return {fence.carried,
          fence.cluster,
          static_cast<uint16_t>(fence.lineage),
          fence.last,
          fence.chain,
          fence.checkpoint,
          fence.checkpoint_chain,
          fence.in_bucket() ? mirror::EncodeSlotHeader(fence) + TargetText(target) : ""};
}

mirror::Writer WriterFor(const MirrorCoordinator::Context& context, const MirrorConfig& config) {
  return {.cluster = ClusterText(context.cluster),
          .term = context.term.value,
          .lease = config.lease,
          .secured = config.bucket && config.secured};
}

// An uploader deletes only while it has the fence, which shows that its state is the present one.
bool MayExpireHistory(const ns::Namespace& state) {
  return blocks::Authority({state.position(), state.cluster_mode()}, blocks::StoreRole::kUnknown,
                           /*present=*/true)
      .MayExpireHistory();
}

// The retention may have been raised after the moment that was loaded.
void InheritRetention(const ns::Namespace& state, Duration retention, Calls* calls) {
  const uint64_t millis = retention / kMillisecond;
  if (!state.has_namespaces() || millis <= state.setting(ns::kRetentionSetting)) return;
  ns::Settings settings = state.settings();
  settings[ns::kRetentionSetting] = millis;
  settings.try_emplace(ns::kAuthorSetting, state.position().packed);
  calls->AddInternal(ns::SetSettings{std::move(settings)});
}

}  // namespace

MirrorSetting MirrorConfig::setting() const {
  const bool known = (upload || recovery) && !(bucket && instance.empty());
  if (!known) return {upload, recovery, 0};
  // Masters that recover must also agree on what they load.
  const std::string what =
      Concat(load_limits.clone ? "@clone" : "", TargetText(load_limits.target));
  return {upload, recovery, DestinationOf(instance, recovery ? endpoint + what : endpoint)};
}

const mirror::Destination& MirrorConfig::destination() const {
  return bucket ? mirror::InBucket() : mirror::InTablestore();
}

bool LoadsSecured(const ns::Namespace& state) {
  const ns::RecoveryRecord& recovery = state.recovery();
  return recovery.state != ns::RecoveryState::kNone && SealedFence(recovery).slot.secured;
}

absl::Status CheckMirrorConfig(const ns::Namespace& state, const MirrorConfig& config) {
  if (state.recovery().state != ns::RecoveryState::kNone || config.whole()) return absl::OkStatus();
  if (state.mirror().record.whole) {
    return absl::FailedPreconditionError(
        "namespace.meta-dir has the state of a master with namespace.backend.type=ots. Give this "
        "master an empty directory. docs/operating/tablestore.md says how to change the backend of "
        "a "
        "cluster");
  }
  const bool empty = state.position().sequence() == 0;
  if (config.recovery && !empty) {
    return absl::FailedPreconditionError(
        Concat(config.load_limits.clone ? "namespace.mirror.clone" : "...recovery.mode",
               " is true, but this master already has a namespace: a recovery begins on "
               "empty masters. To go on with what is here, set ",
               config.load_limits.clone ? "that key" : "recovery.mode",
               " to false; to recover, give "
               "all masters an empty namespace.meta-dir"));
  }
  const ns::MirrorState mirror = state.mirror().record.state;
  const bool kept = mirror != ns::MirrorState::kUndecided && mirror != ns::MirrorState::kOff;
  if (kept && !config.upload) {
    return absl::FailedPreconditionError(
        "...async.ots.enabled is false and namespace.mirror.uri is not set, but this cluster keeps "
        "a mirror, and a single mistyped file must not end it. Set the key again; or, to give the "
        "mirror up for good, start with it and run 'nameraft mirror disable'. A master that was "
        "away when that was done is started with the key once, to hear of it");
  }
  return absl::OkStatus();
}

MirrorCoordinator::MirrorCoordinator(const MirrorConfig& config, NodeId self,
                                     std::vector<NodeId> members, JobTokens* tokens,
                                     PlantedBugs bugs)
    : config_(config),
      destination_(config.setting().destination),
      place_(config.place()),
      self_(self),
      members_(std::move(members)),
      tokens_(tokens),
      bugs_(bugs) {}

void MirrorCoordinator::OnSetting(NodeId from, const MirrorSetting& setting, Micros now) {
  // Whoever does not lead yet hears it again once it does.
  if (agreement_.has_value()) agreement_->Hear(from, setting, now);
}

void MirrorCoordinator::OnIdentified(const absl::Status& status) {
  destination_ = config_.setting().destination;
  place_ = config_.place();
  unidentified_ =
      status.ok() ? "" : Concat("cannot open namespace.mirror.uri: ", MessageOf(status));
}

// The fencing token names the place of the mirror, so it would be wrong for good.
bool MirrorCoordinator::CheckIdentified(Output* out) {
  if (!config_.bucket || !config_.instance.empty()) return true;
  SetProblem(unidentified_, out);
  return false;
}

void MirrorCoordinator::OnAnswer(MirrorAnswered answer, Micros now) {
  if (const auto* const object = std::get_if<mirror::ObjectOutcome>(&answer.outcome)) {
    if (answer.token == reserve_call_) return reserve_.OnResponse(now, *object);
    reserve_.Observe(now, *object);
  }
  const auto at = calls_under_way_.find(answer.token);
  // Of a machine that ended with its term.
  if (at == calls_under_way_.end()) return;
  ended_.push_back(mirror::CallEnded{at->second, std::move(answer.outcome)});
  calls_under_way_.erase(at);
}

void MirrorCoordinator::GiveUp() {
  if (uploader_ == nullptr) return;
  uploader_->GiveUp();
  machine_deadline_ = Micros();
}

void MirrorCoordinator::EndTerm() {
  agreement_.reset();
  reserve_ = {};
  reserve_call_.reset();
  EndUpload();
  loader_.reset();
  recount_.reset();
  recounted_ = false;
  proposed_ = false;
  failure_proposed_ = Micros();
  deadline_ = kNever;
  problem_.clear();
}

void MirrorCoordinator::EndUpload() {
  found_ahead_ = 0;
  lost_ = false;
  uploader_.reset();
  floor_.reset();
  task_ = UploadTask();
  admitted_ = false;
  calls_under_way_.clear();
  ended_.clear();
  progress_proposed_ = Micros();
}

void MirrorCoordinator::BeginTerm(const Context& context) {
  if (agreement_.has_value() && term_ == context.term) return;
  EndTerm();
  term_ = context.term;
  agreement_.emplace(members_, context.now);
}

bool MirrorCoordinator::MayPropose(Micros now) {
  if (proposed_ && now < last_proposed_ + kSecond) {
    deadline_ = std::min(deadline_, last_proposed_ + kSecond);
    return false;
  }
  proposed_ = true;
  last_proposed_ = now;
  return true;
}

void MirrorCoordinator::SetProblem(std::string problem, Output* out) {
  if (problem == problem_) return;
  problem_ = std::move(problem);
  if (!problem_.empty()) {
    out->events.push_back(Event{Event::Severity::kWarning, absl::StrCat("mirror: ", problem_)});
  }
}

absl::StatusOr<bool> MirrorCoordinator::Step(const Context& context, Calls* calls, Output* out) {
  BeginTerm(context);
  deadline_ = kNever;
  const ns::MirrorRecord& record = context.state->mirror().record;
  const ns::RecoveryState recovery = context.state->recovery().state;
  const bool undecided =
      recovery != ns::RecoveryState::kNone || record.state == ns::MirrorState::kUndecided;
  if (undecided) return Decide(context, calls, out);
  if (record.state == ns::MirrorState::kOff) {
    if (uploader_ != nullptr) EndTerm();
    return true;
  }
  if (!config_.upload) {
    // It was false when this master started, and then a backfill began.
    SetProblem(
        "nothing goes to the mirror while this master leads: set ...async.ots.enabled or "
        "namespace.mirror.uri in its configuration, as on the other masters, and restart it",
        out);
    return true;
  }
  if (!CheckIdentified(out)) return true;
  const bool stale = record.state == ns::MirrorState::kStale;
  const UploadTask task{.look_only = stale, .begins = record.begins};
  if (uploader_ != nullptr && task != task_) EndUpload();
  task_ = task;
  mirror::Writer writer = WriterFor(context, config_);
  writer.lineage = context.state->position().lineage();
  JFS_RETURN_IF_ERROR(stale ? BeginBackfill(context, std::move(writer), calls, out)
                            : KeepMirror(context, std::move(writer), calls, out));
  return true;
}

absl::Status MirrorCoordinator::KeepMirror(const Context& context, mirror::Writer writer,
                                           Calls* calls, Output* out) {
  const ns::MirrorRecord& record = context.state->mirror().record;
  const bool filling = record.state == ns::MirrorState::kFilling;
  if (filling)
    writer.backfill = {record.begins, record.replaces, record.floor.value_or(UINT64_MAX)};
  JFS_RETURN_IF_ERROR(Upload(context, writer, {record.last, record.chain}, calls, out));
  const mirror::UploadStatus status = uploader_->status();
  const bool complete = status.phase == mirror::UploadPhase::kRunning && status.complete;
  if (filling && complete && MayPropose(context.now)) {
    calls->AddInternal(ns::FinishBackfill{record.begins});
  }
  return absl::OkStatus();
}

// The outbox went over its limit while the store was away, and is no longer kept. As soon as
// the store answers, a backfill can begin, unless the mirror has changes that this cluster lacks.
absl::Status MirrorCoordinator::BeginBackfill(const Context& context, mirror::Writer writer,
                                              Calls* calls, Output* out) {
  writer.backfill = mirror::BackfillPlan{context.state->position().sequence() + 1, {}};
  writer.look_only = true;
  const ns::MirrorRecord& record = context.state->mirror().record;
  writer.outbox_begins = record.begins;
  const uint64_t kept_at = context.state->authority().kept.place;
  writer.needs_fence = !record.foreign && kept_at != 0 && kept_at != place_;
  JFS_RETURN_IF_ERROR(Upload(context, writer, {record.last, record.chain}, calls, out));
  if (!admitted_) return absl::OkStatus();
  const Micros due =
      backfill_proposed_ == Micros() ? context.now : backfill_proposed_ + kBackfillPause;
  if (context.now < due) {
    deadline_ = std::min(deadline_, due);
    return absl::OkStatus();
  }
  backfill_proposed_ = context.now;
  out->events.push_back(Event{
      Event::Severity::kInfo,
      absl::StrCat(
          "mirror: ", ToAbsl(config_.destination().terms().store),
          " answers again. A backfill begins, because the changes of the "
          "meantime are no longer kept. A recovery gets the old mirror until it is complete")});
  calls->AddInternal(ns::BeginBackfill{
      .outbox_bytes = config_.outbox_bytes, .replaces = {}, .only_if_stale = true});
  return absl::OkStatus();
}

// As long as it is open what this cluster is. False: nothing else may be done yet.
absl::StatusOr<bool> MirrorCoordinator::Decide(const Context& context, Calls* calls, Output* out) {
  const ns::RecoveryRecord& recovery = context.state->recovery();
  const bool fresh = recovery.state == ns::RecoveryState::kNone;
  if (fresh && context.state->position().sequence() != 0) {
    // Made by a version that did not ask.
    if (MayPropose(context.now)) calls->AddInternal(ns::SetMirror{.on = false});
    return false;
  }
  if (!CheckIdentified(out)) return false;
  if (!fresh && recovery.source.slot.empty() == config_.bucket) {
    SetProblem(config_.bucket
                   ? "this cluster recovers from Tablestore: remove namespace.mirror.uri until it "
                     "has claimed that mirror"
                   : "this cluster recovers from namespace.mirror.uri: set that key again",
               out);
    return false;
  }
  if (!fresh && !recovery.source.slot.ends_with(TargetText(config_.load_limits.target))) {
    SetProblem(
        "this cluster was started with another --at or namespace.mirror.recover-at. To load this "
        "moment instead, give all masters an empty namespace.meta-dir",
        out);
    return false;
  }
  agreement_->Hear(self_, config_.setting(), context.now);
  const MirrorAgreement::Verdict verdict = agreement_->Check(context.now, fresh);
  if (!verdict.agreed) {
    SetProblem(verdict.problem, out);
    deadline_ = context.now + kSecond;
    return false;
  }
  const MirrorSetting& setting = verdict.setting;
  mirror::Writer writer = WriterFor(context, config_);
  switch (recovery.state) {
    case ns::RecoveryState::kFailed:
      SetProblem(absl::StrCat("the recovery has failed: ", recovery.failure), out);
      return false;
    case ns::RecoveryState::kLoading:
      if (!setting.recovery) {
        SetProblem(
            "the recovery is not finished, and ...recovery.mode is false: set it to true again on "
            "all masters until 'nameraft master status' says state=FINISH",
            out);
        return false;
      }
      SetProblem("", out);
      if (absl::Status status = Recover(context, calls, out); !status.ok()) return status;
      return false;
    case ns::RecoveryState::kFinished:
      if (config_.bucket && SealedFence(recovery).state == mirror::FenceState::kOpen) {
        Load(context, calls, out);
        SetProblem(setting.recovery
                       ? loader_->status().failure
                       : "this cluster is a clone, and stays read-only: set namespace.mirror.clone "
                         "to true again. To write, recover into empty directories",
                   out);
      } else if (setting.recovery && !config_.whole()) {
        SetProblem("", out);
      } else {
        JFS_RETURN_IF_ERROR(Claim(context, setting.upload, calls, out));
      }
      return false;
    case ns::RecoveryState::kNone:
      break;
  }
  if (setting.recovery) {
    SetProblem("", out);
    if (absl::Status status = Recover(context, calls, out); !status.ok()) return status;
    return false;
  }
  if (!setting.upload) {
    SetProblem("", out);
    if (MayPropose(context.now)) calls->AddInternal(ns::SetMirror{.on = false});
    return false;
  }
  // The mirror is reached, and taken hold of, before anything depends on it: one that never worked
  // would be found out when it is needed.
  if (absl::Status status = Upload(context, writer, {}, calls, out); !status.ok()) return status;
  if (admitted_ && MayPropose(context.now)) {
    calls->AddInternal(
        ns::SetMirror{.on = true, .outbox_bytes = config_.outbox_bytes, .whole = config_.whole()});
  }
  return false;
}

absl::Status MirrorCoordinator::Claim(const Context& context, bool upload, Calls* calls,
                                      Output* out) {
  const ns::RecoveryRecord& recovery = context.state->recovery();
  const ns::BeginRecovery& source = recovery.source;
  mirror::Writer writer = WriterFor(context, config_);
  mirror::Recovered& claim =
      writer.claim.emplace(mirror::Recovered{source.lineage, source.last, source.chain});
  if (config_.bucket) {
    claim.loaded = SealedFence(recovery);
    // The mirror may have later moments, whose ids must not come again.
    claim.lineage = claim.loaded->slot.lineage;
  }
  writer.lineage = claim.lineage + 1;
  writer.claim_only = !upload;
  JFS_RETURN_IF_ERROR(Upload(context, writer, {source.last, source.chain}, calls, out));
  if (MayClaim() && MayPropose(context.now)) {
    // The cluster's id is random, but its disks can be copied.
    const uint64_t random =
        HashCombine(HashCombine(context.cluster.value, place_), context.now.value);
    ns::ClaimRecovered claimed{.lineage = static_cast<uint16_t>(writer.lineage),
                               .mirror_on = upload,
                               .outbox_bytes = config_.outbox_bytes,
                               .whole = config_.whole()};
    claimed.skip = random % ns::kMostSkipped + 1;
    claimed.fencing_token = {place_, uploader_->status().revision};
    calls->AddInternal(claimed);
    if (config_.bucket) InheritRetention(*context.state, claim.loaded->slot.retention, calls);
  }
  return absl::OkStatus();
}

absl::Status MirrorCoordinator::Upload(const Context& context, const mirror::Writer& writer,
                                       mirror::OutboxEnd end, Calls* calls, Output* out) {
  if (writer.secured != secured_) EndUpload();
  const bool begins = uploader_ == nullptr;
  if (begins) {
    mirror::UploadLimits limits = config_.upload_limits;
    secured_ = writer.secured;
    // Clients wait. The changes of the time that a request takes still share the next one.
    if (config_.wait) limits.append_interval = 0;
    uploader_ = std::make_unique<mirror::Uploader>(config_.destination(), limits, writer, bugs_);
  }
  std::optional<uint64_t> progress;
  const bool news = begins || !ended_.empty() || end.last != stepped_to_.last;
  if (news || context.now >= machine_deadline_) {
    uploader_->RetainAtLeast(AgreedRetention(*context.state),
                             !config_.whole() && !MayExpireHistory(*context.state));
    // A checkpoint may begin later than the backfill, so it needs all rows.
    StateRows state(context.store, config_.bucket ? 0 : context.state->mirror().record.new_inodes);
    mirror::UploadOutput uploaded = uploader_->Step(context.now, context.wall, end, &state, ended_);
    ended_.clear();
    stepped_to_ = end;
    machine_deadline_ = uploaded.next_deadline;
    if (!uploaded.fatal.ok()) return uploaded.fatal;
    admitted_ = admitted_ || uploaded.admitted;
    progress = uploaded.progress;
    Forward(std::move(uploaded.calls), uploaded.events, out);
  }
  const mirror::UploadStatus status = uploader_->status();
  found_ahead_ = status.found_ahead;
  KeepFencingToken(context, status, calls);
  if (config_.reserves_space) KeepReserve(context, status, out);
  if (status.retained.has_value()) floor_ = status.retained->position;
  if (progress.has_value()) Report(*context.state, *progress, context.now, calls);
  // Nobody hears of a proposal that was dropped, and the uploader says everything once.
  const ns::MirrorRecord& record = context.state->mirror().record;
  const bool unreported =
      status.mirrored > record.mirrored || (floor_.has_value() && floor_ != record.floor);
  if (record.recording() && unreported && MayReport(*context.state, status.mirrored)) {
    if (context.now >= progress_proposed_ + kReportAgain)
      Report(*context.state, status.mirrored, context.now, calls);
    deadline_ = std::min(deadline_, progress_proposed_ + kReportAgain);
  }
  SetProblem(status.problem.empty() ? FindDisagreement(context.now) : status.problem, out);
  deadline_ = std::min(deadline_, machine_deadline_);
  return absl::OkStatus();
}

Duration MirrorCoordinator::AgreedRetention(const ns::Namespace& state) const {
  // Such a journal has no history that could be recovered.
  if (config_.whole()) return 0;
  return state.setting(config_.bucket ? ns::kRetentionSetting : ns::kHistorySetting) * kMillisecond;
}

void MirrorCoordinator::KeepFencingToken(const Context& context, const mirror::UploadStatus& status,
                                         Calls* calls) {
  const ns::Namespace& state = *context.state;
  const ns::AuthorityRecord& authority = state.authority();
  const ns::MirrorRecord record = state.mirror().record;
  // A mistyped address can lead to the mirror of an unrelated cluster. If the journal is the log,
  // nothing can be written without it anyway.
  const bool had_mirror =
      (record.state == ns::MirrorState::kOn || authority.kept.place != 0) && !record.whole;
  lost_ = had_mirror && status.rival_lineage != 0 &&
          (authority.kept.place == place_ || status.rival_lineage > state.position().lineage());
  const bool reports_loss = lost_ && !authority.mirror_lost;
  const bool has_moved =
      status.phase == mirror::UploadPhase::kRunning && record.recording() &&
      (authority.kept.place != place_ || authority.kept.revision > status.revision);
  if (!reports_loss && !has_moved) return;
  if (context.now >= token_proposed_ + kSecond) {
    token_proposed_ = context.now;
    calls->AddInternal(has_moved ? ns::Operation(ns::SetFencingToken{{place_, status.revision}})
                                 : ns::Supersede{authority.epoch, /*mirror_lost=*/true});
  }
  deadline_ = std::min(deadline_, token_proposed_ + kSecond);
}

void MirrorCoordinator::KeepReserve(const Context& context, const mirror::UploadStatus& status,
                                    Output* out) {
  if (context.now < reserve_due_) return;
  reserve_due_ = context.now + kSecond / 10;
  mirror::SpaceReserve::Situation situation{
      .now = context.now,
      .retention =
          std::max(config_.upload_limits.bucket.retention, AgreedRetention(*context.state)),
      .object_backlog_bytes = context.state->object_backlog_bytes(),
      .has_fence = status.phase == mirror::UploadPhase::kRunning};
  for (const auto& one : context.state->namespaces())
    situation.files += context.state->totals(one.id).files;
  if (reserve_.full() && MayExpireHistory(*context.state)) {
    const std::string garbage = ns::PrefixOf(ns::Prefix::kDeadObject);
    situation.has_garbage = context.store->Scan(garbage, ns::EndOf(garbage))->Valid();
  }
  std::optional<mirror::ObjectRequest> request = reserve_.Next(situation);
  if (!request.has_value()) return;
  if (request->kind == mirror::ObjectRequest::Kind::kDelete) {
    out->events.push_back({Event::Severity::kWarning,
                           "mirror: the store is full, so a part of the reserve is given up"});
  }
  reserve_call_ = tokens_->Next();
  out->mirror.push_back({*reserve_call_,
                         *std::move(request),
                         {.repeatable = true, .deadline = config_.upload_limits.call_deadline}});
}

void MirrorCoordinator::Report(const ns::Namespace& state, uint64_t mirrored, Micros now,
                               Calls* calls) {
  if (!MayReport(state, mirrored)) return;
  calls->AddInternal(ns::MirrorProgress{mirrored, floor_});
  progress_proposed_ = now;
}

// Otherwise it would show only after a failover.
std::string MirrorCoordinator::FindDisagreement(Micros now) const {
  if (!config_.bucket) return "";
  const NodeId other = agreement_->FindOtherDestination(now, destination_);
  if (other == NodeId{}) return "";
  return absl::StrCat("master ", other.value,
                      " has another namespace.mirror.uri, or another directory "
                      "at that path. The mirror would stop while it leads");
}

// If the journal is the log, a report makes the journal longer by one. That alone must not be worth
// the next report.
bool MirrorCoordinator::MayReport(const ns::Namespace& state, uint64_t mirrored) {
  const ns::MirrorRecord record = state.mirror().record;
  return !record.whole || mirrored > record.mirrored + 1;
}

// Masters that follow a log do not read the runs of the cluster before. So the data table must have
// them first.
bool MirrorCoordinator::MayClaim() const {
  if (!admitted_) return false;
  if (!config_.whole() || bugs_.Has(PlantedBug::kJ09LogBeforeApply)) return true;
  const mirror::UploadStatus status = uploader_->status();
  return status.applied == status.mirrored;
}

absl::Status MirrorCoordinator::Recover(const Context& context, Calls* calls, Output* out) {
  const ns::RecoveryRecord& record = context.state->recovery();
  if (record.cursor == ns::kRecoveryEnd) return Verify(context, calls);
  Load(context, calls, out);
  return absl::OkStatus();
}

// Steps the loader. That of a clone goes on watching the mirror after the end.
void MirrorCoordinator::Load(const Context& context, Calls* calls, Output* out) {
  const ns::RecoveryRecord& record = context.state->recovery();
  const bool begun = record.state != ns::RecoveryState::kNone;
  const bool begins = loader_ == nullptr;
  if (begins) {
    std::optional<mirror::Fence> sealed;
    if (begun) sealed = SealedFence(record);
    loader_ =
        std::make_unique<mirror::Loader>(config_.destination(), config_.load_limits,
                                         ClusterText(context.cluster), std::move(sealed), bugs_);
  }
  // That the seal is replicated moves no cursor, and is what the loader waits for to begin.
  const bool news =
      begins || !ended_.empty() || record.cursor != loaded_cursor_ || begun != loaded_begun_;
  if (news || context.now >= machine_deadline_) {
    mirror::LoadOutput loaded = loader_->Step(context.now, record.cursor, begun, ended_);
    ended_.clear();
    loaded_cursor_ = record.cursor;
    loaded_begun_ = begun;
    machine_deadline_ = loaded.next_deadline;
    Propose(&loaded, calls);
    if (loaded.failed.has_value()) failure_proposed_ = context.now;
    Forward(std::move(loaded.calls), loaded.events, out);
  }
  const mirror::LoadStatus status = loader_->status();
  if (record.state == ns::RecoveryState::kLoading && status.phase == mirror::LoadPhase::kFailed) {
    // A loader fails once, and the proposal that says so may be dropped.
    if (context.now >= failure_proposed_ + kReportAgain) {
      calls->AddInternal(ns::FinishRecovery{.ok = false, .reason = status.failure});
      failure_proposed_ = context.now;
    }
    deadline_ = std::min(deadline_, failure_proposed_ + kReportAgain);
  }
  deadline_ = std::min(deadline_, machine_deadline_);
}

// Takes the rows out of `loaded`.
void MirrorCoordinator::Propose(mirror::LoadOutput* loaded, Calls* calls) {
  if (loaded->sealed.has_value())
    calls->AddInternal(BeginFrom(*loaded->sealed, config_.load_limits.target));
  for (mirror::Chunk& chunk : loaded->chunks) {
    ns::LoadRows load;
    load.from = chunk.from;
    load.to = chunk.to;
    load.rows.reserve(chunk.rows.size());
    for (mirror::LoadedRow& row : chunk.rows) {
      load.rows.push_back({std::move(row.key), std::move(row.value)});
    }
    calls->AddInternal(std::move(load));
  }
  if (loaded->failed.has_value()) {
    calls->AddInternal(ns::FinishRecovery{.ok = false, .reason = *loaded->failed});
  }
}

// Counts everything again before the recovery may be called finished, a slice with each step.
absl::Status MirrorCoordinator::Verify(const Context& context, Calls* calls) {
  if (recount_ == nullptr) recount_ = std::make_unique<ns::Recount>();
  if (!recounted_) {
    absl::StatusOr<bool> done = recount_->Step(*context.store, config_.recount_rows_per_step);
    if (!done.ok()) return done.status();
    recounted_ = *done;
    deadline_ = context.now;
    if (!recounted_) return absl::OkStatus();
  }
  if (MayPropose(context.now)) {
    // The totals are compared with the mirror's own where this is applied.
    calls->AddInternal(
        ns::FinishRecovery{.ok = recount_->problem().empty(), .reason = recount_->problem()});
  }
  return absl::OkStatus();
}

void MirrorCoordinator::Forward(std::vector<mirror::Call> calls, const std::vector<Event>& events,
                                Output* out) {
  for (const Event& event : events) {
    out->events.push_back(Event{event.severity, absl::StrCat("mirror: ", event.text)});
  }
  for (mirror::Call& call : calls) {
    const JobToken token = tokens_->Next();
    calls_under_way_.emplace(token, call.token);
    out->mirror.push_back(CallMirror{token, std::move(call.request), call.options});
  }
}

uint64_t MirrorCoordinator::recoverable(const ns::Namespace& state) const {
  // What a recovery has loaded is in the mirror.
  if (state.recovery().state != ns::RecoveryState::kNone) return state.position().sequence();
  const ns::MirrorRecord& record = state.mirror().record;
  switch (record.state) {
    case ns::MirrorState::kUndecided:
    case ns::MirrorState::kOff:
      return 0;
    case ns::MirrorState::kStale:
      return record.mirrored;
    case ns::MirrorState::kFilling:
      return record.before;
    case ns::MirrorState::kOn:
      break;
  }
  const bool uploads = uploader_ != nullptr && !task_.look_only;
  if (!uploads) return record.mirrored;
  const mirror::UploadStatus status = uploader_->status();
  return status.corrupt_since.value_or(std::max(record.mirrored, status.mirrored));
}

std::optional<mirror::UploadStatus> MirrorCoordinator::upload() const {
  if (uploader_ == nullptr) return std::nullopt;
  return uploader_->status();
}

std::string MirrorCoordinator::WhyBehind(const ns::Namespace& state) const {
  switch (state.mirror().record.state) {
    case ns::MirrorState::kOff:
      return "this cluster has no mirror: build one with 'nameraft mirror rebuild'. To serve "
             "clients meanwhile, set ...ots.wait to false";
    case ns::MirrorState::kFilling:
      return "a backfill builds the mirror. To serve clients meanwhile, set ...ots.wait to false";
    case ns::MirrorState::kUndecided:
    case ns::MirrorState::kStale:
    case ns::MirrorState::kOn:
      break;
  }
  return problem_;
}

MirrorStatus MirrorCoordinator::status(const ns::Namespace& state) const {
  MirrorStatus status;
  status.outbox = state.mirror();
  status.recovery = state.recovery();
  status.problem = problem_;
  if (uploader_ != nullptr) {
    status.upload = uploader_->status();
    status.synced = status.outbox.record.state == ns::MirrorState::kOn &&
                    status.upload->phase == mirror::UploadPhase::kRunning &&
                    !status.upload->corrupt_since.has_value() &&
                    status.upload->mirrored >= state.position().sequence();
  }
  if (loader_ != nullptr && status.recovery.state != ns::RecoveryState::kFinished)
    status.load = loader_->status();
  return status;
}

}  // namespace jfs::node
