#ifndef SERVER_DATA_STATUS_PAGE_H_
#define SERVER_DATA_STATUS_PAGE_H_

#include <cstdint>
#include <memory>
#include <vector>

#include "net/http/status_server.h"
#include "server/data/heartbeats.h"
#include "server/data/thread_env.h"
#include "server/data/transfer/services.h"

namespace jfs::data_server {

// Returns everything that the HTTP port shows at this moment. The server is healthy while it serves
// clients, and its block stores work. `cache` may be null.
std::shared_ptr<const net::StatusSnapshot> DescribeStatus(
    const Services& services, const ThreadEnv& env, uint32_t connections,
    const std::vector<Heartbeats::Master>& masters);

// Answers /jmx with a DataNode's beans, from such a snapshot.
net::HttpResponse AnswerJmx(const net::HttpRequest& request, const net::StatusSnapshot& snapshot);

}  // namespace jfs::data_server

#endif  // SERVER_DATA_STATUS_PAGE_H_
