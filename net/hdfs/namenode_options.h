#ifndef NET_HDFS_NAMENODE_OPTIONS_H_
#define NET_HDFS_NAMENODE_OPTIONS_H_

#include <cstdint>
#include <string>

#include "core/ns/api/storage_policy.h"

namespace jfs::net {

// The keys of a NameNode that each master applies by itself, before a call reaches the namespace.
struct NameNodeOptions {
  uint32_t listing_limit = 1000, open_files_limit = 1000;  // entries in one page
  uint32_t batched_paths = 100;
  // A new block needs so many data servers. The second is what the site's clients demand, or 0.
  uint32_t min_replication = 1, clients_min_replication = 0;
  bool acls = true, xattrs = true, storage_policies = true;
  bool posix_acl_inheritance = true;
  bool snapshot_trash = false;  // each snapshottable directory has its own trash
  ns::StoragePolicy default_policy = ns::StoragePolicy::kHot;
  std::string key_provider = {};  // a valid URI of a KMS, or empty
  std::string kms_ca_file = {};
};

}  // namespace jfs::net

#endif  // NET_HDFS_NAMENODE_OPTIONS_H_
