#ifndef CORE_DATA_NODE_STORE_SEGMENT_FETCHER_H_
#define CORE_DATA_NODE_STORE_SEGMENT_FETCHER_H_

#include <array>
#include <cstdint>
#include <list>
#include <map>
#include <memory>

#include "absl/status/statusor.h"

#include "core/base/time.h"
#include "core/blocks/task_group.h"
#include "core/data_node/cache/cache_disk.h"
#include "core/data_node/store/stored_object.h"
#include "core/data_node/store/trailer_cache.h"

namespace jfs::blocks {

// A range of an object on its way from the store. Any thread may call any function.
class Segment {
 public:
  Segment(Env* env, const CacheKey& key, uint64_t begin, uint64_t end)
      : key_(key), begin_(begin), end_(end), monitor_(env->NewMonitor()) {}

  uint64_t begin() const { return begin_; }
  uint64_t end() const { return end_; }
  bool arrived() const;
  // Waits for the store. Errors are those of StoredObject. Returns null if the memory was reclaimed
  // because nobody has come for the bytes.
  absl::StatusOr<std::shared_ptr<const Chunks>> Await() const;

 private:
  friend class SegmentFetcher;
  enum class Stage : uint8_t { kRequested, kArrived, kSettled };  // settled: the cache had its turn

  const CacheKey key_;
  const uint64_t begin_, end_;
  Micros overdue_ = kNever;  // for a file that nobody has opened; set before it is shared
  const std::unique_ptr<Monitor> monitor_;  // guards all below
  Stage stage_ = Stage::kRequested;
  Micros settled_;
  absl::StatusOr<std::shared_ptr<const Chunks>> chunks_;
};

// Fetches segments for all readers of a data server, in the background and within a memory limit,
// and puts them into the cache. Readers of the same bytes share a request. Any thread may call any
// function.
class SegmentFetcher {
 public:
  // The pointers must outlive the fetcher, and `tasks` must be joined before it is destroyed.
  SegmentFetcher(Env* env, TaskGroup* tasks, const CacheOptions& options)
      : env_(env),
        tasks_(tasks),
        options_(options),
        trailers_(env, options.readahead_memory / 8),
        monitor_(env->NewMonitor()) {}

  TrailerCache& trailers() { return trailers_; }

  struct Order {
    StoredObject stored;
    CacheItem item;
    CacheDisk* cache = nullptr;   // may be null
    uint64_t begin = 0, end = 0;  // whole pages
    uint64_t wanted_end = 0;      // the client has not asked for the bytes after it
    uint64_t needed_end = 0;      // the reader waits for the bytes before it; 0: this is readahead
    std::shared_ptr<SharedSums> sums = nullptr;  // may be null; covers the order
  };
  // Returns a segment that has the first byte of the order. It may begin earlier, and end earlier
  // or later. If memory is short, readahead gets null, and other orders wait.
  std::shared_ptr<const Segment> Fetch(Order order);
  // Waits until the cache has been offered all present segments of an object.
  void Settle(const CacheKey& key);
  // Returns how many readers have recently asked this, at least 1. Each has its own *mark.
  uint64_t CountReaders(uint64_t* mark);
  void RemoveReader(uint64_t mark);
  // Frees the segments that no reader has. Call it every second.
  void Sweep();

  // Notes that a client reads [begin, end) of an object. Returns how many bytes directly before
  // them the last requests have read.
  uint64_t NoteRequest(uint64_t stamp, uint64_t begin, uint64_t end);

  // A stream that has reached the end of a block leaves its readahead window for the next block of
  // the file. TakeWindow returns 0 unless that has just happened.
  void LeaveWindow(ns::InodeId file_id, uint64_t bytes);
  uint64_t TakeWindow(ns::InodeId file_id);

  // How many bytes a stream has taken since its seek, or had in its window. FindRun returns the
  // latest figure for a key, which stands for a file or a client, or 0.
  void NoteRun(uint64_t key, uint64_t bytes);
  uint64_t FindRun(uint64_t key);

 private:
  struct Window {
    uint64_t key = 0;
    uint64_t bytes = 0;
    Micros left;
  };
  struct Streak {
    uint64_t stamp = 0, begin = 0, end = 0;
  };

  // Returns the bytes in use. REQUIRES: the monitor is held.
  uint64_t Reclaim(uint64_t wanted_bytes);
  void Run(const Order& order, Segment* segment);

  Env* const env_;
  TaskGroup* const tasks_;
  const CacheOptions options_;
  TrailerCache trailers_;
  const std::unique_ptr<Monitor> monitor_;        // guards all below; taken before a segment's
  std::list<std::shared_ptr<Segment>> segments_;  // that use memory, the oldest first
  std::map<uint64_t, uint64_t> readers_;          // by the second in which they have last asked
  std::array<Streak, 256> streaks_ = {};          // by the remainders of their stamps
  std::array<Window, 256> windows_ = {};          // by the remainders of their files
  std::array<Window, 1024> runs_ = {};            // by the remainders of their keys
};

}  // namespace jfs::blocks

#endif  // CORE_DATA_NODE_STORE_SEGMENT_FETCHER_H_
