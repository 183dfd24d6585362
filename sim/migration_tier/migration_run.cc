#include "sim/migration_tier/migration_run.h"

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/base/crc32c.h"
#include "core/ns/api/error_text.h"
#include "core/ns/api/migration.h"
#include "core/ns/recovery/fsck.h"
#include "sim/migration_tier/hostile_steps.h"
#include "sim/migration_tier/source_hdfs.h"
#include "sim/namespace_tier/production.h"
#include "sim/namespace_tier/state_drill.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

class MigrationRun {
 public:
  MigrationRun(World* world, PlantedBugs bugs)
      : world_(world), bugs_(bugs), dice_(world, DecisionKey::Of(6700)), source_(&dice_) {}

  void Go() {
    masters_.emplace(bugs_, dice_.Between(1, 20));
    Apply(ns::SetMirror{.on = true});
    Apply(ns::CreateNamespace{"test"});
    Apply(ns::OpenVolume{"file:///store", std::string(16, 'v'), 1});
    founded_ = history_.size();
    for (uint64_t left = dice_.Between(0, 150); left > 0; --left) source_.Change();
    for (uint64_t left = dice_.Between(50, 1000); left > 0 && phase() != Phase::kDone; --left)
      TakeAnyTurn();
    world_->FreezeFaults();
    for (int left = 2000; phase() != Phase::kDone; --left) {
      if (left == 0) Violate("migration", "it does not end: " + last_refusal_);
      TakeOrderlyTurn();
    }
    // An empty cluster can begin a new migration, as if the operator had asked for one.
    if (source_.tree().size() == 1) DropInFlight(ns::Migrate::Step::kBegin);
    while (!in_flight_.empty()) Deliver();
    EndDelayedThaw();
    CheckResult();
  }

 private:
  using Phase = ns::Migration::Phase;

  ns::Migration migration() const { return masters_->get().migration(); }
  Phase phase() const { return migration().phase; }

  void TakeAnyTurn() {
    const uint64_t kind = dice_.Between(0, 999);
    if (kind < 380) return source_.Change();
    if (kind < 390) return ReadEarly();
    if (kind < 400) return TryHostileSteps();
    if (kind < 550) return Follow();
    if (kind < 630) return Copy();
    if (kind < 900) return Deliver();
    if (kind < 930) return void(Apply(ns::FinishDeletes{3}));
    if (kind < 940) return Freeze();
    if (kind < 950) return LoseObject();
    if (kind < 955) return EndDelayedThaw();
    if (kind < 980) return Thaw();
    if (kind < 990) return Intrude();
    if (kind < 992) return Send(ns::RecopyFile{dice_.Between(16385, 16400)});
    if (kind < 993) return Send(ns::AbortMigration{});
    if (kind < 995) return Restore();
    masters_->Reopen();
    CheckRows();
  }

  void TakeOrderlyTurn() {
    if (dice_.Percent(5)) EndDelayedThaw();
    if (migration().backlog.open_files > 0 || source_.finalized() + 1 != source_.txid()) Thaw();
    Follow();
    Copy();
    Freeze();
    while (!in_flight_.empty()) Deliver();
    Apply(ns::FinishDeletes{});
  }

  static ns::CommandBatch BatchOf(ns::Operation operation, bool superuser = true) {
    return {WallMillis(1'000'000), 1, {{1, {"hdfs", {}, superuser, ""}, {}, std::move(operation)}}};
  }

  StateDrill drill() { return {world_, &masters_->store(), masters_->index(), bugs_, &random_}; }

  void DrillCall(const ns::CommandBatch& batch) {
    if (!migration().active()) return;
    const ns::ReadRequest read{1, {"hdfs", {}, true, ""}, ns::GetMigration{0, 4}};
    if (dice_.Fault(FaultKind::kStateRot, {1, 30})) {
      drill().FailReads(batch);
      drill().FailReads(read);
    }
    if (dice_.Fault(FaultKind::kRot, {1, 60})) drill().Corrupt(batch, read);
  }

  ns::Reply Apply(ns::Operation operation, bool superuser = true) {
    history_.push_back(BatchOf(std::move(operation), superuser));
    DrillCall(history_.back());
    ns::Reply reply = masters_->Apply(history_.back()).front();
    world_->Note(masters_->get().state_hash());
    if (reply.code != ns::Code::kOk) {
      last_refusal_ = ns::TextOf(reply.code, reply.arguments).message;
      world_->Trace("masters", last_refusal_);
      if (last_refusal_.starts_with("cannot apply")) Violate("migration", last_refusal_);
    }
    return reply;
  }

  template <typename Value>
  static Value Expect(const ns::Reply& reply) {
    if (reply.code != ns::Code::kOk)
      Violate("migration", ns::TextOf(reply.code, reply.arguments).message);
    if (!std::holds_alternative<Value>(reply.value)) Violate("migration", "a path is missing");
    return std::get<Value>(reply.value);
  }

  template <typename Value>
  Value Ask(ns::Query query) const {
    return Expect<Value>(masters_->Read({1, {"hdfs", {}, true, ""}, std::move(query)}));
  }

  ns::MigrationPage ListUnfinished(ns::InodeId after, uint32_t limit) const {
    ns::MigrationPage page;
    CHECK(DecodeRecord(Ask<ns::EncodedMigration>(ns::GetMigration{after, limit}).bytes, &page));
    return page;
  }

  void Send(const ns::MigrationStep& step) {
    in_flight_.push_back(ns::EncodeStep(migration().id, step));
  }

  void DropInFlight(ns::Migrate::Step step) {
    std::erase_if(in_flight_, [step](const ns::Migrate& op) { return op.step == step; });
  }

  void Deliver() {
    if (in_flight_.empty()) return;
    if (dice_.Percent(30))
      std::swap(in_flight_.back(), in_flight_[dice_.Between(0, in_flight_.size() - 1)]);
    world_->Trace("tool", Concat("step ", static_cast<int>(in_flight_.back().step), " while ",
                                 migration().PhaseName(), " at ", migration().txid));
    if (!dice_.Fault(FaultKind::kNetDrop, {1, 10})) Apply(in_flight_.back());
    if (!dice_.Fault(FaultKind::kNetDuplicate, {1, 5})) in_flight_.pop_back();
  }

  void Follow() {
    using Origin = ns::ReplayEdits::Origin;
    if (phase() == Phase::kAborting) return Send(ns::AbortMigration{});
    if (phase() == Phase::kNone) {
      source_.safe_mode = false;
      source_.Roll();
      images_[source_.finalized()] = source_.Image();
      return Send(ns::BeginMigration{"hdfs://source", "pool", source_.finalized()});
    }
    if (dice_.Percent(50)) source_.Roll();
    const bool loads = phase() == Phase::kLoading;
    const std::vector<ns::SourceEdit>& all = loads ? images_.at(migration().txid) : source_.log();
    const uint64_t cursor = loads ? migration().loaded : migration().txid,
                   end = loads ? all.size() : source_.finalized();
    // Some overlap, and some leave a gap.
    ns::ReplayEdits run{
        .from = std::min(end, dice_.Between(cursor - std::min<uint64_t>(cursor, 4), cursor + 1))};
    run.to = std::min(end, run.from + dice_.Between(1, 40));
    if (loads) run.origin = run.to == end ? Origin::kEndOfImage : Origin::kImage;
    for (uint64_t i = run.from; i < run.to; ++i) {
      if (!all[i].changes.empty()) run.edits.push_back(all[i]);
    }
    Send(run);
  }

  void Copy() {
    if (phase() == Phase::kAborting) return;
    const ns::MigrationPage page = ListUnfinished(listed_, 4);
    listed_ = page.next;
    for (const ns::MigrationPage::File& file : page.files) {
      for (const ns::MissingBlock& block : file.blocks) {
        if (const auto bytes = source_.Read(block); bytes && dice_.Percent(70))
          Stage(block, *bytes);
      }
    }
  }

  void Stage(const ns::MissingBlock& missing, std::string bytes) {
    const uint32_t crc = Crc32c(bytes);
    if (dice_.Fault(FaultKind::kNetCorrupt, {1, 20})) bytes[0] = '?';
    const std::string path = Concat("/.reserved/raw", ns::kStagingDirectory, "/", objects_.size());
    const ns::InodeId file = Expect<ns::FileStatus>(Apply(ns::Create{path, 0600, "worker"})).id;
    auto block = Expect<ns::Block>(Apply(ns::AddBlock{path, "worker", file, {}, 1, "server"}));
    const uint64_t stamp = Expect<ns::NewStamps>(Apply(ns::ReserveStamps{})).first;
    block.bytes = bytes.size();
    Apply(ns::StoreBlock{
        file, block.id, block.generation_stamp, {1, stamp, block.bytes, Crc32c(bytes)}});
    objects_[stamp] = std::move(bytes);
    if (!dice_.Fault(FaultKind::kCrash, {1, 20})) Apply(ns::Complete{path, "worker", file, block});
    Send(ns::AdoptBlock{missing, file, crc, 1});
  }

  bool Fence(bool on) {
    // The operator takes over only from a command that no longer runs.
    const ns::SetCutover step{migration().attempt + 1, on, machine_,
                              !thawing_ && dice_.Percent(50)};
    return Apply(ns::EncodeStep(migration().id, step)).code == ns::Code::kOk;
  }

  // Checks nothing: the masters must refuse a cutover that comes too early.
  void Freeze() {
    if ((phase() != Phase::kCuttingOver || migration().owner != machine_) && !Fence(true)) return;
    if (dice_.Percent(80)) source_.RecoverLeases();
    source_.Roll();
    if (dice_.Percent(20)) source_.Change();
    source_.safe_mode = true;
    Send(ns::FinishMigration{migration().attempt, source_.txid()});
  }

  void Thaw() {
    if (!source_.safe_mode || !Fence(true)) return;
    if (!thawing_ && dice_.Fault(FaultKind::kNetDrop, {1, 4})) {
      world_->Trace("!operator", "the command hangs, so another one starts elsewhere");
      thawing_ = true;
      ++machine_;
      return;
    }
    source_.safe_mode = false;
    if (dice_.Percent(50)) Fence(false);
  }

  void EndDelayedThaw() {
    if (std::exchange(thawing_, false)) source_.safe_mode = false;
  }

  void LoseObject() {
    const auto used = Ask<ns::UsedObjects>(ns::ListUsedObjects{}).objects;
    if (used.empty()) return;
    const ns::UsedObjects::One& lost = used[dice_.Between(0, used.size() - 1)];
    if (lost.file_id == 0) return;
    objects_.at(lost.stamp) = "?";
    Apply(ns::MarkBlock{lost.file_id, lost.block, lost.stamp, ns::BlockFault::kMissing});
    founded_ = history_.size();  // an older backup would need a scrub
  }

  void Intrude() {
    if (!migration().active()) return;
    const ns::Operation calls[] = {ns::Mkdirs{"/new"}, ns::Create{"/new", 0644, "user"},
                                   ns::Delete{"/1", true}, ns::Truncate{"/2", 0, "user"},
                                   ns::AllowSnapshots{"/"}};
    for (const ns::Operation& call : calls) {
      if (Apply(call).code == ns::Code::kOk)
        Violate("migration", "a client writes before the cutover");
    }
    if (Apply(ns::EncodeStep(migration().id, ns::AbortMigration{}), /*superuser=*/false).code ==
        ns::Code::kOk)
      Violate("migration", "any user can abort it");
  }

  // Clients may read during the migration, but must not take a missing block for a hole.
  void ReadEarly() {
    for (const auto& [path, inode] : source_.tree()) {
      const ns::Reply reply =
          masters_->Read({1, {"hdfs", {}, true, ""}, ns::GetBlockLocations{path + "/"}});
      const auto* const file = std::get_if<ns::BlockLocations>(&reply.value);
      const auto is_missing = [](const ns::Block& block) { return !block.object.exists(); };
      if (file != nullptr && std::ranges::any_of(file->blocks, is_missing))
        Violate("migration", path + " can be opened before it is copied");
    }
    if (masters_->Read({1, {.user = "mallory"}, ns::GetMigration{0, 4}}).code == ns::Code::kOk)
      Violate("migration", "any user can list the files that it copies");
    if (migration().active() &&
        masters_->Read({1, {"hdfs", {}, true, ""}, ns::ListEvents{}}).code == ns::Code::kOk)
      Violate("migration", "inotify serves a migration, which has no events");
  }

  void TryHostileSteps() {
    if (!world_->Possible(FaultKind::kNetCorrupt)) return;
    const ns::MigrationPage page = ListUnfinished(0, random_.Chance(1, 4) ? 0 : 2000);
    for (int i = 0; i < 4; ++i) {
      ns::CommandBatch batch = BatchOf(ns::Advance{});
      for (const ns::MigrationStep& step : DrawHostileSteps(source_, page, &random_))
        batch.commands.push_back(BatchOf(ns::EncodeStep(migration().id, step)).commands.front());
      drill().ExpectHarmless(batch, "hostile steps");
      if (random_.Chance(1, 4)) drill().FailReads(batch);
    }
  }

  // Goes back to a backup. Workers and the follower go on, but a cutover does not wait so long.
  void Restore() {
    world_->Trace("!operator", "restores a backup");
    EndDelayedThaw();
    history_.resize(dice_.Between(founded_, history_.size()));
    masters_.emplace(bugs_);
    for (const ns::CommandBatch& batch : history_) masters_->Apply(batch);
    Apply(ns::BeginLineage{dice_.Between(1, ns::kMostSkipped)});
    founded_ = history_.size();
    DropInFlight(ns::Migrate::Step::kFinish);
  }

  void CheckRows() const {
    const std::vector<std::string> findings = ns::Fsck(masters_->store()).value();
    if (!findings.empty()) Violate("fsck", findings.front());
  }

  void CheckInode(const std::string& path, const SourceHdfs::Inode& expected) const {
    const auto found = Ask<ns::FileStatus>(ns::GetFileInfo{path});
    const auto xattrs = Ask<ns::XAttrs>(ns::ListXAttrs{path});
    if (expected.open) Violate("migration", path + " is still being written");
    if (!expected.HasAttributes(found, xattrs))
      Violate("migration", path + " has other attributes than on the source");
    if (expected.block_size == 0) return;
    std::string contents;
    for (const ns::Block& block : Ask<ns::BlockLocations>(ns::GetBlockLocations{path}).blocks)
      contents +=
          block.object.exists() ? objects_.at(block.object.stamp).substr(0, block.bytes) : "-";
    if (contents != expected.Contents())
      Violate("migration", Concat(path, " has ", contents, " instead of ", expected.Contents()));
  }

  void CheckResult() {
    if (!source_.safe_mode) Violate("migration", "both sides accept writes");
    while (masters_->get().deletes_pending()) Apply(ns::FinishDeletes{});
    CheckRows();
    for (const auto& [path, inode] : source_.tree()) CheckInode(path + "/", inode);
    const auto all = Ask<ns::ContentSummary>(ns::GetContentSummary{"/"});
    if (all.files + all.directories != source_.tree().size())
      Violate("migration", "there are inodes that the source lacks");
    Apply(ns::SetQuota{"/", -1, -1});
    Expect<ns::Truth>(Apply(ns::Mkdirs{"/new"}));
    CheckRows();
  }

  World* const world_;
  const PlantedBugs bugs_;
  Dice dice_;
  SourceHdfs source_;
  Random random_{world_->Draw(Stream::kOracle, {})};        // for the drills
  std::map<uint64_t, std::vector<ns::SourceEdit>> images_;  // by txid
  std::optional<model::Production> masters_;
  std::vector<ns::CommandBatch> history_;
  size_t founded_ = 0;                       // no backup has fewer entries
  std::map<uint64_t, std::string> objects_;  // by stamp
  std::vector<ns::Migrate> in_flight_;
  ns::InodeId listed_ = 0;
  uint64_t machine_ = 1;  // on which the operator works
  bool thawing_ = false;  // the machine before it has yet to take the source out of safe mode
  std::string last_refusal_;
};

}  // namespace

void RunMigrationTier(World* world, PlantedBugs bugs) { MigrationRun(world, bugs).Go(); }

}  // namespace jfs::sim
