#ifndef CORE_HISTORY_FIND_NAMESPACE_H_
#define CORE_HISTORY_FIND_NAMESPACE_H_

#include <string_view>

#include "absl/status/statusor.h"

#include "core/kv/view.h"
#include "core/ns/api/request.h"

namespace jfs::history {

struct FoundNamespace {
  ns::NamespaceId id = 0;
  ns::InodeId root = 0;
};
// Returns the namespace that has this name or had it, or the only one if `name` is empty. An error
// lists the names.
absl::StatusOr<FoundNamespace> FindNamespace(const kv::View& rows, std::string_view name);

}  // namespace jfs::history

#endif  // CORE_HISTORY_FIND_NAMESPACE_H_
