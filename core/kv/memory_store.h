#ifndef CORE_KV_MEMORY_STORE_H_
#define CORE_KV_MEMORY_STORE_H_

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "core/kv/key_order.h"
#include "core/kv/state_store.h"
#include "core/kv/write_batch.h"

namespace jfs::kv {

// A state store in memory, which never loses a batch. A change is visible to existing
// iterators, too.
class MemoryStore : public StateStore {
 public:
  using Map = std::map<std::string, std::string, KeyOrder>;

  MemoryStore() = default;
  explicit MemoryStore(Map contents) : contents_(std::move(contents)) {}

  absl::Status Get(std::string_view key, std::string* value, bool* found) const override;
  std::unique_ptr<Iterator> Scan(std::string_view lower, std::string_view upper) const override;
  absl::Status Write(const WriteBatch& batch) override;
  // Makes one change. Returns the value that the key had, if it had one.
  std::optional<std::string> Exchange(const WriteBatch::Change& change);

  const Map& contents() const { return contents_; }

 private:
  Map contents_;
};

}  // namespace jfs::kv

#endif  // CORE_KV_MEMORY_STORE_H_
