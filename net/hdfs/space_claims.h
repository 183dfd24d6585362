#ifndef NET_HDFS_SPACE_CLAIMS_H_
#define NET_HDFS_SPACE_CLAIMS_H_

#include <string_view>

#include "core/ns/api/request.h"

namespace jfs::net {

// Space is summed in 63 bits, and a full sum stops all writes. Some operations add to it without
// storing a byte, so ordinary users have limits. Within them, it takes 2^27 open files or 2^32
// imported ones to fill the sum. The namespace does not apply these limits, because its log may
// hold older commands that exceed them.
//
// Returns what `operation` does that only a superuser may do, such as "setting a replication above
// 32". Empty if there is nothing. Call this wherever operations come from clients.
std::string_view FindExcessiveClaim(const ns::Operation& operation);

}  // namespace jfs::net

#endif  // NET_HDFS_SPACE_CLAIMS_H_
