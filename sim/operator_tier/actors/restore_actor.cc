#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/history/find_namespace.h"
#include "core/ns/api/error_text.h"
#include "core/restore/restorer.h"
#include "sim/operator_tier/actors/actor.h"
#include "sim/operator_tier/file_client.h"
#include "sim/operator_tier/offline_load.h"
#include "sim/operator_tier/runbook.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

// A process of `nameraft restore`, which is killed before or after one of its changes.
class RestoreProcess final : public restore::Client, public restore::Workers {
 public:
  RestoreProcess(const Production& cluster, Dice* dice, uint64_t lifetime)
      : cluster_(cluster), dice_(dice), lifetime_(lifetime) {}

  std::string user() const override {
    return Get<ns::FileStatus>(ns::GetFileInfo{"/restores"}).value().owner;
  }

  absl::Status Apply(const restore::Change& change) override {
    if (rival_ && std::holds_alternative<ns::SetXAttr>(change)) std::exchange(rival_, nullptr)();
    JFS_RETURN_IF_ERROR(Survive());
    const ns::Reply reply = std::visit([&](const auto& one) { return cluster_.Call(one); }, change);
    JFS_RETURN_IF_ERROR(Survive());
    return StatusOf(reply);
  }

  absl::StatusOr<std::optional<restore::Inode>> Find(const std::string& path) override {
    const auto status = Get<ns::FileStatus>(ns::GetFileInfo{path});
    if (!status.ok()) return std::nullopt;
    return restore::Inode{status->id, status->owner, status->children, status->length,
                          status->type == ns::FileType::kDirectory};
  }

  absl::StatusOr<std::vector<ns::XAttr>> ListXAttrs(const std::string& path) override {
    JFS_ASSIGN_OR_RETURN(const auto all, Get<ns::XAttrs>(ns::GetXAttrs{path, {}}));
    return all.xattrs;
  }

  absl::StatusOr<restore::Zone> FindZone(const std::string& path) override {
    const ns::ZoneList list = Get<ns::ZoneList>(ns::GetZone{path}).value_or(ns::ZoneList());
    if (list.zones.empty()) return restore::Zone();
    return restore::Zone{list.zones[0].path, list.zones[0].key.name};
  }

  absl::StatusOr<std::vector<std::string>> ListSnapshotRoots() override {
    JFS_ASSIGN_OR_RETURN(const auto list, Get<ns::SnapshotList>(ns::ListSnapshots{}));
    std::vector<std::string> paths;
    for (const ns::SnapshotList::Root& root : list.roots) {
      if (root.counts.snapshots > 0) paths.push_back(root.path);
    }
    return paths;
  }

  absl::StatusOr<std::optional<ns::Block>> FindCapture(ns::BlockId block) override {
    JFS_ASSIGN_OR_RETURN(const auto found, Get<ns::Captures>(ns::FindCapture{.block = block}));
    if (found.captures.empty()) return std::nullopt;
    return found.captures.back().block;
  }

  absl::Status Copy(const restore::FileCopy& copy) override {
    FileClient client(&cluster_.site, "restorer");
    std::string bytes;
    for (const ns::Block& block : copy.blocks) {
      JFS_ASSIGN_OR_RETURN(const std::string more, client.ReadOldBlock(copy.old_id, block));
      bytes += more;
    }
    client.set_replication(copy.replication.value());
    JFS_RETURN_IF_ERROR(client.SyncNew(copy.path, bytes.substr(0, 1)));
    if (copy.edek.has_value()) JFS_RETURN_IF_ERROR(Apply(ns::SetXAttr{copy.path, *copy.edek}));
    JFS_RETURN_IF_ERROR(Survive());
    JFS_RETURN_IF_ERROR(client.Sync(copy.path, bytes.substr(1)));
    return client.Close(copy.path);
  }

  absl::Status Submit(Job job) override {
    jobs_.push_back(std::move(job));
    while (!jobs_.empty() && dice_->Percent(40)) RunAnyJob();
    return done_.status();
  }

  absl::StatusOr<restore::Counts> Wait() override {
    while (!jobs_.empty()) RunAnyJob();
    return done_;
  }

  // It runs just before this process claims its staging directory.
  void set_rival(std::function<void()> rival) { rival_ = std::move(rival); }
  bool killed() const { return lifetime_ == 0; }

 private:
  static absl::Status StatusOf(const ns::Reply& reply) {
    if (reply.code == ns::Code::kOk) return absl::OkStatus();
    return absl::UnknownError(ns::TextOf(reply.code, reply.arguments).message);
  }

  template <typename Value>
  absl::StatusOr<Value> Get(const ns::Query& query) const {
    const ns::Reply reply = cluster_.Call(query);
    JFS_RETURN_IF_ERROR(StatusOf(reply));
    if (const auto* const value = std::get_if<Value>(&reply.value)) return *value;
    return absl::NotFoundError("it is absent");
  }

  absl::Status Survive() {
    if (lifetime_ > 0) --lifetime_;
    return killed() ? absl::CancelledError("killed") : absl::OkStatus();
  }

  void RunAnyJob() {
    std::swap(jobs_[dice_->Between(0, jobs_.size() - 1)], jobs_.back());
    const Job job = std::move(jobs_.back());
    jobs_.pop_back();
    if (!done_.ok()) return;
    if (const absl::StatusOr<restore::Counts> more = job(this); more.ok()) {
      *done_ += *more;
    } else {
      done_ = more.status();
    }
  }

  const Production& cluster_;
  Dice* const dice_;
  uint64_t lifetime_;
  std::function<void()> rival_;
  std::vector<Job> jobs_;
  absl::StatusOr<restore::Counts> done_ = restore::Counts();
};

// One turn: a table is written, damaged and restored.
class RestoreTurn {
 public:
  RestoreTurn(const Production& cluster, Dice* dice) : cluster_(cluster), dice_(dice) {}

  void Run() {
    WriteTable();
    const Description before = Describe(table_);
    const ns::Position moment = cluster_.Call(ns::GetFileInfo{table_}).position;
    const Micros retained_until = cluster_.faults.EndOf(Runbook::kRetention);
    Damage();
    if (dice_->Percent(20)) Sleep(dice_->Between(0, 2 * Runbook::kRetention));
    Hold();
    retained_ = world().now() < retained_until;
    kv::MemoryStore rows;
    if (Load(moment, retained_until, &rows)) {
      // From here on, only the hold keeps the objects.
      Hold();
      if (dice_->Percent(10)) Sleep(2 * Runbook::kRetention);
      Restore(rows, before);
    }
    cluster_.Require(ns::HoldObjects{hold_, 0, 0});
    cluster_.DeleteSnapshots(home_);
    cluster_.Require(ns::Delete{home_, /*recursive=*/true});
    for (const std::string& name : cluster_.List("/")) {
      if (name.starts_with(".restoring-") || name.starts_with(".replaced-"))
        cluster_.Require(ns::Delete{"/" + name, /*recursive=*/true});
    }
  }

 private:
  // The attributes of each inode, by its path below the top.
  using Description = std::map<std::string, std::vector<ns::Value>>;

  static constexpr char kKey[] = "table-key", kLog[] = "/log", kNewFile[] = "/new";
  static constexpr char kSynced[] = ", and synced";

  World& world() const { return *cluster_.site.world; }
  std::string BytesOf(const std::string& name) const { return home_ + name; }

  void Put(FileClient* client, const std::string& name) const {
    if (table_.starts_with(zone_) || name.starts_with(zone_.substr(table_.size()))) {
      const std::string iv = Concat(name, std::string(16, '-')).substr(0, 16);
      client->set_key(
          {kKey, {"edek", iv, Concat(kKey, "@0")}, cluster_.masters.state().position().packed});
    }
    cluster_.Put(client, table_ + name, BytesOf(name));
  }

  void WriteTable() {
    const std::string places[] = {home_, table_, table_ + "/part", table_ + "/no-zone"};
    zone_ = places[dice_->Between(0, 3)];
    for (const std::string& directory : {home_, table_, table_ + "/part"}) {
      cluster_.Require(ns::Mkdirs{directory});
      if (directory == zone_)
        cluster_.Require(ns::CreateZone{zone_, {kKey, ns::CipherSuite::kAesCtr}});
    }
    for (const char* const name : {"/a", "/part/b", "/part/c", kLog}) {
      FileClient client(&cluster_.site, "table-writer");
      Put(&client, name);
      files_.emplace_back(name);
    }
    for (const char* const name : {"", "/a", "/part", "/part/b"}) Decorate(table_ + name);
    cluster_.Require(ns::SetQuota{table_ + "/part", 3, 1000});
    if (dice_->Percent(50)) {
      writer_.Sync(table_ + kLog, kSynced).IgnoreError();
      writer_.ReportLengths().IgnoreError();
    }
    if (dice_->Percent(50)) {
      cluster_.MakeSnapshottable(home_);
      cluster_.Require(ns::CreateSnapshot{home_, "s"});
    }
  }

  void Decorate(const std::string& path) const {
    cluster_.Require(ns::SetOwner{path, Concat("user", dice_->Between(0, 2)), "staff"});
    if (dice_->Percent(50)) {
      cluster_.Require(
          ns::ModifyAclEntries{path, {{.name = "eve"}, {.name = "etl", .permission = 7}}});
    }
    if (path.ends_with("/part")) {
      cluster_.Require(
          ns::ModifyAclEntries{path, {{.scope = ns::AclScope::kDefault, .name = "eve"}}});
    }
    cluster_.Require(ns::SetPermission{path, static_cast<uint16_t>(dice_->Between(0, 01777))});
    if (dice_->Percent(50)) cluster_.Require(ns::SetXAttr{path, {{.name = "schema"}, path}});
  }

  void Damage() {
    cluster_.Require(ns::Delete{table_ + (dice_->Percent(50) ? "" : "/part"), /*recursive=*/true});
    if (dice_->Percent(30)) cluster_.DeleteSnapshots(home_);
    if (!cluster_.List(home_).contains("table")) return;
    FileClient client(&cluster_.site, "table-writer");
    Put(&client, kNewFile);
    cluster_.Require(ns::Rename2{table_ + kNewFile, table_ + "/a", /*overwrite=*/true});
    damaged_ = IdOf(table_);
  }

  ns::InodeId IdOf(const std::string& path) const {
    const ns::Reply reply = cluster_.Call(ns::GetFileInfo{path});
    const auto* const status = std::get_if<ns::FileStatus>(&reply.value);
    return status == nullptr ? 0 : status->id;
  }

  Description Describe(const std::string& top, const std::string& below = "") const {
    const std::string path = top + below;
    auto status = std::get<ns::FileStatus>(cluster_.Require(ns::GetFileInfo{path}));
    status.id = 0;
    // The log may have been open, and reading changes the time of access.
    if (below == kLog) status.length = 0;
    status.atime = {};
    Description all{{below,
                     {status, cluster_.Require(ns::GetAclStatus{path}),
                      cluster_.Require(ns::GetXAttrs{"/.reserved/raw" + path, {}})}}};
    if (status.type == ns::FileType::kFile) return all;
    const auto usage = std::get<ns::QuotaUsage>(cluster_.Require(ns::GetQuotaUsage{path}));
    all[below].emplace_back(
        ns::QuotaUsage{.name_quota = usage.name_quota, .space_quota = usage.space_quota});
    for (const std::string& name : cluster_.List(path))
      all.merge(Describe(top, Concat(below, "/", name)));
    return all;
  }

  // Returns false if the moment has expired.
  bool Load(ns::Position moment, Micros retained_until, kv::MemoryStore* rows) const {
    cluster_.faults.Await(
        "_synced=1", [&] { return cluster_.masters.AwaitLeader().node().mirror_status().synced; });
    absl::Status loaded;
    const auto attempt = [&] {
      *rows = kv::MemoryStore();
      const node::MirrorConfig config = cluster_.masters.AwaitLeader().config().mirror;
      loaded = LoadOffline(
          &world(), dice_->Next(), cluster_.masters.mirror_service(),
          ForLoading(config, {.position = moment.packed, .time = {}}, /*clone=*/true), rows);
      return loaded.ok() || world().now() >= retained_until;
    };
    if (!cluster_.faults.Retry(attempt))
      Violate("restore", "cannot load a moment: " + MessageOf(loaded));
    return loaded.ok();
  }

  // Places the hold, or renews it.
  void Hold() {
    const Micros until = cluster_.faults.EndOf(Runbook::kBackupHold);
    cluster_.Require(ns::HoldObjects{hold_, /*since=*/0, Runbook::kBackupHold / kMillisecond});
    if (world().now() >= std::exchange(held_until_, until)) retained_ = false;
  }

  // Two operators restore different trees to one place at once. The second one is killed early.
  void Race(const restore::OldTree& tree, const restore::OldTree& other) const {
    RestoreProcess process(cluster_, dice_, UINT64_MAX), rival(cluster_, dice_, /*lifetime=*/22);
    restore::Restorer first(tree, &process, Request("the moment")),
        second(other, &rival, Request("another one"));
    process.set_rival([&] {
      if (second.Check().ok()) second.Run(&rival).IgnoreError();
    });
    if (first.Check().ok() && !first.Run(&process).ok())
      cluster_.Require(ns::Delete{first.staging_path(), /*recursive=*/true});
  }

  restore::Restorer::Request Request(std::string source) const {
    return {std::move(source), table_, /*replace=*/true, /*same_parent=*/false};
  }

  void Restore(const kv::View& rows, const Description& before) {
    const ns::InodeId root = history::FindNamespace(rows, "test").value().root;
    const restore::OldTree tree = restore::OldTree::Find(rows, root, table_).value();
    if (dice_->Percent(15)) Race(tree, restore::OldTree::Find(rows, root, home_).value());
    if (IsRestored()) return Compare(before);
    // The parent is over its quota, so that a rename which respects it could not be taken back.
    if (cluster_.masters.state().cluster_version() > ns::kVersion040 && dice_->Percent(30))
      cluster_.Require(ns::SetQuota{home_, 1, 1});
    absl::StatusOr<restore::Restorer::Outcome> outcome;
    const auto attempt = [&] {
      for (bool again = true; again;) {
        Hold();
        RestoreProcess process(cluster_, dice_,
                               dice_->Percent(30) ? UINT64_MAX : dice_->Between(1, 120));
        restore::Restorer restorer(tree, &process, Request("the moment"));
        const absl::Status checked = restorer.Check().status();
        outcome = checked.ok() ? restorer.Run(&process) : checked;
        CheckDamagedTreeStays();
        again = process.killed();
        if (!IsRestored()) continue;
        Compare(before);
        // Killed after its last change: another process would restore the table once more.
        if (again && IdOf(restorer.staging_path()) == 0)
          return (outcome = restore::Restorer::Outcome()).ok();
      }
      return outcome.ok() || !retained_ || world().now() >= held_until_;
    };
    if (!cluster_.faults.Retry(attempt)) Violate("restore", MessageOf(outcome.status()));
    if (outcome.ok() && !IsRestored()) Violate("restore", table_ + " is not back");
    if (!outcome.ok()) return;
    for (const std::string& path : outcome->replaced) {
      if (IdOf(path) != damaged_) Violate("restore", "what was replaced is not at " + path);
    }
  }

  bool IsRestored() const {
    const ns::InodeId id = IdOf(table_);
    return id != 0 && id != damaged_;
  }

  void Compare(const Description& before) const {
    const Description after = Describe(table_);
    for (const auto& [name, attributes] : before) {
      if (after.size() != before.size() || !after.contains(name) || after.at(name) != attributes)
        Violate("restore", Concat(table_, name, " comes back with other attributes or entries"));
    }
    for (const std::string& name : files_)
      Expect(table_ + name, BytesOf(name), name == kLog ? kSynced : "");
  }

  void CheckDamagedTreeStays() const {
    if (damaged_ != 0) Expect(Concat("/.reserved/.inodes/", damaged_, "/a"), BytesOf(kNewFile), "");
  }

  // The file has `bytes`, followed by a prefix of `optional`.
  void Expect(const std::string& path, const std::string& bytes,
              const std::string& optional) const {
    const FileClient reader(&cluster_.site, "table-reader");
    absl::StatusOr<std::string> read;
    if (!cluster_.faults.Retry([&] { return (read = reader.Read(path)).ok(); }))
      Violate("restore", Concat("cannot read ", path, ": ", MessageOf(read.status())));
    if (!read->starts_with(bytes) || !(bytes + optional).starts_with(*read))
      Violate("restore", path + " has other bytes");
  }

  const Production& cluster_;
  Dice* const dice_;
  const std::string home_ = Concat("/restores/", world().now().value), table_ = home_ + "/table";
  FileClient writer_{&cluster_.site, home_};
  const uint64_t hold_ = world().now().value;
  Micros held_until_ = kNever;
  bool retained_ = false;  // the old objects are certain to exist
  std::string zone_;
  std::vector<std::string> files_;
  ns::InodeId damaged_ = 0;  // the table, unless it was deleted
};

class RestoreActor final : public Actor {
 public:
  void Act(const Production& cluster, Dice* dice) override {
    // Only a mirror in a bucket has earlier moments.
    if (cluster.masters.mirror_service()->bucket() != nullptr) RestoreTurn(cluster, dice).Run();
  }
};

}  // namespace

std::unique_ptr<Actor> MakeRestoreActor() { return std::make_unique<RestoreActor>(); }

}  // namespace jfs::sim
