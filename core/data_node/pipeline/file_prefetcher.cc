#include "core/data_node/pipeline/file_prefetcher.h"

#include <algorithm>

#include "core/base/hash.h"

namespace jfs::blocks {
namespace {

constexpr uint64_t kUnreadSlots = 16'381;
// Each has a thread, which waits for long if no master answers.
constexpr size_t kMostPlanCalls = 8;
// An eviction can take all files that have not been read yet.
constexpr uint64_t kWindowsInCache = 16;
// Masters of an older release refuse the call.
constexpr Duration kPauseAfterError = 5 * kSecond;

}  // namespace

void FilePrefetcher::NoteRead(std::string_view client, const BlockReader& reader) {
  if (!reader.IsPrefetchable()) return;
  PlanPrefetch call{reader.file_id(), reader.block(), server_, Hash64(client)};
  if (!BeginCall(!reader.IsInCache(), &call)) return;
  if (context_.tasks->Spawn([this, call] { Run(call); })) return;
  const MonitorLock lock(*monitor_);
  --calls_;
}

bool FilePrefetcher::BeginCall(bool missed, PlanPrefetch* call) {
  const MonitorLock lock(*monitor_);
  bool asks = missed;
  if (const auto at = unread_.find(call->block % kUnreadSlots);
      at != unread_.end() && at->second.block == call->block) {
    // It is no miss if the block is still on its way.
    asks = at->second.is_trigger;
    call->client = at->second.client;
    unread_.erase(at);
  }
  if (!asks || calls_ >= kMostPlanCalls || context_.env->Now() < paused_until_) return false;
  ++calls_;
  return true;
}

void FilePrefetcher::Run(PlanPrefetch call) {
  for (const std::unique_ptr<CacheDisk>& disk : context_.cache->disks()) {
    const CacheDisk::Status status = disk->status();
    if (status.problem.ok()) call.window_bytes += status.limit / kWindowsInCache;
  }
  call.window_bytes = std::min(call.window_bytes, context_.options.cache.readahead_bytes);
  const absl::StatusOr<Prefetch> prefetch = context_.masters->Ask<Prefetch>(call);
  {
    const MonitorLock lock(*monitor_);
    --calls_;
    if (!prefetch.ok()) {
      paused_until_ = context_.env->Now() + kPauseAfterError;
      return;
    }
    for (const ns::BlockState& file : prefetch->blocks)
      unread_[file.block.id % kUnreadSlots] = {file.block.id};
    if (prefetch->trigger != 0)
      unread_[prefetch->trigger % kUnreadSlots] = {prefetch->trigger, true, call.client};
  }
  for (const ns::BlockState& file : prefetch->blocks) {
    if (context_.tasks->stopped()) return;
    if (const auto reader = BlockReader::OfStored(context_, file); reader.ok()) reader->Prefetch();
  }
}

}  // namespace jfs::blocks
