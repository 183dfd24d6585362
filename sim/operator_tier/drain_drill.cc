#include "sim/operator_tier/drain_drill.h"

#include <optional>
#include <string>
#include <vector>

#include "core/base/concat.h"
#include "core/data_node/maintenance/drainer.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

class DrainDrill {
 public:
  DrainDrill(const Production& cluster, const Promises& promises, DataServer* server, Dice* dice)
      : cluster_(cluster), promises_(promises), server_(server), dice_(dice) {}

  using Case = void (DrainDrill::*)();
  static std::vector<Case> ListCases() {
    return {&DrainDrill::DrainIdleServer,   &DrainDrill::DrainUnderWriter,
            &DrainDrill::DrainAfterWriter,  &DrainDrill::DrainAfterDeletion,
            &DrainDrill::DrainAfterRestart, &DrainDrill::StopUnderWriter,
            &DrainDrill::StopAfterRestart,  &DrainDrill::StopWithoutMasters,
            &DrainDrill::StopBeforeMirror,  &DrainDrill::Evict};
  }

  void Run(Case one) {
    // Other replicas would be obstacles of their own.
    if (!Within(20 * kSecond, [&] { return Describe().ready && Describe().open_blocks == 0; }))
      return;
    began_ = server_->Now();
    alone_ = dice_->Percent(30);
    writer_.set_placement({.favored = {server_->address()}});
    writer_.set_replication(alone_ ? 1 : 3);
    if (Write() && writer_.StagingOf(path_).servers.front() == server_) {
      alone_ = writer_.StagingOf(path_).servers.size() == 1;
      (this->*one)();
    }
    cluster_.Require(ns::Delete{path_});
    cluster_.faults.Await("the return of a data server",
                          [&] { return server_->Drain(false, 2 * kSecond) && Describe().ready; });
    Sleep(3 * kSecond);
  }

 private:
  blocks::DataServerInfo Describe() const {
    return server_->DescribeIfCalm().value_or(blocks::DataServerInfo{.ready = false});
  }

  bool Within(Duration time, absl::FunctionRef<bool()> reached) const {
    for (const Micros end = server_->Now() + time; !reached(); Sleep(kSecond / 10)) {
      if (server_->Now() >= end) return false;
    }
    return true;
  }

  void Expect(bool holds, const char* otherwise) const {
    if (!holds && !cluster_.faults.Excuses(began_)) Violate("drain", otherwise);
  }

  bool Write() {
    const std::string more = BlockContent(server_->Now().value, path_, 0, dice_->Between(16, 700));
    if (!writer_.Sync(path_, more).ok()) return false;
    synced_ += more;
    return true;
  }

  bool IsStored() const { return promises_.CountStored(synced_) == synced_.size(); }

  // Returns `safe`. No fault but the loss of the replica excuses a wrong one.
  bool CheckSafe(bool safe) const {
    if (safe && !IsStored() && !server_->DamagedSince(began_) && server_->id() == id_)
      Violate("drain", "a server is called safe before its synced bytes are stored");
    return safe;
  }

  bool Drain(Duration time) const { return CheckSafe(server_->Drain(true, time)); }

  // Returns whether the server has called it safe.
  bool Stop(Duration time) const {
    if (!server_->RunsSince(server_->Now())) return false;
    server_->Stop(kSecond, /*replace=*/false);
    return AwaitStop(time);
  }

  bool AwaitStop(Duration time) const {
    const bool ended = Within(time, [&] { return server_->stop_result().has_value(); });
    Expect(ended, "a stop waits for what cannot happen");
    return CheckSafe(ended && server_->stop_result()->ok());
  }

  void Restart() {
    writer_.Abandon(path_);
    server_->Crash(DataServer::Loss::kUnsynced, kSecond);
    Sleep(5 * kSecond);
  }

  void DrainIdleServer() {
    Expect(writer_.Close(path_).ok(), "a file cannot be closed");
    if (!Within(20 * kSecond, [&] { return Describe().open_blocks == 0; })) return;
    Drain(kMillisecond);
    Sleep(kSecond * 8 / 10);
    Expect(Describe().admin_state != blocks::AdminState::kDrained,
           "a drain does not wait for pipelines that the masters have just chosen");
    Expect(Drain(6 * kSecond), "the drain of an idle server does not end");
  }

  void DrainUnderWriter() {
    Expect(!Drain(20 * kSecond) && Write(), "a drain fails a writer that has no replacement");
    Expect(
        Describe().obstacle.find(alone_ ? "no other replica" : "can replace") != std::string::npos,
        "a drain does not say what it waits for");
    Expect(writer_.Writes(path_) && writer_.RecoverPipeline(path_).ok(),
           "a drain refuses a writer that it has not evicted");
    if (dice_->Percent(50))
      return Expect(server_->Drain(false, 5 * kSecond) && Write(), "a drain cannot be cancelled");
    Expect(writer_.Close(path_).ok() && Drain(10 * kSecond), "a drain outlasts its last writer");
  }

  void DrainAfterWriter() {
    writer_.Abandon(path_);
    Expect(Drain(45 * kSecond), "a drain does not store an abandoned block");
  }

  // The writer does not learn of the deletion, and keeps its pipeline.
  void DrainAfterDeletion() {
    cluster_.Require(ns::Delete{path_});
    synced_.clear();
    Expect(Drain(30 * kSecond), "a drain waits for the writer of a deleted file");
  }

  void DrainAfterRestart() {
    Restart();
    // The other server may have acknowledged bytes that this one has lost.
    Expect(!Drain(45 * kSecond), "a drain trusts a replica from before a power cut");
    Expect(writer_.Close(path_).ok() && Drain(10 * kSecond), "a drain outlasts the lease");
  }

  void StopUnderWriter() {
    Expect(Stop(alone_ ? 3 * kSecond / 2 : 4 * kSecond), "a stop does not store an open block");
    Expect(writer_.Read(path_).value_or("") == synced_, "a stop makes an open file unreadable");
  }

  void StopAfterRestart() {
    Restart();
    Expect(!Stop(3 * kSecond), "a stop trusts a replica from before a power cut");
    Expect(IsStored(), "a stop leaves no copy for a forced recovery");
  }

  void StopWithoutMasters() {
    if (!server_->RunsSince(server_->Now())) return;
    server_->CutOffMasters(10 * kSecond);
    server_->Stop(kSecond, /*replace=*/false);
    Sleep(kSecond / 2);
    blocks::WriteOperation again = writer_.OperationOf(path_);
    again.request.stage = blocks::WriteStage::kStreamingRecovery;
    again.request.min_bytes = again.request.max_bytes = synced_.size();
    const auto pipe = server_->Connect(again, {}, /*transfer=*/false, kSecond, nullptr);
    Expect(!pipe->AwaitAnswer().status.ok(), "a server that stops accepts a writer");
    AwaitStop(5 * kSecond);
  }

  void StopBeforeMirror() {
    const ns::MirrorRecord mirror = cluster_.masters.state().mirror().record;
    if (mirror.state != ns::MirrorState::kOn || mirror.whole) return;
    cluster_.masters.SetMirrorLink(false);
    synced_.clear();
    if (writer_.Delete(path_).ok() && Write() && writer_.Close(path_).ok())
      Expect(!Stop(6 * kSecond), "a server is called safe before the mirror has its file");
    cluster_.masters.SetMirrorLink(true);
  }

  void Evict() {
    const bool read_only = dice_->Percent(30);
    cluster_.Require(ns::SetSafeMode{.on = read_only});
    const auto evict = [](const blocks::Context& context) -> absl::StatusOr<std::string> {
      return MessageOf(context.drainer->EvictWriters(10 * kSecond));
    };
    const absl::StatusOr<std::string> error = server_->Serve(evict, 5 * kSecond);
    Expect(error.ok() && error->empty() != read_only, "an eviction gives a late or wrong response");
    Sleep(kSecond);
    Expect(Write() == (alone_ || read_only),
           "an eviction must fail just the writers that can move");
    cluster_.Require(ns::SetSafeMode{.on = false});
  }

  const Production& cluster_;
  const Promises& promises_;
  DataServer* const server_;
  Dice* const dice_;
  const std::string id_ = server_->id(), path_ = Concat("/drained-", server_->Now().value);
  FileClient writer_{&cluster_.site, path_};
  std::string synced_;
  Micros began_;
  bool alone_ = false;  // the server is the whole pipeline
};

}  // namespace

void DrillDrain(const Production& cluster, const Promises& promises, DataServer* server,
                Dice* dice) {
  const auto open = std::get<ns::OpenFileList>(cluster.Require(ns::ListOpenFiles{0, "/", 1000}));
  for (const auto& file : open.files) cluster.Call(ns::RecoverLease{file.path, "operator"});
  for (const auto one : DrainDrill::ListCases())
    DrainDrill(cluster, promises, server, dice).Run(one);
}

}  // namespace jfs::sim
