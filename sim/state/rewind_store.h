#ifndef SIM_STATE_REWIND_STORE_H_
#define SIM_STATE_REWIND_STORE_H_

#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/kv/memory_store.h"
#include "core/kv/state_store.h"
#include "core/kv/write_batch.h"

namespace jfs::sim {

// The text of each error that the fault `state-error` makes. A master that stops for one must say
// so.
inline constexpr char kStateError[] = "simulated input/output error of the state";

// A state store in memory that can go back in time. It knows how to undo every batch written since
// the last flush. Its rows can rot.
class RewindStore : public kv::StateStore {
 public:
  RewindStore() = default;
  explicit RewindStore(kv::MemoryStore::Map contents) : store_(std::move(contents)) {}

  absl::Status Get(std::string_view key, std::string* value, bool* found) const override;
  std::unique_ptr<kv::Iterator> Scan(std::string_view lower, std::string_view upper) const override;
  absl::Status Write(const kv::WriteBatch& batch) override;

  struct Cost {
    uint64_t lookups = 0;  // calls of Get and Scan
    uint64_t written_bytes = 0;
  };
  // Returns the cost since the last call.
  Cost TakeCost() const { return std::exchange(cost_, {}); }

  // Returns how many batches were ever written.
  uint64_t written() const { return flushed_ + undo_.size(); }
  // Returns how many batches cannot be undone any more.
  uint64_t flushed() const { return flushed_; }
  // Makes the first `batches` batches permanent.
  void MarkFlushed(uint64_t batches);
  // Undoes everything after the first `batches` batches. REQUIRES: flushed() <= batches <=
  // written().
  void Rewind(uint64_t batches);

  // From now on the row `key` cannot be read: Get fails, and scans end with an error before it.
  void Rot(std::string key) { rotten_ = std::move(key); }
  // The next write fails, and has no effect.
  void FailWrite() { fails_write_ = true; }
  // Undoes Rot and FailWrite.
  void Restore() {
    rotten_.reset();
    fails_write_ = false;
  }
  bool rotten() const { return rotten_.has_value(); }

  const kv::MemoryStore::Map& contents() const { return store_.contents(); }
  // Reads also what has rotted.
  const kv::MemoryStore& intact() const { return store_; }

 private:
  struct RowBefore {
    std::string key;
    std::optional<std::string> value;  // unset: there was none
  };

  kv::MemoryStore store_;
  uint64_t flushed_ = 0;
  std::deque<std::vector<RowBefore>> undo_;  // one for each batch
  std::optional<std::string> rotten_;
  bool fails_write_ = false;
  mutable Cost cost_;
};

}  // namespace jfs::sim

#endif  // SIM_STATE_REWIND_STORE_H_
