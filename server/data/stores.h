#ifndef SERVER_DATA_STORES_H_
#define SERVER_DATA_STORES_H_

#include <memory>
#include <vector>

#include "absl/status/statusor.h"

#include "core/data_node/store/volume.h"
#include "server/data/config/config.h"

namespace jfs::data_server {

// Makes the clients of the block stores; buckets are not contacted yet. A directory that cannot be
// opened is left for later, unless there is no other store. The error names the setting.
absl::StatusOr<std::vector<blocks::StoreConfig>> OpenStores(
    const std::vector<daemon::StoreSettings>& namespaces);

}  // namespace jfs::data_server

#endif  // SERVER_DATA_STORES_H_
