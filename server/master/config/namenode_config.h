#ifndef SERVER_MASTER_CONFIG_NAMENODE_CONFIG_H_
#define SERVER_MASTER_CONFIG_NAMENODE_CONFIG_H_

#include <string_view>

#include "absl/status/statusor.h"

#include "core/ns/api/request.h"
#include "net/hdfs/namenode_options.h"
#include "server/daemon/config_reader.h"

namespace jfs::master {

// Reads what the leader replicates.
absl::StatusOr<ns::SetLimits> ReadLimits(const daemon::ConfigReader& reader);
// Returns whether ReadLimits reads this key.
bool IsLimitKey(std::string_view key);

absl::StatusOr<net::NameNodeOptions> ReadNameNodeOptions(const daemon::ConfigReader& reader);

}  // namespace jfs::master

#endif  // SERVER_MASTER_CONFIG_NAMENODE_CONFIG_H_
