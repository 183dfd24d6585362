#ifndef CORE_BLOCKS_CAPTURE_CURSOR_H_
#define CORE_BLOCKS_CAPTURE_CURSOR_H_

#include "core/ns/api/query.h"

namespace jfs::blocks {

// Returns the query whose page begins with the captures of this block, if it has any.
ns::ListCaptures ListCapturesFrom(ns::BlockId block);

}  // namespace jfs::blocks

#endif  // CORE_BLOCKS_CAPTURE_CURSOR_H_
