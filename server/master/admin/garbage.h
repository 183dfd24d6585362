#ifndef SERVER_MASTER_ADMIN_GARBAGE_H_
#define SERVER_MASTER_ADMIN_GARBAGE_H_

#include <cstdint>
#include <string>

#include "absl/status/status.h"

#include "core/block_manager/block_manager.h"
#include "core/kv/view.h"
#include "core/ns/namespace.h"
#include "net/jindo/proto/jindo.pb.h"

namespace jfs::master {

// The objects of one answer. They are few, so that other calls do not wait for long.
inline constexpr uint64_t kGarbagePerPage = 2000;

// Counts the objects after `start_after` (empty: from the oldest one) that wait to be deleted from
// the block store, and says why the oldest of all is still there. `rows` are those of `state`.
// An error is a read error of the store.
absl::Status CountGarbage(const ns::Namespace& state, const kv::View& rows,
                          const blocks::BlockManager& manager, const std::string& start_after,
                          ::jfs::jindo::CountDeadObjectsResponseProto* out);

}  // namespace jfs::master

#endif  // SERVER_MASTER_ADMIN_GARBAGE_H_
