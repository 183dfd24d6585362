#ifndef STORAGE_STATE_READ_AHEAD_H_
#define STORAGE_STATE_READ_AHEAD_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "core/kv/view.h"

namespace jfs::storage {

// Keeps copies of the rows that follow ascending reads. A walk through a tree reads neighboring
// rows of several kinds, and RocksDB takes ten times as long to search a row as to step to the
// next.
//
// Reading ahead is paid from a budget that hits earn. So random reads hardly get slower.
// Memory: kStreams windows of at most kMostBytes and a row. For one thread.
class ReadAhead {
 public:
  static constexpr size_t kStreams = 8, kMostBytes = 64 << 10;
  // Scans from `lower` to the last row. May give up with an error, which only ends the window.
  using Source = std::function<std::unique_ptr<kv::Iterator>(std::string_view lower)>;

  explicit ReadAhead(Source source) : source_(std::move(source)) {}

  // These are like kv::View's. They return false or null if the caller must read the store itself.
  // `version` must differ from that of the call before if the store's rows have changed.
  bool Get(uint64_t version, std::string_view key, std::string* value, bool* found);
  std::unique_ptr<kv::Iterator> Scan(uint64_t version, std::string_view lower,
                                     std::string_view upper);

 private:
  struct Window;
  class WindowIterator;
  // A sequence of ascending reads.
  struct Stream {
    std::string last_miss;
    uint64_t misses = 0;   // that were ascending
    uint64_t hits = 0;     // in `window`
    uint64_t used_at = 0;  // by reads_
    std::shared_ptr<const Window> window;
  };

  // Returns a stream whose window has all rows from `first` to `last`, both included, or null.
  const Stream* Find(uint64_t version, std::string_view first, std::string_view last);
  // Notes a miss. Returns the stream that it continues or begins.
  Stream* Continue(std::string_view key);
  std::shared_ptr<const Window> Read(std::string_view lower, size_t rows) const;

  const Source source_;
  std::array<Stream, kStreams> streams_;
  uint64_t version_ = 0;
  uint64_t reads_ = 0;
  uint64_t paused_until_ = 0;  // by reads_
  uint64_t budget_ = 0;
};

}  // namespace jfs::storage

#endif  // STORAGE_STATE_READ_AHEAD_H_
