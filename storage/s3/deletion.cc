#include "storage/s3/deletion.h"

#include <algorithm>
#include <cstddef>
#include <optional>

#include "core/base/concat.h"
#include "core/s3/answer.h"
#include "core/s3/error.h"
#include "core/s3/request.h"
#include "net/event_loop.h"
#include "os/thread_pool.h"

namespace jfs::storage {
namespace {

// A store may work through a batch one object at a time. So several small ones are faster.
constexpr size_t kBatchNames = s3::kMaxDeletions / 4;
constexpr size_t kMaxParallelBatches = 8;
// Enough for 1,000 single requests a second to a store that is 50 ms away.
constexpr size_t kMaxDeletingThreads = 64;

// Of the deletion of one object. Empty as long as it is open.
using Outcome = std::optional<absl::Status>;

Outcome FindOutcome(const s3::Deletions& deletions, const s3::Place& place,
                    const std::string& name) {
  const auto found = deletions.find(place.directory + name);
  if (found == deletions.end()) return std::nullopt;
  const std::optional<s3::Error>& error = found->second;
  if (!error.has_value()) return absl::OkStatus();
  if (s3::IsTemporary(*error)) return std::nullopt;
  return s3::ToStatus(*error, Concat("delete ", name));
}

void DeleteBatch(S3Client* client, std::span<const std::string> names, Micros queued,
                 std::span<Outcome> outcomes) {
  if (names.size() == 1) return;  // a single request is simpler for the store
  const S3Answer answer =
      client->Call({.request = s3::DeleteObjects(client->place(), names),
                    .what = Concat("delete ", names[0], " and ", names.size() - 1, " more"),
                    .queued = queued},
                   {});
  if (!answer.status.ok()) {
    // NotFound for a whole batch says nothing about its objects.
    if (s3::MayBeUnsupported(answer.error) || absl::IsNotFound(answer.status)) return;
    std::fill(outcomes.begin(), outcomes.end(), answer.status);
    return;
  }
  const absl::StatusOr<s3::Deletions> deletions = s3::ParseDeletions(answer.http.body);
  if (!deletions.ok()) return;
  for (size_t i = 0; i < names.size(); ++i) {
    outcomes[i] = FindOutcome(*deletions, client->place(), names[i]);
  }
}

void DeleteBatches(S3Client* client, std::span<const std::string> names, Micros queued,
                   std::span<Outcome> outcomes) {
  const size_t batches = (names.size() + kBatchNames - 1) / kBatchNames;
  // Not the threads of the uploads, because writers wait for those.
  os::ThreadPool threads(
      {.name = "s3-delete", .max_threads = std::min(batches, kMaxParallelBatches), .drain = true});
  for (size_t at = 0; at < names.size(); at += kBatchNames) {
    threads.Run([&, at] {
      const size_t count = std::min(kBatchNames, names.size() - at);
      DeleteBatch(client, names.subspan(at, count), queued, outcomes.subspan(at, count));
    });
  }
}

void DeleteRest(S3Client* client, std::span<const std::string> names, Micros queued,
                std::span<Outcome> outcomes) {
  const auto open = static_cast<size_t>(std::count(outcomes.begin(), outcomes.end(), std::nullopt));
  os::ThreadPool threads(
      {.name = "s3-delete", .max_threads = std::min(open, kMaxDeletingThreads), .drain = true});
  for (size_t i = 0; i < names.size(); ++i) {
    if (outcomes[i].has_value()) continue;
    threads.Run([&, i] {
      const S3Call call{.request = s3::DeleteObject(client->place(), names[i]),
                        .what = Concat("delete ", names[i]),
                        .queued = queued};
      outcomes[i] = client->Call(call, {}).status;
    });
  }
}

}  // namespace

std::vector<absl::Status> DeleteFromBucket(S3Client* client, std::span<const std::string> names) {
  const Micros queued = net::EventLoop::Now();
  std::vector<Outcome> outcomes(names.size());
  DeleteBatches(client, names, queued, outcomes);
  DeleteRest(client, names, queued, outcomes);
  std::vector<absl::Status> statuses;
  statuses.reserve(names.size());
  for (const Outcome& outcome : outcomes) {
    statuses.push_back(absl::IsNotFound(*outcome) ? absl::OkStatus() : *outcome);
  }
  return statuses;
}

}  // namespace jfs::storage
