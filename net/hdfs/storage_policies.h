#ifndef NET_HDFS_STORAGE_POLICIES_H_
#define NET_HDFS_STORAGE_POLICIES_H_

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/ns/api/storage_policy.h"

namespace jfs::net {

// A built-in storage policy of HDFS. Its storage types, by their names in Hadoop's protocol, are
// only shown to clients.
struct StoragePolicyInfo {
  uint8_t id = 0;
  std::string name;
  std::vector<std::string> types, creation_fallbacks, replication_fallbacks;
};

// In the order of their ids.
const std::vector<StoragePolicyInfo>& StoragePolicies();
// Return null if there is no such policy. Names are not case-sensitive.
const StoragePolicyInfo* FindStoragePolicy(ns::StoragePolicy id);
const StoragePolicyInfo* FindStoragePolicy(std::string_view name);
// Returns what clients are told about an inode with this policy: HOT if it has none, as in HDFS.
const StoragePolicyInfo& ShownStoragePolicy(ns::StoragePolicy id);

}  // namespace jfs::net

#endif  // NET_HDFS_STORAGE_POLICIES_H_
