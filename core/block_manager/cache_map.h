#ifndef CORE_BLOCK_MANAGER_CACHE_MAP_H_
#define CORE_BLOCK_MANAGER_CACHE_MAP_H_

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "absl/container/btree_set.h"
#include "absl/functional/function_ref.h"

#include "core/blocks/cache_reports.h"

namespace jfs::blocks {

// Which data servers have which objects in their caches, as one master knows it from their reports.
// It is only a hint for locality, and is not replicated. One caller at a time.
class CacheMap {
 public:
  // Beyond `limit` pairs of a server and an object, further ones are ignored.
  explicit CacheMap(uint64_t limit) : limit_(limit) {}

  // Returns false if an earlier report is missing. The server then begins again.
  bool Apply(const std::string& server, const CacheReport& report);
  // Returns the servers that have the object with this stamp.
  std::vector<std::string> Find(uint64_t stamp) const;
  // Forgets the servers for which `exists` is false, and frees the memory of some forgotten
  // reports. Takes a few milliseconds at most. Call it every second.
  void Sweep(absl::FunctionRef<bool(const std::string&)> exists);

  // Returns how many objects a server is known to have.
  uint64_t CountOf(const std::string& server) const;
  uint64_t size() const { return cached_.size(); }

 private:
  // A series of reports has a number, so that all of them can be forgotten at once.
  struct Series {
    uint64_t number = 0, sequence = 0, objects = 0;
  };
  using Cached = std::pair<uint64_t, uint64_t>;  // a stamp and a series

  void Forget(const Series& series);

  uint64_t limit_;
  uint64_t last_series_ = 0;
  std::map<std::string, Series> by_server_;
  std::map<uint64_t, std::string> by_series_;
  absl::btree_set<Cached> cached_;
  Cached cursor_;
  int passes_due_ = 0;  // of the sweep, until no pair of a forgotten series is left
};

}  // namespace jfs::blocks

#endif  // CORE_BLOCK_MANAGER_CACHE_MAP_H_
