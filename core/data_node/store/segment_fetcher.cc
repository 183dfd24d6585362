#include "core/data_node/store/segment_fetcher.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "absl/status/status.h"

#include "core/blocks/packet.h"

namespace jfs::blocks {
namespace {

// Clients leave streams open for minutes. Their segments make room for those of active readers.
constexpr Duration kSegmentIdleTime = kSecond;
// Each segment takes threads, so a small one counts as this part of the memory.
constexpr uint64_t kMostSegments = 256;
// An executor runs several tasks before it comes back to the same server.
constexpr Duration kRunLifetime = 600 * kSecond;
constexpr Duration kLongestPrefetch = kSecond;
constexpr Duration kMemoryPoll = 20 * kMillisecond;

}  // namespace

bool Segment::arrived() const {
  const MonitorLock lock(*monitor_);
  return stage_ != Stage::kRequested;
}

absl::StatusOr<std::shared_ptr<const Chunks>> Segment::Await() const {
  const MonitorLock lock(*monitor_);
  lock.Await([this] { return stage_ != Stage::kRequested; });
  return chunks_;
}

uint64_t SegmentFetcher::Reclaim(uint64_t wanted_bytes) {
  const auto size = [this](const Segment& segment) {
    return std::max(segment.end_ - segment.begin_, options_.readahead_memory / kMostSegments);
  };
  std::erase_if(segments_, [](const auto& segment) { return segment.use_count() == 1; });
  uint64_t used = 0;
  for (const std::shared_ptr<Segment>& segment : segments_) used += size(*segment);
  for (auto at = segments_.begin();
       at != segments_.end() && used + wanted_bytes > options_.readahead_memory;) {
    const std::shared_ptr<Segment> segment = *at;
    const MonitorLock lock(*segment->monitor_);
    if (segment->stage_ == Segment::Stage::kSettled &&
        env_->Now() > segment->settled_ + kSegmentIdleTime) {
      segment->chunks_ = nullptr;
      used -= size(*segment);
      at = segments_.erase(at);
    } else {
      ++at;
    }
  }
  return used;
}

uint64_t SegmentFetcher::CountReaders(uint64_t* mark) {
  RemoveReader(*mark);
  const MonitorLock lock(*monitor_);
  *mark = env_->Now().value / kSecond + 2;
  readers_.erase(readers_.begin(), readers_.lower_bound(*mark - 1));
  return ++readers_[*mark] + readers_[*mark - 1];
}

void SegmentFetcher::RemoveReader(uint64_t mark) {
  if (mark == 0) return;
  const MonitorLock lock(*monitor_);
  if (const auto at = readers_.find(mark); at != readers_.end()) --at->second;
}

void SegmentFetcher::Sweep() {
  const MonitorLock lock(*monitor_);
  Reclaim(0);
}

std::shared_ptr<const Segment> SegmentFetcher::Fetch(Order order) {
  std::shared_ptr<Segment> segment;
  {
    const MonitorLock lock(*monitor_);
    // Readers give segments back without a word.
    while (order.needed_end != 0 && Reclaim(0) > 2 * options_.readahead_memory)
      monitor_->WaitUntil(env_->Now() + kMemoryPoll);
    const bool unopened = order.wanted_end == 0 && order.needed_end == 0;
    for (const std::shared_ptr<Segment>& other : segments_) {
      // A request that hangs or backs off must delay no reader, nor get company.
      if (env_->Now() > other->overdue_ && !other->arrived()) {
        if (unopened) return nullptr;
        continue;
      }
      if (other->key_ != order.item.key || other->end_ <= order.begin || other->begin_ >= order.end)
        continue;
      const MonitorLock other_lock(*other->monitor_);
      if (other->stage_ == Segment::Stage::kSettled) continue;
      if (other->begin_ <= order.begin) return other;
      order.end = other->begin_;
    }
    // Files that nobody has opened yet leave room for those that are being read.
    if (const uint64_t bytes = order.end - order.begin;
        Reclaim(bytes) + bytes > options_.readahead_memory / (unopened ? 2 : 1)) {
      if (order.needed_end == 0) return nullptr;
      order.end = std::min(order.end, order.needed_end);
    }
    segment = segments_.emplace_back(
        std::make_shared<Segment>(env_, order.item.key, order.begin, order.end));
    if (unopened) segment->overdue_ = env_->Now() + kLongestPrefetch;
  }
  tasks_->Run([this, order, segment] { Run(order, segment.get()); });
  return segment;
}

void SegmentFetcher::Run(const Order& order, Segment* segment) {
  const auto chunks = std::make_shared<Chunks>();
  const absl::Status read =
      order.stored.ReadChunks(env_, order.begin, order.end, chunks.get(), order.sums.get());
  chunks->verified = read.ok() && SumsOf({}, chunks->data) == chunks->sums;
  const auto reach = [&](Segment::Stage stage) {
    const MonitorLock lock(*segment->monitor_);
    segment->chunks_ = read.ok() ? decltype(segment->chunks_)(chunks) : read;
    segment->stage_ = stage;
    segment->settled_ = env_->Now();
    segment->monitor_->NotifyAll();
  };
  if (chunks->verified && order.cache != nullptr) {
    reach(Segment::Stage::kArrived);
    order.cache->Write(order.item, order.begin, *chunks,
                       std::clamp(order.wanted_end, order.begin, order.end) - order.begin);
  }
  reach(Segment::Stage::kSettled);
}

void SegmentFetcher::Settle(const CacheKey& key) {
  std::vector<std::shared_ptr<Segment>> segments;
  {
    const MonitorLock lock(*monitor_);
    std::ranges::copy_if(segments_, std::back_inserter(segments),
                         [&](const auto& one) { return one->key_ == key; });
  }
  for (const std::shared_ptr<Segment>& segment : segments) {
    MonitorLock(*segment->monitor_).Await([&] {
      return segment->stage_ == Segment::Stage::kSettled;
    });
  }
}

uint64_t SegmentFetcher::NoteRequest(uint64_t stamp, uint64_t begin, uint64_t end) {
  const MonitorLock lock(*monitor_);
  Streak& streak = streaks_[stamp % streaks_.size()];
  // A request begins with a whole chunk.
  const bool follows = streak.stamp == stamp && begin == streak.end / kChunkBytes * kChunkBytes;
  streak = {stamp, follows ? streak.begin : begin, end};
  return begin - streak.begin;
}

void SegmentFetcher::LeaveWindow(ns::InodeId file_id, uint64_t bytes) {
  const MonitorLock lock(*monitor_);
  windows_[file_id % windows_.size()] = {file_id, bytes, env_->Now()};
}

uint64_t SegmentFetcher::TakeWindow(ns::InodeId file_id) {
  const MonitorLock lock(*monitor_);
  Window& window = windows_[file_id % windows_.size()];
  const bool fresh = window.key == file_id && env_->Now() <= window.left + kSegmentIdleTime;
  return fresh ? std::exchange(window.bytes, 0) : 0;
}

void SegmentFetcher::NoteRun(uint64_t key, uint64_t bytes) {
  const MonitorLock lock(*monitor_);
  runs_[key % runs_.size()] = {key, bytes, env_->Now()};
}

uint64_t SegmentFetcher::FindRun(uint64_t key) {
  const MonitorLock lock(*monitor_);
  const Window& run = runs_[key % runs_.size()];
  return run.key == key && env_->Now() <= run.left + kRunLifetime ? run.bytes : 0;
}

}  // namespace jfs::blocks
