#include "sim/operator_tier/meta_directory_drill.h"

#include <map>
#include <set>
#include <string>

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/directory/meta_layout.h"
#include "sim/file_system/meta_disk.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

using directory::MetaFiles;
using directory::MetaLayout;

constexpr const char* kPartFiles[] = {"state/data", "log/data"};

absl::Status WriteFile(MetaFiles* files, const std::string& name, const std::string& content) {
  if (!files->Exists(name)) JFS_RETURN_IF_ERROR(files->Create(name));
  JFS_RETURN_IF_ERROR(files->Fill(name, content));
  return files->SyncFolder(name.substr(0, name.rfind('/') + 1));
}

class MetaDrill {
 public:
  MetaDrill(World* world, Dice dice) : world_(world), dice_(dice) {}

  void Step() {
    version_ = Concat("version ", ++steps_);
    switch (dice_.Between(0, 6)) {
      case 0:
        return Run("restore", &MetaDrill::Restore);
      case 1:
        return Run("rescue", &MetaDrill::Rescue);
      case 2:
        return Run("reset", &MetaDrill::Reset);
      case 3:
        return PutCopyBack();
      default:
        return Run("start", &MetaDrill::Start);
    }
  }

 private:
  using Command = absl::Status (MetaDrill::*)(MetaLayout*, MetaFiles*);

  void Run(const std::string& name, Command command) {
    const uint64_t dies_at = dice_.Between(0, 40);
    std::unique_ptr<MetaFiles> files = disk_.StartProcess(dies_at, dice_.Between(0, 50));
    MetaFiles* const calls = files.get();
    MetaLayout meta(std::move(files));
    const bool was_used = !Read(kPartFiles[1]).empty();
    const absl::Status status = (this->*command)(&meta, calls);
    if (world_->tracing()) world_->Trace("meta", Concat(name, ": ", status.ToString()));
    if (dice_.Percent(50)) disk_.CutPower(&dice_);

    if (status.ok()) return interrupted_.clear();
    if (absl::IsAborted(status)) return void(interrupted_.insert(name));
    const bool blocked =
        interrupted_.contains("reset") || (name != "restore" && interrupted_.contains("restore"));
    if (name == "reset" || !(blocked || name == (was_used ? "restore" : "rescue")))
      Violate("meta-directory", Concat("a ", name, " fails: ", status.message()));
  }

  std::string Read(const std::string& name) { return admin_->Read(name).value_or(""); }

  // The log and the state store recover from their own crashes, so this is atomic.
  absl::Status Advance() {
    for (const char* const part : kPartFiles)
      JFS_RETURN_IF_ERROR(WriteFile(admin_.get(), part, version_));
    current_ = {version_};
    return absl::OkStatus();
  }

  absl::Status Start(MetaLayout* meta, MetaFiles*) {
    JFS_RETURN_IF_ERROR(meta->Take(NodeId(1), MetaLayout::Use::kRun));
    const std::string found = Read(kPartFiles[0]);
    if (found != Read(kPartFiles[1]))
      Violate("meta-directory", "a master starts on a state and a log that do not belong together");
    if (!current_.contains(found) && !meta->copied())
      Violate("meta-directory", "a master votes although its directory is outdated");
    if (meta->copied() && !put_back_) Violate("meta-directory", "an original counts as a copy");
    JFS_RETURN_IF_ERROR(Advance());
    if (meta->copied()) JFS_RETURN_IF_ERROR(meta->AcceptPlace());
    put_back_ = false;
    if (dice_.Percent(70)) return absl::OkStatus();
    for (const char* const name : {"IDENTITY", "PLACE", kPartFiles[0], kPartFiles[1]})
      copy_[name] = Read(name);
    return absl::OkStatus();
  }

  absl::Status Restore(MetaLayout* meta, MetaFiles* files) {
    JFS_RETURN_IF_ERROR(meta->Take(NodeId(1), MetaLayout::Use::kRestore));
    current_.insert(version_);
    JFS_RETURN_IF_ERROR(meta->Restore([&] {
      JFS_RETURN_IF_ERROR(WriteFile(files, kPartFiles[0], version_));
      return WriteFile(files, kPartFiles[1], version_);
    }));
    current_ = {version_};
    return absl::OkStatus();
  }

  absl::Status Rescue(MetaLayout* meta, MetaFiles*) {
    JFS_RETURN_IF_ERROR(meta->Take(NodeId(1), MetaLayout::Use::kRun));
    return meta->Rescue(NodeId(1), [this] { return Advance(); });
  }

  absl::Status Reset(MetaLayout* meta, MetaFiles*) {
    current_.insert("");
    JFS_RETURN_IF_ERROR(meta->SetAside(Concat(steps_)).status());
    current_ = {""};
    return absl::OkStatus();
  }

  // As cp does, it writes into the files that are there.
  void PutCopyBack() {
    if (copy_.empty() || !interrupted_.empty()) return;
    world_->Trace("meta", "gets an old copy back");
    put_back_ = true;
    for (const char* const part : {MetaLayout::kLog, MetaLayout::kState})
      CHECK(admin_->MakeFolder(part).ok());
    for (const auto& [name, content] : copy_) CHECK(WriteFile(admin_.get(), name, content).ok());
  }

  World* const world_;
  Dice dice_;
  MetaDisk disk_;
  const std::unique_ptr<MetaFiles> admin_ = disk_.StartProcess();
  uint64_t steps_ = 0;
  std::string version_;                   // that this step writes
  std::set<std::string> current_ = {""};  // the versions with which a master may vote
  std::set<std::string> interrupted_;     // since the last command that has succeeded
  std::map<std::string, std::string> copy_;
  bool put_back_ = false;
};

// Directories that are not this master's must be refused, and stay as they are.
class RefusalDrill {
 public:
  explicit RefusalDrill(Dice* dice) : dice_(dice) {}

  void Run() {
    for (const char* const harmless : {"lost+found", "audit.log.1"}) Put(harmless, "");
    Put("thesis.tex", "");
    if (Start(kOwner) || MetaLayout(disk_.StartProcess()).SetAside("1").ok() ||
        !admin_->Exists("thesis.tex"))
      Fail("a directory with other files is taken or reset");
    CHECK(admin_->Remove("thesis.tex").ok());
    if (!Start(kOwner)) Fail("a new volume with an audit log is refused");
    if (MetaLayout(disk_.StartProcess()).HasLog()) Fail("an empty directory has a log");
    if (Start(kStranger)) Fail("a master starts on the directory of another one");
    Corrupt("IDENTITY");
    Renumber();
    Corrupt("NUMBER");
    // This file only tells copies apart.
    Put("PLACE", "?\n");
    if (!Start(kOwner)) Fail("a corrupt PLACE keeps a master from starting");
  }

 private:
  static constexpr NodeId kOwner{1}, kStranger{2}, kLater{7};

  static void Fail(const char* text) { Violate("meta-directory", text); }

  void Put(const std::string& name, const std::string& content) {
    CHECK(WriteFile(admin_.get(), name, content).ok());
  }

  bool Start(NodeId node) {
    return MetaLayout(disk_.StartProcess()).Take(node, MetaLayout::Use::kRun).ok();
  }

  void Corrupt(const std::string& name) {
    const std::string intact = admin_->Read(name).value();
    for (int round = 0; round < 4; ++round) {
      std::string corrupt = intact;
      const size_t at = dice_->Between(0, intact.size() - 1);
      corrupt[at] = static_cast<char>(corrupt[at] ^ 1);
      Put(name, dice_->Percent(50) ? corrupt : intact.substr(0, at));
      if (Start(kOwner)) Fail("a master starts with a corrupt identity");
    }
    Put(name, intact);
  }

  // A master that has joined later keeps its number until a rescue gives it another one.
  void Renumber() {
    for (absl::Status kept = absl::AbortedError(""); !kept.ok();) {
      MetaLayout meta(disk_.StartProcess(dice_->Between(0, 20)));
      kept = meta.Take(kOwner, MetaLayout::Use::kRun);
      if (kept.ok()) kept = meta.KeepNumber(kLater);
      if (!kept.ok() && !absl::IsAborted(kept)) Fail("a crash leaves a corrupt number");
      disk_.CutPower(dice_);
    }
    Put(kPartFiles[1], "");
    MetaLayout meta(disk_.StartProcess());
    if (meta.ReadNumber().value_or(NodeId()) != kLater || !meta.HasLog())
      Fail("a master loses its number or its log");
    if (!meta.Take(kStranger, MetaLayout::Use::kRun).ok() || !meta.KeepNumber(kLater).ok() ||
        !meta.Rescue(kStranger, [] { return absl::OkStatus(); }).ok() ||
        meta.ReadNumber().value_or(NodeId()) != kStranger)
      Fail("a rescued master keeps its number in the former cluster");
  }

  Dice* const dice_;
  MetaDisk disk_;
  const std::unique_ptr<MetaFiles> admin_ = disk_.StartProcess();
};

}  // namespace

void DrillMetaDirectory(World* world, Dice dice) {
  MetaDrill drill(world, dice);
  for (int step = 0; step < 60; ++step) drill.Step();
  RefusalDrill(&dice).Run();
}

}  // namespace jfs::sim
