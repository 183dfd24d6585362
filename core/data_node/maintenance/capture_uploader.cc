#include "core/data_node/maintenance/capture_uploader.h"

#include <algorithm>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "core/base/status_macros.h"
#include "core/blocks/extent_merge.h"
#include "core/data_node/pipeline/block_reader.h"
#include "core/data_node/pipeline/block_salvage.h"
#include "core/ns/api/server_list.h"

namespace jfs::blocks {
namespace {

// In poll intervals: how long a server leaves a capture to each one before it in the pipeline, and
// when the store is searched.
constexpr Duration kPollsPerPlace = 5, kPollsBeforeSearch = 20;
constexpr Duration kLongestCapturePause = 3600 * kSecond;
constexpr size_t kCapturesAtOnce = 8;

absl::StatusOr<ns::Object> StoreFromReplica(const Context& context, const ns::Capture& capture,
                                            const Replica& replica) {
  const ns::Block& block = capture.block;
  // Like an append, it adds to the extents of earlier captures.
  const uint64_t start =
      capture.stored_bytes == 0 ? 0 : ChooseExtentStart(block.object, capture.stored_bytes);
  return StoreCopy(
      context, {capture.file_id, block.id, block.generation_stamp, replica.block.volume},
      BlockReader::OfReplica(replica), std::max(start, replica.block.prefix.bytes), block.bytes);
}

absl::StatusOr<std::optional<ns::Object>> StoreFromObjects(const Context& context,
                                                           const MasterState& master_state,
                                                           const ns::Capture& capture) {
  ns::BlockState state{.file_id = capture.file_id, .ns = capture.ns, .block = capture.block};
  state.block.bytes = capture.stored_bytes;
  const auto is_same_writer = [&](uint64_t stamp) {
    return context.masters->IsWriterOf(master_state, capture, stamp);
  };
  return SalvageBlock(context, state, std::nullopt, {.admits = is_same_writer});
}

}  // namespace

std::optional<CaptureUploader::Job> CaptureUploader::Plan(const ns::Capture& capture,
                                                          bool maintains, Waiting* listed) const {
  const Micros now = context_.env->Now();
  const Duration poll = context_.options.poll_interval;
  // After a recovery, the replicas are probably gone.
  const bool own = context_.masters->last_master_state().Owns(capture.block.generation_stamp);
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
  std::optional<Replica> replica = context_.replicas->Look(job.block).value_or(std::nullopt);
  if (!replica.has_value() && !job.searches) return absl::OkStatus();
  MasterState master_state;
  const absl::StatusOr<ns::Capture> capture =
      context_.masters->FindCapture(job.block, job.snapshot, &master_state);
  if (absl::IsNotFound(capture.status())) return absl::OkStatus();
  if (!capture.ok() || capture->stored() || !master_state.acts()) return capture.status();

  JFS_RETURN_IF_ERROR(KeepIfItHasCapture(context_, master_state, *capture, &replica));
  std::optional<ns::Object> object;
  if (replica.has_value()) {
    JFS_ASSIGN_OR_RETURN(object, StoreFromReplica(context_, *capture, *replica));
  } else if (job.searches) {
    JFS_ASSIGN_OR_RETURN(object, StoreFromObjects(context_, master_state, *capture));
  }
  if (!object.has_value() || !object->exists()) return absl::OkStatus();
  return context_.masters
      ->AskOf<std::monostate>(
          master_state.cluster(),
          ns::StoreCapture{job.block, job.snapshot, capture->last_stamp, *object})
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
  const MasterState master_state = context_.masters->last_master_state();
  if (!master_state.cluster_mode.captures || !master_state.acts() ||
      !context_.volumes->ready().ok() ||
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
