#ifndef CORE_NS_ROWS_LOADED_KEYS_H_
#define CORE_NS_ROWS_LOADED_KEYS_H_

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/ns/rows/records.h"

namespace jfs::ns {

// Knows of most rows of a recovery that they were not loaded before. The store then need not be
// asked for them. It never calls a row new that is not, whatever the order of the rows. So it
// changes no result, and masters need not agree on it.
//
// It is only in memory. A master that starts during a recovery has none, and asks the store.
class LoadedKeys {
 public:
  // REQUIRES: nothing is loaded yet. `files`: about how many will come.
  explicit LoadedKeys(uint64_t files);

  // These note a key, or the id of a file. They return true if it has certainly not come before.
  bool AddKey(std::string_view key);
  bool AddFile(InodeId file);

 private:
  // A mirror is loaded in series of rising keys, and each series has greater hashes than those
  // before. A key is new if it goes on with the series, and no earlier series had such a hash.
  std::string last_key_;
  int64_t earlier_series_ = INT64_MIN;  // their greatest hash
  int64_t greatest_hash_ = INT64_MIN;
  std::vector<bool> files_;  // several ids share a bit
};

}  // namespace jfs::ns

#endif  // CORE_NS_ROWS_LOADED_KEYS_H_
