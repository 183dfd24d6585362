#ifndef CORE_OUTBOX_CARRIED_H_
#define CORE_OUTBOX_CARRIED_H_

#include <cstdint>

#include "core/base/time.h"

namespace jfs::outbox {

// What the rows of a tree do not tell about it, at one position. Every outbox row, the mirror's
// fence and a recovery have these fields.
struct Carried {
  WallMillis wall;
  // Ids that were given out are never given out again.
  uint64_t next_lease = 1;
  uint32_t next_namespace = 1;
  // Over all namespaces. A root counts as a directory.
  uint64_t directories = 0, files = 0, bytes = 0;

  static void Fields(auto& a, auto& self) {
    a(self.wall, self.next_lease, self.next_namespace, self.directories, self.files, self.bytes);
  }
  friend bool operator==(const Carried&, const Carried&) = default;
};

}  // namespace jfs::outbox

#endif  // CORE_OUTBOX_CARRIED_H_
