#ifndef CORE_NS_RECOVERY_FSCK_H_
#define CORE_NS_RECOVERY_FSCK_H_

#include <string>
#include <vector>

#include "absl/status/statusor.h"

#include "core/kv/view.h"

namespace jfs::ns {

// The rows of a tree that is not completely loaded yet (recovery_record.h) only have to be
// decodable.
absl::StatusOr<std::vector<std::string>> Fsck(const kv::View& view);

}  // namespace jfs::ns

#endif  // CORE_NS_RECOVERY_FSCK_H_
