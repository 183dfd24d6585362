#include "core/blocks/capture_uploader.h"

#include <algorithm>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "core/base/status_macros.h"
#include "core/blocks/block_reader.h"
#include "core/blocks/block_salvage.h"
#include "core/blocks/extent_merge.h"
#include "core/ns/server_list.h"

namespace jfs::blocks {
namespace {

// In poll intervals: how long a server leaves a capture to each one before it in the pipeline, and
// when the store is searched.
constexpr Duration kPollsPerPlace = 5, kPollsBeforeSearch = 20;
constexpr Duration kLongestCapturePause = 3600 * kSecond;
constexpr size_t kCapturesAtOnce = 8;

}  // namespace

std::optional<CaptureUploader::Job> CaptureUploader::Plan(const ns::Capture& capture,
                                                          bool maintains, Waiting* listed) const {
  const Micros now = context_.env->Now();
  const Duration poll = context_.options.poll_interval;
  // After a recovery, the replicas are probably gone.
  const bool own = context_.masters->last_source().Owns(capture.block.generation_stamp);
  const std::vector<std::string> writers = ns::ServersIn(capture.writers);
  const auto place = static_cast<Duration>(std::ranges::find(writers, server_) - writers.begin());
  const auto known = waiting_.find({capture.block.id, capture.snapshot});
  Attempts& attempts = (*listed)[{capture.block.id, capture.snapshot}];
  attempts = known != waiting_.end()
                 ? known->second
                 : Attempts{now, now + (own || !maintains ? place * kPollsPerPlace * poll : 0)};
  if (now < attempts.next) return std::nullopt;
  const Duration waited = now - attempts.first_seen;
  attempts.next = now + std::min(waited / 4, kLongestCapturePause);
  return Job{capture.block.id, capture.snapshot,
             maintains && (!own || waited >= kPollsBeforeSearch * poll)};
}

absl::Status CaptureUploader::Store(const Job& job) const {
  const std::optional<Replica> replica = context_.replicas->Look(job.block).value_or(std::nullopt);
  if (!replica.has_value() && !job.searches) return absl::OkStatus();
  Source source;
  const absl::StatusOr<ns::Capture> capture =
      context_.masters->FindCapture(job.block, job.snapshot, &source);
  if (absl::IsNotFound(capture.status())) return absl::OkStatus();
  if (!capture.ok() || capture->stored() || !source.acts()) return capture.status();

  // Unset: the replica has the bytes.
  std::optional<ns::Object> object;
  if (!replica.has_value() || !source.HasCapture(replica->block, *capture)) {
    const bool inherited =
        replica.has_value() && !source.Owns(replica->block.generation_stamp) &&
        source.IsCurrent(replica->block.generation_stamp, capture->block.generation_stamp);
    // The search does not tell the objects of a later writer in this cluster from the right ones.
    const bool ambiguous =
        capture->last_stamp != 0 &&
        FollowsInSameCluster(capture->last_stamp, capture->block.generation_stamp);
    if (ambiguous || !(job.searches || inherited)) return absl::OkStatus();
    ns::BlockState state{.file_id = capture->file_id, .ns = capture->ns, .block = capture->block};
    state.block.bytes = capture->stored_bytes;
    JFS_ASSIGN_OR_RETURN(object, SalvageBlock(context_, state, inherited ? replica : std::nullopt));
  }
  if (!object.has_value() && replica->block.bytes >= capture->block.bytes) {
    const OpenBlock& block = replica->block;
    // Like an append, it adds to the extents of earlier captures.
    const uint64_t start = capture->stored_bytes == 0
                               ? 0
                               : ChooseExtentStart(capture->block.object, capture->stored_bytes);
    JFS_ASSIGN_OR_RETURN(
        object,
        StoreCopy(context_, {capture->file_id, block.id, block.generation_stamp, block.volume},
                  BlockReader::OfReplica(*replica), std::max(start, block.prefix.bytes),
                  capture->block.bytes));
  }
  if (!object.has_value() || !object->exists()) return absl::OkStatus();
  return context_.masters
      ->AskOf<std::monostate>(
          source.cluster(), ns::StoreCapture{job.block, job.snapshot, capture->last_stamp, *object})
      .status();
}

absl::Status CaptureUploader::StoreAll(const std::vector<Job>& jobs) const {
  // The captures of a block take turns, since the newest one completes the others.
  std::map<size_t, std::pair<std::vector<Job>, absl::Status>> lanes;
  for (const Job& job : jobs) lanes[job.block % kCapturesAtOnce].first.push_back(job);
  TaskGroup workers(context_.env);
  for (auto& numbered : lanes) {
    workers.Run([this, &lane = numbered.second] {
      for (const Job& job : lane.first) {
        if (!context_.tasks->stopped()) lane.second.Update(Store(job));
      }
    });
  }
  workers.Join();
  for (const auto& [number, lane] : lanes) JFS_RETURN_IF_ERROR(lane.second);
  return absl::OkStatus();
}

absl::Status CaptureUploader::Step(bool maintains) {
  const Source source = context_.masters->last_source();
  if (!source.standing.captures || !source.acts() || !context_.volumes->ready().ok() ||
      context_.options.bugs.Has(PlantedBug::kD60CaptureNotStored)) {
    waiting_.clear();
    return absl::OkStatus();
  }
  Waiting listed;
  absl::Status problem;
  ns::ListCaptures query;
  do {
    JFS_ASSIGN_OR_RETURN(const ns::Captures page, context_.masters->Ask<ns::Captures>(query));
    std::vector<Job> jobs;
    for (const ns::Capture& capture : page.captures) {
      if (const std::optional<Job> job = Plan(capture, maintains, &listed)) jobs.push_back(*job);
    }
    problem.Update(StoreAll(jobs));
    query.from = page.next;
  } while (!query.from.empty() && context_.tasks->Sleep(context_.options.poll_interval / 10));
  waiting_ = std::move(listed);
  return problem;
}

}  // namespace jfs::blocks
