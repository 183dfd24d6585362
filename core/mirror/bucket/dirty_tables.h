#ifndef CORE_MIRROR_BUCKET_DIRTY_TABLES_H_
#define CORE_MIRROR_BUCKET_DIRTY_TABLES_H_

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/mirror/bucket/manifest.h"
#include "core/outbox/outbox_row.h"

namespace jfs::mirror {

// Knows which tables of a manifest cover keys that the journal has changed.
class DirtyTables {
 public:
  explicit DirtyTables(Manifest manifest = {});

  const Manifest& manifest() const { return manifest_; }
  void Mark(const outbox::OutboxRow& row);
  // Returns how many changes were marked, and how many rows the dirty tables have.
  uint64_t changes() const { return changes_; }
  uint64_t dirty_rows() const { return dirty_rows_; }

  // Returns for each table whether it is dirty, and makes all clean. Without tables, there is one
  // answer for all keys.
  std::vector<bool> Take();
  // Carries the marks over to the tables of the next manifest.
  void Replace(Manifest manifest);

 private:
  // The smallest and the greatest changed key. They keep most parts of a table that is split clean.
  using Bounds = std::optional<std::pair<std::string, std::string>>;

  void MarkKey(size_t table, const std::string& key);

  Manifest manifest_;
  std::vector<Bounds> marks_;
  uint64_t changes_ = 0, dirty_rows_ = 0;
};

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_BUCKET_DIRTY_TABLES_H_
