#include "core/block_manager/prefetch_planner.h"

#include <algorithm>
#include <utility>

#include "core/base/knobs.h"

namespace jfs::blocks {
namespace {

constexpr uint64_t kClientSlots = 4096;
// With more, a reader in random order would often seem to continue one.
constexpr size_t kScansPerClient = 8;
// A scan has read so many files in order.
constexpr uint64_t kFilesOfScan = 3;
// Its window has so many times the files that it has read, within Knob::kPrefetchedFiles.
constexpr uint64_t kWindowGrowth = 3;
// The server asks again when this part of the window has been read.
constexpr size_t kCallsPerWindow = 4;
// Then a scan begins again at another server, or one cache would get all of a large directory.
constexpr uint64_t kFilesPerServer = 4096;

// A client that asks a follower for locations is not sent to the prefetched blocks, which are then
// fetched twice. One with many threads has some such files at the start of each scan.
constexpr uint32_t kMostStrays = 32;
constexpr uint64_t kFilesThatExcuseStrays = 64;
// The first pause is short, because the clients of a server that has died stray too.
constexpr Duration kLeastPrefetchPause = kSecond, kMostPrefetchPause = 300 * kSecond;

constexpr Duration kAssignmentLifetime = 6 * kSecond;  // a few heartbeats
constexpr size_t kMostAssignments = 100'000;

}  // namespace

uint64_t PrefetchPlanner::CountFilesOf(const PlanPrefetch& call) const {
  const auto client = clients_.find(call.client % kClientSlots);
  if (client == clients_.end()) return 1;
  const auto scan = std::ranges::find(client->second.scans, call.file_id, &Scan::expected);
  return scan == client->second.scans.end() ? 1 : scan->files + 1;
}

uint32_t PrefetchPlanner::CountEntriesFor(const PlanPrefetch& call) const {
  return static_cast<uint32_t>(Capped(Knob::kPrefetchedFiles, CountFilesOf(call) * kWindowGrowth));
}

const std::string* PrefetchPlanner::FindServer(ns::BlockId block, Micros now) const {
  const auto found = assignments_.find(block);
  return found != assignments_.end() && now < found->second.until ? &found->second.server : nullptr;
}

void PrefetchPlanner::Expire(Micros now) {
  while (!assigned_.empty() &&
         (assigned_.size() > kMostAssignments || FindServer(assigned_.front(), now) == nullptr)) {
    assignments_.erase(assigned_.front());
    assigned_.pop_front();
  }
}

bool PrefetchPlanner::Follows(const PlanPrefetch& call, Client* client, Micros now) const {
  const std::string* const server = FindServer(call.block, now);
  if (server == nullptr || *server == call.server) return now >= client->paused_until;
  if (++client->strays < kMostStrays) return false;
  const Duration pause = std::clamp(4 * client->pause, kLeastPrefetchPause, kMostPrefetchPause);
  *client = {.scans = {}, .pause = pause, .paused_until = now + pause};
  return false;
}

Prefetch PrefetchPlanner::Plan(const PlanPrefetch& call, std::vector<ns::BlockState> next,
                               absl::FunctionRef<bool(const ns::Block&)> is_cached, Micros now) {
  Expire(now);
  const uint64_t files = CountFilesOf(call);
  Client& client = clients_[call.client % kClientSlots];
  std::erase_if(client.scans, [&](const Scan& scan) { return scan.expected == call.file_id; });
  if (!Follows(call, &client, now) || files > kFilesPerServer) return {};
  if (files >= kFilesThatExcuseStrays) {
    client.strays = 0;
    client.pause = 0;
  }

  uint64_t bytes = 0;
  std::erase_if(next, [&](const ns::BlockState& file) {
    if (file.policy == ns::StoragePolicy::kCold || !IsPrefetched(file.block.object)) return true;
    return (bytes += file.block.object.bytes) > call.window_bytes;
  });
  Prefetch prefetch;
  bool expects = false;
  for (size_t i = 0; i < next.size(); ++i) {
    const ns::Block& block = next[i].block;
    const std::string* server = FindServer(block.id, now);
    const bool missing = server == nullptr && !is_cached(block);
    if (missing && files >= kFilesOfScan) {
      server = &(assignments_[block.id] = {call.server, now + kAssignmentLifetime}).server;
      assigned_.push_back(block.id);
      prefetch.blocks.push_back(next[i]);
    }
    // The next call comes with a miss, or with the trigger.
    const bool triggers = files >= kFilesOfScan && server != nullptr && *server == call.server &&
                          i >= next.size() / kCallsPerWindow;
    if (expects || !(triggers || (missing && server == nullptr))) continue;
    expects = true;
    if (triggers) prefetch.trigger = block.id;
    client.scans.push_back({next[i].file_id, files + i});
    if (client.scans.size() > kScansPerClient) client.scans.pop_front();
  }
  return prefetch;
}

}  // namespace jfs::blocks
