#include "core/blocks/capture_cursor.h"

#include <cstdint>

#include "core/ns/rows/snapshot_rows.h"

namespace jfs::blocks {

// The cursor is a row's key, in every release.
ns::ListCaptures ListCapturesFrom(ns::BlockId block) {
  return {ns::CaptureKey(/*stored=*/false, block, /*snapshot=*/UINT64_MAX)};
}

}  // namespace jfs::blocks
