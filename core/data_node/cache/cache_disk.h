#ifndef CORE_DATA_NODE_CACHE_CACHE_DISK_H_
#define CORE_DATA_NODE_CACHE_CACHE_DISK_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/base/planted_bug.h"
#include "core/base/time.h"
#include "core/blocks/cache_reports.h"
#include "core/blocks/env.h"
#include "core/data_node/cache/cache_index.h"
#include "core/data_node/replicas/replica_files.h"

namespace jfs::blocks {

struct CacheDiskConfig {
  Disk* disk = nullptr;
  uint64_t capacity_bytes = 0;  // 0: that of the disk
  // Parts of the capacity. Above the first, objects are evicted until the second is reached.
  double high_ratio = 0, low_ratio = 0;
  uint64_t reserve_bytes = 0;  // the cache shrinks to keep them free, and a margin
};

struct CacheOptions {
  uint64_t page_bytes = 16 << 10;  // a multiple of kChunkBytes
  // The most that is requested ahead of one reader, and of all readers together. What readers wait
  // for may take as much memory again.
  uint64_t readahead_bytes = 32 << 20, readahead_memory = 256 << 20;
  Duration retry_time = 10 * kSecond;  // nothing is written to a disk for so long after an error
  Duration hang_time = 10 * kSecond;   // a disk is bypassed while a request takes longer
  Duration review_interval = 500 * kMillisecond;
  uint64_t max_objects = 1'000'000;  // on one disk
};

// An object, with what the cache needs to know about its file.
struct CacheItem {
  CacheKey key;
  ns::InodeId file_id = 0;
  ns::StoragePolicy policy = ns::StoragePolicy::kNone;
};

// The cache on one disk. It only ever has copies of stored objects, so no failure is an error for
// its callers: it is a miss, and shows in status(). Any thread may call any function.
class CacheDisk {
 public:
  // The pointers must outlive it.
  CacheDisk(Env* env, const CacheDiskConfig& config, const CacheOptions& options,
            CacheReports* reports, PlantedBugs bugs);

  // Loads what an earlier process has left, evicts down to the low watermark, and tries a failed
  // disk again. Nothing is cached before the first call. Call it every second, from one thread.
  void Maintain(const std::function<bool()>& stopped);

  // Returns the entry's tier, or nothing.
  std::optional<CacheTier> Find(const CacheKey& key);
  // Returns the next object in the order of keys. Its policy is not set.
  std::optional<CacheItem> FindAfter(const CacheKey& key, bool pinned_only);
  // Returns the end of the cached bytes from `begin` on, but no more than `end`.
  uint64_t CachedUntil(const CacheKey& key, uint64_t begin, uint64_t end);
  // Appends verified chunks to *out, as CacheFile::Read does. Returns false for a miss.
  bool Read(const CacheKey& key, uint64_t begin, uint64_t end, Chunks* out);

  // Adds whole pages, of which a reader has asked for `read_bytes`.
  void Write(const CacheItem& item, uint64_t begin, const Chunks& chunks, uint64_t read_bytes);
  // Adds a whole object from its replica, with a hard link if possible. The replica must not be
  // written to any more.
  void Adopt(const CacheItem& item, const ReplicaFiles& replica, std::string_view sums);
  // Pins, unpins or evicts the object, as its policy says.
  void Apply(const CacheItem& item);
  void Evict(const CacheKey& key);
  // Evicts until `bytes` are free beyond the reserve, for a replica that may share the disk.
  void MakeRoom(uint64_t bytes);

  struct Status {
    std::string path;
    uint64_t limit = 0, bytes = 0, pinned_bytes = 0, objects = 0;
    absl::Status problem;  // why nothing is added at present
  };
  Status status();

 private:
  class Request;
  using Entry = CacheIndex::Entry;

  absl::StatusOr<CacheFile> OpenFile(const CacheKey& key, bool create);
  // Writes the pages [first, end) with `write`, and adds them to the index.
  void Fill(const CacheItem& item, uint64_t first, uint64_t end, uint64_t read_bytes,
            absl::FunctionRef<absl::Status(CacheFile*)> write);
  // Changes the entry of `key`, if there is one, and then brings label and reports up to date.
  void Update(const CacheKey& key, absl::FunctionRef<void(const Entry*)> change);
  void EvictDownTo(uint64_t bytes);
  void Fail(const absl::Status& error);
  absl::Status Probe();
  absl::Status Load(const std::function<bool()>& stopped);
  void LoadFile(const CacheKey& key);
  // These REQUIRE that the monitor is held.
  const Entry* FindEntry(const CacheKey& key);
  bool hangs();
  bool takes_writes() { return index_.has_value() && problem_.ok() && !hangs(); }

  Env* const env_;
  const CacheDiskConfig config_;
  const CacheOptions options_;
  CacheReports* const reports_;
  const PlantedBugs bugs_;
  bool loaded_ = false;  // only for Maintain

  const std::unique_ptr<Monitor> monitor_;  // guards all below, and is not held during I/O
  std::optional<CacheIndex> index_;         // set once the capacity is known
  bool draining_ = false;                   // the high watermark was reached
  absl::Status problem_;
  Micros retry_at_;
  std::multiset<Micros> requests_;  // when those in progress began
};

}  // namespace jfs::blocks

#endif  // CORE_DATA_NODE_CACHE_CACHE_DISK_H_
