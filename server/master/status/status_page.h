#ifndef SERVER_MASTER_STATUS_STATUS_PAGE_H_
#define SERVER_MASTER_STATUS_STATUS_PAGE_H_

#include <memory>

#include "net/http/status_server.h"
#include "server/master/status/status_sources.h"

namespace jfs::master {

// Healthy: the master runs, is a voter, and leads or knows the leader.
std::shared_ptr<const net::StatusSnapshot> DescribeStatus(const StatusSources& sources);

}  // namespace jfs::master

#endif  // SERVER_MASTER_STATUS_STATUS_PAGE_H_
