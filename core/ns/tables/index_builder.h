#ifndef CORE_NS_TABLES_INDEX_BUILDER_H_
#define CORE_NS_TABLES_INDEX_BUILDER_H_

#include <cstdint>
#include <functional>

#include "absl/status/status.h"

#include "core/kv/state_store.h"

namespace jfs::ns {

// Builds the index rows (index_rows.h) anew if they are stale: after an upgrade, or if an older
// master has sent the state. That reads all directories and remembered calls, with bounded memory,
// and may be interrupted. `progress` gets the number of directories so far, first 0. Its error ends
// the work.
//
// Errors are those of Namespace::Open, and of writes.
absl::Status EnsureIndexes(
    kv::StateStore* store,
    const std::function<absl::Status(uint64_t directories)>& progress = nullptr);

}  // namespace jfs::ns

#endif  // CORE_NS_TABLES_INDEX_BUILDER_H_
