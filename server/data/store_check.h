#ifndef SERVER_DATA_STORE_CHECK_H_
#define SERVER_DATA_STORE_CHECK_H_

#include <ostream>
#include <vector>

#include "absl/status/status.h"

#include "server/data/config/config.h"

namespace jfs::data_server {

// `nameraft-data --check-store`. Tries each kind of request on the block store of each namespace,
// with objects of its own below "check/", and writes a line for each to `out`. Needs no master, and
// may run beside a data server. The error names the namespaces whose stores cannot be used.
absl::Status CheckStores(const std::vector<daemon::StoreSettings>& namespaces, std::ostream& out);

}  // namespace jfs::data_server

#endif  // SERVER_DATA_STORE_CHECK_H_
