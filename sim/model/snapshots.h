#ifndef SIM_MODEL_SNAPSHOTS_H_
#define SIM_MODEL_SNAPSHOTS_H_

#include "core/ns/api/reply.h"
#include "sim/model/permission.h"
#include "sim/model/tree.h"

namespace jfs::sim::model {

// Snapshots as full copies (docs/reference/hdfs-semantics.md, "Snapshots").

// Returns a tree as a snapshot has it, with its files closed.
Tree Frozen(const Tree& tree);

bool HasSnapshottable(const Tree& tree);
// Returns the snapshottable directory on the way, or null.
Tree SnapshottableOn(const Walk& walk);
bool IsInAnySnapshot(const Tree& root, ns::InodeId id);

// These throw. `tree` may be null.
void CheckNoSnapshots(const Tree& tree);
void CheckNoNesting(const Walk& source, const Walk& target);
void CheckDirectory(const Walk& walk);

// Compares two whole copies. It knows neither pages nor permissions. Throws.
ns::SnapshotDiff Diff(const Walk& walk, const ns::DiffSnapshots& query);

}  // namespace jfs::sim::model

#endif  // SIM_MODEL_SNAPSHOTS_H_
