#ifndef DATA_SERVER_STATUS_PAGE_H_
#define DATA_SERVER_STATUS_PAGE_H_

#include <cstdint>
#include <memory>
#include <vector>

#include "data_server/heartbeats.h"
#include "data_server/object_cache.h"
#include "data_server/services.h"
#include "data_server/thread_env.h"
#include "net/http/status_server.h"

namespace jfs::data_server {

// Returns everything that the HTTP port shows at this moment. The server is healthy while it serves
// clients, and its block stores work. `cache` may be null.
std::shared_ptr<const net::StatusSnapshot> DescribeStatus(
    const Services& services, const ThreadEnv& env, uint32_t connections,
    const std::vector<Heartbeats::Master>& masters, ObjectCache* cache);

}  // namespace jfs::data_server

#endif  // DATA_SERVER_STATUS_PAGE_H_
