#ifndef CORE_BASE_IDENTITY_H_
#define CORE_BASE_IDENTITY_H_

#include <cstdint>

#include "core/base/strong_int.h"

namespace jfs {

// Number of a master, from 1: its place in the initial configuration, or the next unused number if
// it was added later. NodeId{} means "none".
using NodeId = StrongInt<struct NodeIdTag>;

// Identifies a master's disk. It is a random number, drawn at the first start on an empty disk and
// kept on that disk. A node with a new incarnation has lost its votes and acknowledged entries.
// Incarnation{} means "none yet".
using Incarnation = StrongInt<struct IncarnationTag>;

// Identifies a cluster. It is a hash of the members that formed it. ClusterId{} means "not formed".
using ClusterId = StrongInt<struct ClusterIdTag>;

}  // namespace jfs

#endif  // CORE_BASE_IDENTITY_H_
