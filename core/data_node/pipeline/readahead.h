#ifndef CORE_DATA_NODE_PIPELINE_READAHEAD_H_
#define CORE_DATA_NODE_PIPELINE_READAHEAD_H_

#include <cstdint>
#include <deque>
#include <memory>
#include <optional>

#include "absl/status/status.h"

#include "core/data_node/context/context.h"
#include "core/data_node/pipeline/seek_run.h"
#include "core/data_node/store/segment_fetcher.h"

namespace jfs::blocks {

// One client's read of an object in a bucket, through the cache.
//
// A window of bytes is requested ahead of the reader, in concurrent segments. It grows only when
// the reader has to wait, so it follows the store's latency and the reader's speed, and only in
// proportion to what the reader has taken, so a random read fetches little more than it asks for.
// It shrinks when many readers compete for the memory or the cache.
//
// For one thread. The context must outlive it.
class Readahead {
 public:
  Readahead(const Context& context, const StoredObject& stored, ns::InodeId file_id,
            ns::StoragePolicy policy);

  ~Readahead() { context_.fetcher->RemoveReader(mark_); }
  Readahead(const Readahead&) = delete;
  Readahead& operator=(const Readahead&) = delete;

  // Says that the client has asked for [begin, end). Unless that is `certain`, it may leave at any
  // time: a stream asks for the rest of the block. Without this call, nothing is read ahead.
  // `client` may be null, and must otherwise be there in each Read.
  void Expect(uint64_t begin, uint64_t end, bool certain, StreamingClient* client = nullptr);
  // Requests the first `bytes` of what is expected, while the client still reads an earlier extent.
  void Prefetch(uint64_t bytes);
  // Returns how far ahead of a client that has `taken` so many bytes that is worth doing.
  static uint64_t Reach(const CacheOptions& options, uint64_t taken, bool certain);
  // Replaces *out by the whole chunks [begin, end). Errors are those of StoredObject.
  absl::Status Read(uint64_t begin, uint64_t end, Chunks* out);
  // Waits until the cache has what was read. ResourceExhausted says why it lacks some of [begin,
  // end), or cannot pin them.
  absl::Status CheckCached(uint64_t begin, uint64_t end);

 private:
  uint64_t RoundUp(uint64_t offset) const;
  uint64_t CachedUntil(uint64_t begin, uint64_t end) const;
  // Returns the order for a segment that has byte `at`.
  SegmentFetcher::Order OrderAt(uint64_t at) const;
  std::shared_ptr<const Segment> Fetch(SegmentFetcher::Order order);
  // Returns this reader's part of `bytes`, as a limit for its window.
  uint64_t ShareOf(uint64_t bytes);
  bool IsSeeking() const { return run_.has_value() && !run_->is_scan(); }
  void Grow(uint64_t at);
  void FillWindow(uint64_t at);

  const Context& context_;
  const CacheOptions& options_;
  const StoredObject stored_;
  CacheItem item_;
  CacheDisk* const cache_;  // null: only memory is used

  uint64_t first_ = 0;  // where the client has begun to read sequentially
  uint64_t wanted_end_ = 0;
  uint64_t limit_ = 0;  // nothing after it is read ahead
  bool certain_ = false;
  std::optional<uint64_t> scan_key_;  // under which its client leaves the window for another block
  std::optional<SeekRun> run_;        // decides on limit_ after a seek
  Duration last_wait_ = 0;            // for the store
  uint64_t window_ = 0;
  uint64_t mark_ = 0;     // for SegmentFetcher::CountReaders
  uint64_t next_ = 0;     // the end of the last read
  uint64_t planned_ = 0;  // the bytes before it are cached or in segments_
  std::deque<std::shared_ptr<const Segment>> segments_;  // by offset
  std::shared_ptr<SharedSums> sums_;                     // of the next segments
};

}  // namespace jfs::blocks

#endif  // CORE_DATA_NODE_PIPELINE_READAHEAD_H_
