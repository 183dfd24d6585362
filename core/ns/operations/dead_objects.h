#ifndef CORE_NS_OPERATIONS_DEAD_OBJECTS_H_
#define CORE_NS_OPERATIONS_DEAD_OBJECTS_H_

#include "core/ns/tree/state.h"

namespace jfs::ns {

// Returns the last position whose dead objects may be deleted, as far as the mirror and safe mode
// are concerned. 0: none may.
//
// A recovery yields the state at the position where the mirror ends, and that position never goes
// back. An object that was dead by then is dead in the recovered state too. A mirror that was given
// up, or that belongs to an earlier cluster, keeps nothing from being deleted. Data servers protect
// the objects of other clusters (core/blocks/ownership.h).
Position LastSafeDeath(const State& state);

}  // namespace jfs::ns

#endif  // CORE_NS_OPERATIONS_DEAD_OBJECTS_H_
