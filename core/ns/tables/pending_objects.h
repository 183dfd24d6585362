#ifndef CORE_NS_TABLES_PENDING_OBJECTS_H_
#define CORE_NS_TABLES_PENDING_OBJECTS_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string_view>

#include "core/ns/api/reply.h"
#include "core/ns/api/request.h"
#include "core/ns/rows/records.h"
#include "core/ns/rows/rows.h"

namespace jfs::ns {

// The objects whose contents are rows, because the block store may not have them yet. Memory has
// all but those contents; the leader limits how many there are. The rows are mirrored, so only a
// mutation may change them.
class PendingObjects {
 public:
  struct One {
    uint32_t volume = 0;
    uint64_t bytes = 0, row_hash = 0;
    // Set if no block needs it. It is not garbage yet: its upload could follow its deletion.
    std::optional<DeadObjectRecord> death = {};
  };

  // Takes in a stored row of either kind, in the order of their keys. Returns false if it is
  // corrupt.
  bool Restore(std::string_view key, std::string_view value);

  const std::map<PendingObjectId, One>& all() const { return objects_; }
  uint64_t bytes() const { return bytes_; }  // of all contents
  // See BlockState::pending_from. `object` is what the block has now.
  std::optional<uint64_t> FindPendingFrom(BlockId block, const Object& object) const;

  // Does nothing if the object is pending already.
  void Insert(const PendingObjectId& id, const PendingObject& object, RowWriter* rows);
  // Returns false, and does nothing, if the object is not pending.
  bool NoteDeath(const PendingObjectId& id, const DeadObjectRecord& death, RowWriter* rows);
  // Removes the rows of an object, if there are any, and returns its death.
  std::optional<DeadObjectRecord> Remove(const PendingObjectId& id, RowWriter* rows);

 private:
  std::map<PendingObjectId, One> objects_;
  uint64_t bytes_ = 0;
};

}  // namespace jfs::ns

#endif  // CORE_NS_TABLES_PENDING_OBJECTS_H_
