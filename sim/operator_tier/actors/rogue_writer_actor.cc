#include <string>
#include <utility>
#include <vector>

#include "core/base/concat.h"
#include "sim/operator_tier/actors/actor.h"
#include "sim/operator_tier/file_client.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

// One file, and a second client that has its writer's token.
class RogueWriter {
 public:
  RogueWriter(const Production& cluster, Dice* dice)
      : cluster_(cluster),
        dice_(dice),
        bytes_(BlockContent(began_.value, path_, 0, dice->Between(600, 1000))) {}

  void Run() {
    if (writer_.Sync(path_, bytes_).ok() && writer_.RecoverPipeline(path_).ok()) {
      const Staging staging = writer_.StagingOf(path_);
      server_ = cluster_.site.servers.at(
          staging.servers[dice_->Between(0, staging.servers.size() - 1)]->id());
      token_ = writer_.OperationOf(path_).token;
      const blocks::WriteRequest last = writer_.OperationOf(path_).request;
      block_ = last.block;
      written_stamp_ = stamp_ = last.new_generation_stamp;
      DisturbWriter(last.generation_stamp);
      if (dice_->Percent(50)) SendBadPacket();
      CheckBytes(staging);
      if (dice_->Percent(50)) DisturbStoredBlock(last.generation_stamp);
      CheckBytes(staging);
    }
    cluster_.Require(ns::Delete{path_});
  }

 private:
  using Stage = blocks::WriteStage;

  void Expect(bool holds, const std::string& otherwise) const {
    if (!holds && !cluster_.faults.Excuses(began_)) Violate("pipeline", otherwise);
  }

  blocks::WriteOperation Request(Stage stage, uint64_t stamp, uint64_t bytes,
                                 uint64_t start = 0) const {
    return {.request = {stage, block_, stamp, 0, bytes, bytes, start}, .token = token_};
  }

  // Returns null if the server refuses.
  std::unique_ptr<Pipe> Connect(const blocks::WriteOperation& operation) const {
    std::unique_ptr<Pipe> pipe =
        server_->Connect(operation, {}, /*transfer=*/false, 10 * kSecond, nullptr);
    return pipe->AwaitAnswer().status.ok() ? std::move(pipe) : nullptr;
  }

  void ExpectRefused(const blocks::WriteOperation& operation, const char* what) const {
    Expect(Connect(operation) == nullptr, Concat("a data server accepts ", what));
  }

  // These contradict both a replica and a stored block.
  void ContradictBlock(uint64_t old_stamp) const {
    const uint64_t bytes = bytes_.size();
    // A server takes a stamp that it has never seen for that of a new block.
    ExpectRefused(Request(Stage::kCreate, written_stamp_, 0), "a second beginning of a block");
    for (const Stage stage : {Stage::kAppend, Stage::kStreamingRecovery, Stage::kCloseRecovery}) {
      ExpectRefused(Request(stage, old_stamp, bytes), "an old generation stamp");
      ExpectRefused(Request(stage, stamp_ + 1, bytes), "a generation stamp beyond its token");
      ExpectRefused(Request(stage, stamp_, bytes + 1), "a writer whose bytes it lacks");
      if (stage != Stage::kCloseRecovery)
        ExpectRefused(Request(stage, stamp_, bytes - 1), "a writer that would overwrite bytes");
    }
    blocks::WriteOperation forged = Request(Stage::kStreamingRecovery, stamp_, bytes);
    ++forged.token.cluster;
    ExpectRefused(forged, "a token of another cluster");
    forged.token = {.cluster = token_.cluster, .ns = token_.ns, .file_id = token_.file_id};
    ExpectRefused(forged, "a write with a reader's token");
  }

  void DisturbWriter(uint64_t old_stamp) {
    ContradictBlock(old_stamp);
    ExpectRefused(Request(Stage::kTransfer, stamp_, bytes_.size() + 1),
                  "a transfer over a replica");
    Expect(Connect(Request(Stage::kTransfer, stamp_, bytes_.size())) != nullptr,
           "a repeated transfer fails");
    const bool goes_on = writer_.Sync(path_, kMore).ok();
    if (goes_on) bytes_ += kMore;
    Expect(goes_on, "a refused request breaks the pipeline of the writer");
  }

  void SendBadPacket() {
    writer_.Abandon(path_);
    const std::unique_ptr<Pipe> pipe =
        Connect(Request(Stage::kStreamingRecovery, stamp_, bytes_.size()));
    if (pipe == nullptr) return Expect(false, "a writer cannot reconnect");
    const bool leaves_gap = dice_->Percent(50);
    const std::string sums = blocks::SumsOf({}, leaves_gap ? "rogue" : "other");
    pipe->Send({.sequence = 1,
                .offset = bytes_.size() + (leaves_gap ? 1 : 0),
                .data = "rogue",
                .sums = sums,
                .sync = true})
        .IgnoreError();
    const absl::StatusOr<blocks::Ack> ack = pipe->AwaitAck();
    const auto error = leaves_gap ? blocks::AckStatus::kError : blocks::AckStatus::kChecksumError;
    Expect(ack.ok() && ack->replies == std::vector{error}, "a bad packet does not get its error");
  }

  void DisturbStoredBlock(uint64_t old_stamp) {
    Sleep(12 * kSecond);  // the replicas go
    if (cluster_.faults.ExcusesDelay(began_)) return;
    Expect(cluster_.site.cache_bytes > 0 || !server_->Has(bytes_),
           "the replica of a closed file stays");
    const uint64_t bytes = bytes_.size(), chunk = blocks::kChunkBytes;
    ExpectRefused(Request(Stage::kAppend, stamp_, bytes), "an append to a closed file");
    const ns::Value reopened =
        cluster_.Require(ns::Append{path_, "rogue", false, 0, server_->id()});
    token_.generation_stamp = stamp_ =
        std::get<ns::AppendPoint>(reopened).last_block->generation_stamp;
    ContradictBlock(old_stamp);
    ExpectRefused(Request(Stage::kAppend, stamp_, bytes, chunk), "an append with an offset");
    ExpectRefused(Request(Stage::kTransfer, stamp_, bytes, 1), "a transfer from within a chunk");
    ExpectRefused(Request(Stage::kTransfer, stamp_, chunk, chunk), "an empty transfer");
    ExpectRefused(Request(Stage::kTransfer, stamp_, 4 * chunk, 3 * chunk),
                  "a transfer after a gap");
  }

  void CheckBytes(const Staging& staging) {
    absl::StatusOr<std::string> read;
    cluster_.faults.Retry(
        [&] { return writer_.Close(path_).ok() && (read = writer_.Read(path_)).ok(); });
    const std::string found = read.value_or("");
    if (!(bytes_ + kMore).starts_with(found) ||
        (!found.starts_with(bytes_) && !staging.MayBeLost()))
      Violate("files", "invalid requests have changed " + path_);
  }

  static constexpr char kMore[] = "more";

  const Production& cluster_;
  Dice* const dice_;
  const Micros began_ = cluster_.site.world->now();
  const std::string path_ = Concat("/contested-", began_.value);
  std::string bytes_;  // that are synced
  FileClient writer_{&cluster_.site, path_};
  DataServer* server_ = nullptr;
  blocks::BlockToken token_;
  ns::BlockId block_ = 0;
  uint64_t stamp_ = 0, written_stamp_ = 0;  // they differ after a lease recovery
};

class RogueWriterActor final : public Actor {
 public:
  void Act(const Production& cluster, Dice* dice) override { RogueWriter(cluster, dice).Run(); }
};

}  // namespace

std::unique_ptr<Actor> MakeRogueWriterActor() { return std::make_unique<RogueWriterActor>(); }

}  // namespace jfs::sim
