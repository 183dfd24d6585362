#ifndef CORE_NS_OPERATIONS_LOCATIONS_H_
#define CORE_NS_OPERATIONS_LOCATIONS_H_

#include <cstdint>

#include "absl/status/statusor.h"

#include "core/kv/view.h"
#include "core/ns/api/reply.h"
#include "core/ns/rows/records.h"
#include "core/ns/tree/resolve.h"

namespace jfs::ns {

// Returns the blocks of a file that overlap with the `length` bytes from `offset` on. `policy` is
// its own or the inherited one. `at` is the file or its directory.
absl::StatusOr<BlockLocations> LocationsOf(const kv::View& view, const Resolved& at,
                                           const FileRecord& file, StoragePolicy policy,
                                           uint64_t offset, uint64_t length);

// Adds to a reply which data server writes the last block of the file, if there is one.
Reply WithWriter(Reply reply, const FileRecord& file);

}  // namespace jfs::ns

#endif  // CORE_NS_OPERATIONS_LOCATIONS_H_
