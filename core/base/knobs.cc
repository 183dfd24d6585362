#include "core/base/knobs.h"

namespace jfs {

KnobStates* simulated_knobs = nullptr;

}  // namespace jfs
