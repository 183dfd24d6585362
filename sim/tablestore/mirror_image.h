#ifndef SIM_TABLESTORE_MIRROR_IMAGE_H_
#define SIM_TABLESTORE_MIRROR_IMAGE_H_

#include <string_view>
#include <vector>

#include "core/kv/memory_store.h"
#include "core/mirror/fence.h"
#include "core/mirror/inspector.h"
#include "core/ots/row.h"
#include "sim/tablestore/tablestore.h"

namespace jfs::sim {

// Returns all rows of one of the mirror's tables. Violates if it does not exist.
std::vector<ots::Row> ReadTable(Tablestore* tablestore, std::string_view table);

// What a mirror describes: the rows as of the position in the fence.
struct MirrorImage {
  mirror::Fence fence;
  kv::MemoryStore::Map rows;
};

// Reads the mirror as docs/internals/formats/mirror.md says, without faults. Uses other code than a
// recovery does. Violates if the mirror contradicts itself.
MirrorImage ReadMirror(Tablestore* tablestore);
MirrorImage ReadMirror(mirror::Inspector* inspector, const absl::StatusOr<mirror::Fence>& newest);

// Violates if the fence says that a backfill has copied up to a row that is not there.
void CheckBackfill(Tablestore* tablestore, const mirror::Fence& fence);

}  // namespace jfs::sim

#endif  // SIM_TABLESTORE_MIRROR_IMAGE_H_
