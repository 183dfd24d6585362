#include "sim/directory_tier/directory_run.h"

#include <algorithm>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "core/base/concat.h"
#include "core/base/crc32c.h"
#include "core/directory/mirror_store.h"
#include "core/directory/store.h"
#include "core/directory/temporary_file.h"
#include "core/mirror/bucket/layout.h"
#include "sim/directory_tier/object_oracle.h"
#include "sim/file_system/directory_env.h"
#include "sim/oracle/violation.h"
#include "sim/world/threads.h"

namespace jfs::sim {
namespace {

constexpr uint64_t kContentBytes = 12, kSmallPieceBytes = 3;
constexpr Duration kDirectoryCallTime = 100 * kMillisecond;  // in which the calls begin

class DirectoryRun {
 public:
  explicit DirectoryRun(World* world)
      : world_(world),
        dice_(world, DecisionKey::Of(6600)),
        is_mirror_(dice_.Percent(50)),
        files_(world, DecisionKey::Of(6601),
               {.share = dice_.Percent(25), .fault_rate = {1, 30}, .has_room = [this](uint64_t) {
                  return !dice_.Fault(FaultKind::kDiskFull, {1, 30});
                }}) {
    constexpr const char* kNames[] = {"a/b/1", "a/b/2", "a/c/1", "3"};
    for (uint64_t i = 0, count = dice_.Between(1, std::size(kNames)); i < count; ++i) {
      objects_.emplace_back(&files_, Concat(prefix(), kNames[i]));
    }
    for (int i = 0; i < 3; ++i) Restart(&processes_.emplace_back(world));
  }

  void Go() {
    std::vector<Duration> times(dice_.Between(2, 24));
    for (Duration& time : times) time = dice_.Between(1, kDirectoryCallTime);
    std::ranges::sort(times);
    world_->director().MakeCalls(0, times, [this](uint64_t call) { MakeCall(call); });
    world_->RunPhaseFor(RunPhase::kFaults, 2 * kDirectoryCallTime);
    world_->FreezeFaults();
    world_->director().BeginPhase(RunPhase::kRest);
    processes_.front().threads.Spawn([this] { CheckAtRest(&processes_.front()); });
    while (world_->RunNext()) {
    }
  }

 private:
  struct Process {
    explicit Process(World* world) : threads(world) {}

    // One of them is null.
    std::unique_ptr<directory::Store> store;
    std::unique_ptr<directory::MirrorStore> mirror;
    Threads threads;
  };

  const char* prefix() const { return is_mirror_ ? "mirror/" : "volume/"; }

  void Restart(Process* process) {
    process->threads.Kill();
    auto env = std::make_unique<DirectoryEnv>(
        &files_, dice_.Next(),
        [this](int descriptor) { return replicas_.at(static_cast<size_t>(descriptor)); },
        [this, process] { BeforeFileCall(process); });
    if (is_mirror_) {
      process->mirror = std::make_unique<directory::MirrorStore>(std::move(env), "/store");
      return;
    }
    process->store = std::make_unique<directory::Store>(std::move(env), "/store", kSmallPieceBytes);
    process->threads.Spawn([process] { ExpectOk(process->store->Start()); });
  }

  void BeforeFileCall(Process* process) {
    CheckObjects();
    if (dice_.Fault(FaultKind::kDataServerCrash, {1, 60})) {
      world_->Trace("!dn", "restarts");
      world_->After(0, [this, process] { Restart(process); });
    }
    if (!dice_.Fault(FaultKind::kCrash, {1, 60})) return;
    world_->After(0, [this] {
      for (Process& one : processes_) Restart(&one);
      files_.CutPower();
      CheckObjects();
    });
  }

  void CheckObjects() const {
    for (const ObjectOracle& object : objects_) object.Check();
  }

  static void ExpectOk(const absl::Status& status) {
    if (!status.ok()) Violate("liveness", "without faults: " + status.ToString());
  }

  static absl::Status StatusOf(const mirror::ObjectOutcome& outcome) {
    if (outcome.kind == mirror::ObjectOutcome::Kind::kExists)
      return absl::AlreadyExistsError(outcome.problem);
    return outcome.done() ? absl::OkStatus() : absl::UnavailableError(outcome.problem);
  }

  void MakeCall(uint64_t call) {
    Dice dice(world_, DecisionKey::Of(6602, call));
    Process* const process = &processes_[dice.Between(0, processes_.size() - 1)];
    process->threads.Spawn([this, process, dice]() mutable {
      ObjectOracle* const object = &objects_[dice.Between(0, objects_.size() - 1)];
      const uint64_t kind = dice.Between(0, 9);
      if (kind < 4) Write(process, object, &dice).IgnoreError();
      if (kind == 4 || kind == 5) Read(process, object);
      if (kind == 6) List(process, dice.Between(1, 3)).IgnoreError();
      if (kind > 6) Delete(process, object).IgnoreError();
    });
  }

  absl::Status Write(Process* process, ObjectOracle* object, Dice* dice) {
    // Writers of a block mostly agree, and those of a slot never do.
    std::string content = "twelve bytes";
    if (is_mirror_ || dice->Percent(30)) {
      for (char& byte : content) byte = static_cast<char>(dice->Between('a', 'z'));
    }
    const std::string& name = object->name();
    world_->Trace("cli", "writes " + name, Timeline::Kind::kCall);
    object->Offer(content);
    const ObjectOracle::Call call(object, ObjectOracle::Kind::kWrite);
    absl::Status stored =
        is_mirror_ ? StatusOf(process->mirror->Execute(mirror::CreateObject(name, content)))
        : dice->Percent(30) ? process->store->Put(name, content)
                            : Upload(process->store.get(), name, content, dice);
    if (stored.ok()) call.OnPresent("acknowledged", content);
    if (is_mirror_ && absl::IsAlreadyExists(stored)) call.OnPresent("found taken");
    return stored;
  }

  absl::Status Upload(directory::Store* store, const std::string& name, const std::string& content,
                      Dice* dice) {
    const FileSystem::InodePtr replica = files_.NewInode(/*is_folder=*/false);
    const bool same_disk = !files_.options().share && dice->Percent(70);
    replicas_.push_back({{replica, &replica->bytes}, same_disk ? replica : nullptr});
    const auto upload =
        store->StartUpload(name, {static_cast<int>(replicas_.size() - 1), "a replica"});
    const bool rots = dice->Fault(FaultKind::kDataDiskRot, {1, 10});
    while (replica->bytes.size() < content.size()) {
      replica->bytes.append(content, replica->bytes.size(), dice->Between(1, kContentBytes));
      if (rots) replica->bytes.front() = '!';
      if (dice->Percent(50)) upload->Advance(replica->bytes.size()).IgnoreError();
    }
    if (dice->Percent(20)) replica->bytes += ", and more";
    absl::Status stored = upload->Complete(content.size(), Crc32c(content));
    if (!stored.ok()) stored = upload->Complete(content.size(), Crc32c(content));
    if (absl::IsDataLoss(stored) && !rots &&
        !(same_disk && world_->faults().Has(FaultKind::kStoreError))) {
      Violate("directory", "an intact replica is called corrupt: " + stored.ToString());
    }
    return stored;
  }

  void Read(Process* process, ObjectOracle* object) {
    const std::string& name = object->name();
    world_->Trace("cli", "reads " + name, Timeline::Kind::kCall);
    const ObjectOracle::Call call(object, ObjectOracle::Kind::kRead);
    if (is_mirror_) {
      const mirror::ObjectOutcome read = process->mirror->Execute(mirror::ReadObject(name));
      if (read.done()) call.OnPresent("read", read.body);
      if (read.kind == mirror::ObjectOutcome::Kind::kMissing) call.OnMissing();
      return;
    }
    // As a data server reads a marker.
    absl::Status read = process->store->Probe(name);
    std::string content(kContentBytes, '\0');
    if (read.ok()) read = process->store->Read(name, 0, content.size(), content.data());
    if (read.ok() || absl::IsOutOfRange(read)) call.OnPresent("read", content);
    if (absl::IsNotFound(read)) call.OnMissing();
  }

  absl::Status List(Process* process, uint64_t page) {
    world_->Trace("cli", "lists", Timeline::Kind::kCall);
    std::map<std::string, ObjectOracle::Call> unseen;
    for (ObjectOracle& object : objects_)
      unseen.try_emplace(object.name(), &object, ObjectOracle::Kind::kRead);
    std::string last;
    const auto found = [&](const std::string& name, uint64_t bytes) {
      if (!unseen.contains(name) || bytes != kContentBytes)
        Violate("directory", "a list is wrong about " + name);
      unseen.extract(name).mapped().OnPresent("listed");
      last = name;
    };
    absl::Status listed = is_mirror_ ? absl::OkStatus() : process->store->List(prefix(), found);
    for (bool more = is_mirror_; more;) {
      const mirror::ObjectOutcome outcome =
          process->mirror->Execute(mirror::ListObjects(prefix(), last, page));
      for (const mirror::ListedObject& object : outcome.listed) found(object.name, object.bytes);
      listed = StatusOf(outcome);
      more = outcome.more;
    }
    if (!listed.ok()) return listed;
    for (const auto& [name, call] : unseen) call.OnMissing();
    return listed;
  }

  absl::Status Delete(Process* process, ObjectOracle* object) {
    const std::vector<std::string> names = {object->name()};
    world_->Trace("cli", "deletes " + object->name(), Timeline::Kind::kCall);
    const ObjectOracle::Call call(object, ObjectOracle::Kind::kDelete);
    absl::Status deleted = is_mirror_
                               ? StatusOf(process->mirror->Execute(mirror::DeleteObjects(names)))
                               : process->store->Delete(names).at(0);
    if (deleted.ok()) call.OnDeleted();
    return deleted;
  }

  // The file server restarts while a block is being written.
  void CheckInterruptedUpload(directory::Store* store) {
    const auto content = std::make_shared<std::string>("twelve bytes");
    replicas_.push_back({content});
    const auto upload =
        store->StartUpload("interrupted", {static_cast<int>(replicas_.size() - 1), "a replica"});
    ExpectOk(upload->Advance(dice_.Between(0, kContentBytes)));
    files_.CutPower();
    ExpectOk(upload->Complete(kContentBytes, Crc32c(*content)));
    if (files_.Find("interrupted")->durable != *content)
      Violate("directory", "an interrupted upload stores other bytes");
  }

  void CheckAtRest(Process* process) {
    Sleep((directory::kLeftOverSeconds + 60) * kSecond);
    if (!is_mirror_) ExpectOk(process->store->Start());
    for (ObjectOracle& object : objects_) {
      ExpectOk(Delete(process, &object));
      ExpectOk(Write(process, &object, &dice_));
    }
    ExpectOk(List(process, /*page=*/2));
    const FileSystem::InodePtr folder = files_.Find(directory::kTemporaryFolder);
    if (folder != nullptr && !folder->entries.empty()) Violate("garbage", "a temporary file stays");
    if (!is_mirror_ && files_.options().share) CheckInterruptedUpload(process->store.get());
  }

  World* const world_;
  Dice dice_;
  const bool is_mirror_;
  FileSystem files_;
  std::deque<ObjectOracle> objects_;
  std::vector<DirectoryEnv::OpenFile> replicas_;  // by descriptor
  std::deque<Process> processes_;
};

}  // namespace

void RunDirectoryTier(World* world) { DirectoryRun(world).Go(); }

}  // namespace jfs::sim
