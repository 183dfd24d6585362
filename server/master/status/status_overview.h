#ifndef SERVER_MASTER_STATUS_STATUS_OVERVIEW_H_
#define SERVER_MASTER_STATUS_STATUS_OVERVIEW_H_

#include "net/http/status_server.h"
#include "server/master/status/last_hour.h"
#include "server/master/status/status_sources.h"

namespace jfs::master {

// Returns the top of the status page: the cluster as this master sees it. The rest of `snapshot` is
// filled in already.
net::StatusOverview DescribeOverview(const StatusSources& sources,
                                     const net::StatusSnapshot& snapshot);

// Returns what the plots show of this moment, but for the disk of the master.
LastHour::Sample TakeSample(const StatusSources& sources);

}  // namespace jfs::master

#endif  // SERVER_MASTER_STATUS_STATUS_OVERVIEW_H_
