#include "sim/operator_tier/operator.h"

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/base/concat.h"
#include "sim/operator_tier/actors/actor.h"
#include "sim/operator_tier/drain_drill.h"
#include "sim/operator_tier/leftovers.h"
#include "sim/operator_tier/migrator.h"
#include "sim/operator_tier/orphan_drill.h"
#include "sim/operator_tier/promises.h"
#include "sim/operator_tier/runbook.h"
#include "sim/operator_tier/users.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

// A file that only the first cluster writes, and that the last one must be able to free.
constexpr char kHeirloom[] = "/d/heirloom";
// Garbage collection and the cleanup of replicas run several times.
constexpr Duration kCleanupTime = 12 * kSecond;
// The block store learns of a new mirror. A recovery before that yields a guest.
constexpr Duration kClusterMarkerTime = 5 * kSecond;
// A promise is used only if it lasts for the whole procedure.
constexpr Duration kProcedureTime = 70 * kSecond;

// In a scenario, the operator's call 100 * P + N is procedure P of step N. With P = 0, the users
// work.
constexpr uint64_t kMaxSteps = 100;
// Its call begins a period of faults at once, so that they also meet what takes little time.
constexpr uint64_t kFaultsCaller = 100;

constexpr const char* kKindNames[] = {"no mirror", "bucket", "Tablestore", "backend ots"};

// Scenarios name them by their place in this list, from 1.
constexpr struct {
  const char* name;
  std::unique_ptr<Actor> (*make)();
} kFeatures[] = {{"schedules", &MakeScheduleActor},
                 {"trash", &MakeTrashActor},
                 {"inotify", &MakeWatchActor},
                 {"quotas", &MakeQuotaActor},
                 {"cycles", &MakeCycleActor},
                 {"floods", &MakeFloodActor},
                 {"corruption", &MakeCorruptionActor},
                 {"captures", &MakeCaptureActor},
                 {"typos", &MakeTypoActor},
                 {"diffs", &MakeDiffActor},
                 {"subtrees", &MakeSubtreeActor},
                 {"zones", &MakeZoneActor},
                 {"tokens", &MakeTokenActor},
                 {"undelete", &MakeUndeleteActor},
                 {"locality", &MakeLocalityActor},
                 {"metadata", &MakeMetadataActor},
                 {"imports", &MakeImportActor},
                 {"rogue writers", &MakeRogueWriterActor},
                 {"volumes", &MakeVolumeActor}};

// Returns whether the obstacle of a drain names a captured block that this very server has
// corrupted.
bool WaitsForCorruptCapture(const Deployment& masters, const DataServer& server,
                            const std::string& obstacle) {
  if (obstacle.find("snapshot") == std::string::npos) return false;
  const ns::Reply reply = masters.Query(ns::ListCaptures{});
  return std::ranges::any_of(std::get<ns::Captures>(reply.value).captures, [&](const auto& one) {
    return server.HasCorrupted(one.block.id) &&
           obstacle.find(Concat("/", one.file_id, ":")) != std::string::npos;
  });
}

class Operator {
 public:
  Operator(World* world, Probes* probes, const RunConfig& config)
      : world_(world),
        probes_(probes),
        dice_(world, DecisionKey::Of(6000)),
        slips_(world, DecisionKey::Of(6001)),
        kind_(DrawKind()),
        setup_(Setup::Choose(world, config)),
        faults_(world, probes, kKindNames[static_cast<size_t>(kind_)]),
        book_(world, probes, &faults_, &dice_, kind_, setup_),
        users_(&dice_, &faults_) {}

  void Run();
  const std::string& history() const { return history_; }

 private:
  using Kind = Runbook::MirrorKind;
  struct Procedure {
    const char* name;
    bool possible;
    void (Operator::*perform)();
  };

  Kind DrawKind();
  // Scenarios name them by their place in this list, from 1.
  std::vector<Procedure> ListProcedures() const;
  uint64_t NumberOf(void (Operator::*perform)()) const;
  std::vector<WayBack> ListWaysBack(bool backups) const;
  WayBack ChooseWayBack(bool backup);
  // The users work, and the operator performs one procedure.
  void Step(uint64_t number);
  // The decisions of these two depend on `step`, so they stay when the shrinker drops other calls.
  void Work(uint64_t step);
  void Perform(uint64_t procedure, uint64_t step);
  void Replay(const Incident& call);
  // Gives a turn to each actor that the seed has switched on, or to one.
  void RunActors(uint64_t number);
  void RunActor(uint64_t feature, uint64_t number);
  void MayBeginFaults(uint64_t number, uint64_t percent);
  void BeginFaults(uint64_t number);
  Production production() { return {*production_, rack_->site(), faults_, clock_stepped_}; }
  bool IsFinalized() const {
    return !setup_.unfinalized || production_->state().cluster_version() == ns::kNewestVersion;
  }
  void MoveIn();
  void WorkAndNoteMoment();
  void CheckSpaceReturns();

  // Parts of procedures.
  // Creates a file beside the users' record, whose synced contents are its path.
  void OpenFile(FileClient* writer, const std::string& path) const;
  // Leaves a file of the users open, and returns its path. Its block may be partly stored.
  std::string OpenLog(bool partly_stored);
  void AwaitClusterMarker() const;
  void LoseMasters();
  void LoseDataServers();
  // Production's data servers reach `other` as well for a while, and must stay with production.
  void WorkBeside(Deployment* other);
  void Promote(Deployment* masters);
  void PromotePrepared(Deployment* masters);
  void ClaimAndBackfill();
  void ClaimTooLate(Deployment* loaded);
  // Draws whether the operator makes this mistake.
  bool Slips(const char* mistake);
  Deployment* LoadMoment(const WayBack& moment, bool clone);
  void Inspect(const Rack& rack, const FileRecords& files) const;
  void Drill(Deployment* masters, const FileRecords& files);

  // The procedures. Each leaves a production cluster that owns the store and keeps its mirror.
  void Wait();
  void Restart();
  void ReplaceDataServers();
  void BackUp();
  void Restore();
  void Rescue();
  void Recover();
  void RecoverTo(const WayBack& moment);
  void RecoverByCommand(const mirror::RecoveryTarget& target);
  void RecoverByMistake();
  void RecoverWithLag();
  void RecoverInAHurry();
  void GoBack();
  void LookBack();
  void AbandonRecovery();
  void Clone();
  void DrillRestore();
  void DrillUnderWriter();
  void DrillRecovery();
  void MoveMirror();
  void MoveStore();
  void Revive();
  void StepClock();
  void MistypeRetention();
  void AddMasters();
  void RollDisksBack();
  void StartCopiedDisks();
  void BuyTime();
  void UndoLongerRetention();
  void RecoverPipelines();
  void RestoreAfterRewrite();
  void EvictWriters();
  void FailOverToSecondSite();
  void ReconfigureDataServers();
  void RecoverAmidAppend();
  void ReplaceMaster();
  void MisconfigureMaster();
  void MistypeSettings();
  void ExcludeDataServer();
  void LoseJournalReplicas();
  void RecoverTwice();
  void OverflowOutbox();
  void RecoverSynchronousMirror();
  void RecoverUnderWriters();
  void DrainUnderWriter();
  void SearchOrphans();
  void LoseSecondStore();
  void Finalize();

  World* const world_;
  Probes* const probes_;
  Dice dice_, slips_;
  const Kind kind_;
  const Setup setup_;
  FaultPeriods faults_;
  Runbook book_;
  Users users_;
  std::optional<Migrator> migrator_;
  std::map<uint64_t, std::unique_ptr<Actor>> actors_;
  Runbook::Mirror* mirror_ = nullptr;
  Deployment* production_ = nullptr;
  Rack* rack_ = nullptr;
  std::vector<Deployment*> replaced_;  // their disks are intact
  Promises promises_{world_, &book_.store(), &users_.files()};
  Micros marker_posted_ = {};
  bool clock_stepped_ = false;
  std::string history_, last_procedure_;
};

Operator::Kind Operator::DrawKind() {
  if (dice_.Percent(60)) return Kind::kBucket;
  if (!dice_.Percent(70)) return Kind::kNone;
  return Dice(world_, DecisionKey::Of(6007)).Percent(30) ? Kind::kJournal : Kind::kTablestore;
}

std::vector<Operator::Procedure> Operator::ListProcedures() const {
  const bool bucket = kind_ == Kind::kBucket, mirror = bucket || kind_ == Kind::kTablestore;
  const bool raft = kind_ != Kind::kJournal, original = raft && !production_->grown();
  const size_t masters = raft ? production_->masters().size() : 0;
  const bool backup = !ListWaysBack(/*backups=*/true).empty();
  const bool moment = !ListWaysBack(/*backups=*/false).empty();
  return {{"wait", true, &Operator::Wait},
          {"restart", true, &Operator::Restart},
          {"replace the data servers", true, &Operator::ReplaceDataServers},
          {"back up", raft, &Operator::BackUp},
          {"restore", backup, &Operator::Restore},
          {"add masters", masters == 1, &Operator::AddMasters},
          {"roll the disks back", mirror || original, &Operator::RollDisksBack},
          {"start copied disks", original, &Operator::StartCopiedDisks},
          {"buy time", bucket, &Operator::BuyTime},
          {"undo a longer retention", bucket, &Operator::UndoLongerRetention},
          {"rescue", original, &Operator::Rescue},
          {"recover", mirror, &Operator::RecoverInAHurry},
          {"recover with lag", mirror, &Operator::RecoverWithLag},
          {"recover by mistake", mirror, &Operator::RecoverByMistake},
          {"go back", moment, &Operator::GoBack},
          {"look back", moment, &Operator::LookBack},
          {"abandon a recovery", mirror, &Operator::AbandonRecovery},
          {"clone", moment, &Operator::Clone},
          {"drill a restore", backup, &Operator::DrillRestore},
          {"drill under a writer", raft, &Operator::DrillUnderWriter},
          {"drill a recovery", bucket, &Operator::DrillRecovery},
          {"move the mirror", mirror, &Operator::MoveMirror},
          {"move the store", true, &Operator::MoveStore},
          {"revive", !replaced_.empty(), &Operator::Revive},
          {"step a clock", true, &Operator::StepClock},
          {"mistype the retention", bucket && masters > 1, &Operator::MistypeRetention},
          {"recover pipelines", true, &Operator::RecoverPipelines},
          {"restore after a rewrite", raft, &Operator::RestoreAfterRewrite},
          {"evict writers", true, &Operator::EvictWriters},
          {"fail over to a second site", mirror, &Operator::FailOverToSecondSite},
          {"reconfigure the data servers", true, &Operator::ReconfigureDataServers},
          {"recover amid an append", mirror, &Operator::RecoverAmidAppend},
          {"replace a master", masters == 3, &Operator::ReplaceMaster},
          {"misconfigure a master", mirror || original, &Operator::MisconfigureMaster},
          {"mistype the settings", masters > 1, &Operator::MistypeSettings},
          {"exclude a data server", true, &Operator::ExcludeDataServer},
          {"lose the disks of the journal's masters", !raft, &Operator::LoseJournalReplicas},
          {"recover twice at once", mirror, &Operator::RecoverTwice},
          {"overflow the outbox", mirror, &Operator::OverflowOutbox},
          {"recover with a synchronous mirror", mirror, &Operator::RecoverSynchronousMirror},
          {"recover under writers", mirror, &Operator::RecoverUnderWriters},
          {"drain under a writer", true, &Operator::DrainUnderWriter},
          {"search for orphans", setup_.config.blocks.kind == BlockStoreOptions::Kind::kMap,
           &Operator::SearchOrphans},
          {"lose the second store", setup_.second_volume, &Operator::LoseSecondStore},
          {"finalize the upgrade", setup_.unfinalized, &Operator::Finalize}};
}

uint64_t Operator::NumberOf(void (Operator::*perform)()) const {
  const std::vector<Procedure> all = ListProcedures();
  return std::ranges::find(all, perform, &Procedure::perform) - all.begin() + 1;
}

void Operator::Run() {
  history_ = kKindNames[static_cast<size_t>(kind_)];
  mirror_ = book_.AddMirror();
  production_ = book_.Install(mirror_);
  rack_ = book_.AddRack(production_);
  promises_.Watch(rack_);
  users_.ConnectTo(rack_->site());
  if (setup_.migration) MoveIn();
  users_.Put(kHeirloom);
  Director& director = world_->director();
  director.BeginPhase(RunPhase::kFaults);
  if (const Schedule* const planned = director.planned()) {
    for (const Incident& step : planned->incidents) {
      if (step.fault.has_value() || step.who == Setup::kCaller) continue;
      const Micros due = director.phase_began() + step.at;
      if (world_->now() < due) Sleep(due - world_->now());
      Replay(step);
    }
  } else {
    const uint64_t steps = dice_.Between(2, 10);
    // Only this gives the data servers a cache.
    if (dice_.Percent(25)) Perform(NumberOf(&Operator::ReconfigureDataServers), 0);
    RunActors(0);
    for (uint64_t step = 1; step <= steps; ++step) {
      Step(step);
      RunActors(step);
    }
  }
  if (migrator_.has_value()) migrator_->Verify(production());
  for (const auto& [feature, actor] : actors_) actor->Finish(production());
  users_.CloseAll();
  CheckSpaceReturns();
}

void Operator::MoveIn() {
  Dice dice(world_, DecisionKey::Of(6011));
  history_ += ", migrate";
  faults_.SetProcedure("migrate");
  migrator_.emplace(Dice(world_, dice.Next()));
  for (uint64_t left = dice.Between(1, 3); left > 0; --left) {
    if (dice.Percent(50)) faults_.BeginNow(Dice(world_, dice.Next()));
    const bool recovers =
        (kind_ == Kind::kBucket || kind_ == Kind::kTablestore) && dice.Percent(40);
    migrator_->Follow(production());
    book_.AwaitSynced(production_);
    production_->SetMirrorLink(!recovers || dice.Percent(50));
    migrator_->Follow(production());
    recovers ? Recover() : Restart();
  }
  migrator_->CutOver(production());
  migrator_->Verify(production());
  faults_.SetProcedure("work");
}

void Operator::Replay(const Incident& call) {
  if (call.who == kFaultsCaller) return BeginFaults(call.number);
  if (call.who != 0) return RunActor(call.who, call.number);
  if (call.number < kMaxSteps) return Work(call.number);
  Perform(call.number / kMaxSteps, call.number % kMaxSteps);
}

void Operator::Step(uint64_t number) {
  Work(number);
  const std::vector<Procedure> procedures = ListProcedures();
  Dice choice(world_, DecisionKey::Of(6006, number));
  uint64_t next = 0;
  do {
    next = choice.Between(1, procedures.size());
  } while (!procedures[next - 1].possible);
  if (!IsFinalized() && choice.Percent(35)) next = NumberOf(&Operator::Finalize);
  MayBeginFaults(number, 10);
  Perform(next, number);
}

void Operator::MayBeginFaults(uint64_t number, uint64_t percent) {
  if (Dice(world_, DecisionKey::Of(6008, number)).Percent(setup_.dense_faults ? 50 : percent))
    BeginFaults(number);
}

void Operator::BeginFaults(uint64_t number) {
  world_->director().RecordCall(kFaultsCaller, number);
  faults_.BeginNow(Dice(world_, DecisionKey::Of(6009, number)));
}

void Operator::Work(uint64_t step) {
  world_->director().RecordCall(/*client=*/0, step);
  dice_ = Dice(world_, DecisionKey::Of(6000, step));
  Dice choice(world_, DecisionKey::Of(6002, step));
  faults_.SetProcedure("work");
  if (choice.Percent(60)) faults_.Schedule(Dice(world_, choice.Next()));
  WorkAndNoteMoment();
  if (choice.Percent(50)) WorkAndNoteMoment();
  if (choice.Percent(40)) book_.CheckMirror(mirror_);
}

void Operator::Perform(uint64_t procedure, uint64_t step) {
  const std::vector<Procedure> procedures = ListProcedures();
  const auto [name, possible, perform] = procedures[(procedure - 1) % procedures.size()];
  // The shrinker has dropped what it needs.
  if (!possible) return;
  world_->director().RecordCall(/*client=*/0, kMaxSteps * procedure + step);
  dice_ = Dice(world_, DecisionKey::Of(6003, step));
  slips_ = Dice(world_, DecisionKey::Of(6001, step));
  world_->Trace("!op", name);
  faults_.SetProcedure(name);
  history_ += Concat(", ", name);
  if (!last_procedure_.empty()) probes_->HitPair(Concat(last_procedure_, ", ", name));
  last_procedure_ = name;
  (this->*perform)();
  promises_.set_going_back(false);
  faults_.SetProcedure("work");
  users_.Verify();
  if (production_->history() != nullptr) production_->history()->CheckTree();
}

void Operator::RunActors(uint64_t number) {
  // Their oracles would find the defects that the rules of the last release keep.
  if (!IsFinalized()) return;
  Dice swarm(world_, DecisionKey::Of(6004));
  for (uint64_t feature = 1; feature <= std::size(kFeatures); ++feature) {
    const bool drawn = swarm.Percent(30);
    if (kFeatures[feature - 1].make == &MakeVolumeActor ? !setup_.second_volume : !drawn) continue;
    MayBeginFaults(kMaxSteps * feature + number, 4);
    RunActor(feature, number);
  }
}

void Operator::RunActor(uint64_t feature, uint64_t number) {
  world_->director().RecordCall(feature, number);
  const auto& [name, make] = kFeatures[(feature - 1) % std::size(kFeatures)];
  std::unique_ptr<Actor>& actor = actors_[feature];
  if (actor == nullptr) actor = make();
  Dice dice(world_, DecisionKey::Of(6005, feature, number));
  world_->Trace("cli", Concat("uses ", name), Timeline::Kind::kCall);
  faults_.SetProcedure(name);
  // Most turns are short, so they are repeated for a while to meet the faults.
  const Micros until = world_->now() + 3 * kSecond;
  for (; true; Sleep(kSecond / 4)) {
    actor->Act(production(), &dice);
    if (!faults_.active() || world_->now() >= until) break;
  }
  faults_.SetProcedure("work");
}

// ---- The record, and the oracles ----

void Operator::WorkAndNoteMoment() {
  promises_.Check();
  users_.Work();
  const Micros until = faults_.EndOf(Runbook::kRetention);
  book_.AwaitSynced(production_);
  if (kind_ != Kind::kBucket) return;
  promises_.all().push_back({.files = users_.files(),
                             .until = until,
                             .mirror = mirror_,
                             .position = production_->state().position(),
                             .time = Deployment::TrueTime(*world_) + 500});
  Sleep(kSecond);
}

std::vector<WayBack> Operator::ListWaysBack(bool backups) const {
  std::vector<WayBack> usable;
  std::ranges::copy_if(promises_.all(), std::back_inserter(usable), [&](const WayBack& one) {
    return world_->now() + kProcedureTime < one.until &&
           (backups ? one.backup.has_value() : one.mirror == mirror_);
  });
  return usable;
}

WayBack Operator::ChooseWayBack(bool backup) {
  const std::vector<WayBack> usable = ListWaysBack(backup);
  return usable[dice_.Between(0, usable.size() - 1)];
}

void Operator::CheckSpaceReturns() {
  const std::string heirloom = users_.files().at(kHeirloom).synced;
  users_.DeleteAll();
  DeleteEverything(production());
  const Micros began = world_->now();
  const auto await = [&](Duration time, absl::FunctionRef<std::string()> find_leftover) {
    for (std::string left; !(left = find_leftover()).empty(); promises_.Check()) {
      if (world_->now() > began + time) Violate("garbage", left + " stays for good");
      Sleep(5 * kSecond);
    }
  };
  await(2 * Runbook::kBackupHold, [&]() -> std::string {
    return promises_.CountStored(heirloom) == heirloom.size() ? "a deleted file" : "";
  });
  await(3 * Runbook::kBackupHold, [&] { return FindLeftover(*production_, *rack_); });
}

// ---- Parts of procedures ----

bool Operator::Slips(const char* mistake) {
  if (!slips_.Percent(40)) return false;
  history_ += mistake;
  return true;
}

void Operator::OpenFile(FileClient* writer, const std::string& path) const {
  if (!faults_.Retry([&] { return writer->Delete(path).ok() && writer->Sync(path, path).ok(); }))
    Violate("files", "cannot write " + path);
}

std::string Operator::OpenLog(bool partly_stored) {
  std::string log = Concat(kFilesRoot, "/log-", world_->now().value);
  if (partly_stored) users_.Put(log);
  users_.Sync(log);
  return log;
}

void Operator::AwaitClusterMarker() const {
  if (world_->now() < marker_posted_) faults_.SleepUndisturbed(marker_posted_ - world_->now());
}

void Operator::LoseMasters() {
  promises_.set_going_back(true);
  // Nobody reads an idle replica, so its corruption first shows in the recovery.
  if (world_->faults().Has(FaultKind::kDataDiskRot)) {
    for (const auto& server : rack_->servers()) server->disk(0).Rot();
  }
  AwaitClusterMarker();
  production_->CutPower();
  users_.ConnectTo(rack_->site());
  replaced_.push_back(production_);
}

void Operator::WorkBeside(Deployment* other) {
  if (!Slips(" at addresses that the data servers know")) return;
  users_.ConnectTo(rack_->site());
  rack_->SetFormerSite(other);
  if (slips_.Percent(70)) rack_->CutPower(kSecond);
  faults_.SleepUndisturbed(kCleanupTime);
  // They first have to give up on masters that wait for their mirror.
  if (other->masters().front()->config().mirror.wait) faults_.SleepUndisturbed(kCleanupTime);
  users_.Work();
  rack_->SetFormerSite(nullptr);
}

void Operator::Promote(Deployment* masters) {
  production_ = masters;
  book_.Connect(rack_, masters);
  book_.EnableWrites(masters, mirror_);
}

void Operator::ClaimAndBackfill() {
  book_.ClaimStore(production_);
  Sleep(kCleanupTime);
  promises_.Check();
  // The backfill replaces the mirror, and with it the retained moments.
  promises_.ForgetMoments();
  book_.Backfill(production_, mirror_);
  marker_posted_ = world_->now() + kClusterMarkerTime;
}

// Meanwhile, another cluster has had the mirror, which is now sealed for a third one.
void Operator::ClaimTooLate(Deployment* loaded) {
  loaded->CutPower();
  Promote(book_.Load(mirror_, {}));
  if (dice_.Percent(70)) users_.Work();
  book_.AwaitSynced(production_);
  LoseMasters();
  Deployment* const next = book_.Load(mirror_, {});
  node::MirrorConfig config = mirror_->config;
  config.upload = dice_.Percent(60);
  loaded->Configure(config, &mirror_->service);
  loaded->Start();
  faults_.SleepUndisturbed(kCleanupTime);
  if (loaded->Do<ns::Truth>(ns::Mkdirs{"/lost"}).ok())
    Violate("split-brain", "an outdated recovery claims the mirror");
  loaded->CutPower();
  Promote(next);
}

Deployment* Operator::LoadMoment(const WayBack& moment, bool clone) {
  // Slots have the time of the masters' clocks.
  const bool clocks_agree =
      !faults_.HasStruck(FaultKind::kClockRate) && !faults_.HasStruck(FaultKind::kClockStep);
  if (dice_.Percent(50) && clocks_agree) {
    history_ += " by time";
    if (Deployment* const loaded = book_.Load(mirror_, {.time = moment.time}, clone)) return loaded;
    if (!clock_stepped_) Violate("procedure", "a retained time is refused");
  }
  return book_.Load(mirror_, {.position = moment.position.packed}, clone);
}

void Operator::Inspect(const Rack& rack, const FileRecords& files) const {
  Users readers = users_.Fork();
  readers.ConnectTo(rack.site());
  readers.GoBackTo(files, /*keeps_synced=*/false);
  readers.VerifyReadOnly();
  Sleep(kCleanupTime);
}

// Testers do what they like. Sometimes the drill has production's address, and so its data servers.
void Operator::Drill(Deployment* masters, const FileRecords& files) {
  const bool borrows = dice_.Percent(30);
  if (borrows) {
    history_ += " at production's address";
    users_.ConnectTo(rack_->site());
    book_.Connect(rack_, masters);
  }
  Rack* const rack = borrows ? rack_ : book_.AddRack(masters);
  Users testers = users_.Fork();
  testers.ConnectTo(rack->site());
  testers.GoBackTo(files, /*keeps_synced=*/false);
  testers.Verify();
  testers.Work();
  if (!borrows) users_.Work();
  testers.DeleteAll();
  if (!borrows) WorkBeside(masters);
  (void)masters->Do(ns::DisableMirror{});
  Sleep(kCleanupTime);
  masters->CutPower();
  if (borrows) return book_.Connect(rack_, production_);
  rack->Halt();
}

// ---- Procedures ----

// Each request to the mirror costs money, so an idle cluster must pace them.
void Operator::Wait() {
  constexpr uint64_t kMostRequestsPerSecond = 12;
  const Duration time = dice_.Between(kCleanupTime, 2 * Runbook::kRetention);
  Sleep(time / 2);
  const uint64_t before = production_->mirror_requests();
  Sleep(time - time / 2);
  const uint64_t rate = (production_->mirror_requests() - before) * 2 * kSecond / time;
  if (rate > kMostRequestsPerSecond && time > Runbook::kRetention && kind_ != Kind::kJournal)
    Violate("cost", Concat("an idle cluster sends its mirror ", rate, " requests a second"));
}

void Operator::Restart() {
  users_.ConnectTo(rack_->site());
  book_.Restart(production_, mirror_);
  book_.Connect(rack_, production_);
}

void Operator::LoseDataServers() {
  OpenLog(/*partly_stored=*/true);
  WorkAndNoteMoment();
  faults_.Excuse(FaultKind::kDataServerAbsent);
  rack_->LoseServers(&dice_);
  const FileRecords cut_short = users_.ResumeAll();
  book_.AwaitSynced(production_);
  if (!ListWaysBack(/*backups=*/false).empty() && Slips(" and go back")) {
    GoBack();
  } else {
    StepClock();
  }
  faults_.SleepUndisturbed(kCleanupTime);
  for (const auto& [path, file] : cut_short) Promises::CheckQuarantined(path, file);
}

void Operator::ReplaceDataServers() {
  if (Slips(" without a drain")) return LoseDataServers();
  users_.ConnectTo(rack_->site());
  rack_->ReplaceServers();
  book_.AwaitReady(production_);
}

void Operator::BackUp() {
  const Micros until = faults_.EndOf(Runbook::kBackupHold);
  promises_.all().push_back({users_.files(), until, book_.BackUp(production_)});
  // Holds that end sooner must not take this one with them when they are merged.
  for (uint64_t left = slips_.Between(0, 9); left > 0; --left)
    (void)production_->Do(
        ns::HoldObjects{until.value + left, production_->state().position().packed, 20'000});
}

void Operator::Restore() {
  const WayBack way = ChooseWayBack(/*backup=*/true);
  LoseMasters();
  production_ = book_.Restore(*way.backup, mirror_);
  book_.Connect(rack_, production_);
  users_.GoBackTo(way.files, /*keeps_synced=*/false);
  if (dice_.Percent(50)) users_.CloseAll();
  ClaimAndBackfill();
  users_.CloseAll();
}

void Operator::Rescue() {
  users_.ConnectTo(rack_->site());
  book_.Rescue(production_, mirror_);
  users_.Work();
  ClaimAndBackfill();
}

void Operator::Recover() {
  LoseMasters();
  dice_.Percent(50) ? RecoverByCommand({}) : Promote(book_.Load(mirror_, {}));
}

void Operator::RecoverTo(const WayBack& moment) {
  if (dice_.Percent(50)) return RecoverByCommand({.position = moment.position.packed});
  Promote(LoadMoment(moment, /*clone=*/false));
}

void Operator::RecoverByCommand(const mirror::RecoveryTarget& target) {
  history_ += " by command";
  // The first attempt may be given up. Another may fail while a dead leader has a lock.
  if (dice_.Percent(20)) book_.Prepare(mirror_, {});
  Deployment* masters = nullptr;
  const auto prepare = [&] { return (masters = book_.Prepare(mirror_, target)) != nullptr; };
  if (!faults_.Retry(prepare)) {
    Sleep(60 * kSecond);
    faults_.Retry(prepare);
  }
  if (masters == nullptr) Violate("procedure", "nameraft recover fails");
  PromotePrepared(masters);
}

void Operator::PromotePrepared(Deployment* masters) {
  production_ = masters;
  rack_->ConnectTo(masters);
  book_.EnableWrites(masters, mirror_);
  book_.Connect(rack_, masters);
}

void Operator::RecoverByMistake() {
  const Micros began = world_->now();
  Deployment* const masters = book_.Prepare(mirror_, {});
  if (masters == nullptr) return;
  if (!faults_.Excuses(began)) Violate("seal", "a running cluster has lost its mirror");
  // SealOracle has checked that production was silent for the whole quiet time. So the mistake has
  // become a real recovery.
  LoseMasters();
  PromotePrepared(masters);
}

void Operator::RecoverWithLag() {
  const FileRecords mirrored = users_.files();
  production_->SetMirrorLink(false);
  users_.CloseAll();
  if (dice_.Percent(50)) users_.Work();
  // After an append, only the store has the beginning of the block.
  for (uint64_t left = dice_.Between(1, 6); left > 0; --left) users_.Put("/d/unmirrored");
  const FileRecord unmirrored = users_.files().at("/d/unmirrored");
  Sleep(dice_.Between(0, kCleanupTime));
  Recover();
  faults_.SleepUndisturbed(2 * kCleanupTime);
  if (!rack_->Has(unmirrored.synced) && !unmirrored.staging.MayBeLost())
    Violate("open-files", "a synced file that the mirror lacks is not in lost+found");
  users_.GoBackTo(mirrored, /*keeps_synced=*/true);
}

// The files of the new masters may lack a line.
void Operator::RecoverInAHurry() {
  if (kind_ != Kind::kBucket || !Slips(" without the retention")) return Recover();
  Duration& retention = mirror_->config.upload_limits.bucket.retention;
  retention = 0;
  Recover();
  Sleep(2 * kCleanupTime);
  retention = Runbook::kRetention;
  Restart();
}

void Operator::GoBack() {
  const WayBack moment = ChooseWayBack(/*backup=*/false);
  FileClient survivor(&rack_->site(), "survivor");
  const std::string path = Concat("/survivor-", world_->now().value);
  if (Slips(" under a writer")) OpenFile(&survivor, path);
  LoseMasters();
  RecoverTo(moment);
  users_.GoBackTo(moment.files, /*keeps_synced=*/true);
  // Data servers that reach no master cannot know.
  if (survivor.Writes(path) && faults_.HasStruck(FaultKind::kNetPartition))
    faults_.SleepUndisturbed(kCleanupTime);
  if (survivor.Writes(path) && survivor.Sync(path, "after").ok())
    Violate("open-files", "a sync is acknowledged for a file that does not exist");
}

void Operator::LookBack() {
  const WayBack moment = ChooseWayBack(/*backup=*/false);
  LoseMasters();
  Deployment* const past = LoadMoment(moment, /*clone=*/false);
  book_.Connect(rack_, past);
  Inspect(*rack_, moment.files);
  past->CutPower();
  Promote(book_.Load(mirror_, {}));
}

// The old disks turn out to be intact, before or after the new cluster has taken over.
void Operator::AbandonRecovery() {
  production_->CutPower();
  users_.ConnectTo(rack_->site());
  Deployment* const successor = book_.Load(mirror_, {});
  const bool connects = dice_.Percent(50);
  if (connects) book_.Connect(rack_, successor);
  if (dice_.Percent(50)) {
    book_.EnableWrites(successor, mirror_);
    // Without data servers, it has left no trace in the block store.
    if (connects) replaced_.push_back(successor);
  }
  successor->CutPower();
  Restart();
  ClaimAndBackfill();
}

void Operator::Clone() {
  const WayBack moment = ChooseWayBack(/*backup=*/false);
  Deployment* const clone = LoadMoment(moment, /*clone=*/true);
  Rack* const rack = book_.AddRack(clone);
  Inspect(*rack, moment.files);
  WorkBeside(clone);
  rack->Halt();
  clone->CutPower();
}

// The data servers go over to a drill while a writer of production ends its block.
void Operator::DrillUnderWriter() {
  FileClient writer(&rack_->site(), "writer");
  const std::string path = Concat("/written-", world_->now().value);
  OpenFile(&writer, path);
  const Staging staging = writer.StagingOf(path);
  Deployment* const drill = book_.Restore(book_.BackUp(production_), mirror_);
  users_.ConnectTo(rack_->site());
  book_.Connect(rack_, drill);
  (void)writer.Close(path);
  (void)writer.Delete(path);
  (void)drill->Do(ns::DisableMirror{});
  (void)drill->Do(ns::HoldObjects{.id = ns::kAllHolds});
  Sleep(kCleanupTime);
  drill->CutPower();
  book_.Connect(rack_, production_);
  absl::StatusOr<std::string> read;
  faults_.Retry([&] { return writer.Close(path).ok() && (read = writer.Read(path)).ok(); });
  if (read.value_or("") != path && !staging.MayBeLost())
    Violate("open-files", "a drill has taken the synced bytes of " + path);
}

void Operator::DrillRestore() {
  const WayBack way = ChooseWayBack(/*backup=*/true);
  Drill(book_.Restore(*way.backup, mirror_), way.files);
}

void Operator::DrillRecovery() {
  Runbook::Mirror* const copy = book_.CopyMirror(mirror_);
  if (dice_.Percent(30)) {
    history_ += " beside a real one";
    Recover();
  }
  Deployment* const drill = book_.Load(copy, {});
  book_.EnableWrites(drill, copy);
  Drill(drill, users_.files());
}

// A standby site that still has the old configuration may then recover from the former mirror.
void Operator::MoveMirror() {
  Runbook::Mirror* const former = std::exchange(mirror_, book_.AddMirror());
  promises_.ForgetMoments();
  Restart();
  book_.Backfill(production_, mirror_);
  faults_.SleepUndisturbed(kClusterMarkerTime);
  if (dice_.Percent(50)) return;
  history_ += " and recover the former one";
  Deployment* const standby = book_.Load(former, {});
  book_.EnableWrites(standby, former);
  Drill(standby, users_.files());
}

void Operator::MoveStore() {
  users_.ConnectTo(rack_->site());
  rack_->CutPower(kSecond);
  book_.store().MoveTo(Concat("s3://moved-", world_->now().value, "/"));
  book_.AwaitReady(production_);
}

// The power returns at a site that was given up. Its operator tries to silence the alerts.
void Operator::Revive() {
  Deployment* const old = replaced_[dice_.Between(0, replaced_.size() - 1)];
  old->SetMirrorLink(dice_.Percent(70));
  old->Start();
  WorkBeside(old);
  Rack* const rack = book_.AddRack(old);
  (void)old->Do(ns::DisableMirror{});
  faults_.SleepUndisturbed(kCleanupTime);
  if (old->Do<ns::Truth>(ns::Mkdirs{"/lost"}).ok()) {
    Violate("split-brain", "a cluster that was replaced acknowledges a write");
  }
  rack->Halt();
  old->CutPower();
}

void Operator::StepClock() {
  constexpr int64_t kYearMillis = int64_t{365} * 24 * 3600 * 1000;
  const int64_t size = dice_.Percent(50) ? kYearMillis : 200'000;
  const int64_t step = dice_.Percent(70) ? size : -size;
  NodeClock& clock = production_->AwaitLeader().clock();
  clock_stepped_ = true;
  clock.StepWall(step);
  users_.Work();
  Sleep(dice_.Between(0, kCleanupTime));
  clock.StepWall(-step);
}

void Operator::MistypeRetention() {
  Process& master = *production_->members()[production_->AwaitLeader().id().value % 3];
  node::Config mistyped = master.config();
  mistyped.mirror.upload_limits.bucket.retention = 0;
  production_->LeadWith(master.id(), mistyped);
  Sleep(2 * kCleanupTime);
  Restart();
}

void Operator::AddMasters() {
  const Micros began = world_->now();
  production_->Grow();
  users_.Work();
  faults_.Await("-addMaster", [&] {
    const raft::Membership& membership = production_->AwaitLeader().status().raft.membership;
    if (membership.configuration.changing()) return false;
    if (membership.voters().size() == 3) return true;
    if (faults_.Excuses(began)) production_->Grow();  // a crash may have lost the request
    return false;
  });
  book_.AwaitReady(production_);
}

// All masters start from volume snapshots, and clients write before anybody notices.
void Operator::RollDisksBack() {
  production_->AwaitRepaired();
  production_->CutPower();
  std::vector<std::pair<VirtualDisk::Files, kv::MemoryStore::Map>> snapshots;
  for (const auto& master : production_->masters()) {
    snapshots.emplace_back(master->disk().files(), master->state().store().contents());
  }
  const FileRecords before = users_.files();
  CommittedHistory* const history = book_.ForkHistory(*production_);
  Restart();
  users_.Put("/d/after-snapshot");
  // Without a mirror the snapshots are all that is left, and nothing holds their data.
  if (kind_ != Kind::kNone) WorkAndNoteMoment();
  Sleep(kCleanupTime);
  production_->AwaitRepaired();
  production_->CutPower();
  // Then only the store is a witness.
  if (kind_ == Kind::kNone && dice_.Percent(50)) rack_->CutPower(kCleanupTime);
  for (const auto& master : production_->masters()) {
    master->disk().Replace(snapshots[master->id().value - 1].first);
    master->state().Replace(snapshots[master->id().value - 1].second);
  }
  promises_.set_going_back(true);
  production_->ContinueHistory(history);
  const bool outage = dice_.Percent(50);
  production_->SetMirrorLink(!outage);
  book_.Restart(production_, mirror_);
  for (uint64_t left = dice_.Between(0, 60); left > 0; --left) {
    (void)production_->Do(ns::Mkdirs{Concat("/too-early-", left)});
  }
  Sleep(kCleanupTime);
  production_->SetMirrorLink(true);
  faults_.SleepUndisturbed(kCleanupTime);
  const Micros asked = world_->now();
  const ns::Code refusal = production().Call(ns::Mkdirs{"/lost"}).code;
  if (refusal == ns::Code::kOk)
    Violate("split-brain", "a cluster that was rolled back acknowledges a write");
  // That one advises to leave safe mode.
  if (refusal == ns::Code::kSafeMode && !faults_.Excuses(asked))
    Violate("rollback", "a refusal does not mention the rollback");
  if (kind_ != Kind::kNone) return Recover();
  book_.Rescue(production_, mirror_);
  (void)production_->Do(ns::SetSafeMode{.on = false});
  users_.GoBackTo(before, /*keeps_synced=*/true);
  ClaimAndBackfill();
}

// Testers boot images of all masters, which look like a restart, while production may be idle.
void Operator::StartCopiedDisks() {
  Deployment* const copy = book_.CopyMasters(*production_);
  if (dice_.Percent(50)) users_.Work();
  // The mirror cannot tell a fresh copy of an idle cluster from its original.
  const bool old = dice_.Percent(30);
  // Until production has recorded later progress in the store, the copy is as good as a restart.
  faults_.SleepUndisturbed(2 * kCleanupTime + (old ? 300 * kSecond : 0));
  copy->SetMirrorLink(old);
  // Neither elections nor time may erase what tells the copy from its original.
  if (dice_.Percent(10)) {
    for (int starts = 0; starts < 40; ++starts) book_.Restart(copy, mirror_);
    Sleep(45 * 60 * kSecond);
  }
  book_.Restart(copy, mirror_);
  (void)copy->Do(ns::DisableMirror{});
  (void)copy->Do(ns::HoldObjects{.id = ns::kAllHolds});
  (void)copy->Do(ns::Delete{kHeirloom});
  WorkBeside(copy);
  Rack* const rack = book_.AddRack(copy);
  faults_.SleepUndisturbed(kCleanupTime);
  users_.Verify();
  if (copy->Do<ns::Truth>(ns::Mkdirs{"/lost"}).ok())
    Violate("split-brain", "a copy of the disks acknowledges a write");
  rack->Halt();
  copy->CutPower();
}

// Safe mode keeps the retained moments, and leaves time to use them after it.
void Operator::BuyTime() {
  const Duration pause = dice_.Between(kCleanupTime, 2 * Runbook::kRetention);
  (void)production_->Do(ns::SetSafeMode{.on = true});
  const Micros began = world_->now();
  const auto extend = [&](Duration time) {
    for (WayBack& way : promises_.all()) {
      if (!way.backup.has_value() && began < way.until)
        way.until = std::max(way.until, began + time);
    }
  };
  extend(pause);
  Sleep(pause);
  // The time without a writer of the mirror earns no grace.
  if (!faults_.Excuses(began)) extend(pause + std::min(pause, Runbook::kRetention) - kCleanupTime);
  if (dice_.Percent(50)) return Recover();
  (void)production_->Do(ns::SetSafeMode{.on = false});
}

// The cluster goes back to before a change of the retention, with the files of that time.
void Operator::UndoLongerRetention() {
  if (ListWaysBack(/*backups=*/false).empty()) WorkAndNoteMoment();
  const WayBack before = ListWaysBack(/*backups=*/false).back();
  Duration& retention = mirror_->config.upload_limits.bucket.retention;
  retention = 3 * Runbook::kRetention;
  Restart();
  WorkAndNoteMoment();
  const WayBack after = promises_.all().back();
  retention = Runbook::kRetention;
  LoseMasters();
  RecoverTo(before);
  users_.GoBackTo(before.files, /*keeps_synced=*/true);
  Sleep(Runbook::kRetention + 2 * kCleanupTime);
  LoadMoment(after, /*clone=*/true)->CutPower();
  // The files take effect once they have had the inherited value.
  for (const Duration next : {3 * Runbook::kRetention, Runbook::kRetention}) {
    retention = next;
    Restart();
  }
}

// Bytes that were synced at an earlier moment are then stored under a stamp that it does not know.
void Operator::RecoverPipelines() {
  const std::string log = OpenLog(dice_.Percent(50));
  WorkAndNoteMoment();
  users_.RecoverPipelines();
  users_.Work();
  if (dice_.Percent(50)) users_.Rewrite(log);
  book_.AwaitSynced(production_);
  if (!ListWaysBack(/*backups=*/false).empty() && Slips(" and go back")) GoBack();
}

// The backup does not hold the object that an open file gets later.
void Operator::RestoreAfterRewrite() {
  const std::string log = OpenLog(dice_.Percent(50));
  BackUp();
  // Stamps that the data servers have reserved before the backup are still under its hold.
  if (dice_.Percent(70)) ReconfigureDataServers();
  users_.Rewrite(log);
  Sleep(2 * kCleanupTime + (kind_ == Kind::kBucket ? Runbook::kRetention : 0));
  if (!ListWaysBack(/*backups=*/true).empty()) Restore();
}

// An idle writer must go, unless its other server is frozen.
void Operator::EvictWriters() {
  users_.ConnectTo(rack_->site());
  const Micros began = world_->now();
  FileClient writer(&rack_->site(), "evicted");
  const std::string path = Concat("/evicted-", began.value);
  OpenFile(&writer, path);
  const bool replicated = writer.StagingOf(path).servers.size() == 2;
  const bool frozen = dice_.Percent(50);
  const uint64_t evicting = dice_.Between(0, 1);
  // The masters may or may not have missed its heartbeats by then.
  const Duration lead = dice_.Percent(50) ? kSecond / 5 : kCleanupTime - 3 * kSecond;
  if (frozen) rack_->servers()[1 - evicting]->Pause(lead + kCleanupTime / 2);
  Sleep(lead);
  rack_->servers()[evicting]->EvictWriters();
  Sleep(kCleanupTime / 2);
  const bool stays = writer.Sync(path, "more").ok();
  if (stays == frozen || !replicated || faults_.Excuses(began)) return;
  Violate("pipeline", frozen ? "an eviction takes the last working replica from a writer"
                             : "an eviction leaves a writer that could move");
}

// The first site cannot reach the mirror, but keeps its clients and its data servers.
void Operator::FailOverToSecondSite() {
  users_.ConnectTo(rack_->site());
  FileClient writer(&rack_->site(), "left behind");
  const std::string path = Concat("/left-behind-", world_->now().value);
  OpenFile(&writer, path);
  book_.AwaitSynced(production_);
  AwaitClusterMarker();
  production_->SetMirrorLink(false);
  Deployment* const first = std::exchange(production_, book_.Load(mirror_, {}));
  book_.EnableWrites(production_, mirror_);
  Rack* const second_rack = book_.AddRack(production_);
  faults_.SleepUndisturbed(kCleanupTime);
  if (writer.Sync(path, "more").ok() || first->Do<ns::Truth>(ns::Mkdirs{"/lost"}).ok())
    Violate("split-brain", "a site that was replaced acknowledges a write");
  first->CutPower();
  replaced_.push_back(first);
  second_rack->Halt();
  book_.Connect(rack_, production_);
  // The masters give readers the second site's servers until those count as dead.
  faults_.SleepUndisturbed(2 * kCleanupTime);
}

void Operator::ReconfigureDataServers() {
  users_.ConnectTo(rack_->site());
  if (Slips(" without the store's mount")) rack_->StartWithoutStore(kCleanupTime);
  rack_->Reconfigure(&dice_);
  book_.AwaitReady(production_);
}

// The mirror may end between any two calls of the writer.
void Operator::RecoverAmidAppend() {
  FileClient writer(&rack_->site(), "appender");
  const std::string path = Concat("/appended-", world_->now().value);
  const std::string more = BlockContent(world_->now().value, path, 0, 100);
  OpenFile(&writer, path);
  if (!writer.Close(path).ok() || (dice_.Percent(50) && !writer.Truncate(path, 5).ok())) return;
  book_.AwaitSynced(production_);
  // A pause of the data servers gives the mirror time for the first calls.
  const Duration pause = dice_.Between(0, 2 * kSecond);
  for (const auto& server : rack_->servers()) server->Pause(pause);
  world_->After(dice_.Between(0, pause + kSecond / 4),
                [masters = production_] { masters->SetMirrorLink(false); });
  const bool synced = writer.Sync(path, more).ok();
  const Staging staging = synced ? writer.StagingOf(path) : Staging();
  (void)writer.Close(path);
  Sleep(kCleanupTime);
  Recover();
  absl::StatusOr<std::string> read;
  faults_.Retry([&] { return writer.Close(path).ok() && (read = writer.Read(path)).ok(); });
  faults_.SleepUndisturbed(2 * kCleanupTime);
  const bool kept = read.value_or("").ends_with(more) || rack_->Has(more, /*anywhere=*/true);
  if (synced && !kept && !staging.MayBeLost())
    Violate("open-files", "a synced append is neither in its file nor in lost+found");
}

// Clients and data servers have only the old addresses in their configuration.
void Operator::ReplaceMaster() {
  const auto configuration = [this] {
    return production_->AwaitLeader().status().raft.membership.configuration;
  };
  const auto request_until = [&](const raft::ChangeRequest& request,
                                 absl::FunctionRef<bool()> done) {
    faults_.Await("nameraft master replace", [&] {
      production_->AwaitLeader().Take(node::ChangeMasters{node::CallHandle(), request});
      return done();
    });
  };
  const NodeId old(dice_.Between(1, 3));
  const bool aborts = Slips(" with a machine that never starts");
  const NodeId added = production_->AddMachine();
  if (!aborts) production_->StartIfDown(added);
  raft::ChangeRequest request{
      .revision = configuration().revision, .add = {Cluster::AddressOf(added)}, .remove = {old}};
  for (const uint64_t node : {1, 2, 3})
    request.initial_addresses.push_back(Cluster::AddressOf(NodeId(node)));
  request_until(request, [&] { return configuration().revision != request.revision; });
  // The old master may be the leader.
  faults_.Excuse(FaultKind::kChangeMasters);
  users_.Work();
  if (aborts) request = {.revision = configuration().revision, .abort = true};
  request_until(request, [&] { return !configuration().changing(); });
  Sleep(dice_.Between(0, 2 * kCleanupTime));
  production_->Retire(aborts ? added : old);
}

// With any of these files, a master could serve on its own, or end the mirror.
void Operator::MisconfigureMaster() {
  production_->AwaitRepaired();
  const Process& master = *production_->members().front();
  node::Config wrong = master.config();
  const uint64_t mistake =
      dice_.Between(production_->grown() ? 1 : 0, kind_ == Kind::kNone ? 0 : 2);
  if (mistake == 0) {
    const bool alone = wrong.raft.initial_members.size() == 1;
    wrong.raft.initial_members = {NodeId(1), NodeId(2), NodeId(3)};
    wrong.raft.initial_members.resize(alone ? 3 : 1);
  }
  if (mistake > 0) wrong.mirror.upload = false;
  if (mistake > 1) wrong.mirror.recovery = true;
  production_->ExpectRefusal(master.id(), wrong);
  Restart();
}

// One master's file must not weaken what protects data.
void Operator::MistypeSettings() {
  const ns::Settings right = {{ns::kGcDelaySetting, 1'000},
                              {ns::kGoneSetting, FaultPeriods::kGoneTimeout / kMillisecond},
                              {ns::kTrashSetting, 60'000},
                              {ns::kSecuredSetting, 1}};
  const auto in_force = [&] {
    const ns::Namespace& state = production_->state();
    return std::ranges::all_of(
        right, [&](const auto& one) { return state.setting(one.first) == one.second; });
  };
  production_->SetSettings(right);
  Restart();
  faults_.Await("the agreement on the settings", in_force);
  Process& master = *production_->members()[dice_.Between(0, 2)];
  node::Config wrong = master.config();
  for (auto& [name, value] : wrong.settings) value /= 2;
  production_->LeadWith(master.id(), wrong);
  for (int seconds = 0; seconds < 15; ++seconds, Sleep(kSecond)) {
    if (!in_force()) Violate("procedure", "one master's file weakens a setting of the cluster");
  }
  production_->SetSettings(right);
  Restart();
}

// A server in dfs.hosts.exclude must be drained, and stay so when it restarts.
void Operator::ExcludeDataServer() {
  users_.ConnectTo(rack_->site());
  DataServer& server = *rack_->servers()[dice_.Between(0, 1)];
  const auto await_state = [&](const char* what, blocks::AdminState wanted) {
    faults_.Await(what, [&] {
      const std::optional<blocks::DataServerInfo> self = server.DescribeIfCalm();
      if (!self.has_value()) return false;
      if (!self->obstacle.empty()) world_->Trace("!op", self->obstacle);
      // It names a file whose lease the operator is to recover. No writer is left, but a half-open
      // connection outlasts the run: see the rack's packet timeout.
      if (const size_t path = self->obstacle.find("/.reserved/");
          self->obstacle.find("recoverLease") != std::string::npos ||
          self->obstacle.find("pipeline") != std::string::npos) {
        (void)production_->Do(ns::RecoverLease{
            self->obstacle.substr(path, self->obstacle.find(':', path) - path), "operator"});
      }
      // A snapshot keeps even a corrupt replica.
      if (wanted == blocks::AdminState::kDrained &&
          WaitsForCorruptCapture(*production_, server, self->obstacle))
        return true;
      return self->ready && self->admin_state == wanted;
    });
  };
  production_->Exclude({server.address()});
  await_state("the drain of an excluded server", blocks::AdminState::kDrained);
  if (dice_.Percent(50)) server.Crash(DataServer::Loss::kUnsynced, kSecond);
  book_.AwaitReady(production_);
  FileClient writer(&rack_->site(), "beside an excluded server");
  const Micros began = world_->now();
  const std::string path = Concat("/excluded-", began.value);
  OpenFile(&writer, path);
  if (std::ranges::count(writer.StagingOf(path).servers, &server) > 0 && !faults_.Excuses(began))
    Violate("pipeline", "an excluded server gets a new replica");
  production_->Exclude({});
  await_state("the return of an excluded server", blocks::AdminState::kInService);
  book_.AwaitReady(production_);
}

// Their disks are only a cache of the journal. They are emptied, or old copies are put back.
void Operator::LoseJournalReplicas() {
  const kv::MemoryStore::Map old = production_->masters().back()->state().store().contents();
  users_.Work();
  production_->CutPower();
  for (const auto& master : production_->masters())
    master->state().Replace(dice_.Percent(50) ? old : kv::MemoryStore::Map());
  Restart();
}

// Two operators do not know of each other.
void Operator::RecoverTwice() {
  LoseMasters();
  Deployment* winner = book_.Load(mirror_, {});
  if (Slips(", one much later")) return ClaimTooLate(winner);
  Deployment* loser = book_.Load(mirror_, {});
  for (Deployment* const masters : {winner, loser}) {
    masters->CutPower();
    masters->Configure(mirror_->config, &mirror_->service);
    masters->Start();
  }
  const auto writes = [](Deployment* masters) {
    return masters->Do<ns::Truth>(ns::Mkdirs{"/claimed"}).ok();
  };
  faults_.Await("the claim of the mirror", [&] {
    std::swap(winner, loser);
    return writes(winner);
  });
  faults_.SleepUndisturbed(kCleanupTime);
  if (writes(loser)) Violate("split-brain", "two clusters have claimed one mirror");
  loser->CutPower();
  Promote(winner);
}

// The stale mirror must stay recoverable until the backfill has replaced it.
void Operator::OverflowOutbox() {
  production().Require(ns::SetMirror{.on = true, .outbox_bytes = 64 << 10});
  const FileRecords mirrored = users_.files();
  production_->SetMirrorLink(false);
  faults_.Await("a stale mirror", [&] {
    const std::string value = BlockContent(world_->now().value, "", 0, 8 << 10);
    production().Require(ns::SetXAttr{kFilesRoot, {{.name = "filler"}, value}});
    return production_->state().mirror().record.state != ns::MirrorState::kOn;
  });
  production().Require(ns::RemoveXAttr{kFilesRoot, {.name = "filler"}});
  users_.Work();
  Sleep(kCleanupTime);
  if (Slips(" and recover")) {
    Recover();
    return users_.GoBackTo(mirrored, /*keeps_synced=*/true);
  }
  production_->SetMirrorLink(true);
  book_.AwaitSynced(production_);
}

void Operator::RecoverSynchronousMirror() {
  mirror_->config.wait = true;
  Restart();
  mirror_->config.wait = false;
  users_.Work();
  world_->After(dice_.Between(0, kSecond),
                [masters = production_] { masters->SetMirrorLink(false); });
  const std::string top = Concat("/synchronous-", world_->now().value);
  size_t acknowledged = 0;
  while (acknowledged < 100 &&
         production_->Do<ns::Truth>(ns::Mkdirs{Concat(top, "/", acknowledged)}).ok())
    ++acknowledged;
  Recover();
  if (production().List(top).size() < acknowledged)
    Violate("mirror-wait", "a recovery lacks a change that was acknowledged");
}

// The applications do not restart, and the new masters know their files.
void Operator::RecoverUnderWriters() {
  const std::string log = OpenLog(dice_.Percent(50));
  WorkAndNoteMoment();
  AwaitClusterMarker();
  production_->CutPower();
  replaced_.push_back(production_);
  production_ = book_.Load(mirror_, {});
  rack_->ConnectTo(production_);
  book_.EnableWrites(production_, mirror_);
  if (users_.Writes(log)) users_.Sync(log);
  if (dice_.Percent(50)) users_.RecoverPipelines();
  users_.Work();
  book_.AwaitSynced(production_);
  if (!ListWaysBack(/*backups=*/false).empty() && Slips(" and go back")) GoBack();
}

void Operator::DrainUnderWriter() {
  users_.CloseAll();
  DrillDrain(production(), promises_, rack_->servers()[dice_.Between(0, 1)].get(), &dice_);
}

void Operator::SearchOrphans() {
  users_.ConnectTo(rack_->site());
  DrillOrphanSearch(production(), rack_, &dice_, [this] { users_.Work(); });
  users_.ConnectTo(rack_->site());
  book_.AwaitReady(production_);
}

// The users of the first namespace must not notice, even if the data servers restart meanwhile.
void Operator::LoseSecondStore() {
  BlockStore& second = *rack_->site().second_store;
  second.set_down(true);
  if (Slips(" and restart the data servers")) ReconfigureDataServers();
  for (int round = 0; round < 3; ++round, Sleep(kCleanupTime)) users_.Work();
  users_.Verify();
  second.set_down(false);
  faults_.SleepUndisturbed(kCleanupTime);
}

// Files stay open, and snapshots unstored, while the rules change.
void Operator::Finalize() {
  faults_.Await("-finalizeUpgrade", [&] {
    return production().Manager()->CheckVersions().ok() &&
           production_->Do(ns::FinalizeUpgrade{}).ok();
  });
  if (!IsFinalized()) Violate("upgrade", "a finalized cluster keeps its version");
  users_.Work();
}

}  // namespace

void RunOperatorTier(World* world, Probes* probes, const RunConfig& config) {
  Operator person(world, probes, config);
  Threads thread(world);
  thread.Spawn([&] { person.Run(); });
  const std::optional<Violation> violation = CatchViolation([&] {
    if (!world->RunUntil(24 * 3600 * kSecond, [&] { return thread.empty(); }))
      Violate("liveness", "the operator never finishes");
  });
  if (violation) Violate(violation->oracle, Concat(violation->text, " (", person.history(), ")"));
}

}  // namespace jfs::sim
