#ifndef STORAGE_STATE_EMPTY_RANGES_H_
#define STORAGE_STATE_EMPTY_RANGES_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "core/kv/view.h"
#include "core/kv/write_batch.h"

namespace jfs::storage {

// Remembers the key ranges in which a scan has found only tombstones, so that later scans seek past
// them. Otherwise each listing of a directory would cost as much as all entries that it has had
// since the last compaction.
//
// Memory: about kMostBytes. For one thread.
class EmptyRanges {
 public:
  // So many tombstones in a row cost more than a seek.
  static constexpr uint64_t kLeastTombstones = 64;
  static constexpr size_t kMostBytes = 32 << 20;
  // Like kv::View::Scan. The iterator adds the keys that it steps over to `*skipped`.
  using Source = std::function<std::unique_ptr<kv::Iterator>(
      std::string_view lower, std::string_view upper, uint64_t* skipped)>;

  explicit EmptyRanges(Source source) : source_(std::move(source)) {}

  // Like kv::View::Scan.
  std::unique_ptr<kv::Iterator> Scan(std::string_view lower, std::string_view upper);
  // Call it for every batch that the store gets.
  void OnWrite(const kv::WriteBatch& batch);

 private:
  class Seeker;
  // From the key after a range to its first key. They do not overlap.
  using Ranges = std::map<std::string, std::string, std::less<>>;

  // A scan has stepped over `skipped` keys from `begin` to before `end`, and found no row.
  void Remember(std::string begin, std::string end, uint64_t skipped);
  void Insert(std::string begin, std::string end);
  Ranges::node_type Extract(Ranges::iterator range);
  void Clear();

  const Source source_;
  Ranges ranges_;
  size_t bytes_ = 0;
  // How many more rows may split a range before all are forgotten. Skipped tombstones earn it, so
  // neither the splits nor the scans that find the ranges again cost much more than the writes.
  uint64_t splits_left_ = 0;
  uint64_t writes_ = 0;
};

}  // namespace jfs::storage

#endif  // STORAGE_STATE_EMPTY_RANGES_H_
