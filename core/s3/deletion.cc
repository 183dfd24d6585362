#include "core/s3/deletion.h"

#include <algorithm>
#include <cstddef>
#include <optional>

#include "core/base/concat.h"
#include "core/s3/answer.h"
#include "core/s3/error.h"
#include "core/s3/request.h"

namespace jfs::s3 {
namespace {

constexpr size_t kMaxParallelBatches = 8;
// Enough for 1,000 single requests a second to a store that is 50 ms away.
constexpr size_t kMaxDeletingThreads = 64;

// Of the deletion of one object. Empty as long as it is open.
using Verdict = std::optional<absl::Status>;

Verdict FindVerdict(const Deletions& deletions, const Place& place, const std::string& name) {
  const auto found = deletions.find(place.directory + name);
  if (found == deletions.end()) return std::nullopt;
  const std::optional<Error>& error = found->second;
  if (!error.has_value()) return absl::OkStatus();
  if (IsTemporary(*error)) return std::nullopt;
  return ToStatus(*error, Concat("delete ", name));
}

void DeleteBatch(Client* client, std::span<const std::string> names, Micros queued,
                 std::span<Verdict> verdicts) {
  if (names.size() == 1) return;  // a single request is simpler for the store
  const Outcome answer =
      client->Call({.request = DeleteObjects(client->place(), names),
                    .what = Concat("delete ", names[0], " and ", names.size() - 1, " more"),
                    .queued = queued},
                   {});
  if (!answer.status.ok()) {
    // NotFound for a whole batch says nothing about its objects.
    if (MayBeUnsupported(answer.error) || absl::IsNotFound(answer.status)) return;
    std::fill(verdicts.begin(), verdicts.end(), answer.status);
    return;
  }
  const absl::StatusOr<Deletions> deletions = ParseDeletions(answer.http.body);
  if (!deletions.ok()) return;
  for (size_t i = 0; i < names.size(); ++i) {
    verdicts[i] = FindVerdict(*deletions, client->place(), names[i]);
  }
}

void DeleteBatches(Client* client, std::span<const std::string> names, Micros queued,
                   std::span<Verdict> verdicts) {
  const size_t size = client->options().batch_names;
  client->env()->RunInParallel(
      (names.size() + size - 1) / size, kMaxParallelBatches, [&](size_t i) {
        const size_t at = i * size, count = std::min(size, names.size() - at);
        DeleteBatch(client, names.subspan(at, count), queued, verdicts.subspan(at, count));
      });
}

void DeleteRest(Client* client, std::span<const std::string> names, Micros queued,
                std::span<Verdict> verdicts) {
  std::vector<size_t> open;
  for (size_t i = 0; i < names.size(); ++i) {
    if (!verdicts[i].has_value()) open.push_back(i);
  }
  client->env()->RunInParallel(open.size(), kMaxDeletingThreads, [&](size_t i) {
    const std::string& name = names[open[i]];
    const Action call{.request = DeleteObject(client->place(), name),
                      .what = Concat("delete ", name),
                      .queued = queued};
    verdicts[open[i]] = client->Call(call, {}).status;
  });
}

}  // namespace

std::vector<absl::Status> DeleteFromBucket(Client* client, std::span<const std::string> names) {
  const Micros queued = client->env()->Now();
  std::vector<Verdict> verdicts(names.size());
  DeleteBatches(client, names, queued, verdicts);
  DeleteRest(client, names, queued, verdicts);
  std::vector<absl::Status> statuses;
  statuses.reserve(names.size());
  for (const Verdict& verdict : verdicts) {
    statuses.push_back(absl::IsNotFound(*verdict) ? absl::OkStatus() : *verdict);
  }
  return statuses;
}

}  // namespace jfs::s3
