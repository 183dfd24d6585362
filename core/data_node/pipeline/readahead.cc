#include "core/data_node/pipeline/readahead.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "absl/status/statusor.h"

#include "core/base/concat.h"
#include "core/base/hash.h"
#include "core/base/planted_bug.h"
#include "core/base/status_macros.h"

namespace jfs::blocks {
namespace {

// A store limits the rate of each request, so a window has up to so many segments.
constexpr uint64_t kSegmentsInWindow = 16;
// This part of a full window is not worth splitting.
constexpr uint64_t kSmallSegmentsInWindow = 32;
// A client that scans begins each block with this part.
constexpr uint64_t kFirstWindowsInWindow = 4;
// One request fetches the checksums of so many windows.
constexpr uint64_t kWindowsOfSums = 4;
// The window of a stream is so many times what it has taken.
constexpr uint64_t kGrowth = 3;

}  // namespace

Readahead::Readahead(const Context& context, const StoredObject& stored, ns::InodeId file_id,
                     ns::StoragePolicy policy)
    : context_(context),
      options_(context.options.cache),
      stored_(stored),
      item_{stored.key(), file_id, policy},
      cache_(context.cache->Open(item_)) {
  if (cache_ == nullptr || !context.options.bugs.Has(PlantedBug::kD49CacheIgnoresStamp)) return;
  const std::optional<CacheItem> other = cache_->FindAfter({item_.key.volume, stored.block}, false);
  if (other && other->key.block == stored.block && other->key.bytes >= item_.key.bytes)
    item_.key = other->key;
}

uint64_t Readahead::RoundUp(uint64_t offset) const {
  return std::min(stored_.extent.bytes(),
                  PagesOf(offset, options_.page_bytes) * options_.page_bytes);
}

uint64_t Readahead::CachedUntil(uint64_t begin, uint64_t end) const {
  return cache_ == nullptr ? begin : cache_->CachedUntil(item_.key, begin, end);
}

void Readahead::Expect(uint64_t begin, uint64_t end, bool certain, StreamingClient* client) {
  // A store takes no longer for a small segment than for a byte.
  certain_ = certain || end - begin <= options_.readahead_bytes / kSmallSegmentsInWindow;
  first_ = next_ = begin;
  wanted_end_ = end;
  limit_ = RoundUp(end);
  run_.reset();
  scan_key_.reset();
  if (!certain_ && client != nullptr && client->has_sought()) {
    run_.emplace(context_, item_.file_id, begin, client);
    limit_ = begin;
    return;
  }
  if (!certain && begin == 0) window_ = context_.fetcher->TakeWindow(item_.file_id);
  if (!certain_ && client != nullptr) {
    // Who has read its last block to the end will probably do that again.
    scan_key_ = HashCombine(client->id(), 1);
    window_ = std::max(window_, std::min(context_.fetcher->FindRun(*scan_key_),
                                         options_.readahead_bytes / kFirstWindowsInWindow));
    context_.fetcher->NoteRun(*scan_key_, 0);
  }
  if (!certain || cache_ == nullptr) return;
  // A client that reads one range after the other will find the next one in the cache.
  const uint64_t before = context_.fetcher->NoteRequest(stored_.extent.stamp, begin, end);
  if (before == 0) return;
  window_ = std::min(ShareOf(cache_->status().limit / 2), before + end - begin);
  limit_ = RoundUp(end + window_);
}

void Readahead::Prefetch(uint64_t bytes) {
  window_ = std::min(std::max(bytes, window_), ShareOf(options_.readahead_memory));
  FillWindow(first_);
}

uint64_t Readahead::Reach(const CacheOptions& options, uint64_t taken, bool certain) {
  const uint64_t most = options.readahead_bytes;
  return certain ? most : std::clamp(taken * kGrowth, most / kSmallSegmentsInWindow, most);
}

uint64_t Readahead::ShareOf(uint64_t bytes) {
  return std::min(options_.readahead_bytes, bytes / context_.fetcher->CountReaders(&mark_));
}

void Readahead::Grow(uint64_t at) {
  const uint64_t taken = at - std::min(first_, at);
  const uint64_t wanted =
      certain_ || IsSeeking() ? limit_ - std::min(limit_, first_) : taken * kGrowth;
  window_ = std::min(std::max(wanted, window_), ShareOf(options_.readahead_memory));
}

SegmentFetcher::Order Readahead::OrderAt(uint64_t at) const {
  const uint64_t small = options_.readahead_bytes / kSmallSegmentsInWindow;
  const uint64_t bytes =
      window_ <= small ? window_ : std::max(window_ / kSegmentsInWindow, small / 2);
  return {.stored = stored_,
          .item = item_,
          .cache = cache_,
          .begin = at / options_.page_bytes * options_.page_bytes,
          // A small rest is not worth a request of its own.
          .end = at + bytes * 3 / 2 >= limit_ ? limit_ : RoundUp(at + bytes),
          .wanted_end = wanted_end_};
}

std::shared_ptr<const Segment> Readahead::Fetch(SegmentFetcher::Order order) {
  // A whole object comes with its checksums.
  if (order.begin == 0 && order.end == stored_.extent.bytes())
    return context_.fetcher->Fetch(std::move(order));
  const auto covered = [&] { return sums_ != nullptr && sums_->Covers(order.begin, order.end); };
  if (!covered()) sums_ = context_.fetcher->trailers().Find(stored_);
  if (!covered()) {
    const uint64_t end = std::min(limit_, RoundUp(order.begin + kWindowsOfSums * window_));
    sums_ = std::make_shared<SharedSums>(context_.env, order.begin, std::max(order.end, end));
  }
  order.sums = sums_;
  return context_.fetcher->Fetch(std::move(order));
}

void Readahead::FillWindow(uint64_t at) {
  const uint64_t horizon = std::min(limit_, at + window_);
  planned_ = std::max({planned_, at, segments_.empty() ? 0 : segments_.back()->end()});
  while (planned_ < horizon && (planned_ = CachedUntil(planned_, horizon)) < horizon) {
    std::shared_ptr<const Segment> segment = Fetch(OrderAt(planned_));
    if (segment == nullptr) break;
    planned_ = segment->end();
    segments_.push_back(std::move(segment));
  }
}

absl::Status Readahead::Read(uint64_t begin, uint64_t end, Chunks* out) {
  const auto start_over = [this] {
    segments_.clear();
    planned_ = 0;
  };
  if (std::exchange(next_, end) != begin) start_over();
  if (run_.has_value()) JFS_RETURN_IF_ERROR(run_->Advance(begin, limit_));
  out->data.clear();
  out->data.reserve(end - begin);
  out->sums.clear();
  out->verified = true;
  for (uint64_t at = begin; at < end;) {
    while (!segments_.empty() && segments_.front()->end() <= at) segments_.pop_front();
    const bool requested = !segments_.empty() && segments_.front()->begin() <= at;
    if (!requested) {
      const uint64_t cached =
          CachedUntil(at, segments_.empty() ? end : std::min(end, segments_.front()->begin()));
      if (cached > at && cache_->Read(item_.key, at, cached, out)) {
        at = cached;
        FillWindow(at);
        continue;
      }
    }
    if (!requested && IsSeeking() && at >= limit_) {
      JFS_ASSIGN_OR_RETURN(const uint64_t limit, run_->Extend(at, last_wait_));
      limit_ = RoundUp(std::min(limit, wanted_end_));
    }
    const bool waits = !requested || !segments_.front()->arrived();
    if (waits) Grow(at);
    if (!requested) {
      SegmentFetcher::Order order = OrderAt(at);
      order.needed_end = RoundUp(end);
      order.end = std::max(order.end, order.needed_end);
      segments_.push_front(Fetch(order));
    }
    FillWindow(at);
    const Segment& segment = *segments_.front();
    const Micros began = context_.env->Now();
    const absl::StatusOr<std::shared_ptr<const Chunks>> chunks = segment.Await();
    if (!requested) last_wait_ = context_.env->Now() - began;
    if (!chunks.ok() || *chunks == nullptr) {
      start_over();
      // An old failure says nothing about the store now.
      if (waits) JFS_RETURN_IF_ERROR(chunks.status());
      continue;
    }
    const uint64_t offset = at - segment.begin(), bytes = std::min(end, segment.end()) - at;
    out->data.append((*chunks)->data, offset, bytes);
    out->sums.append((*chunks)->sums, offset / kChunkBytes * kSumBytes,
                     ChunksOf(bytes) * kSumBytes);
    out->verified = out->verified && (*chunks)->verified;
    context_.env->Count(Event::kCacheMissBytes, bytes);
    at += bytes;
  }
  while (!segments_.empty() && segments_.front()->end() <= end) segments_.pop_front();
  if (end == stored_.extent.bytes() && !certain_) {
    context_.fetcher->LeaveWindow(item_.file_id, window_);
    if (scan_key_.has_value()) context_.fetcher->NoteRun(*scan_key_, window_);
  }
  return absl::OkStatus();
}

absl::Status Readahead::CheckCached(uint64_t begin, uint64_t end) {
  context_.fetcher->Settle(item_.key);
  if (CachedUntil(begin, end) < end) {
    std::string why = "it is too small for the block";
    for (const std::unique_ptr<CacheDisk>& disk : context_.cache->disks()) {
      const CacheDisk::Status status = disk->status();
      if (!status.problem.ok()) why = Concat(status.path, ": ", status.problem.message());
    }
    return absl::ResourceExhaustedError(
        Concat("the cache cannot keep block ", stored_.block, ": ", why));
  }
  if (item_.policy != ns::StoragePolicy::kHot || cache_->Find(item_.key) == CacheTier::kPinned)
    return absl::OkStatus();
  return absl::ResourceExhaustedError(
      Concat("block ", stored_.block,
             " is cached, but not pinned: pinned blocks have reached the low watermark"));
}

}  // namespace jfs::blocks
