#include "sim/operator_tier/runbook.h"

#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/block_manager/volume_health.h"
#include "core/ns/recovery/fsck.h"
#include "core/ns/recovery/upgrade.h"
#include "core/ns/rows/index_rows.h"
#include "core/ns/rows/keys.h"
#include "core/ns/rows/rows.h"
#include "sim/blocks/check_objects.h"
#include "sim/operator_tier/call_masters.h"
#include "sim/operator_tier/inject_faults.h"
#include "sim/operator_tier/meta_directory_drill.h"
#include "sim/operator_tier/offline_load.h"
#include "sim/oracle/seal_oracle.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

// Data servers have refreshed their volumes and have sent a heartbeat.
constexpr Duration kSettlingTime = 5 * kSecond;

bool TryCommand(Deployment* masters, const ns::Operation& operation) {
  const auto answer = masters->Ask([&](auto&) { return MasterGroup::Plan(operation); });
  return answer.ok() && answer->reply.code == ns::Code::kOk;
}

void RunCommand(Deployment* masters, const ns::Operation& operation, const char* name) {
  if (!TryCommand(masters, operation)) Violate("procedure", Concat(name, " fails"));
}

bool LoadHasFailed(const std::unique_ptr<Process>& master) {
  if (!master->running()) return false;
  const std::optional<mirror::LoadStatus> load = master->node().mirror_status().load;
  return load.has_value() && load->phase == mirror::LoadPhase::kFailed;
}

// How an earlier release has marked its state.
struct StateVersion {
  const char* release;
  uint64_t feature_level, cluster_version;
  bool indexed;
};
constexpr StateVersion kOldVersions[] = {{"0.3.0", 9, 1, false},
                                         {"an unfinalized 0.4.0", 11, 1, true},
                                         {"0.4.0", ns::kFeatureLevel040, ns::kVersion040, true}};

// All other rows keep today's encoding. tests/integration/samples has real backups.
void Backdate(const StateVersion& to, kv::StateStore* state) {
  const std::string schema_key = ns::MetaKey(ns::MetaRow::kSchema);
  const std::string limits_key = ns::MetaKey(ns::MetaRow::kLimits);
  auto schema = *ns::ReadRecord<ns::SchemaRecord>(*state, schema_key).value();
  auto limits = *ns::ReadRecord<ns::SetLimits>(*state, limits_key).value();
  schema.record.feature_level = to.feature_level;
  limits.record.version = to.cluster_version;

  ns::IndexSummary summary = ns::RequireSummary(*state).value();
  kv::WriteBatch batch;
  ns::RowWriter rows(&batch, &summary.state_hash, nullptr);
  rows.Replace(schema_key, schema.hash, ns::EncodeRecord(schema.record));
  rows.Replace(limits_key, limits.hash, ns::EncodeRecord(limits.record));
  ns::WriteHashAndSummary(summary, &batch);
  if (!to.indexed) batch.Delete(ns::kSummaryKey);
  CHECK(state->Write(batch).ok());
}

}  // namespace

Runbook::Runbook(World* world, Probes* probes, const FaultPeriods* faults, Dice* dice,
                 MirrorKind kind, const Setup& setup)
    : world_(world),
      probes_(probes),
      faults_(faults),
      dice_(dice),
      kind_(kind),
      setup_(setup),
      store_(world, probes, {.kind = setup.config.blocks.kind}) {
  second_store_.MoveTo("s3://second/");
  InjectFaultsEverySecond();
}

void Runbook::InjectFaultsEverySecond() {
  world_->After(kSecond, [this] { InjectFaultsEverySecond(); });
  for (Deployment& masters : deployments_) masters.CheckRepaired();
  Strike();
}

void Runbook::Strike() {
  if (!faults_->active()) return;
  for (Deployment& masters : deployments_) InjectFaults(world_, probes_, &masters);
  for (Rack& rack : racks_) InjectFaults(world_, &rack);
  InjectFaults(world_, &store_);
}

Runbook::Mirror* Runbook::AddMirror() {
  Mirror* const mirror = AddPlainMirror();
  MirrorBucket* const bucket = mirror->service.bucket();
  if (bucket != nullptr && store_.bucket() != nullptr) bucket->UseS3();
  if (bucket != nullptr && store_.files() != nullptr) bucket->UseDirectory();
  return mirror;
}

Runbook::Mirror* Runbook::AddPlainMirror() {
  node::MirrorConfig config{.bucket = kind_ == MirrorKind::kBucket,
                            .upload = kind_ != MirrorKind::kNone,
                            .instance = Concat("mirror-", mirrors_.size())};
  setup_.Tune(&config);
  config.upload_limits.touch_interval = config.upload_limits.retry_longest = 2 * kSecond;
  config.upload_limits.bucket.retention = kRetention;
  config.load_limits.quiet_time = 6 * kSecond;
  config.load_limits.look_interval = kSecond;
  mirrors_.push_back({MirrorService(world_, probes_, {}, config.bucket), config});
  if (kind_ == MirrorKind::kJournal) return &mirrors_.back();
  mirrors_.back().service.WatchFence(
      [this, seals = SealOracle(config.load_limits.quiet_time)](
          const mirror::Fence& fence) mutable { seals.AfterChange(world_->now(), fence); });
  return &mirrors_.back();
}

Runbook::Mirror* Runbook::CopyMirror(Mirror* original) {
  Mirror* const copy = AddPlainMirror();
  copy->service.bucket()->objects() = original->service.bucket()->objects();
  return copy;
}

Deployment* Runbook::CopyMasters(const Deployment& original) {
  original.AwaitRepaired();
  Deployment& copy =
      deployments_.emplace_back(world_, probes_, faults_, &histories_, deployments_.size(),
                                original.masters().size(), setup_);
  for (const auto& master : original.masters()) {
    Process& image = *copy.masters()[master->id().value - 1];
    image.disk().Replace(master->disk().files());
    image.state().Replace(master->state().store().contents());
  }
  copy.ContinueHistory(ForkHistory(original));
  return &copy;
}

CommittedHistory* Runbook::ForkHistory(const Deployment& original) {
  CommittedHistory* const fork = histories_.Fork(original.history());
  if (fork != nullptr) fork->AllowRollback();
  return fork;
}

Rack* Runbook::AddRack(Deployment* masters) {
  const bool scrubs = Dice(world_, DecisionKey::Of(5003)).Percent(30);
  const blocks::DataNodeOptions options{.packet_timeout = 24 * 3600 * kSecond,
                                        .refresh_interval = 2 * kSecond,
                                        .gc_interval = 2 * kSecond,
                                        .cleanup_interval = 3 * kSecond,
                                        .scrub_bytes_per_second = scrubs ? 1u << 20 : 0,
                                        .scrub_period = 40 * kSecond,
                                        .orphan_interval = dice_->Percent(30) ? 20 * kSecond : 0,
                                        .deletes_orphans = true,
                                        .most_orphans_percent = 100,
                                        .bugs = bugs_};
  Site site{world_, probes_, &store_, nullptr, nullptr, "test", options};
  if (setup_.second_volume) site.second_store = &second_store_;
  if (setup_.unsynced) site.cache_bytes = 1 << 20;
  racks_.emplace_back(site, masters, racks_.size());
  AwaitReady(masters);
  return &racks_.back();
}

void Runbook::Connect(Rack* rack, Deployment* masters) {
  rack->ConnectTo(masters);
  if (dice_->Percent(30)) rack->CutPower(kSecond);
  // Calls to the former masters time out.
  Sleep(kSettlingTime);
  AwaitReady(masters);
}

void Runbook::AwaitReady(Deployment* masters) const {
  for (const ns::VolumeInfo& volume : masters->state().volumes()) {
    if (volume.uri != store_.uri() && volume.uri != second_store_.uri())
      (void)masters->Do(ns::MoveVolume{volume.number, store_.uri()});
  }
  Sleep(kSettlingTime);
  // The data servers may have had to give up on it first.
  if (std::ranges::any_of(masters->members(), &Process::paused)) Sleep(kLongestSilence);
}

Deployment* Runbook::AddMasters() {
  return &deployments_.emplace_back(world_, probes_, faults_, &histories_, deployments_.size(),
                                    dice_->Percent(30) || setup_.dense_faults ? 3 : 1, setup_,
                                    kind_ == MirrorKind::kJournal);
}

Deployment* Runbook::Install(Mirror* mirror) {
  Deployment* const masters = AddMasters();
  Restart(masters, mirror);
  return masters;
}

void Runbook::Restart(Deployment* masters, Mirror* mirror) const {
  masters->CutPower();
  masters->Configure(mirror->config, &mirror->service);
  masters->Start();
  faults_->Await("a leader", [&] { return masters->Read<ns::Truth>(ns::GetSafeMode{}).ok(); });
}

Deployment* Runbook::Load(Mirror* mirror, const mirror::RecoveryTarget& target, bool clone) {
  Deployment* const masters = AddMasters();
  masters->Configure(ForLoading(mirror->config, target, clone), &mirror->service);
  masters->Start();
  faults_->Await("state=FINISH", [&] {
    return masters->leader() != nullptr || std::ranges::any_of(masters->masters(), LoadHasFailed);
  });
  if (masters->leader() != nullptr) {
    if (target.position.has_value() || target.time.has_value())
      probes_->Hit(clone ? Probe::kClones : Probe::kWentBack);
    CheckLoaded(masters->history());
    const uint64_t last = masters->state().recovery().source.last;
    if (target.position.has_value() && last != mirror::SequenceOf(*target.position))
      Violate("recovery", "it has loaded another position than its target");
    return masters;
  }
  if (!target.time.has_value()) Violate("procedure", "a retained state cannot be loaded");
  masters->CutPower();
  return nullptr;
}

void Runbook::CheckLoaded(const CommittedHistory* history) const {
  if (history == nullptr) return;
  const ns::BeginRecovery& source = history->state().recovery().source;
  histories_.CheckRows("recovery", source.last, source.chain, history->MirroredRows());
}

Deployment* Runbook::Prepare(Mirror* mirror, const mirror::RecoveryTarget& target,
                             Deployment* masters) {
  if (masters == nullptr) masters = AddMasters();
  kv::MemoryStore rows;
  if (const absl::Status loaded =
          LoadOffline(world_, DecisionKey::Of(5001, deployments_.size()), &mirror->service,
                      ForLoading(mirror->config, target, /*clone=*/false), &rows);
      !loaded.ok()) {
    world_->Trace("!op", MessageOf(loaded));
    return nullptr;
  }
  if (masters->masters().back()->running())
    masters->Crash(masters->masters().back()->id(), node::NodeStatus::kYieldPause);
  masters->masters().back()->LoseDisks(DisksLost::kBoth);
  masters->masters().back()->state().Replace(rows.contents());
  if (masters->history() != nullptr) masters->history()->AdoptRows(rows.contents());
  CheckLoaded(masters->history());
  masters->Rescue(masters->masters().back().get());
  return masters;
}

void Runbook::EnableWrites(Deployment* masters, Mirror* mirror) const {
  Restart(masters, mirror);
  faults_->Await("the first write", [&] {
    if (masters->Do<ns::Truth>(ns::Mkdirs{"/claimed"}).ok()) return true;
    const ns::Namespace& state = masters->state();
    return state.recovery().state == ns::RecoveryState::kNone && state.migration().active();
  });
  AwaitReady(masters);
}

Runbook::Backup Runbook::BackUp(Deployment* masters) {
  RunCommand(masters, ns::HoldObjects{dice_->Between(1, UINT32_MAX), 0, kBackupHold / kMillisecond},
             "-backup");
  faults_->Await("a checkpoint", [masters] {
    const uint64_t applied = masters->AwaitLeader().status().raft.applied.value;
    return masters->history() == nullptr || masters->history()->last() == applied;
  });
  Backup backup{masters->rows(), histories_.Fork(masters->history())};
  const std::vector<ns::VolumeInfo> volumes = masters->state().volumes();
  faults_->Await("the hold in the store", [&, held = masters->state().position()] {
    const auto answer = masters->Ask([](auto&) { return MasterGroup::Plan(ns::GetSafeMode{}); });
    return answer.ok() && std::ranges::all_of(volumes, [&](const ns::VolumeInfo& volume) {
             return HealthOfVolume(answer->manager->servers(), volume.number).marker_position >=
                    held;
           });
  });
  return backup;
}

Deployment* Runbook::Restore(const Backup& backup, Mirror* mirror) {
  Deployment* const masters = AddMasters();
  DrillMetaDirectory(world_, Dice(world_, DecisionKey::Of(5002, world_->now().value)));
  kv::MemoryStore state(backup.rows);
  const uint64_t age = world_->Between(Stream::kNemesis, DecisionKey::Of(5001, deployments_.size()),
                                       0, std::size(kOldVersions));
  if (age < std::size(kOldVersions)) {
    world_->Trace("!op", Concat("the backup is from ", kOldVersions[age].release));
    Backdate(kOldVersions[age], &state);
  }
  if (const absl::Status upgraded = ns::UpgradeBackup(&state); !upgraded.ok())
    Violate("procedure", Concat("the restore fails: ", MessageOf(upgraded)));
  masters->masters().front()->state().Replace(state.contents());
  masters->ContinueHistory(histories_.Fork(backup.history));
  if (masters->history() != nullptr) masters->history()->AdoptRows(state.contents());
  masters->Rescue(masters->masters().front().get());
  Restart(masters, mirror);
  // A backup keeps the safe mode in which it was taken.
  if (masters->state().safe_mode())
    RunCommand(masters, ns::SetSafeMode{.on = false}, "-safemode leave");
  if (masters->state().cluster_version() != ns::kNewestVersion)
    Violate("upgrade", "a restored cluster keeps the version of its backup");
  const std::vector<std::string> findings = ns::Fsck(kv::MemoryStore(masters->rows())).value();
  if (!findings.empty()) Violate("upgrade", Concat("in a restored state: ", findings.front()));
  return masters;
}

void Runbook::Rescue(Deployment* masters, Mirror* mirror) const {
  masters->AwaitRepaired();
  Process* const survivor = masters->leader();
  masters->CutPower();
  for (const auto& master : masters->masters()) {
    if (master.get() != survivor) master->LoseDisks(DisksLost::kBoth);
  }
  DrillMetaDirectory(world_, Dice(world_, DecisionKey::Of(5002, world_->now().value)));
  masters->Rescue(survivor);
  Restart(masters, mirror);
  AwaitReady(masters);
}

void Runbook::ClaimStore(Deployment* masters) const {
  faults_->Await("-claimStore", [&] {
    const auto answer = masters->Ask([](auto&) { return MasterGroup::Plan(ns::GetSafeMode{}); });
    return answer.ok() && answer->manager->ClaimVolumes(world_->now()).value_or(false);
  });
  if (masters->state().authority().superseded) RunCommand(masters, ns::Reinstate{}, "-claimStore");
  Sleep(kSettlingTime);
}

void Runbook::Backfill(Deployment* masters, Mirror* mirror) const {
  if (kind_ == MirrorKind::kNone) return;
  const std::string other = mirror->service.MirrorFence().value_or(mirror::Fence()).cluster;
  const ns::BeginBackfill begin{.replaces = other};
  if (!TryCommand(masters, begin)) {
    // A slow mirror shows its new owner only after the claim. The refusal asks for another one.
    if (masters->state().authority().mirror_lost) ClaimStore(masters);
    RunCommand(masters, begin, "-metaBackfill");
  }
  AwaitSynced(masters);
}

void Runbook::CheckMirror(Mirror* mirror) const {
  if (kind_ == MirrorKind::kNone || kind_ == MirrorKind::kJournal) return;
  const MirrorBucket* const bucket = mirror->service.bucket();
  const uint64_t draw = world_->Draw(Stream::kOracle, DecisionKey::Of(5004, world_->now().value));
  const MirrorImage image =
      mirror->service.Read(bucket != nullptr ? bucket->ChooseRetained(draw) : nullptr);
  if (image.fence.last == 0) return;
  histories_.CheckRows("retention", image.fence.last, image.fence.chain, image.rows);
  if (!setup_.second_volume) CheckObjects("a retained moment", image.rows, store_);
  probes_->Hit(Probe::kMomentsRead);
}

void Runbook::AwaitSynced(Deployment* masters) const {
  faults_->Await("_synced=1", [&] {
    const Process* const leader = masters->leader();
    return leader != nullptr &&
           (kind_ == MirrorKind::kNone || leader->node().mirror_status().synced);
  });
}

}  // namespace jfs::sim
